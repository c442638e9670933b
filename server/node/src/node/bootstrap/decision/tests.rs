//! The rule for founding a cluster, for every size, every order of starting and every combination of flags.

use super::*;

/// The most nodes that a cluster can have.
const NODES_MAX: u32 = 9;

/// `--new-cluster` and `--join`.
const FLAGS: [(bool, bool); 4] = [(false, false), (true, false), (false, true), (true, true)];

fn first(count: u32) -> Vec<NodeId> {
    (0..count).map(NodeId).collect()
}

fn log(last_index: u64, voters: &[u32]) -> Answer {
    Answer::HasLog { last_index: Index(last_index), voters: voters.iter().copied().map(NodeId).collect() }
}

/// What node-0 decides without flags, on these answers of node-1, node-2 and so on.
fn without_flags(answers: impl IntoIterator<Item = Answer>) -> Decision {
    let node = EmptyNode { id: NodeId(0), new_cluster: false, join: false };
    decide(node, &(1..).map(NodeId).zip(answers).collect())
}

/// The voters with which a node stands for election, if it does.
fn voters_of(decision: &Decision) -> Option<&[NodeId]> {
    match decision {
        Decision::Start(Start::Voter { voters } | Start::OnProbation { voters, .. }) => Some(voters),
        Decision::Start(Start::Join | Start::WithoutVote | Start::LostDisk) | Decision::Wait(_) => None,
    }
}

/// Any majority that relied on a lost disk includes one of the nodes that are asked.
#[test]
fn enough_answers_always_include_a_witness_of_an_earlier_disk() {
    for others in 0..20 {
        let all = others + 1;
        assert_eq!(majority_with_us(others) + 1, all / 2 + 1);
        assert!(
            others == 0 || majority_with_us(others) + witnesses_needed(others) > others,
            "{others} others"
        );
    }
}

#[test]
fn the_rule_holds_for_all_answers_and_flags() {
    // No log names the listed nodes as its voters, so a node that takes those has founded a cluster.
    let kinds = [
        Answer::Down,
        Answer::Failed("busy".to_owned()),
        Answer::KnowsOtherDisk,
        Answer::Empty,
        log(9, &[]),
        log(8, &[0, 1, 8]),
        log(7, &[1, 2]),
    ];
    for others in 0..=5 {
        for number in 0..kinds.len().pow(others) {
            let kind = |peer| kinds[number / kinds.len().pow(peer) % kinds.len()].clone();
            let answers: Answers = (0..others).map(|peer| (NodeId(peer + 1), kind(peer))).collect();
            let count = |kind: &Answer| answers.values().filter(|answer| *answer == kind).count() as u32;
            let (empty, down) = (count(&Answer::Empty), count(&Answer::Down));
            for (new_cluster, join) in FLAGS {
                let node = EmptyNode { id: NodeId(0), new_cluster, join };
                let decision = decide(node, &answers);
                let is_majority = 2 * (empty + 1) > others + 1;
                let may_found = empty == others || (new_cluster && empty + down == others && is_majority);
                assert_eq!(
                    voters_of(&decision) == Some(&first(others + 1)),
                    may_found && !join,
                    "{node:?} {answers:?} {decision:?}"
                );
                assert_eq!(
                    decision == Decision::Start(Start::LostDisk),
                    count(&Answer::KnowsOtherDisk) > 0,
                    "{node:?} {answers:?} {decision:?}"
                );
            }
        }
    }
}

/// The cluster has `old` voters, and `--peers` lists more: it grows, or it has shrunk. Any of the other nodes may run.
#[test]
fn no_new_node_stands_for_election_beside_a_cluster_of_any_size() {
    for (old, listed) in (2..=NODES_MAX).flat_map(|listed| (1..listed).map(move |old| (old, listed))) {
        let everybody = (1_u32 << (listed - 1)) - 1;
        for running in 0..=everybody {
            let answer = |peer: u32| match (running >> peer & 1 == 1, peer < old) {
                (false, _) => Answer::Down,
                (true, true) => Answer::HasLog { last_index: Index(1), voters: first(old) },
                (true, false) => Answer::Empty,
            };
            let answers: Answers = (0..listed - 1).map(|peer| (NodeId(peer), answer(peer))).collect();
            let all_logs_are_down = running.trailing_zeros() >= old;
            for (new_cluster, join) in FLAGS {
                let node = EmptyNode { id: NodeId(listed - 1), new_cluster, join };
                let decision = decide(node, &answers);
                let takes_the_risk = new_cluster && !join && all_logs_are_down;
                assert!(
                    voters_of(&decision).is_none() || takes_the_risk,
                    "{node:?} {answers:?} {decision:?}"
                );
                if running == everybody {
                    assert_eq!(decision, Decision::Start(Start::Join), "{node:?} {answers:?}");
                }
            }
        }
    }
}

/// A node in the model of a starting cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Model {
    /// It does not run. If it has a log, the log has these voters.
    Off(Option<Vec<NodeId>>),
    Asking {
        new_cluster: bool,
        join: bool,
    },
    Running {
        voters: Vec<NodeId>,
        has_log: bool,
    },
}

impl Model {
    fn answer(&self) -> Answer {
        match self {
            Model::Off(_) => Answer::Down,
            Model::Asking { .. } | Model::Running { has_log: false, .. } => Answer::Empty,
            Model::Running { voters, .. } => Answer::HasLog { last_index: Index(1), voters: voters.clone() },
        }
    }
}

