//! The logs of exam questions are read as their writers mean them, or refused at the line that is in doubt.

use super::*;

#[test]
fn a_fixed_form_adds_no_server_that_may_have_a_log_already() {
    check(include_str!("exams/names.txt"));
}

#[test]
fn a_number_that_may_be_a_name_or_a_whole_log_is_not_taken_for_entries() {
    check(include_str!("exams/numbers.txt"));
}

#[test]
fn last_entries_are_not_taken_for_whole_logs() {
    check(include_str!("exams/ends.txt"));
}

#[test]
fn a_pair_in_parentheses_is_refused_like_one_in_angle_brackets() {
    assert_eq!(TypedLogs::read("S1: (4,6)\nS2: (3,8)"), TypedLogs::read("S1: <4,6>\nS2: <3,8>"));
}

#[test]
fn the_other_reading_keeps_the_commands_and_the_indexes_that_both_share() {
    for (text, other) in [
        ("3 servers\nS1: 1:x=3\nS2: 1:x=4", "S1: 1:x=3\nS2: 1:x=4\nS3: empty\n"),
        ("2 servers\nindex 7 8\nS1: 1 1", "index 7 8\nS1: 1 1\nS2: empty\n"),
        ("S1: (1,2) (2,3)\nS2: (1,2)", "S1: 1 2\nS2: 1\n"),
    ] {
        assert_eq!(TypedLogs::read(text).expect(text).ambiguities[0].other_text, other);
    }
}

#[test]
fn an_edited_text_keeps_its_commands_and_its_indexes() {
    let pasted = include_str!("pasted.txt").split("\n=== ").skip(1).filter_map(|case| case.split_once('\n'));
    let others = [
        "S1: [T1: SET a 1] [T1: DEL b]\nS2: [T1: SET a 1] [T1: DEL c]",
        "S1: 1:k=a_value_that_is_very_long_1\nS2: 1:k=a_value_that_is_very_long_2",
        "Server | 1 | 2\nS1 | 1 | 2\nValue | 5 | 7\nS2 | 1 | 2\nValue | 5 | 8",
        "index 10 11\nS1: 3:x=1\nS2: 3:x=1 4:y=2",
    ];
    for text in pasted.map(|(_, text)| text).chain(others) {
        let Ok(before) = TypedLogs::read(text) else { continue };
        let mut edited = before.logs.clone();
        edited.servers[0].is_down = true;
        // An entry without a command may follow those with one.
        edited.servers[0].log.push(TERM_MAX);
        let written = before.text_for(&edited);
        let after = TypedLogs::read(&written).unwrap_or_else(|error| panic!("{written}{error}"));
        assert_eq!(after.logs, edited, "{written}");
        assert_eq!(after.first_index.unwrap_or(1), before.first_index.unwrap_or(1), "{written}");
        assert_eq!(after.conflict.is_some(), before.conflict.is_some(), "{written}");
        assert_eq!(after.commands.len(), before.commands.len(), "{written}");
        for (entry, command) in &before.commands {
            // A command that is only a number gets a word before it.
            let is_kept = after.commands[entry].contains(command.trim_matches(['(', ')']));
            assert!(is_kept, "{command} in {written}");
        }
    }
}

fn check(file: &str) {
    let cases: Vec<&str> = file.split("\n=== ").skip(1).collect();
    assert!(cases.len() > 5);
    let mut wrong = String::new();
    for case in cases {
        let (expected, text) = case.split_once('\n').expect("a text follows its result");
        let result = match TypedLogs::read(text) {
            Ok(reading) => reading.logs.to_link(),
            Err(error) => format!("Line {}", error.line),
        };
        if result != expected {
            wrong += &format!("{case}gives {result}\n\n");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}
