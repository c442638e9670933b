use std::assert_matches;
use std::sync::Arc;

use mini_raft_protocol::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Body, Configuration, Entry, EntryId, Incarnation,
    Index, InstallSnapshot, InstallSnapshotReply, NodeId, Payload, ReadId, ReadIndex, ReadIndexReply,
    RequestVote, Term, VoteReply,
};
use proptest::prelude::*;

use super::*;

/// Messages of every kind that a server can send.
pub(crate) fn messages() -> impl Strategy<Value = Message> {
    let ends = (0..9u32, 0..9u32).prop_filter("two nodes", |(from, to)| from != to);
    (ends, 1..1u64 << 40).prop_flat_map(|((from, to), term)| {
        bodies(term).prop_map(move |body| Message {
            from: NodeId(from),
            to: NodeId(to),
            term: Term(term),
            body,
        })
    })
}

fn bodies(term: u64) -> impl Strategy<Value = Body> {
    let vote = move |campaign_term| {
        (entry_ids(term), any::<bool>()).prop_map(move |(last_log, leadership_transfer)| RequestVote {
            campaign_term: Term(campaign_term),
            last_log,
            leadership_transfer,
        })
    };
    let vote_reply = (1..1u64 << 40, any::<bool>()).prop_map(|(term, vote_granted)| VoteReply {
        campaign_term: Term(term),
        vote_granted,
        last_log: None,
    });
    let incarnation = || proptest::option::of(any::<u64>().prop_map(Incarnation));
    let number = || 0..1u64 << 50;
    let append_reply = (any::<u64>(), incarnation(), outcomes())
        .prop_map(|(round, forgetful, outcome)| AppendEntriesReply { round, forgetful, outcome });
    let install_reply = (any::<u64>(), incarnation(), number(), number()).prop_map(
        |(round, forgetful, next_offset, match_index)| InstallSnapshotReply {
            round,
            forgetful,
            next_offset,
            match_index: Index(match_index),
        },
    );
    prop_oneof![
        vote(term).prop_map(Body::RequestVote),
        vote(term + 1).prop_map(Body::PreVote),
        vote_reply.clone().prop_map(Body::RequestVoteReply),
        vote_reply.prop_map(Body::PreVoteReply),
        appends(term).prop_map(Body::AppendEntries),
        append_reply.prop_map(Body::AppendEntriesReply),
        installs(term).prop_map(Body::InstallSnapshot),
        install_reply.prop_map(Body::InstallSnapshotReply),
        Just(Body::TimeoutNow),
        any::<u64>().prop_map(|read| Body::ReadIndex(ReadIndex { read: ReadId(read) })),
        (any::<u64>(), proptest::option::of(number())).prop_map(|(read, index)| {
            Body::ReadIndexReply(ReadIndexReply { read: ReadId(read), read_index: index.map(Index) })
        }),
    ]
}

fn entry_ids(term_max: u64) -> impl Strategy<Value = EntryId> {
    prop_oneof![
        Just(EntryId::ZERO),
        (1..=term_max, 1..1u64 << 40).prop_map(|(term, index)| EntryId::new(term, index))
    ]
}

fn outcomes() -> impl Strategy<Value = AppendOutcome> {
    let number = || 0..1u64 << 50;
    prop_oneof![
        number().prop_map(|index| AppendOutcome::Success { match_index: Index(index) }),
        (number(), proptest::option::of(number()), number()).prop_map(|(prev, term, index)| {
            AppendOutcome::Failure {
                prev_log_index: Index(prev),
                conflict_term: term.map(Term),
                conflict_index: Index(index),
            }
        }),
    ]
}

fn appends(term: u64) -> impl Strategy<Value = AppendEntries> {
    let payloads = proptest::collection::vec((any::<bool>(), payloads()), 0..6);
    (entry_ids(term), payloads, 0..1u64 << 40, any::<u64>()).prop_map(
        move |(prev_log, payloads, leader_commit, round)| {
            let mut before = prev_log;
            let entries = payloads.into_iter().map(|(now, payload)| {
                let entry_term = if now || before.term == Term::ZERO { Term(term) } else { before.term };
                before = EntryId { term: entry_term, index: before.index.next() };
                Entry { term: before.term, index: before.index, payload }
            });
            let entries = entries.collect::<Vec<_>>().into();
            AppendEntries { prev_log, entries, leader_commit: Index(leader_commit), round }
        },
    )
}

fn payloads() -> impl Strategy<Value = Payload> {
    prop_oneof![
        Just(Payload::Noop),
        proptest::collection::vec(any::<u8>(), 0..300).prop_map(|bytes| Payload::Command(bytes.into())),
        configurations().prop_map(|configuration| Payload::Configuration(Arc::new(configuration))),
    ]
}

