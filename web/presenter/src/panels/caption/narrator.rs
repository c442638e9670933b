//! Decides which statement the caption shows, and for how long.
//!
//! The caption is about the present. A statement stays until it has been read, unless it ends or something else happens
//! before that. Then the most important of the latest news follows, and the rest is skipped.

use mini_raft_core::time::Micros;
use mini_raft_core::timeline::BranchId;

use super::statement::Statement;
use crate::analysis::election::slow_network;
use crate::analysis::news::{Importance, News};
use crate::analysis::states::State;
use crate::cluster_view::run_source::RunSource;
use crate::graphics::text_width::is_wide;
use crate::session::PageSession;
use crate::text::statement::obstacle;

/// The time to notice a new sentence, and to read each of its characters, in real milliseconds.
const NOTICE_MS: f64 = 500.0;
const CHARACTER_MS: f64 = 38.0;
/// A Chinese character says as much as about three letters.
const WIDE_CHARACTER_MS: f64 = 3.0 * CHARACTER_MS;
/// The time after which a statement gives way to something new, even if it has not been read to its end.
const GLANCE_MS: f64 = 1_200.0;
/// How long news may wait for its turn to be read, in real milliseconds.
const WAIT_MS_MAX: f64 = 3_000.0;

/// What the caption shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    pub(crate) statement: Statement,
}

/// The memory of the caption.
#[derive(Default)]
pub struct Narrator {
    line: Option<Line>,
    /// The real time at which the line has been read.
    read_at_ms: f64,
    /// The real time from which it gives way to something new.
    glanced_at_ms: f64,
    /// Where the run was at the last update.
    position: Option<Position>,
    /// The number of the first event that may still be news.
    news_from: u64,
    /// The states that were shown, and have held since.
    known: Vec<State>,
    /// The state that stops the cluster.
    obstacle: Option<State>,
}

/// A moment of a branch of a run.
#[derive(Clone, Copy, PartialEq)]
struct Position {
    run: u64,
    branch: BranchId,
    now: Micros,
    events: u64,
    commands: usize,
}

impl Position {
    fn of(session: &PageSession) -> Position {
        let run = session.run();
        Position {
            run: run.id(),
            branch: run.branches().current().id,
            now: run.now(),
            events: run.event_count(),
            commands: run.present().journal().len(),
        }
    }

    /// Whether playing can lead from that position to this one.
    fn follows(self, earlier: Position) -> bool {
        (self.run, self.branch) == (earlier.run, earlier.branch)
            && self.now >= earlier.now
            && self.events >= earlier.events
    }
}

impl Narrator {
    /// Returns the line to show at this real time. While it `is_held`, it changes only to stay true.
    pub fn update(&mut self, session: &PageSession, now_ms: f64, is_held: bool) -> Line {
        let states = session.analysis().states();
        self.obstacle = match &states[0] {
            state if state.is_deadlock() || matches!(state, State::TooSlow(_)) => Some(state.clone()),
            // Leaders come and go while messages are too slow, and the obstacle is not new each time.
            _ => self
                .obstacle
                .take()
                .filter(|it| matches!(it, State::TooSlow(_)) && slow_network(session.world()).is_some()),
        };
        self.known.retain(|known| states.iter().any(|state| state.is_like(known)));
        let (position, is_playing) = (Position::of(session), session.player.is_playing());
        let before = self.position.replace(position);
        let before =
            before.filter(|before| if is_playing { position.follows(*before) } else { position == *before });
        let (Some(before), Some(line)) = (before, self.line.take()) else {
            self.known.clear();
            return self.show(at_this_moment(session, &states), position.events, session, now_ms);
        };
        if has_acted(session, before) {
            (self.news_from, self.read_at_ms) = (before.events, now_ms);
        }
        let (next, news_from) = match is_playing {
            true => self.next(session, &states),
            false => (at_this_moment(session, &states), position.events),
        };
        let stays =
            |shown: &Statement| is_held || *shown == next || !self.gives_way(shown, &next, session, now_ms);
        let Some(statement) = kept_true(line.statement, &states).filter(stays) else {
            return self.show(next, news_from, session, now_ms);
        };
        if statement == next {
            self.news_from = news_from;
        }
        self.line.insert(Line { statement }).clone()
    }