/// All states that can follow when the node at `index` takes a step, in a cluster whose true voters are `voters`.
fn steps(nodes: &[Model], index: usize, voters: &[NodeId]) -> Vec<Model> {
    let id = NodeId(index as u32);
    match &nodes[index] {
        Model::Off(Some(voters)) => vec![Model::Running { voters: voters.clone(), has_log: true }],
        Model::Off(None) => FLAGS.map(|(new_cluster, join)| Model::Asking { new_cluster, join }).to_vec(),
        &Model::Asking { new_cluster, join } => {
            let mut answers: Answers = (0..).map(NodeId).zip(nodes.iter().map(Model::answer)).collect();
            answers.remove(&id);
            let decision = decide(EmptyNode { id, new_cluster, join }, &answers);
            if let Decision::Wait(_) = decision {
                assert!(
                    nodes.iter().any(|node| matches!(node, Model::Off(_))),
                    "{id} waits for ever: {nodes:?}"
                );
                return Vec::new();
            }
            let taken = voters_of(&decision).unwrap_or_default();
            let sees_a_log = answers.values().any(|answer| matches!(answer, Answer::HasLog { .. }));
            if new_cluster && !join && !sees_a_log && taken != voters {
                // The documented risk of the flag.
                assert!(nodes.iter().any(|node| matches!(node, Model::Off(Some(_)))), "{id}: {nodes:?}");
                return Vec::new();
            }
            let right = if voters.contains(&id) && !join { voters } else { &[] };
            assert_eq!(taken, right, "{id} in {nodes:?}");
            vec![Model::Running { voters: taken.to_vec(), has_log: false }]
        }
        Model::Running { voters: own, has_log: false } if voters.contains(&id) => {
            // It gets a log by winning an election, or from a leader.
            let running = || nodes[..voters.len()].iter().filter(|it| matches!(it, Model::Running { .. }));
            let has_leader = running()
                .any(|it| matches!(it, Model::Running { voters, has_log: true } if !voters.is_empty()));
            let gets_log = 2 * running().count() > voters.len() && (has_leader || !own.is_empty());
            gets_log.then(|| Model::Running { voters: own.clone(), has_log: true }).into_iter().collect()
        }
        Model::Running { .. } => Vec::new(),
    }
}

/// Nodes start, decide and get the log in every order, each with any flags. Every node ends with the true voters or with
/// none, and none waits when all run. The cluster is new, or has logs on any majority of its first voters.
#[test]
fn every_order_of_starting_leads_to_one_cluster() {
    for listed in 1..=mini_raft_sweep::short_or_full(4, 5) {
        let existing = (1..=listed).flat_map(|old| (old / 2 + 1..=old).map(move |logs| (old, logs)));
        for (old, logs) in existing.chain([(listed, 0)]) {
            let voters = first(old);
            let off: Vec<Model> =
                (0..listed).map(|it| Model::Off((it < logs).then(|| voters.clone()))).collect();
            let (mut seen, mut open) = (BTreeSet::from([off.clone()]), vec![off]);
            while let Some(nodes) = open.pop() {
                for index in 0..nodes.len() {
                    for step in steps(&nodes, index, &voters) {
                        let mut next = nodes.clone();
                        next[index] = step;
                        if seen.insert(next.clone()) {
                            open.push(next);
                        }
                    }
                }
            }
            let member = Model::Running { voters: voters.clone(), has_log: true };
            let is_whole = |nodes: &Vec<Model>| nodes[..voters.len()].iter().all(|node| *node == member);
            assert!(seen.iter().any(is_whole), "{logs} logs, {old} voters, {listed} listed");
        }
    }
}

#[test]
fn the_longest_log_that_names_voters_decides() {
    let voter = Decision::Start(Start::Voter { voters: first(3) });
    assert_eq!(without_flags([log(5, &[0, 1, 2]), log(9, &[])]), voter);
    assert_eq!(without_flags([log(5, &[0, 1, 2]), log(9, &[1, 2])]), Decision::Start(Start::Join));
    assert_eq!(
        without_flags([Answer::Empty, log(9, &[])]),
        Decision::Wait(WaitReason::VotersUnknown(NodeId(2)))
    );
}

#[test]
fn removed_nodes_do_not_keep_a_new_one_waiting() {
    let answers = |last: Answer| -> Answers {
        (1..).map(NodeId).zip([Answer::Down, Answer::Down, log(9, &[2, 3, 4]), last]).collect()
    };
    assert!(can_be_added(NodeId(0), &answers(log(9, &[2, 3, 4]))));
    assert!(!can_be_added(NodeId(0), &answers(Answer::Down)), "one voter of three");
    assert!(!can_be_added(NodeId(0), &answers(log(10, &[0, 3, 4]))), "it is a voter");
}

/// New nodes have never met a lost disk, so their answers say nothing about one.
#[test]
fn only_voters_are_witnesses_for_a_voter() {
    let decision = without_flags([log(5, &[0, 1, 2]), Answer::Down, Answer::Empty, Answer::Empty]);
    assert_eq!(decision, Decision::Wait(WaitReason::TooFewAnswers { missing: 1, silent: vec![NodeId(2)] }));
}
