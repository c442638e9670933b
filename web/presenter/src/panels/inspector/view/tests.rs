//! Tests of the inspector with real runs.

mod elections;
mod leaderless;
mod rules;

use std::assert_matches;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, EventKind, Target};

use super::*;
use crate::cluster_view::run_source::RunSource;
use crate::msg::{LibraryMsg, PlaybackMsg, SelectionMsg};
use crate::test_support::test_run::{TestRun, other_than};
use crate::text;

fn inspect(sample: &TestRun, selection: Selection) -> InspectorView {
    inspector_view_of(sample.analysis(), sample.past(), selection)
}

fn value(view: &InspectorView, section: &str, name: &str) -> Option<String> {
    let section = view.state.iter().chain(&view.sections).find(|candidate| candidate.title == section)?;
    section.fields.iter().find(|field| field.name == name).map(|field| field.value.clone())
}

fn answer(view: &InspectorView) -> &str {
    &view.why.as_ref().expect("a question and its answer").answer
}

/// Returns the sentences of the events in an answer.
fn moments(why: &Why) -> Vec<&str> {
    why.moments.iter().map(|(_, event)| event.as_str()).collect()
}

#[test]
fn a_leader_shows_its_state_in_the_sections_of_figure_2() {
    let (sample, leader) = TestRun::with_entry();
    let view = inspect(&sample, Selection::Node(leader.0));
    assert_eq!(title(sample.world(), Selection::Node(leader.0)), leader.to_string());
    assert_eq!(view.heading, "Leader of term 1");
    let titles: Vec<&str> = view.state.iter().map(|section| section.title).collect();
    assert_eq!(titles, ["On disk", "In memory"]);
    assert_eq!(view.sections, [], "nothing is unusual");
    assert_eq!(value(&view, "On disk", "current_term").as_deref(), Some("1"));
    assert_eq!(value(&view, "On disk", "voted_for"), Some(leader.to_string()));
    assert_eq!(value(&view, "On disk", "log").as_deref(), Some("1 … 2"));
    assert_eq!(value(&view, "In memory", "commit_index").as_deref(), Some("2"));
    assert_eq!(view.peers.len(), 4);
    assert!(
        view.peers.iter().all(|peer| (peer.next_index, peer.match_index) == (3, 2) && peer.note.is_empty())
    );
    let why = view.why.expect("a question");
    assert_eq!(moments(&why), [format!("{leader} becomes the leader of term 1 with 3 votes.")]);
}

#[test]
fn a_leader_shows_its_storage_and_its_messages_where_they_are_unusual() {
    let (mut sample, leader) = TestRun::with_leader();
    let down = other_than(leader, 1);
    sample.crash(down);
    sample.set("city", "Oslo");
    sample.run_until(|world| world.leading().is_some_and(|node| node.waits_for_disk()));
    let view = inspect(&sample, Selection::Node(leader.0));
    assert_eq!(value(&view, "Storage", "on disk up to entry").as_deref(), Some("1"));
    assert_eq!(value(&view, "Storage", "writes not yet on disk").as_deref(), Some("1"));
    sample.run_for(100);
    sample.set("city", "Rome");
    sample.run_for(100);
    let view = inspect(&sample, Selection::Node(leader.0));
    assert_eq!(view.sections, []);
    assert!(view.peers.iter().all(|peer| peer.note.is_empty() == (peer.node != down.0)), "{:?}", view.peers);
}

/// Lesson 1 sends students there.
#[test]
fn a_leader_says_why_it_leads_also_while_an_entry_waits() {
    let (mut sample, leader) = TestRun::with_leader();
    for step in 1..=3 {
        sample.crash(other_than(leader, step));
    }
    sample.set("city", "Oslo");
    sample.run_for(60);
    let view = inspect(&sample, Selection::Node(leader.0));
    assert_eq!(view.why.expect("a question").question, "Why is entry 2 not committed yet?");
    let why = view.more.iter().find(|why| why.question == format!("Why is {leader} the leader?"));
    assert!(moments(why.expect("it leads"))[0].contains("with 3 votes"), "{why:?}");
}

