//! The session: the run on the screen, and how the user views it. It is plain data outside the reactive graph.
//!
//! Each field of [`PageSession`] is a part that owns its state. [`PageSession::update`] offers a message to the
//! `INTERCEPTORS`, and otherwise routes it to its part, which moves the run through the [`Player`]. The session then
//! passes the player's changes on to the other parts.
//!
//! What concerns several parts is here, in `cluster` (faults and requests), `by_hand` (moves), `open` (files and links),
//! `go` (from slot to slot), `replaced_runs` (Undo after *Start over*), `navigation` (reload and Back),
//! `modes` (Play, Learn and the laboratory), `screen` (what is shown), `strip` (when it closes), `faq` (common
//! questions), `figure2` (a click on a rule), `long_work` (what takes several frames), `tempo` (how fast the
//! run passes on the screen) and `queries` (what panels ask).

mod bookmark;
mod branches;
mod by_hand;
mod cluster;
pub mod counterexample;
mod course;
mod faq;
mod figure2;
mod go;
mod lecture_rules;
mod library;
mod live;
mod loader;
mod loading_animation;
mod long_work;
mod look_back;
mod message_log;
mod modes;
pub mod navigation;
pub mod odds;
mod open;
mod outbox;
mod play_scenario;
mod player;
mod queries;
mod recording;
mod replaced_runs;
mod run;
mod run_slots;
mod screen;
mod selection;
mod settings;
mod share;
mod simulated_trace;
pub mod speed;
mod strip;
mod tempo;
#[cfg(test)]
mod tests;
mod view_options;
mod walkthrough;

use mini_raft_course::moves::by_hand::is_for_moves;

use self::branches::Branching;
use self::counterexample::Outcome;
pub use self::counterexample::{Case, Counterexamples, Search};
pub use self::course::{
    CheckedChoice, Course, Highlight, OpenLesson, choices, lesson_draft, lesson_key, lesson_suggestions,
    named_node, question_suggestions,
};
pub use self::library::Library;
pub use self::live::LiveCluster;
pub(crate) use self::live::{Change, LinkChange, Observation};
use self::loader::Loader;
pub use self::message_log::EXAMPLE as EXAMPLE_LOG;
use self::odds::OddsState;
pub use self::outbox::{ClusterRequest, Download, FilePart, Outbox, WorkerTask};
pub(crate) use self::play_scenario::{Script, without_old_count};
pub use self::player::{Movement, NoticeView, Notices, Offer, Playback, Player, StageLayout, Tone};
pub use self::run::ActiveRun;
pub use self::screen::{Feature, Leads, Narration, RunKind, Screen};
pub use self::selection::{SelectionState, StripSubject};
pub use self::settings::SettingsView;
use self::settings::settings_view;
use self::share::EventFiles;
pub use self::share::{PageFile, ShareView};
pub use self::tempo::{READABLE_FLIGHT_MS, Tempo};
pub use self::view_options::ViewOptions;
use self::walkthrough::Walkthrough;
pub use self::walkthrough::WalkthroughPosition;
use crate::msg::{
    Comparison, CourseMsg, Direction, Embedding, LiveMsg, Msg, OddsMsg, PageMode, PlaybackMsg, Projector,
    Regions, Selection, SelectionMsg, TypedSettings,
};
use crate::stage_layout::geometry::VisitorSeat;

/// The functions that may take a message before it reaches its part, in the order in which they are asked. The first one
/// that returns true has dealt with it. So whatever holds a message back comes before whatever gives it another meaning.
const INTERCEPTORS: [fn(&mut PageSession, &Msg) -> bool; 7] = [
    // Up to the moment of a question, a move forward reveals nothing, so it is not refused.
    PageSession::go_towards_question,
    PageSession::refuse_to_reveal_answer,
    PageSession::refuse_to_change_question,
    // This may begin a task again. The message is then for the new run.
    PageSession::use_typed_timers,
    PageSession::steer_message_log,
    // If Undo leads to another run, it does so in a run by hand too.
    PageSession::steer_between_runs,
    PageSession::steer_by_hand,
];

