//! Play's client goes on writing through every fault, and the page tells what becomes of each write.

use mini_raft_course::authoring::LessonForm;
use mini_raft_protocol::Fact;
use mini_raft_protocol::rng::Rng;
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::cluster::{EventKind, NetworkPayload};
use mini_raft_sim::kv::KvMachine;

use super::first_minute::{after, watch};
use super::reader::{Reader, is_answered};
use super::visitor::leader;
use super::*;
use crate::msg::ShareMsg;
use crate::panels::experiment::view::experiment_view;
use crate::panels::stage::clients::ClientView;
use crate::panels::stage::drawing::drawing;
use crate::panels::stage::figure::Figure;
use crate::panels::stage::scene::scene;
use crate::panels::stage::strip::server_variables;
use crate::panels::state_machines::status::form_status;
use crate::stage_layout::split::small_side;
use crate::test_support::random_runs::{latency, set};

const CASES: u32 = 8;

fn client(session: &PageSession, name: &str) -> ClientView {
    scene(session).clients.into_iter().find(|client| client.name == name).expect("it is on the stage")
}

fn lines(session: &PageSession, name: &str) -> Vec<String> {
    client(session, name).lines.into_iter().map(|(words, _)| words).collect()
}

fn city(session: &PageSession, node: u32) -> Option<String> {
    let data: &KvMachine = session.world().machine(NodeId(node))?.kv()?;
    Some(data.get("city")?.to_string())
}

fn request(op: Op, to: Option<u32>) -> ClusterMsg {
    ClusterMsg::Request { op, to, once: false }
}

fn assert_all_readable(reader: &Reader) {
    let mut left = reader.captions.iter().filter(|caption| caption.has_left);
    assert!(left.all(|caption| caption.is_readable()), "{}", reader.transcript());
}

#[test]
fn it_writes_through_a_crash_a_cut_and_a_split() {
    let faults: [fn(&PageSession) -> Vec<ClusterMsg>; 5] = [
        |session| vec![ClusterMsg::Crash(leader(session))],
        |session| vec![ClusterMsg::Crash((leader(session) + 1) % 5)],
        |session| vec![ClusterMsg::CutBoth(leader(session), (leader(session) + 2) % 5)],
        |session| vec![ClusterMsg::Partition(small_side(session.world()))],
        |session| vec![ClusterMsg::Isolate(leader(session)), ClusterMsg::SplitVote],
    ];
    let mut unreported = Vec::new();
    for (case, fault) in (0..CASES).flat_map(|case| faults.map(|fault| (case, fault))) {
        let mut reader = Reader::new(case);
        let first_event = reader.session.run().event_count();
        let actions = fault(&reader.session);
        actions.iter().for_each(|action| reader.act(action.clone()));
        // A second action ends the caption of the first.
        reader.read_for(2.0);
        reader.captions.drain(..actions.len() - 1);
        reader.read_for(38.0);
        // Its card tells of a write that is done. The fate of any other is left to the caption.
        let sent: Vec<String> = unconfirmed_since(&reader.session, first_event).collect();
        // A city comes again after five writes, and that one's commit must not count for an earlier one.
        let is_due_again = |session: &PageSession| writes_since(session, first_event) > 5;
        while !is_due_again(&reader.session) {
            reader.read_for(0.5);
        }
        let reported = reader.transcript();
        reader.read_for(20.0);
        reader.assert_reported(&["commits city"]);
        assert_all_readable(&reader);
        assert!(reader.session.world().clients().all(|client| client.queued() == 0));
        for value in sent {
            let is_fate =
                |line: &str| line.contains(&value) && (line.contains(" lost") || line.contains(" surviv"));
            if !reported.contains(&format!("commits city = {value}")) && !reported.lines().any(is_fate) {
                unreported.push(format!("{value} after {actions:?} in case {case}: {}", reader.transcript()));
            }
        }
    }
    assert!(unreported.is_empty(), "{}", unreported.join("\n"));
}

fn writes_since(session: &PageSession, first_event: u64) -> usize {
    let events = session.past().events.iter().filter(|event| event.seq >= first_event);
    events.filter(|event| matches!(event.kind, EventKind::Invoke { .. })).count()
}

