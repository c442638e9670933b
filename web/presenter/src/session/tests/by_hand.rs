//! Tests of runs by hand: their moves, Undo, links and the figures of the library.

use std::assert_matches;

use mini_raft_course::attempt::Page;
use mini_raft_course::authoring::LessonForm;
use mini_raft_course::moves::Move;
use mini_raft_course::what_if::risk::{Risk, risk};
use mini_raft_protocol::{EntryId, Index};
use mini_raft_sim::cluster::Machine;
use mini_raft_sim::servers::log_of;

use super::*;
use crate::msg::{BranchMsg, ByHandMsg, CourseMsg, ShareMsg};
use crate::panels::by_hand::view::by_hand_view;
use crate::panels::checks::view::checks_view;
use crate::panels::stage::drawing::drawing;
use crate::panels::stage::figure::Figure;
use crate::panels::stage::scene::scene;
use crate::panels::stage::strip::message_view;
use crate::panels::typed_logs::strings::EXAMPLES;
use crate::panels::typed_logs::view::typed_view;
use crate::test_support::random_runs::lectures::typed;

/// Figure 8 up to (c).
pub(super) const TO_C: &str = "lead 1, copy 2 2, crash 1, lead 5, crash 5, restart 1, lead 1, copy 3 2";
const AT_C: &str = "124/12/12/1/13";

pub(super) fn opened(msg: impl Into<Msg>) -> PageSession {
    let mut session = session();
    session.update(msg);
    session
}

/// Makes moves without waiting between them. Servers count from 1, as in the paper.
pub(super) fn make(session: &mut PageSession, moves: &str) {
    for words in moves.split(", ") {
        let words: Vec<&str> = words.split(' ').collect();
        let number = |at: usize| words[at].parse::<u32>().expect("a number");
        let node = number(1) - 1;
        session.update(match words[0] {
            "lead" => Msg::MenuKey { key: 'L', focused: Some(node) },
            "crash" => ClusterMsg::Crash(node).into(),
            "restart" => ClusterMsg::Restart(node).into(),
            _ => ByHandMsg::Make(Move::Copy { to: NodeId(node), up_to: Index(number(2).into()) }).into(),
        });
    }
    wait(session);
}

pub(super) fn wait(session: &mut PageSession) {
    play_until(session, "the end of the move", |session| !session.player.is_playing());
}

pub(super) fn after(session: &mut PageSession, msg: impl Into<Msg>) -> String {
    session.update(msg);
    wait(session);
    logs(session)
}

pub(super) fn logs(session: &PageSession) -> String {
    let log =
        |it: &Machine| log_of(it).iter_from(Index(1)).map(|entry| entry.term.to_string()).collect::<String>();
    session.world().machines().iter().map(log).collect::<Vec<_>>().join("/")
}

pub(super) fn caption(session: &PageSession) -> String {
    session.names().in_text(&by_hand_view(session).caption)
}

pub(super) fn at_c() -> PageSession {
    let mut session = opened(ByHandMsg::Begin);
    make(&mut session, TO_C);
    session
}

#[test]
fn the_caption_says_who_threatens_an_entry_and_who_refuses_a_vote() {
    let mut session = at_c();
    assert_eq!(
        caption(&session),
        "Entry 2 of term 2 is on 3 of 5 voters. S5 could still replace it once it is back."
    );
    make(&mut session, "lead 4");
    assert!(
        caption(&session)
            .ends_with("S1, S2 and S3 refuse, because their logs are more up-to-date. S5 is down.")
    );
    assert_eq!((logs(&session).as_str(), session.run().moves().len()), (AT_C, 8));
    make(&mut session, "copy 2 3, copy 3 3");
    assert_eq!(caption(&session), "Entry 3 of term 4 is on 3 of 5 voters. It is committed.");
}

#[test]
fn undo_redo_and_a_reload_go_by_whole_moves() {
    let mut session = at_c();
    assert_eq!(after(&mut session, BranchMsg::Undo), "124/12/1/1/13");
    assert_eq!(after(&mut session, BranchMsg::Undo), "12/12/1/1/13");
    let mut reloaded = session.reloaded();
    assert_eq!(after(&mut reloaded, BranchMsg::Redo), "124/12/1/1/13");
    assert_eq!(after(&mut reloaded, BranchMsg::Redo), AT_C);
    reloaded.update(ByHandMsg::LetItRun);
    play_until(&mut reloaded, "equal logs", |it| logs(it) == "124/124/124/124/13");
    assert_eq!(after(&mut reloaded, BranchMsg::Undo), AT_C);
    assert!(by_hand_view(&reloaded).waits);
}

