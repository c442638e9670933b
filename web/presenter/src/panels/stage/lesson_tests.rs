//! The pictures of the lessons show their reasons without the card.

use std::assert_matches;

use mini_raft_course::attempt::Page;
use mini_raft_course::parts::Parts;

use super::badge::badges;
use super::figure::Figure;
use super::note::{note, reports};
use super::scene::{Scene, scene};
use super::timers::timers;
use crate::analysis::tally::Answer;
use crate::msg::{ClusterMsg, CourseMsg, MemberChange, Msg, PlaybackMsg, Selection, SelectionMsg};
use crate::panels::logs::side_column::CellLook;
use crate::panels::logs::view::log_view;
use crate::panels::what_if::view::WhatIfView;
use crate::session::PageSession;
use crate::test_support::opened;

fn at_answer(lesson: u32) -> PageSession {
    let mut session = opened(&format!("#lesson={lesson}"));
    let pages = &session.course.open().expect("it is open").attempt.pages;
    let answer = pages.iter().position(|page| *page == Page::Answer).expect("it has one");
    session.update(CourseMsg::GoTo(answer));
    session
}

fn shown(session: &PageSession) -> Scene {
    scene(session)
}

fn tags(session: &PageSession, node: usize) -> Vec<String> {
    shown(session).faces[node].tags.iter().map(|tag| tag.words.clone()).collect()
}

/// Returns all that there is to say about the stage. Beside a card, the note does not show it.
fn report_sentences(session: &PageSession) -> Vec<String> {
    reports(&shown(session)).into_iter().flat_map(|report| report.sentences).collect()
}

#[test]
fn a_winner_has_a_dot_for_each_vote_that_has_arrived() {
    let session = at_answer(1);
    let count = &shown(&session).faces[1].counts[0].count;
    assert_eq!(count.yes(), 3);
    assert_eq!(count.voters_with(Answer::Late).len(), 2);
    assert!(log_view(&session, 40).beside[0].cells.iter().all(|cell| cell.words == "node-1"));

    let mut session = opened("#lesson=1.3");
    session.update(ClusterMsg::Cut { from: 0, to: 1 });
    session.update(PlaybackMsg::RunTo { at_us: at_answer(1).world().now().0 });
    assert_eq!(shown(&session).faces[1].counts[0].count.voters_with(Answer::Late).len(), 1);
}

/// Returns the words that are drawn in the first badge.
fn badge_words(session: &PageSession) -> Vec<String> {
    let scene = shown(session);
    let badges = badges(&scene, &session.stage().nodes, &WhatIfView::default(), Parts::ALL);
    let (picture, _) = badges[0].draw(&scene.geometry);
    let mut lines = Vec::new();
    for figure in picture.figures {
        if let Figure::Text { words, .. } = figure {
            lines.push(words);
        }
    }
    lines
}

#[test]
fn the_rows_of_an_old_and_a_new_entry_name_their_terms_even_on_a_phone() {
    let mut session = opened("#lesson=7.4");
    session.update(Msg::StageSize { width: 360.0, height: 228.0 });
    assert_eq!(badge_words(&session), ["t2", "t4"]);
    assert!(shown(&session).faces[0].counts[1].sentence().starts_with("The entry of term 4: 2 of 5"));
}

#[test]
fn the_follower_of_an_old_leader_shows_its_term_but_not_during_the_question() {
    let session = at_answer(8);
    assert_eq!(tags(&session, 2), ["still in t1"]);
    assert!(report_sentences(&session).concat().contains("node-2 is still in term 1, so it follows node-0."));

    let mut asked = opened("#lesson=8.3");
    asked.update(SelectionMsg::Select(Selection::Node(2)));
    assert!(!tags(&asked, 2).concat().contains("t1"));
}

#[test]
fn a_leader_shows_the_term_that_made_it_step_down() {
    let session = at_answer(10);
    assert_eq!(tags(&session, 0), ["stepped down", "saw t5 > t1"]);
    assert_eq!(report_sentences(&session)[0], "node-0 gave up its crown: node-4 has term 5.");
}

#[test]
fn the_badge_of_a_step_down_is_whole_on_a_short_phone() {
    let mut session = at_answer(10);
    session.update(Msg::StageSize { width: 360.0, height: 200.0 });
    assert_eq!(badge_words(&session), ["stepped down", "saw t5 > t1"]);
}

#[test]
fn only_the_badge_counts_the_answers_to_a_change_of_members() {
    let mut session = opened("#lesson=13.3");
    let before = shown(&session);
    let position = session.course.open().expect("it is open").attempt.position();
    session.update(CourseMsg::GoTo(position + 1));
    let after = shown(&session);
    assert_ne!(before.faces[3].counts, after.faces[3].counts);
    assert_eq!(before.bands, after.bands);
    assert_eq!(after.illustration_sentences, ["node-3 needs a majority of each group."]);
}

#[test]
fn a_removed_server_loses_its_colour_and_its_timer_once_it_knows() {
    let mut unaware = opened("#lesson=13.5");
    unaware.update(ClusterMsg::Partition(vec![0]));
    unaware.update(ClusterMsg::Member { node: 0, change: MemberChange::Remove });
    unaware.update(PlaybackMsg::RunTo { at_us: 500_000 });
    for (session, node, is_active) in [(at_answer(13), 3, false), (unaware, 0, true)] {
        let view = &session.stage().nodes[node];
        assert_eq!(tags(&session, node), ["removed"]);
        assert_eq!(view.hue().is_some(), is_active);
        assert_eq!(timers(session.world()).nth(node).expect("a ring").hue.is_some(), is_active);
    }
}

#[test]
fn the_voters_show_that_the_voting_rule_is_off() {
    let session = opened("#lesson=15");
    assert_eq!(tags(&session, 1), ["votes for any log"]);
    assert!(
        report_sentences(&session).concat().contains("The voting rule is off: voters do not compare logs.")
    );
    assert!(!shown(&at_answer(6)).lacks_voting_rule);

    assert_eq!(tags(&at_answer(15), 1), ["votes for any log"]);
    let vote = &log_view(&at_answer(15), 40).beside[0].cells[1];
    assert_eq!(vote.text(), "longer: yes, rule off");
    assert_matches!(vote.look, CellLook::Vote { is_earned: false, .. });
}

#[test]
fn the_note_names_two_leaders_of_one_term_once() {
    let reports = note(&scene(&opened("#faq=vote-on-disk&t=80000")), 100.0);
    let sentences: Vec<String> = reports.into_iter().flat_map(|report| report.sentences).collect();
    assert_eq!(sentences, ["node-0 leads term 1, and so does node-1."]);
}
