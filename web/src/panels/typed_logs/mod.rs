//! The dialog in which the user types logs, or clicks them together, and reads what follows from them.
//!
//! The text is the only state. A click changes the logs that were read from it, and writes them as a new text.

mod grid;

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, PlaybackMsg};
use mini_raft_presenter::panels::typed_logs::edit::Edit;
use mini_raft_presenter::panels::typed_logs::reading::ReadingNote;
use mini_raft_presenter::panels::typed_logs::strings;
use mini_raft_presenter::panels::typed_logs::view;
use mini_raft_presenter::panels::typed_logs::view::{Start, TypedView, scenario, typed_view};
use mini_raft_presenter::session::PageFile;

use self::grid::Grid;
use crate::browser;
use crate::state::{Dialog, is_small_window, use_dialogs, use_dispatcher, use_preferences};
use crate::ui::{CopyField, EnglishNote, InEnglish, LocalLinkWarning, Modal, SaveOneFile, Show};

/// The text field grows with its text between these numbers of lines.
const ROWS_MIN: usize = 4;
const ROWS_MAX: usize = 10;

#[component]
pub fn TypedLogs() -> impl IntoView {
    view! {
        <InEnglish>
            <Modal name="typed-logs" title="Type logs" dialog=Dialog::TypedLogs><EnglishNote/><Contents/></Modal>
        </InEnglish>
    }
}

/// The text, and what it was before each click that changed it.
#[derive(Clone, Copy)]
struct Editor {
    text: RwSignal<String>,
    earlier: RwSignal<Vec<String>>,
}

impl Editor {
    fn replace(self, text: String) {
        self.earlier.update(|earlier| earlier.push(self.text.get_untracked()));
        self.text.set(text);
    }

    /// Typing ends what *Undo* can take back, or that would destroy the typed text.
    fn type_in(self, text: String) {
        self.earlier.set(Vec::new());
        self.text.set(text);
    }

    fn apply(self, edit: Edit) {
        if let Some(text) = edit.applied_to(&self.text.get_untracked()) {
            self.replace(text);
        }
    }

    fn undo(self) {
        if let Some(text) = self.earlier.try_update(Vec::pop).flatten() {
            self.text.set(text);
        }
    }
}

/// The text field, the logs as the page reads them, and what follows from them. It pauses the run behind the dialog.
#[component]
fn Contents() -> impl IntoView {
    use_dispatcher().send(Msg::Playback(PlaybackMsg::Pause));
    let editor = Editor { text: use_preferences().typed_logs, earlier: RwSignal::default() };
    // While the text has a mistake, the last answers stay, so that the dialog does not jump with each key.
    let view = Memo::new(move |before: Option<&TypedView>| {
        typed_view(&editor.text.read())
            .unwrap_or_else(|error| TypedView { error, ..before.cloned().unwrap_or_default() })
    });
    let is_wrong = move || !view.read().error.is_empty();
    let example = move |(name, text): (&'static str, &'static str)| {
        view! { <button class="link" type="button" on:click=move |_| editor.replace(text.to_owned())>{name}</button> }
    };
    // On a phone, the keyboard would cover the answers.
    if !is_small_window() {
        browser::focus_once_drawn("#typed-text");
    }
    view! {
        <div class="dialog-body typed" data-scrolls="">
            <div class="typed-input">
                <label for="typed-text">{strings::HOW}</label>
                <textarea
                    id="typed-text"
                    rows=move || editor.text.read().split('\n').count().clamp(ROWS_MIN, ROWS_MAX)
                    spellcheck="false"
                    autocapitalize="off"
                    autocomplete="off"
                    translate="no"
                    placeholder="S1: 1 1 2"
                    aria-describedby="typed-error"
                    aria-invalid=move || is_wrong().then_some("true")
                    prop:value=move || editor.text.get()
                    on:input=move |event| editor.type_in(event_target_value(&event))
                ></textarea>
                <p class="error" id="typed-error" role="status">{move || view.read().error.clone()}</p>
                <div class="typed-reading" role="status" inert=is_wrong><Reading view editor/></div>
                <p class="typed-examples">
                    <span class="note">"Examples:"</span>
                    {strings::EXAMPLES.map(example)}
                </p>
                <div inert=is_wrong><Grid view editor/></div>
            </div>
            <div class="typed-answers" inert=is_wrong hidden=move || view.read().rows.is_empty()>
                <Assumptions view/>
                <Existence view editor/>
                <Outlook view/>
                <Link view/>
            </div>
        </div>
    }
}

/// Notes on how the page has understood the text. If it could mean something else, a button rewrites it that way.
#[component]
fn Reading(view: Memo<TypedView>, editor: Editor) -> impl IntoView {
    // A screen reader should hear a note when it changes, and not with each key.
    let notes = Memo::new(move |_| view.read().reading.clone());
    let button = move |(meaning, text): (&str, String)| {
        let take = move |_| {
            editor.replace(text.clone());
            // The button disappears.
            browser::focus_once_drawn("#typed-text");
        };
        view! { <button class="link" type="button" on:click=take>{format!("Read as {meaning}")}</button> }
    };
    let note = move |note: ReadingNote| view! { <p class="box">{note.text}" "{note.offer.map(button)}</p> };
    move || notes.get().into_iter().map(note).collect_view()
}