#[test]
fn a_link_goes_by_moves_and_a_new_move_replaces_the_later_ones() {
    let mut teacher = at_c();
    teacher.update(ShareMsg::Refresh);
    let mut student = opened(Msg::OpenLink(teacher.share.fragment.clone()));
    assert_eq!((student.mode(), by_hand_view(&student)), (PageMode::Play, by_hand_view(&teacher)));
    let [up, down] = [Direction::Previous, Direction::Next].map(PlaybackMsg::StepKeyMoment);
    assert_eq!(after(&mut student, down.clone()), AT_C);
    assert_eq!(after(&mut student, up), "124/12/1/1/13");
    assert_eq!(after(&mut student, ByHandMsg::GoTo(0)), "1/1/1/1/1");
    assert_eq!(after(&mut student, down.clone()), "12/1/1/1/1");
    make(&mut student, "copy 4 2");
    assert_eq!(after(&mut student, down.clone()), "12/1/1/12/1");
    student.update(BranchMsg::Undo);
    assert_eq!(after(&mut student, down), "12/12/1/1/1");
}

/// The link of a lecture on an old leader in a minority. Teachers keep such links, so this one must never be renewed.
const OLD_LEADER: &str = "\
    #s=1.qLtBzSPOBQpCeSBoYQPfCgm-BQbigJwHFRjigJ0sIGNoYW5nZWQB-wQBFA4uIFlvdXIgAT4EczoD5QUQLTAgPSBTMSwFDQI\
    xAQ0CMgcNAjIBDQIzBw0CMwENAjQHDQI0AQ0CNSH9BAI0AcUCgwH8BAPFBxn9BAcVKf4EAjEZ_QQCMVv8BAYxLDFf-wQKMSwwLjE\
    V_QQZpAQOaW5pdGlhbAm1EwQtMAN7BG9nAXQCXQWuFAYiOjEBmgEFzQkxHgIyMx4CMzMeAjQlHgJ9H8YFCDAuMDABjQYtlwwEMCI\
    P1hURLzGMEg3qEAI0Jz4n0xANLQIzDy1d0AxfRQHeEHtFAccWe0UCNEFFO8ECAjQPLReqEQOvCgWpEQZjaXQBtBUJrBEIT3NsbxO\
    MAQGaAQZvbmMHqgwnXzuMAQI2O-cEAjIpL13nBBltM5oBAjkRawZlbGEBjQIpbBGyAwGuBBX3Aw3bFgJiBekIAjApZ0PSAQI3Jz4\
    97AICMYMB0wEBhQUz0wEVaFvUARM_O9UBBDExES8ZzwUBugEd-BYBwgE_yQUVWz-KARGGBwOzFSseP00RxwZtrQMB3QEzrQMXaVu\
    uAxVAJ9gBE_ERBjE2MTPuEQosIm1vbQvGEwmiDAosInRpdAOcIgfjEQHDEQXmFgJoA6gBBHMgA2MeIHlvdSBzYXkgc28ifV19";

#[test]
fn a_stored_link_keeps_its_moves_and_names() {
    let mut session = opened(Msg::OpenLink(OLD_LEADER.to_owned()));
    assert_eq!(
        session.names().in_text(&by_hand_view(&session).moves.join(", ")),
        "Start, S1 leads, cut, S1 adds, S3 leads, copy to S4, copy to S5, S1 adds, heal, copy to S1"
    );
    assert_eq!(after(&mut session, ByHandMsg::GoTo(8)), "1222/1/13/13/13");
    assert_eq!(after(&mut session, PlaybackMsg::StepKeyMoment(Direction::Next)), "13/1/13/13/13");
}

