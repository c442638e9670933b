//! Each form that people write or paste is read as they mean it, or refused with its location.

use super::*;

/// Texts, and the links of their logs.
const UNDERSTOOD: &[(&str, &str)] = &[
    ("S1: 1 1 2\nS2: 1 1\nS3: 1\n(a) Can S3 win? (b) Is entry 2 committed?", "1,1,2/1,1/1"),
    ("(a) 1 1\n(b) 1\n(a) Can (b) win?\n(c) Explain why.", "a=1,1/b=1"),
    ("S1: 1 2\nS2: 1\n1. Who wins? 2. Is entry 2 safe?\n3. Name the leader.", "1,2/1"),
    ("S1: 1 2\nS2: 1\nQ1: If S1 crashes, can S2 win in term 3?", "1,2/1"),
    ("S1: 1 2, S2: 1 (a) who wins?", "1,2/1"),
    ("Question 3 (10 points)\n1 1\n1", "1,1/1"),
    ("1. 1 1 2\n2. 1 1\n3. 1 1 3", "1,1,2/1,1/1,1,3"),
    ("1) 1 2\n2) 1", "1,2/1"),
    ("(1) 1 2\n(2) 1", "1,2/1"),
    ("1. S1: 1 2\n2. S2: 1", "1,2/1"),
    ("- 1 1 2\n- 1 1", "1,1,2/1,1"),
    ("S1 - 1 1 2\nS2 -> 1 -> 1", "1,1,2/1,1"),
    ("* **S1**: `1 2`\n* **S2**: `1`", "1,2/1"),
    ("S1-S3: 1 1 2\nS4, S5: 1 1", "1,1,2/1,1,2/1,1,2/1,1/1,1"),
    ("S1–2: 1 2\nS3..S4: 1\nS5 to S6 are empty", "1,2/1,2/1/1/-/-"),
    ("node-0 - node-1: 1", "node-0=1/node-1=1"),
    ("S1: 1 1 2\nS2: same as S1\nS3: 1", "1,1,2/1,1,2/1"),
    ("S1: 1 2\nS2 = S1\nS3 has the same log as S2 and is down", "1,2/1,2/1,2,down"),
    ("A: 2\nB: 2\n(c) 2 3", "A=2/B=2/c=2,3"),
    ("(a) 1 2\n(b) same as (a)", "a=1,2/b=1,2"),
    ("S1: T1 T1 T2\nS2: T1 T1\nS3: T1", "1,1,2/1,1/1"),
    ("t12\nt1", "12/1"),
    ("S1: (1,x=3) (1,y=1) (2,x=5)", "1,1,2"),
    ("S1: (1, 1, 2)\nS2: ()", "1,1,2/-"),
    ("S1's log is 1 2. S2 has no entries.", "1,2/-"),
    ("The leader has 1 2\nfollower: 1", "leader=1,2/1"),
    ("S1 (leader, term 3): 1 2\nS2 term=2 log=[1]", "1,2,term3,leader/1,term2"),
    ("S1:\n  term: 3\n  log: [1, 2]\nS2:\n  log: [1]", "1,2,term3/1"),
    (r#"{"S1": [1, 2], "S2": []}"#, "1,2/-"),
    ("S1: 1 2\nS2: 1\ncommitIndex: 1", "1,2/1"),
];

/// Texts, and how their errors begin.
const REFUSED: &[(&str, &str)] = &[
    ("S1: 1\nS2: same as above", "Line 2, column 10: “as” is not understood"),
    ("S1: same as S2\nS2: 1", "Line 1, column 13: S2 has no log yet"),
    ("S1: 1\nS2: same as S1 plus 2", "Line 2, column 16: “plus” is not a term"),
    ("S1: 1\nS2: unknown", "Line 2, column 5: “unknown” is not understood"),
    ("S1: 1\nS2: ?", "Line 2, column 5: “?” is not understood"),
    ("S1: 1\nS2 is the leader.", "Line 2, column 1: S2 has no log"),
    ("S1: 1\nS2 has 1 x 2", "Line 2, column 10: “x” is not a term"),
    ("S1: 1 1\n2 2\nS2: 1", "Line 2, column 1: it is not clear whose log"),
    ("S1: 3 entries", "Line 1, column 7: “entries” is not understood"),
    ("S1: term 1, term 1, term 2", "Line 1, column 18: this may be an entry or the current term"),
    ("S1: 1 1 (T3)", "Line 1, column 10: this entry differs"),
    ("S1: 1 1 ... 2", "Line 1, column 9: “…” is not a term"),
    ("S1: 1×3", "Line 1, column 6: “×” is not a term"),
    ("S1: 1*3", "Line 1, column 6: “*” is not a term"),
    ("S1: 1 - 1 - 2", "Line 1, column 7: this sign is not a term"),
    ("S1: 0 1 1", "Line 1, column 5: terms begin at 1"),
    ("S3-S1: 1", "Line 1, column 3: “-” is not understood"),
    ("S1-S99999999999: 1", "Line 1, column 1: a cluster can have at most 9"),
];

#[test]
fn common_forms_are_read_as_meant() {
    let link = |text| TypedLogs::read(text).map(|reading| reading.logs.to_link());
    let results = UNDERSTOOD.iter().map(|(text, meant)| (text, meant, link(text)));
    let wrong: Vec<_> = results.filter(|(_, meant, link)| link.as_deref() != Ok(**meant)).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_unclear_form_is_refused_with_its_location() {
    let shown = |text| TypedLogs::read(text).map_or_else(|error| error.to_string(), |it| it.logs.to_link());
    let results = REFUSED.iter().map(|(text, start)| (text, start, shown(text)));
    let wrong: Vec<_> = results.filter(|(_, start, shown)| !shown.starts_with(**start)).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn pasted_texts_give_their_logs_their_skipped_parts_and_their_other_readings() {
    let shown = |text| -> Result<String, ReadError> {
        let Reading { logs, skipped, ambiguities, .. } = TypedLogs::read(text)?;
        let skipped = skipped.iter().map(|part| format!(" “{}”", part.text));
        let others = ambiguities.iter().map(|it| format!(" or {}", it.other.to_link()));
        Ok(logs.to_link() + &skipped.chain(others).collect::<String>())
    };
    let cases: Vec<_> = include_str!("pasted.txt").split("\n=== ").skip(1).collect();
    assert!(cases.len() > 60);
    let wrong = cases.iter().filter_map(|case| {
        let (expected, text) = case.split_once('\n').expect("a text follows its result");
        let wrong = match shown(text) {
            Ok(shown) => Some(shown).filter(|shown| shown != expected),
            Err(error) => Some(error.to_string()).filter(|error| !error.starts_with(expected)),
        };
        Some(format!("{case}gives {}\n\n", wrong?))
    });
    let wrong: String = wrong.collect();
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn two_commands_in_one_entry_are_found_in_each_notation() {
    for form in [
        "S1: 1:x=3 1:y=1\nS2: 1:x=3 1:@",
        "S1: (1, x=3) (1, y←1)\nS2: (1, x=3) (1, @)",
        "S1: 1 x=3 1 y=1\nS2: 1 x=3 1 @",
        "S1: 1(x=3) 1(y=1)\nS2: 1(x=3) 1(@)",
        "S1: (1,1,x=3) (2,1,SET y=1)\nS2: (1,1,x=3) (2,1,@)",
        "S1: [{term: 1, cmd: a}, {term: 1, cmd: y=1, committed: true}]\nS2: [{term: 1, cmd: a}, {term: 1, cmd: @}]",
        "Server | 1 | 2\nS1 | 1 x=3 | 1 y=1\nS2 | 1 x=3 | 1 @",
        "Server,Index,Term,Command\nS1,1,1,x=3\nS1,2,1,y=1\nS2,1,1,x=3\nS2,2,1,@",
        "S1:\nterm: 1 1\ncmd: x=3 y=1\nS2:\nterm: 1 1\ncmd: x=3 @",
    ] {
        let conflict = |command| TypedLogs::read(&form.replace('@', command)).expect(form).conflict;
        assert_eq!(conflict("y=7").map(|it| (it.entry.term.0, it.entry.index.0)), Some((1, 2)), "{form}");
        assert_eq!(conflict("y=1"), None, "{form}");
    }
    for text in ["S1: 1:k=old\nS2: 1:k=new", "S1: 1:k=b\nS2: 1:k=B"] {
        assert!(TypedLogs::read(text).expect(text).conflict.is_some(), "{text}");
    }
    assert_eq!(TypedLogs::read("S1: 1:x=3 1:y=1\nS2: 1:x=3 2:y=7").map(|it| it.conflict), Ok(None));
}

#[test]
fn numbers_that_count_up_get_both_readings() {
    for (text, taken, offered) in [
        ("S1: [1][2] (term 1)\nS2: [1] (term 1)", "1,1,term1/1,term1", "1,2,term1/1,term1"),
        ("S1: [1:k=2] [2:m=5]\nS2: [1:k=2]", "1,2/1", "1,1/1"),
        ("S1: 1 2 3 4\nS2: 1 2", "1,2,3,4/1,2", "1,1,1,1/1,1"),
        ("1  1 3\n2  1\n3  1", "1,3/1/1", "1,1,3/2,1/3,1"),
        ("1 1 3\n2 1", "1,1,3/2,1", "1,3/1"),
    ] {
        let Reading { logs, ambiguities, .. } = TypedLogs::read(text).expect(text);
        assert_eq!(logs.to_link(), taken);
        assert!(ambiguities.iter().any(|it| it.other.to_link() == offered), "{text}: {ambiguities:?}");
    }
}