fn configurations() -> impl Strategy<Value = Configuration> {
    let ids = |least| proptest::collection::vec((0..9u32).prop_map(NodeId), least..6);
    let admitted =
        proptest::collection::vec(((0..9u32).prop_map(NodeId), any::<u64>().prop_map(Incarnation)), 0..4);
    (ids(1), ids(0), ids(0), admitted).prop_map(|(voters, outgoing, learners, admitted)| {
        Configuration::from_parts(voters, outgoing, learners).with_admitted(admitted)
    })
}

fn installs(term: u64) -> impl Strategy<Value = InstallSnapshot> {
    let data = proptest::collection::vec(any::<u8>(), 0..300);
    let entry_id = (1..=term, 1..1u64 << 40);
    (entry_id, configurations(), 0..1u64 << 50, data, any::<bool>(), any::<u64>()).prop_map(
        |((term, index), configuration, offset, data, done, round)| InstallSnapshot {
            last_included: EntryId::new(term, index),
            configuration: Arc::new(configuration),
            offset,
            data: data.into(),
            done,
            round,
        },
    )
}

proptest! {
    /// A message can be read back as it was.
    #[test]
    fn a_message_comes_back_as_it_was(message in messages()) {
        prop_assert_eq!(decode(&encode(&message)), Ok(message));
    }

    /// A message that was cut is not a message, wherever it was cut.
    #[test]
    fn a_truncated_message_is_refused(message in messages(), cut in any::<proptest::sample::Index>()) {
        let bytes = encode(&message);
        prop_assert!(decode(&bytes[..cut.index(bytes.len())]).is_err());
    }

    /// Bytes of any kind give a message or an error, and a message that is read can be written.
    #[test]
    fn hostile_bytes_are_read_without_a_panic(
        message in messages(),
        noise in proptest::collection::vec((any::<proptest::sample::Index>(), any::<u8>()), 1..8),
    ) {
        let mut bytes = encode(&message);
        for (at, byte) in noise {
            let at = at.index(bytes.len());
            bytes[at] = byte;
        }
        if let Ok(read) = decode(&bytes) {
            prop_assert_eq!(decode(&encode(&read)), Ok(read));
        }
    }
}

#[test]
fn golden_bytes_and_golden_json() {
    let entries = [Entry { term: Term(3), index: Index(8), payload: Payload::Command((*b"x=1").into()) }];
    let append =
        AppendEntries { round: 300, ..AppendEntries::new(EntryId::new(2, 7), Arc::new(entries), Index(7)) };
    let message =
        Message { from: NodeId(0), to: NodeId(1), term: Term(3), body: Body::AppendEntries(append) };
    assert_eq!(
        encode(&message),
        [1, 0, 1, 3, 4, 2, 7, 1, 3, 8, 1, 3, b'x', b'=', b'1', 7, 0xac, 0x02],
        "the compact form is fixed: a change needs another MESSAGE_VERSION"
    );
}

/// Returns a vote of node-0 for node-1 in term 3.
fn vote_for(last_log: Option<EntryId>) -> Message {
    let vote = VoteReply { campaign_term: Term(3), vote_granted: true, last_log };
    Message { from: NodeId(0), to: NodeId(1), term: Term(3), body: Body::RequestVoteReply(vote) }
}

#[test]
fn a_vote_is_sent_without_its_last_log() {
    let vote = vote_for(Some(EntryId::new(2, 7)));
    assert_eq!(encode(&vote), [1, 0, 1, 3, 1, 3, 1]);
    assert_eq!(decode(&encode(&vote)), Ok(vote_for(None)));
}

/// A program that uses the library with a transport of its own needs the field.
#[test]
fn a_vote_keeps_its_last_log_outside_this_codec() {
    let vote = vote_for(Some(EntryId::new(2, 7)));
    let bytes = postcard::to_vec(&vote).expect("it can be written");
    assert_eq!(postcard::from_bytes::<Message>(&bytes).expect("it can be read"), vote);
    let json = serde_json::to_string(&vote).expect("it can be written");
    assert_eq!(serde_json::from_str::<Message>(&json).expect("it can be read"), vote);
}

#[test]
fn another_version_is_named_and_nothing_else_is_read() {
    assert_eq!(decode(&[2, 255, 255]), Err(BadMessage::Version { found: 2 }));
    assert_matches!(decode(&[]), Err(BadMessage::Form(_)));
}

