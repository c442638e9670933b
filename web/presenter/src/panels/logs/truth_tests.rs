//! Every mark in the logs agrees with the trace, and the lessons show their key moments.

use mini_raft_course::attempt::{Page, pages};
use mini_raft_protocol::{EntryId, NodeId};
use mini_raft_sim::cluster::EventKind;

use super::notes::{LogNote, remark};
use super::subject::{are_disks_the_subject, are_logs_the_subject};
use super::view::log_view;
use crate::analysis::logs::LogNews;
use crate::analysis::poll::{Choice, poll};
use crate::graphics::entry::Mark;
use crate::msg::CourseMsg;
use crate::test_support::opened;
use crate::test_support::random_runs::witness::{Witness, is_newer};
use crate::test_support::random_runs::{FRAMES, RandomRun, Verdicts, seeds};
use crate::text::vote;

#[test]
fn each_mark_in_the_logs_is_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let mut run = RandomRun::new(seed);
        for frame in 0..FRAMES {
            run.frame();
            if frame % 7 == 0 {
                judge(&run, &mut verdicts);
            }
        }
    }
    verdicts.assert_true_and_reached(&[
        ("Mark", "Open Committed"),
        ("Unsynced", "true false"),
        ("Vote", "Open For HasNewerLog"),
        ("Below", "Plain Removed"),
        ("News", "Refused Matched Replaced Voted Installed LostDisk"),
    ]);
}

fn judge(run: &RandomRun, verdicts: &mut Verdicts) {
    let (session, witness) = (&run.session, &run.witness);
    let view = log_view(session, 8);
    let news = session.analysis().log_news();
    let poll = poll(session.world(), |node| news[node.0 as usize].as_ref());
    for ((row, note), news) in view.rows.iter().zip(&view.notes).zip(&news) {
        let (node, server) = (NodeId(row.node), witness.server(NodeId(row.node)));
        for cell in &row.cells {
            let (id, entry) = (EntryId::new(cell.term, cell.index), row.reach.draw(cell));
            let is_filled = entry.mark == Mark::Committed;
            let is_true = (!is_filled || witness.is_committed(id))
                && (server.is_down || is_filled == (id.index <= server.commit));
            verdicts.judge(run, "Mark", &entry.mark, is_true);
            if witness.runs(node) {
                verdicts.judge(
                    run,
                    "Unsynced",
                    &entry.is_unsynced,
                    entry.is_unsynced != witness.holds(server.synced, id),
                );
            }
        }
        for other in note.below.iter().filter(|other| other.entry.term > 0) {
            let is_held = witness.holds(server.last, EntryId::new(other.entry.term, *other.indexes.start()));
            verdicts.judge(run, "Below", &other.entry.mark, is_held == (other.agrees == Some(true)));
        }
        if let Some(news) = news {
            verdicts.judge(run, "News", news, has_happened(news, note, node, witness));
        }
        if let Some(votes) = view.beside.first().filter(|_| !server.is_down) {
            let choice = poll.choices[row.node as usize];
            assert_eq!(votes.cells[row.node as usize].words, vote::choice(choice, &session.names()));
            let in_this_term =
                server.voted_for.filter(|_| votes.title == format!("vote in t{}", server.term));
            let is_true = match choice {
                Choice::For(candidate) => in_this_term == Some(candidate),
                Choice::Earlier(candidate, term) => {
                    (server.voted_for, server.term) == (Some(candidate), term)
                }
                Choice::Open => in_this_term.is_none(),
                Choice::WouldVote(candidate) => {
                    let requests = witness.vote_requests(node, poll.term);
                    in_this_term.is_none()
                        && requests
                            .iter()
                            .any(|(from, last)| *from == candidate && !is_newer(server.last, *last))
                }
                Choice::HasNewerLog => {
                    let requests = witness.vote_requests(node, poll.term);
                    in_this_term.is_none() && requests.iter().any(|(_, last)| is_newer(server.last, *last))
                }
            };
            verdicts.judge(run, "Vote", &choice, is_true);
        }
    }
}

fn has_happened(news: &LogNews, note: &LogNote, node: NodeId, witness: &Witness) -> bool {
    let server = witness.server(node);
    let leads = |leader| witness.leaders.get(&server.term) == Some(&leader);
    let mut own =
        witness.events.iter().rev().filter(|event| event.node == Some(node)).map(|event| &event.kind);
    match *news {
        LogNews::Refused { leader, .. } | LogNews::Matched { leader, .. } => leads(leader),
        LogNews::Replaced { leader, first, .. } => {
            let mut struck =
                note.below.iter().filter(|it| it.entry.mark == Mark::Removed && it.entry.term > 0);
            leads(leader)
                && own.any(|kind| matches!(kind, EventKind::Truncate { from } if *from == first.index))
                && struck.all(|it| witness.holds(EntryId::new(it.entry.term, *it.indexes.start()), first))
        }
        LogNews::Voted { candidate, term, ours, theirs, is_granted, .. } => {
            ours == server.last
                && witness.vote_requests(node, term).contains(&(candidate, theirs))
                && is_granted != is_newer(ours, theirs)
        }
        LogNews::Installed(last) => own.any(
            |kind| matches!(kind, EventKind::Snapshot { last_included, .. } if last_included.index == last),
        ),
        LogNews::Skipped(last) => last <= server.commit,
        LogNews::CommittedLate { entry, successor } => {
            entry.index <= server.commit && witness.server(successor).term > server.term
        }
        LogNews::Uncounted { entry, .. } => server.commit < entry.index && entry.term < server.term,
        LogNews::Rival { entry, .. } => server.last.term > entry.term && !witness.holds(server.last, entry),
        LogNews::UnsyncedVote(candidate) => server.vote_on_disk != Some((candidate, server.term)),
        LogNews::LostDisk => server.was_ever_wiped,
        // These runs keep all rules.
        LogNews::Lacks { .. } | LogNews::Mismatched(_) => false,
    }
}

