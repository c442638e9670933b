//! The session: the run on the screen, and how the user views it. It is plain data outside the reactive graph.

mod acts;
mod advice;
mod bookmark;
mod branch_summary;
mod cluster;
mod follow;
mod gone_messages;
mod halt;
mod history;
mod kept;
mod lesson;
mod live;
mod moments;
mod notice;
pub mod odds;
mod opening;
mod pace;
mod record;
#[cfg(test)]
mod released_tests;
pub mod rules;
mod scenario;
mod select;
mod speech;
#[cfg(test)]
mod tests;
mod tour;
mod travel;

use std::collections::VecDeque;

use mini_raft_core::check::Checks;
use mini_raft_core::metrics::Metrics;
use mini_raft_core::scenario::Scenario;
use mini_raft_core::sim::{Event, World};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{BranchId, Branches};

pub use self::bookmark::{Bookmark, Subject};
pub use self::cluster::ClusterRequest;
use self::cluster::ClusterRequests;
use self::gone_messages::GoneMessages;
use self::history::EventHistory;
use self::kept::Kept;
pub use self::lesson::{
    Course, LessonForm, LessonPart, LessonProgress, OpenLesson, Suggestion, Suggestions, WrongMark, choices,
};
use self::live::LiveCluster;
use self::notice::CurrentNotice;
pub use self::notice::{NoticeView, Offer, Tone};
pub use self::odds::WorkerTask;
use self::opening::{library, open};
use self::record::PendingRecording;
pub use self::rules::{Case, Search};
use self::scenario::RunInfo;
pub use self::scenario::{Download, SettingsView, ShareView};
pub use self::speech::Speech;
pub use self::tour::Tour;
use crate::model::{Geometry, MessageStyle, PlacedFlight, clamp_speed, message_style, place_flights};
use crate::msg::{
    BranchMsg, Breakpoint, Comparison, CourseMsg, DiagramWindow, Direction, EventFilter, Follow, LibraryMsg,
    LiveMsg, Msg, OddsMsg, PlaybackMsg, Selection, SelectionMsg, ShareMsg, ViewMsg,
};
use crate::text;

/// Simulated time that playback advances between two checks of the frame's time budget.
const SLICE: Micros = Micros::from_millis(4);
/// Default delay for messages that the user delays, in milliseconds.
const DELAY_MS_AT_FIRST: u32 = 100;
/// How long the reason for a refused action is shown, in milliseconds.
const REFUSAL_MS: f64 = 8_000.0;
/// Number of columns in the log strip until the page reports how many fit.
const LOG_COLUMNS_AT_FIRST: u64 = 16;

