//! Starts the page.

use leptos::mount::mount_to_body;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::graphics::sizes::CSS_VARIABLES;
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::{Embedding, Msg, PageMode, Projector, Regions, Selection};
use mini_raft_presenter::panels::experiment::view::has_experiments;
use mini_raft_presenter::panels::lesson::view::{QuestionFigure, figure};
use mini_raft_presenter::panels::speech::{page_subject, page_title};
use mini_raft_presenter::panels::stage::strip::strip_view;
use mini_raft_presenter::session::{Feature, Leads, Narration, PageSession};

use crate::browser::{self, Connection, ServingNode, Storage, use_connection};
use crate::panels::author::Author;
use crate::panels::bar::{Bar, Drawers};
use crate::panels::by_hand::{MoveCaption, MoveNote};
use crate::panels::caption::Caption;
use crate::panels::compare::Compare;
use crate::panels::connecting::Connecting;
use crate::panels::counterexample::{Counterexample, provide_counterexample};
use crate::panels::course::{Course, Ending};
use crate::panels::faq::Faq;
use crate::panels::handout::Handout;
use crate::panels::help::Help;
use crate::panels::lesson::{Lesson, SkipToLesson, provide_lesson, use_is_solved};
use crate::panels::logs_column::LogsColumn;
use crate::panels::message_log::{Findings, Line, MessageLogSide};
use crate::panels::notice::Notice;
use crate::panels::odds::Odds;
use crate::panels::rules::Rules;
use crate::panels::scenarios::Scenarios;
use crate::panels::share::Share;
use crate::panels::sidebar::Sidebar;
use crate::panels::sign_in::SignIn;
use crate::panels::source::use_is_out_of_date;
use crate::panels::speech::Speech;
use crate::panels::stage::{CutHint, FocusAfterMove, Stage, Strip};
use crate::panels::state_machines::RequestForm;
use crate::panels::top_bar::{FrameHeader, TopBar};
use crate::panels::typed_logs::TypedLogs;
use crate::state::preferences::has_closed_experiments;
use crate::state::{
    Dialogs, Dispatcher, LanguageChoice, Preferences, Refresh, RunHandle, SharedViews, effect, keep_progress,
    remembered_mode, set_root_attribute, use_dialogs, use_dispatcher, use_preferences, use_run, use_shared,
};
use crate::ui::{For, MoreBelow, Show, end_change, watch_size};
use crate::{frame_loop, keyboard};

/// Mounts the page in the document's body, once it is known whether a cluster node has served it. That decides what the
/// page shows.
pub fn start() {
    console_error_panic_hook::set_once();
    browser::leave_keys_to_input_method();
    // Leptos can run tasks only after it has mounted something.
    js_sys::futures::spawn_local(async {
        browser::take_first_language().await;
        browser::once_node_is_known(mount);
    });
}

/// Creates the session and the contexts that all panels use, starts the frame loop, and shows the page. `node` is the
/// node of a real cluster that serves the page, if one does.
fn mount(node: RwSignal<Option<ServingNode>>) {
    mount_to_body(move || {
        let prefs = Preferences::load();
        prefs.persist();
        let dispatcher = Dispatcher::default();
        let connection = Connection::new(node, dispatcher);
        let mode = mode_of_address().unwrap_or_else(remembered_mode);
        let run = RunHandle::new(first_session(mode, prefs.speed.get_untracked()));
        follow_layout(run, dispatcher);
        if has_closed_experiments() {
            run.update(|session| session.update(Msg::ShowExperiments(false)));
        }
        if let Some(watch) = connection.connect_msg()
            && !address_names_a_run()
        {
            run.update(|session| session.update(watch));
        }
        keep_progress(run, prefs);
        provide_context(prefs);
        provide_context(Dialogs::default());
        provide_context(dispatcher);
        provide_context(connection);
        provide_context(run);
        provide_context(LanguageChoice::new(run, dispatcher));
        let tapped = browser::server_tapped_while_loading();
        // The loading screen has played a recording of the run's beginning. The run goes on from there.
        let played_ms = browser::end_loading();
        run.update(|session| session.catch_up_with_animation(played_ms));
        // Some of these views read the session at once, so it must have caught up.
        provide_context(SharedViews::new(run, prefs));
        let announcement = RwSignal::new(String::new());
        frame_loop::start(run, dispatcher, prefs, connection, announcement);
        if let Some(node) = tapped {
            dispatcher.select(Selection::Node(node));
        }
        share_sizes();
        follow_screen();
        follow_title(run, mode);
        browser::follow_focus();
        browser::explain_terms();
        browser::submit_forms();
        browser::ignore_second_clicks();
        keyboard::listen();
        view! { <Page news=announcement/> }
    });
}

