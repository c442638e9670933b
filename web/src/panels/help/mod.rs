//! The help: an introduction, things to try, a legend, and the keyboard shortcuts.

mod strings;
#[cfg(all(test, target_arch = "wasm32"))]
mod tests;

use leptos::prelude::*;

use self::strings::{KEYS, LEGEND, TRY};
use crate::msg::Msg;
use crate::state::{use_dispatcher, use_preferences};
use crate::ui::{Modal, sentence};

/// The dialog. It is open while `prefs.help_open` is true.
#[component]
pub fn Help() -> impl IntoView {
    let open = use_preferences().help_open;
    view! { <Modal name="help" title="How to use this laboratory" open><Contents/></Modal> }
}

#[component]
fn Contents() -> impl IntoView {
    let (prefs, dispatcher) = (use_preferences(), use_dispatcher());
    let begin_tour = move |_| {
        prefs.help_open.set(false);
        prefs.tour.set(true);
        dispatcher.send(Msg::StartTour);
    };
    let legend = |(what, means): &(&'static str, &'static str)| {
        view! { <dt>{sentence(what)}</dt><dd>{sentence(means)}</dd> }
    };
    view! {
        <div class="help-scroll" tabindex="0" data-scrolls="">
            <p>
                "Five servers run the Raft consensus algorithm on a simulated network, in your browser. They agree on one log of \
                 commands although any server and any link may fail. You can break all of it; nothing here can be damaged."
            </p>
            <p class="files">
                <button type="button" on:click=begin_tour>"Take the tour: five steps, a minute"</button>
            </p>
            <h3>"Try this"</h3>
            <ol>{TRY.iter().map(|line| view! { <li>{sentence(line)}</li> }).collect_view()}</ol>
            <h3>"What you see"</h3>
            <dl class="help-legend">{LEGEND.iter().map(legend).collect_view()}</dl>
            <h3>"Keys"</h3>
            <p>
                <label>
                    <input type="checkbox" bind:checked=prefs.letters/>
                    " Single letters, digits and signs are shortcuts. Switch them off if you control your computer by \
                     voice. Space, the arrows, Page Up and Down, Esc and the shortcuts with Ctrl stay."
                </label>
            </p>
            <table class="help-keys">
                <tbody>{KEYS.iter().map(|(keys, does)| view! { <Row keys does/> }).collect_view()}</tbody>
            </table>
        </div>
    }
}

#[component]
fn Row(keys: &'static [&'static str], does: &'static str) -> impl IntoView {
    let keys = keys.iter().map(|key| view! { <kbd translate="no">{*key}</kbd>" " });
    view! {
        <tr>
            <th scope="row">{keys.collect_view()}</th>
            <td>{does}</td>
        </tr>
    }
}