/// The run on the screen, and how the user views it. Panels read its public fields, but change them only by wishes:
/// they never get a mutable reference.
pub struct PageSession {
    /// The scenarios of the library, and after them the one that the user opened or edited, if there is one.
    scenarios: Vec<Scenario>,
    library_count: usize,
    current: usize,
    /// The seed of the run.
    pub seed: u64,
    /// The branches of the run.
    pub branches: Branches,
    history: EventHistory,
    /// New events that are not processed yet. The buffer is reused, to avoid allocations.
    fresh: Vec<Event>,
    /// Whether playback is running.
    pub playing: bool,
    speed: f64,
    /// The user's speed in free play, kept while another scenario runs.
    free_speed: f64,
    /// The fraction of a microsecond of simulated time that the last frame left over.
    remainder_us: f64,
    /// What is selected.
    pub selection: Selection,
    /// The previous selections on the way from event to event, the latest last.
    trail: Vec<Selection>,
    menu_open: bool,
    /// Whether playback is paused only because a message is selected. It continues when the message is deselected.
    paused_for_message: bool,
    /// The positions and sizes on the stage.
    pub geometry: Geometry,
    stage_size: (f64, f64),
    placed: Vec<PlacedFlight>,
    gone_messages: GoneMessages,
    odds: odds::OddsState,
    /// The user's progress in the tour.
    pub tour: Tour,
    /// The lessons, and the student's progress.
    pub course: Course,
    rules: rules::CounterexampleState,
    refusal: Option<String>,
    /// When the refusal was first shown, in milliseconds of real time.
    refused_ms: Option<f64>,
    /// The announcements that a screen reader has not heard yet.
    pub speech: Speech,
    /// The columns of the log strip: the first index in view (`None` follows the end), and how many fit.
    pub log_window: (Option<u64>, u64),
    /// The filter of the list of events.
    pub event_filter: EventFilter,
    /// The time span that the space-time diagram shows.
    pub diagram_window: DiagramWindow,
    run_info: RunInfo,
    notice: CurrentNotice,
    kept: Option<Kept>,
    /// A recording that is still being read, and is not shown yet.
    recording: Option<PendingRecording>,
    /// The real cluster that the page watches, if there is one.
    live: Option<LiveCluster>,
    requests: ClusterRequests,
    /// A speed that the session has set by itself, until the slider shows it.
    new_speed: Option<f64>,
    /// The break-points.
    pub breaks: Vec<Breakpoint>,
    /// The delay for messages that the user delays, in milliseconds.
    pub delay_ms: u32,
    /// The time span that the timeline shows, in microseconds. `None` shows the whole run.
    pub timeline_window: Option<(u64, u64)>,
    compare: Option<Comparison>,
    /// The earliest moment to which the user can go back.
    earliest: Micros,
    /// Number of past events when the session last updated its view of the present.
    event_count: u64,
    /// A number that changes whenever anything other than the present moment may have changed.
    pub revision: u64,
    /// How often the run has moved at once to a distant moment of its branch.
    pub jump_count: u64,
}

impl PageSession {
    /// Opens free play at this speed, just before the first election.
    pub fn new(speed: f64) -> PageSession {
        let scenarios = library();
        let seed = scenarios[0].setup.seed;
        let speed = clamp_speed(speed);
        let mut fresh = Vec::new();
        let branches = Branches::new(open(&scenarios[0], seed, speed, &mut fresh));
        let geometry = Geometry::default();
        let mut session = PageSession {
            library_count: scenarios.len(),
            scenarios,
            current: 0,
            seed,
            branches,
            history: EventHistory::default(),
            fresh,
            playing: true,
            speed,
            free_speed: speed,
            remainder_us: 0.0,
            selection: Selection::Nothing,
            trail: Vec::new(),
            menu_open: false,
            paused_for_message: false,
            stage_size: (geometry.width, geometry.height),
            geometry,
            placed: Vec::new(),
            gone_messages: GoneMessages::default(),
            odds: odds::OddsState::default(),
            tour: Tour::default(),
            course: Course::default(),
            rules: rules::CounterexampleState::default(),
            refusal: None,
            refused_ms: None,
            speech: Speech::default(),
            log_window: (None, LOG_COLUMNS_AT_FIRST),
            event_filter: EventFilter::default(),
            diagram_window: DiagramWindow::default(),
            run_info: RunInfo::default(),
            notice: CurrentNotice::default(),
            kept: None,
            recording: None,
            live: None,
            requests: ClusterRequests::default(),
            new_speed: None,
            breaks: vec![halt::AT_FIRST],
            delay_ms: DELAY_MS_AT_FIRST,
            timeline_window: None,
            compare: None,
            earliest: Micros::ZERO,
            event_count: 0,
            revision: 0,
            jump_count: 0,
        };
        session.reset_run_info();
        session.process_events();
        session
    }

