//! Caption, stage, logs, inspector, screen reader and exports agree with each other: in random runs, and on every page of
//! every lesson. These tests read what each part shows, and never the account behind it.

use std::collections::BTreeSet;

use mini_raft_core::raft::NodeId;
use mini_raft_course::parts::{Part, Parts};

use super::tally::{Answer, Count};
use crate::account::votes::NoVote;
use crate::model::RouteEnd;
use crate::model::entry::Mark;
use crate::msg::{ClusterMsg, CourseMsg, Msg, PlaybackMsg, Selection};
use crate::panels::caption::narrator::Narrator;
use crate::panels::caption::view::caption_view;
use crate::panels::checks::view::checks_view;
use crate::panels::handout::view::handout;
use crate::panels::inspector::view::inspector_view_for;
use crate::panels::logs::cell::cell_views;
use crate::panels::logs::role::role_word;
use crate::panels::logs::view::{LogView, logs_of, simple_log_view};
use crate::panels::stage::callout::Row;
use crate::panels::stage::figure::Tone;
use crate::panels::stage::groups::GroupKind;
use crate::panels::stage::scene::{Scene, scene};
use crate::panels::stage::slide::slide_logs;
use crate::random_runs::{FRAMES, PAPER, RandomRun, playing, scenario, seeds, set};
use crate::session::{EXAMPLE_LOG, Movement, PageSession};
use crate::text;
use crate::text::vote;

/// The number of columns of a saved picture.
const COLUMNS: u64 = 12;

/// What the parts of the page show at one moment.
struct Screen<'a> {
    session: &'a PageSession,
    parts: Parts,
    caption: String,
    scene: Scene,
    logs: LogView,
    /// The moment, for the message of a failure.
    place: String,
    /// The kinds of comparison that were possible.
    compared: BTreeSet<&'static str>,
}

impl<'a> Screen<'a> {
    fn of(session: &'a mut PageSession, place: String) -> Screen<'a> {
        session.arrange(0.0, &|| Movement::Jump);
        let (session, parts) = (&*session, session.course.parts().unwrap_or(Parts::ALL));
        let caption =
            caption_view(&Narrator::default().update(session, 0.0, false), "", session.world()).text;
        let (scene, logs) = (scene(session, parts), simple_log_view(session, None, COLUMNS));
        Screen { session, parts, caption, scene, logs, place, compared: BTreeSet::new() }
    }

    /// Compares all parts, and returns the kinds of comparison that this moment has allowed.
    fn compare(mut self) -> BTreeSet<&'static str> {
        for node in 0..self.logs.rows.len() as u32 {
            self.compare_votes(NodeId(node));
            self.compare_copies(NodeId(node));
            self.compare_news(NodeId(node));
        }
        self.compare_entries();
        self.compare_sides();
        self.compared
    }

    fn agree(&mut self, kind: &'static str, holds: bool, shown: &dyn std::fmt::Debug) {
        assert!(
            holds,
            "{kind}, {}: {shown:?}\ncaption: {}\nstage: {:?}",
            self.place, self.caption, self.scene.callouts
        );
        self.compared.insert(kind);
    }

    /// Returns the words of a server's callout, and its last row of marks.
    fn callout(&self, node: NodeId) -> (String, Option<Count>) {
        let Some(callout) = self.scene.callouts.iter().find(|it| it.owner == RouteEnd::Node(node.0)) else {
            return Default::default();
        };
        let count = |row: &Row| if let Row::Count(count) = row { Some(count.clone()) } else { None };
        (callout.sentence(), callout.rows.iter().rev().find_map(count))
    }

    /// Returns all that the inspector answers about an item, in the laboratory or in a lesson.
    fn answers(&self, selection: Selection, is_lesson: bool) -> String {
        let parts = if is_lesson { Parts::of(&[Part::Inspector]) } else { Parts::ALL };
        let view = inspector_view_for(self.session.account(), self.session.past(), selection, parts);
        Vec::from_iter(view.why.into_iter().chain(view.more).map(|why| why.answer)).join("\n")
    }

    fn runs(&self, node: NodeId) -> bool {
        super::election::voting_node(self.session.world(), node).is_some()
    }