#[test]
fn where_nothing_is_selected_the_leader_is_shown() {
    let (sample, leader) = TestRun::with_leader();
    let view = inspect(&sample, Selection::Nothing);
    assert_eq!(view.subject, Subject::Leader(leader.0));
    assert_eq!(title(sample.world(), Selection::Nothing), leader.to_string());
    let start = TestRun::new(mini_raft_sim::cluster::Setup::default());
    assert_eq!(title(start.world(), Selection::Nothing), "No leader");
}

/// The answer names the nodes that hold the entry by the leader's count, and what delays each of the others.
#[test]
fn an_entry_says_why_it_is_not_committed_yet() {
    let (mut sample, leader) = TestRun::with_leader();
    let (down, cut, paused) = (other_than(leader, 1), other_than(leader, 2), other_than(leader, 3));
    sample.crash(down);
    sample.command(Command::Cut { from: Target::Node(leader), to: Target::Node(cut), both: false });
    sample.command(Command::Pause { node: Target::Node(paused) });
    sample.set("city", "Oslo");
    sample.run_for(60);
    let view = inspect(&sample, Selection::Entry { node: leader.0, index: 2 });
    let why = view.why.expect("it is not committed");
    assert_eq!(why.question, "Why is entry 2 not committed yet?");
    let holders = text::names(&{
        let mut holders = vec![leader, other_than(leader, 4)];
        holders.sort_unstable();
        holders
    });
    assert!(
        why.answer.starts_with(&format!(
            "The leader counts 2 copies of entry 2 so far (on {holders}). A majority is 3."
        )),
        "{}",
        why.answer
    );
    for text in
        [format!("{down} is down."), format!("The link to {cut} is broken."), format!("{paused} is paused.")]
    {
        assert!(why.answer.contains(&text), "{text}: {}", why.answer);
    }
    assert_eq!(why.rule.expect("a rule").section, "§5.3, §5.4.2");
}

#[test]
fn a_committed_entry_says_who_knows_it_and_where_it_is() {
    let (sample, leader) = TestRun::with_entry();
    let view = inspect(&sample, Selection::Entry { node: leader.0, index: 2 });
    assert!(
        answer(&view).starts_with("Yes, it is committed. node-0, node-1, node-2, node-3 and node-4 know ")
    );
    assert_eq!(value(&view, "Entry", "command").as_deref(), Some("set “city” to “Oslo”"));
    for node in 0..5 {
        assert_eq!(value(&view, "Where it is", &format!("node-{node}")).as_deref(), Some("applied"));
    }
    let nothing = inspect(&sample, Selection::Entry { node: leader.0, index: 9 });
    assert_matches!(nothing.subject, Subject::Gone(_));
}

#[test]
fn an_entry_that_is_compacted_away_says_so() {
    let (mut sample, leader) = TestRun::with_entry();
    sample.command(Command::Snapshot { node: Target::Node(leader) });
    sample.run_for(20);
    let view = inspect(&sample, Selection::Entry { node: leader.0, index: 1 });
    assert_eq!(view.heading, format!("In the snapshot of {leader}"));
    assert_eq!(value(&view, "Where it is", &leader.to_string()).as_deref(), Some("in its snapshot"));
}

#[test]
fn a_crashed_node_says_what_it_lost_and_what_it_keeps() {
    let (mut sample, leader) = TestRun::with_leader();
    sample.crash(leader);
    sample.run_for(2_000);
    let view = inspect(&sample, Selection::Node(leader.0));
    assert_eq!(view.heading, "Down, with only its disk left");
    assert_eq!(view.why.as_ref().map(|why| why.question.clone()), Some(format!("Why is {leader} down?")));
    let why = view.why.as_ref().expect("a question");
    assert_eq!(moments(why), [format!("{leader} crashes. All of its log was on disk.")]);
    assert_eq!(value(&view, "On disk", "log").as_deref(), Some("1 … 1"));
}

#[test]
fn a_candidate_says_whose_votes_it_has() {
    let mut sample = TestRun::new(mini_raft_sim::cluster::Setup::default());
    let stands = |world: &World| {
        let mut nodes = world.machines().iter().filter_map(|machine| machine.node());
        nodes.find(|node| node.votes_granted().count() > 0 && node.leader().is_none()).map(|node| node.id())
    };
    sample.run_until(|world| stands(world).is_some());
    let node = stands(sample.world()).expect("it has just been found");
    let view = inspect(&sample, Selection::Node(node.0));
    assert_eq!(view.heading, "Pre-candidate in term 0");
    assert!(
        answer(&view)
            .starts_with(&format!("It has 1 pre-vote ({node}). A majority is 3. No answer yet from")),
        "{}",
        answer(&view)
    );
    assert_eq!(view.why.and_then(|why| why.rule).map(|rule| rule.section), Some("thesis 9.6"));
}

