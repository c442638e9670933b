//! Decides which statement the caption shows, and for how long.
//!
//! The caption is about the present: it shows the most important of the states that hold and the news that has not
//! ended. While the run plays, a true sentence stays until it can be read, and the steps that pass in that time are
//! skipped. So is a state that is about to end. News stays until it ends, unless there is more to tell than the
//! background. The caption never goes back to older news, except that the fate of a write waits for its turn.
//!
//! At Play's own pace, the run also waits for the reader: it slows down so that its next step comes when the sentence has
//! been read. It never stops, and an action of the user ends the wait.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::timeline::BranchId;

use super::look_ahead::{delays_visitor, early_end, is_true_among, last_to_end, next_step_at};
use super::statement::Statement;
use crate::analysis::election::slow_network;
use crate::analysis::importance::Importance;
use crate::analysis::news::{CommitKind, News};
use crate::analysis::states::State;
use crate::cluster_view::run_source::RunSource;
use crate::session::PageSession;
use crate::text::statement::obstacle;

/// The time after which a statement gives way to something new, even if it has not been read to its end. At
/// Play's own pace, none does.
const SHOWN_MS_MIN: f64 = 1_200.0;
/// How long news that has ended may stay after it has been read, in real milliseconds.
const BRIDGE_MS: f64 = 1_000.0;
/// How long news may wait for its turn to be read, in real milliseconds.
const WAIT_MS_MAX: f64 = 3_000.0;

/// What the caption shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    pub(crate) statement: Statement,
    /// The number of the event, if the statement is news.
    pub(super) event: Option<u64>,
}

impl Line {
    fn of_state(state: &State) -> Line {
        Line { statement: Statement::State(state.clone()), event: None }
    }

    fn of_news(news: News, event: u64) -> Line {
        Line { statement: Statement::News(news), event: Some(event) }
    }
}

/// The memory of the caption.
#[derive(Default)]
pub struct Narrator {
    line: Option<Line>,
    /// The real time at which the line has been read.
    read_at_ms: f64,
    /// The real time from which it gives way to something new.
    replaceable_at_ms: f64,
    /// The moment of the run's next step after the line, once the pace has needed it.
    next_step_at: Option<Micros>,
    /// Where the run was at the last update.
    position: Option<Position>,
    /// The number of the first event that may still be news.
    news_from: u64,
    /// The state that was last left out because it is about to end, and the moment of that end.
    skipped: Option<(State, Micros)>,
    /// The fates of writes that have not been told yet, the oldest first.
    untold: Vec<Line>,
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
        self.skipped.take_if(|(_, end)| *end <= session.run().now());

        let position = Position::of(session);
        let continues_from = self.position.replace(position).filter(|before| position.follows(*before));
        let (Some(before), Some(line)) = (continues_from, self.line.take()) else {
            // This is the first update, or the run has jumped back. The caption starts afresh.
            self.skipped = None;
            self.untold.clear();
            let line = most_important(session, &states, 0, session.analysis().start_of_news());
            return self.show(line, session, now_ms);
        };
        if has_acted(session, before) {
            // The user's action is told at once: older news is skipped, and the line counts as read.
            self.news_from = before.events;
            self.read_at_ms = now_ms;
            self.skipped = None;
        }

        // After a step or a jump in a pause, the reader has moved on.
        if session.player.is_playing() {
            let fates = session.analysis().fates_from(before.events);
            self.untold.extend(fates.map(|(news, event)| Line::of_news(news, event)));
        } else if position.now > before.now {
            self.untold.clear();
        }