    /// Returns what stops the cluster, for screen readers. Empty if nothing does.
    pub fn announcement(&self) -> &'static str {
        self.obstacle.as_ref().map_or("", obstacle)
    }

    /// Returns the real time after which the line may change although nothing happens in the run.
    pub fn unread_ms(&self, now_ms: f64) -> Option<f64> {
        [self.glanced_at_ms, self.read_at_ms].into_iter().map(|at_ms| at_ms - now_ms).find(|left| *left > 0.0)
    }

    /// Whether a statement that is still true is replaced by the next one now.
    fn gives_way(&self, shown: &Statement, next: &Statement, session: &PageSession, now_ms: f64) -> bool {
        // Only a paced run leaves the time to tell of each write.
        let has_time = session.is_paced() && (shown.is_routine() || matches!(shown, Statement::News(_)));
        let is_old = next.is_background() || matches!(next, Statement::State(state) if self.is_known(state));
        let is_urgent = !is_old && (has_time || !next.is_routine());
        now_ms >= self.read_at_ms || (is_urgent && (shown.is_background() || now_ms >= self.glanced_at_ms))
    }

    fn show(&mut self, statement: Statement, news_from: u64, session: &PageSession, now_ms: f64) -> Line {
        let time_ms = |letter| if is_wide(letter) { WIDE_CHARACTER_MS } else { CHARACTER_MS };
        let reading_ms: f64 = statement.sentence(session.world()).chars().map(time_ms).sum();
        self.read_at_ms = now_ms + NOTICE_MS + reading_ms;
        self.glanced_at_ms = now_ms + GLANCE_MS;
        match &statement {
            Statement::State(state) if self.is_known(state) => self.read_at_ms = self.glanced_at_ms,
            Statement::State(state) => self.known.push(state.clone()),
            Statement::News(_) => {}
        }
        self.news_from = news_from;
        self.line.insert(Line { statement }).clone()
    }

    fn is_known(&self, state: &State) -> bool {
        self.known.iter().any(|known| known.is_like(state))
    }

    /// Returns the next statement while the run plays, and the number of the first event that is still news after it.
    fn next(&self, session: &PageSession, states: &[State]) -> (Statement, u64) {
        let (world, wait) = (session.world(), WAIT_MS_MAX * session.player.playback.speed());
        let all = session.analysis().news_from(self.news_from, world.now() - Micros::from_millis_f64(wait));
        // Of equally important news, this takes the latest.
        let best =
            all.filter(|(news, _)| is_worth_telling(news, states)).max_by_key(|(news, _)| news.importance());
        let unknown = states.iter().find(|state| !state.is_routine() && !self.is_known(state));
        match (best, unknown) {
            (Some((news, seq)), _) if unknown.is_none() || news.importance() > Importance::Routine => {
                (Statement::News(news), seq + 1)
            }
            _ if states[0].is_deadlock() => (Statement::State(states[0].clone()), world.event_count()),
            (_, unknown) => (Statement::State(unknown.unwrap_or(&states[0]).clone()), self.news_from),
        }
    }
}

/// Returns the statement about the present moment, for somebody who has not seen what led to it.
fn at_this_moment(session: &PageSession, states: &[State]) -> Statement {
    match session.analysis().latest_news().filter(|news| is_worth_telling(news, states)) {
        Some(news) => Statement::News(news),
        None => Statement::State(states[0].clone()),
    }
}

/// Returns the statement with the present counts of its state. `None` if that has ended.
fn kept_true(statement: Statement, states: &[State]) -> Option<Statement> {
    let Statement::State(shown) = &statement else { return Some(statement) };
    states.iter().find(|state| state.is_like(shown)).cloned().map(Statement::State)
}

/// Whether the user has done something to the cluster since this position.
fn has_acted(session: &PageSession, since: Position) -> bool {
    let run = session.run().present();
    if matches!(session.source(), RunSource::Live { .. }) {
        // A real cluster has no scenario, and reports what was done to it.
        let mut news = session.analysis().news_from(since.events, Micros::ZERO);
        return news.any(|(news, _)| news.importance() == Importance::Action);
    }
    run.journal().len() > since.commands && run.last_deed().is_some_and(|deed| deed.place >= since.commands)
}

/// In a deadlock, the deadlock is the answer to most actions, and the rest no longer matters.
fn is_worth_telling(news: &News, states: &[State]) -> bool {
    !states[0].is_deadlock() || matches!(news, News::Violation | News::Requested { .. } | News::Wiped { .. })
}