    /// Carries out a wish.
    pub fn update(&mut self, msg: impl Into<Msg>) {
        let msg = msg.into();
        self.revision += 1;
        // A watched cluster sends messages all the time. They must not prolong the time for which a refusal is shown.
        let is_by_hand = !matches!(
            msg,
            Msg::Live(LiveMsg::Lines(_)) | Msg::Live(LiveMsg::Reply(_)) | Msg::StageSize { .. }
        );
        if matches!(
            msg,
            Msg::Playback(PlaybackMsg::Play)
                | Msg::Playback(PlaybackMsg::TogglePlay)
                | Msg::Playback(PlaybackMsg::StepForward)
                | Msg::Playback(PlaybackMsg::StepBack)
                | Msg::Playback(PlaybackMsg::SkipAhead)
        ) {
            self.refusal = None;
        }
        match msg {
            Msg::Playback(PlaybackMsg::Play)
            | Msg::Playback(PlaybackMsg::TogglePlay)
            | Msg::Playback(PlaybackMsg::StepForward)
            | Msg::Selection(SelectionMsg::StepEvent(Direction::Next))
            | Msg::Playback(PlaybackMsg::RunTo { .. })
            | Msg::Playback(PlaybackMsg::SkipAhead)
                if self.waits_for_answer() =>
            {
                self.refusal = Some(text::lesson::ANSWER_FIRST.to_owned());
            }
            Msg::Selection(SelectionMsg::Follow(Follow::Cause | Follow::Field(_)))
            | Msg::Odds(OddsMsg::Start)
                if self.is_asked() =>
            {
                self.refusal = Some(text::lesson::ANSWER_FIRST.to_owned());
            }
            Msg::Playback(PlaybackMsg::Play) => self.set_playing(true),
            Msg::Playback(PlaybackMsg::Pause) => self.set_playing(false),
            Msg::Playback(PlaybackMsg::TogglePlay) => self.set_playing(!self.playing),
            Msg::Playback(PlaybackMsg::StepForward) => self.step_forward(),
            Msg::Playback(PlaybackMsg::StepBack) => self.step_back(),
            Msg::Playback(PlaybackMsg::SetSpeed(speed)) => self.play_at(speed),
            Msg::Library(LibraryMsg::Restart { .. }) if self.is_record() => self.seek(Micros::ZERO),
            Msg::Library(LibraryMsg::Restart { seed }) if seed == self.seed && self.shows_lesson() => {
                self.learn(CourseMsg::StartOver);
            }
            Msg::Library(LibraryMsg::Restart { seed }) => self.load(self.current, seed),
            Msg::Library(LibraryMsg::Load(place)) => {
                if let Some(scenario) = self.scenarios.get(place) {
                    self.load(place, scenario.setup.seed);
                }
            }
            Msg::Selection(SelectionMsg::Select(selection)) => {
                self.leave_a_trail(selection);
                if let Selection::Event(event) = selection {
                    self.reach_event(event);
                }
                self.select(selection);
            }
            Msg::Selection(SelectionMsg::StepMessage(turn)) => self.select_message(turn),
            Msg::Selection(SelectionMsg::Follow(follow)) => self.follow(follow),
            Msg::MenuKey { key, focused } => self.press(key, focused),
            Msg::Selection(SelectionMsg::CloseMenu) => self.menu_open = false,
            Msg::Cluster(msg) => self.act(&msg),
            Msg::StageSize { width, height } => {
                self.stage_size = (width, height);
                self.measure();
            }
            Msg::View(ViewMsg::LogWindow { first, columns }) => self.log_window = (first, columns),
            Msg::View(ViewMsg::DiagramWindow(window)) => self.diagram_window = window,
            Msg::Selection(SelectionMsg::JumpToEvent { at_us, event }) => {
                self.seek(Micros(at_us));
                self.leave_a_trail(Selection::Event(event));
                self.select(Selection::Event(event));
            }
            Msg::Playback(PlaybackMsg::Seek { at_us }) => self.seek(Micros(at_us)),
            Msg::Playback(PlaybackMsg::RunTo { at_us }) => self.visit(Micros(at_us)),
            Msg::Playback(PlaybackMsg::StepKeyMoment(turn)) if self.shows_lesson() => {
                self.learn(CourseMsg::Turn(turn))
            }
            Msg::Playback(PlaybackMsg::StepKeyMoment(turn)) => self.step_moment(turn),
            Msg::Playback(PlaybackMsg::SkipAhead) if self.watches() => self.follow_now(),
            Msg::Playback(PlaybackMsg::SkipAhead) => self.run_on(),
            Msg::View(ViewMsg::TimelineWindow(window)) => self.timeline_window = Some(window),
            Msg::Branch(BranchMsg::Compare(compare)) => self.compare = compare,
            Msg::Selection(SelectionMsg::StepEvent(turn)) => self.step_event(turn),
            Msg::Branch(BranchMsg::Undo) => self.undo(),
            Msg::Branch(BranchMsg::Redo) => self.redo(),
            Msg::Branch(BranchMsg::Switch(id)) => self.switch_branch(BranchId(id)),
            Msg::Branch(BranchMsg::Rename { branch, name }) => self.name_branch(BranchId(branch), &name),
            Msg::Branch(BranchMsg::Delete(id)) => self.delete_branch(BranchId(id)),
            Msg::Branch(BranchMsg::LeaveOut(place)) => self.leave_out(place),
            Msg::Branch(BranchMsg::LeaveOutRest) => self.leave_out_rest(),
            Msg::Library(LibraryMsg::ReturnToPrevious) => self.return_to_kept(),
            Msg::View(ViewMsg::FilterEvents(filter)) => self.event_filter = filter,
            Msg::View(ViewMsg::DelayBy(ms)) => self.delay_ms = ms,
            Msg::Playback(PlaybackMsg::SetBreakpoints(points)) => self.breaks = points,
            Msg::Odds(msg) => self.look_ahead(msg),
            Msg::WorkerOutput(part) => self.on_worker_output(&part),
            Msg::Share(ShareMsg::Refresh) => self.look_at_share(),
            Msg::Share(ShareMsg::Save(format)) => self.save(format),
            Msg::OpenFile { name, text } => self.open_file(&name, &text),
            Msg::RefuseFile { name, cause } => self.refuse_file(&name, vec![cause]),
            Msg::Share(ShareMsg::RunScript(text)) => self.open_script(&text),
            Msg::StartTour => self.begin_tour(),
            Msg::Course(msg) => self.learn(msg),
            Msg::Counterexample(msg) => self.break_it(msg),
            Msg::ApplySettings(typed) => self.configure(typed),
            Msg::OpenLink(fragment) => self.open_link(&fragment),
            Msg::DismissNotice => self.dismiss_notice(),
            Msg::Live(LiveMsg::Connect { by, chaos }) => self.watch(by, chaos),
            Msg::Live(LiveMsg::Lines(lines)) => self.hear(&lines),
            Msg::Live(LiveMsg::Reply(reply)) => self.handle_cluster_reply(&reply),
        }
        if is_by_hand {
            self.refused_ms = None;
        }
        self.show_kept();
    }

