//! Tests that playback pauses once at each key moment, as long as the moment applies to the run.

use mini_raft_sim::scenario::Scenario;

use super::*;
use crate::msg::{BranchMsg, ClusterMsg, FileFormat, LibraryMsg, PlaybackMsg, ShareMsg};

const SCRIPT: &str = r#"{"version":1,"name":"Two looks","nodes":3,"until_ms":3000,
    "steps":[{"at_ms":600,"do":"crash","node":"leader"}],
    "moments":[{"at_ms":900,"title":"Another leads"},{"at_ms":400,"title":"One leads"}]}"#;

fn opened() -> PageSession {
    let mut session = session();
    session.update(ShareMsg::RunScript(SCRIPT.to_owned()));
    session
}

fn stands(session: &mut PageSession) -> (Micros, String) {
    play_until(session, "time stands", |session| !session.player.is_playing());
    (session.now(), session.notice().title.clone())
}

#[test]
fn playback_pauses_once_at_each_key_moment() {
    let mut session = opened();
    assert_eq!(stands(&mut session), (Micros::from_millis(400), "One leads".to_owned()));
    session.update(PlaybackMsg::Play);
    assert_eq!(session.notice().title, "", "it is no longer news");
    assert_eq!(stands(&mut session), (Micros::from_millis(900), "Another leads".to_owned()));
    session.update(PlaybackMsg::Seek { at_us: 0 });
    assert_eq!(session.notice().title, "", "it was said of another moment");
    session.update(PlaybackMsg::Play);
    session.update(PlaybackMsg::SetSpeed(10.0));
    play_until(&mut session, "both are passed", |session| session.now() > Micros::from_millis(1_000));
    assert!(session.player.is_playing());
}

/// Playback pauses exactly at the key moment, at any speed and with frames of any length.
#[test]
fn playback_stops_at_a_key_moment_even_at_top_speed() {
    let mut session = opened();
    session.update(PlaybackMsg::SetSpeed(10.0));
    for _ in 0..1_000 {
        session.advance(100.0, || true);
    }
    assert_eq!(session.now(), Micros::from_millis(400));
}

#[test]
fn a_changed_run_drops_the_later_key_moments() {
    let mut session = opened();
    session.update(PlaybackMsg::RunTo { at_us: 500_000 });
    session.update(ClusterMsg::Crash(0));
    session.update(PlaybackMsg::Play);
    session.update(PlaybackMsg::SetSpeed(10.0));
    play_until(&mut session, "it is passed", |session| session.now() > Micros::from_millis(1_000));
    assert!(session.player.is_playing(), "{:?}", session.notice());

    session.update(ShareMsg::Save(FileFormat::Scenario));
    let file = session.outbox.download.take().expect("a file");
    let saved = Scenario::from_json(&file.text).expect("a scenario").key_moments;
    assert_eq!(saved.iter().map(|moment| moment.at.0).collect::<Vec<_>>(), [400_000], "what is still true");

    // The scenario of a run that ends before a key moment does not contain that moment.
    let mut short = self::session();
    short.update(ShareMsg::RunScript(SCRIPT.replace("600,", "2000,")));
    short.update(BranchMsg::LeaveOutRest);
    short.update(ShareMsg::Refresh);
    assert!(!short.share.fragment.is_empty(), "{}", short.share.error);

    let mut other = opened();
    other.update(LibraryMsg::Restart { seed: 7 });
    assert_eq!(other.player.next_pause(), None, "with another seed, something else happens");
}

#[test]
fn a_jump_to_any_moment_shows_what_is_to_be_seen_there() {
    let mut session = opened();
    session.update(PlaybackMsg::RunTo { at_us: 2_000_000 });
    assert_eq!((session.now().0, session.player.is_playing()), (2_000_000, false));
    session.update(PlaybackMsg::RunTo { at_us: 900_000 });
    assert_eq!((session.now().0, session.notice().title.as_str()), (900_000, "Another leads"));
}

