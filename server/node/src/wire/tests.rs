//! Which frames are accepted, and why all others are refused.

use std::assert_matches;

use mini_raft_protocol::{Body, EntryId, Message, NodeId, Term, VoteReply};
use proptest::prelude::*;

use super::codec::tests::messages;
use super::*;

fn identity(id: NodeId, boot: BootId) -> PeerIdentity {
    PeerIdentity {
        cluster: "lab".parse().expect("a name"),
        branch: ClusterBranch::default(),
        id,
        boot,
        secret: Secret::new(b"a secret of the lab").expect("long enough"),
    }
}

fn hello(nonce: u8) -> Hello {
    let last_log = EntryId::new(2, 9);
    Hello { nonce: Nonce([nonce; 16]), disk_id: 77, fresh: false, term: Term(3), last_log, forgetful: false }
}

fn message(from: u32, to: u32) -> Message {
    Message { from: NodeId(from), to: NodeId(to), term: Term(3), body: Body::TimeoutNow }
}

/// `signer` says hello to `verifier`.
fn meet(signer: &Signer, verifier: &Verifier, nonce: u8) -> HelloReply {
    let hello = hello(nonce);
    let opened = verifier.open(&signer.hello(&hello).frame()).expect("a hello");
    assert_eq!(opened.body, FrameContent::Hello(hello.clone()));
    let answer = HelloAnswer { known_disk: Some(77), refusal: None };
    let reply = verifier.reply(&opened, &hello, answer).frame();
    signer.accept(&hello, &reply).expect("an answer")
}

/// node-0 in its run 10, which has said hello to node-1 in its run 20.
fn met() -> (Signer, Verifier) {
    let signer = Signer::new(identity(NodeId(0), BootId(10)), NodeId(1));
    let verifier = Verifier::new(identity(NodeId(1), BootId(20)));
    let reply = meet(&signer, &verifier, 1);
    assert_eq!((reply.boot, reply.session, reply.known_disk), (BootId(20), 1, Some(77)));
    (signer, verifier)
}

fn refusal(verifier: &Verifier, frame: &[u8]) -> Rejected {
    verifier.open(frame).expect_err("refused")
}

#[test]
fn after_a_hello_frames_are_taken() {
    let (signer, verifier) = met();
    for _ in 0..3 {
        let opened = verifier.open(&signer.message(&message(0, 1)).frame()).expect("a message");
        assert_eq!(
            (opened.from, opened.boot, opened.body),
            (NodeId(0), BootId(10), FrameContent::Message(message(0, 1)))
        );
    }
}

#[test]
fn a_replayed_frame_is_refused_in_any_order() {
    let (signer, verifier) = met();
    let frames: Vec<_> = (0..5).map(|_| signer.message(&message(0, 1)).frame()).collect();
    for at in [2, 0, 4, 1, 3] {
        verifier.open(&frames[at]).expect("new");
    }
    for (at, frame) in frames.iter().enumerate() {
        let counter = u64::try_from(at).expect("few") + 1;
        assert_eq!(refusal(&verifier, frame), Rejected::Replayed { counter });
    }
}

#[test]
fn a_frame_for_an_earlier_run_of_its_receiver_is_refused() {
    let (signer, _) = met();
    let recorded = signer.message(&message(0, 1)).frame();
    let restarted = Verifier::new(identity(NodeId(1), BootId(21)));
    assert_eq!(refusal(&restarted, &recorded), Rejected::Stale);
    meet(&signer, &restarted, 2);
    assert_eq!(refusal(&restarted, &recorded), Rejected::Stale);
    restarted.open(&signer.message(&message(0, 1)).frame()).expect("of the new session");
}

/// The codec omits a vote's `last_log`, so the vote of a former disk could elect the receiver's replacement. The
/// sender, the session and the counter are all acceptable here, so only the receiver's run tells the frames apart.
#[test]
fn a_vote_between_two_former_runs_does_not_reach_a_replacement() {
    let (former_voter, former_candidate) = met();
    let body =
        Body::RequestVoteReply(VoteReply { campaign_term: Term(3), vote_granted: true, last_log: None });
    let vote = Message { body, ..message(0, 1) };
    let frame = former_voter.message(&vote).frame();
    let stream = former_voter.stream();

    let voter = Signer::new(identity(NodeId(0), BootId(11)), NodeId(1));
    let candidate = Verifier::new(identity(NodeId(1), BootId(21)));
    assert_eq!(meet(&voter, &candidate, 2).session, 1, "the same number as between the former runs");
    for (receiver, expected) in [(former_candidate, None), (candidate, Some(Rejected::Stale))] {
        assert_eq!(receiver.open(&frame).err(), expected);
        assert_eq!(receiver.verify_stream(&stream).err(), expected);
    }
}

