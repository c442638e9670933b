//! The dialog that shares a run: as a link, in another page, as a file or as a picture.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::links::address::{answer_page, works_for_others};
use mini_raft_presenter::links::fragment::PANELS;
use mini_raft_presenter::msg::{FileFormat, Msg, PageMode, ShareMsg};
use mini_raft_presenter::panels::handout::slides::has_slides;
use mini_raft_presenter::session::{PageSession, ShareView};
use mini_raft_presenter::{phrase, t, text, tr};

use super::diagram::Diagram;
use crate::browser::{self, PictureFormat, use_connection};
use crate::panels::stage::BelowSavedStage;
use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run, use_shared};
use crate::ui::{CopyField, LocalLinkWarning, Modal, OnceCaughtUp, SaveOneFile, Show};

/// Chat programs refuse longer links.
const CHAT_LETTERS_MAX: usize = 2_000;

/// What the panels of an embedded page are called, in the order of [`PANELS`] behind the stage.
const PANEL_NAMES: [Phrase; 3] =
    [phrase!("the logs"), phrase!("the laboratory's side panel"), phrase!("the laboratory's top bar")];

#[component]
pub fn Share() -> impl IntoView {
    view! {
        <Modal name="share" title=t!("Share and save this run") dialog=Dialog::Share>
            <OnceCaughtUp><Contents/></OnceCaughtUp>
        </Modal>
    }
}

/// All ways to share the run. Links, embedding, files of the run and lessons need a simulation.
#[component]
fn Contents() -> impl IntoView {
    use_dispatcher().send(Msg::Share(ShareMsg::Refresh));
    let run = use_run();
    let share = run.view(Refresh::Event, |session| session.share.clone());
    let source = run.view(Refresh::Event, PageSession::source);
    let screen = run.view(Refresh::Event, PageSession::link_to_screen);
    let shows_lesson = run.view(Refresh::Event, PageSession::shows_lesson);
    let faq_entry = use_shared().faq_entry;
    let has_slides = run.view(Refresh::Event, has_slides);
    let detail =
        move || share.read().error_detail.clone().map(|detail| view! { " " <span lang="en">{detail}</span> });
    let screen_link = Signal::derive(move || match faq_entry.get() {
        // A saved file has no other pages beside it.
        Some(entry) if !browser::is_saved_file() => link_to_answer_page(&entry.id),
        _ => browser::address() + &browser::with_language(&screen.read()),
    });
    // If others cannot open this page's address, as on localhost, a file helps them more than a link.
    let is_file_first = !works_for_others(&browser::address());
    let is_simulated = move || source.get() == RunSource::Simulation;
    let has_lesson_link = move || shows_lesson.get() && !screen.read().is_empty();
    let has_answer_link = move || faq_entry.read().is_some();
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <p class="error" role="alert">{move || share.read().error.clone()}{detail}</p>
            <div class="rows">
                <Show when=move || has_slides.get()><Print has_slides=true/></Show>
                {is_file_first.then(|| view! { <OneFile is_primary=true/> })}
                <Show when=is_simulated>
                    <Show when=has_lesson_link>
                        <CardLink
                            title=t!("Link to this step of the lesson")
                            name=t!("Step of the lesson")
                            button=t!("Copy the lesson's link")
                            text=screen_link
                            is_primary=!is_file_first
                        />
                    </Show>
                    <Show when=has_answer_link>
                        <CardLink
                            title=t!("Link to this answer")
                            name=t!("Link to this answer")
                            button=t!("Copy the answer's link")
                            text=screen_link
                            is_primary=!is_file_first
                        />
                    </Show>
                    <Link share is_primary=Signal::derive(move || !is_file_first && !has_lesson_link() && !has_answer_link())/>
                </Show>
                {(!is_file_first).then(|| view! { <OneFile is_primary=false/> })}
                <Show when=is_simulated>
                    <Lesson/>
                    <Embed share screen=use_run().view(Refresh::Event, PageSession::link_to_embed)/>
                </Show>
                <details>
                    <summary>{t!("Pictures and paper")}</summary>
                    <Pictures/>
                    <Show when=move || source.get() != RunSource::MessageLog && !has_slides.get()><Print has_slides=false/></Show>
                </details>
                <Show when=is_simulated><Files/></Show>
            </div>
        </div>
    }
}