/// The run on the screen, and how the user views it. Panels read its parts, but change them only by messages: they
/// never get a mutable reference.
pub struct PageSession {
    /// The run on the screen, and its playback.
    pub player: Player,
    /// What is selected.
    pub selection: SelectionState,
    /// The windows and the filters of the panels.
    pub view_options: ViewOptions,
    /// The scenarios that come with the page.
    pub library: Library,
    /// The lessons, and the student's progress.
    pub course: Course,
    /// Runs without rules of Raft.
    pub counterexamples: Counterexamples,
    /// The possible futures of a moment.
    pub odds: OddsState,
    /// The real cluster that the page watches.
    pub live: LiveCluster,
    loader: Loader,
    /// The content of the share dialog, as of its last refresh.
    pub share: ShareView,
    event_files: EventFiles,
    /// The settings of the run. If the user has typed invalid ones, those and their errors.
    pub settings: SettingsView,
    /// What the fields for the timers of a task show. `None` until they have appeared.
    typed_timers: Option<TypedSettings>,
    /// What the browser has to do.
    pub outbox: Outbox,
    /// How often the user has acted on the run, or moved it in time other than by playing.
    pub intervention_count: u64,
    branching: Branching,
    refused_move: Option<by_hand::Refused>,
    sent_requests: u64,
    walkthrough: Walkthrough,
    shown_tempo: Tempo,
    chosen_mode: PageMode,
    projector: Projector,
    embedding: Embedding,
    regions: Option<Regions>,
    /// Whether *Try this* is open. `None` until somebody opens or closes it.
    wants_experiments: Option<bool>,
}

impl PageSession {
    /// Opens free play in the laboratory at this speed, just before the first election.
    pub fn new(speed: f64) -> PageSession {
        let library = Library::default();
        let free_play = &library.scenarios()[0];
        PageSession {
            player: Player::new(free_play.clone(), speed),
            settings: settings_view(free_play),
            typed_timers: None,
            selection: SelectionState::default(),
            view_options: ViewOptions::default(),
            library,
            course: Course::default(),
            counterexamples: Counterexamples::default(),
            odds: OddsState::default(),
            live: LiveCluster::default(),
            loader: Loader::Idle,
            share: ShareView::default(),
            event_files: EventFiles::default(),
            outbox: Outbox::default(),
            intervention_count: 0,
            branching: Branching::default(),
            refused_move: None,
            sent_requests: 0,
            walkthrough: Walkthrough::default(),
            shown_tempo: Tempo::Still,
            chosen_mode: PageMode::Laboratory,
            projector: Projector::Off,
            embedding: Embedding::None,
            regions: None,
            wants_experiments: None,
        }
    }

    /// Handles a message.
    pub fn update(&mut self, msg: impl Into<Msg>) {
        use PlaybackMsg::{Play, SkipAhead, StepBack, StepForward, TogglePlay};
        let msg = msg.into();
        if self.player.is_catching_up() && !self.is_allowed_while_catching_up(&msg) {
            return;
        }
        let mode = self.mode();
        self.player.revision += 1;
        // A watched cluster sends messages all the time. They must not prolong the time for which a refusal is shown.
        if !matches!(
            msg,
            Msg::Live(LiveMsg::Lines(_) | LiveMsg::Lost(_) | LiveMsg::Reply(_)) | Msg::StageSize { .. }
        ) {
            self.player.notices.prolong_refusal();
        }
        if matches!(msg, Msg::Playback(Play | TogglePlay | StepForward | StepBack | SkipAhead)) {
            self.player.notices.clear_refusal();
        }
        if matches!(msg, Msg::Playback(Play | TogglePlay)) {
            self.release_walkthrough();
        }
        let closes_strip = self.closes_strip(&msg);
        self.handle(msg);
        if closes_strip {
            self.close_strip();
        }
        self.after_change(mode);
    }

    /// Advances the run by this much real time at the current speed. Stops early when `out_of_time` returns true, and
    /// at the next key moment.
    pub fn advance(&mut self, wall_ms: f64, mut out_of_time: impl FnMut() -> bool) {
        if !self.player.is_playing() || self.player.is_catching_up() || self.wait_for_reader(wall_ms) {
            return;
        }
        let (demo_step, demo_pace) = self.course.play_demo(&mut self.player).unzip();
        // A demonstration makes one move after the other.
        let pause = if demo_step.is_some() { None } else { self.player.next_pause() };
        // The moves of a run by hand have their own timing.
        if let Some(end) = pause
            && is_for_moves(self.world())
        {
            self.player.play_moves(end, wall_ms);
            self.after_playing();
            return;
        }
        self.live.keep_up(wall_ms, &mut self.player);
        self.after_playing();
        let now = self.run().now();
        let pace = self.frame_pace(demo_pace);
        let span = self.player.playback.frame_span(wall_ms * pace, pause.map(|at| at - now));
        // The frame ends early at a pause, at the next step of a demonstration, and at the next caption of an answer.
        let walkthrough_moment = self.next_walkthrough_moment();
        let target = [pause, demo_step, walkthrough_moment].into_iter().flatten().fold(now + span, Ord::min);

        // Play in slices, so that a lesson can pause the run in between, and a slow device can end the frame early.
        while self.player.is_playing() && self.run().now() < target {
            let has_more = self.player.play_slice(target);
            self.after_playing();
            // The recording ends here. A live cluster may still add to it.
            if !has_more {
                self.live.follow(&mut self.player);
                return;
            }
            if walkthrough_moment == Some(self.run().now()) {
                self.on_walkthrough_moment();
            }
            if self.player.is_playing() && pause == Some(self.run().now()) {
                self.player.pause_at_key_moment();
                self.propagate();
                return;
            }
            if out_of_time() {
                return;
            }
        }
    }

