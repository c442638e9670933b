//! Sentences decide nothing. Only rows, their remarks and four fixed forms do, and all other lines are named as unused.

use super::*;

const LOGS: &str = "S1: 2 4\nS2: 2 4\nS3: 2";

/// Lines that look as if they gave a state, a size or a log.
const SENTENCES: &[&str] = &[
    // Stories
    "Term 1: S3 is the leader.",
    "S3 is the leader in term 1. Some elections later, they hold:",
    "In term 1, S3 is the leader",
    "S2 fails. S2 comes back.",
    "Server 2 crashes. Who can win?",
    "S2 crashed",
    "S2: crashed",
    "S2 (leader)",
    "Leader: S2",
    "The leader is S2",
    "Term 1: S3 has 1 1",
    "At first, S3 has 1 1",
    "S1 then appends 5.",
    "S4 joins later.",
    "S4 joins later:",
    "S4 has crashed:",
    "Entries 2, 3, 4 were lost.",
    "Empty logs vote for anybody.",
    "Term 2 is empty",
    "Suppose S4 has log: 1 2",
    "3 seconds later S4 has log: 1 2",
    "[Hint] suppose S4 has 1 2",
    // Sizes
    "Most clusters have seven servers.",
    "What is safe in this cluster of 7 servers?",
    "A 7-node cluster",
    "7 servers take part",
    "Hint: 2 servers may fail",
    "n = 7",
    "2 servers",
    // Labels
    "matchIndex: S2 = 2, S3 = 1",
    "nextIndex: S4 = 2; S5 = 1",
    "Acks: S4: 2",
    "matchIndex: 2, 2, 1",
    "{matchIndex: {S4: 2, S5: 1}}",
    "Answer: 2 4",
    "Problem 2, part 3",
    // A fixed form with something else on its line
    "S2 is down?",
    "S2 is down. S3 is down.",
    "S2 is down (at first)",
    "S2 is not down",
    "S2 is the leader in term 5",
    "S2 is the leader of S3",
    "Suppose S2 is down",
    "All but S2 are down",
    "Server 4 and 5 are down.",
    "2 is down",
    "Nobody is down",
    "- S2 is down",
    "# S2 is down",
    "1. S2 is down",
    "a) S2 is the leader",
    "Q1: S2 is in term 9",
    // Items of a question
    "a) Suppose S2 fails. Who wins?",
    "b) [3 points] S2 fails.",
    "2. 3 servers fail",
    "Is 2 4 4 possible?",
    "Is entry 2, 3 or 4 committed?",
    "Which of the entries 2, 3, 4 are safe?",
    "None of them",
    "Can S4 have log: 1 2?",
    "S4 has 1 2?",
    "S4 down?",
];