#[test]
fn the_caption_and_the_inspector_say_who_must_come_back_before_an_entry_can_be_lost() {
    let mut session = opened(ByHandMsg::Begin);
    make(&mut session, "lead 1, crash 3, crash 4, crash 5, copy 2 2");
    let threat = "S5 could still replace it once enough servers are back.";
    assert!(caption(&session).ends_with(threat), "{}", caption(&session));
    let answers =
        crate::panels::inspector::answers(&session, Selection::Entry { node: 0, index: 2 }).concat();
    assert!(session.names().in_text(&answers).contains(threat), "{answers}");
}

#[test]
fn a_screen_reader_hears_the_moves_and_not_the_commands_that_steer_them() {
    let mut session = opened(ByHandMsg::Begin);
    session.hear();
    let mut heard = Vec::new();
    for next in ["lead 1", "copy 2 2", "crash 1"] {
        make(&mut session, next);
        heard.extend(session.hear());
    }
    session.update(ClusterMsg::Cut { from: 1, to: 2 });
    wait(&mut session);
    heard.extend(session.hear());
    let heard = session.names().in_text(&heard.join(" "));
    assert_eq!(
        heard,
        "S1 becomes the leader of term 2 with a majority. \
         The leader, S1, has crashed, so its heartbeats stop. The link from S2 to S3 breaks. Nobody is told."
    );
}

#[test]
fn messages_and_tags_have_the_typed_names_and_scripts_keep_the_ids() {
    let mut session = opened(ByHandMsg::Begin);
    make(&mut session, "lead 1");
    session.update(ByHandMsg::LetItRun);
    let get = Op::Get { key: "node-1".into() };
    session.update(ClusterMsg::Request { op: get, to: Some(2), once: false });
    let mut shown = std::collections::BTreeSet::new();
    for _ in 0..100 {
        session.update(PlaybackMsg::RunTo { at_us: session.world().now().0 + 2_000 });
        session.arrange(0.0, &|| Movement::Jump);
        for flight in session.world().flights() {
            let card = message_view(&session, flight.id).expect("it is in flight");
            let style =
                session.player.stage.message_style(session.run(), flight.id).expect("it is in flight");
            assert_eq!([style.from, style.to], [flight.from.to_string(), flight.to.to_string()]);
            shown.extend([format!("{} → {}", card.from, card.to), card.words, style.label]);
        }
        session.arrange(0.0, &|| crate::session::Movement::Jump);
        let drawing = drawing(&scene(&session), &[]);
        for picture in drawing.background.into_iter().chain(drawing.badges) {
            let words = |figure| if let Figure::Text { words, .. } = figure { Some(words) } else { None };
            shown.insert(session.names().in_text(&picture.sentence));
            shown.extend(picture.figures.into_iter().filter_map(words));
        }
    }
    for words in ["S3 → S1", "heartbeat from S1 to S3", "waits for S3", "get node-1"] {
        assert!(shown.contains(words), "{words} in {shown:#?}");
    }
    assert!(
        shown.iter().any(|words| words.starts_with("S1 has enough")),
        "a screen reader hears the name: {shown:#?}"
    );
    shown.retain(|words| {
        ["get node-1", "“node-1”", "node-1?"]
            .iter()
            .fold(words.clone(), |rest, key| rest.replace(key, ""))
            .contains("node-")
    });
    assert_eq!(shown, [].into());
}

#[test]
fn undo_after_a_refusal_takes_back_only_the_refusal() {
    let mut session = at_c();
    let before = by_hand_view(&session);
    make(&mut session, "lead 4");
    session.update(BranchMsg::Undo);
    assert_eq!(by_hand_view(&session), before);
    assert_eq!(after(&mut session, BranchMsg::Undo), "124/12/1/1/13");
}

/// Opens the task of a teacher who has gone on from (c), and has made S5 the leader.
fn at_task() -> PageSession {
    at_task_of(lesson_of_task())
}

fn lesson_of_task() -> String {
    let mut teacher = opened(Msg::OpenLink("#s=paper_figure8_e&t=118000".to_owned()));
    make(&mut teacher, "crash 1, restart 5, lead 5");
    let offered = lesson_suggestions(teacher.run());
    assert_eq!(offered.steps, ["node-0 crashes", "node-4 restarts", "node-4 leads"]);
    let goal = offered.goals.into_iter().find(|it| it.name == "node-4 leads").expect("a goal").json;
    let (text, mistakes) = lesson_draft(teacher.run(), &LessonForm { goal, ..LessonForm::sample() });
    assert_eq!(mistakes, [""; 0]);
    text
}