/// A message has the same fields while it is in flight and after it has arrived.
#[test]
fn a_message_is_described_in_flight_and_afterwards() {
    let (mut sample, leader) = TestRun::with_leader();
    sample.set("city", "Oslo");
    let is_append = |flight: &&mini_raft_sim::cluster::Flight| {
        text::message_name(&flight.payload) == "AppendEntries with 1 entry"
    };
    sample.run_until(|world| world.flights().any(|flight| is_append(&flight)));
    let id = sample.world().flights().find(is_append).expect("it has just been found").id;
    let under_way = inspect(&sample, Selection::Message(id));
    assert_eq!(under_way.heading, "AppendEntries with 1 entry");
    assert_eq!(value(&under_way, "Fields", "leader_id"), Some(leader.to_string()));
    assert_eq!(value(&under_way, "Fields", "prev_log_index").as_deref(), Some("1"));
    assert_eq!(value(&under_way, "Fields", "entries[]").as_deref(), Some("2 · term 1 · city = Oslo"));
    assert!(value(&under_way, "On its way", "now").is_some_and(|now| now.starts_with("arrives at")));
    assert!(answer(&under_way).contains("entry 2"), "{}", answer(&under_way));
    assert_eq!(under_way.related, [], "the cause stands only once");
    sample.run_for(60);
    let arrived = inspect(&sample, Selection::Message(id));
    assert_eq!(arrived.sections[0], under_way.sections[0]);
    assert!(value(&arrived, "On its way", "now").is_some_and(|now| now.starts_with("arrived at")));
}

#[test]
fn a_message_on_a_cut_link_is_not_said_to_arrive() {
    let (mut sample, leader) = TestRun::with_leader();
    sample.isolate(leader);
    let from_leader = |world: &World| world.flights().find(|it| it.from == leader.into()).map(|it| it.id);
    sample.run_until(|world| from_leader(world).is_some());
    let view = inspect(&sample, Selection::Message(from_leader(sample.world()).expect("it was just sent")));
    assert_eq!(value(&view, "On its way", "now").as_deref(), Some("will not arrive (the link is cut)"));
}

#[test]
fn a_link_shows_its_settings() {
    let (mut sample, _) = TestRun::with_leader();
    sample.command(Command::Cut { from: Target::Node(NodeId(1)), to: Target::Node(NodeId(3)), both: false });
    let cut = inspect(&sample, Selection::Link { from: 1, to: 3 });
    assert_eq!(cut.heading, "node-1 → node-3: cut");
    let link = cut.link.expect("settings");
    assert!(link.cut);
    let values = LinkValues { latency_ms_min: 5.0, latency_ms_max: 15.0, loss: 0.0, duplicate: 0.0 };
    assert_eq!(link.sliders, Some(values));
    assert!(!inspect(&sample, Selection::Link { from: 3, to: 1 }).link.expect("settings").cut);
    assert_matches!(inspect(&sample, Selection::Link { from: 1, to: 1 }).subject, Subject::Gone(_));
}

/// Links between real nodes have no sliders, because their settings are not known. They can be cut only in the present,
/// and only if the nodes allow it.
#[test]
fn a_link_offers_only_settings_that_can_be_changed() {
    let (sample, _) = TestRun::with_leader();
    let link = inspect(&sample, Selection::Link { from: 1, to: 3 }).link.expect("settings");
    assert_eq!(link::editable_settings(link, RunSource::Simulation), Some(link));
    let live = |chaos, now| link::editable_settings(link, RunSource::Live { chaos, now });
    assert_eq!(live(true, true), Some(LinkSettings { sliders: None, ..link }));
    assert_eq!(
        [live(false, true), live(true, false), link::editable_settings(link, RunSource::Recording)],
        [None; 3]
    );
}

