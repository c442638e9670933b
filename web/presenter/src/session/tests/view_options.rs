//! What the diagram, the timeline and the list of events show as the run moves.

use super::experiments::act;
use super::*;
use crate::history::causes::CausesView;
use crate::msg::{BranchMsg, EventFilter, ViewMsg};
use crate::panels::diagram::hit_test::previous;
use crate::panels::diagram::view::diagram;
use crate::panels::timeline::draw::TimeAxis;
use crate::panels::timeline::view::timeline;

#[test]
fn the_diagram_goes_forward_the_way_that_it_went_back() {
    let mut session = at_link("#s=default&t=320000");
    let mut visited = Vec::new();
    let mut causes = CausesView::default();
    for _ in 0..12 {
        let moment = previous(&diagram(&session, causes.clone())).expect("there are more arrows");
        act(&mut session, SelectionMsg::JumpToEvent { at_us: moment.at_us, event: moment.event });
        causes.event = Some(moment.event);
        visited.push((session.now(), session.selection.current()));
    }
    for expected in visited.into_iter().rev().skip(1) {
        act(&mut session, SelectionMsg::NextInDiagram);
        assert_eq!((session.now(), session.selection.current()), expected);
    }
}

#[test]
fn the_timeline_zooms_around_the_pointer_and_a_step_brings_the_present_back() {
    let mut session = at_link("#s=default&t=3000000");
    let position = |session: &PageSession| TimeAxis::new(&timeline(session), 1_000.0).x(100_000);
    let pointer = position(&session);
    act(&mut session, PlaybackMsg::Play);
    for _ in 0..12 {
        session.update(ViewMsg::TimelineWindow(timeline(&session).zoomed(0.5, 100_000)));
        session.advance(FRAME_MS, || false);
        assert!((position(&session) - pointer).abs() < 1.0);
    }
    assert!(timeline(&session).hides_present);
    assert!(timeline(&session).leader_at(session.now().0).is_some(), "screen readers hear of the present");
    act(&mut session, PlaybackMsg::StepForward);
    assert!(!timeline(&session).hides_present);
}

#[test]
fn play_brings_the_present_back_to_the_timeline() {
    let mut session = at_link("#s=default&t=3000000");
    act(&mut session, PlaybackMsg::Pause);
    act(&mut session, ViewMsg::TimelineWindow((0, 500_000)));
    assert!(timeline(&session).hides_present);
    act(&mut session, PlaybackMsg::Play);
    assert!(!timeline(&session).hides_present);
}

#[test]
fn a_server_that_undo_removes_is_neither_a_filter_nor_selected() {
    let mut session = at_link("#s=default&t=320000");
    act(&mut session, ClusterMsg::Member { node: 5, change: MemberChange::Add });
    act(&mut session, ViewMsg::FilterEvents(EventFilter { node: Some(5), ..EventFilter::default() }));
    act(&mut session, SelectionMsg::Select(Selection::Node(5)));
    act(&mut session, PlaybackMsg::StepForward);
    assert_eq!(session.view_options.event_filter.node, Some(5));
    act(&mut session, BranchMsg::Undo);
    assert_eq!(session.view_options.event_filter.node, None);
    assert_eq!(session.selection.current(), Selection::Nothing);
}