    fn compare_votes(&mut self, node: NodeId) {
        let (words, Some(count)) = self.callout(node) else { return };
        let (yes, needed) = (count.those(Answer::Yes), count.needed);
        if !self.runs(node) || words.contains("; old ") {
            return;
        }
        let (named, in_lesson) =
            (format!("({})", text::names(&yes)), self.answers(Selection::Node(node.0), true));
        if words.contains("enough: elected") {
            self.agree("winner in the inspector", in_lesson.contains(&named), &in_lesson);
            if self.caption.starts_with(&format!("{node} becomes the leader")) {
                self.agree(
                    "winner in the caption",
                    self.caption.contains(&format!("with {} vote", yes.len())),
                    &yes,
                );
            }
        } else if ["votes;", "timer ran out;", "would you vote?;"]
            .iter()
            .any(|it| words.contains(&format!(": {it}")))
        {
            for answer in [in_lesson, self.answers(Selection::Node(node.0), false)] {
                let holds = answer.contains(&named) && answer.contains(&format!(" {needed}."));
                self.agree("votes in the inspector", holds, &answer);
                let is_told = answer.contains("refuse") || answer.contains("Refused");
                if !count.those(Answer::No).is_empty() {
                    self.agree("refusals in the inspector", is_told, &answer);
                }
                if words.contains("up-to-date") {
                    self.agree("reason in the inspector", answer.contains("more up-to-date"), &answer);
                }
            }
            if self.caption.starts_with(&node.to_string()) && self.caption.contains("it has") {
                let holds = self.caption.contains(&format!("it has {} and needs {needed}", yes.len()));
                self.agree("votes in the caption", holds, &count);
            }
            for voter in count.those(Answer::No) {
                let note = self
                    .logs
                    .notes
                    .get(voter.0 as usize)
                    .filter(|it| it.words.contains(&format!("refused {node}:")));
                if let Some(tag) = note.and_then(|note| note.vote).filter(|_| words.contains("voter ")) {
                    let why = NoVote::MoreUpToDate;
                    let is_same = vote::tag(why) == Some(tag)
                        && vote::tag_at_candidate(why).is_some_and(|tag| words.contains(tag));
                    self.agree("reason in the logs", is_same, &tag);
                }
            }
        }
    }

    fn compare_copies(&mut self, node: NodeId) {
        let (words, Some(count)) = self.callout(node) else { return };
        let world = self.session.world();
        let is_open = words.contains("confirmed, needs") || words.contains("not counted");
        if !is_open || world.leader() != Some(node) || !self.runs(node) || self.session.run().is_by_hand() {
            return;
        }
        let (yes, index) = (count.those(Answer::Yes), self.logs.rows[node.0 as usize].reach.known + 1);
        let answer = self.answers(Selection::Entry { node: node.0, index }, false);
        if answer.contains("counts") {
            let counted =
                format!("on {} of {} nodes ({})", yes.len(), count.answers.len(), text::names(&yes));
            self.agree("copies in the inspector", answer.contains(&counted), &answer);
        }
        if self.caption.starts_with(&format!("{node} copies")) {
            let holds = self.caption.ends_with(&format!("{} of {}.", count.needed, count.answers.len()));
            self.agree("copies in the caption", holds, &count);
        }
    }

    fn compare_news(&mut self, node: NodeId) {
        let face = self.scene.faces.get(node.0 as usize).and_then(|face| face.sentence()).unwrap_or_default();
        let note = self.logs.notes.get(node.0 as usize).map(|note| note.sentence.clone()).unwrap_or_default();
        if face.contains("old leader") && self.runs(node) {
            let word = role_word(node.0, &self.session.stage(), self.parts);
            self.agree("old leader", word == Some("old leader"), &word);
        }
        if face.contains("got a snapshot") && !self.session.run().is_by_hand() {
            self.agree("snapshot", note.contains("snapshot"), &note);
        }
        if self.callout(node).0.contains("missing in this leader") {
            self.agree("broken promise", note.contains("lacks the entry"), &note);
        }
        if let Some((_, entry)) = note.split_once("could still replace") {
            let when = entry.find(" once").map_or(".", |at| &entry[at..]);
            let leader = self.logs.leader.expect("the entry is that of a leader");
            let row = &self.logs.rows[leader as usize];
            let old = row.cells.iter().rfind(|cell| cell.term < row.cells[row.cells.len() - 1].term);
            if let Some(old) = old {
                let answer = self.answers(Selection::Entry { node: leader, index: old.index }, false);
                self.agree(
                    "rival",
                    answer.contains(&format!("{node} could still replace it{when}")),
                    &answer,
                );
            }
        }
    }