#[test]
fn an_event_says_its_rule_its_cause_and_what_it_led_to() {
    let (sample, leader) = TestRun::with_leader();
    let elected = sample
        .events
        .iter()
        .find(|event| {
            matches!(&event.kind, EventKind::Fact(mini_raft_protocol::Fact::RoleChanged { to, .. })
                if *to == mini_raft_protocol::RoleName::Leader)
        })
        .expect("a leader was elected");
    let view = inspect(&sample, Selection::Event(elected.seq));
    let why = view.why.as_ref().expect("what happened");
    assert!(why.question.starts_with(&format!("{leader} becomes the leader of term 1")));
    assert_eq!(why.rule.map(|rule| rule.section), Some("§5.2"));
    let cause = &view.related[0];
    assert_eq!(cause.how, Relation::Cause);
    assert!(cause.text.ends_with("It now has 3 votes, and needs at least 3."), "{}", cause.text);
    assert_eq!(view.related.iter().filter(|related| related.how == Relation::Cause).count(), 3, "each vote");
    let back = inspect(&sample, Selection::Event(cause.event));
    assert!(
        back.related.iter().any(|related| related.how == Relation::Effect && related.event == elected.seq)
    );
    assert!(back.related[0].text.contains(" receives “vote granted” "), "{}", back.related[0].text);
    assert!(
        view.related.iter().any(|related| related.how == Relation::Effect && related.event > elected.seq)
    );
    let chain = view.chain.expect("it did not come of itself");
    assert!(chain.steps[0].text.contains(" counts the vote of "), "{chain:?}");
    assert_eq!(chain.root, "It began when a timer ran out.");
}

#[test]
fn the_changing_fields_of_a_node_link_to_their_last_change() {
    let (sample, leader) = TestRun::with_leader();
    let sections = inspect(&sample, Selection::Node(other_than(leader, 1).0)).state;
    let fields = sections.iter().flat_map(|section| &section.fields);
    assert_eq!(fields.filter(|field| field.last_change_of.is_some()).count(), 5);
}

/// A node that is cut off asks for pre-votes, and its requests reach no other node.
#[test]
fn a_lost_election_says_who_was_not_reached() {
    let (mut sample, leader) = TestRun::with_leader();
    let cut = other_than(leader, 1);
    sample.isolate(cut);
    sample.run_for(2_000);
    let text = |sample: &TestRun, node: NodeId| {
        let view = inspect(sample, Selection::Node(node.0));
        let why = view.more.into_iter().find(|why| why.question.contains("its requests"));
        why.unwrap_or_else(|| panic!("{node} stood"))
    };
    let why = text(&sample, cut);
    assert_eq!(why.question, "What became of its requests for pre-votes?");
    assert!(why.answer.contains("it asked for pre-votes."), "{}", why.answer);
    assert!(why.answer.contains("The request did not reach"), "{}", why.answer);
    assert!(why.event.is_some());
}

/// A candidate's log is outdated: the answer names each voter that is ahead.
#[test]
fn a_candidate_that_is_behind_is_told_so_by_each_voter() {
    let mut setup = mini_raft_sim::cluster::Setup::default();
    setup.config.pre_vote = false;
    setup.config.check_quorum = false;
    let mut sample = TestRun::new(setup);
    sample.run_until(|world| world.leader().is_some());
    sample.run_for(60);
    let leader = sample.world().leader().expect("one leads");
    let behind = other_than(leader, 2);
    sample.isolate(behind);
    sample.set("city", "Oslo");
    sample.run_for(80);
    sample.command(Command::Heal { link: None });
    sample.crash(leader);
    sample.command(Command::Timeout { node: Target::Node(behind) });
    sample.run_for(1_500);
    let view = inspect(&sample, Selection::Node(behind.0));
    let why = view.more.iter().find(|why| why.question.contains("not win"));
    let why = why.unwrap_or_else(|| panic!("it stood: {:?}", view.more));
    assert!(why.question.starts_with(&format!("Why did {behind} not win the election of term 2")), "{why:?}");
    let ahead: Vec<NodeId> = (0..5).map(NodeId).filter(|node| ![leader, behind].contains(node)).collect();
    let refused = format!("{} refused, because their logs were more up-to-date.", text::names(&ahead));
    assert!(why.answer.contains(&refused), "{}", why.answer);
    assert!(why.answer.contains(&format!("{leader} was down.")), "{}", why.answer);
    assert!(moments(why)[0].starts_with(&behind.to_string()), "{why:?}");
    assert_eq!(why.rule.map(|rule| rule.section), Some("§5.2"));
}