#[test]
fn writes_that_have_waited_for_a_majority_are_counted_when_they_are_committed() {
    let mut reader = Reader::of(after(0.0));
    reader.read_for(19.0);
    let followers = [1, 2, 3].map(|step| (leader(&reader.session) + step) % 5);
    followers.iter().for_each(|node| reader.act(ClusterMsg::Crash(*node)));
    while unconfirmed_since(&reader.session, 0).count() < 3 {
        reader.read_for(0.5);
    }
    reader.act(ClusterMsg::Restart(followers[0]));
    reader.read_for(20.0);
    reader.assert_reported(&["earlier writes."]);
    let transcript = reader.transcript();
    let (_, later) = transcript.rsplit_once("restart").expect("the restart is told");
    assert!(!later.contains("sent city = Cairo"), "{transcript}");
}

/// Returns the values of the writes that have ended with neither a confirmation nor a refusal.
fn unconfirmed_since(session: &PageSession, first_event: u64) -> impl Iterator<Item = String> {
    let events = session.past().events.iter().filter(move |event| event.seq >= first_event);
    events.filter_map(|event| match &event.kind {
        EventKind::Return { op, result: Err(ClientError::Unknown), .. } => Some(op.value()?.to_string()),
        _ => None,
    })
}

#[test]
fn the_small_side_falls_behind_and_loses_its_write() {
    let mut reader = Reader::of(after(0.0));
    reader.read_for(19.0);
    let old = leader(&reader.session);
    reader.act(ClusterMsg::Partition(small_side(reader.session.world())));
    reader.read_for(35.0);
    assert_eq!(city(&reader.session, old).as_deref(), Some("Lima"));
    assert_ne!(city(&reader.session, leader(&reader.session)).as_deref(), Some("Lima"));
    reader.act(ClusterMsg::HealAll);
    reader.read_for(15.0);
    reader.assert_reported(&["city = Cairo is lost", "commits city", "steps down"]);
    assert_all_readable(&reader);
}

#[test]
fn its_card_says_why_it_does_not_write() {
    let mut session = after(16.0);
    session.update(ClusterMsg::Crash(leader(&session)));
    play_until(&mut session, "its answer", |session| lines(session, "app")[0] == "cannot write");
    assert_eq!(client(&session, "app").sentence(), "app cannot write, because no server leads.");
    play_until(&mut session, "a leader", |session| session.world().leader().is_some());
    assert_eq!(lines(&session, "app"), [""; 0], "its last request does not come back");

    let mut finished = session.reloaded();
    finished.update(PlaybackMsg::RunTo { at_us: 95_000_000 });
    assert_eq!(lines(&finished, "app"), ["stopped writing", "no writes are left"]);

    session.update(set("city", "Oslo"));
    play_until(&mut session, "the answer", is_answered);
    session.update(ClusterMsg::Crash(leader(&session)));
    assert_eq!(lines(&session, "app"), ["stopped writing", "when you took over"]);
}

#[test]
fn on_a_slow_network_it_gives_up_without_a_queue_and_nothing_is_called_lost() {
    let mut reader = Reader::new(0);
    reader.act(latency(200.0, 200.0));
    reader.read_for(90.0);
    reader.assert_never("is lost");
    assert!(reader.session.world().clients().all(|client| client.queued() == 0));
}

#[test]
fn in_a_link_without_patience_it_stops_at_any_action() {
    let mut scenario = play_scenario::new();
    scenario.setup.patience = None;
    let mut session = after(0.0);
    session.update(Msg::OpenFile { name: "old.json".to_owned(), text: scenario.to_json() });
    watch(&mut session, 16.0);
    session.update(ClusterMsg::Crash(4));
    assert!(session.run().later_steps().is_empty());
    session.update(ShareMsg::Refresh);
    assert_eq!(at_link(&session.share.fragment).world().setup().patience, None);
}

