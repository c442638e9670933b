//! Tests of links to typed logs.

use mini_raft_sim::servers::log_of;

use super::*;

#[test]
fn a_link_puts_its_logs_on_the_stage_and_into_their_dialog() {
    let session = at_link("#logs=3/3,3,4/3,3,5).");
    let lengths = session.world().machines().iter().map(|machine| log_of(machine).last().index.0);
    assert!(lengths.eq([1, 3, 3]) && !session.player.is_playing());
    assert_eq!(session.outbox.typed_logs.as_deref(), Some("S1: 3\nS2: 3 3 4\nS3: 3 3 5\n"));
}

#[test]
fn a_link_that_plays_opens_the_dialog_only_if_its_logs_cannot_run() {
    let session = at_link("#logs=1/1,2&play");
    assert!(session.player.is_playing() && session.outbox.typed_logs.is_none());
    assert_eq!(at_link("#logs=2,1&play").outbox.typed_logs.as_deref(), Some("S1: 2 1\n"));
}

#[test]
fn a_wrong_link_says_which_log_is_wrong() {
    let session = at_link("#logs=1/1,x");
    assert!(session.notice().title.contains("log 2 has “x”"), "{:?}", session.notice());
    assert_eq!(session.outbox.typed_logs, None);
}
