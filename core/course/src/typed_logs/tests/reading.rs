//! Texts and links are read as their writers mean them.

use mini_raft_protocol::rng::Rng;
use mini_raft_sweep::sampled;

use super::*;

#[test]
fn the_same_logs_can_be_written_in_many_ways() {
    for text in [
        "S1: 3\nS2: 3 3 4\nS3: 3 3 5",
        "3\r\n334\r\n\r\n335\r\n",
        "3 / 3,3,4 / 3,3,5",
        "3; 3-3-4; 3-3-5",
        "[[3], [3, 3, 4], [3, 3, 5]]",
        "S1 = [3]  S2 = [3,3,4]  S3 = [3,3,5]",
        "S1 [3]\nS2 [3][3][4]\nS3 [3][3][5]",
        "\t1\t2\t3\nS1\t3\nS2\t3\t3\t4\nS3\t3\t3\t5",
        "index 1 2 3\n3\n3 3 4\n3 3 5",
        "| index | 1 | 2 | 3 |\n|---|---|---|---|\n| S1 | 3 | - | - |\n| S2 | 3 | 3 | 4 |\n| S3 | 3 | 3 | 5 |",
        "- S1: 3\n- S2: 3 3 4\n- S3: 335",
        "1: 3\n2: 3 3 4\n3: 3 3 5",
        "S1:\n3\nS2:\n3 3 4\nS3:\n3 3 5",
        "S1：3\nS2：3，3，4\nS3：3\u{a0}3\u{a0}5",
        "S1 has 3, S2 has 3 3 4, S3 has 3 3 5. Can that happen? Who can win?",
    ] {
        assert_eq!(read(text), of_terms(&[vec![3], vec![3, 3, 4], vec![3, 3, 5]]), "{text}");
    }
}

#[test]
fn names_terms_empty_logs_and_crashes_are_understood() {
    for (text, link) in [
        ("Ann: 1 2\nB: 1\nC: 1", "Ann=1,2/B=1/C=1"),
        ("Ann: 1 2 3\nB: 1 2 3\nC: 1", "Ann=1,2,3/B=1,2,3/C=1"),
        ("Ann: 1 2 3\nS1: 1 2", "Ann=1,2,3/S1=1,2"),
        ("(a) 1 1\n(b) 1", "a=1,1/b=1"),
        ("a 1 1\nb. 1\nc) 2", "a=1,1/b=1/c=2"),
        ("Server 1: 1 1\nnode-0 1\nalice: 2", "server-1=1,1/node-0=1/alice=2"),
        (
            "leader for term 8  1 1 4\nfollower: 1\nfollower 1 1\nfollower: empty",
            "leader=1,1,4,term8/1/1,1/-",
        ),
        ("Question 7\nS1: 1\nbob 1 2\nfollower 3: 1", "1/bob=1,2/follower-3=1"),
        ("S2: 1\nfollower: 2\nS3: 3", "S2=1/S4=2/3"),
        ("S1: 10 11\nS2: 10", "10,11/10"),
        ("11\n12", "1,1/1,2"),
        ("[11]\n[12]", "11/12"),
        ("S1:\nS2: -\nS3: empty\nS4: []\nS5 has nothing", "-/-/-/-/-"),
        ("1\n-\n[]\nempty", "1/-/-/-"),
        ("S1 and S2 have 1 1, S3 has 1.\nS1 is down.", "1,1,down/1,1/1"),
        ("S1 (crashed): 1 2\nS2: 1 (currentTerm=50)", "1,2,down/1,term50"),
        ("5 servers\nS1 has 1 1 and S2 has 1", "1,1/1/down/down/down"),
        ("index 1 2 3 4\nterm 1 1 _ 2", "1,1,0,2"),
        ("ann: [1, 2, 3]\nS2: 1", "ann=1,2,3/1"),
        ("ann: 1 (term 2)\nS2: 1 (leader)", "ann=1,term2/1,leader"),
        ("1 2 3\n1 2", "1,2,3/1,2"),
        (" \n", ""),
    ] {
        let logs = read(text);
        assert_eq!(logs.to_link(), link, "{text}");
        assert_eq!(TypedLogs::from_link(link).as_ref(), Ok(&logs));
        assert_eq!(read(&logs.to_string()), logs);
    }
}