#[test]
fn its_later_writes_are_not_part_of_a_teachers_solution() {
    let mut session = after(16.0);
    session.update(ClusterMsg::Crash(leader(&session)));
    watch(&mut session, 40.0);
    let (draft, _) = lesson_draft(session.run(), &LessonForm::sample());
    let lesson: serde_json::Value = serde_json::from_str(&draft).expect("it is JSON");
    let solution = lesson["tasks"][0]["solution"].as_array().expect("it has a solution");
    assert_eq!(solution.iter().map(|step| &step["do"]).collect::<Vec<_>>(), ["crash"]);
}

/// Returns the words on the stage of a phone.
fn words_on_phone(session: &mut PageSession) -> Vec<String> {
    session.update(Msg::StageSize { width: 360.0, height: 228.0 });
    session.arrange(0.0, &|| Movement::Jump);
    let figures = drawing(&scene(session), &[]).background.into_iter().flat_map(|picture| picture.figures);
    figures
        .filter_map(|figure| if let Figure::Text { words, .. } = figure { Some(words) } else { None })
        .collect()
}

/// Sends a request to the leader on the small side of a split, then a write to its successor, and heals.
fn after_split_with(first: Op) -> PageSession {
    let mut session = after(16.0);
    let old = leader(&session);
    session.update(ClusterMsg::Partition(small_side(session.world())));
    session.update(request(first, Some(old)));
    play_until(&mut session, "a successor", |session| leader(session) != old);
    session.update(set("city", "Oslo"));
    watch(&mut session, 10.0);
    session.update(ClusterMsg::HealAll);
    watch(&mut session, 15.0);
    session
}

#[test]
fn a_late_refusal_is_seen_and_called_earlier() {
    let mut session = after_split_with(Op::Get { key: "city".into() });
    let expected = "Your earlier request to get “city”: refused, so nothing was read.";
    assert_eq!(form_status(&session).earlier_results, expected);
    assert!(words_on_phone(&mut session).contains(&"earlier: refused".to_owned()));
}

#[test]
fn the_card_of_the_visitor_shows_what_the_client_was_told() {
    let mut session = after(16.0);
    let old = leader(&session);
    session.update(ClusterMsg::Partition(small_side(session.world())));
    session.update(request(Op::Set { key: "city".into(), value: "Bern".into() }, Some(old)));
    play_until(&mut session, "a successor", |session| leader(session) != old);
    watch(&mut session, 10.0);
    session.update(ClusterMsg::HealAll);
    watch(&mut session, 15.0);
    assert_eq!(lines(&session, "you"), ["city = Bern", "outcome unknown"]);
    let status = form_status(&session);
    assert!(status.shows_exceptions && status.exceptions.ends_with("in no log: city = Bern."));
    assert!(!(session.hear().concat() + &status.result).contains("may or may not"));
}

#[test]
fn a_read_that_times_out_has_the_words_of_a_read() {
    let mut session = after(16.0);
    let old = leader(&session);
    session.update(ClusterMsg::Isolate(old));
    session.update(request(Op::Get { key: "city".into() }, Some(old)));
    session.update(PlaybackMsg::RunTo { at_us: session.now().0 + 11_000_000 });
    assert_eq!(form_status(&session).result, "Get “city”: no answer came, so nothing was read.");
    assert_eq!(lines(&session, "you"), ["get city", "no answer"]);
}

#[test]
fn a_compare_and_set_says_whether_it_has_changed_anything() {
    for (expected, reported, never) in
        [("Bern", "Nothing changes", "so it is final"), ("Oslo", "so it is final", "Nothing")]
    {
        let mut reader = Reader::new(0);
        reader.act(set("city", "Oslo"));
        reader.read_for(12.0);
        reader.captions.clear();
        reader.act(request(
            Op::Cas { key: "city".into(), expected: Some(expected.into()), value: "Rome".into() },
            None,
        ));
        reader.read_for(12.0);
        reader.assert_readable(reported);
        reader.assert_never(never);
    }
}