#[test]
fn a_frame_of_an_earlier_run_of_its_sender_never_comes_back() {
    let (signer, verifier) = met();
    let (seen, held) = (signer.message(&message(0, 1)).frame(), signer.message(&message(0, 1)).frame());
    verifier.open(&seen).expect("new");
    let restarted = Signer::new(identity(NodeId(0), BootId(11)), NodeId(1));
    meet(&restarted, &verifier, 2);
    verifier.open(&held).expect("nothing of the next session has come yet");
    verifier.open(&restarted.message(&message(0, 1)).frame()).expect("of the new session");
    let late = signer.message(&message(0, 1)).frame();
    for frame in [seen, held, late] {
        assert_eq!(refusal(&verifier, &frame), Rejected::Stale);
    }
}

/// A replayed hello reveals what the answer says, and changes nothing for the hello's sender.
#[test]
fn a_replayed_hello_changes_nothing() {
    let (signer, verifier) = met();
    let recorded = signer.hello(&hello(1)).frame();
    verifier.open(&signer.message(&message(0, 1)).frame()).expect("new");
    for _ in 0..100 {
        let opened = verifier.open(&recorded).expect("a hello");
        let reply = verifier.reply(&opened, &hello(1), HelloAnswer::default()).frame();
        assert_eq!(signer.accept(&hello(9), &reply), Err(Rejected::Stale), "the answer to another hello");
    }
    verifier.open(&signer.message(&message(0, 1)).frame()).expect("still the same session");
}

#[test]
fn a_refused_hello_begins_no_session() {
    let signer = Signer::new(identity(NodeId(0), BootId(10)), NodeId(1));
    let verifier = Verifier::new(identity(NodeId(1), BootId(20)));
    let opened = verifier.open(&signer.hello(&hello(1)).frame()).expect("a hello");
    let answer =
        HelloAnswer { known_disk: Some(78), refusal: Some(DiskRefusal::OldCopy("an old backup".to_owned())) };
    let reply =
        signer.accept(&hello(1), &verifier.reply(&opened, &hello(1), answer).frame()).expect("an answer");
    assert_eq!(reply.refusal, Some(DiskRefusal::OldCopy("an old backup".to_owned())));
    assert_eq!(refusal(&verifier, &signer.message(&message(0, 1)).frame()), Rejected::Stale);
}

#[test]
fn each_kind_of_wrong_frame_is_refused_with_its_own_reason() {
    let (signer, verifier) = met();
    let (met_frame, fresh) = (signer.message(&message(0, 1)).frame(), message(0, 1));
    let other_cluster =
        PeerIdentity { cluster: "shop".parse().expect("a name"), ..identity(NodeId(0), BootId(10)) };
    let forger = PeerIdentity {
        secret: Secret::new(&[7; 16]).expect("long enough"),
        ..identity(NodeId(0), BootId(10))
    };
    let of = |identity: PeerIdentity, to| Signer::new(identity, NodeId(to)).message(&fresh).frame().to_vec();
    let mut newer = met_frame.to_vec();
    newer[3] = WIRE_VERSION + 1;
    let reply = {
        let opened = verifier.open(&signer.hello(&hello(5)).frame()).expect("a hello");
        verifier.reply(&opened, &hello(5), HelloAnswer::default()).frame().to_vec()
    };
    let cases = [
        (newer, "other_version", 412),
        (of(other_cluster, 1), "other_cluster", 412),
        (of(forger, 1), "not_authentic", 401),
        (of(identity(NodeId(0), BootId(10)), 2), "other_node", 412),
        (of(identity(NodeId(0), BootId(10)), 1), "stale_session", 409),
        (of(identity(NodeId(1), BootId(10)), 1), "malformed", 400),
        (reply, "other_node", 412),
        (Vec::new(), "not_authentic", 401),
        (b"GET / HTTP/1.1".to_vec(), "not_authentic", 401),
        (signer.message(&message(2, 1)).frame().to_vec(), "malformed", 400),
        (signer.message(&message(0, 0)).frame().to_vec(), "malformed", 400),
    ];
    for (frame, code, status) in cases {
        let rejected = refusal(&verifier, &frame);
        assert_eq!((rejected.code(), rejected.status()), (code, status), "{rejected}");
    }
    verifier.open(&met_frame).expect("none of that harmed the session");
}

/// Only a peer itself can open its stream, and a recorded signature cannot end the open one.
#[test]
fn a_stream_is_opened_by_a_member_in_its_session_and_once() {
    let (signer, verifier) = met();
    let signature = signer.stream();
    assert_eq!(verifier.verify_stream(&signature), Ok(NodeId(0)));
    assert_eq!(verifier.verify_stream(&signature), Err(Rejected::Replayed { counter: 1 }));
    assert_eq!(verifier.verify_stream(""), Err(Rejected::NotAuthentic));
    assert_eq!(
        verifier.verify_stream(&Signer::new(identity(NodeId(0), BootId(10)), NodeId(1)).stream()),
        Err(Rejected::Stale)
    );
    let frame = signer.message(&message(0, 1)).frame();
    let of_a_frame = data_encoding::BASE64URL_NOPAD.encode(&frame);
    assert_matches!(verifier.verify_stream(&of_a_frame), Err(Rejected::Malformed(_)));
}

