//! Nodes whose snapshots never end, although their logs are written as usual.

use super::*;
use crate::simulation::machine::Processor;

/// Five of the longest election timeouts, and the time to ask both followers to take over.
const HANDOVER_MAX: Duration = Duration::from_secs(8);

#[test]
fn a_leader_whose_snapshot_hangs_hands_over_and_is_not_ready() {
    play_script(small_logs(), |cluster, leader| async move {
        hang_snapshot(&cluster, leader.machine).await?;
        fill_log(leader).await;
        sleep(Duration::from_secs(2)).await;
        let status = cluster.status(leader.machine).await?;
        ensure!(status.ready && status.is_leader(), "a short wait counts as a fault");
        expect_writes(&cluster).await?;
        ensure!(!leader.serves(HttpRequest::new(Method::GET, "/readyz")).await, "it is ready");
        let view = cluster.view().await;
        ensure!(view.health() == ClusterHealth::Degraded);
        ensure!(view.faults()[0].starts_with(&format!("the snapshot of node-{}", leader.machine)));
        Ok(())
    });
}

#[test]
fn a_leader_whose_snapshot_hangs_votes_for_its_only_follower() {
    play_script(small_logs(), |cluster, leader| async move {
        cluster.kill(leader.followers()[0]).await;
        hang_snapshot(&cluster, leader.machine).await?;
        fill_log(leader).await;
        expect_writes(&cluster).await
    });
}

#[test]
fn leadership_finds_the_only_node_whose_snapshot_does_not_hang() {
    for follower in 0..2 {
        play_script(small_logs(), move |cluster, leader| async move {
            hang_snapshot(&cluster, leader.followers()[follower]).await?;
            hang_snapshot(&cluster, leader.machine).await?;
            fill_log(leader).await;
            expect_writes(&cluster).await
        });
    }
}

#[test]
fn leadership_does_not_go_round_if_all_snapshots_hang() {
    play_script(small_logs(), |cluster, leader| async move {
        for machine in 0..3 {
            hang_snapshot(&cluster, machine).await?;
        }
        fill_log(leader).await;
        sleep(HANDOVER_MAX).await;
        let view = cluster.view().await;
        ensure!(view.health() == ClusterHealth::Down);
        let last = Leader::of(&view).context("nobody leads")?;
        ensure!(last.term <= leader.term + 2);
        ensure!(last.serves(HttpRequest::new(Method::GET, "/v1/kv/filler")).await, "a read fails");
        Ok(())
    });
}

fn small_logs() -> SimulationPlan {
    let mut plan = three_nodes();
    plan.quota_bytes = 20_000;
    plan.limits.log_bytes = 15_000;
    plan
}

async fn hang_snapshot(cluster: &SlowCluster, machine: usize) -> Result<()> {
    cluster.console.ask(move |cluster| cluster.set_processor(machine, Processor::HUNG)).await;
    let request = HttpRequest::new(Method::POST, "/v1/snapshot");
    let answer = request.exchange(machine as MachineId, Duration::from_millis(50)).await;
    ensure!(answer.is_err(), "the snapshot does not hang: {answer:?}");
    cluster.console.ask(move |cluster| cluster.set_processor(machine, Processor::IDLE)).await;
    Ok(())
}

/// Writes until the leader refuses.
async fn fill_log(leader: Leader) {
    // The reference takes two equal writes for one that was done twice.
    let mut bytes = 2000;
    while leader.stores("filler".to_owned(), bytes).await {
        bytes += 1;
    }
}

async fn expect_writes(cluster: &SlowCluster) -> Result<()> {
    sleep(HANDOVER_MAX).await;
    let leader = Leader::of(&cluster.view().await).context("nobody leads")?;
    ensure!(leader.stores("after".to_owned(), 1).await, "node-{} refuses writes", leader.machine);
    Ok(())
}
