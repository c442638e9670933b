//! Cutting links, and dividing the cluster into groups.

use std::assert_matches;

use mini_raft_sim::servers;

use super::experiments::{act, caption};
use super::first_minute::after;
use super::visitor::{leader, run_for};
use super::*;
use crate::msg::{BranchMsg, NetworkUpdate};
use crate::panels::experiment::view::experiment_view;
use crate::stage_layout::split::small_side;

fn total_loss() -> ClusterMsg {
    ClusterMsg::Network(NetworkUpdate { loss: Some(1.0), ..NetworkUpdate::default() })
}

fn cuts(session: &PageSession) -> Vec<(u32, u32)> {
    session.stage().lanes.iter().filter(|lane| lane.cut).map(|lane| (lane.from, lane.to)).collect()
}

#[test]
fn a_second_line_adds_a_group() {
    let mut session = PageSession::new(1.0);
    session.update(ClusterMsg::Partition(vec![0, 1]));
    session.update(ClusterMsg::Partition(vec![2, 3]));
    let numbers =
        servers::groups(session.world()).into_iter().map(|group| group.iter().map(|id| id.0).collect());
    assert_eq!(numbers.collect::<Vec<Vec<u32>>>(), [vec![0, 1], vec![2, 3], vec![4]]);
}

#[test]
fn a_link_is_cut_and_healed_both_ways() {
    let mut session = PageSession::new(1.0);
    session.update(ClusterMsg::CutBoth(3, 1));
    assert_eq!(cuts(&session), [(1, 3), (3, 1)]);
    session.update(ClusterMsg::HealBoth(1, 3));
    assert_eq!(cuts(&session), []);
}

#[test]
fn a_split_changes_only_the_links_across_it_and_is_one_action() {
    for (earlier, kept) in
        [(ClusterMsg::CutBoth(2, 3), 2), (ClusterMsg::Cut { from: 3, to: 2 }, 1), (total_loss(), 0)]
    {
        let mut session = at_link("#s=default&t=320000");
        act(&mut session, earlier);
        run_for(&mut session, 1);
        let before = cuts(&session);
        session.hear();
        act(&mut session, ClusterMsg::Partition(vec![0, 1]));
        assert_eq!(cuts(&session).len(), 12 + kept);
        assert!(before.iter().all(|cut| cuts(&session).contains(cut)));
        let heard = session.hear();
        assert_matches!(&heard[..], [one] if one.starts_with("Several links break"));
        if kept > 0 {
            assert_eq!(caption(&session), heard[0]);
        }
        act(&mut session, BranchMsg::Undo);
        assert_eq!(cuts(&session), before);
    }
}

#[test]
fn a_server_that_is_added_during_a_split_joins_the_side_of_the_leader() {
    for wait_ms in [1, 2_000] {
        let mut session = at_link("#s=default&t=320000");
        let side = small_side(session.world());
        act(&mut session, ClusterMsg::Partition(side));
        run_for(&mut session, wait_ms);
        session.hear();
        act(&mut session, ClusterMsg::Member { node: 5, change: MemberChange::Add });
        assert_eq!(servers::groups(session.world()).len(), 2);
        assert!(servers::are_connected(session.world(), NodeId(5), NodeId(leader(&session))));
        for words in [caption(&session), session.hear().concat()] {
            assert!(words.contains("node-5") && !words.contains("link"), "{words}");
        }
        act(&mut session, BranchMsg::Undo);
        assert_eq!((session.world().machines().len(), cuts(&session).len()), (5, 12));
    }
}

#[test]
fn if_links_lose_every_message_the_advice_is_to_lower_the_loss() {
    let mut session = after(12.0);
    act(&mut session, total_loss());
    act(&mut session, ClusterMsg::CutBoth(0, 1));
    run_for(&mut session, 2_000);
    assert!(caption(&session).contains("heal them, and lower Loss"), "{}", caption(&session));
    act(&mut session, ClusterMsg::HealAll);
    assert!(caption(&session).contains(": lower Loss"), "{}", caption(&session));
    let (_, msgs) = experiment_view(&session).and_then(|card| card.step.button).expect("it offers a way out");
    for msg in msgs {
        act(&mut session, msg);
    }
    assert!(!servers::has_broken_link(session.world()));
}
