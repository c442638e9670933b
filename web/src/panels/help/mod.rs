//! The help: a legend, an introduction, the theme, and the keyboard shortcuts.

mod samples;
#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::panels::help::strings::{ABOUT, BASIC_LEGEND, KEYS, LEGEND, Sample};
use mini_raft_presenter::t;

use crate::browser::repository;
use crate::state::{ColourTheme, Dialog, use_dispatcher, use_preferences, use_shared};
use crate::ui::{FaqButton, Modal, sentence};

#[component]
pub fn Help() -> impl IntoView {
    view! { <Modal name="help" title=t!("How to use this page") dialog=Dialog::Help><Contents/></Modal> }
}

/// The help for the laboratory, or a shorter one for Play and Learn.
#[component]
fn Contents() -> impl IntoView {
    let is_laboratory = use_shared().parts.get_untracked().has(Part::Laboratory);
    let laboratory_legend = if is_laboratory { LEGEND } else { &[] };
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <h3>{t!("What you see")}</h3>
            <ul class="help-legend">{BASIC_LEGEND.iter().chain(laboratory_legend).map(legend_item).collect_view()}</ul>
            <p>{ABOUT.get()}</p>
            {repository().as_deref().map(repository_links)}
            <div class="rows">
                <p class="setting"><span>{t!("Short answers, most with a run that shows them.")}</span><FaqButton/></p>
                <Display/>
                <details class="help-more" open=is_laboratory>
                    <summary>{t!("of the keyboard" => "Keys")}</summary>
                    <label class="setting">
                        <span class="note">
                            {t!("Single letters, digits and signs are shortcuts. Switch them off if you control your computer by \
                             voice. Space, the arrows, Page Up and Down, Esc and the shortcuts with Ctrl stay.")}
                        </span>
                        <input type="checkbox" bind:checked=use_preferences().letters/>
                    </label>
                    <table class="help-keys">
                        <tbody>{KEYS.iter().map(|(keys, does)| view! { <Row keys does=does.get()/> }).collect_view()}</tbody>
                    </table>
                </details>
            </div>
        </div>
    }
}

fn repository_links(repository: &str) -> impl IntoView + use<> {
    let source = repository.to_owned();
    // This section of the README lists the pages of the manual.
    let manual = format!("{repository}#manual");
    let issues = format!("{repository}/issues");
    let mit = format!("{repository}/blob/HEAD/LICENSE-MIT");
    let apache = format!("{repository}/blob/HEAD/LICENSE-APACHE");
    view! {
        <p class="help-links">
            <a href=source target="_blank" rel="noopener">{t!("Source code ↗")}</a>
            <a href=manual target="_blank" rel="noopener">{t!("Manual ↗")}</a>
            <a href=issues target="_blank" rel="noopener">{t!("Report a bug ↗")}</a>
            <span>
                {t!("Licence, at your option:")}
                " "
                <a href=mit target="_blank" rel="noopener" translate="no">"MIT ↗"</a>
                " / "
                <a href=apache target="_blank" rel="noopener" translate="no">"Apache 2.0 ↗"</a>
            </span>
        </p>
    }
}

fn legend_item((sample, meaning): &(Sample, Phrase)) -> impl IntoView + use<> {
    view! {
        <li>
            <div class="help-sample" translate="no" aria-hidden="true">{samples::draw(*sample)}</div>
            <span>{sentence(meaning.get())}</span>
        </li>
    }
}

/// The theme and the projector, for which Play and Learn have no buttons in the top bar.
#[component]
fn Display() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let prefs = use_preferences();
    let choice = move |theme: ColourTheme| {
        view! {
            <label class="tick">
                <input
                    type="radio"
                    name="theme"
                    prop:checked=move || prefs.theme.get() == theme
                    on:change=move |_| prefs.theme.set(theme)
                />
                {theme.label()}
            </label>
        }
    };
    view! {
        <div class="setting" role="radiogroup" aria-label=t!("Colours")>
            <span>{t!("Colours")}</span>
            <div class="help-colours">{ColourTheme::ALL.map(choice)}</div>
        </div>
        <label class="setting">
            <span>{t!("Large, for a lecture hall")}</span>
            <input
                type="checkbox"
                prop:checked=move || shared.screen.get().is_on_projector
                on:change=move |_| dispatcher.send(Msg::ToggleProjector)
            />
        </label>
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