/// Opens the file of a lesson at its task.
pub(super) fn at_task_of(text: String) -> PageSession {
    let mut student = opened(Msg::OpenFile { name: "lesson.json".to_owned(), text });
    let pages = &student.course.open().expect("a lesson").attempt.pages;
    student.update(CourseMsg::GoTo(pages.iter().position(|it| *it == Page::Task(0)).expect("a task")));
    student
}

pub(super) fn is_solved(student: &PageSession) -> bool {
    student.course.open().is_some_and(|open| open.progress().solved == [0])
}

#[test]
fn a_student_solves_a_task_by_moves_if_the_teacher_did() {
    let mut student = at_task();
    make(&mut student, "lead 4");
    assert!(student.player.notices.refusal().is_some_and(|why| why.contains("S1, S2 and S3 refuse")));
    make(&mut student, "restart 5, copy 4 2");
    let mut reloaded = student.reloaded();
    assert_eq!(after(&mut reloaded, BranchMsg::Undo), AT_C);
    assert!(!is_solved(&reloaded));
    make(&mut reloaded, "lead 5");
    assert!(is_solved(&reloaded) && by_hand_view(&reloaded).waits);
    reloaded.update(PlaybackMsg::StepKeyMoment(Direction::Next));
    assert_eq!(reloaded.page(), Some(Page::Idea));
}

