//! The examples in the headers of this folder are read as the headers say.

use std::assert_matches;

use super::*;
use crate::message::{Append, Position};
use crate::rules::Leniency;

const APPEND: &str = r#""term":2,"prev_log_index":4,"prev_log_term":1,"leader_commit":3"#;
const VOTE: &str = r#""term":3,"candidate_id":"a","last_log_index":7,"last_log_term":2"#;

struct Reading {
    message: Message,
    details: Details,
    gaps: Vec<Gap>,
    is_readable: bool,
}

/// Decodes a body with these fields, without a mapping.
fn read(fields: &str, link: Link) -> Reading {
    let text = format!("{{{fields}}}");
    let body: Json<'_> = serde_json::from_str(&text).expect("JSON");
    let type_name = body.get("type").and_then(Json::text).unwrap_or_default();
    let mut seen = SeenFields::default();
    let decoded = decode(&Mapping::default(), &mut Guesses::default(), &mut seen, type_name, &body, link);
    Reading {
        message: decoded.message,
        details: decoded.details,
        gaps: decoded.gaps.iter().map(|(gap, _)| *gap).collect(),
        is_readable: decoded.unreadable.is_empty(),
    }
}

fn request(fields: &str) -> Reading {
    read(fields, Link::Unknown)
}

/// An AppendEntries of term 2 with the entries from 5 to `last`.
fn append_up_to(last: i64) -> Message {
    Message::AppendEntries(Append {
        term: 2,
        prev_log: Position { term: 1, index: 4 },
        last: Position { term: 2, index: last },
        leader_commit: 3,
    })
}

#[test]
fn the_usual_names_need_no_mapping() {
    let as_in_paper = format!(r#""type":"append_entries",{APPEND},"entries":[{{"term":2}}]"#);
    let other = r#""LeaderTerm":2,"PrevIndex":4,"PrevTerm":1,"Logs":[{"Term":2}],"CommitIndex":3"#;
    for fields in [&as_in_paper, other] {
        let reading = request(fields);
        assert_eq!(reading.message, append_up_to(5));
        assert!(reading.is_readable && reading.gaps.is_empty(), "{fields}");
    }
    assert!(!request(&as_in_paper.replace("prev_log_index", "before")).is_readable);
    assert_eq!(request(&format!(r#"{as_in_paper},"snapshot":"…""#)).gaps, [Gap::HiddenLog]);
}

#[test]
fn a_request_is_recognised_by_its_fields() {
    assert_matches!(request(VOTE).message, Message::RequestVote(_));
    for (flag, gaps) in [("pre_vote", &[][..]), ("dry_run", &[Gap::VagueVote])] {
        let reading = request(&format!(r#"{VOTE},"{flag}":true"#));
        assert_matches!(reading.message, Message::PreVote(_), "{flag}");
        assert_eq!(reading.gaps, gaps);
    }
    let snapshot = request(r#""term":3,"last_included_index":7,"last_included_term":2"#);
    assert_matches!(snapshot.message, Message::InstallSnapshot(_));
    let ping = request(r#""type":"ping""#);
    assert_eq!((ping.message, ping.gaps), (Message::Other, vec![Gap::UnknownMessage]));
}

#[test]
fn an_append_may_say_less_or_more_than_in_the_paper() {
    let heartbeat = request(r#""type":"append_entries","term":2,"leader":"a""#);
    assert!(heartbeat.is_readable && heartbeat.gaps.contains(&Gap::Lenient(Leniency::BareHeartbeat)));
    let change = request(&format!(r#"{APPEND},"entries":[{{"term":2,"type":"add_server"}}]"#));
    assert_eq!(change.gaps, [Gap::Membership]);
}

#[test]
fn an_answer_is_read_with_its_request() {
    let asked = Asked { line: 2, message: append_up_to(6), details: Details::default(), deserves_yes: true };
    let answer = |fields: &str| read(&format!(r#""term":2,{fields}"#), Link::Answer(asked));
    for yes in [r#""success":true"#, r#""ok":true"#, r#""err":0"#] {
        assert_eq!(
            answer(yes).message,
            Message::AppendEntriesReply { term: Some(2), success: true },
            "{yes}"
        );
    }
    assert_eq!(answer(r#""success":true,"match_index":5"#).details.match_index, Some(5));
    let busy = answer(r#""success":false,"busy":true"#);
    assert_eq!(busy.message, Message::AppendEntriesReply { term: Some(2), success: false });
    assert!(busy.details.is_vague);
}