/// Says what the answers below it assume, and which lines they ignore.
#[component]
fn Assumptions(view: Memo<TypedView>) -> impl IntoView {
    view! {
        <p class="box typed-assumed" role="status">
            "Assumed: whole logs, "{move || view.read().assumed.clone()}" "
            <b>{move || view.read().unused.clone()}</b>
        </p>
    }
}

/// Says whether Raft can produce these logs, why, and by which history. If only a larger cluster can, a button adds the
/// servers.
#[component]
fn Existence(view: Memo<TypedView>, editor: Editor) -> impl IntoView {
    let verdict = Memo::new(move |_| view.read().verdict.clone());
    let enlarge = move || {
        let size = verdict.read().possible_among?;
        let grow = move |_| {
            editor.apply(Edit::Servers(size));
            // The button disappears.
            browser::focus_once_drawn(".typed-play");
        };
        Some(view! { <button type="button" on:click=grow>{format!("Try it with {size} servers")}</button> })
    };
    view! {
        <section data-exists=move || verdict.read().name>
            <h3>"Can these logs exist?"</h3>
            <p role="status"><b>{move || verdict.read().answer}</b>" "{move || verdict.read().reason.clone()}</p>
            <ul class="typed-reasons">{move || list_items(&verdict.read().details)}</ul>
            <details hidden=move || verdict.read().history.is_empty()>
                <summary>"The history, term by term"</summary>
                <ul class="typed-reasons">{move || list_items(&verdict.read().history)}</ul>
            </details>
            <p class="buttons" hidden=move || view.read().candidates.is_empty()>
                <PlayButton start=Start::Logs editor/>
                <Show when=move || !verdict.read().history.is_empty()><PlayButton start=Start::Empty editor/></Show>
                {enlarge}
                <span class="note">{move || view.read().start.clone()}</span>
            </p>
        </section>
    }
}

fn list_items(lines: &[String]) -> impl IntoView + use<> {
    lines.iter().map(|line| view! { <li>{line.clone()}</li> }).collect_view()
}

/// A button that closes the dialog and starts a run: with the typed logs, or with empty logs and the history that leads
/// to them.
#[component]
fn PlayButton(start: Start, editor: Editor) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let dialogs = use_dialogs();
    let play = move |_| {
        dispatcher.send(match scenario(&editor.text.read_untracked(), start) {
            Some(scenario) => Msg::OpenScenario(Box::new(scenario)),
            None => Msg::Warn(strings::NOT_PLAYABLE),
        });
        dialogs.close();
        // If the focus returned to the button that opened the dialog, the space bar would open it again.
        browser::focus_once_drawn(".stage-svg");
    };
    let (class, name) = match start {
        Start::Logs => ("primary typed-play", "Play from here"),
        Start::Empty => ("", "Play the history"),
    };
    view! { <button class=class type="button" on:click=play>{name}</button> }
}

/// Says which servers could win an election with these logs, and which entries are safe.
#[component]
fn Outlook(view: Memo<TypedView>) -> impl IntoView {
    let candidates = move || view.read().candidates.iter().map(candidate_row).collect_view();
    let is_hidden = move || view.read().candidates.is_empty();
    view! {
        <section hidden=is_hidden>
            <h3>"Who could win an election?"</h3>
            <p class="note">{move || view.read().election.clone()}</p>
            <table class="typed-votes"><tbody>{candidates}</tbody></table>
        </section>
        <section hidden=is_hidden>
            <h3>"Which entries are safe?"</h3>
            <p>{move || view.read().safety.clone()}</p>
        </section>
    }
}

fn candidate_row(candidate: &view::CandidateView) -> impl IntoView + use<> {
    view! {
        <tr data-could-win=candidate.could_win.to_string()>
            <th scope="row" translate="no">{candidate.name.clone()}</th>
            <td>{candidate.answer}</td>
            <td>{candidate.votes.clone()}</td>
        </tr>
    }
}

#[component]
fn Link(view: Memo<TypedView>) -> impl IntoView {
    let fragment = move || format!("#logs={}", view.read().link);
    let text = Signal::derive(move || browser::address() + &browser::with_language(&fragment()));
    let file = Signal::derive(move || PageFile::new("Logs", fragment()));
    view! {
        <details hidden=move || view.read().link.is_empty()>
            <summary>"A link to these logs"</summary>
            <LocalLinkWarning/>
            <CopyField name="Link to these logs" button="Copy link" rows=1 text/>
            <SaveOneFile file about="It opens with a double click, without a network."/>
        </details>
    }
}
