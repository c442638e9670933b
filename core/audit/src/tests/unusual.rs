//! Programs that are unusual but safe are not accused.

use serde_json::{Value, json};

use super::script::*;

pub(super) fn without(mut body: Value, names: &[&str]) -> Value {
    body.as_object_mut().expect("a message").retain(|name, _| !names.contains(&name.as_str()));
    body
}

#[test]
fn append_ok_may_answer_append_entries() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    let request = with(append(1, (0, 0), &[1, 1], 0), "type", json!("append"));
    let answer = with(success(1, true), "type", json!("append_ok"));
    let mut unlinked = script.clone();
    script.ask("a", "b", request.clone(), answer.clone());
    script.send("a", "b", append(1, (2, 1), &[], 2));
    script.is_clean();

    unlinked.send_and_deliver("a", "b", request);
    unlinked.send_and_deliver("b", "a", answer);
    unlinked.send("a", "b", append(1, (2, 1), &[], 2));
    unlinked.is_refused("reply_to");
}

#[test]
fn a_vote_may_arrive_in_a_message_that_names_no_request() {
    let elected_by = |vote_given: Value| {
        let mut script = Script::new();
        script.send_and_deliver("a", "b", vote(1, (0, 0)));
        script.send_and_deliver("b", "a", vote_given);
        script.ask("a", "b", append(1, (0, 0), &[], 0), success(1, true));
        script
    };
    elected_by(json!({"type": "endorse", "term": 1})).is_clean();
    elected_by(json!({"vote_granted": true})).is_refused("reply_to");
}

#[test]
fn only_a_usual_name_makes_a_request_a_binding_vote() {
    let twice = |name: &str, value: Value| {
        let mut script = Script::new();
        let request = with(vote(1, (0, 0)), name, value);
        script.ask("a", "b", request.clone(), granted(1, true));
        let line = script.ask("c", "b", request, granted(1, true));
        (script, line)
    };
    for (name, value) in [("type", json!("canvass_votes")), ("round", json!("pre")), ("dry_run", json!(1))] {
        twice(name, value).0.is_refused("could mark a pre-vote");
    }
    for name in ["Raft.RequestVote", "Node.HandleRequestVoteRPC", "vote_req", "/raft.Peer/Vote"] {
        let (script, line) = twice("type", json!(name));
        script.breaks("one-vote-per-term", line);
    }
}

#[test]
fn a_field_that_is_unused_or_only_names_the_request_marks_no_pre_vote() {
    for (name, value) in [
        ("Type", json!("RequestVote")),
        ("msg_type", json!("VOTE_REQUEST")),
        ("kind", json!("RequestVoteArgs")),
        ("prev_log_index", json!(null)),
        ("mode", json!(null)),
    ] {
        let named = with(vote(1, (0, 0)), name, value);
        for request in [without(named.clone(), &["type"]), named] {
            let mut script = Script::new();
            script.ask("a", "b", request.clone(), granted(1, true));
            script.is_clean();
            let line = script.ask("c", "b", request, granted(1, true));
            script.breaks("one-vote-per-term", line);
        }
    }
}

#[test]
fn the_type_of_a_message_may_be_in_a_field_of_another_name() {
    for name in ["Type", "msg_type", "MessageType"] {
        let typed = |body, kind| with(without(body, &["type"]), name, json!(kind));
        let mut script = Script::new();
        for (candidate, kind) in [("a", "PreVote"), ("c", "PreVote"), ("a", "RequestVote")] {
            script.ask(candidate, "b", typed(vote(1, (0, 0)), kind), granted(1, true));
        }
        script.ask("a", "b", typed(append(1, (0, 0), &[], 0), "AppendEntries"), success(1, true));
        script.is_clean();
        assert!(!script.report().unchecked.concat().contains(name), "{:#?}", script.report());
    }
}

