//! What panels ask of the session: shortcuts to the run, and answers that need several parts.

use mini_raft_course::faq::Control;
use mini_raft_course::parts::Part;
use mini_raft_sim::cluster::{Command, EventKind, Flight, World};
use mini_raft_sim::timeline::{BranchId, Timeline};

use super::cluster::commands;
use super::{ActiveRun, Case, PageSession, StripSubject};
use crate::analysis::Analysis;
use crate::cluster_view::menu::{MenuView, menu_view};
use crate::cluster_view::nodes::{StageView, stage_view};
use crate::cluster_view::run_source::RunSource;
use crate::history::past_events::Past;
use crate::i18n::is_translated;
use crate::msg::{ClusterMsg, Comparison, Selection};
use crate::stage_layout::messages_in_flight::{MessageShape, Vocabulary, message_style};
use crate::text::Names;
use crate::text::labels::plain_words;
use crate::tr;

impl PageSession {
    /// Whether links that look whole at the present moment may be cut. A recording has no cuts at all.
    pub fn has_unknown_cuts(&self) -> bool {
        self.source() == RunSource::Recording || self.live.has_unknown_cuts(self.run().now())
    }

    /// The run on the screen.
    pub fn run(&self) -> &ActiveRun {
        &self.player.run
    }

    /// The world at the present moment.
    pub fn world(&self) -> &World {
        self.run().world()
    }