/// Returns the address of a common question's own page, in the language that this page has now.
pub(super) fn link_to_answer_page(id: &str) -> String {
    let language = browser::language();
    let tag = if language == browser::ENGLISH { None } else { Some(language.as_str()) };
    answer_page(&browser::address(), id, tag)
}

/// The row that saves the whole page as one HTML file, and says what that file will show when it is opened.
#[component]
fn OneFile(is_primary: bool) -> impl IntoView {
    let run = use_run();
    let file = run.view(Refresh::Event, PageSession::page_file);
    let shows_lesson = run.view(Refresh::Event, PageSession::shows_lesson);
    let faq_entry = use_shared().faq_entry;
    let usage = t!("A double click opens it, without a network.");
    let where_it_opens = move || {
        let shows_lesson = shows_lesson.get();
        if file.read().link.is_empty() {
            t!("The file cannot hold what is on the screen, so it opens at the start.")
        } else if shows_lesson {
            t!("It opens at this step of the lesson, without your progress.")
        } else if faq_entry.read().is_some() {
            t!("It opens at this answer.")
        } else {
            t!("It opens paused at this moment.")
        }
    };
    let about = Signal::derive(move || text::sentences([usage, where_it_opens()]));
    view! { <SaveOneFile file=file.into() about is_primary/> }
}

/// A link to the step of a lesson, or to the answer, that is on the screen. The link to a moment would have only
/// their run, without their words.
#[component]
fn CardLink(
    title: &'static str,
    name: &'static str,
    button: &'static str,
    text: Signal<String>,
    is_primary: bool,
) -> impl IntoView {
    view! {
        <section>
            <h3>{title}</h3>
            <CopyField name button rows=1 text is_primary/>
            <LocalLinkWarning/>
        </section>
    }
}

/// The link to this moment of the run, with a warning if it is too long for chat programs.
#[component]
fn Link(#[prop(into)] share: Signal<ShareView>, is_primary: Signal<bool>) -> impl IntoView {
    let has_no_link = move || share.read().fragment.is_empty();
    let screen = use_shared().screen;
    let for_projector = RwSignal::new(screen.get_untracked().is_on_projector);
    let link = Memo::new(move |_| {
        let mode = match screen.get().mode {
            // Without a mode, a lecture opens in Play, and any other run in the laboratory.
            PageMode::Laboratory if screen.get().began_by_hand() => "&view=laboratory",
            PageMode::Laboratory => "",
            // The link has the run, but not its lesson.
            PageMode::Play | PageMode::Learn => "&view=play",
        };
        let mode = if for_projector.get() { "&projector" } else { mode };
        if has_no_link() {
            String::new()
        } else {
            browser::address() + &browser::with_language(&(share.read().fragment.clone() + mode))
        }
    });
    view! {
        <section hidden=has_no_link>
            <h3>{t!("Link to this moment")}</h3>
            <CopyField name=t!("web address" => "Link") button=t!("Copy link") rows=1 text=link.into() is_primary/>
            <p class="note buttons link-choices">
                <span>{move || tr!("It opens paused at {moment}.", moment = share.read().moment)}</span>
                <Checkbox name=t!("in the projector view") on=for_projector/>
            </p>
            <LocalLinkWarning/>
            <p class="box warning" hidden=move || link.read().len() <= CHAT_LETTERS_MAX>
                {t!("Many chat programs refuse a link of more than 2,000 characters. Save the page as one file, and send that.")}
            </p>
        </section>
    }
}