/// A presenter moves between the key moments with a key. After the last one, the key changes nothing. If there are
/// none, it leads to the next event that changes the course of the run.
#[test]
fn the_user_can_step_between_key_moments() {
    let mut session = opened();
    let mut step = |direction| {
        session.update(PlaybackMsg::StepKeyMoment(direction));
        (session.now().0 / 1_000, session.notice().title.clone())
    };
    assert_eq!(step(Direction::Next), (400, "One leads".to_owned()));
    assert_eq!(step(Direction::Next), (900, "Another leads".to_owned()));
    assert_eq!(step(Direction::Next), (900, text::moments::LAST.get().to_owned()));
    assert_eq!(step(Direction::Next), (900, text::moments::LAST.get().to_owned()));
    assert_eq!(step(Direction::Previous), (400, "One leads".to_owned()));

    let mut free = self::session();
    free.update(PlaybackMsg::StepKeyMoment(Direction::Next));
    let leader = free.world().leader().expect("just elected");
    assert!(free.notice().title.to_lowercase().starts_with(&leader.to_string()), "{:?}", free.notice());
    // Nothing more happens in a healthy cluster, which the user is told without seeing more of the run.
    let known_until = free.run().timeline().end();
    free.update(PlaybackMsg::StepKeyMoment(Direction::Next));
    assert_eq!(free.notice().title, text::moments::nothing_happens(Direction::Next));
    assert_eq!((free.refusal(), free.run().timeline().end()), (None, known_until));
}

/// A search beyond the end of a scenario does not show its result before playback is there.
#[test]
fn a_search_does_not_show_the_result_of_the_scenario() {
    let mut session = session();
    session.update(ShareMsg::RunScript(r#"{"version":1,"nodes":3,"until_ms":1000}"#.to_owned()));
    session.update(PlaybackMsg::RunTo { at_us: 500_000 });
    session.update(PlaybackMsg::StepKeyMoment(Direction::Next));
    assert_eq!(session.notice().title, text::moments::nothing_happens(Direction::Next));
    session.update(PlaybackMsg::RunTo { at_us: 1_000_000 });
    assert!(session.notice().title.starts_with("The scenario ends"), "{:?}", session.notice());
}

/// Each scenario begins with its own speed, whatever the speed of the previous one. The speed that the user chooses for
/// a scenario stays when it restarts.
#[test]
fn each_scenario_has_its_own_speed() {
    let mut session = session();
    session.update(PlaybackMsg::SetSpeed(3.0));
    session.update(LibraryMsg::Load(1));
    let own = session.player.playback.speed();
    assert_ne!(own, 3.0);
    assert_eq!(session.player.playback.take_speed_for_slider(), Some(own), "the slider is told");
    session.update(PlaybackMsg::SetSpeed(0.5));
    session.update(LibraryMsg::Restart { seed: 7 });
    assert_eq!(session.player.playback.speed(), 0.5, "it is the same scenario");
    session.update(LibraryMsg::Load(0));
    assert_eq!(session.player.playback.speed(), 3.0, "free play is as it was left");
}

/// The old members have to agree to a change before it takes effect. So the leader that removes itself stays a member
/// for a while, and the title that says otherwise must come later.
#[test]
fn the_key_moment_of_a_removed_leader_comes_after_its_removal() {
    let mut session = loaded(|scenario| scenario.name == "Remove the leader");
    session.update(PlaybackMsg::StepKeyMoment(Direction::Next));
    let leader = session.world().leader().expect("it still leads");
    assert_eq!(
        session.notice().title,
        format!("{leader} is leaving: it still leads, but does not count itself")
    );
    let node = session.world().machine(leader).and_then(|machine| machine.node()).expect("it runs");
    assert!(!node.configuration().members().contains(&leader), "{:?}", node.configuration());
}

/// The user can step through all key moments of the library, because the scenarios reach them unchanged.
#[test]
fn every_key_moment_of_the_library_can_be_reached() {
    let mut session = session();
    let mut count = 0;
    for position in 0..session.library.scenarios().len() {
        session.update(LibraryMsg::Load(position));
        // Such a run goes by moves, and its own test visits its key moments.
        if session.run().is_by_hand() {
            continue;
        }
        let mut moments = session.library.scenarios()[position].key_moments.clone();
        moments.sort_by_key(|moment| moment.at);
        for moment in moments {
            session.update(PlaybackMsg::StepKeyMoment(Direction::Next));
            assert_eq!((session.now(), &session.notice().title), (moment.at, &moment.title));
            count += 1;
        }
    }
    assert!(count > 20, "{count} moments");
}
