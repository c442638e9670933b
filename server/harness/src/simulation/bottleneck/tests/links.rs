//! Reads and snapshots on links that are narrow or long.

use tokio::task::JoinSet;

use super::*;
use crate::simulation::network::Disturbance;

const VALUE_BYTES: usize = 50_000;

#[test]
fn reads_do_not_keep_entries_from_a_follower_on_a_narrow_link() {
    play_script(three_nodes(), |mut cluster, leader| async move {
        let [slow, _] = leader.followers();
        narrow_link(&cluster, leader, slow, 8).await;
        cluster.check_writes(leader).await?;
        let _readers = start_readers(leader);
        for _ in 0..3 {
            cluster.check_writes(leader).await?;
            sleep(Duration::from_secs(1)).await;
        }
        ensure!(
            cluster.status(slow).await?.last_applied == cluster.status(leader.machine).await?.last_applied
        );
        Ok(())
    });
}

#[test]
fn reads_do_not_keep_a_snapshot_from_a_follower_on_a_narrow_link() {
    play_script(three_nodes(), |mut cluster, leader| async move {
        let late = leave_follower_behind(&mut cluster, leader, 1).await?;
        narrow_link(&cluster, leader, late, 20).await;
        let _readers = start_readers(leader);
        cluster.start(late).await;
        expect_catch_up(&cluster, leader, late, Duration::from_secs(7)).await
    });
}

/// One follower misses many rounds. Afterwards, reads depend on it alone, and no entry helps it along.
#[test]
fn lost_rounds_do_not_stall_reads() {
    play_script(three_nodes(), |mut cluster, leader| async move {
        let [first, second] = leader.followers();
        cluster.check_writes(leader).await?;
        cluster.until_healthy().await;
        cluster.kill(first).await;
        check_reads(leader).await?;
        sleep(Duration::from_secs(1)).await;
        cluster.start(first).await;
        cluster.until_healthy().await;
        cluster.kill(second).await;
        check_reads(leader).await?;
        cluster.check_writes(leader).await
    });
}

/// The leader's majority depends on the follower that gets the snapshot.
#[test]
fn a_snapshot_in_a_packet_queue_deposes_no_leader() {
    for (bytes_per_ms, travel_ms) in [(62, 0), (62, 50), (20, 0)] {
        let plan = SimulationPlan { travel_ms: (travel_ms, travel_ms), ..three_nodes() };
        play_script(plan, move |mut cluster, leader| async move {
            let values = 4;
            let late = leave_follower_behind(&mut cluster, leader, values).await?;
            cluster.console.ask(|cluster| cluster.network.use_packet_queues()).await;
            narrow_link(&cluster, leader, late, bytes_per_ms).await;
            cluster.start(late).await;
            sleep(Duration::from_secs(2)).await;
            ensure!(cluster.status(late).await?.snapshot_index == 0, "the snapshot has arrived too soon");
            let [_, other] = leader.followers();
            cluster.kill(other).await;
            let needed = Duration::from_millis(values * VALUE_BYTES as u64 / bytes_per_ms);
            expect_catch_up(&cluster, leader, late, needed * 2).await?;
            cluster.check_writes(leader).await
        });
    }
}

/// In chunks of 16 KiB, which a narrow link could bear, these 2 MB would take twelve seconds.
#[test]
fn a_snapshot_needs_few_round_trips_on_a_long_wide_link() {
    let plan = SimulationPlan { travel_ms: (50, 50), ..three_nodes() };
    play_script(plan, |mut cluster, leader| async move {
        let late = leave_follower_behind(&mut cluster, leader, 40).await?;
        cluster.start(late).await;
        expect_catch_up(&cluster, leader, late, Duration::from_secs(6)).await
    });
}

async fn narrow_link(cluster: &SlowCluster, leader: Leader, follower: usize, bytes_per_ms: u64) {
    let from = leader.machine as MachineId;
    let to = follower as MachineId;
    cluster
        .console
        .ask(move |cluster| cluster.network.disturb(from, to, Disturbance::Narrow(bytes_per_ms)))
        .await;
}

/// Kills the first follower, and returns it. It will need a snapshot with this many values.
async fn leave_follower_behind(cluster: &mut SlowCluster, leader: Leader, values: u64) -> Result<usize> {
    let [late, _] = leader.followers();
    cluster.kill(late).await;
    cluster.check_writes(leader).await?;
    for number in 0..values {
        ensure!(leader.stores(format!("large-{number}"), VALUE_BYTES).await, "a large write fails");
    }
    ensure!(leader.serves(HttpRequest::new(Method::POST, "/v1/snapshot")).await, "no snapshot is taken");
    // The leader drops the messages that wait for this follower.
    sleep(Duration::from_secs(1)).await;
    Ok(late)
}

async fn expect_catch_up(
    cluster: &SlowCluster,
    leader: Leader,
    follower: usize,
    within: Duration,
) -> Result<()> {
    let digest = cluster.status(leader.machine).await?.digest;
    let caught_up = async {
        while !cluster.status(follower).await.is_ok_and(|status| status.digest == digest) {
            sleep(POLL_INTERVAL).await;
        }
    };
    timeout(within, caught_up).await.context("the follower does not catch up")
}

async fn check_reads(leader: Leader) -> Result<()> {
    for _ in 0..10 {
        ensure!(leader.serves(HttpRequest::new(Method::GET, "/v1/kv/small-0")).await, "a read fails");
    }
    Ok(())
}

/// Starts clients that read without a pause, until the result is dropped. A panic of theirs ends the script.
fn start_readers(leader: Leader) -> JoinSet<()> {
    let mut readers = JoinSet::new();
    for delay_ms in [0, 2, 4] {
        readers.spawn(async move {
            // Reads that arrive together would share a round.
            sleep(Duration::from_millis(delay_ms)).await;
            loop {
                check_reads(leader).await.expect("reads go on");
            }
        });
    }
    readers
}