    /// Moves the servers towards their places on the stage. `movement` is asked only if they have new ones.
    pub fn arrange(&mut self, wall_ms: f64, movement: &dyn Fn() -> Movement) {
        self.player.stage.visitor_seat =
            if self.screen().is_unguided_simulation() { VisitorSeat::Fixed } else { VisitorSeat::NearServer };
        let Player { stage, run, revision, .. } = &mut self.player;
        stage.pair = self.course.pair(run);
        *revision += u64::from(stage.arrange(run.world(), wall_ms, movement));
    }

    /// Finds who takes a message, and notes if it changes the run. A lesson makes its own steps while the run
    /// plays, so they do not count.
    fn handle(&mut self, msg: Msg) {
        let run_id = self.run().id();
        let journal = self.run().timeline().journal().to_vec();
        let is_action = matches!(msg, Msg::Cluster(_) | Msg::MenuKey { .. });
        // Undo, Redo and another branch only bring back moves that somebody has made before.
        let makes_own_moves = !matches!(msg, Msg::Branch(_));
        let pauses_by_undo = is_undo_or_redo(&msg) && self.player.playback.is_meant_to_play();
        let intervenes = is_intervention(&msg);
        self.view_options.is_rule_missing &= !intervenes;
        if !INTERCEPTORS.iter().any(|intercept| intercept(self, &msg)) {
            self.route(msg);
        }
        if intervenes {
            self.course.stop_overtaken_demo(&self.player);
        }
        if pauses_by_undo {
            self.player.playback.is_paused_by_undo = !self.player.is_playing();
        }
        let run = &mut self.player.run;
        if run.id() == run_id && run.timeline().journal() != journal {
            run.is_touched = true;
            // The laboratory is to show this change, and not an older copy of the run.
            run.copy = None;
            // After Undo, for example, it would go on without the step that was taken back.
            self.course.stop_demo();
            if makes_own_moves {
                self.course.note_own_moves(&journal, &mut self.player);
            }
            self.course.pause_if_changed(&mut self.player);
            if is_action {
                self.course.follow_action(&mut self.player);
            }
        }
    }