#[test]
fn the_strip_has_the_vote_and_the_commit_index() {
    let mut session = after(18.0);
    assert_eq!(server_variables(&session, 1), "voted for itself, commit index 2");
    assert_eq!(server_variables(&session, 0), "voted for node-1, commit index 2");
    session.update(ClusterMsg::Crash(0));
    assert_eq!(server_variables(&session, 0), "voted for node-1");
    assert_eq!(server_variables(&after(0.0), 0), "no vote given, commit index 0");
}

#[test]
fn in_a_split_the_card_asks_for_an_answer_only_after_its_own_request() {
    for case in 0..20 {
        let mut session = after(0.0);
        session.update(LibraryMsg::Restart { seed: case });
        let mut has_waited = false;
        loop {
            let card = experiment_view(&session).expect("it has one");
            let sentence = &card.step.sentence;
            assert!(!has_waited || !sentence.contains("answer “done”"), "case {case}");
            has_waited |= sentence.starts_with("The small side waits");
            match card.step.button {
                Some(_) if has_waited => break,
                Some((_, msgs)) => msgs.into_iter().for_each(|msg| session.update(msg)),
                None => session.advance(FRAME_MS, || false),
            }
        }
    }
}

#[test]
fn one_sentence_tells_of_all_writes_that_a_commit_decides() {
    let mut reader = Reader::of(after(0.0));
    reader.read_for(19.0);
    reader.act(ClusterMsg::Crash(0));
    reader.read_for(4.0);
    reader.act(ClusterMsg::Partition(small_side(reader.session.world())));
    let mut followers = (1..5).filter(|node| *node != leader(&reader.session));
    let second = followers.next_back().expect("it has followers");
    reader.act(ClusterMsg::Crash(second));
    reader.read_until(|session| unconfirmed_since(session, 0).count() == 2);
    reader.act(ClusterMsg::Restart(0));
    reader.act(ClusterMsg::Restart(second));
    reader.read_for(40.0);
    reader.assert_readable("The unconfirmed writes city = ");
}

/// Returns all events up to the present. The page keeps only the latest, so the run is played again.
fn all_events(session: &PageSession) -> Vec<mini_raft_sim::cluster::Event> {
    let mut events = Vec::new();
    let steps = session.run().present().journal().to_vec();
    mini_raft_sim::checked_run::Run::new(session.world().setup().clone(), steps, &mut events)
        .run_until(session.now(), &mut events);
    events
}

