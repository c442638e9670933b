//! Decides which statement the caption shows, and for how long.
//!
//! The caption is about the present. A statement stays until it has been read, unless it ends or something else happens
//! before that. Then the most important of the latest news follows, and the rest is skipped. So is a state that is
//! about to end.

use mini_raft_core::time::Micros;
use mini_raft_core::timeline::BranchId;

use super::statement::Statement;
use crate::analysis::election::slow_network;
use crate::analysis::news::{Importance, News};
use crate::analysis::states::State;
use crate::cluster_view::run_source::RunSource;
use crate::session::PageSession;
use crate::text::reading_time::reading_ms;
use crate::text::statement::obstacle;

/// The time to notice a new sentence, in real milliseconds.
const NOTICE_MS: f64 = 500.0;
/// The time after which a statement gives way to something new, even if it has not been read to its end.
const SHOWN_MS_MIN: f64 = 1_200.0;
/// Nobody can read a sentence in less real time than this.
const READABLE_MS: f64 = 1_000.0;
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
    replaceable_at_ms: f64,
    /// Where the run was at the last update.
    position: Option<Position>,
    /// The number of the first event that may still be news.
    news_from: u64,
    /// The states that were shown, and have held since.
    shown_states: Vec<State>,
    /// The state that was last left out because it is about to end.
    skipped: Option<State>,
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
        self.update_obstacle(session, &states[0]);
        self.shown_states.retain(|known| is_among(known, &states));
        self.skipped.take_if(|skipped| !is_among(skipped, &states));

        let position = Position::of(session);
        let is_playing = session.player.is_playing();
        let previous = self.position.replace(position);
        let continues_from = previous
            .filter(|before| if is_playing { position.follows(*before) } else { position == *before });
        let (Some(before), Some(line)) = (continues_from, self.line.take()) else {
            // This is the first update, or the run has jumped. The caption starts afresh.
            self.shown_states.clear();
            self.skipped = None;
            return self.show(at_this_moment(session, &states), position.events, session, now_ms);
        };
        if has_acted(session, before) {
            // The user's action is told at once: older news is skipped, and the line counts as read.
            self.news_from = before.events;
            self.read_at_ms = now_ms;
            self.skipped = None;
        }

        let (next, news_from) = if is_playing {
            self.next(session, &states)
        } else {
            (at_this_moment(session, &states), position.events)
        };
        let Some(statement) = kept_true(line.statement, &states) else {
            return self.show(lasting_instead_of(next, &states, session), news_from, session, now_ms);
        };
        if statement == next {
            self.news_from = news_from;
        } else if !is_held
            && self.gives_way(&statement, &next, session, now_ms)
            && !self.skips(&next, session)
        {
            return self.show(next, news_from, session, now_ms);
        }
        self.line.insert(Line { statement }).clone()
    }

    /// Whether a statement would end before anybody could read it. The run is simulated ahead only once for each.
    fn skips(&mut self, statement: &Statement, session: &PageSession) -> bool {
        let Statement::State(state) = statement else { return false };
        if self.skipped.as_ref().is_some_and(|skipped| skipped.is_like(state)) {
            return true;
        }
        let ends_soon = coming_states(session).is_some_and(|coming| !is_among(state, &coming));
        self.skipped = ends_soon.then(|| state.clone());
        ends_soon
    }

    /// Remembers what stops the cluster. `state` is the most important of the states that hold now.
    fn update_obstacle(&mut self, session: &PageSession, state: &State) {
        if state.is_deadlock() || matches!(state, State::TooSlow(_)) {
            self.obstacle = Some(state.clone());
            return;
        }
        // While messages are too slow, each new leader ends that state for a moment. The obstacle stays, or a screen
        // reader would announce it again after every election.
        let is_still_slow =
            matches!(self.obstacle, Some(State::TooSlow(_))) && slow_network(session.world()).is_some();
        if !is_still_slow {
            self.obstacle = None;
        }
    }

    /// Returns what stops the cluster, for screen readers. Empty if nothing does.
    pub fn announcement(&self) -> &'static str {
        self.obstacle.as_ref().map_or("", obstacle)
    }

    /// Returns the real time after which the line may change although nothing happens in the run.
    pub fn unread_ms(&self, now_ms: f64) -> Option<f64> {
        [self.replaceable_at_ms, self.read_at_ms]
            .into_iter()
            .map(|at_ms| at_ms - now_ms)
            .find(|left| *left > 0.0)
    }

    /// Whether a statement that is still true is replaced by the next one now.
    ///
    /// It is once it has been read. Something urgent replaces it earlier: a background statement after
    /// [`READABLE_MS`], and any other after [`SHOWN_MS_MIN`].
    fn gives_way(&self, shown: &Statement, next: &Statement, session: &PageSession, now_ms: f64) -> bool {
        // Only a paced run leaves the time to tell of each write.
        let has_time = session.is_paced() && (shown.is_routine() || matches!(shown, Statement::News(_)));
        let is_old = next.is_background() || matches!(next, Statement::State(state) if self.was_shown(state));
        let is_urgent = !is_old && (has_time || !next.is_routine());
        now_ms >= self.read_at_ms || (is_urgent && now_ms >= self.replaceable_at_ms)
    }

    /// Makes a statement the present line, and sets how long it stays. A state that was shown before stays only briefly.
    fn show(&mut self, statement: Statement, news_from: u64, session: &PageSession, now_ms: f64) -> Line {
        self.read_at_ms = now_ms + NOTICE_MS + reading_ms(&statement.sentence(session.world()));
        self.replaceable_at_ms = now_ms + if statement.is_background() { READABLE_MS } else { SHOWN_MS_MIN };
        match &statement {
            Statement::State(state) if self.was_shown(state) => self.read_at_ms = now_ms + SHOWN_MS_MIN,
            Statement::State(state) => self.shown_states.push(state.clone()),
            Statement::News(_) => {}
        }
        self.news_from = news_from;
        self.line.insert(Line { statement }).clone()
    }

    fn was_shown(&self, state: &State) -> bool {
        is_among(state, &self.shown_states)
    }

    /// Returns the next statement while the run plays, and the number of the first event that is still news after it.
    ///
    /// News that is not routine comes first, then a state that was not shown yet, then routine news, then the main
    /// state. A deadlock takes the place of all other states, and ends the news so far.
    fn next(&self, session: &PageSession, states: &[State]) -> (Statement, u64) {
        let world = session.world();
        let wait = WAIT_MS_MAX * session.player.playback.speed();
        let all = session.analysis().news_from(self.news_from, world.now() - Micros::from_millis_f64(wait));
        // Of equally important news, this takes the latest.
        let best =
            all.filter(|(news, _)| is_worth_telling(news, states)).max_by_key(|(news, _)| news.importance());
        let not_shown_yet = states.iter().find(|state| !state.is_routine() && !self.was_shown(state));
        if let Some((news, seq)) = best
            && (not_shown_yet.is_none() || news.importance() > Importance::Routine)
        {
            return (Statement::News(news), seq + 1);
        }
        let main_state = &states[0];
        if main_state.is_deadlock() {
            return (Statement::State(main_state.clone()), world.event_count());
        }
        (Statement::State(not_shown_yet.unwrap_or(main_state).clone()), self.news_from)
    }
}

fn is_among(state: &State, states: &[State]) -> bool {
    states.iter().any(|other| other.is_like(state))
}

/// Returns the states that will hold after [`READABLE_MS`], if a simulation plays at its default speed.
fn coming_states(session: &PageSession) -> Option<Vec<State>> {
    let span = session.span_at_default_speed(READABLE_MS)?;
    let mut future = session.run().present().clone();
    future.run_until(future.now() + span, &mut Vec::new());
    Some(session.analysis().states_in(future.world()))
}

/// Returns the statement, unless it is about to end and one of the other present states is not.
fn lasting_instead_of(statement: Statement, states: &[State], session: &PageSession) -> Statement {
    if let Statement::State(state) = &statement
        && states.len() > 1
        && let Some(coming) = coming_states(session)
        && !is_among(state, &coming)
        && let Some(lasting) = states.iter().find(|other| is_among(other, &coming))
    {
        return Statement::State(lasting.clone());
    }
    statement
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
    !states[0].is_deadlock()
        || matches!(
            news,
            News::Violation | News::Requested { .. } | News::Wiped { .. } | News::SnapshotTaken { .. }
        )
}
