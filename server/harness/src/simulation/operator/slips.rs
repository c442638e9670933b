//! Draws wrong commands from right ones. Nothing here knows what a node makes of them.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::rng::Rng;

use crate::simulation::flags::Flags;
use crate::simulation::plan::pick;

/// A machine that does not exist.
pub(super) const NOWHERE: usize = 99;
/// The name of a cluster that does not exist.
pub(super) const OTHER_CLUSTER: &str = "another-cluster";

/// How a command goes wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slip {
    WrongMachine,
    Twice,
    /// A flag is that of an earlier command.
    OldFlag,
    MistypedFlag,
    MissingFlag,
    Interrupted,
}

impl Slip {
    pub(super) fn draw(rng: &mut Rng) -> Slip {
        use Slip::*;
        *pick(
            rng,
            &[WrongMachine, Twice, OldFlag, OldFlag, MistypedFlag, MistypedFlag, MissingFlag, Interrupted],
        )
    }

    /// The name under which reports count it.
    pub(super) fn name(self) -> &'static str {
        match self {
            Slip::WrongMachine => "mistake: wrong machine",
            Slip::Twice => "mistake: twice",
            Slip::OldFlag => "mistake: old flag",
            Slip::MistypedFlag => "mistake: mistyped flag",
            Slip::MissingFlag => "mistake: missing flag",
            Slip::Interrupted => "mistake: interrupted",
        }
    }
}

/// The commands that have started nodes, as a shell remembers them.
pub(super) struct History {
    pub(super) commands: Vec<Flags>,
    pub(super) machines: usize,
}

impl History {
    /// Draws what this slip makes of the `right` flags. They may stay as they are.
    pub(super) fn garble(&self, right: &Flags, slip: Slip, rng: &mut Rng) -> Flags {
        let source = match slip {
            Slip::Twice | Slip::Interrupted => return right.clone(),
            Slip::WrongMachine => return pick(rng, &self.commands).clone(),
            Slip::OldFlag => pick(rng, &self.commands).clone(),
            Slip::MistypedFlag => self.mistype_all(right, rng),
            Slip::MissingFlag => Flags::only(right.id),
        };
        let mut wrong = right.clone();
        while wrong != source && (wrong == *right || rng.chance(0.3)) {
            match rng.below(7) {
                0 => wrong.id = source.id,
                1 => wrong.peers.clone_from(&source.peers),
                2 => wrong.advertise_url = source.advertise_url,
                3 => wrong.join = source.join,
                4 => wrong.cluster.clone_from(&source.cluster),
                5 => wrong.new_cluster = source.new_cluster,
                _ => wrong.secret_file = source.secret_file,
            }
        }
        wrong
    }

    fn mistype_all(&self, right: &Flags, rng: &mut Rng) -> Flags {
        let mut peers = right.peers.clone();
        if !peers.is_empty() {
            let [one, other] = [(); 2].map(|()| rng.below(peers.len() as u64) as usize);
            match rng.below(4) {
                0 => drop(peers.remove(one)),
                1 => peers[one].0 = self.draw_id(rng),
                2 => peers[one].1 = self.draw_url(rng),
                _ => (peers[one].1, peers[other].1) = (peers[other].1, peers[one].1),
            }
        }
        Flags {
            id: self.draw_id(rng),
            peers,
            advertise_url: Some(self.draw_url(rng)),
            join: Some(self.draw_url(rng)),
            cluster: Some(OTHER_CLUSTER.to_owned()),
            new_cluster: !right.new_cluster,
            secret_file: "another-secret",
        }
    }

    fn draw_id(&self, rng: &mut Rng) -> NodeId {
        NodeId(rng.below(self.machines as u64) as u32)
    }

    fn draw_url(&self, rng: &mut Rng) -> usize {
        if rng.chance(0.2) { NOWHERE } else { rng.below(self.machines as u64) as usize }
    }
}
