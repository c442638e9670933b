//! Golden scripts. A script shows a property of Raft with a few commands to real nodes, and records what the nodes do.
//!
//! A script is a file in `tests/golden/`. Its first line states the property. Each block of commands is followed by
//! `---` and by its output, in the notation of `notation.rs`. The test fails if the output differs; `make golden`
//! writes it again. The commands `expect`, `count` and `converged` fail by themselves, so that writing the output again
//! cannot hide a violation. The format comes from the crate `goldenscript`: `( … )` hides the output, `!` marks a
//! command that must fail, and `#` begins a comment.
//!
//! Each message has a line when it is sent. When it arrives, the output shows its effects, or `in silence:` if it has
//! none. `lost:` marks a message that does not arrive.
//!
//! | Command | Effect |
//! |---|---|
//! | `cluster N …` | starts n0 … n(N-1) with empty disks; first command of every script. Accepts the settings below; `without=RULE` leaves a rule out, `rounds=true` shows the rounds of leaders' messages |
//! | `newcomer ID …` | starts a server that waits to be added; accepts the settings below |
//! | `log ID TERM… term=T` | restarts a server with this log, given as the term of each entry, and with current term T (default: the term of the last entry) |
//! | `timeout ID` | the server's election timer runs out |
//! | `tick ID` | the server checks its timers |
//! | `elect ID` | no server hears from a leader for a while, then this one's election timer runs out, and all messages arrive; after a heartbeat interval, its timers are checked, and all messages arrive again |
//! | `heartbeat ID` | a heartbeat interval passes, and the server checks its timers |
//! | `pass MS`, `run MS` | time passes, and timers run out. With `run`, messages arrive at once; with `pass`, they wait |
//! | `skip MS` | time passes, and no server checks its timers |
//! | `deliver …`, `drop …`, `double …`, `hold …` | delivers, loses, duplicates or holds back messages under way. `from=ID to=ID kind=KIND with=INDEX` selects them, and `nth=N` only the Nth of those. After `double`, both copies are last |
//! | `release` | held messages are under way again |
//! | `settle` | delivers all messages, including those that result from them |
//! | `cut ID ID`, `isolate ID…`, `heal` | cuts a link in this direction; cuts all links between these servers and the others; repairs all links |
//! | `slow ID`, `fast ID` | the server's writes wait for `sync`; they are synced at once |
//! | `sync ID count=N` | the server's writes become durable: all, or the oldest N |
//! | `fail ID` | a write of the server fails |
//! | `crash ID`, `restart ID …` | ends the process, and loses what is not synced; also starts it again from its disk, with new settings |
//! | `propose ID NAME… size=N` | clients propose commands |
//! | `read ID NAME`, `readhere ID NAME` | a client reads from the leader; from this server |
//! | `transfer ID ID` | asks the first server to transfer leadership to the second |
//! | `members ID add="ID…" remove="ID…" learners="ID…"` | asks the server for a change of membership |
//! | `snapshot ID size=N` | the server takes a snapshot and compacts its log |
//! | `inject ID ID KIND term=T …` | delivers an invented message from the first server to the second: `last=3@1`, `prev=3@1 entries="4@2" commit=3`, `granted=true`. An AppendEntriesReply confirms `match=3`, or refuses `prev=3@1` |
//! | `state ID…` | shows the state of these servers |
//! | `expect ID …` | fails unless the server has this state: `role=`, `term=`, `vote=`, `leader=`, `log="1@1 2@1"`, `last=2@1`, `durable=`, `commit=`, `commands="a b"`, `answered="a r"` (requests answered and not refused), `config=`, `snapshot=`, `halted=`, `writing=`, `timer=` (whether any runs), and for a leader `match="n1:3"`, `next="n1:4"`, `sends="n1:probe"` |
//! | `count N …` | fails unless N matching messages are under way |
//! | `converged` | fails unless all running servers have the same log and have applied the same commands |
//!
//! Settings: `pre_vote`, `check_quorum`, `max_entries`, `max_bytes`, `max_inflight`, `max_uncommitted`, `chunk`,
//! `lease_drift`.

mod cluster;
mod commands;
mod notation;
mod properties;
#[cfg(test)]
mod scripts;
mod view;

use std::error::Error;

use goldenscript::{Command, Context};
use mini_raft_protocol::Rule;

use cluster::Bench;

/// Whether an expectation of the script `text` fails if its nodes also leave out `rule`. A mere difference in the
/// output does not count.
pub fn notices_without(text: &str, rule: Rule) -> bool {
    let play = || goldenscript::generate(&mut Stage { bench: None, without: Some(rule) }, text);
    // Without a rule, a node may reach a state that its assertions exclude.
    !matches!(std::panic::catch_unwind(play), Ok(Ok(_)))
}

/// The state of a script. There is no bench before the command `cluster`.
#[derive(Default)]
struct Stage {
    bench: Option<Bench>,
    /// A rule that every cluster leaves out, in addition to those of the script.
    without: Option<Rule>,
}

impl goldenscript::Runner for Stage {
    type Command = Command;

    fn run(&mut self, command: &Command, _context: &Context) -> Result<String, Box<dyn Error>> {
        let shown = self.execute(command)?;
        let bench = self.bench.as_mut().ok_or("a script begins with `cluster`")?;
        Ok(bench.take_transcript()? + &shown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn complaint_about(script: &str) -> String {
        goldenscript::generate(&mut Stage::default(), script).expect_err("it should fail").to_string()
    }

    /// An expectation that is not met fails, even when the output is written again.
    #[test]
    fn an_expectation_that_is_not_met_fails() {
        let complaint = complaint_about("cluster 3\n(elect n0)\nexpect n0 role=leader term=2\n---\n");
        assert!(complaint.contains("n0: term is 1, not 2"), "{complaint}");
        let complaint = complaint_about("cluster 3\n(timeout n0)\ncount 3 kind=PreVote\n---\n");
        assert!(complaint.contains("2 such messages are under way, not 3"), "{complaint}");
        let complaint = complaint_about("cluster 3\nlog n0 1 1\nconverged\n---\n");
        assert!(complaint.contains("these differ"), "{complaint}");
    }

    /// A violation fails. Here, the script itself creates an impossible entry.
    #[test]
    fn a_violated_property_fails_the_script() {
        let complaint = complaint_about("cluster 3\n(elect n0)\nlog n1 1\n---\n");
        assert!(complaint.contains("log matching: 1@1"), "{complaint}");
        let vote_twice = "(cluster 3 pre_vote=false)\n(timeout n0)\n(settle)\n(isolate n0)\n(log n1 term=0)\n(log n2 term=0)\n";
        let complaint = complaint_about(&format!("{vote_twice}(timeout n1)\n(settle)\n---\n"));
        assert!(complaint.contains("election safety: n0 and n1 lead in term 1"), "{complaint}");
    }

    #[test]
    fn a_script_that_leaves_out_a_rule_may_violate_properties() {
        let script = "(cluster 3 without=vote-is-durable)\n(elect n0)\nlog n1 1\n---\n";
        assert!(goldenscript::generate(&mut Stage::default(), script).is_ok());
    }
}
