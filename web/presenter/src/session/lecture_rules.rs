//! *Break it* in a lecture by hand: the same moves, with another set of rules.

use mini_raft_core::raft::Rule;
use mini_raft_core::run::Run;
use mini_raft_core::scenario::Scenario;
use mini_raft_core::sim::Event;
use mini_raft_core::time::Micros;
use mini_raft_course::moves::by_hand::next_rest;

use super::settings::{settings_view, with_settings};
use super::{NoticeView, PageSession, Tone};
use crate::text::by_hand;

impl PageSession {
    /// Leaves a rule out, or puts it back. The steps of a move fit only what happened in it, so the lecture ends before
    /// the first move in which the rule matters.
    pub(super) fn switch_rule(&mut self, rule: Rule) {
        let (run, old) = (self.run(), self.run().to_scenario());
        let (mut values, is_back) = (settings_view(&old).values, old.setup.without.contains(&rule));
        values.retain(|value| value != rule.name());
        values.extend((!is_back).then(|| rule.name().to_owned()));
        let mut new = match with_settings(&old, values) {
            Ok(new) => new,
            Err(refused) => return self.player.notices.refuse_in_english(refused.error),
        };
        let (begun, count) = (run.moves_begun(), run.moves().len());
        if let Some(at) = first_difference(&old, &new, run.earliest) {
            let end = run.moves().iter().map(|steps| steps[0].0).rfind(|start| *start <= at).unwrap_or(at);
            new.steps.retain(|step| step.at < end);
        }
        self.player.load(new, None);
        self.go_to_move(begun);
        let words = by_hand::rule_switched(rule, is_back, self.run().moves().len() < count);
        self.player.notices.show_until_play(NoticeView::short(Tone::Plain, words));
    }
}

/// Returns the first moment after `start` at which the runs of two scenarios differ.
fn first_difference(one: &Scenario, other: &Scenario, start: Micros) -> Option<Micros> {
    let [one, other] = [one, other].map(|scenario| {
        let (steps, mut events) = (scenario.moments(), Vec::<Event>::new());
        let last = steps.last().map_or(start, |(at, _)| start.max(*at));
        let mut run = Run::new(scenario.setup.clone(), steps, &mut events);
        run.run_until(last, &mut events);
        run.run_until(next_rest(&run), &mut events);
        events.retain(|event| event.at > start);
        events
    });
    let same = one.iter().zip(&other).take_while(|(one, other)| one == other).count();
    [one.get(same), other.get(same)].into_iter().flatten().map(|event| event.at).min()
}
