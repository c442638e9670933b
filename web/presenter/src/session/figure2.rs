//! Handles a click on a rule of the Raft paper's Figure 2, which the tab *Events* shows. The run goes to an event in
//! which a server applies that rule, or a sentence says why there is none. A rule is *marked* if a server has applied
//! it in its latest step.
//!
//! Also opens the figure when the user loads its *example*, the library's scenario that applies all the rules.

use mini_raft_protocol::{Fact, Figure2Rule};
use mini_raft_sim::cluster::EventKind;
use mini_raft_sim::scenario::library;

use super::PageSession;
use crate::history::figure2::{is_left_out, latest_rules, rules_in};
use crate::links::fragment::FIGURE_2;
use crate::msg::{Direction, EventsAbout, Selection};
use crate::text;

impl PageSession {
    /// Chooses a rule, and goes to its next event, or else to its latest. The first click on a marked rule is a question
    /// about the mark, so it goes to the latest.
    pub(super) fn show_rule(&mut self, rule: Figure2Rule) {
        let is_new = self.view_options.chosen_rule() != Some(rule);
        let is_marked =
            self.world().machines().iter().any(|machine| latest_rules(self.past(), machine).contains(&rule));
        let from = if is_new { None } else { self.selection.event_here(self.run()) };
        self.view_options.event_filter.about = EventsAbout::Figure2(Some(rule));
        let PageSession { player, selection, .. } = self;
        player.set_playing(false);
        player.notices.clear_refusal();
        selection.select(Selection::Nothing, player);
        if !is_left_out(rule, player.run.world()) {
            let mut go = |direction, from| {
                selection.go_to_event(direction, from, player, &|event| rules_in(event).contains(&rule))
            };
            let next = if is_new && is_marked { None } else { go(Direction::Next, from) };
            self.view_options.is_rule_missing = next.or_else(|| go(Direction::Previous, None)).is_none();
        }
        let (sentence, _) = self.rule_outcome(rule);
        self.player.announcer.say(format!("{} {sentence}", rule.clause().rule));
    }

    /// Returns what has come of the click on a rule, and whether the example is worth offering.
    pub(crate) fn rule_outcome(&self, rule: Figure2Rule) -> (String, bool) {
        let run = self.run();
        if is_left_out(rule, run.world()) {
            return ("This run leaves out this rule, or a part of it.".to_owned(), true);
        }
        if self.view_options.is_rule_missing {
            let why = if run.is_recording() {
                "The page has no report of this rule within 20 seconds of this moment."
            } else if run.is_by_hand() {
                "No move applies this rule."
            } else {
                "No server applies this rule within 20 seconds of this moment."
            };
            return (why.to_owned(), true);
        }
        (self.event_of_chosen_rule().unwrap_or_default(), false)
    }

    /// Describes the event to which the click on a rule has led, while the run is there.
    pub(crate) fn event_of_chosen_rule(&self) -> Option<String> {
        let rule = self.view_options.chosen_rule()?;
        let past = self.past();
        let event = past
            .event(self.selection.event_here(self.run())?)
            .filter(|event| rules_in(event).contains(&rule))?;
        // The event of an old request is its arrival, but the fact after it tells more.
        let refusal = past.event(event.seq + 1).filter(|next| {
            next.cause == Some(event.seq)
                && matches!(next.kind, EventKind::Fact(Fact::StaleTermIgnored { .. }))
        });
        Some(text::event(refusal.unwrap_or(event)))
    }

    /// Opens the figure if the new run is its example, from whatever source. A changed one leaves the user's tab alone.
    pub(super) fn open_figure_for_example(&mut self) {
        let position = library().iter().position(|builtin| FIGURE_2.ends_with(builtin.stem));
        let example = &self.library.scenarios()[position.expect("the library has the example")];
        if self.run().scenario.name == example.name && !self.run().is_touched {
            self.view_options.event_filter.about = EventsAbout::Figure2(None);
            self.outbox.opens_figure = true;
        }
    }
}
