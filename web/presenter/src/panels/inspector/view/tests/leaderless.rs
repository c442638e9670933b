//! Tests of the inspector while there is no leader.

use mini_raft_protocol::RoleName;

use super::*;
use crate::analysis::election::candidates;

#[test]
fn without_a_leader_the_real_situation_is_described() {
    let mut sample = TestRun::new(mini_raft_sim::cluster::Setup::default());
    let start = inspect(&sample, Selection::Nothing);
    assert_eq!(start.heading, "Nobody leads at the moment");
    assert!(answer(&start).starts_with("No server asks for votes yet."), "{}", answer(&start));
    let first = answer(&start).split("That will probably be ").nth(1).expect("it names one").to_owned();

    sample.run_until(|world| candidates(world).any(|node| node.role() == RoleName::PreCandidate));
    let asking = inspect(&sample, Selection::Nothing);
    assert_eq!(asking.heading, "An election is under way");
    let first = first.trim_end_matches('.');
    assert!(answer(&asking).starts_with(&format!("{first} asks ")), "{}", answer(&asking));
    assert!(
        answer(&asking).contains("pre-votes for term 1. It has 1 of the 3 that it needs."),
        "{}",
        answer(&asking)
    );

    sample.run_until(|world| candidates(world).any(|node| node.role() == RoleName::Candidate));
    assert!(
        answer(&inspect(&sample, Selection::Nothing))
            .contains("has voted for itself in term 1, but that vote does not count until it is on disk.")
    );
}

/// With one disk lost, two crashes are enough to prevent all elections. With three disks lost, no restart helps.
#[test]
fn without_the_votes_of_lost_disks_nobody_can_be_elected() {
    let (mut sample, leader) = TestRun::with_leader();
    let wipe = |sample: &mut TestRun, node: NodeId| {
        let node = Target::Node(node);
        for command in [Command::Crash { node }, Command::Wipe { node }, Command::Restart { node }] {
            sample.command(command);
        }
        sample.run_for(300);
    };
    let lost = other_than(leader, 1);
    wipe(&mut sample, lost);
    let node = inspect(&sample, Selection::Node(lost.0));
    assert_eq!(node.heading, "Without a vote in term 1, because it lost its disk");
    for down in [leader, other_than(leader, 2)] {
        sample.crash(down);
    }
    sample.run_for(2_000);
    let view = inspect(&sample, Selection::Nothing);
    assert_eq!(view.heading, "Nobody can be elected");
    assert!(answer(&view).contains("are down. Restart them."), "{}", answer(&view));
    let says = format!("{lost} lost its disk, so it may not vote.");
    assert!(answer(&view).ends_with(&says), "{}", answer(&view));

    for down in [leader, other_than(leader, 2)] {
        let node = Target::Node(down);
        sample.command(Command::Wipe { node });
        sample.command(Command::Restart { node });
    }
    sample.run_for(2_000);
    let view = inspect(&sample, Selection::Nothing);
    assert_eq!(view.heading, "Nobody can be elected");
    assert!(answer(&view).ends_with("So no leader can ever be elected. Go back to an earlier moment."));
}

/// With three of five nodes down, the inspector says that nobody can be elected, and which nodes must come back.
#[test]
fn without_a_majority_it_says_who_could_restore_it() {
    let (mut sample, leader) = TestRun::with_leader();
    let down = [leader, other_than(leader, 1), other_than(leader, 2)];
    for node in down {
        sample.crash(node);
    }
    let view_of = |sample: &TestRun| inspect(sample, Selection::Nothing);
    let view = view_of(&sample);
    assert_eq!(view.heading, "Nobody can be elected");
    assert!(answer(&view).starts_with("No server can get more than 2 votes"));
    assert!(answer(&view).contains("needs 3."), "{}", answer(&view));
    for node in down {
        assert!(answer(&view).contains(&node.to_string()), "{}", answer(&view));
    }
    sample.restart(leader);
    assert_ne!(view_of(&sample).heading, "Nobody can be elected");
    for other in 0..5 {
        if other != leader.0 {
            let link = (Target::Node(NodeId(other)), Target::Node(leader));
            sample.command(Command::Cut { from: link.0, to: link.1, both: false });
        }
    }
    assert!(answer(&view_of(&sample)).contains("Links are cut. Heal them."), "one direction is not enough");
}
