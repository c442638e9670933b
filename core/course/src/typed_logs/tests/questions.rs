//! Known questions that begin with logs get their published answers. `docs/teaching.md` lists their sources. The logs of
//! the paper and of the study are the published ones. Those for MIT's exams are our own, with the same point.

use std::assert_matches;

use mini_raft_protocol::Index;
use mini_raft_sim::cluster::InitialError;

use super::*;

const FIGURE_7: &str = "(a) 1 1 1 4 4 5 5 6 6
                        (b) 1 1 1 4
                        (c) 1 1 1 4 4 5 5 6 6 6 6
                        (d) 1 1 1 4 4 5 5 6 6 6 7 7
                        (e) 1 1 1 4 4 4 4
                        (f) 1 1 1 2 2 2 3 3 3 3 3";

fn outlook(text: &str) -> Outlook {
    read(text).outlook().expect("the logs follow the plain rules")
}

fn winners(text: &str) -> Vec<u32> {
    outlook(text).ballots.iter().filter(|ballot| ballot.could_win).map(|ballot| ballot.node.0).collect()
}

/// Returns the number of safe entries.
fn safe(text: &str) -> usize {
    let count = |fates: &Vec<Fate>| fates.iter().filter(|fate| **fate == Fate::Safe).count();
    outlook(text).fates.iter().map(count).max().unwrap_or(0)
}

fn broken(text: &str) -> Vec<BrokenRule> {
    let Existence::BreaksRules { broken, .. } = read(text).existence() else {
        panic!("{text} breaks no rule")
    };
    broken
}

#[test]
fn two_leaders_can_write_at_the_same_index() {
    let text = "S1 has 3, S2 has 3 3 4, S3 has 3 3 5";
    let history = assert_history(&read(text));
    let elections: Vec<_> = history.elections.iter().map(|it| (it.term.0, it.leader.0)).collect();
    assert_eq!(elections, [(3, 1), (4, 1), (5, 2)]);
    assert_eq!(history.elections[2].voters, [NodeId(0)]);
    assert_eq!((winners(text), safe(text)), (vec![1, 2], 2));
}

/// Study 1.
#[test]
fn a_single_log_exists_unless_its_terms_decrease_or_it_has_a_hole() {
    let logs = ["(a) 1 1 3 2 2", "(b) 1 1 2 2 2 3", "(c) 1 1 3 3 5", "(d) 1 1 _ 2 2 2 2"];
    assert_matches!(broken(logs[0])[0].error, InitialError::TermDecreases { index: Index(4), .. });
    assert_history(&read(logs[1]));
    assert_history(&read(logs[2]));
    assert_eq!(broken(logs[3])[0].index, Some(Index(3)));
    let together: Vec<_> = broken(&logs.join("\n")).iter().map(|rule| (rule.node.0, rule.beside())).collect();
    assert_eq!(together, [(0, None), (2, Some(NodeId(1))), (3, None)]);
}

/// Study 2, with the labels of its figure.
#[test]
fn entries_on_a_majority_are_not_safe_while_a_later_log_can_win() {
    let text = "log index         1 2 3 4 5 6 7 8
                leader for term 4 1 1 2 2 2 2 4
                                  1 1 1 3
                followers         1 1 2 2 2
                                  1
                                  1 1 2 2 2 2";
    assert_history(&read(text));
    assert_eq!((safe(text), winners(text)), (2, vec![0, 1, 4]));
    let threat = Threat {
        entry: EntryId::new(2, 3),
        holders: 3,
        rival: NodeId(1),
        could_win_now: true,
        must_append: false,
    };
    assert_eq!(outlook(text).threat, Some(threat));
}

/// Study 3.
#[test]
fn each_follower_of_a_leader_gets_its_own_verdict() {
    let leader = "leader for term 7: 1 1 3 3 3 5";
    let followers =
        ["(a) 1 1 2 2 3", "(b) 1 1 2 2 4 5", "(c) 1 1 6 6 6 6 6", "(d) 1 1 3 3 2 2", "(e) 1 1 1 1 1 1"];
    let all = followers.join("\n");
    for logs in [read(&format!("{leader}\n{all}")), read(&format!("{all}\n{leader}"))] {
        let Existence::BreaksRules { broken, possible_others } = logs.existence() else { panic!("{logs}") };
        let name = |node: &NodeId| logs.servers[node.0 as usize].name.as_str();
        assert_eq!(broken.iter().map(|rule| name(&rule.node)).collect::<Vec<_>>(), ["(a)", "(b)", "(d)"]);
        assert_eq!(possible_others.len(), 3);
    }
    let exists = |text: String| matches!(read(&text).existence(), Existence::Yes(_));
    let alone = followers.map(|follower| exists(format!("6 servers\n{leader}\n{follower}")));
    assert_eq!(alone, [false, false, true, false, true]);
    let pair = read(&format!("{leader}\n{}", followers[2])).existence();
    assert_matches!(pair, Existence::NoWinner { possible_among: Some(3), .. });
}

