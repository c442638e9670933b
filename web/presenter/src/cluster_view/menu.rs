//! The menus of a node and of a message: the possible actions, and which of them make sense now.

use mini_raft_course::parts::Part;
use mini_raft_sim::cluster::{Flight, World};

use super::nodes::{NodeView, StageView};
use crate::analysis::membership::MemberKind;
use crate::graphics::node_state::NodeState;
use crate::msg::{ClusterMsg, MemberChange};
use crate::{t, text};

/// The rate of a fast clock, which gains a second in each second.
const FAST_CLOCK: f64 = 2.0;
/// The rate of a slow clock.
const SLOW_CLOCK: f64 = 0.5;
/// The range of a slow disk's sync times, in milliseconds.
const SLOW_SYNC_MS: (f64, f64) = (50.0, 100.0);

/// The menu of the selected node.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MenuView {
    pub node: u32,
    /// Its name, role and term.
    pub title: String,
    pub items: Vec<MenuItem>,
}

impl MenuView {
    /// Offers a slow clock in place of the fast one.
    pub(crate) fn offer_slow_clock(&mut self) {
        for item in &mut self.items {
            if let ClusterMsg::Clock { node, rate: FAST_CLOCK } = item.msg {
                item.name = t!("Slow clock");
                item.msg = ClusterMsg::Clock { node, rate: SLOW_CLOCK };
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct MenuItem {
    pub name: &'static str,
    /// The letter key that performs the same action, while the menu's node or message is selected or has the focus.
    pub key: char,
    pub msg: ClusterMsg,
    /// Whether it makes sense now.
    pub applies: bool,
    /// Whether it makes sense now, and is allowed.
    pub enabled: bool,
    /// Why the action is impossible in this kind of run, or a warning if it is enabled all the same. Otherwise empty.
    pub why_not: String,
}

impl MenuItem {
    /// Creates an item that is enabled if it applies and nothing forbids it.
    fn new(name: &'static str, key: char, msg: ClusterMsg, applies: bool, why_not: Option<&str>) -> MenuItem {
        MenuItem {
            name,
            key,
            msg,
            applies,
            enabled: applies && why_not.is_none(),
            why_not: why_not.unwrap_or_default().to_owned(),
        }
    }

    /// The part of the page that this action belongs to.
    pub fn part(&self) -> Part {
        self.part_and_words().0
    }

    /// What the action does, in a few words that need no knowledge of Raft.
    pub fn plain_words(&self) -> &'static str {
        self.part_and_words().1
    }

    /// The match has no catch-all, so that a new action does not compile until it has a part and words.
    fn part_and_words(&self) -> (Part, &'static str) {
        use ClusterMsg::*;
        match self.msg {
            Crash(_) => (Part::Power, t!("switch it off")),
            Restart(_) => (Part::Power, t!("switch it on")),
            Pause(_) => (Part::Pause, t!("freeze it")),
            Resume(_) => (Part::Pause, t!("let it go on")),
            TimeOut(_) => (Part::Timeout, t!("make it ask to lead")),
            Elect(_) => (Part::Timeout, t!("play a whole election")),
            Heartbeat(_) => (Part::Timeout, t!("send to all followers")),
            AskAgain(_) => (Part::Requests, t!("send the request again")),
            TransferTo(_) => (Part::Transfer, t!("hand it the crown")),
            TakeSnapshot(_) => (Part::Snapshot, t!("save data, trim log")),
            WipeDisk(_) => (Part::Wipe, t!("erase all it stored")),
            Isolate(_) => (Part::Cuts, t!("cut all its links")),
            Rejoin(_) => (Part::Cuts, t!("repair its links")),
            // Translators: the line below "Fast clock".
            Clock { rate: FAST_CLOCK, .. } => (Part::Hardware, t!("twice the speed")),
            // Translators: the line below "Slow clock".
            Clock { rate: SLOW_CLOCK, .. } => (Part::Hardware, t!("half the speed")),
            Clock { .. } => (Part::Hardware, t!("the right speed")),
            Disk { sync_ms: Some(_), .. } => (Part::Hardware, t!("it writes slowly")),
            Disk { .. } => (Part::Hardware, t!("it writes quickly")),
            // Translators: the line below "Make a voter".
            Member { change: MemberChange::Add, .. } => (Part::Members, t!("its vote counts")),
            Member { change: MemberChange::Learn, .. } => (Part::Members, t!("gets the log, no vote")),
            // Translators: the line below "Remove".
            Member { change: MemberChange::Remove, .. } => (Part::Members, t!("from the cluster")),
            // Translators: the line below "Drop", about a message.
            Drop(_) => (Part::MessageActions, t!("it never arrives")),
            // Translators: the line below "Hold", about a message.
            Hold(_) => (Part::MessageActions, t!("until you release it")),
            // Translators: the line below "Release", about a message.
            Release(_) => (Part::MessageActions, t!("it travels on")),
            Duplicate(_) => (Part::MessageActions, t!("it arrives twice")),
            Delay { .. } => (Part::MessageActions, t!("it arrives later")),
            // No menu has the remaining actions, so they need no words.
            SwitchOff(_) | SwitchOn(_) => (Part::Power, ""),
            Cut { .. } | Heal { .. } | CutBoth(..) | HealBoth(..) | HealAll | Partition(_) => {
                (Part::Cuts, "")
            }
            SpreadTimers | SplitVote | Network(_) => (Part::Laboratory, ""),
            Request { .. } => (Part::Requests, ""),
        }
    }

    /// What stands below its name: a warning, or else its plain words.
    pub fn second_line(&self) -> &str {
        if self.enabled && !self.why_not.is_empty() { &self.why_not } else { self.plain_words() }
    }
}

/// Builds the menu of this node.
pub fn menu_view(stage: &StageView, node: u32) -> Option<MenuView> {
    let view = stage.nodes.iter().find(|view| view.node == node)?;
    Some(MenuView { node, title: view.label(), items: items(stage, view) })
}

/// Returns the action of a letter key, if it makes sense now.
pub fn msg_of_key(items: &[MenuItem], key: char) -> Option<ClusterMsg> {
    items.iter().find(|item| item.enabled && item.key == key).map(|item| item.msg.clone())
}

/// Returns all actions on a node, in the order of its menu. Those that make no sense now are there, but disabled.
fn items(stage: &StageView, view: &NodeView) -> Vec<MenuItem> {
    let node = view.node;
    let is_down = view.state == NodeState::Down;
    let is_paused = matches!(view.state, NodeState::Paused | NodeState::Silent);
    let runs = !is_down && !is_paused;
    let is_voter = view.member == MemberKind::Voter;
    let leads = view.state == NodeState::Leader;
    let another_leads =
        stage.nodes.iter().any(|other| other.state == NodeState::Leader && other.node != node);
    let mut own_links = stage.lanes.iter().filter(|lane| lane.from == node || lane.to == node);
    let has_cut_link = own_links.clone().any(|lane| lane.cut);
    let has_uncut_link = own_links.any(|lane| !lane.cut);

    // `applies` says whether the action fits the node's state. The source of the run, such as a recording, may still
    // forbid it.
    let item = |name, key, msg, applies| {
        let why_not = stage.source.why_forbidden(&msg);
        MenuItem::new(name, key, msg, applies, why_not)
    };
    // Only a leader can change the members.
    let has_leader = leads || another_leads;
    let [first_change, second_change] = member_changes(view.member)
        .map(|(name, key, change)| item(name, key, ClusterMsg::Member { node, change }, has_leader));
    // The items for the clock and the disk switch between the fault and the usual state.
    let is_always_possible = true;
    let rate = if view.has_wrong_clock { 1.0 } else { FAST_CLOCK };
    let sync_ms = (!view.is_slow).then_some(SLOW_SYNC_MS);
    vec![
        item(t!("action on a server" => "Crash"), 'C', ClusterMsg::Crash(node), !is_down),
        item(t!("action on a server" => "Restart"), 'R', ClusterMsg::Restart(node), is_down),
        item(t!("action on a server" => "Pause"), 'P', ClusterMsg::Pause(node), runs),
        item(t!("action on a server" => "Resume"), 'U', ClusterMsg::Resume(node), is_paused),
        item(t!("action on a server" => "Time out"), 'T', ClusterMsg::TimeOut(node), runs && !leads),
        item(t!("Transfer leadership"), 'L', ClusterMsg::TransferTo(node), runs && another_leads && is_voter),
        item(t!("Take snapshot"), 'S', ClusterMsg::TakeSnapshot(node), runs && view.commit_index > 0),
        item(t!("Wipe disk"), 'W', ClusterMsg::WipeDisk(node), is_down),
        item(t!("action on a server" => "Isolate"), 'I', ClusterMsg::Isolate(node), has_uncut_link),
        item(t!("action on a server" => "Heal"), 'H', ClusterMsg::Rejoin(node), has_cut_link),
        item(
            if view.has_wrong_clock { t!("True clock") } else { t!("Fast clock") },
            'K',
            ClusterMsg::Clock { node, rate },
            is_always_possible,
        ),
        item(
            if view.is_slow { t!("Usual disk") } else { t!("Slow disk") },
            'O',
            ClusterMsg::Disk { node, sync_ms },
            is_always_possible,
        ),
        first_change,
        second_change,
    ]
}

/// Returns the two ways in which this membership can change, each with its name and its key.
fn member_changes(member: MemberKind) -> [(&'static str, char, MemberChange); 2] {
    match member {
        MemberKind::Voter | MemberKind::Forgetful => [
            (t!("action on a server" => "Remove"), 'A', MemberChange::Remove),
            (t!("Make a learner"), 'J', MemberChange::Learn),
        ],
        MemberKind::Learner => [
            (t!("Make a voter"), 'A', MemberChange::Add),
            (t!("action on a server" => "Remove"), 'J', MemberChange::Remove),
        ],
        MemberKind::Outside => [
            (t!("Add as a voter"), 'A', MemberChange::Add),
            (t!("Add as a learner"), 'J', MemberChange::Learn),
        ],
    }
}

/// Returns the menu items of a message. A message that waits at a paused node has already arrived: only the release of
/// a message that was held back is still possible.
pub fn message_items(world: &World, flight: &Flight, delay_ms: u32) -> Vec<MenuItem> {
    let id = flight.id;
    let held = flight.held();
    let under_way = !flight.waiting;
    let hold = if held { ClusterMsg::Release(id) } else { ClusterMsg::Hold(id) };
    let why_not = world.record().is_some().then(|| text::live::NO_MESSAGES.get());
    let item = |name, key, msg, applies| MenuItem::new(name, key, msg, applies, why_not);
    vec![
        item(t!("action on a message" => "Drop"), 'D', ClusterMsg::Drop(id), under_way),
        item(
            if held { t!("action on a message" => "Release") } else { t!("action on a message" => "Hold") },
            'H',
            hold,
            held || under_way,
        ),
        item(t!("action on a message" => "Duplicate"), 'U', ClusterMsg::Duplicate(id), under_way),
        item(
            t!("action on a message" => "Delay"),
            'L',
            ClusterMsg::Delay { message: id, ms: delay_ms },
            under_way,
        ),
    ]
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::cluster_view::nodes::LaneView;

    fn stage(roles: &[NodeState]) -> StageView {
        let lane = |from, to| LaneView { from, to, ..LaneView::default() };
        StageView {
            nodes: (0..)
                .zip(roles)
                .map(|(node, role)| NodeView { node, state: *role, commit_index: 1, ..NodeView::default() })
                .collect(),
            lanes: vec![lane(0, 1), lane(1, 0)],
            ..StageView::default()
        }
    }

    fn enabled(stage: &StageView, node: u32) -> Vec<&'static str> {
        let menu = menu_view(stage, node).expect("the node exists");
        menu.items.iter().filter(|item| item.enabled).map(|item| item.name).collect()
    }

    #[test]
    fn only_possible_actions_are_enabled() {
        let stage = stage(&[NodeState::Leader, NodeState::Follower, NodeState::Down, NodeState::Paused]);
        assert_eq!(
            enabled(&stage, 0),
            [
                "Crash",
                "Pause",
                "Take snapshot",
                "Isolate",
                "Fast clock",
                "Slow disk",
                "Remove",
                "Make a learner"
            ]
        );
        assert_eq!(
            enabled(&stage, 1),
            [
                "Crash",
                "Pause",
                "Time out",
                "Transfer leadership",
                "Take snapshot",
                "Isolate",
                "Fast clock",
                "Slow disk",
                "Remove",
                "Make a learner"
            ]
        );
        assert_eq!(enabled(&stage, 2)[..2], ["Restart", "Wipe disk"]);
        assert_eq!(enabled(&stage, 3)[..2], ["Crash", "Resume"]);
    }

    #[test]
    fn what_was_done_to_a_node_can_be_undone() {
        let mut stage = stage(&[NodeState::Leader, NodeState::Follower]);
        stage.nodes[1] = NodeView {
            has_wrong_clock: true,
            is_slow: true,
            member: MemberKind::Learner,
            ..stage.nodes[1].clone()
        };
        let enabled = enabled(&stage, 1);
        for name in ["True clock", "Usual disk", "Make a voter", "Remove"] {
            assert!(enabled.contains(&name), "{enabled:?}");
        }
        stage.nodes.remove(0);
        let menu = menu_view(&stage, 1).expect("the node exists");
        let changes = |item: &&MenuItem| matches!(item.msg, ClusterMsg::Member { .. });
        assert!(menu.items.iter().filter(changes).all(|item| !item.enabled), "nobody leads who could do it");
    }

    #[test]
    fn a_cut_node_can_be_healed() {
        let mut stage = stage(&[NodeState::Leader, NodeState::Follower]);
        stage.lanes.iter_mut().for_each(|lane| lane.cut = true);
        let enabled = enabled(&stage, 1);
        assert!(enabled.contains(&"Heal") && !enabled.contains(&"Isolate"));
    }

    #[test]
    fn shortcuts_act_like_the_enabled_menu_items() {
        let stage = stage(&[NodeState::Leader, NodeState::Down]);
        let leader = menu_view(&stage, 0).expect("node 0");
        assert_eq!(msg_of_key(&leader.items, 'C'), Some(ClusterMsg::Crash(0)));
        assert_eq!(msg_of_key(&leader.items, 'R'), None);
        let down = menu_view(&stage, 1).expect("node 1");
        assert_eq!(msg_of_key(&down.items, 'R'), Some(ClusterMsg::Restart(1)));
    }

    #[test]
    fn each_action_on_a_node_has_its_own_plain_words() {
        let menu = menu_view(&stage(&[NodeState::Leader]), 0).expect("node 0");
        let words: BTreeSet<_> = menu.items.iter().map(MenuItem::plain_words).collect();
        assert!(words.len() == menu.items.len() && !words.contains(""), "{words:?}");
    }

    #[test]
    fn no_two_items_share_a_key() {
        let menu = menu_view(&stage(&[NodeState::Leader]), 0).expect("node 0");
        let mut keys: Vec<char> = menu.items.iter().map(|item| item.key).collect();
        keys.sort_unstable();
        keys.dedup();
        assert_eq!(keys.len(), menu.items.len());
    }
}