#[test]
fn an_answer_of_somebody_else_is_refused() {
    let (signer, verifier) = met();
    let opened = verifier.open(&signer.hello(&hello(3)).frame()).expect("a hello");
    let reply = verifier.reply(&opened, &hello(3), HelloAnswer::default()).frame();
    let stranger = Signer::new(identity(NodeId(0), BootId(10)), NodeId(2));
    assert_matches!(stranger.accept(&hello(3), &reply), Err(Rejected::Malformed(_)), "it asked node-2");
    let restarted = Signer::new(identity(NodeId(0), BootId(11)), NodeId(1));
    assert_eq!(restarted.accept(&hello(3), &reply), Err(Rejected::Stale), "an earlier run asked");
    let message_frame = signer.message(&message(0, 1)).frame();
    assert!(signer.accept(&hello(3), &message_frame).is_err(), "it is not an answer");
}

#[test]
fn the_later_of_two_sessions_is_kept() {
    let (signer, verifier) = met();
    let open = |nonce| {
        let opened = verifier.open(&signer.hello(&hello(nonce)).frame()).expect("a hello");
        verifier.reply(&opened, &hello(nonce), HelloAnswer::default()).frame()
    };
    let (earlier, later) = (open(2), open(3));
    assert_eq!(signer.accept(&hello(3), &later).expect("an answer").session, 3);
    assert_eq!(signer.accept(&hello(2), &earlier).expect("an answer").session, 2);
    let later = signer.message(&message(0, 1)).frame();
    verifier.open(&later).expect("of the later session");
    assert_eq!(refusal(&verifier, &later), Rejected::Replayed { counter: 1 });
}

#[test]
fn an_authentic_frame_with_nonsense_is_malformed() {
    let (signer, verifier) = met();
    let nonsense = Message { term: Term(0), ..message(0, 1) };
    let rejected = refusal(&verifier, &signer.message(&nonsense).frame());
    assert_eq!((rejected.code(), rejected.status()), ("malformed", 400));
    verifier.open(&signer.message(&message(0, 1)).frame()).expect("the session goes on");
}

#[test]
fn identities_do_not_show_the_secret() {
    assert!(format!("{:?}", Signer::new(identity(NodeId(0), BootId(10)), NodeId(1))).contains("Secret(…)"));
}

proptest! {
    /// Any change to any byte of a frame is noticed, and the true frame is taken after it.
    #[test]
    fn no_byte_of_a_frame_can_be_changed(
        message in messages().prop_map(|message| Message { from: NodeId(0), to: NodeId(1), ..message }),
        at in any::<proptest::sample::Index>(),
        flip in 1..=255u8,
        cut in any::<proptest::sample::Index>(),
    ) {
        let (signer, verifier) = met();
        let frame = signer.message(&message).frame();
        let mut changed = frame.to_vec();
        changed[at.index(frame.len())] ^= flip;
        let status = refusal(&verifier, &changed).status();
        prop_assert!([401, 412].contains(&status), "{}", status);
        prop_assert!([401, 412].contains(&refusal(&verifier, &frame[..cut.index(frame.len())]).status()));
        prop_assert_eq!(verifier.open(&frame).expect("the true one").body, FrameContent::Message(message));
    }

    #[test]
    fn hellos_are_read_whole_or_not_at_all(
        junk in proptest::collection::vec(any::<u8>(), 0..80),
        cut in any::<proptest::sample::Index>(),
        refusal in proptest::option::of(".{0,40}"),
    ) {
        let reply = HelloReply { nonce: Nonce([3; 16]), boot: BootId(7), session: 4, known_disk: None, refusal: refusal.map(DiskRefusal::OldCopy) };
        let (asked, answered) = (hello(3).encode(), reply.encode());
        prop_assert!(Hello::decode(&asked[..cut.index(asked.len())]).is_err());
        prop_assert!(Hello::decode(&[&asked[..], &[0]].concat()).is_err());
        prop_assert!(HelloReply::decode(&answered[..cut.index(answered.len())]).is_err());
        prop_assert!(HelloReply::decode(&[&answered[..], &[0]].concat()).is_err());
        prop_assert_eq!(Hello::decode(&asked), Ok(hello(3)));
        prop_assert_eq!(HelloReply::decode(&answered), Ok(reply));
        if let Ok(read) = Hello::decode(&junk) {
            prop_assert_eq!(Hello::decode(&read.encode()), Ok(read));
        }
        prop_assert!(HelloReply::decode(&junk).is_err() || junk.len() > 17);
    }

    /// Bytes that nobody signed are refused without a panic.
    #[test]
    fn hostile_bytes_are_not_authentic(tail in proptest::collection::vec(any::<u8>(), 0..300)) {
        let verifier = Verifier::new(identity(NodeId(1), BootId(20)));
        let head = [&b"MRF"[..], &[WIRE_VERSION, 3], b"lab"].concat();
        let status = refusal(&verifier, &[&head[..], &tail].concat()).status();
        prop_assert_eq!(status, 401);
        prop_assert!([401, 412].contains(&refusal(&verifier, &tail).status()));
    }
}
