//! Tests of the session without the page: they send `Msg`s and look at the result.

mod answers;
mod bookmarks;
mod by_hand;
mod card_actions;
mod causes;
mod changed_settings;
mod counterexamples;
mod course;
mod course_in_chinese;
mod event_files;
mod experiments;
mod explanations;
mod fake_browser;
mod faq;
mod fate_of_a_write;
mod figure2;
mod files_and_links;
mod film;
mod first_minute;
mod kept_work;
mod key_moments;
mod languages;
mod lecture_claims;
mod lecture_messages;
mod lecture_tasks;
mod lectures;
mod lesson_actions;
mod lesson_runs;
mod live;
mod live_cuts;
mod live_story;
mod long_runs;
mod menu;
mod message_logs;
mod modes;
mod navigation;
mod odds;
mod one_voice;
mod partitions;
mod pointing;
mod random_messages;
mod random_moves;
mod random_slots;
mod readable_captions;
mod reader;
mod recordings;
mod released;
mod run_slots;
mod scenes;
mod selected_message;
mod show_me;
mod stage_words;
mod strip;
mod tasks;
mod teacher;
mod time_travel;
mod typed_logs;
mod undo;
mod untracked_nodes;
mod view_options;
mod violations;
mod visible_ends;
mod visitor;
mod voters;
mod writes_through_faults;

use std::assert_matches;

use mini_raft_course::attempt::Page;
use mini_raft_course::progress::LessonProgress;
use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, Status};
use mini_raft_sim::judge::Standing;
use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::Scenario;

use super::player::SLICE;
use super::*;
use crate::msg::{ClusterMsg, Direction, Follow, LibraryMsg, MemberChange, Msg, PlaybackMsg, SelectionMsg};
use crate::stage_layout::messages_in_flight::Motion;
use crate::text;

/// The duration of a frame at 60 frames a second, in milliseconds.
const FRAME_MS: f64 = 1_000.0 / 60.0;

/// Shorthands for what many tests look at.
impl PageSession {
    pub(super) fn now(&self) -> Micros {
        self.run().now()
    }

    pub(crate) fn notice(&self) -> &NoticeView {
        self.player.notices.current()
    }

    /// Does all long work, as the next frames would.
    pub(crate) fn finish_work(&mut self) {
        self.work(|| false);
    }

    /// Handles a message, and does the long work that follows from it.
    pub(crate) fn update_and_finish(&mut self, msg: impl Into<Msg>) {
        self.update(msg);
        self.finish_work();
    }

    /// Saves the run, and returns the whole file.
    pub(crate) fn saved_file(&mut self, format: crate::msg::FileFormat) -> Download {
        self.update_and_finish(crate::msg::ShareMsg::Save(format));
        let written = self.outbox.file_parts.pop().map(|part| part.file);
        written.or(self.outbox.download.take()).expect("there is a file")
    }

    /// Returns the session of a page that was loaded again.
    pub(crate) fn reloaded(&mut self) -> PageSession {
        bookmarks::reloaded(self)
    }

    /// Takes the news for a screen reader.
    fn hear(&mut self) -> Vec<String> {
        let waiting = self.player.announcer.take();
        crate::panels::speech::news::sentences(&waiting, self)
    }

    fn refusal(&self) -> Option<&str> {
        self.player.notices.refusal()
    }

    pub(super) fn progress(&self) -> LessonProgress {
        self.course.open().map(|open| open.progress().clone()).unwrap_or_default()
    }

    fn page(&self) -> Option<Page> {
        Some(self.course.open()?.attempt.page())
    }

    fn standing(&self) -> Option<Standing> {
        self.course.lesson_of(self.run())?.attempt.standing(self.run().present())
    }
}

pub(super) fn session() -> PageSession {
    PageSession::new(crate::session::speed::SPEED_DEFAULT)
}

/// Returns a new session that has opened this link.
fn at_link(link: &str) -> PageSession {
    let mut session = session();
    session.update_and_finish(Msg::OpenLink(link.to_owned()));
    session
}

/// Plays frames until `done` returns true. Panics after ten minutes of playback.
pub(super) fn play_until(session: &mut PageSession, what: &str, done: impl Fn(&PageSession) -> bool) {
    for _ in 0..36_000 {
        if done(session) {
            return;
        }
        session.advance(FRAME_MS, || false);
        session.player.place_messages();
    }
    panic!("waited in vain: {what}");
}