    /// Hands a message to the part of the session that it is for.
    fn route(&mut self, msg: Msg) {
        self.intervention_count += u64::from(is_intervention(&msg));
        let shows_lesson = self.shows_lesson();
        let is_in_walkthrough = self.walkthrough_position().is_some();
        let PageSession { player, outbox, .. } = self;
        match msg {
            // Some controls of playback mean something else in a lesson or a walkthrough, without key moments, and on a
            // live cluster.
            Msg::Playback(PlaybackMsg::StepKeyMoment(direction)) if shows_lesson => {
                let msg = self.course.msg_of_remote(direction, &player.run);
                self.course.update(msg, player, outbox);
            }
            Msg::Playback(PlaybackMsg::StepKeyMoment(direction)) if is_in_walkthrough => {
                self.step_walkthrough(direction)
            }
            Msg::Playback(PlaybackMsg::StepKeyMoment(direction)) if !player.has_key_moments(direction) => {
                self.selection.step_to_turning_point(direction, player);
            }
            Msg::Playback(PlaybackMsg::SkipAhead) if self.live.is_watched() => {
                self.live.go_to_present(player)
            }

            Msg::Playback(msg) => {
                let was_paused = !player.is_playing();
                let is_step = msg == PlaybackMsg::StepForward;
                player.update(msg);
                if is_step {
                    self.selection.follow_step(player);
                }
                if was_paused && player.is_playing() {
                    self.view_options.timeline_follows = true;
                }
            }
            Msg::Selection(msg @ SelectionMsg::NextInDiagram) => {
                self.selection.update(msg, player, self.view_options.event_filter);
                self.keep_present_in_diagram();
            }
            Msg::Selection(msg) => {
                if msg == SelectionMsg::Select(Selection::Nothing) {
                    self.view_options.forget_chosen_rule();
                }
                self.selection.update(msg, player, self.view_options.event_filter);
                self.course.on_select(self.selection.current(), player);
            }
            Msg::ShowRule(rule) => self.show_rule(rule),
            Msg::Cluster(msg) => self.change_cluster(&msg),
            Msg::Branch(msg) => self.branching.update(msg, player),
            Msg::ByHand(msg) => self.update_by_hand(msg),
            Msg::Library(msg) => self.update_library(msg),
            Msg::View(msg) => self.view_options.update(msg, &player.run),
            Msg::Course(msg @ CourseMsg::Open(_)) => {
                self.course.update(msg, player, outbox);
                self.chosen_mode = PageMode::Learn;
            }
            Msg::Course(msg) => self.course.update(msg, player, outbox),
            Msg::Counterexample(msg) => {
                let outcome = self.counterexamples.update(msg, player, outbox);
                self.on_counterexample(outcome);
            }
            Msg::Odds(msg) => {
                if msg == OddsMsg::Start {
                    // There is only one worker.
                    self.counterexamples.stop_search(outbox);
                }
                self.odds.update(msg, player, self.selection.current(), outbox);
            }
            Msg::Share(msg) => {
                self.share.update(msg, player, &self.library, &mut self.event_files, outbox);
                self.course.offer_way_back(&mut player.run);
            }
            Msg::Live(msg @ LiveMsg::Connect { .. }) => {
                self.live.update(msg, player, outbox);
                self.switch_mode(PageMode::Laboratory);
            }
            Msg::Live(msg) => self.live.update(msg, player, outbox),
            Msg::MessageLog(msg) => self.update_message_log(msg),
            Msg::MenuKey { key, focused } => self.press_menu_key(key, focused),
            Msg::StageSize { width, height } => player.stage.resize((width, height)),
            Msg::OpenFile { name, text } => self.open_file(&name, text),
            Msg::RefuseFile { name, cause } => player.notices.show_file_error(&name, vec![cause]),
            Msg::OpenScenario(scenario) => self.open_scenario(*scenario),
            Msg::OpenLink(fragment) => self.open_link(&fragment),
            Msg::SwitchMode(mode) => self.switch_mode(mode),
            Msg::ShowCourse => self.show_course(),
            Msg::SetProjector(projector) => self.projector = projector,
            Msg::ToggleProjector if self.projector == Projector::On => self.projector = Projector::Off,
            Msg::ToggleProjector => self.projector = Projector::On,
            Msg::SetEmbedding(embedding) => self.embedding = embedding,
            Msg::ShowRegions(regions) => self.regions = regions,
            Msg::ShowExperiments(is_open) => self.wants_experiments = Some(is_open),
            Msg::ApplySettings(typed) => self.settings.apply(typed, player, &mut self.course),
            Msg::TypeTimers(typed) => self.typed_timers = Some(typed),
            Msg::Warn(problem) => player.notices.show(NoticeView::short(Tone::Bad, problem.get())),
            Msg::LeaveLanguage => player.notices.leave_language(),
            Msg::LanguageMissing => player.notices.show_language_error(),
            Msg::DismissNotice => player.notices.dismiss(),
            Msg::WorkerOutput(part) if self.counterexamples.is_searching() => {
                let outcome = self.counterexamples.on_worker_output(&part, player, outbox);
                self.on_counterexample(outcome);
            }
            Msg::WorkerOutput(part) => self.odds.on_worker_output(&part),
        }
    }

    /// Follows up on a message or on long work. `mode` was shown before.
    fn after_change(&mut self, mode: PageMode) {
        self.propagate();
        self.leave_key_moment_to_caption();
        self.announce_kept_run(mode);
    }

