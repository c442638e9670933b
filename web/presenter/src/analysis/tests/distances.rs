//! Distances and waiting times agree with the events of runs in which latencies change and servers crash.

use mini_raft_course::sites::Site;
use mini_raft_protocol::NodeId;
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::EventKind;
use mini_raft_sim::kv::ClientId;

use crate::analysis::distance::{Distance, Latency, NearestMajority, distances, nearest_majority, waited};
use crate::msg::ClusterMsg;
use crate::test_support::opened;
use crate::test_support::random_runs::witness::Witness;
use crate::test_support::random_runs::{RandomRun, SCRIPT_FRAMES, Verdicts, seeds};

#[test]
fn each_distance_is_true() {
    let sites = [site("East", &[0, 1, 2]), site("West", &[3]), site("North", &[4])];
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let mut run = RandomRun::scripted(seed, "", random_step);
        for _ in 0..SCRIPT_FRAMES {
            run.frame();
            let world = run.session.world();
            for distance in distances(world, &sites) {
                verdicts.judge(&run, "Sites", &distance, spans_all_links(&run.witness, &sites, distance));
            }
            if let Some(nearest) = nearest_majority(world, &sites) {
                verdicts.judge(
                    &run,
                    "OwnSite",
                    &nearest.is_in_own_site,
                    is_nearest(&run.witness, &sites[0], nearest),
                );
            }
            for client in world.clients() {
                let time = waited(client, world.now());
                verdicts.judge(
                    &run,
                    "Waited",
                    &time,
                    time == last_wait(&run.witness, client.id(), world.now()),
                );
            }
        }
    }
    verdicts.assert_true_and_reached(&[("Sites", "Distance"), ("OwnSite", "true false"), ("Waited", "Some")]);
}

#[test]
fn a_paused_leader_has_no_nearest_majority() {
    let mut session = opened("#lesson=16.2");
    let sites = [site("East", &[0, 1, 2]), site("West", &[3, 4])];
    assert!(nearest_majority(session.world(), &sites).is_some_and(|nearest| nearest.is_in_own_site));
    session.update(ClusterMsg::Pause(0));
    assert_eq!(nearest_majority(session.world(), &sites), None);
}

fn site(name: &str, servers: &[u32]) -> Site {
    Site { name: name.into(), servers: servers.iter().copied().map(NodeId).collect() }
}

fn random_step(rng: &mut Rng) -> String {
    let node = rng.below(5);
    let latency = [rng.between(1, 20), rng.between(20, 40)];
    match rng.below(16) {
        0 => format!(r#""do": "crash", "node": "node-{node}""#),
        1 => format!(r#""do": "cut", "from": "node-{node}", "to": "node-{}", "both": false"#, (node + 1) % 5),
        2..=6 => format!(r#""do": "restart", "node": "node-{node}""#),
        7..=12 => format!(r#""do": "network", "from": "node-{node}", "latency_ms": {latency:?}"#),
        _ => r#""do": "set", "client": "you", "key": "city", "value": "Oslo""#.to_owned(),
    }
}

fn spans_all_links(witness: &Witness, sites: &[Site], distance: Distance) -> bool {
    let mut times = Vec::new();
    for &one in &sites[distance.sites.0].servers {
        for &other in &sites[distance.sites.1].servers {
            for link in [(one, other), (other, one)] {
                let (least, most) = witness.links[&link].latency;
                times.extend([least, most]);
            }
        }
    }
    times.sort_unstable();
    distance.latency == Latency { least: times[0], most: times[times.len() - 1] }
}

/// A leader of five needs two followers, so the second fastest decides. Only the `large` site has that many.
fn is_nearest(witness: &Witness, large: &Site, nearest: NearestMajority) -> bool {
    let leader = nearest.leader;
    let mut least = Vec::new();
    let mut most = Vec::new();
    let mut reached = vec![leader];
    let mut in_time = vec![leader];
    for id in witness.ids().filter(|id| *id != leader && witness.counts(*id)) {
        if witness.works(leader, id) && witness.works(id, leader) {
            let there = witness.links[&(leader, id)].latency;
            let back = witness.links[&(id, leader)].latency;
            reached.push(id);
            least.push(there.0 + back.0);
            most.push(there.1 + back.1);
            if there.1 + back.1 <= nearest.round_trip.most {
                in_time.push(id);
            }
        }
    }
    least.sort_unstable();
    most.sort_unstable();
    let is_in_own_site =
        large.servers.contains(&leader) && large.servers.iter().all(|id| reached.contains(id));
    witness.leads(leader)
        && nearest.round_trip == Latency { least: least[1], most: most[1] }
        && nearest.is_in_own_site == is_in_own_site
        && (!is_in_own_site || large.servers.iter().all(|id| in_time.contains(id)))
}

fn last_wait(witness: &Witness, own: &ClientId, now: Micros) -> Option<Micros> {
    let mut end = now;
    for event in witness.events.iter().rev() {
        match &event.kind {
            EventKind::Return { client, .. } if client == own => end = event.at,
            EventKind::Invoke { client, .. } if client == own => return Some(end - event.at),
            _ => {}
        }
    }
    None
}