        self.line = kept_true(line, &states, session);
        let next = if session.player.is_playing() {
            let next = self.line_while_playing(session, &states, now_ms, is_held);
            self.one_of_its_kind(next, &states, session)
        } else {
            self.line_while_paused(session, &states, position.events > before.events)
        };
        if self.line.as_ref() == Some(&next) { next } else { self.show(next, session, now_ms) }
    }

    /// Returns how much of a frame's real time the run may play, so that the line is read before the next step. The
    /// frame ends at `now_ms`.
    pub fn playable_ms(&mut self, session: &PageSession, frame_ms: f64, now_ms: f64) -> f64 {
        let Some(line) = &self.line else { return frame_ms };
        if now_ms >= self.read_at_ms || !session.waits_for_caption() {
            return frame_ms;
        }
        let unread_ms = self.read_at_ms - now_ms + frame_ms;
        let step_at = *self.next_step_at.get_or_insert_with(|| next_step_at(&line.statement, session));
        let to_step = step_at - session.run().now();
        frame_ms * session.slowdown(to_step, unread_ms)
    }

    fn line_while_playing(
        &mut self,
        session: &PageSession,
        states: &[State],
        now_ms: f64,
        is_held: bool,
    ) -> Line {
        let wait = Micros::from_millis_f64(WAIT_MS_MAX * session.player.playback.speed());
        let next = most_important(session, states, self.news_from, session.world().now() - wait);
        let has_news = next.event.is_some() && next.statement.importance() >= Importance::Change;
        let must_wait = has_news || delays_visitor(session, Importance::Routine);
        let next = self.untold.first().filter(|_| !must_wait).cloned().unwrap_or(next);
        let Some(shown) = self.line.clone() else { return lasting_instead_of(next, states, session) };
        if is_held || shown == next || outlasts(&shown, &next, session) {
            return shown;
        }
        let is_read = now_ms >= self.read_at_ms;
        if session.waits_for_caption() {
            let importance = next.statement.importance();
            let is_due = is_read && !delays_visitor(session, importance);
            let gives_way = is_due || importance == Importance::Violation;
            return if gives_way && !self.skips(&next.statement, session) { next } else { shown };
        }

        let has_ended = has_ended(&shown, session, Micros::ZERO);
        // News that has ended may bridge one step that is too short.
        if has_ended && now_ms >= self.read_at_ms + BRIDGE_MS {
            return lasting_instead_of(next, states, session);
        }
        let is_hurried = has_ended || is_urgent(&next.statement, &shown.statement);
        let gives_way = is_read || (is_hurried && now_ms >= self.replaceable_at_ms);
        if gives_way && !self.skips(&next.statement, session) { next } else { shown }
    }

    /// Lets one sentence stand for all servers that are in the same state.
    fn one_of_its_kind(&self, next: Line, states: &[State], session: &PageSession) -> Line {
        let Statement::State(state) = &next.statement else { return next };
        match &self.line {
            Some(shown @ Line { statement: Statement::State(reported), .. })
                if reported.is_of_same_kind(state) =>
            {
                shown.clone()
            }
            _ => Line::of_state(last_to_end(state, states, session)),
        }
    }

    /// A user may pause to read the line, so it stays unless it is out of date. A step to a later event chooses again.
    fn line_while_paused(&self, session: &PageSession, states: &[State], has_stepped: bool) -> Line {
        let news_from = self.line.as_ref().and_then(|shown| shown.event).unwrap_or(self.news_from);
        let since = session.analysis().start_of_news();
        let next = most_important(session, states, news_from, since);
        let Some(shown) = &self.line else { return next };
        let is_outranked = next.statement.importance() > shown.statement.importance();
        if has_stepped || is_outranked || has_ended(shown, session, since) { next } else { shown.clone() }
    }

    /// Whether a statement would end before anybody could read it. The run is simulated ahead only once for each.
    fn skips(&mut self, statement: &Statement, session: &PageSession) -> bool {
        let Statement::State(state) = statement else { return false };
        if self.skipped.as_ref().is_some_and(|(skipped, _)| skipped.is_like(state)) {
            return true;
        }
        self.skipped = early_end(state, session).map(|end| (state.clone(), end));
        self.skipped.is_some()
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

    /// Makes this the present line, and sets how long it stays. All that has happened so far is no longer news.
    fn show(&mut self, line: Line, session: &PageSession, now_ms: f64) -> Line {
        self.read_at_ms = now_ms + line.statement.reading_ms(session.world());
        self.next_step_at = None;
        self.untold.retain(|untold| *untold != line);
        self.replaceable_at_ms = now_ms + SHOWN_MS_MIN;
        self.news_from = session.run().event_count();
        self.line.insert(line).clone()
    }
}