/// S3 can win, and cut the logs of S1 and S2 back to `1`. Then S4 can win.
#[test]
fn an_entry_that_every_possible_winner_has_may_still_be_lost() {
    let text = "14/14/15/2/-";
    assert_history(&read(text));
    assert_eq!((winners(text), safe(text)), (vec![0, 1, 2], 0));
    let threat = Threat {
        entry: EntryId::new(1, 1),
        holders: 3,
        rival: NodeId(3),
        could_win_now: false,
        must_append: false,
    };
    assert_eq!(outlook(text).threat, Some(threat));
}

#[test]
fn no_server_takes_part_in_a_term_after_its_current_one() {
    let existence = |text| read(text).existence();
    let behind = vec![NodeId(0), NodeId(1)];
    assert_eq!(existence("1 (term 1)/1 (term 4)/1 5"), Existence::NoVoters { term: Term(5), behind });
    assert_eq!(assert_history(&read("1 (term 1)/1/1 5")).elections[1].voters, [NodeId(1)]);
    // These logs need a leader of term 3.
    assert_eq!(existence("1 1 (term 2)/1 1 (term 2)/1 2"), Existence::UndecidedTerms);
}

/// Lecture 5.
#[test]
fn a_c_and_d_can_win_in_figure_7() {
    for text in [FIGURE_7.to_owned(), format!("{FIGURE_7}\nleader: 1 1 1 4 4 5 5 6 6 6 (down)")] {
        let votes: Vec<usize> = outlook(&text).ballots.iter().map(|ballot| ballot.granted().len()).collect();
        assert_eq!((&votes[..6], winners(&text)), (&[4, 2, 5, 6, 3, 1][..], vec![0, 2, 3]));
        assert_eq!(outlook(&text).ballots[0].granted(), [0, 1, 4, 5].map(NodeId));
        assert_history(&read(&text));
    }
}

#[test]
fn figure_8_commits_its_old_entry_only_with_a_new_one() {
    let [c, d, e] = ["124/12/12/1/13", "13/13/13/13/13", "124/124/124/1/13"];
    for text in ["12/12/1/1/1", "12/12/1/1/13", c, d, e] {
        assert_history(&read(text));
    }
    assert_eq!([c, d, e].map(safe), [1, 2, 3]);
    assert_eq!([c, e].map(|text| winners(text).contains(&4)), [true, false]);
}

/// 2015.9 to 2015.11.
#[test]
fn an_entry_of_a_minority_can_be_committed_only_if_a_holder_can_win() {
    let text = "S1: 1 2\nS2: 1 3\nS3: 1 3\nS4: 1 4\nS5: 1";
    assert_history(&read(text));
    let second: Vec<Fate> = outlook(text).fates[..4].iter().map(|fates| fates[1]).collect();
    assert_eq!(second, [Fate::WithoutWinner, Fate::Open, Fate::Open, Fate::Open]);
}

/// 2017.8.
#[test]
fn a_high_term_does_not_help_an_old_log() {
    let text = "S1, S2 and S3 have 1 1 2. S4 has 1 1. S5 has 1 1 1 1 and is in term 50.";
    assert_eq!((read(text).servers[4].term, winners(text)), (Some(50), vec![0, 1, 2]));
}

#[test]
fn impossible_logs_name_the_failed_election_and_a_cluster_that_is_large_enough() {
    let election = LostElection {
        term: Term(4),
        log: vec![1],
        needed: 2,
        refusals: vec![(NodeId(0), vec![1, 2]), (NodeId(1), vec![1, 3])],
    };
    assert_eq!(read("12/13/14").existence(), Existence::NoWinner { election, possible_among: Some(5) });
    assert_history(&read("12/13/14/-/-"));
}

#[test]
fn a_leader_may_copy_old_entries_and_append_nothing() {
    let history = assert_history(&read("11/11/12"));
    assert_eq!(history.elections.last().map(|it| (it.term, it.appends)), Some((Term(3), 0)));
    // Here it needs a term between those of the entries.
    assert_history(&read("1 1/1 1/1 2 2/1 2 4 4/1 2 4 5"));
}

/// S7 holds `1 1 4` for a while. With it, S7 wins term 7 and copies `1 1`; term 8 overwrites it.
#[test]
fn logs_that_need_an_overwritten_entry_are_not_called_impossible() {
    assert_eq!(read("11/11/12/13/155/156/15").existence(), Existence::Undecided);
}

