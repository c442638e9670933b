//! What a lecture shows predicts what happens, and its counts and names match the run.

use mini_raft_course::authoring::LessonForm;
use mini_raft_course::moves::{Move, Refusal};
use mini_raft_protocol::Index;

use super::by_hand::{after, caption, make, opened};
use super::lectures::{append, choose, deliver, deliver_all, marks, send, signs, waiting};
use super::*;
use crate::msg::{ByHandMsg, CourseMsg};
use crate::panels::by_hand::view::by_hand_view;
use crate::panels::logs::view::log_view;
use crate::panels::stage::waiting::waiting_links;
use crate::test_support::random_runs::lectures::{typed, with_learner};

const ADD: ByHandMsg = ByHandMsg::Make(Move::Append { leader: NodeId(0), op: None });

/// Returns a lecture in which S1 leads, and knows that all logs match. A stored lecture may have a `max_inflight` of 1.
fn in_step(max_inflight: Option<u32>) -> PageSession {
    let mut scenario = opened(ByHandMsg::Begin).run().scenario.clone();
    scenario.setup.config.max_inflight = max_inflight.unwrap_or(scenario.setup.config.max_inflight);
    let mut session = opened(Msg::OpenScenario(Box::new(scenario)));
    choose(&mut session, 1, "Make it the leader");
    choose(&mut session, 1, "Heartbeat");
    deliver_all(&mut session);
    session
}

fn values(session: &PageSession, line: usize) -> String {
    by_hand_view(session).checked.expect("a delivery").lines.remove(line).values
}

#[test]
fn a_heartbeat_sends_the_entry_at_next_index_also_after_a_loss() {
    let mut session = in_step(None);
    after(&mut session, ADD);
    choose(&mut session, 1, "Heartbeat");
    assert!(marks(&session).starts_with("S2 next_index 3, S3 next_index 3"));
    assert_eq!(deliver(&mut session, "S1 → S2"), "S2 accepts entry 3 from S1.");
    let lost = waiting(&session, "S1 → S3")[0];
    after(&mut session, ClusterMsg::Drop(lost));
    choose(&mut session, 1, "Heartbeat");
    assert_eq!(deliver(&mut session, "S1 → S3"), "S3 accepts entry 3 from S1.");
}

#[test]
fn a_stored_lecture_sends_ahead_and_shows_that() {
    let mut session = in_step(Some(1));
    after(&mut session, ADD);
    choose(&mut session, 1, "Heartbeat");
    assert!(marks(&session).starts_with("S2 next_index 4"));
    assert_eq!(deliver(&mut session, "S1 → S2, S2 → S1"), "S2 has refused, so S1 tries again from entry 3.");
}

#[test]
fn a_request_sends_the_entry_at_next_index_at_once() {
    let mut session = opened(ByHandMsg::Begin);
    make(&mut session, "lead 1");
    send(&mut session, append(), Some(0));
    assert_eq!(deliver(&mut session, "c1 → S1, S1 → S2"), "S2 accepts entry 2 from S1.");
}

#[test]
fn a_copy_shows_no_refusal() {
    for mut session in [in_step(None), in_step(Some(1)), typed("1 3 (leader)/1 2 2/1")] {
        after(&mut session, ADD);
        session.update(ByHandMsg::Make(Move::Copy { to: NodeId(1), up_to: Index(3) }));
        assert_eq!(session.refused_move(), None);
        for at in (session.now().0..=session.run().end_of_move().0).step_by(250) {
            session.player.go_to(Micros(at));
            let notes = log_view(&session, 12).notes;
            assert!(notes.iter().all(|it| !it.sentence.contains("refuses")), "{notes:?}");
        }
    }
}

#[test]
fn a_read_has_a_count() {
    let mut session = in_step(None);
    send(&mut session, Op::Get { key: "k".into() }, None);
    assert_eq!(
        deliver(&mut session, "c1 → S1, S1 → S2, S1 → S3, S2 → S1"),
        "S1 counts the answer of S2 for the read. It has 2 of the 3 that it needs."
    );
    assert!(deliver(&mut session, "S3 → S1").ends_with("It answers the read now."));
    assert_eq!(
        (values(&session, 2).as_str(), waiting(&session, "S1 → c1").len()),
        ("For the read, it counts 3 of 5 servers.", 1)
    );
}