/// Returns the session with which the page starts. The link of a mode's tab shows Play's run, as a click on it does.
fn first_session(mode: PageMode, speed: f64) -> PageSession {
    let address = browser::fragment();
    if !matches!(fragment::parse(&address), Some(Ok(link)) if link.names_only_mode()) {
        return PageSession::in_mode(mode, speed);
    }
    let mut session = PageSession::in_mode(PageMode::Play, speed);
    session.update(Msg::SwitchMode(mode));
    session
}

/// The whole page. Its components word their labels once, so it rebuilds them for another language.
///
/// While the page waits for the first events of a real cluster, it shows only that it is connecting. If the node wants
/// a token first, the panels appear anyway, because the dialog for the token is one of them.
#[component]
fn Page(news: RwSignal<String>) -> impl IntoView {
    let is_connecting =
        use_run().view(Refresh::Event, |session| session.live.awaited_node(session.run()).is_some());
    let needs_token = use_connection().is_locked;
    // Once the page is visible, it stays. Otherwise a click could hit something that has just replaced its target.
    let shows_panels = Memo::new(move |before: Option<&bool>| {
        let shows_panels = !is_connecting.get() || needs_token.get();
        shows_panels || before == Some(&true)
    });
    open_files(shows_panels);
    let language = expect_context::<LanguageChoice>().shown;
    view! {
        <For each=move || [language.get()] key=String::clone let:_>
            <Show when=move || shows_panels.get() fallback=Connecting><Panels news/></Show>
        </For>
    }
}

/// From this number of servers on, a phone gives the stage more height.
const MANY_SERVERS: usize = 8;
/// The width of `.zoom-ruler` on a laptop.
const ZOOM_RULER_PX: f64 = 100.0;

/// All panels. Screen readers announce each new text in `news`.
#[component]
fn Panels(news: RwSignal<String>) -> impl IntoView {
    // The last announcement may be in another language.
    news.set(String::new());
    let shared = use_shared();
    let panels = move || if shared.shows(Part::Laboratory) { "all" } else { "few" };
    let subject =
        move || (shared.are_logs_the_subject.get() && !shared.shows(Part::Laboratory)).then_some("logs");
    let has_many_servers = Memo::new(move |_| shared.stage.read().nodes.len() >= MANY_SERVERS);
    let has_experiment = use_run().view(Refresh::Event, |session| {
        session.screen().has(Feature::Experiments) && has_experiments(session)
    });
    // Only a teacher's task and a lesson with the laboratory have both.
    let has_many_tools =
        move || shared.is_led_by(Leads::Lesson) && shared.shows(Part::WhatIf) && shared.shows(Part::Requests);
    let lesson = provide_lesson();
    provide_counterexample();
    FocusAfterMove::provide();
    let explains_message = use_run().view(Refresh::Event, |session| {
        session.screen().has(Feature::MessageDetails) && session.selected_flight().is_some()
    });
    let is_solved = use_is_solved();
    let is_out_of_date = use_is_out_of_date();
    let open_tab = use_preferences().tab;
    let figure = use_run().view(Refresh::Event, figure);
    let drawers = Drawers::new();
    // The bar grows with *More*, and the style sheet pins a strip above it.
    let foot_height = RwSignal::new(0.0);
    // A hidden frame measures 0.
    let measure_zoom = move |width_px: f64, _| shared.zoom.set((width_px / ZOOM_RULER_PX).max(1.0));
    view! {
        <div
            class="page"
            class:has-experiment=move || has_experiment.get()
            class:has-moves=move || shared.has(Feature::Moves)
            class:is-lecture=move || shared.has(Feature::LectureTools)
            class:stage-only=move || !shared.has(Feature::Column)
            class:has-side=move || shared.has(Feature::SidePanel)
            class:has-card=move || shared.has(Feature::Card)
            class:has-course=move || shared.is_led_by(Leads::Course)
            class:has-many-tools=has_many_tools
            class:has-form=move || shared.has_form.get()
            class:has-many-servers=move || has_many_servers.get()
            class:asks-about-logs=move || figure.get() == Some(QuestionFigure::Logs)
            class:explains-message=explains_message
            class:is-solved=is_solved
            class:is-out-of-date=is_out_of_date
            class:is-drawing=move || shared.is_drawing.get()
            data-card=move || shared.is_led_by(Leads::Lesson).then(|| lesson.read().kind)
            data-tab=open_tab
            data-panels=panels
            data-subject=subject
            data-message-log=move || shared.has(Feature::Findings).then_some("")
            style=("--foot-height", move || format!("{}px", foot_height.get()))
            data-drawer=move || drawers.names()
            on:animationend=|event| end_change(&event)
            on:click:capture=move |click| drawers.close_after_click(&click)
            on:keydown=move |key| if key.key() == "Escape" { drawers.close() }
        >
            <Show when=move || shared.has(Feature::TopBar) fallback=FrameHeader><TopBar/></Show>
            <Run figure/>
            <Bar drawers height=foot_height/>
            <MoreBelow/>
            <i class="zoom-ruler" use:watch_size=measure_zoom></i>
            <Author/>
            <Compare/>
            <Ending/>
            <Faq/>
            <Help/>
            <Odds/>
            <Rules/>
            <Scenarios/>
            <Share/>
            <SignIn/>
            <TypedLogs/>
            <Handout/>
            <Speech text=news/>
        </div>
    }
}

