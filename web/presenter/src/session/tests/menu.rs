//! What the items of a node's menu do to the cluster.

use super::*;
use crate::cluster_view::menu::menu_view;
use crate::graphics::node_state::NodeState;

/// Returns a session in which all nodes know the leader, and a follower.
fn with_follower() -> (PageSession, u32) {
    let (mut session, leader) = led();
    session.update(PlaybackMsg::SetSpeed(1.0));
    set(&mut session, "first");
    play_until(&mut session, "five copies", |session| holders(session, "first").len() == 5);
    (session, (leader + 1) % 5)
}

fn choose(session: &mut PageSession, node: u32, name: &str) {
    let items = menu_view(&session.stage(), node).expect("the node exists").items;
    session.update(items.into_iter().find(|item| item.name == name && item.enabled).expect(name).msg);
}

fn set(session: &mut PageSession, key: &str) {
    let op = Op::Set { key: key.into(), value: "v".into() };
    session.update(ClusterMsg::Request { op, to: None, once: false });
}

/// Returns the nodes that have applied what [`set`] wrote to this key.
fn holders(session: &PageSession, key: &str) -> Vec<u32> {
    let value = |node: u32| session.world().machines()[node as usize].kv()?.get(key);
    (0..5).filter(|node| value(*node).as_deref() == Some("v")).collect()
}

#[test]
fn a_paused_node_applies_nothing_and_catches_up_when_it_resumes() {
    let (mut session, node) = with_follower();
    choose(&mut session, node, "Pause");
    set(&mut session, "meanwhile");
    play_until(&mut session, "four copies", |session| holders(session, "meanwhile").len() >= 4);
    assert!(!holders(&session, "meanwhile").contains(&node));
    choose(&mut session, node, "Resume");
    play_until(&mut session, "five copies", |session| holders(session, "meanwhile").len() == 5);
    assert_eq!(session.stage().nodes[node as usize].state, NodeState::Follower);
    assert_safe(&session);
}

#[test]
fn leadership_is_transferred_to_the_chosen_node() {
    let (mut session, node) = with_follower();
    let term = session.stage().nodes[node as usize].term;
    choose(&mut session, node, "Transfer leadership");
    play_until(&mut session, "the new leader", |session| session.world().leader() == Some(NodeId(node)));
    assert_eq!(session.stage().nodes[node as usize].term, term + 1);
    assert_safe(&session);
}

#[test]
fn a_node_with_a_wiped_disk_gets_all_data_again() {
    let (mut session, node) = with_follower();
    for item in ["Crash", "Wipe disk", "Restart"] {
        choose(&mut session, node, item);
    }
    assert!(!holders(&session, "first").contains(&node));
    play_until(&mut session, "five copies", |session| holders(session, "first").len() == 5);
    assert_safe(&session);
}