/// A message that claims more entries than its bytes can hold takes no memory for them.
#[test]
fn a_false_count_of_entries_and_trailing_bytes_are_refused() {
    let mut bytes = vec![1, 0, 1, 3, 4, 2, 7];
    bytes.extend_from_slice(&[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01]);
    assert_matches!(decode(&bytes), Err(BadMessage::Form(_)));
    let trailing =
        [encode(&Message { from: NodeId(0), to: NodeId(1), term: Term(3), body: Body::TimeoutNow }), vec![0]]
            .concat();
    assert_matches!(decode(&trailing), Err(BadMessage::Form(why)) if why == "bytes follow its end");
}

/// A message that no server sends is refused although it is well-formed.
#[test]
fn impossible_messages_are_refused() {
    let entry = |term, index| Entry { term: Term(term), index: Index(index), payload: Payload::Noop };
    let append = |prev_log, entries: Vec<Entry>, commit| {
        Body::AppendEntries(AppendEntries {
            round: 1,
            ..AppendEntries::new(prev_log, entries.into(), Index(commit))
        })
    };
    let vote = |campaign_term| {
        let last_log = EntryId::ZERO;
        RequestVote { campaign_term: Term(campaign_term), last_log, leadership_transfer: false }
    };
    let nobody = Payload::Configuration(Arc::new(Configuration::new([])));
    let install = |last_included, configuration| {
        let configuration = Arc::new(configuration);
        let (offset, data, done, round) = (0, (*b"x").into(), true, 1);
        Body::InstallSnapshot(InstallSnapshot { last_included, configuration, offset, data, done, round })
    };
    let far = u64::MAX;
    let cases = [
        (3, append(EntryId::new(2, 7), vec![entry(3, 9)], 0), "entries[0].index is 9, after 7"),
        (3, append(EntryId::new(2, 7), vec![entry(3, 8), entry(3, 8)], 0), "entries[1].index is 8, after 8"),
        (3, append(EntryId::new(2, 7), vec![entry(1, 8)], 0), "entries[0].term is 1, after 2"),
        (3, append(EntryId::ZERO, vec![entry(0, 1)], 0), "entries[0].term is 0"),
        (3, append(EntryId::new(2, 7), vec![entry(4, 8)], 0), "entries[0].term is 4"),
        (3, append(EntryId::new(4, 7), vec![], 0), "prev_log.term is 4"),
        (3, append(EntryId::new(0, 7), vec![], 0), "prev_log has index 7 and term 0"),
        (3, append(EntryId::new(2, 0), vec![], 0), "prev_log has index 0 and term 2"),
        (3, append(EntryId::new(2, far), vec![], 0), "prev_log is"),
        (3, append(EntryId::ZERO, vec![], far), "leader_commit is"),
        (0, append(EntryId::ZERO, vec![], 0), "term is 0"),
        (
            3,
            append(EntryId::ZERO, vec![Entry { payload: nobody, ..entry(3, 1) }], 0),
            "entries[0] is a configuration in which nobody votes",
        ),
        (far, Body::TimeoutNow, "term is 18446744073709551615"),
        (0, Body::TimeoutNow, "term is 0"),
        (3, Body::RequestVote(vote(4)), "campaign_term"),
        (3, Body::PreVote(vote(3)), "campaign_term"),
        (0, Body::RequestVote(vote(0)), "term is 0"),
        (3, install(EntryId::ZERO, Configuration::of_size(3)), "last_included.index is 0"),
        (3, install(EntryId::new(4, 1), Configuration::of_size(3)), "last_included.term is 4"),
        (3, install(EntryId::new(3, 1), Configuration::new([])), "nobody votes"),
    ];
    for (term, body, expected) in cases {
        let message = Message { from: NodeId(0), to: NodeId(1), term: Term(term), body };
        match decode(&encode(&message)) {
            Err(BadMessage::Impossible(why)) => assert!(why.contains(expected), "{why:?}, not {expected:?}"),
            other => panic!("{message:?} gave {other:?}"),
        }
    }
    let to_itself = Message { from: NodeId(1), to: NodeId(1), term: Term(1), body: Body::TimeoutNow };
    assert_matches!(decode(&encode(&to_itself)), Err(BadMessage::Impossible(_)));
}

#[test]
fn a_configuration_has_one_form() {
    let read = |voters: &str, admitted: &str| {
        let json = format!(r#"{{"voters":{voters},"outgoing":[],"learners":[],"admitted":{admitted}}}"#);
        serde_json::from_str::<Configuration>(&json)
    };
    assert!(read(r#"["node-0","node-1"]"#, r#"[["node-1",7]]"#).is_ok());
    for (voters, admitted) in [
        (r#"["node-1","node-0"]"#, "[]"),
        (r#"["node-0","node-0"]"#, "[]"),
        (r#"["node-0"]"#, r#"[["node-1",7]]"#),
    ] {
        let why = read(voters, admitted).expect_err("it has another form").to_string();
        assert!(why.contains("each node once"), "{voters} {admitted}: {why}");
    }
}