fn notes_at_answer(lesson: u32) -> Vec<LogNote> {
    let mut session = opened(&format!("#lesson={lesson}"));
    let pages = pages(&session.course.open().expect("it is open").attempt.lesson);
    session.update(CourseMsg::GoTo(pages.iter().position(|page| *page == Page::Answer).expect("it has one")));
    log_view(&session, 40).notes
}

#[test]
fn the_key_moments_of_the_lessons_are_in_the_logs() {
    for (lesson, node, sentence) in [
        (5, 0, "took the entries of node-2 instead. It has removed entry 3."),
        (7, 2, "took the entries of node-4"),
        (8, 0, "committed city = Oslo, after node-1 was elected"),
        (9, 4, "lost its disk"),
        (14, 4, "skips this snapshot"),
        (15, 4, "lacks the entry that node-0 committed"),
    ] {
        let note = &notes_at_answer(lesson)[node];
        assert!(note.sentence.contains(sentence), "{lesson}: {note:?}");
    }
}

#[test]
fn a_refused_vote_is_shown_after_the_election_and_not_beside_the_possible_winners() {
    assert!(notes_at_answer(6).iter().all(|note| note.sentence.is_empty()));
    let note = &log_view(&opened("#lesson=6.4"), 40).notes[2];
    assert!(note.sentence.contains("refused node-6: its own log was more up-to-date"), "{note:?}");
}

#[test]
fn each_voter_shows_its_answer_and_the_reason_is_told_once() {
    let view = log_view(&opened("#lesson=6.4"), 40);
    let votes = view.beside.first().expect("the election is open");
    let cells: Vec<String> = votes.cells.iter().map(|cell| cell.text()).collect();
    assert_eq!(
        cells.join(", "),
        "–, t6 > t3: no, t4 > t3: no, t6 > t3: no, t7 > t3: no, t4 > t3: no, node-6"
    );
    assert_eq!(view.remark, "", "the note has the rule");
    assert_eq!(
        remark(&view.notes, &[]),
        "node-1 refused node-6: its own log was more up-to-date. The same at node-2, node-3, node-4 and node-5."
    );
}

#[test]
fn votes_are_shown_during_an_election_and_in_lessons_without_logs() {
    let title = |link| log_view(&opened(link), 40).beside.pop().map(|it| it.title);
    assert_eq!(title("#lesson=0"), None, "elections are still unknown");
    assert_eq!(title("#lesson=1").as_deref(), Some("voted for"));
    assert!(title("#lesson=4.4").is_some_and(|it| it.starts_with("vote in term ")));
    assert_eq!(title("#s=default&t=900000"), None, "the election is long over");
}

#[test]
fn an_entry_that_the_leader_has_compacted_is_not_drawn_as_its_own() {
    assert_eq!(log_view(&opened("#lesson=14.3"), 40).notes[4].sentence, "");
}

#[test]
fn a_broken_guarantee_marks_both_entries_and_no_repair() {
    let notes = notes_at_answer(15);
    assert_eq!(notes.iter().map(|note| note.wrong).collect::<Vec<_>>(), [Some(2), None, None, None, Some(2)]);
    assert_eq!(remark(&notes, &[]), "node-4 lacks the entry that node-0 committed.");
    assert!(notes[2].below.is_empty() && notes[2].sentence.contains("removed entry 2"), "{notes:?}");
}

#[test]
fn a_skipped_repeat_gets_a_word() {
    assert_eq!(log_view(&opened("#lesson=12.4"), 40).notes[3].skipped, [5]);
}

#[test]
fn an_old_entry_on_a_majority_shows_its_rival_but_not_before_the_question() {
    let words = |link| log_view(&opened(link), 40).notes[4].words.clone();
    assert!(words("#lesson=7.4").contains("could still replace city = Oslo"));
    assert_eq!(words("#lesson=7.1"), "");
}

#[test]
fn logs_are_the_subject_if_the_question_or_the_run_is_about_them() {
    for link in
        ["#lesson=5", "#lesson=6.2", "#lesson=15.3", "#practice=17", "#s=replicate_figure7_logs_converge"]
    {
        assert!(are_logs_the_subject(&opened(link)), "{link}");
    }
    for link in ["#lesson=1", "#lesson=14", "#lesson=5.5", "#s=default"] {
        assert!(!are_logs_the_subject(&opened(link)), "{link}");
    }
}

#[test]
fn equal_repairs_are_drawn_at_each_log_and_told_once() {
    let view = log_view(&opened("#s=replicate_figure7_logs_converge&t=375000"), 40);
    let has_removed = |note: &&LogNote| note.below.iter().any(|it| it.entry.mark == Mark::Removed);
    assert_eq!(view.notes.iter().filter(has_removed).count(), 4);
    assert_eq!(
        super::notes::remark(&view.notes, &[]),
        "node-3 took the entries of node-0 instead. The same at node-4, node-5 and node-6."
    );
}

#[test]
fn logs_recede_if_they_differ_and_the_card_names_another_server() {
    let mut session = opened("#lesson=5");
    assert!(log_view(&session, 40).receding.is_empty(), "all logs are the same");
    session.update(CourseMsg::GoTo(1));
    assert_eq!(log_view(&session, 40).receding, [1, 2, 3, 4]);
}

#[test]
fn disks_are_the_subject_only_if_the_run_is_about_them() {
    assert!(are_disks_the_subject(&opened("#break=ack-after-sync")));
    assert!(!are_disks_the_subject(&opened("#lesson=5")));
}
