//! The experiments of Play, done by visitors who read the card, at any time and in any order.

use mini_raft_core::rng::Rng;

use super::bookmarks::reloaded;
use super::first_minute::{after, crash_leader, watch};
use super::*;
use crate::model::split::small_side;
use crate::msg::{BranchMsg, ShareMsg};
use crate::panels::experiment::view::{ExperimentView, experiment_view, offers_both_sides};
use crate::random_runs::set;

fn card(session: &PageSession) -> ExperimentView {
    experiment_view(session).expect("Play has experiments")
}

fn act(session: &mut PageSession, msg: ClusterMsg) {
    session.update(msg.clone());
    assert_eq!(session.refusal(), None, "{msg:?}");
}

fn nodes(session: &PageSession, status: Status) -> Vec<u32> {
    session.world().machines().iter().filter(|it| it.status() == status).map(|it| it.id().0).collect()
}

fn split(session: &mut PageSession) {
    act(session, ClusterMsg::Partition(small_side(session.world())));
}

fn mend(session: &mut PageSession) {
    nodes(session, Status::Crashed).into_iter().for_each(|node| act(session, ClusterMsg::Restart(node)));
    if crate::model::split::is_split(session.world()) {
        act(session, ClusterMsg::HealAll);
    }
}

/// Does the experiment at this position, with random pauses. Returns whether that has written this city.
fn try_out(session: &mut PageSession, position: usize, city: &str, rng: &mut Rng) -> bool {
    let mut pause = |session: &mut PageSession| watch(session, rng.below(40) as f64 / 10.0);
    mend(session);
    match position {
        0 | 1 => {
            play_until(session, "a leader", |it| it.world().leader().is_some());
            crash_leader(session);
            pause(session);
            if position == 1 {
                act(session, set("city", city));
            }
        }
        2 => (0..3).for_each(|node| {
            act(session, ClusterMsg::Crash(node));
            pause(session);
        }),
        3 => {
            split(session);
            pause(session);
            play_until(session, "the form's button", offers_both_sides);
            act(session, ClusterMsg::WriteToBothSides(Op::Set { key: "city".into(), value: city.into() }));
        }
        _ => {
            split(session);
            pause(session);
            act(session, ClusterMsg::HealAll);
        }
    }
    play_until(session, "the tick", |it| card(it).done[position]);
    pause(session);
    matches!(position, 1 | 3)
}

fn assert_all_end_with(session: &mut PageSession, city: &str, case: u64) {
    mend(session);
    session.update(PlaybackMsg::RunTo { at_us: session.now().0 + 12_000_000 });
    for machine in session.world().machines() {
        assert_eq!(machine.kv().and_then(|kv| kv.get("city")).as_deref(), Some(city), "case {case}");
    }
}

#[test]
fn in_any_order_and_at_any_time_nothing_is_refused_or_overwritten() {
    for case in 0..mini_raft_sweep::short_or_full(60, 600) {
        let mut rng = Rng::new(case);
        let mut session = after(rng.below(300) as f64 / 10.0);
        let (mut left, mut last) = (vec![0, 1, 2, 3, 4], String::new());
        while !left.is_empty() {
            let position = left.remove(rng.below(left.len() as u64) as usize);
            let city = format!("Town {position}");
            if try_out(&mut session, position, &city, &mut rng) {
                last = city;
            }
        }
        assert_eq!(card(&session).next, None, "case {case}");
        assert_all_end_with(&mut session, &last, case);
    }
}

#[test]
fn a_value_that_is_sent_just_after_the_demos_does_not_overtake_it() {
    for case in 0..60 {
        let mut session = after(0.0);
        session.update(PlaybackMsg::RunTo { at_us: 780_000 + case % 12 * 1_000_000 + case / 12 * 1_500 });
        act(&mut session, set("city", "Oslo"));
        assert_all_end_with(&mut session, "Oslo", case);
    }
}

#[test]
fn the_card_leads_through_the_experiments_in_their_order() {
    let (mut session, mut rng) = (after(12.0), Rng::new(1));
    for position in 0..5 {
        assert_eq!(card(&session).heading(), format!("Try this · {} of 5", position + 1));
        match position {
            // The network is still split.
            4 => act(&mut session, ClusterMsg::HealAll),
            _ => _ = try_out(&mut session, position, "Oslo", &mut rng),
        }
    }
    assert!(card(&session).success.is_some() && card(&session).next.is_none());
    watch(&mut session, 10.0);
    assert_eq!(card(&session).success, None);
}

#[test]
fn the_card_says_what_stands_in_the_way() {
    let mut session = after(12.0);
    let leader = session.world().leader().expect("a leader").0;
    let says =
        |session: &PageSession, words| assert!(card(session).sentence.contains(words), "{:?}", card(session));
    act(&mut session, ClusterMsg::Crash(leader));
    says(&session, "Can you still send");
    act(&mut session, ClusterMsg::Restart(leader));
    says(&session, "leader off again");
    (0..3).for_each(|node| act(&mut session, ClusterMsg::Crash(node)));
    says(&session, "Switch them on");
    mend(&mut session);
    [vec![0, 1], vec![2, 3]].into_iter().for_each(|side| act(&mut session, ClusterMsg::Partition(side)));
    says(&session, "Heal the network");
}

#[test]
fn the_card_suggests_the_split_only_once_there_is_a_leader_to_cut_off() {
    let (mut session, mut rng) = (after(12.0), Rng::new(1));
    try_out(&mut session, 1, "Oslo", &mut rng);
    nodes(&session, Status::Running).into_iter().for_each(|node| act(&mut session, ClusterMsg::Crash(node)));
    mend(&mut session);
    assert_eq!((card(&session).next, session.world().leader()), (Some(3), None));
    play_until(&mut session, "the suggestion", |it| card(it).sentence.starts_with("Split"));
    assert!(session.world().leader().is_some());
}

#[test]
fn ticks_belong_to_the_moment_of_the_run() {
    let is_ticked = |session: &PageSession| card(session).done == [true, false, false, false, false];
    let mut session = after(12.0);
    let before = session.now().0 - 1;
    crash_leader(&mut session);
    watch(&mut session, 2.0);
    session.update(ShareMsg::Refresh);
    let mut friend = after(0.0);
    friend.update(Msg::OpenLink(session.share.fragment.clone()));
    assert!(is_ticked(&friend) && is_ticked(&reloaded(&mut session)));
    for (msg, expected) in [
        (PlaybackMsg::Seek { at_us: before }.into(), false),
        (PlaybackMsg::Seek { at_us: u64::MAX }.into(), true),
        (BranchMsg::Undo.into(), false),
        (BranchMsg::Redo.into(), true),
        (Msg::from(LibraryMsg::Restart { seed: 1 }), false),
    ] {
        session.update(msg.clone());
        assert_eq!(is_ticked(&session), expected, "{msg:?}");
    }
    session.update(LibraryMsg::Load(1));
    assert_eq!(experiment_view(&session), None);
}

#[test]
fn one_click_leaves_the_leader_in_a_minority_and_the_others_a_majority() {
    for down in 0..5 {
        let mut session = after(12.0);
        let leader = session.world().leader().expect("a leader");
        if down != leader.0 {
            act(&mut session, ClusterMsg::Crash(down));
        }
        split(&mut session);
        assert!(small_side(session.world()).is_empty() && !offers_both_sides(&session));
        play_until(&mut session, "a second leader", offers_both_sides);
        assert_eq!(crate::model::split::servers_to_ask(session.world()).map(|it| it.1), Some(leader));
    }
}