    /// An entry is filled on the screen exactly if it is so in the exports, and read aloud as known to be committed.
    fn compare_entries(&mut self) {
        let (rows, names) = (self.logs.rows.clone(), self.session.names());
        let (printed, mut marks) = (handout(self.session).blocks, Vec::new());
        for (position, row) in rows.iter().enumerate() {
            for cell in cell_views(row, None, None, 0) {
                let (index, mark) = (cell.entry.index, cell.picture.mark);
                let hooks = cell.in_grid(&names, Parts::ALL).hooks;
                let spoken = hooks
                    .into_iter()
                    .find(|(name, _)| *name == "aria-label")
                    .and_then(|(_, it)| it)
                    .unwrap_or_default();
                let is_filled = mark == Mark::Committed;
                self.agree("entry read aloud", spoken.contains(", known as committed") == is_filled, &spoken);
                self.agree(
                    "disk read aloud",
                    spoken.contains("not on disk") == cell.picture.is_unsynced,
                    &spoken,
                );
                for block in &printed {
                    if let Some(column) = block.indexes.iter().position(|it| *it == index) {
                        let entry = &block.rows[position].cells[column];
                        self.agree(
                            "entry in the handout",
                            entry.as_ref().map(|it| it.mark) == Some(mark),
                            entry,
                        );
                    }
                }
                if is_filled && index == row.reach.known && self.session.world().setup().without.is_empty() {
                    let answer = self.answers(Selection::Entry { node: row.node, index }, false);
                    self.agree("entry in the inspector", answer.starts_with("It is committed"), &answer);
                }
                if is_filled && !row.up {
                    self.compared.insert("entry of a crashed server");
                }
                marks.push((index, position, mark.name()));
            }
        }
        marks.sort_unstable();
        let saved = Vec::from_iter(slide_logs(self.session, &[]).pictures.into_iter().map(|it| it.kind));
        let holds = saved.iter().copied().eq(marks.iter().map(|it| it.2).chain(["logs"]));
        self.agree("entries in the picture", holds, &(saved, marks));
    }

    fn compare_sides(&mut self) {
        for group in self.scene.groups.clone() {
            let words = String::from_iter(
                group.servers.iter().filter(|it| self.runs(**it)).map(|it| self.callout(*it).0),
            );
            if group.heading.1 == Tone::Good {
                let is_stuck =
                    ["No server can", "Only ", "No server is"].iter().any(|it| self.caption.starts_with(it));
                self.agree("side that decides", !words.contains("not counted") && !is_stuck, &group);
            } else if group.kind == GroupKind::Side && group.heading.1 == Tone::Notable {
                self.agree(
                    "side that waits",
                    words.contains("not counted")
                        || words.contains("enough: elected")
                        || !self.parts.has(Part::Logs),
                    &group,
                );
            } else if group.kind == GroupKind::Minority {
                let leads = |node| self.caption.starts_with(&format!("{node} is the leader"));
                self.agree("side that cannot decide", !group.servers.iter().any(leads), &group);
            }
        }
    }
}

fn assert_compared(compared: &BTreeSet<&str>, expected: &str) {
    assert_eq!(
        Vec::from_iter(expected.split(", ").filter(|kind| !compared.contains(kind))),
        [""; 0],
        "never compared"
    );
}