/// The code of an `<iframe>` that shows what is on the screen, with checkboxes for its panels. `screen` is the fragment
/// of the link.
#[component]
fn Embed(#[prop(into)] share: Signal<ShareView>, #[prop(into)] screen: Signal<String>) -> impl IntoView {
    let shows_logs = RwSignal::new(true);
    let shows_side_panel = RwSignal::new(false);
    let shows_top_bar = RwSignal::new(false);
    let shown = [shows_logs, shows_side_panel, shows_top_bar];
    // The embedded run does not play at first, so that readers miss nothing.
    let plays = RwSignal::new(false);
    let code = move || {
        // The first panel is the stage, which is always shown.
        let panels = PANELS[1..].iter().zip(shown).filter(|(_, shown)| shown.get()).map(|(panel, _)| *panel);
        let height = embed_height(shows_logs.get(), share.read().nodes);
        embed_code(&browser::address(), &browser::with_language(&screen.read()), panels, plays.get(), height)
    };
    let checkboxes =
        PANEL_NAMES.into_iter().zip(shown).map(|(name, on)| view! { <Checkbox name=name.get() on/> });
    let is_served_by_node = use_connection().node.read_untracked().is_some();
    view! {
        <details hidden=move || screen.read().is_empty()>
            <summary>{t!("Within another page")}</summary>
            <p class="buttons choices">
                <span>{t!("Show, beside the stage:")}</span>
                {checkboxes.collect_view()}
                <Checkbox name=t!("play at once") on=plays/>
            </p>
            {is_served_by_node.then(|| view! {
                <p class="note">
                    {t!("Other pages cannot embed the page of a node. Embed the page of a static site instead.")}
                </p>
            })}
            {(!works_for_others(&browser::address())).then(|| view! {
                <p class="note">{t!("Only this computer can show this frame. For others, take the code from a hosted page.")}</p>
            })}
            <CopyField name=t!("Embed code") button=t!("Copy embed code") rows=4 text=Signal::derive(code)/>
        </details>
    }
}

/// The height of a frame in which the stage and the logs are seen, in CSS pixels.
fn embed_height(has_logs: bool, nodes: usize) -> usize {
    const STAGE_PX: usize = 560;
    const LEGEND_PX: usize = 80;
    const LOG_PX: usize = 30;
    if has_logs { STAGE_PX + LEGEND_PX + LOG_PX * nodes } else { STAGE_PX }
}

/// The element that shows a link within another page, as wide as its column.
///
/// Without `data-external`, `pandoc --embed-resources` replaces the address by a copy of the HTML, which cannot start.
fn embed_code<'p>(
    address: &str,
    fragment: &str,
    panels: impl Iterator<Item = &'p str>,
    plays: bool,
    height: usize,
) -> String {
    let panels: String = panels.map(|panel| format!(",{panel}")).collect();
    let play = if plays { "&play" } else { "" };
    let source = format!("{address}{fragment}&embed=stage{panels}{play}").replace('&', "&amp;");
    format!(
        "<iframe src=\"{source}\" title=\"Mini-Raft\" width=\"100%\" frameborder=\"0\" height=\"{height}\" allow=\"clipboard-write\" data-external=\"1\"></iframe>"
    )
}

#[component]
fn Checkbox(name: &'static str, on: RwSignal<bool>) -> impl IntoView {
    view! {
        <label class="tick"><input type="checkbox" bind:checked=on/>{name}</label>
    }
}

#[component]
fn Files() -> impl IntoView {
    let progress = use_run()
        .view(Refresh::Event, |session| session.player.notices.progress().unwrap_or_default().to_owned());
    view! {
        <details>
            <summary>{t!("Files for programs")}</summary>
            <ul class="saves">
                <File
                    name=t!("Scenario")
                    about=t!("setup, steps and what was done: for this page and mini-raft sim")
                    format=FileFormat::Scenario
                />
                <File name=t!("Trace") about=t!("every event so far, a line of JSON each") format=FileFormat::Trace/>
                <File name=t!("Rust test") about=t!("plays the run, and fails if a guarantee is broken") format=FileFormat::RustTest/>
                <File name=t!("ShiViz log") about=t!("what each host did so far, with vector clocks") format=FileFormat::ShiViz/>
            </ul>
            <p class="note" data-saving="" hidden=move || progress.read().is_empty()>{move || progress.get()}</p>
        </details>
    }
}

#[component]
fn File(name: &'static str, about: &'static str, format: FileFormat) -> impl IntoView {
    let dispatcher = use_dispatcher();
    view! {
        <li class="setting">
            <span class="note">{about}</span>
            <button type="button" on:click=move |_| dispatcher.send(ShareMsg::Save(format))>{name}</button>
        </li>
    }
}