    /// Removes lost messages, the refusal and the notice that have been shown long enough. `wall_ms` is the current real
    /// time in milliseconds.
    pub fn forget_shown(&mut self, wall_ms: f64) {
        self.gone_messages.forget(wall_ms);
        if self.refusal.is_some() && wall_ms - *self.refused_ms.get_or_insert(wall_ms) > REFUSAL_MS {
            self.refusal = None;
            self.revision += 1;
        }
        self.expire_notice(wall_ms);
    }

    /// Updates the positions of all messages, including those that were just lost.
    pub fn place_flights(&mut self) {
        self.placed.clear();
        let world = self.branches.timeline().present().world();
        place_flights(world, &self.geometry, &mut self.placed);
        self.gone_messages.place(world, &self.geometry, &mut self.placed);
    }

    /// The positions of all messages, as of the last [`PageSession::place_flights`].
    pub fn placed(&self) -> &[PlacedFlight] {
        &self.placed
    }

    /// Returns the appearance of a message that is in flight or was just lost.
    pub fn message_style(&self, id: u64) -> Option<MessageStyle> {
        match self.world().flight(id) {
            Some(flight) => Some(message_style(&flight.from, &flight.to, &flight.payload)),
            None => self.gone_messages.message_style(id),
        }
    }

    /// The world at the present moment.
    pub fn world(&self) -> &World {
        self.branches.timeline().present().world()
    }