/// The two columns: the stage with its caption, and the logs with all that belongs to them, or the course.
#[component]
fn Run(figure: Memo<Option<QuestionFigure>>) -> impl IntoView {
    let shared = use_shared();
    let notice = use_run().view(Refresh::Event, |session| {
        let notice = session.player.notices.current();
        (!notice.title.is_empty()).then(|| notice.tone.name())
    });
    // A question that brings its own logs takes the room of the run's.
    let has_figure = move || figure.get().is_some();
    let shows_course = move || shared.is_led_by(Leads::Course);
    let strip = use_run().view(Refresh::Event, strip_view);
    // Such a question hides the stage.
    let shows_only_logs = move || figure.get() == Some(QuestionFigure::Logs);
    let strip = Signal::derive(move || if shows_only_logs() { None } else { strip.get() });
    let hides_logs = move || has_figure() || shows_course();
    // The page then shows moments that the run only passes, so a click would hit the wrong thing.
    let is_catching_up = use_run().view(Refresh::Event, |session| session.player.is_catching_up());
    effect(move || {
        is_catching_up.track();
        browser::keep_focus_through_inert();
    });
    view! {
        <main class="run" data-figure=move || figure.get().map(QuestionFigure::name)>
            <div class="scene" class:has-strip=move || strip.read().is_some() data-notice=notice>
                <Stage attr:data-covered=shows_only_logs attr:inert=move || shows_only_logs() || is_catching_up.get()/>
                <Notice/>
                <div class="words" inert=move || is_catching_up.get()><Strip view=strip/><Words/></div>
            </div>
            <Findings/>
            <div class="beside" inert=move || is_catching_up.get() && !shows_course()>
                <LogsColumn attr:data-covered=hides_logs attr:inert=hides_logs/>
                <Show when=shows_course><Course/></Show>
                <Show when=move || shared.is_led_by(Leads::Lesson)><Lesson/><SkipToLesson/></Show>
                <Show when=move || shared.is_led_by(Leads::Counterexample)><Counterexample/></Show>
                <Show when=move || shared.has(Feature::SidePanel) && !has_figure()>
                    <Show when=move || shared.has(Feature::Findings) fallback=Sidebar><MessageLogSide/></Show>
                </Show>
                <div class="requests" hidden=move || !shared.has_form.get() || has_figure()>
                    <Show when=move || shared.has(Feature::RequestForm)><RequestForm/><SkipToLesson/></Show>
                </div>
            </div>
        </main>
    }
}

/// The words below the stage.
#[component]
fn Words() -> impl IntoView {
    let shared = use_shared();
    let has_narrator = move || !shared.has(Feature::Card) && !shared.is_led_by(Leads::Course);
    view! {
        <Show when=has_narrator><Narrator/></Show>
        <Show when=move || shared.has(Feature::CutHint) || shared.is_drawing.get()><CutHint/></Show>
    }
}

#[component]
fn Narrator() -> impl IntoView {
    let shared = use_shared();
    let narration = Memo::new(move |_| shared.screen.get().narration);
    view! {
        <Show when=move || narration.get().is_caption()><Caption/></Show>
        <Show when=move || narration.get() == Narration::Move>
            <Show when=move || shared.has(Feature::Moves) fallback=MoveNote><MoveCaption/></Show>
        </Show>
        <Show when=move || narration.get() == Narration::Line><Line/></Show>
    }
}