/// Returns a session with the first scenario of the library that fits.
pub(super) fn loaded(fits: impl Fn(&Scenario) -> bool) -> PageSession {
    let mut session = session();
    let position = session.library.scenarios().iter().position(fits).expect("it is in the library");
    session.update(LibraryMsg::Load(position));
    session
}

/// Returns a session that plays fast towards a violation, after the key moment before it.
pub(super) fn before_a_violation() -> PageSession {
    let mut session = loaded(|scenario| !scenario.setup.without.is_empty());
    session.update(PlaybackMsg::RunTo { at_us: 101_000 });
    session.update(PlaybackMsg::Play);
    session.update(PlaybackMsg::SetSpeed(10.0));
    session
}

/// Performs an action that the notice offers.
pub(super) fn take(session: &mut PageSession, offer: usize) {
    let msgs = session.notice().offers[offer].msgs.clone();
    msgs.into_iter().for_each(|msg| session.update(msg));
}

pub(super) fn led() -> (PageSession, u32) {
    let mut session = session();
    play_until(&mut session, "a leader", |session| session.world().leader().is_some());
    let leader = session.world().leader().expect("there is one").0;
    (session, leader)
}

fn assert_safe(session: &PageSession) {
    let violations = session.run().present().checks().violations();
    assert!(violations.is_empty(), "{violations:?}");
}

#[test]
fn time_passes_at_the_speed_that_was_chosen() {
    let mut session = session();
    let before = session.world().now();
    session.update(PlaybackMsg::SetSpeed(0.5));
    for _ in 0..60 {
        session.advance(FRAME_MS, || false);
    }
    let passed = (session.world().now() - before).as_millis_f64();
    assert!((passed - 500.0).abs() < 1.0, "{passed} ms");
}

/// If a frame runs out of time, the session plays only a part of it, and does not catch up later.
#[test]
fn a_frame_ends_when_its_time_is_up() {
    let mut session = session();
    session.update(PlaybackMsg::SetSpeed(10.0));
    let before = session.world().now();
    session.advance(100.0, || true);
    assert_eq!(session.world().now() - before, SLICE);
}

#[test]
fn a_crashed_leader_is_replaced() {
    let (mut session, leader) = led();
    session.update(ClusterMsg::Crash(leader));
    let machine = session.world().machine(NodeId(leader)).expect("it exists");
    assert_eq!(machine.status(), Status::Crashed);
    play_until(&mut session, "another leader", |session| {
        session.world().leader().is_some_and(|other| other.0 != leader)
    });
}

#[test]
fn a_refused_action_says_why_and_the_next_one_clears_that() {
    let (mut session, leader) = led();
    session.update(ClusterMsg::Restart(leader));
    assert!(session.refusal().is_some());
    session.update(ClusterMsg::HealAll);
    assert_eq!(session.refusal(), None);
}

/// The limits of scenarios count bytes, and a character can have several.
#[test]
fn a_request_that_no_scenario_could_hold_is_refused() {
    let (mut session, _) = led();
    let request = |key: &str| {
        let op = Op::Set { key: key.into(), value: "v".into() };
        Msg::Cluster(ClusterMsg::Request { op, to: None, once: false })
    };
    session.update(request(&"ж".repeat(32)));
    assert_eq!(session.refusal(), None);
    session.update(request(&"ж".repeat(33)));
    assert_eq!(session.refusal(), Some("the key is 66 bytes long, and at most 64 are allowed"));
}

#[test]
fn time_stops_while_the_user_looks_at_a_message() {
    let (mut session, _) = led();
    let id = session.world().flights().next().expect("a leader sends at once").id;
    session.update(SelectionMsg::Select(Selection::Message(id)));
    assert!(!session.player.is_playing());
    session.update(SelectionMsg::Select(Selection::Nothing));
    assert!(session.player.is_playing());

    session.update(PlaybackMsg::Pause);
    session.update(SelectionMsg::StepMessage(Direction::Next));
    assert_matches!(session.selection.current(), Selection::Message(_));
    session.update(SelectionMsg::Select(Selection::Nothing));
    assert!(!session.player.is_playing(), "it stood before");
}