/// A drawing that can be saved.
struct Picture {
    /// The name of its file, without the ending.
    file: &'static str,
    /// The element that is drawn.
    selector: &'static str,
    /// The elements that are drawn below it.
    below: Option<&'static str>,
}

const STAGE: Picture =
    Picture { file: "mini-raft-stage", selector: ".stage-svg", below: Some(".off-screen > .slide-logs") };
const DIAGRAM: Picture = Picture { file: "mini-raft-diagram", selector: ".diagram-sheet", below: None };

/// The buttons that save the stage or the diagram as a picture. A picture is copied from the page, so the diagram and
/// the logs are drawn off the screen while one is being saved.
#[component]
fn Pictures() -> impl IntoView {
    let under_way = RwSignal::new(0_usize);
    let error = RwSignal::new(String::new());
    let pictures = [
        (t!("Stage as SVG"), STAGE, PictureFormat::Svg),
        (t!("Stage as PNG"), STAGE, PictureFormat::Png),
        (t!("Diagram as SVG"), DIAGRAM, PictureFormat::Svg),
        (t!("Diagram as PNG"), DIAGRAM, PictureFormat::Png),
    ];
    let buttons =
        pictures.map(|(label, picture, format)| save_button(label, picture, format, under_way, error));
    view! {
        <p class="buttons">{buttons.into_iter().collect_view()}</p>
        <p class="error" aria-live="assertive">{error}</p>
        // Only one tab of the laboratory has a diagram on the screen.
        <Show when=move || under_way.get() != 0><div class="off-screen" inert><Diagram/><BelowSavedStage/></div></Show>
    }
}

/// A button that saves a picture. `under_way` counts the pictures that are being saved.
fn save_button(
    label: &'static str,
    picture: Picture,
    format: PictureFormat,
    under_way: RwSignal<usize>,
    error: RwSignal<String>,
) -> impl IntoView {
    let Picture { file, selector, below } = picture;
    let click = move |_| {
        error.set(String::new());
        under_way.update(|count| *count += 1);
        spawn_local(async move {
            // The dialog may be closed meanwhile.
            if browser::save_picture(file, selector, below, format).await.is_err() {
                error.try_set(text::share::NOT_SAVED.to_string());
            }
            under_way.try_update(|count| *count -= 1);
        });
    };
    view! { <button type="button" on:click=click>{label}</button> }
}

#[component]
fn Lesson() -> impl IntoView {
    let dialogs = use_dialogs();
    let open = move |_| dialogs.open(Dialog::Author);
    view! {
        <p class="setting">
            <span>{t!("For teachers")}<small>{t!("What you have done becomes the solution of a task")}</small></span>
            <button type="button" on:click=open>{t!("Make a lesson of this run")}</button>
        </p>
    }
}

/// The button that prints the slides of a lecture by hand, or else a handout.
#[component]
fn Print(has_slides: bool) -> impl IntoView {
    let [title, button, about] = if has_slides {
        [
            t!("Slides"),
            t!("Print the slides"),
            t!("One page for each move. Choose “Save as PDF” to get a file."),
        ]
    } else {
        [t!("On paper"), t!("Print a handout"), t!("This moment: its logs, and what the diagram shows")]
    };
    let error = RwSignal::new(String::new());
    let print = move |_| {
        // The handout appears with this event, but is drawn only after this handler. The browser's own event comes too
        // late.
        if let Ok(event) = web_sys::Event::new("beforeprint") {
            let _ = window().dispatch_event(&event);
        }
        let open_print_dialog = move || {
            // A frame that may not open dialogs ignores the call, without an error.
            if browser::is_in_frame() {
                error.try_set(tr!("If no dialog for printing opens, open the full page and print there."));
            }
            if window().print().is_err() {
                error.try_set(tr!("The browser refuses to print."));
            }
        };
        set_timeout(open_print_dialog, std::time::Duration::ZERO);
    };
    view! {
        <p class="setting">
            <span>{title}<small>{about}</small></span>
            <button type="button" on:click=print>{button}</button>
            <span class="error" aria-live="assertive">{error}</span>
        </p>
    }
}