    /// Tells the other parts what the player has done.
    fn propagate(&mut self) {
        self.course.follow_slot(self.chosen_mode, &mut self.player);
        if self.projector == Projector::Suspended && self.mode() != PageMode::Laboratory {
            self.projector = Projector::On;
        }
        let changes = self.player.take_changes();
        // Drop the state of the previous run, and stop loading any file that would replace the new one.
        if changes.new_run {
            self.view_options.on_new_run(&self.player.run);
            self.live.on_new_run(&self.player.run);
            self.odds.on_new_run(&mut self.outbox);
            self.loader = Loader::Idle;
            self.branching = Branching::default();
            self.share = ShareView::default();
            self.walkthrough = Walkthrough::default();
            self.settings = settings_view(&self.player.run.scenario);
            self.typed_timers = None;
            self.open_figure_for_example();
        }
        if changes.new_run || self.player.is_playing() {
            self.view_options.forget_chosen_rule();
        }
        if changes.new_run && self.run().is_lecture() {
            self.player.slots.set_last_lecture(&self.player.run.slot);
        }
        if changes.new_run || self.course.open().is_some() {
            // Otherwise, the result of the search would later replace the run or the lesson.
            self.counterexamples.stop_search(&mut self.outbox);
        }
        // A refusal and the time spent reading a caption belong to the moment that the run has left.
        if changes.moved || changes.new_run {
            self.refused_move = None;
            self.walkthrough.waited_ms = 0.0;
        }
        if changes.moved {
            self.course.on_move(&mut self.player);
            self.update_look_back_notice();
            self.view_options.on_move(&self.player);
        }
        let is_log = self.message_log().is_some();
        if changes.moved && is_log {
            self.keep_present_in_diagram();
        }
        self.selection.on_changes(&changes, &mut self.player);
        // The strip would hide such a notice.
        if self.player.notices.take_urgent() {
            self.close_strip();
        }
        // A lesson selects something to explain it, so the strip stays closed.
        if let Some(selection) = self.course.take_selection() {
            self.selection.select(selection, &mut self.player);
            self.selection.close_strip(&mut self.player);
        }
        // These explain a violation themselves, so a pause must not interrupt them.
        self.player.ignores_violations =
            self.shows_lesson() || self.faq_entry().is_some() || is_log || self.run().is_by_hand();
    }

    /// Like `propagate`, but also pauses where a step of the lesson has come true.
    fn after_playing(&mut self) {
        self.propagate();
        if self.course.pause_if_just_met(&mut self.player) {
            self.propagate();
        }
    }

    /// Lets the other parts follow what `counterexamples` has done. A search takes the only worker from the odds.
    fn on_counterexample(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Nothing => {}
            Outcome::Opened => self.switch_mode(PageMode::Laboratory),
            Outcome::Searching => {
                self.switch_mode(PageMode::Laboratory);
                self.odds.on_worker_lost();
            }
            Outcome::Rewound => self.selection.select(Selection::Nothing, &mut self.player),
            Outcome::Comparing => {
                self.branching.comparison =
                    Some(Comparison { branch: Comparison::ALL_RULES, at_ends: false });
            }
        }
    }
}

/// Whether this message takes back an action or a change of the run, or makes it again.
fn is_undo_or_redo(msg: &Msg) -> bool {
    use crate::msg::BranchMsg::{Redo, Undo};
    use crate::msg::LibraryMsg::{ReturnTo, ReturnToReplaced};
    matches!(msg, Msg::Branch(Undo | Redo) | Msg::Library(ReturnTo { .. } | ReturnToReplaced))
}

/// Whether this message can take the run beyond the latest moment that it has reached.
fn moves_forward(msg: &Msg) -> bool {
    use PlaybackMsg::{Play, RunTo, SkipAhead, StepForward, TogglePlay};
    matches!(
        msg,
        Msg::Playback(Play | TogglePlay | StepForward | RunTo { .. } | SkipAhead)
            | Msg::Selection(SelectionMsg::StepEvent(Direction::Next) | SelectionMsg::NextInDiagram)
            | Msg::ShowRule(_)
    )
}

/// Whether a message acts on the run, or moves it in time other than by playing.
fn is_intervention(msg: &Msg) -> bool {
    use PlaybackMsg::{RunTo, Seek, SkipAhead, StepBack, StepForward, StepKeyMoment};
    use SelectionMsg::{JumpToEvent, StepEvent};
    matches!(
        msg,
        Msg::Cluster(_)
            | Msg::MenuKey { .. }
            | Msg::Branch(_)
            | Msg::ByHand(_)
            | Msg::Playback(
                StepForward | StepBack | Seek { .. } | RunTo { .. } | StepKeyMoment(_) | SkipAhead
            )
            | Msg::Selection(JumpToEvent { .. } | StepEvent(_))
            | Msg::ShowRule(_)
    )
}