/// The winner of an election has no question about why it did not win. The answer for a follower names its leader.
#[test]
fn a_follower_says_why_it_does_not_lead() {
    let (sample, leader) = TestRun::with_leader();
    let view = inspect(&sample, Selection::Node(leader.0));
    assert!(view.more.iter().all(|why| !why.question.contains("not win")), "{:?}", view.more);
    let follower = other_than(leader, 1);
    let view = inspect(&sample, Selection::Node(follower.0));
    let why = view.why.expect("it is asked");
    assert_eq!(why.question, format!("Why is {follower} a follower?"));
    assert!(why.answer.starts_with(&format!("{leader} leads.")) && why.moments.is_empty(), "{why:?}");
}

/// Nodes and entries have questions about possible elections, crashes and losses.
#[test]
fn nodes_and_entries_answer_what_if_questions() {
    let (mut sample, leader) = TestRun::with_leader();
    let answer_to = |sample: &TestRun, selection, question: &str| {
        let more = inspect(sample, selection).more;
        let why = more.into_iter().find(|why| why.question == question);
        why.unwrap_or_else(|| panic!("nobody asks: {question}")).answer
    };
    let follower = Selection::Node(other_than(leader, 1).0);
    let could =
        answer_to(&sample, follower, &format!("Could {} win an election now?", other_than(leader, 1)));
    assert!(could.starts_with("Yes, once the voters"), "{could}");
    sample.set("city", "Oslo");
    sample.run_until(|world| {
        world.machine(leader).and_then(|machine| machine.node()).is_some_and(|node| node.waits_for_disk())
    });
    let entry = Selection::Entry { node: leader.0, index: 2 };
    assert!(answer_to(&sample, entry, "Could entry 2 still be lost?").starts_with("Yes. "));
    let question = format!("What would {leader} lose if it crashed now?");
    assert!(answer_to(&sample, Selection::Node(leader.0), &question).starts_with("It would lose entry 2"));
    sample.run_for(300);
    assert!(answer_to(&sample, entry, "Why can entry 2 not be lost?").starts_with("Every majority"));
    assert!(answer_to(&sample, Selection::Node(leader.0), &question).starts_with("Nothing that it must"));
}

/// An entry is related to its proposal and its commit, a cut link to the command that cut it, and a lost message to
/// both its sending and that command.
#[test]
fn a_selection_links_to_the_events_that_caused_its_state() {
    let (mut sample, leader) = TestRun::with_entry();
    let entry = inspect(&sample, Selection::Entry { node: leader.0, index: 2 });
    let hows: Vec<&str> = entry.related.iter().map(|related| related.how.label()).collect();
    assert_eq!(hows[0], "Proposed");
    assert_eq!(hows.iter().filter(|how| **how == "Put into a log").count(), 5);
    assert_eq!(hows.iter().filter(|how| **how == "Committed").count(), 1);

    let other = other_than(leader, 1);
    sample.command(Command::Cut { from: Target::Node(leader), to: Target::Node(other), both: false });
    sample.run_for(200);
    let link = inspect(&sample, Selection::Link { from: leader.0, to: other.0 });
    assert_eq!(link.related.len(), 1);
    assert_eq!(link.related[0].how, Relation::Cut);
    let lost = sample.events.iter().rev().find(|event| matches!(event.kind, EventKind::Drop { .. }));
    let lost = inspect(&sample, Selection::Event(lost.expect("it is cut").seq));
    assert_eq!(lost.why.and_then(|why| why.rule).map(|rule| rule.section), Some("§2"));
    let texts: Vec<&str> = lost.related.iter().map(|related| related.text.as_str()).collect();
    assert!(texts[0].starts_with(&format!("{leader} sends “heartbeat” to {other}")), "{texts:?}");
    assert!(texts[1].ends_with("is cut."), "{texts:?}");
    assert!(lost.sections.iter().any(|section| section.title == "Message"));
}