/// Chooses among the states, and the open news from the event `seq` and the moment `at` on. News wins a tie.
fn most_important(session: &PageSession, states: &[State], seq: u64, at: Micros) -> Line {
    let mut open = session.analysis().open_news(seq, at);
    // The effects of a fault may last for ever. Play's client writes slowly enough to tell of each commit in between.
    let shows_commits = states[0].importance() <= Importance::Leader && session.shows_play_scenario();
    open.retain(|(news, _)| {
        let is_important = news.importance() >= states[0].importance()
            || (shows_commits && matches!(news, News::Committed { .. }));
        is_important && is_worth_showing(news, states)
    });
    match open.into_iter().max_by_key(|(news, event)| (news.importance(), *event)) {
        Some((news, event)) => Line::of_news(news, event),
        None => Line::of_state(&states[0]),
    }
}

/// Whether the shown line is news that a still picture would have too, and the next one would only fill a gap.
fn outlasts(shown: &Line, next: &Line, session: &PageSession) -> bool {
    shown.event.is_some()
        && next.statement.importance() == Importance::Background
        && !has_ended(shown, session, session.analysis().start_of_news())
}

/// Whether the next statement need not wait until the shown one has been read to its end.
fn is_urgent(next: &Statement, shown: &Statement) -> bool {
    // That a request still waits is nothing new. And the retry of a write makes sense only to somebody who has read that
    // the write has survived.
    let is_wait = matches!(next, Statement::State(State::Waiting(_)));
    let has_survived = matches!(shown, Statement::News(News::Committed { kind: CommitKind::Inherited, .. }));
    if is_wait || has_survived {
        return next.importance() > shown.importance();
    }
    // Other clients write too often to tell of each write.
    let importance = next.importance();
    importance != Importance::Routine
        && (importance >= Importance::Request || importance > shown.importance())
}

/// Whether the line has news whose next step has happened, or that is from before this moment.
fn has_ended(line: &Line, session: &PageSession, since: Micros) -> bool {
    let Some(event) = line.event else { return false };
    session.analysis().open_news(event, since).iter().all(|(_, open)| *open != event)
}

/// Returns the line, unless it is about to end and another present state is not. The background never
/// hides a step.
fn lasting_instead_of(line: Line, states: &[State], session: &PageSession) -> Line {
    let mut steps = states.iter().filter(|state| state.importance() > Importance::Background);
    if let Statement::State(state) = &line.statement
        && states.len() > 1
        && early_end(state, session).is_some()
        && let Some(lasting) = steps.find(|other| early_end(other, session).is_none())
    {
        return Line::of_state(lasting);
    }
    line
}

/// Returns the line with the present counts of its state. `None` if it is no longer true.
fn kept_true(line: Line, states: &[State], session: &PageSession) -> Option<Line> {
    match &line.statement {
        Statement::State(shown) => match states.iter().find(|state| state.is_like(shown)) {
            Some(state) => Some(Line::of_state(state)),
            None => is_true_among(shown, states).then_some(line),
        },
        Statement::News(news) => {
            let is_true = session.analysis().is_current(news) && is_worth_showing(news, states);
            is_true.then_some(line)
        }
    }
}

/// Whether the user has done something to the cluster since this position.
fn has_acted(session: &PageSession, since: Position) -> bool {
    let run = session.run().present();
    if matches!(session.source(), RunSource::Live { .. }) {
        // A real cluster has no scenario, and reports what was done to it.
        let mut news = session.analysis().news_from(since.events, Micros::ZERO);
        return news.any(|(news, _)| news.importance() == Importance::Action);
    }
    run.journal().len() > since.commands
        && run.last_command_group().is_some_and(|group| group.position >= since.commands)
}

/// In a deadlock, the deadlock is the answer to most actions, and the rest no longer matters.
fn is_worth_showing(news: &News, states: &[State]) -> bool {
    !states[0].is_deadlock()
        || matches!(
            news,
            News::Violation
                | News::Requested { .. }
                | News::Wiped { .. }
                | News::SnapshotTaken { .. }
                | News::ScriptedWritesDecided { .. }
        )
}
