//! Words what has happened in the run for a screen reader: a crash, an election, the answer to a request.
//!
//! An `Announcement` becomes a sentence only when it is to be spoken, and is dropped if it is no longer true by then. A
//! lesson introduces the `Part`s of the page, such as roles and terms, one by one. News that would name a part too
//! early gets simpler words, such as "S1 crashes", or none.

use mini_raft_course::parts::{Part, Parts};

use crate::analysis::announcements::Announcement;
use crate::analysis::news::News;
use crate::analysis::states::State;
use crate::panels::experiment::view::asks_about_write;
use crate::session::PageSession;
use crate::text::labels::full_stop;
use crate::text::{self, statement};
use crate::tr;

/// Maximum number of sentences. Older ones are dropped, except for answers and broken guarantees.
const SENTENCES_MAX: usize = 5;

/// Words the announcements that are still true, each once.
pub(crate) fn sentences(all: &[Announcement], session: &PageSession) -> Vec<String> {
    let mut sentences = Vec::new();
    for announcement in all.iter().rev() {
        let is_essential =
            matches!(announcement, Announcement::Answer(_) | Announcement::News(News::Violation));
        if (is_essential || sentences.len() < SENTENCES_MAX)
            && let Some(sentence) = sentence(announcement, session).map(as_sentence)
            && !sentences.contains(&sentence)
        {
            sentences.push(sentence);
        }
    }
    sentences.reverse();
    sentences
}

/// Adds a full stop to words that end without one, so that the voice pauses before the next.
pub(crate) fn as_sentence(words: String) -> String {
    let has_end =
        words.trim_end_matches(['”', ')', '）']).ends_with(['.', '?', '!', ':', '。', '？', '！', '：']);
    if has_end { words } else { full_stop(&words) }
}

pub(crate) fn sentence(announcement: &Announcement, session: &PageSession) -> Option<String> {
    let parts = session.screen().parts;
    let is_laboratory = parts.has(Part::Laboratory);
    match announcement {
        Announcement::News(news) => of_news(news, session, parts),
        Announcement::Election => of_election(session, parts),
        // The laboratory's list of requests announces the answer to the latest one, with its details.
        Announcement::Answer(event) if is_laboratory && !session.analysis().ends_earlier_request(event) => {
            None
        }
        Announcement::Answer(event) => {
            let ended = session.analysis().ended_by(event)?;
            // The form then says that it is in no log, which "may or may not have been done" would contradict.
            let is_lost =
                session.screen().is_unguided_simulation() && session.analysis().ends_lost_write(event);
            let answer = if is_lost { tr!("request" => "lost") } else { text::request::answer(&ended) };
            Some(text::capital(tr!("{request}: {answer}.", request = text::op(ended.op))))
        }
        Announcement::Command(event) => Some(text::event(event)),
        Announcement::Finding(event) => is_laboratory.then(|| text::event(event)),
        Announcement::Moment => {
            let leader = session.world().leading().map(|leader| (leader.id().0, leader.current_term().0));
            Some(text::branches::spoken_moment(session.run().now().0, leader, &session.names(), parts))
        }
        Announcement::Reply(sentence) => Some(sentence.clone()),
    }
}

fn of_news(news: &News, session: &PageSession, parts: Parts) -> Option<String> {
    let analysis = session.analysis();
    if !analysis.is_current(news) {
        return None;
    }
    if !parts_named_by(news).iter().all(|part| parts.has(*part)) {
        return in_first_words(news, parts);
    }
    // A lesson has no caption: its cards bring the rules, and say when an entry is committed.
    if session.shows_lesson() {
        return (!matches!(
            news,
            News::Committed { .. } | News::RetryCommitted { .. } | News::ScriptedWritesDecided { .. }
        ))
        .then(|| statement::bare_news(news));
    }
    // "Only a majority can decide" would mislead. The caption announces the deadlock itself.
    let is_stuck = analysis.states()[0].is_deadlock();
    if is_stuck || asks_about_write(session) {
        return Some(statement::bare_news(news));
    }
    Some(statement::news(news, session.world()))
}

/// Returns the parts that the caption's sentence about this news takes for known.
fn parts_named_by(news: &News) -> &'static [Part] {
    match news {
        News::Violation => &[Part::Checks],
        News::Crashed { was_leader: true, .. } => &[Part::Roles, Part::Heartbeats],
        News::Restarted { .. } | News::Replaced { .. } | News::OldLeaderRepaired { .. } => {
            &[Part::Roles, Part::Logs]
        }
        News::Won { .. } | News::Deposed { .. } => &[Part::Roles, Part::Terms],
        News::Resigned { .. } | News::Retired { .. } => &[Part::Roles],
        _ => &[],
    }
}

/// Says what the stage shows of this news before a lesson has introduced those parts.
fn in_first_words(news: &News, parts: Parts) -> Option<String> {
    match *news {
        News::Crashed { node, .. } => Some(tr!("{node} crashes")),
        News::Restarted { node, .. } => Some(tr!("{node} restarts")),
        News::Won { node, .. } if parts.has(Part::Roles) => Some(tr!("{node} leads")),
        _ => None,
    }
}

fn of_election(session: &PageSession, parts: Parts) -> Option<String> {
    // Elections are introduced between the timers and the terms, and a later lesson may hide the timers again.
    if !parts.has(Part::Timers) && !parts.has(Part::Terms) {
        return None;
    }
    let state = session.analysis().states().into_iter().find(State::is_election)?;
    // The election may be over before a longer sentence ends.
    if let State::Candidate { node, .. } = state {
        return Some(tr!("{node} asks for votes."));
    }
    (!session.withholds_hints()).then(|| statement::state(&state, session.world()))
}