    /// The remembered role changes, votes, crashes and requests of the whole branch, including those after the present
    /// moment.
    pub fn lasting(&self) -> &VecDeque<Event> {
        &self.history.summary().lasting
    }

    /// The results of the safety checks, up to the present moment.
    pub fn checks(&self) -> &Checks {
        self.branches.timeline().present().checks()
    }

    /// The statistics of the last simulated minute.
    pub fn metrics(&self) -> &Metrics {
        self.branches.timeline().present().metrics()
    }

    /// Whether there is an earlier event to go back to.
    pub fn can_step_back(&self) -> bool {
        self.branches.timeline().present().items() > 0
    }

    /// Whether the page shows something that disappears by itself: a lost message, a refusal or a notice.
    pub fn shows_for_a_while(&self) -> bool {
        !self.gone_messages.is_empty() || self.refusal.is_some() || self.has_notice_with_limit()
    }

    /// The scenarios of the menu, and the position of the current one.
    pub fn scenarios(&self) -> (&[Scenario], usize) {
        (&self.scenarios, self.current)
    }

    /// Why the last action was refused, if it was.
    pub fn refusal(&self) -> Option<&str> {
        self.refusal.as_deref()
    }

    fn set_playing(&mut self, playing: bool) {
        self.playing = playing;
        if playing {
            self.dismiss_pause_notice();
        } else {
            self.live.iter_mut().for_each(|live| live.follows = false);
        }
        self.paused_for_message = false;
    }

    fn step_forward(&mut self) {
        self.set_playing(false);
        self.branches.timeline_mut().step_forward(&mut self.fresh);
        self.process_events();
        self.say_what_was_last();
    }

    fn step_back(&mut self) {
        self.set_playing(false);
        self.gone_messages = GoneMessages::default();
        self.branches.timeline_mut().step_back();
        self.tour = self.tour.after_going_back();
        self.process_events();
        self.say_what_was_last();
    }

    fn say_what_was_last(&mut self) {
        // `speech` already has sentences for important events, such as a crash or a new leader.
        let last = self.history.past().back().filter(|_| !self.speech.has_news()).map(text::event);
        last.into_iter().for_each(|sentence| self.speech.say(sentence));
    }

    /// Announces the present moment and the leader, after a jump in time.
    fn announce_moment(&mut self) {
        let leader = self.world().leading().map(|leader| (leader.id().0, leader.current_term().0));
        self.speech.say(text::branches::time_and_leader(self.now().0, leader));
    }

    /// Starts the tour, and its scenario from the beginning.
    fn begin_tour(&mut self) {
        self.tour = Tour::default();
        self.course.leave();
        self.load(0, self.scenarios[0].setup.seed);
    }

    fn measure(&mut self) {
        let (width, height) = self.stage_size;
        self.geometry = Geometry::new(width, height, self.world().machines().len() as u32);
    }

    fn now(&self) -> Micros {
        self.branches.timeline().present().now()
    }

    /// Updates everything that depends on the present moment, after any move in time.
    fn update_present(&mut self, count: u64) {
        if self.event_count != count {
            self.event_count = count;
            self.revision += 1;
        }
        // A membership change can add servers.
        if self.geometry.nodes as usize != self.world().machines().len() {
            self.measure();
            self.revision += 1;
        }
        self.watch_lesson();
        if let Selection::Message(id) = self.selection
            && self.world().flight(id).is_none()
        {
            self.select(Selection::Nothing);
        }
    }
}