/// Gives the style sheets the sizes with which the presenter computes.
fn share_sizes() {
    let Some(body) = document().body() else { return };
    for (name, size) in CSS_VARIABLES {
        // This fails only for a style that is read-only.
        let _ = web_sys::HtmlElement::style(&body).set_property(name, &size.to_string());
    }
}

/// Where the tab keeps the projector view over a reload, which a presenter's remote can cause. Frames share the tab's
/// storage, so they go by their links alone.
const PROJECTOR: &str = "projector";

/// Tells the style sheets and scripts what the page shows.
fn follow_screen() {
    let screen = use_shared().screen;
    effect(move || {
        let screen = screen.get();
        set_root_attribute("data-view", Some(screen.mode.name()));
        set_root_attribute("data-projector", screen.is_on_projector.then_some(""));
        if !browser::is_in_frame() {
            Storage::Tab.set(PROJECTOR, if screen.is_on_projector { "on" } else { "off" });
        }
    });
}

/// Names what the page shows in its title. If that has no name, a saved file keeps its title in the mode in which it
/// opens.
fn follow_title(run: RunHandle, first_mode: PageMode) {
    let first_title = document().title();
    let is_saved = first_title.ends_with(" · Mini-Raft");
    let title = run.view(Refresh::Event, move |session| {
        let mode = session.screen().mode;
        if is_saved && mode == first_mode && mode != PageMode::Learn && page_subject(session).is_none() {
            first_title.clone()
        } else {
            page_title(session)
        }
    });
    effect(move || document().set_title(&title.read()));
}

/// Applies the layout that the fragment of the page's URL names, now and whenever the fragment changes.
fn follow_layout(run: RunHandle, dispatcher: Dispatcher) {
    // The panels are built before the first frame, so this cannot wait for it.
    apply_layout(|msg| run.update(|session| session.update(msg)));
    if !browser::is_in_frame() && Storage::Tab.get(PROJECTOR).as_deref() == Some("on") {
        run.update(|session| session.update(Msg::SetProjector(Projector::On)));
    }
    window_event_listener_untyped("hashchange", move |_| apply_layout(|msg| dispatcher.send(msg)));
}

/// The media query for a phone, upright or held sideways. A frame on a slide can be as small.
const PHONE: &str =
    "(max-width: 760px) and (orientation: portrait), (max-height: 560px) and (pointer: coarse)";

fn apply_layout(send: impl Fn(Msg)) {
    let address = browser::fragment();
    let link = fragment::parse(&address).and_then(Result::ok).unwrap_or_default();
    let embedding = if link.panels.is_none() {
        Embedding::None
    } else if link.faq.is_some_and(browser::is_in_answer_page) {
        Embedding::AnswerPage
    } else {
        Embedding::Frame
    };
    send(Msg::SetEmbedding(embedding));
    send(Msg::ShowRegions(link.panels.as_deref().and_then(Regions::named)));
    // A teacher's link also reaches the phones of the students.
    if link.projector && !browser::media_matches(PHONE) {
        send(Msg::SetProjector(Projector::On));
    }
    let panels = link.panels.map(|panels| panels.join(" ")).filter(|panels| !panels.is_empty());
    set_root_attribute("data-embed", panels.as_deref());
}

/// The mode in which the page's URL opens, if it says.
fn mode_of_address() -> Option<PageMode> {
    fragment::parse(&browser::fragment())?.ok()?.opens_in()
}

/// Whether the page's URL names a run. The page of a node then shows that run instead of its cluster.
fn address_names_a_run() -> bool {
    let address = browser::fragment();
    let Some(Ok(link)) = fragment::parse(&address) else { return false };
    link.scenario.is_some() || link.logs.is_some() || link.messages.is_some() || link.faq.is_some()
}

/// Opens the files that the user chooses or drops while the panels are visible.
fn open_files(is_visible: Memo<bool>) {
    let dialogs = use_dialogs();
    let dispatcher = use_dispatcher();
    browser::on_file(move |name, text| {
        if is_visible.get_untracked() {
            // A dialog would cover the result.
            dialogs.close();
            dispatcher.send(match text {
                Ok(text) => Msg::OpenFile { name, text },
                Err(cause) => Msg::RefuseFile { name, cause },
            });
        }
    });
}