#[test]
fn a_task_without_only_moves_shows_its_solution_and_can_be_left_to_run() {
    let mut student = at_task_of(lesson_of_task().replace(r#""only_moves": true"#, r#""only_moves": false"#));
    assert_eq!(after(&mut student, CourseMsg::Show), "124/12/12/1/135");
    assert_eq!((student.run().moves().len(), is_solved(&student)), (3, false));
    assert_eq!(after(&mut student, CourseMsg::StartOver), AT_C);
    student.update(CourseMsg::Proceed);
    play_until(&mut student, "equal logs", |it| logs(it) == "124/124/124/124/13");
}

#[test]
fn a_refusal_names_let_it_run_only_in_a_task_that_has_that_button() {
    for (only_moves, words) in [
        (true, "You cannot do that in this task."),
        (false, "You cannot do that by hand. Press “Let it run” first."),
    ] {
        let field = format!(r#""only_moves": {only_moves}"#);
        let mut student = at_task_of(lesson_of_task().replace(r#""only_moves": true"#, &field));
        student.update(ClusterMsg::Pause(1));
        assert_eq!(student.refused_move().as_deref(), Some(words));
    }
}

#[test]
fn the_moves_of_figure_8_give_the_steps_of_the_library() {
    let mut session = at_c();
    make(&mut session, "crash 1, restart 5, lead 5, copy 2 2, copy 3 2, copy 4 2, restart 1, copy 1 2");
    let library = opened(Msg::OpenLink("#s=paper_figure8_d".to_owned()));
    assert_eq!(session.run().moves(), library.run().moves());
}

#[test]
fn the_same_moves_break_raft_without_the_rule_of_figure_8() {
    let mut session = opened(ByHandMsg::Begin);
    let mut settings = session.settings.typed.clone();
    settings.without.push("commit-only-current-term".to_owned());
    session.update(Msg::ApplySettings(settings));
    make(&mut session, &format!("{TO_C}, copy 4 2, crash 1, restart 5, lead 5"));
    assert!(!session.run().present().checks().violations().is_empty());
}

#[test]
fn a_typed_leader_is_in_office_and_waits() {
    let mut session = typed("S1: 1 3 (leader, term 3)\nS2: 1\nS3: 1 2 2");
    assert_eq!((logs(&session).as_str(), session.player.is_playing()), ("13/1/122", false));
    assert!(caption(&session).starts_with("S1 leads term 3."));
    session.update(ByHandMsg::LetItRun);
    play_until(&mut session, "equal logs", |it| logs(it) == "13/13/13");

    let session = typed("12/12/12/1/1 (leader, term 3)");
    assert_eq!((logs(&session).as_str(), session.world().leader()), ("12/12/12/1/13", Some(NodeId(4))));
    assert_matches!(risk(session.world(), NodeId(0), EntryId::new(2, 2)), Risk::Rival(_));
}

#[test]
fn a_server_shows_only_a_value_that_an_entry_shows() {
    let values = |session: &PageSession| -> Vec<String> {
        scene(session).faces.into_iter().filter_map(|it| Some(it.value?.words)).collect()
    };
    let mut session = typed("1/1/1");
    make(&mut session, "lead 1, copy 2 2");
    after(&mut session, ByHandMsg::Make(Move::Append { leader: NodeId(0), op: None }));
    assert_eq!(values(&session), [""; 0]);
    make(&mut session, "copy 2 3");
    assert_eq!(values(&session), ["3"]);
    assert_eq!(values(&opened(Msg::OpenLink("#logs=1/1/1&t=1000000".to_owned()))), [""; 0]);
}

#[test]
fn nobody_wins_the_term_of_a_crashed_leader_again() {
    let mut session = typed(EXAMPLES[0].1);
    make(&mut session, "lead 2");
    assert!(caption(&session).starts_with("(a) wins term 9"), "{}", caption(&session));
}

#[test]
fn the_dialog_says_beforehand_how_the_run_differs_from_the_text() {
    let note = |text| typed_view(text).expect(text).start;
    assert!(note("1 (leader, term 2)/1/1").contains("S1 begins term 2 with an empty entry"));
    assert!(note("2 (leader, term 2)/2 2/2").contains("all servers begin as followers"));
    assert_eq!(note("1 2 (leader)/1/1"), "");
}

#[test]
fn a_capital_letter_stays_a_name_and_a_button_adds_it_to_the_id() {
    let lecture = typed("A: 1\nB: 1\n(c) 1");
    let linked = opened(Msg::OpenLink("#logs=A=1/B=1/c=1&t=1000".to_owned()));
    for (session, button) in
        [(lecture, "A, follower, term 1"), (linked, "node-0, follower, term 1, shown as A")]
    {
        assert_eq!(session.names().in_text("node-0 node-1 node-2"), "A B (c)");
        assert_eq!(session.stage().nodes[0].button_name(&session.names().node(0)), button);
    }
}

#[test]
fn a_typed_name_is_never_taken_for_the_id_of_another_server() {
    let names = typed("Node 1: 1\nNode 2: 1").names();
    assert_eq!(
        names.in_text(&names.in_text("node-0 asks node-1 for “node-0”")),
        "Node 1 asks Node 2 for “node-0”"
    );
}

#[test]
fn the_figures_of_the_library_have_the_logs_of_the_paper() {
    let figure_7 = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";
    let to_c = ["1/1/1/1/1", "12/12/1/1/1", "12/12/1/1/13", AT_C];
    for (stem, first, last) in [
        ("paper_figure7", &[figure_7][..], ["11144556668"; 7].join("/").as_str()),
        ("paper_figure8_d", &to_c, "13/13/13/13/135"),
        ("paper_figure8_e", &to_c, "124/124/124/1/13"),
    ] {
        let mut session = opened(Msg::OpenLink(format!("#s={stem}")));
        let mut seen = vec![logs(&session)];
        for _ in 0..session.run().moves().len() {
            let logs = after(&mut session, PlaybackMsg::StepKeyMoment(Direction::Next));
            seen.extend(
                session.run().scenario.key_moments.iter().any(|it| it.at == session.now()).then_some(logs),
            );
        }
        assert_eq!(seen, [first, &[last]].concat());
    }
}

#[test]
fn a_move_that_breaks_a_guarantee_plays_to_its_end() {
    let mut session = at_c();
    session.update(ByHandMsg::SwitchRule("commit-only-current-term"));
    let (_, ask) = by_hand_view(&session).offer.expect("it stands at (c)");
    after(&mut session, ByHandMsg::Make(ask));
    make(&mut session, "crash 1, restart 5, lead 5");
    let checks = checks_view(&session);
    assert!(checks.violations > 0 && checks.is_explained);
    assert!(by_hand_view(&session).waits);
    assert_eq!(session.notice().title, "");
}
