//! Cutting links, and dividing the cluster into groups.

use mini_raft_sim::servers;

use super::*;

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