/// Figure 8: an entry on a majority can be lost, and the page names the server that would win.
#[test]
fn an_entry_that_can_be_lost_names_who_would_take_it_away() {
    let mut session = figure_8_at(109);
    session.update(SelectionMsg::Select(Selection::Entry { node: 0, index: 3 }));
    let more = inspector_view(&session, Parts::ALL).more;
    let why = more.iter().find(|why| why.question == "Could entry 3 still be lost?").expect("it is asked");
    let threat = "Yes. node-4 could still replace it once it is back and its links heal.";
    assert!(why.answer.starts_with(threat), "{}", why.answer);
    assert!(why.answer.contains("node-2 and node-3 would vote for node-4, which"), "{}", why.answer);
}

#[test]
fn a_run_by_hand_predicts_no_timeout() {
    let mut session = PageSession::new(1.0);
    session.update(crate::msg::Msg::OpenLink("#s=paper_figure8_d".to_owned()));
    let view = inspector_view(&session, Parts::ALL);
    assert!(answer(&view).starts_with("Nothing, until the next move"), "{view:?}");
    session.update(SelectionMsg::Select(Selection::Node(2)));
    assert_eq!(value(&inspector_view(&session, Parts::ALL), "In memory", "timeout"), None);
}

/// Returns the session of Figure 8 at this moment, with nothing selected.
fn figure_8_at(millis: u64) -> PageSession {
    let mut session = PageSession::new(1.0);
    let is_it = |play: &mini_raft_sim::scenario::Scenario| play.name == "Figure 8: a majority is not enough";
    let position = session.library.scenarios().iter().position(is_it).expect("it is in the library");
    session.update(LibraryMsg::Load(position));
    session.update(PlaybackMsg::RunTo { at_us: millis * 1_000 });
    assert_eq!(session.world().now(), Micros::from_millis(millis));
    session
}

/// A new leader has no replies yet, even if other nodes hold the same entries. Entries of earlier terms are not
/// committed by counting replicas, so the answer says that first.
#[test]
fn a_new_leader_with_older_entries_says_what_it_waits_for() {
    for moment in [93, 128] {
        let view = inspector_view(&figure_8_at(moment), Parts::ALL);
        assert_matches!(view.subject, Subject::Leader(_), "{moment}: {view:?}");
        let why = view.why.expect("its entries are not committed");
        assert!(why.question.ends_with("not committed yet?"), "{moment}: {}", why.question);
        assert!(why.answer.starts_with("It is from the old term "), "{moment}: {}", why.answer);
        assert!(!why.answer.contains("on its way"), "{moment}: {}", why.answer);
        assert_eq!(why.rule.expect("a rule").section, "§5.4.2, Figure 8");
    }
    // What counts is the entry of term 4, which is on two disks. The unreachable nodes are not the reason.
    let view = inspector_view(&figure_8_at(109), Parts::ALL);
    let text = answer(&view);
    assert!(
        text.contains("made in term 4. Once a majority has stored that one, both are committed"),
        "{text}"
    );
    assert!(
        text.contains("counts 2 copies of entry 4 so far (on node-0 and node-1). A majority is 3."),
        "{text}"
    );
    assert!(!text.contains("is down") && !text.contains("is broken"), "{text}");
}

#[test]
fn an_answer_is_said_to_be_on_its_way_only_while_it_is_in_flight() {
    let (mut sample, leader) = TestRun::with_leader();
    sample.set("city", "Oslo");
    let text = |sample: &TestRun| {
        let why = inspect(sample, Selection::Entry { node: leader.0, index: 2 }).why;
        why.map(|why| why.answer).unwrap_or_default()
    };
    let mut seen = false;
    for _ in 0..2_000 {
        let committed = sample.world().machine(leader).and_then(|machine| machine.node());
        if committed.is_some_and(|node| node.commit_index() == Index(2)) {
            break;
        }
        let replies = |flight: &mini_raft_sim::cluster::Flight| {
            flight.to == mini_raft_sim::cluster::Endpoint::Node(leader)
                && text::message_name(&flight.payload).contains("accepted")
        };
        if text(&sample).contains("the answer is on its way") {
            seen = true;
            assert!(sample.world().flights().any(replies), "{}", text(&sample));
        }
        sample.step();
    }
    assert!(seen);
}