#[test]
fn all_parts_agree_in_random_runs() {
    let mut compared = BTreeSet::new();
    for seed in seeds() {
        let (mut run, mut heard) = (RandomRun::new(seed), Vec::new());
        for frame in 0..FRAMES {
            run.frame();
            heard.extend(run.session.player.announcer.take());
            if frame % 8 == 0 {
                let mut screen = Screen::of(&mut run.session, format!("seed {seed}, frame {frame}"));
                if let Some((winner, rest)) = screen.caption.split_once(" becomes the leader of ") {
                    let sentence =
                        format!("{winner} leads {}.", rest.split(" with").next().unwrap_or_default());
                    screen.agree("winner read aloud", heard.contains(&sentence), &sentence);
                }
                compared.extend(screen.compare());
            }
        }
    }
    assert_compared(
        &compared,
        "winner in the inspector, winner in the caption, winner read aloud, votes in the inspector, votes in the caption, \
         refusals in the inspector, reason in the inspector, reason in the logs, copies in the inspector, \
         copies in the caption, old leader, snapshot, entry read aloud, entry in the handout, entry in the inspector, \
         entry of a crashed server, entries in the picture, side that decides, side that cannot decide",
    );
}

fn opened(link: &str) -> PageSession {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink(link.to_owned()));
    session
}

#[test]
fn all_parts_agree_on_every_page_of_every_lesson() {
    let mut compared = BTreeSet::new();
    for lesson in 0..=mini_raft_course::lesson::library().len() {
        let mut session = opened(&format!("#lesson={lesson}"));
        for page in 0..session.course.open().expect("it is open").attempt.pages.len() {
            session.update(CourseMsg::GoTo(page));
            compared.extend(Screen::of(&mut session, format!("lesson {lesson}, page {page}")).compare());
        }
    }
    assert_compared(
        &compared,
        "winner in the inspector, side that waits, rival, broken promise, entry read aloud",
    );
}

#[test]
fn a_vote_that_arrives_after_the_win_is_in_neither_the_tally_nor_the_inspector() {
    let mut session = playing(&scenario(1, 5, PAPER), 1.0);
    while session.world().leader().is_none() {
        session.update(PlaybackMsg::StepForward);
    }
    let leader = session.world().leader().expect("it has won");
    session.update(PlaybackMsg::RunTo { at_us: session.world().now().0 + 12_000 });
    let voters = super::servers(session.world()).filter(|it| it.voted_for() == Some(leader)).count();
    let screen = Screen::of(&mut session, "after an election".to_owned());
    let answer = screen.answers(Selection::Node(leader.0), true);
    assert!(voters > 3 && answer.starts_with("It won with 3 votes"), "{voters}: {answer}");
}

#[test]
fn a_saved_picture_of_a_message_log_has_the_entries_of_the_screen() {
    let mut session = opened(&format!("#messages={EXAMPLE_LOG}"));
    session.read_recording(|| false);
    let rows = logs_of(&session, None, COLUMNS, text::payload_label).rows;
    let shown =
        rows.iter().flat_map(|row| cell_views(row, None, None, 0)).map(|cell| cell.picture.mark.name());
    let saved =
        slide_logs(&session, &[]).pictures.into_iter().map(|it| it.kind).filter(|kind| *kind != "logs");
    let [mut shown, mut saved] = [Vec::from_iter(shown), Vec::from_iter(saved)];
    shown.sort_unstable();
    saved.sort_unstable();
    assert!(shown.contains(&"plain") && shown == saved, "{shown:?} and {saved:?}");
}

#[test]
fn the_verdict_does_not_deny_a_conflict_between_logs() {
    let mut session = playing(&scenario(1, 5, PAPER), 1.0);
    session.update(PlaybackMsg::RunTo { at_us: 1_000_000 });
    let old = session.world().leader().expect("a leader");
    [ClusterMsg::Isolate(old.0), set("city", "Oslo")].into_iter().for_each(|action| session.update(action));
    session.update(PlaybackMsg::RunTo { at_us: 3_000_000 });
    session.update(ClusterMsg::Crash(old.0));
    let terms =
        BTreeSet::from_iter(simple_log_view(&session, None, 9).rows.iter().map(|row| row.cells[1].term));
    let checks = checks_view(&session);
    assert_eq!((terms.len(), checks.verdict()), (2, "Promises kept"));
    assert!(
        checks.why_harmless.contains(&format!("{old}")) && checks.why_harmless.contains("conflict"),
        "{checks:?}"
    );
}
