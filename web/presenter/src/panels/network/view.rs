//! The view of the network panel.

use mini_raft_sim::cluster::{Link, World};

/// Maximum number of nodes in a simulated cluster.
pub const NODES_MAX: u32 = mini_raft_sim::scenario::limits::NODES;

/// The settings and the state of the network.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NetworkView {
    /// The values of the sliders for all links.
    pub links: LinkValues,
    /// The number of link directions with special settings.
    pub special_links: u64,
    /// The number of link directions that are cut.
    pub cut_links: u64,
    pub nodes: u32,
}

/// What the sliders of a link show.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LinkValues {
    pub latency_ms_min: f64,
    pub latency_ms_max: f64,
    /// The probability that a message is lost.
    pub loss: f64,
    /// The probability that a message arrives twice.
    pub duplicate: f64,
}

pub fn network_view(world: &World) -> NetworkView {
    let network = world.network();
    let default = network.default_setup();
    let is_special = |link: &Link| {
        link.latency != default.latency || link.loss != default.loss || link.duplicate != default.duplicate
    };
    let (least, most) = default.latency;
    NetworkView {
        links: LinkValues {
            latency_ms_min: least.as_millis_f64(),
            latency_ms_max: most.as_millis_f64(),
            loss: default.loss,
            duplicate: default.duplicate,
        },
        special_links: network.links().filter(|(_, _, link)| is_special(link)).count() as u64,
        cut_links: network.links().filter(|(_, _, link)| link.cut).count() as u64,
        nodes: world.machines().len() as u32,
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;
    use mini_raft_sim::cluster::command::NetworkChange;
    use mini_raft_sim::cluster::{Command, Target};

    use super::*;
    use crate::test_support::test_run::TestRun;

    #[test]
    fn cut_directions_and_nodes_are_counted() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.isolate(leader);
        let view = network_view(sample.world());
        assert_eq!((view.cut_links, view.nodes), (8, 5));
    }

    #[test]
    fn a_link_with_settings_of_its_own_is_counted() {
        let (mut sample, _) = TestRun::with_leader();
        let change = NetworkChange { loss: Some(0.5), ..NetworkChange::default() };
        let (from, to) = (Some(Target::Node(NodeId(0))), Some(Target::Node(NodeId(1))));
        sample.command(Command::Network { from, to, change });
        let view = network_view(sample.world());
        let default = LinkValues { latency_ms_min: 5.0, latency_ms_max: 15.0, loss: 0.0, duplicate: 0.0 };
        assert_eq!((view.special_links, view.links), (1, default));
    }
}