#[test]
fn a_heartbeat_may_name_no_previous_entry() {
    let heartbeat = append(1, (2, 1), &[], 2);
    let nulls = with(with(heartbeat.clone(), "prev_log_index", json!(null)), "prev_log_term", json!(null));
    for heartbeat in [without(heartbeat, &["prev_log_index", "prev_log_term"]), nulls] {
        let mut script = Script::replicated();
        script.ask("a", "c", heartbeat.clone(), success(1, true));
        script.is_clean();
        let line = script.send("a", "c", with(heartbeat, "leader_commit", json!(3)));
        script.breaks("commit-majority", line);
    }
}

#[test]
fn a_program_may_leave_success_unset_for_heartbeats() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    script.ask("a", "b", append(1, (0, 0), &[], 0), success(1, false));
    script.ask("a", "b", append(1, (0, 0), &[1, 1], 0), success(1, true));
    script.ask("a", "b", append(1, (2, 1), &[], 0), success(1, false));
    script.is_clean();
    let line = script.ask("a", "b", append(1, (2, 1), &[1], 0), success(1, false));
    script.breaks("matching-kept", line);
}

#[test]
fn a_commit_index_may_name_the_first_entry_that_is_not_committed() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    script.send("a", "b", append(1, (0, 0), &[], 1));
    script.ask("a", "b", append(1, (0, 0), &[1], 1), success(1, true));
    script.send("a", "c", append(1, (1, 1), &[1], 2));
    script.elect("b", "c", 2, (1, 1));
    script.send("b", "c", append(2, (1, 1), &[2], 1));
    script.is_clean();
    let line = script.send("b", "c", append(2, (2, 2), &[], 3));
    script.breaks("commit-majority", line);
}

#[test]
fn a_candidate_may_count_a_dummy_entry_that_has_a_term() {
    let mut script = Script::new();
    script.elect("a", "b", 2, (1, 1));
    script.ask("a", "b", append(2, (0, 1), &[2, 2], 0), success(2, true));
    script.elect("b", "c", 3, (3, 2));
    script.is_unchecked("count indexes differently");
}

#[test]
fn a_leader_that_sends_its_dummy_entry_is_refused_and_not_accused() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    let whole_log = json!([{"term": 0}, {"term": 1, "command": 7}]);
    for prev in [(0, 0), (1, 1)] {
        script.ask("a", "b", with(append(1, prev, &[], 0), "entries", whole_log.clone()), success(1, true));
    }
    script.is_refused("dummy entry");
}

#[test]
fn a_follower_may_refuse_while_it_installs_a_snapshot() {
    for is_done_first in [false, true] {
        let mut script = Script::replicated();
        let installing = script.send_and_deliver("a", "b", snapshot(1, (1, 1)));
        let request = script.send_and_deliver("a", "b", append(1, (2, 1), &[1], 1));
        if is_done_first {
            script.answer(installing, json!({"term": 1}));
        }
        script.answer(request, success(1, false));
        script.is_clean();
    }
}

#[test]
fn a_follower_may_say_that_it_refuses_for_another_reason() {
    for (name, value) in [("Busy", json!(true)), ("reason", json!("installing a snapshot"))] {
        let mut script = Script::replicated();
        script.ask("a", "b", append(1, (2, 1), &[1], 0), with(success(1, false), name, value));
        script.is_clean();
    }
    let mut script = Script::replicated();
    let conflict = with(success(1, false), "Conflict", json!(true));
    let line = script.ask("a", "b", append(1, (2, 1), &[1], 0), conflict);
    script.breaks("matching-kept", line);
}

#[test]
fn a_follower_may_refuse_new_entries_if_it_can_tell_that_they_were_overtaken() {
    let (entries, heartbeat) = (append(1, (2, 1), &[1], 0), append(1, (2, 1), &[], 0));
    let numbered = (with(entries.clone(), "Seq", json!(1)), with(heartbeat.clone(), "Seq", json!(2)));
    for (old, new) in [numbered, (entries, with(heartbeat, "leader_commit", json!(1)))] {
        let mut script = Script::replicated();
        let old = script.send("a", "b", old);
        script.ask("a", "b", new, success(1, true));
        script.deliver(old);
        script.answer(old, success(1, false));
        script.is_clean();
    }
}

