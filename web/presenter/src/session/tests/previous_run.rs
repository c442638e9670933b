//! Tests that a run that the user has changed is kept when another one replaces it.

use mini_raft_core::sim::Status;

use super::*;
use crate::msg::{BranchMsg, ByHandMsg, ClusterMsg, CourseMsg, LibraryMsg, PlaybackMsg, ShareMsg};
use crate::text::branches::{KEPT, REPLACED_BY_LECTURE};

fn is_down(session: &PageSession) -> bool {
    session.world().machines().iter().any(|machine| machine.status() == Status::Crashed)
}

/// The second script has other steps than the first one, but no user has changed either run.
#[test]
fn a_second_script_offers_no_return_to_the_unchanged_first() {
    let mut session = session();
    for at in [1, 2] {
        session.update(ShareMsg::RunScript(format!(
            r#"{{"version":1,"nodes":3,"until_ms":9,"steps":[{{"at_ms":{at},"do":"heal"}}]}}"#
        )));
        assert!(session.player.previous_run_id().is_none());
    }
}

#[test]
fn the_user_can_return_to_a_changed_run_after_opening_another() {
    let (mut session, _) = led();
    session.update(LibraryMsg::Load(1));
    assert!(session.player.previous_run_id().is_none(), "nothing was done in it");
    session.update(LibraryMsg::Load(0));
    session.update(ClusterMsg::Crash(2));
    let left_at = (session.now(), session.run().event_count());
    session.update(LibraryMsg::Restart { seed: 7 });
    assert_eq!(
        (session.notice().title.as_str(), session.run().seed, is_down(&session)),
        (KEPT.get(), 7, false)
    );

    session.update(BranchMsg::Undo);
    assert_eq!(((session.now(), session.run().event_count()), is_down(&session)), (left_at, true));
    assert!(
        !session.player.is_playing() && session.player.previous_run_id().is_none() && session.run().seed != 7
    );
    let leaderships = session.run().timeline_summary().clone();
    session.update(LibraryMsg::Load(3));
    take(&mut session, 0);
    assert!(*session.run().timeline_summary() == leaderships && is_down(&session));
    session.update(PlaybackMsg::Play);
    play_until(&mut session, "it goes on", |session| session.now().0 > left_at.0.0 + 1_000_000);
}

#[test]
fn the_run_of_a_lesson_is_kept_only_if_the_student_has_changed_it() {
    let is_kept_after = |link: &str, act: fn(&mut PageSession)| {
        let mut session = session();
        session.update(Msg::OpenLink(link.to_owned()));
        act(&mut session);
        session.update(LibraryMsg::Load(1));
        session.notice().title == KEPT.get()
    };
    assert!(!is_kept_after("#lesson=5.4", |_| {}));
    assert!(!is_kept_after("#lesson=5.1", |session| {
        session.update(CourseMsg::Proceed);
        play_until(session, "the step ends", |session| !session.player.is_playing());
    }));
    assert!(is_kept_after("#lesson=5.4", |session| session.update(ClusterMsg::Crash(1))));
}

#[test]
fn a_new_lecture_offers_the_way_back_to_a_demonstration_or_to_typed_logs() {
    for link in
        ["#s=commit_figure8_old_term_not_counted&t=74000&view=play", "#logs=3/3,3,4/3,3,5&t=1000&view=play"]
    {
        let mut session = at_link(link);
        let left = (session.run().scenario.clone(), session.view(), session.now());
        session.update(ByHandMsg::Begin);
        assert!(session.run().is_by_hand());
        assert_eq!(session.notice().title, REPLACED_BY_LECTURE.get());
        take(&mut session, 0);
        assert_eq!((session.run().scenario.clone(), session.view(), session.now()), left);
    }
}