/// A letter acts on what is selected when it is processed, so that fast typing loses no letter.
#[test]
fn a_letter_acts_on_what_was_selected_just_before() {
    let (mut session, leader) = led();
    let status =
        |session: &PageSession, node| session.world().machine(NodeId(node)).map(|machine| machine.status());
    let letter = |key, focused| Msg::MenuKey { key, focused };
    let (one, two) = ((leader + 1) % 5, (leader + 2) % 5);
    session.update(SelectionMsg::Select(Selection::Node(one)));
    session.update(letter('C', None));
    assert_eq!(status(&session, one), Some(Status::Crashed));
    assert!(session.menu().is_none(), "the menu closes");
    session.update(SelectionMsg::Select(Selection::Nothing));
    session.update(letter('R', None));
    assert_eq!(status(&session, one), Some(Status::Crashed), "nothing is selected");
    session.update(letter('R', Some(one)));
    assert_eq!(status(&session, one), Some(Status::Running), "it has the focus");
    session.update(SelectionMsg::Select(Selection::Node(one)));
    session.update(letter('P', Some(two)));
    assert_eq!(status(&session, two), Some(Status::Paused), "the focus comes first");
    session.update(letter('R', Some(two)));
    assert_eq!(session.refusal(), None, "what makes no sense now is not tried");
}

#[test]
fn messages_are_dropped_one_after_the_other_by_their_letter() {
    let (mut session, _) = led();
    session.update(PlaybackMsg::Pause);
    let count = |session: &PageSession| session.world().flights().filter(|flight| !flight.waiting).count();
    let before = count(&session);
    assert!(before > 1);
    session.update(SelectionMsg::StepMessage(Direction::Next));
    session.update(Msg::MenuKey { key: 'H', focused: None });
    assert_eq!(session.world().flights().filter(|flight| flight.held()).count(), 1);
    session.update(Msg::MenuKey { key: 'U', focused: None });
    let mut dropped = 0;
    while let Selection::Message(id) = session.selection.current() {
        session.update(Msg::MenuKey { key: 'D', focused: None });
        assert!(session.world().flight(id).is_none());
        dropped += 1;
    }
    assert!(dropped >= before && count(&session) == 0);
    assert!(!session.player.is_playing());
}

#[test]
fn a_message_dropped_by_hand_falls_where_it_was_and_is_forgotten() {
    let (mut session, _) = led();
    let id = session.world().flights().next().expect("a leader sends at once").id;
    session.player.place_messages();
    let position =
        |session: &PageSession| session.player.stage.placed().iter().copied().find(|flight| flight.id == id);
    let before = position(&session).expect("it is placed");
    session.update(ClusterMsg::Drop(id));
    session.player.place_messages();
    let after = position(&session).expect("it falls");
    assert_eq!((after.at, after.motion), (before.at, Motion::Lost));
    assert!(session.player.stage.message_style(session.run(), id).is_some());
    session.player.expire(0.0);
    assert!(session.player.has_expiring());
    session.player.expire(10_000.0);
    assert!(!session.player.has_expiring());
}

#[test]
fn steps_back_are_undone_by_steps_forward() {
    let (mut session, _) = led();
    session.update(PlaybackMsg::Pause);
    session.update(PlaybackMsg::StepForward);
    let (moment, count) = (session.world().now(), session.past().events.len());
    for _ in 0..20 {
        session.update(PlaybackMsg::StepBack);
    }
    assert!(session.world().now() < moment && session.past().events.len() < count);
    for _ in 0..20 {
        session.update(PlaybackMsg::StepForward);
    }
    assert_eq!((session.world().now(), session.past().events.len()), (moment, count));
}

#[test]
fn isolating_a_node_cuts_all_its_links_and_rejoining_heals_them() {
    let (mut session, leader) = led();
    let cut =
        |session: &PageSession| session.world().network().links().filter(|(_, _, link)| link.cut).count();
    session.update(ClusterMsg::Isolate(leader));
    assert_eq!(cut(&session), 8);
    session.update(ClusterMsg::Rejoin(leader));
    assert_eq!(cut(&session), 0);
}

#[test]
fn a_scenario_starts_from_its_beginning_and_its_own_seed() {
    let (mut session, _) = led();
    session.update(LibraryMsg::Load(1));
    assert_eq!(session.library.menu(session.run()).1, 1);
    assert!(!session.library.menu(session.run()).0[1].name.is_empty());
    assert!(session.world().leader().is_none() && session.player.is_playing());
    session.update(LibraryMsg::Restart { seed: 7 });
    assert_eq!((session.run().seed, session.world().setup().seed), (7, 7));
    session.update(LibraryMsg::Load(usize::MAX));
    assert_eq!(session.library.menu(session.run()).1, 1, "there is no such scenario");
}