#[test]
fn a_learner_waits_for_the_first_commit_of_a_new_leader() {
    let mut session = with_learner();
    make(&mut session, "lead 2");
    let index = session.stage().nodes[1].last_index;
    let too_early = Move::Copy { to: NodeId(4), up_to: Index(index) };
    assert_eq!(too_early.commands(session.run().present()), Err(Refusal::LearnerWaits(NodeId(4))));
    make(&mut session, &format!("copy 1 {index}, copy 3 {index}, copy 5 {index}"));
    assert_eq!(session.stage().nodes[4].last_index, index);
}

#[test]
fn the_copy_of_a_learner_does_not_count() {
    let mut session = with_learner();
    after(&mut session, ADD);
    let index = session.stage().nodes[0].last_index;
    make(&mut session, &format!("copy 5 {index}, copy 2 {index}"));
    assert!(caption(&session).contains("is on 2 of 4 voters."), "{}", caption(&session));
}

#[test]
fn an_entry_is_new_on_a_majority_only_once() {
    let mut session = typed("3 / 3 3 4 / 3 3 5");
    make(&mut session, "lead 3, copy 2 3");
    choose(&mut session, 3, "Heartbeat");
    assert_eq!(
        deliver(&mut session, "S3 → S1, S1 → S3, S3 → S1, S1 → S3"),
        "S3 learns that the log of S1 matches its own up to entry 2."
    );
    assert_eq!([signs(&session), values(&session, 3)], ["✓✓✓✕–", "A majority had entry 2 before."]);
}

#[test]
fn with_two_leaders_a_row_says_whose_next_index_it_shows() {
    let mut session = typed("1/1/1");
    make(&mut session, "lead 1");
    choose(&mut session, 1, "Isolate");
    make(&mut session, "lead 2");
    choose(&mut session, 1, "Heartbeat");
    assert_eq!(marks(&session), "S2 S1’s next_index 2, S3 S1’s next_index 2");
    choose(&mut session, 2, "Heartbeat");
    assert_eq!(marks(&session), "S1 S2’s next_index 2, S3 S2’s next_index 2");
}

#[test]
fn a_question_is_named_by_its_move_and_the_stage_shows_its_moment() {
    let mut teacher = opened(ByHandMsg::Begin);
    choose(&mut teacher, 1, "Time out");
    choose(&mut teacher, 5, "Time out");
    deliver(&mut teacher, "S1 → S5, S1 → S2, S1 → S3");
    deliver_all(&mut teacher);
    let offered = lesson_suggestions(teacher.run());
    let decisions = Vec::from_iter(offered.answers.iter().filter(|it| it.name.starts_with("be the server")));
    assert!(
        decisions[0].name.contains("in move 3 (node-0 → node-4: “vote S1? last t1”)") && decisions.len() > 3,
        "{decisions:?}"
    );
    for answer in decisions {
        let form = LessonForm {
            goal: offered.goals[0].json.clone(),
            answer: answer.json.clone(),
            ..LessonForm::sample()
        };
        let text = lesson_draft(teacher.run(), &form).0;
        let mut student = opened(Msg::OpenFile { name: "lesson.json".to_owned(), text });
        student.update(CourseMsg::GoTo(1));
        let asked = student.course.open().and_then(|it| it.case.clone()).expect("a case").server;
        let shown = student.analysis().node(asked.id).expect("it runs");
        assert_eq!(
            (shown.role(), shown.current_term(), shown.log().last(), shown.commit_index()),
            (asked.role, asked.term, asked.last(), asked.commit_index),
            "{answer:?}"
        );
    }
}

#[test]
fn names_keep_their_order_and_a_new_server_continues_them() {
    let mut session = typed("אב: 1\nגד: 1");
    choose(&mut session, 1, "Time out");
    assert_eq!(waiting_links(&session)[0].name, "\u{2068}אב\u{2069} → \u{2068}גד\u{2069}");
    assert_eq!(typed("S1: 1\nS3: 1").names().in_text("node-2, node-3"), "S4, S5");
}
