//! Commands prefer a member to a removed node, and say when their answer may be old.

use crate::fixture::{STEADY, TestCluster, stderr, stdout};

const STALE_READS: [&[&str]; 2] =
    [&["get", "city", "--consistency", "stale"], &["list", "--consistency", "stale"]];

#[test]
fn no_command_passes_off_the_state_of_a_removed_or_leaderless_node_as_current() {
    let test = TestCluster::start(3, &[STEADY]);
    test.make_leader("node-1");
    test.put("city", "Oslo");
    test.all_equal();
    // Without node-2, the removal cannot be committed before node-0 has heard of it.
    test.done(&["members", "--learner", "node-2"]);
    test.done(&["members", "--remove", "node-0"]);
    test.put("city", "Rome");
    let applied = test.status("node-1").last_applied;
    test.until("node-2", "the write", |status| status.last_applied >= applied);

    for read in STALE_READS {
        let of_any = test.run(read);
        assert!(stdout(&of_any).contains("Rome") && !stderr(&of_any).contains("warning"), "{of_any:?}");
        let of_removed = test.run(&[read, &["--url", test.url("node-0").as_str()]].concat());
        assert!(
            stdout(&of_removed).contains("Oslo") && stderr(&of_removed).contains("removed"),
            "{of_removed:?}"
        );
    }

    test.kill("node-1");
    test.until("node-2", "the loss of the leader", |status| status.leader.is_none());
    for read in STALE_READS {
        let output = test.run(read);
        assert!(stdout(&output).contains("Rome"), "{output:?}");
        assert!(stderr(&output).contains("does not know a leader"), "{output:?}");
    }
    assert!(stderr(&test.run(&["members"])).contains("may be old"));

    test.kill("node-0");
    let data = test.data("node-0");
    let data = data.to_str().expect("UTF-8");
    for command in [&["inspect", data][..], &["recover", data, "--data", "recovered"]] {
        let said = test.done(command);
        assert!(said.contains("may lack many writes"), "{said}");
    }
}