#[test]
fn a_run_begins_with_the_logs_and_keeps_all_properties() {
    let logs = read("S1: 3 (term 50)\nS2: 3 3 4\nS3: 3 3 5 (down)");
    let run = play(&logs.scenario().expect("the logs follow the plain rules"));
    let [first, second, third] = [0, 1, 2].map(|id| terms_of(&run.world().machines()[id]));
    assert!(first == second && first.starts_with(&[3, 3, 4]) && first[3] > 50, "{first:?}");
    assert_eq!(third, [3, 3, 5]);
    assert_eq!(read("1 2 (term 1)").scenario(), None);
}

#[test]
fn the_largest_logs_have_a_history_that_fits_into_a_scenario() {
    let own_terms = |server: u64| [vec![1 + 12 * server], vec![2 + 12 * server; ENTRIES_MAX - 1]].concat();
    assert_history(&of_terms(
        &(0..9).map(|server| if server < 5 { own_terms(server) } else { vec![] }).collect::<Vec<_>>(),
    ));
    let staircase = |server: u64| (0..ENTRIES_MAX as u64).map(|index| 11 * (1 + index.min(server))).collect();
    assert_history(&of_terms(&(0..9).map(staircase).collect::<Vec<_>>()));
}

#[test]
fn a_leader_must_fit_the_logs() {
    let conflict = |text| match read(text).existence() {
        Existence::WrongLeader(conflict) => conflict,
        other => panic!("{text}: {other:?}"),
    };
    let leaders @ [leader, holder] = [NodeId(0), NodeId(1)];
    assert_eq!(
        conflict("1 3 (leader, term 3)/1 3 (leader, term 3)/1"),
        LeaderConflict::SameTerm { leaders, term: Term(3) }
    );
    assert_eq!(
        conflict("2 (leader, term 2)/2 2/2"),
        LeaderConflict::LacksEntry { leader, holder, entry: EntryId::new(2, 2) }
    );
    for text in ["1 (leader, term 4)/1 2/1 3", "leader: empty\nS2: 1\nS3: 2"] {
        assert_matches!(conflict(text), LeaderConflict::NotElected { election: Some(_), .. }, "{text}");
    }
}

#[test]
fn a_history_elects_the_given_leaders() {
    for (text, expected) in [
        ("1/1/1 (leader)", &[(1, 2)][..]),
        ("1 1/1 (leader, term 4)/1", &[(1, 0), (4, 1)]),
        ("1 (leader)/1 2/1 2 (leader)", &[(1, 0), (2, 2)]),
        // The leader may have been replaced without knowing it.
        ("1 (leader, term 3)/1 2/1 2", &[(1, 1), (2, 1), (3, 0), (4, 1)]),
        ("-/empty (leader)/-", &[(1, 1)]),
    ] {
        let elections = assert_history(&read(text)).elections;
        assert_eq!(
            elections.iter().map(|it| (it.term.0, it.leader.0)).collect::<Vec<_>>(),
            expected,
            "{text}"
        );
    }
}

#[test]
fn an_entry_is_not_safe_while_a_leader_without_it_can_append_a_later_one() {
    let text = |state| format!("S1 (leader, term 4): 1 2 4 / S2: 1 2 / S3: 1 2 / S4: 1 / S5 ({state}): 1");
    let states = ["leader, term 3", "leader", "leader, term 3, down", "leader, term 1", "term 3"];
    assert_eq!(states.map(|state| safe(&text(state))), [1, 1, 2, 2, 2]);
    let threat = Threat {
        entry: EntryId::new(2, 2),
        holders: 3,
        rival: NodeId(4),
        could_win_now: true,
        must_append: true,
    };
    assert_eq!(outlook(&text(states[0])).threat, Some(threat));
    assert_eq!(safe(&format!("{FIGURE_7}\nleader: 1 1 1 4 4 5 5 6 6 6")), 9);
    assert_eq!(safe("leader: 1 1"), 2);
    assert_eq!(safe(&format!("leader (term 3): {}/1 2/1 2", "1 ".repeat(ENTRIES_MAX))), 1);
}

#[test]
fn no_other_server_can_win_the_term_of_a_typed_leader() {
    for text in ["leader for term 8: 1\n(a) 1\n(b) 1", "S1: 1 (leader) (term 8)\nS2: 1\nS3: 1"] {
        let terms: Vec<_> = read(text).setup().initial.disks.values().map(|disk| disk.term).collect();
        assert_eq!(terms, [Term(8); 3], "{text}");
    }
}

#[test]
fn a_link_keeps_its_logs_and_its_run_whatever_its_names_are() {
    let linked = |link| TypedLogs::from_link(link).expect(link);
    assert_history(&linked("leader=1/1,1/1,1"));
    assert_eq!(linked("leader=1/1/1").setup(), linked("1/1/1").setup());
    assert_eq!(linked("step=1/1,2"), linked("1/1,2"));
}