#[test]
fn an_unused_line_that_ends_like_a_row_is_refused() {
    let followers = "Follower 1: 1 1\nFollower 2: 1 1 1";
    for line in [
        "New leader: 1 1 2",
        "Old leader: 1",
        "Old leader S3: 1 2",
        "My own log: [1, 1, 2]",
        "New leader of term 3: 1 1 2",
        "The crashed one: 1 1 2 (down)",
        "Look here. New leader: 1 1 2.",
        "Others: 1 1",
    ] {
        for (text, number) in [(format!("{line}\n{followers}"), 1), (format!("{followers}\n{line}"), 3)] {
            let error = TypedLogs::read(&text).expect_err(&text);
            assert!(error.line == number && error.cause.contains("whose log"), "{text}: {error}");
        }
    }
    for line in
        ["matchIndex: 2 3", "nextIndex of the leader: 3 4", "Leader commit: 2", "Question 3: who wins?"]
    {
        assert_eq!(read(&format!("{followers}\n{line}")), read(followers), "{line}");
    }
}

#[test]
fn a_name_that_no_link_can_hold_does_not_take_the_name_of_another_server() {
    let linked = TypedLogs::from_link(&read("Zoë: 1\nS1: 2").to_link());
    assert_eq!(linked, Ok(read("S2: 1\nS1: 2")));
}

#[test]
fn a_row_of_indexes_may_begin_anywhere() {
    let reading = TypedLogs::read("    10 11 12 13 <- slot\nS1:  3\nS2:  3  3  4").expect("it has logs");
    assert_eq!((reading.first_index, reading.logs.to_link().as_str()), (Some(10), "3/3,3,4"));
}

#[test]
fn a_mistake_is_named_with_its_location() {
    for (text, location, cause) in [
        ("S1: 1\nS2: 1 x 2", (2, 7), "“x” is not a term"),
        ("S1: 1.1.2", (1, 6), "“.” is not a term"),
        ("ä: 1 2b", (1, 6), "“2b” is not a term"),
        ("S1: 1 100", (1, 7), "term 100 is too high"),
        ("S1: 1 (term 99999999999999999999999)", (1, 13), "term 9999999999999999… is too high"),
        ("S1: 1\n\ns1: 2", (3, 1), "s1 has a log already"),
        (&"1\n".repeat(10), (10, 1), "a cluster can have at most 9 servers"),
        ("12 servers", (1, 1), "a cluster can have at most 9 servers"),
        (&"1 ".repeat(21), (1, 41), "a log can have at most 20 entries"),
        ("hello", (1, 1), "there is no log yet"),
        (&"[1,".repeat(350_000), (1, 1), "this text is too long"),
    ] {
        let error = TypedLogs::read(text).expect_err(text);
        assert!((error.line, error.column) == location && error.cause.starts_with(cause), "{text}: {error}");
    }
}

#[test]
fn a_wrong_link_names_its_log() {
    for (link, cause) in [
        ("1/1,x", "log 2 has “x”"),
        ("100", "log 1 has “100”"),
        ("1,termx", "log 1 has “termx”"),
        ("a=1/A=1", "log 2 has the name A"),
        ("=1", "log 1 has a name that"),
        (&"1,".repeat(21), "log 1 has more than 20 entries"),
        (&"1/".repeat(10), "expected at most 9 logs"),
    ] {
        let error = TypedLogs::from_link(link).expect_err(link);
        assert!(error.starts_with(cause), "{link}: {error}");
    }
}

/// A click on a cell writes the logs as a text, so nothing may change on that way.
#[test]
fn whatever_is_read_can_be_answered_and_written_again() {
    let pieces = [
        "S1", "S2", "a", "(b)", "leader", "follower", "bob", "é", "server", "term", "index", "down", "empty",
        "and", "servers", "0", "1", "1", "2", "3", "12", "334", ":", "=", ",", ".", "-", "_", "/", "[", "]",
        "\n", "\n", "(", ")", "?", "T2", "Q1", "same as", "can", "|", "\t", ";", "<", ">", "←", "#", "\"",
        "log", "x=1", "(1,1)", "  ", "id",
    ];
    let (mut rng, mut understood) = (Rng::new(1), 0);
    let texts = sampled(10_000);
    for _ in 0..texts {
        let mut text = String::new();
        for _ in 0..rng.between(1, 12) {
            text += pieces[rng.below(pieces.len() as u64) as usize];
            text += if rng.chance(0.7) { " " } else { "" };
        }
        let _ = TypedLogs::from_link(&text);
        let Ok(Reading { logs, .. }) = TypedLogs::read(&text) else { continue };
        understood += 1;
        assert_eq!(read(&logs.to_string()), logs, "{text:?}");
        assert_eq!(
            TypedLogs::from_link(&logs.to_link()).map(|linked| linked.logs()),
            Ok(logs.logs()),
            "{text:?}"
        );
        let is_broken = matches!(logs.existence(), Existence::BreaksRules { .. });
        assert_eq!(logs.outlook().is_none(), is_broken || logs.servers.is_empty(), "{text:?}");
    }
    assert!(understood > texts / 10, "{understood}");
}