#[test]
fn a_success_may_concern_only_the_term() {
    let mut script = Script::replicated();
    script.ask("a", "c", append(1, (2, 1), &[], 0), with(success(1, true), "LogMatched", json!(false)));
    script.is_clean();
    let answer = with(success(1, true), "Mismatch", json!(false));
    let line = script.ask("a", "b", append(1, (3, 1), &[], 0), answer);
    script.breaks("prev-log-checked", line);
}

#[test]
fn a_follower_may_take_only_some_entries_if_it_says_so() {
    for name in ["index", "ack", "LastLogIndex"] {
        let mut script = Script::replicated();
        script.ask("a", "c", append(1, (0, 0), &[1, 1], 0), with(success(1, true), name, json!(1)));
        script.send("c", "b", vote(2, (1, 1)));
        script.is_clean();
    }
}

#[test]
fn one_kind_of_answer_may_repeat_the_term_of_its_request() {
    let mut script = Script::replicated();
    script.elect("b", "c", 2, (2, 1));
    script.ask("c", "b", vote(1, (0, 0)), granted(2, false));
    script.ask("a", "b", append(1, (2, 1), &[], 0), success(1, false));
    script.is_clean();
}

#[test]
fn a_leader_that_lost_its_disk_may_have_an_empty_log() {
    let mut script = Script::replicated();
    script.event("wipe", "a");
    script.send("a", "b", vote(2, (0, 0)));
    script.is_unchecked("lost its disk");
}

#[test]
fn a_command_may_change_the_members_in_words_or_in_a_list() {
    for command in [json!("remove_server c"), json!(["remove-node", "c"])] {
        let mut script = Script::replicated();
        let entries = json!([{"term": 1, "command": command}]);
        script.send("a", "b", with(append(1, (2, 1), &[], 3), "entries", entries));
        script.is_unchecked("the members seem to change");
    }
}

#[test]
fn a_server_may_be_alone() {
    let mut script = Script::new();
    script.lines[0]["nodes"] = json!(["a"]);
    script.elect("a", "a", 1, (0, 0));
    script.ask("a", "a", append(1, (0, 0), &[1], 1), success(1, true));
    script.is_clean();
}

#[test]
fn a_program_that_restarts_its_indexes_in_each_term_is_judged_only_by_its_elections() {
    for first in [0, 1] {
        let mut script = Script::new();
        script.elect("a", "b", 1, (0, 0));
        script.ask("a", "b", append(1, (0, 0), &[1, 1], 0), success(1, true));
        script.elect("b", "a", 2, (first + 1, 1));
        script.ask("b", "a", append(2, (first + 1, 1), &[2], 2), success(2, true));
        script.ask("b", "a", append(2, (first, 2), &[2], 3), success(2, true));
        script.is_refused("in its own way");
        let line = script.elect("c", "a", 2, (0, 0));
        script.breaks("one-vote-per-term", line);
        script.send("c", "a", append(2, (0, 0), &[], 0));
        assert!(script.report().findings.iter().any(|finding| finding.rule == "election-safety"));
    }
}

#[test]
fn a_wrong_term_in_one_field_is_not_taken_for_a_numbering() {
    let mut candidate = Script::replicated();
    let line = candidate.elect("c", "b", 2, (0, 1));
    candidate.breaks("log-up-to-date", line);

    let mut leader = Script::replicated();
    leader.elect("b", "c", 2, (2, 1));
    leader.send("b", "c", append(2, (2, 1), &[2], 0));
    let line = leader.send("b", "c", append(2, (1, 2), &[1, 2], 0));
    leader.breaks("leader-append-only", line);
}