/// A violation pauses the run at its moment, but only once.
#[test]
fn a_violation_stops_the_run() {
    let mut session = before_a_violation();
    play_until(&mut session, "a violation", |session| !session.player.is_playing());
    let last = session.past().events.back().expect("something happened");
    assert!(!session.run().present().checks().violations().is_empty());
    assert_eq!(last.at, session.world().now());
    session.update(PlaybackMsg::Play);
    let stood_at = session.world().now();
    session.advance(FRAME_MS, || false);
    assert!(session.world().now() > stood_at, "it goes on when asked to");
}

/// The ring makes room for a new server as soon as it joins.
#[test]
fn a_server_that_joins_gets_a_place_of_its_own() {
    let mut session = loaded(|scenario| {
        let changes = scenario.steps.iter().any(|step| matches!(step.command, Command::Members { .. }));
        scenario.setup.nodes == 3 && changes
    });
    session.update(PlaybackMsg::SetSpeed(10.0));
    assert_eq!(session.player.stage.geometry.nodes, 3);
    play_until(&mut session, "a fourth server", |session| session.world().machines().len() == 4);
    assert_eq!(session.player.stage.geometry.nodes, 4);
    assert_ne!(session.player.stage.geometry.node(3), session.player.stage.geometry.node(0));
}

/// The leader changes the cluster one step at a time; a change that it would refuse is not made.
#[test]
fn a_change_of_the_cluster_that_comes_too_early_is_refused() {
    let (mut session, leader) = led();
    session.update(PlaybackMsg::SetSpeed(1.0));
    session.advance(500.0, || false);
    let others: Vec<u32> = (0..5).filter(|node| *node != leader).collect();
    let remove = |node| Msg::Cluster(ClusterMsg::Member { node, change: MemberChange::Remove });
    session.update(remove(others[0]));
    assert_eq!(session.refusal(), None);
    let steps = session.run().timeline().journal().len();
    session.update(remove(others[1]));
    assert_eq!(session.refusal(), Some(text::CHANGE_UNDER_WAY.get()));
    assert_eq!(session.run().timeline().journal().len(), steps);
    session.advance(1_000.0, || false);
    session.update(remove(others[0]));
    assert_eq!(session.refusal(), Some(text::BAD_CHANGE.get()));
    session.update(remove(others[1]));
    assert_eq!(session.refusal(), None);
}

#[test]
fn a_screen_reader_hears_of_links_and_commits_in_one_sentence_each() {
    let (mut session, leader) = led();
    session.update(PlaybackMsg::SetSpeed(1.0));
    session.hear();
    session.update(ClusterMsg::Isolate(leader));
    assert_eq!(session.hear(), ["Several links break. A change still needs a majority."]);
    session.update(ClusterMsg::Rejoin(leader));
    assert_eq!(session.hear(), ["The links heal, and messages flow again."]);
    session.advance(2_000.0, || false);
    let [sentence] = &session.hear()[..] else { panic!("only the latest commit is news") };
    assert!(sentence.contains(&format!("node-{leader}")) && sentence.contains("commit"), "{sentence}");
    assert!(session.hear().is_empty());
}

#[test]
fn a_screen_reader_is_not_told_that_a_lost_majority_can_go_on() {
    let (mut session, leader) = led();
    session.hear();
    let others = [1, 2, 3].map(|step| (leader + step) % 5);
    let mut heard = Vec::new();
    for node in others {
        session.update(ClusterMsg::Crash(node));
        heard.extend(session.hear());
    }
    assert_eq!(heard[1], format!("node-{} has crashed, but the leader still has a majority.", others[1]));
    assert_eq!(heard[2..], [format!("node-{} crashes.", others[2])]);
}

#[test]
fn a_screen_reader_hears_of_an_action_that_begins_a_branch() {
    let (mut session, leader) = led();
    let now = session.world().now();
    session.update(PlaybackMsg::RunTo { at_us: now.0 + 100_000 });
    session.update(PlaybackMsg::Seek { at_us: now.0 });
    session.hear();
    session.update(ClusterMsg::Crash(leader));
    let crash = format!("The leader, node-{leader}, has crashed, so its heartbeats stop.");
    assert_eq!(session.hear(), [&crash, text::branches::BEGUN.get()]);
}