    /// The remembered events up to the present moment.
    pub fn past(&self) -> Past<'_> {
        self.run().past()
    }

    /// The analysis of the present moment.
    pub fn analysis(&self) -> Analysis<'_> {
        self.run().analysis()
    }

    /// Whether the session shows a simulation, a recording, a message log or a live cluster.
    pub fn source(&self) -> RunSource {
        if self.message_log().is_some() { RunSource::MessageLog } else { self.live.source(&self.player) }
    }

    /// Whether a click on a link cuts it.
    pub fn may_cut_links(&self) -> bool {
        let cut = ClusterMsg::CutBoth(0, 1);
        self.screen().parts.has(Part::Cuts)
            && self.source().why_forbidden(&cut).is_none()
            && self.course.why_forbidden(self.run(), &commands(&cut, self.world())).is_none()
    }

    /// The selected message, while it is in flight.
    pub fn selected_flight(&self) -> Option<&Flight> {
        let Selection::Message(id) = self.selection.current() else { return None };
        self.world().flight(id)
    }

    /// The kind of words that the labels of messages have.
    pub fn vocabulary(&self) -> Vocabulary {
        if self.screen().parts.has(Part::Laboratory) {
            Vocabulary::Laboratory
        } else if self.course.open().is_some() {
            Vocabulary::Lesson
        } else {
            Vocabulary::Play
        }
    }

    /// Returns the labels of a message that is in flight, or has just ended. The longest comes first.
    pub(crate) fn labels_of(&self, id: u64) -> Vec<String> {
        let world = self.world();
        let flight = world.flight(id);
        let (from, to, payload) = match flight {
            Some(flight) => (&flight.from, &flight.to, &flight.payload),
            None => match self.past().end_of(id).map(|end| &end.kind) {
                Some(
                    EventKind::Deliver { from, to, payload, .. } | EventKind::Drop { from, to, payload, .. },
                ) => (from, to, payload),
                _ => return Vec::new(),
            },
        };
        let names = self.names();
        let answer = flight.and_then(|flight| self.analysis().answer_in_flight(flight));
        let style = message_style(world, &names, from, to, payload, answer);
        if style.words.is_none() {
            // The stage draws a heartbeat without its words.
            return vec![plain_words(world, &names, payload)];
        }
        let words = |pill| if let MessageShape::Pill { words, .. } = pill { Some(words) } else { None };
        style.pills(self.vocabulary()).into_iter().filter_map(words).collect()
    }

    /// Whether the page shows the run of the open lesson.
    pub fn shows_lesson(&self) -> bool {
        self.course.lesson_of(self.run()).is_some()
    }

    /// Whether the page shows a teacher's task whose solution has such a move.
    pub(super) fn has_teacher_made(&self, is_such: fn(&Command) -> bool) -> bool {
        self.course.lesson_of(self.run()).is_some_and(|open| open.teachers_moves().any(is_such))
    }

    /// Whether the run belongs to a lesson, even if another mode than Learn shows it.
    pub fn has_run_of_lesson(&self) -> bool {
        self.run().lesson.is_some()
    }

    /// Whether the student has not answered the question of the lesson yet, nor skipped it. Until then, the page explains
    /// nothing.
    pub fn has_open_question(&self) -> bool {
        self.course.lesson_of(self.run()).is_some_and(|open| open.attempt.is_unanswered())
    }

    /// Whether the stage must keep its counts and verdicts to itself, because they could answer that question. The page
    /// that introduces the majority needs the count as its picture.
    pub fn withholds_hints(&self) -> bool {
        let card = self.course.lesson_of(self.run()).and_then(|open| open.attempt.card());
        self.has_open_question() && !card.is_some_and(|card| card.introduces.terms.contains(&"majority"))
    }

    /// The counterexample, while its run is on the screen.
    pub fn counterexample(&self) -> Option<&Case> {
        self.run().counterexample()
    }

    /// The name of the run in the page's language. For a lesson's run or a counterexample, it is not translated.
    pub fn run_name(&self) -> String {
        match self.course.lesson_of(self.run()) {
            Some(open) if is_translated() => open.title().to_owned(),
            None if is_translated() && self.counterexample().is_some() => {
                tr!("A run in which rules are left out")
            }
            _ => super::play_scenario::run_name(self.run()),
        }
    }

    /// The comparison of the present branch with another run, and that run, if it still exists.
    pub fn comparison(&self) -> Option<(Comparison, &Timeline)> {
        let comparison = self.branching.comparison?;
        let other = match comparison.branch {
            Comparison::ALL_RULES => self.counterexample()?.with_all_rules(),
            branch => self.run().branches().other(BranchId(branch))?,
        };
        Some((comparison, other))
    }

    /// Returns the view of the stage, without the moving messages.
    pub fn stage(&self) -> StageView {
        let mut view = stage_view(
            self.world(),
            self.player.stage.geometry.clone(),
            self.selection.current(),
            self.source(),
        );
        for node in &mut view.nodes {
            node.is_asked = self.has_open_question();
        }
        // Who follows whom may answer a lesson's question, and a message log does not prove it.
        if !self.screen().parts.has(Part::Roles) || self.withholds_hints() || self.message_log().is_some() {
            view.lanes.iter_mut().for_each(|lane| lane.led_hue = None);
        }
        // Scripts find the servers of all other runs as `node-0, leader, term 3`.
        if self.run().began_by_hand {
            let names = self.names();
            for node in &mut view.nodes {
                node.names = names.clone();
            }
        }
        if let Some(log) = self.message_log() {
            for node in &mut view.nodes {
                log.complete(node, self.run().now());
            }
        }
        view
    }

    /// The names of the servers.
    pub fn names(&self) -> Names {
        self.run().names()
    }

    pub(super) fn menu_of(&self, node: u32) -> Option<MenuView> {
        let mut menu = menu_view(&self.stage(), node)?;
        if self.run().is_by_hand() {
            self.keep_moves(&mut menu);
        }
        if self.faq_offers(Control::SlowClock) || self.course.needs_slow_clock(self.run()) {
            menu.offer_slow_clock();
        }
        Some(menu)
    }

    /// The menu of the selected node, while it is open.
    pub fn menu(&self) -> Option<MenuView> {
        let StripSubject::Server(node) = *self.selection.strip()? else { return None };
        let mut menu = self.menu_of(node)?;
        for item in &mut menu.items {
            if let Some(why_not) = self.course.why_forbidden(self.run(), &commands(&item.msg, self.world())) {
                item.enabled = false;
                item.why_not = why_not.to_owned();
            }
        }
        Some(menu)
    }
}