#[test]
fn a_sentence_changes_nothing_and_its_line_is_named() {
    let mut wrong = Vec::new();
    for sentence in SENTENCES {
        let above = format!("{sentence}\n{LOGS}");
        let between = LOGS.replacen('\n', &format!("\n{sentence}\n"), 1);
        let below = format!("{LOGS}\n{sentence}");
        for (text, line) in [(above, 1), (between, 2), (below, 4)] {
            let result = TypedLogs::read(&text).map(|reading| (reading.logs, reading.unused_lines));
            if result != Ok((read(LOGS), vec![line])) {
                wrong.push(format!("{text:?}: {:?}", result.map(|(logs, lines)| (logs.to_link(), lines))));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn answers_to_choose_from_are_not_servers() {
    for answers in ["a) 2 4 4\nb) none", "(a)\n2 4 4", "1. 2 4\n2. 2", "A. S4 has 2\nB. S5 has 2"] {
        let reading = TypedLogs::read(&format!("{LOGS}\n{answers}")).expect(answers);
        assert_eq!((reading.logs, reading.unused_lines), (read(LOGS), vec![4, 5]), "{answers}");
    }
}

#[test]
fn the_rest_of_a_row_gives_no_other_server_a_log_or_a_state() {
    for rest in
        ["; matchIndex: S4 = 2; S5 = 1", ". S1 is down", ". Leader?", ". Crashes. Returns.", " (S1 is down)"]
    {
        let reading = TypedLogs::read(&format!("{LOGS}{rest}")).expect(rest);
        assert_eq!(reading.logs, read(LOGS), "{rest}");
        assert!(reading.unused_lines.is_empty() && reading.skipped[0].line == 3, "{rest}");
    }
    let refused = TypedLogs::read(&format!("{LOGS}, matchIndex: S4 = 2, S5 = 1"));
    assert_eq!(refused.map_err(|error| error.line), Err(3));
}

#[test]
fn a_sentence_is_not_a_log_among_logs_without_names() {
    for sentence in ["2, 3 and 4 crash.", "None.", "Entries 2, 4 survive."] {
        let reading = TypedLogs::read(&format!("2 4\n2 4\n2\n{sentence}")).expect(sentence);
        assert_eq!((reading.logs, reading.unused_lines), (read(LOGS), vec![4]), "{sentence}");
    }
}

#[test]
fn words_around_a_name_and_a_full_stop_leave_a_row_a_row() {
    for row in [
        "Machine S3: 2",
        "INFO S3: [2]",
        "[INFO] S3: 2 (is up)",
        "S3 has 2, can it win?",
        "INFO S3 log=[2]",
        "Log for S3: 2",
        "S3 has the log:\n2",
        "Follower: 2.",
    ] {
        assert_eq!(read(&format!("S1: 2 4\nS2: 2 4\n{row}")), read(LOGS), "{row}");
    }
    assert_eq!(read("S1: 2; term 3; down.").to_link(), "2,term3,down");
    assert_eq!(read(&format!("1 2 3 index of entry\n{LOGS}")), read(LOGS));
}

#[test]
fn a_fixed_form_counts_above_and_below_the_logs() {
    for (form, link) in [
        ("S2 is down", "2,4/2,4,down/2"),
        ("Server 2 is down.", "2,4/2,4,down/2"),
        ("s1 is the Leader", "2,4,leader/2,4/2"),
        ("S3 is in term 50.", "2,4/2,4/2,term50"),
        ("5 servers", "2,4/2,4/2/down/down"),
        ("3 servers", "2,4/2,4/2"),
    ] {
        for text in [format!("{form}\n{LOGS}"), format!("{LOGS}\n{form}")] {
            let reading = TypedLogs::read(&text).expect(&text);
            assert_eq!(reading.logs.to_link(), link, "{text}");
            assert_eq!(reading.skipped, [], "{text}");
        }
    }
}

#[test]
fn a_fixed_form_takes_each_kind_of_name() {
    for name in ["ann", "(c)", "C", "Leader", "Follower 2", "node-0"] {
        let logs = read(&format!("{name}: 2 2\nS7: 2\n{name} is down"));
        assert_eq!(logs, read(&format!("{name}: 2 2 (down)\nS7: 2")), "{name}");
    }
}

#[test]
fn a_remark_means_the_same_before_and_after_the_log() {
    for (remark, link) in [
        ("new leader", "2,4,leader"),
        ("the current leader", "2,4,leader"),
        ("leader of term 5", "2,4,term5,leader"),
        ("not leader", "2,4"),
        ("old leader", "2,4"),
        ("is down", "2,4,down"),
        ("leader, crashed, restarted", "2,4"),
        ("current term: 6", "2,4,term6"),
    ] {
        for name in ["S1", "Server 1", "ann", "A"] {
            let before = read(&format!("{name} ({remark}): 2 4"));
            assert_eq!(before, read(&format!("{name}: 2 4 ({remark})")), "{name} ({remark})");
            assert_eq!(before.to_link().rsplit('=').next(), Some(link), "{name} ({remark})");
        }
    }
}