#[test]
fn in_random_runs_each_write_that_a_new_leader_decides_gets_its_true_fate() {
    let (mut told, mut several) = (0, 0);
    for case in 0..mini_raft_sweep::short_or_full(12, 100) {
        let mut rng = Rng::new(case);
        let mut reader = Reader::new((case % 12) as u32);
        for _ in 0..4 {
            let node = rng.below(5) as u32;
            let world = reader.session.world();
            let target = world.leader().map_or(node, |leader| leader.0);
            reader.session.update(match rng.below(6) {
                0 => ClusterMsg::Crash(node),
                1 => ClusterMsg::Crash(target),
                2 => ClusterMsg::Isolate(target),
                3 => ClusterMsg::Restart(node),
                _ => ClusterMsg::Partition(small_side(world)),
            });
            reader.read_for(1.0 + rng.below(12) as f64);
        }
        reader.session.update(ClusterMsg::HealAll);
        // A server that runs refuses this.
        (0..5).for_each(|node| reader.session.update(ClusterMsg::Restart(node)));
        reader.read_for(40.0);

        // From the events alone: the unknown writes that each leader's first commit finds undecided.
        let events = all_events(&reader.session);
        let applied_at = |number| {
            events.iter().position(|event| {
                matches!(&event.kind, EventKind::Apply { entry, .. }
                    if crate::analysis::data::command(entry).is_some_and(|sent| sent.request == number))
            })
        };
        let mut expected = std::collections::BTreeMap::<usize, Vec<(String, bool)>>::new();
        for (sent, event) in events.iter().enumerate() {
            let EventKind::Invoke { request: number, op, .. } = &event.kind else { continue };
            let is_unknown = events.iter().any(|end| {
                matches!(&end.kind, EventKind::Return { request, result: Err(ClientError::Unknown), .. } if request == number)
            });
            let mut won = None;
            let commit = (sent..events.len()).find(|at| {
                won = events[*at].kind.is_election_win().then_some(events[*at].term).or(won);
                matches!(events[*at].kind, EventKind::Fact(Fact::Committed { .. }))
                    && won == Some(events[*at].term)
            });
            let Some(commit) = commit.filter(|_| is_unknown) else { continue };
            if (*number..number + 9).all(|later| applied_at(later).is_none_or(|at| at > commit)) {
                let value = op.value().expect("it is a write").to_string();
                expected.entry(commit).or_default().push((value, applied_at(*number).is_some()));
            }
        }
        let sentences: Vec<&str> =
            reader.captions.iter().flat_map(|caption| caption.text.split(". ")).collect();
        for writes in expected.values() {
            several += usize::from(writes.len() > 1);
            for (value, has_survived) in writes {
                let fate = if *has_survived { "surviv" } else { " lost" };
                let is_told = |words: &&str| {
                    words.contains(fate) && (words.contains(value) || words.contains("earlier ones"))
                };
                assert!(
                    sentences.iter().any(is_told),
                    "{value}{fate} in case {case}: {}",
                    reader.transcript()
                );
                told += 1;
            }
        }
        let unknown: Vec<&str> = events
            .iter()
            .filter_map(|event| match &event.kind {
                EventKind::Return { op, request, result: Err(ClientError::Unknown), .. }
                    if applied_at(*request).is_none() =>
                {
                    op.value().map(|value| &**value)
                }
                _ => None,
            })
            .collect();
        for words in sentences.iter().filter(|words| words.contains(" lost") && words.contains("city")) {
            let mut named = words.split("city = ").skip(1).filter_map(|rest| rest.split(' ').next());
            assert!(
                named.all(|value| unknown.contains(&value)),
                "{words} in case {case}: {}",
                reader.transcript()
            );
        }
    }
    assert!(told >= 10 && several > 0, "{told}, {several}");
}

#[test]
fn a_read_that_has_timed_out_is_not_answered_later() {
    let mut reader = Reader::of(after(16.0));
    let followers = [1, 2, 3].map(|step| (leader(&reader.session) + step) % 5);
    followers.iter().for_each(|node| reader.act(ClusterMsg::Crash(*node)));
    reader.act(request(Op::Get { key: "city".into() }, None));
    reader.act(set("city", "Oslo"));
    reader.act(PlaybackMsg::RunTo { at_us: reader.session.now().0 + 11_000_000 });
    reader.act(ClusterMsg::Restart(followers[0]));
    reader.act(PlaybackMsg::Play);
    reader.read_for(20.0);
    reader.assert_reported(&["commits city = Oslo"]);
    reader.assert_never("answers “");
}

#[test]
fn the_end_of_a_write_is_seen_whatever_happens_while_its_answer_flies() {
    let actions: [fn(&PageSession) -> ClusterMsg; 2] =
        [|session| ClusterMsg::Crash(leader(session)), |_| set("city", "Oslo")];
    for action in actions {
        let mut session = after(0.0);
        play_until(&mut session, "an answer", |session| {
            session.world().flights().any(|flight| matches!(*flight.payload, NetworkPayload::Reply { .. }))
        });
        session.update(action(&session));
        play_until(&mut session, "its end", |session| !lines(session, "app")[1].starts_with("waits"));
        assert_eq!(lines(&session, "app"), ["city = Lima", "done ✓"]);
    }
}

#[test]
fn it_stops_for_the_visitor_whatever_rules_are_left_out() {
    let mut session = after(0.0);
    let mut typed = session.settings.typed.clone();
    typed.without.push("log-up-to-date".to_owned());
    session.update(Msg::ApplySettings(typed));
    let mut session = session.reloaded();
    session.update(PlaybackMsg::RunTo { at_us: 1_300_000 });
    session.update(set("city", "Oslo"));
    session.update(PlaybackMsg::RunTo { at_us: 5_000_000 });
    assert_eq!(city(&session, leader(&session)).as_deref(), Some("Oslo"));
}
