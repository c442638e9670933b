//! What the page shows and highlights during a lesson.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::Page;
use mini_raft_course::lesson::{About, Mark, Question};
use mini_raft_course::moves::by_hand;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::scenario::Action;

use super::{Course, OpenLesson};
use crate::msg::Unit;
use crate::session::run::ActiveRun;
use crate::shared::Op;

/// What the card of a lesson is about, and the page therefore highlights.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Highlight {
    /// The numbers of the servers.
    pub nodes: Vec<u32>,
    /// Whether the card is about entries.
    pub has_entries: bool,
    /// The parts that the card introduces.
    pub parts: Parts,
    /// The actions that its steps use. They are not highlighted, but no menu hides them behind *More*.
    pub needed: Parts,
}

impl Highlight {
    /// Whether the card is about other servers than this one, or only about entries.
    pub fn leaves_out(&self, node: u32) -> bool {
        (self.has_entries || !self.nodes.is_empty()) && !self.nodes.contains(&node)
    }
}

impl Course {
    /// Whether the page has the form for requests. A lesson has it where it explains the form, and in tasks that need it.
    pub fn offers_form(&self) -> bool {
        let (Some(open), Some(known)) = (self.open(), self.parts()) else { return true };
        known.has(Part::Laboratory) || (known.has(Part::Requests) && open.is_about_form())
    }

    /// Whether a step of the current card slows a clock down, which a server's menu does not usually offer.
    pub(in crate::session) fn needs_slow_clock(&self, run: &ActiveRun) -> bool {
        let steps = self.lesson_of(run).and_then(|open| open.attempt.steps_left(run.present()));
        steps.iter().flatten().any(|step| matches!(step.command, Command::Clock { rate, .. } if rate < 1.0))
    }

    /// The key and the value that the lesson stores next, if its page has the form. The form begins with them.
    pub fn next_write(&self) -> Option<[String; 2]> {
        if !self.offers_form() {
            return None;
        }
        self.open()?.attempt.coming_commands().find_map(|command| match command {
            Command::Request { op: Op::Set { key, value }, .. } => Some([key.to_string(), value.to_string()]),
            _ => None,
        })
    }

    /// The parts that the student has met so far, or all if the student wants that. `None` if no lesson is open.
    pub fn parts(&self) -> Option<Parts> {
        let open = self.open()?;
        let mut known = open.parts_before.union(open.own_parts());
        if !matches!(open.attempt.page(), Page::Task(_)) {
            // Only a task can begin again with other timers.
            known = known.without(Parts::of(&[Part::TimerSettings]));
        }
        let is_all = open.attempt.state.shows_everything || known.has(Part::Laboratory);
        Some(if is_all { Parts::ALL } else { known })
    }

    /// The sender and the receiver of the message, while the student is a server. The stage then shows only these two.
    pub fn pair(&self, run: &ActiveRun) -> Option<(NodeId, NodeId)> {
        let open = self.lesson_of(run)?;
        let case = open.case.as_ref()?;
        let state = &open.attempt.state;
        let is_about_it = matches!(open.attempt.page(), Page::Question | Page::Answer);
        (is_about_it && !state.shows_consequence && !state.shows_everything)
            .then_some((case.from, case.server.id))
    }

    /// The servers that could win, while the page gives them as the answer about this very moment.
    pub(crate) fn possible_winners(&self, run: &ActiveRun) -> impl Iterator<Item = u32> {
        let open = self.lesson_of(run).filter(|open| {
            matches!((open.attempt.page(), &open.attempt.lesson.prediction.answer), (Page::Answer, Question::CouldWin { at, .. }) if *at == run.now())
        });
        open.into_iter().flat_map(right_nodes).map(|node| node.0)
    }

    /// What the current page is about and introduces, if this is the lesson's run.
    pub fn highlight(&self, run: &ActiveRun) -> Highlight {
        let Some(open) = self.lesson_of(run) else { return Highlight::default() };
        let attempt = &open.attempt;
        let nodes = about(open).iter().flatten().filter_map(|name| named_node(name)).collect();
        let has_entries = self.about_present(run).is_some_and(|about| !about.entries.is_empty());
        Highlight {
            nodes,
            has_entries,
            parts: attempt.introduced_by(attempt.page()),
            needed: attempt.needed_actions(),
        }
    }

    /// The names of the servers and clients that the current page is about. `None` if the page does not say.
    pub fn subject(&self, run: &ActiveRun) -> Option<Vec<String>> {
        about(self.lesson_of(run)?)
    }

    /// The field `about` of the current page, at the moment that the page describes. Later, an index that it names may
    /// have another entry.
    pub(crate) fn about_present(&self, run: &ActiveRun) -> Option<&About> {
        if !self.describes_present(run) {
            return None;
        }
        Some(self.open()?.attempt.about())
    }

    /// Whether the author has said what this moment is about. A question and a task need the whole picture.
    pub(crate) fn is_only_about_subject(&self, run: &ActiveRun) -> bool {
        let explains =
            self.open().is_some_and(|open| matches!(open.attempt.page(), Page::Card(_) | Page::Answer));
        explains && self.about_present(run).is_some_and(|about| about.is_written)
    }

    pub(crate) fn shows_teachers_lesson(&self, run: &ActiveRun) -> bool {
        self.lesson_of(run).is_some_and(|open| open.own_file.is_some())
    }

    /// Whether the run is at the moment that the current page describes.
    pub fn describes_present(&self, run: &ActiveRun) -> bool {
        self.lesson_of(run).is_some_and(|open| run.now() == open.attempt.moment())
    }

    /// Whether the current page says what happens at this moment. A task leaves that to the rest of the screen.
    pub(crate) fn narrates_present(&self, run: &ActiveRun) -> bool {
        let is_task = self.open().is_some_and(|open| matches!(open.attempt.page(), Page::Task(_)));
        self.describes_present(run) && !is_task
    }
}

impl OpenLesson {
    /// The parts that this lesson has introduced so far. A teacher's task also has all that its solution uses.
    pub(crate) fn own_parts(&self) -> Parts {
        // Such steps are usually the scenario's, and would bring the whole laboratory.
        let actions = self.teachers_moves().map(Action::of);
        let used =
            actions.filter(|action| !matches!(action, Action::Timers | Action::Chance)).map(Part::of_action);
        used.fold(self.attempt.introduced(), Parts::with)
    }

    /// The solution of the current page, if that is a teacher's task. A task by hand has the controls of a lecture.
    pub(in crate::session) fn teachers_moves(&self) -> impl Iterator<Item = &Command> {
        let lesson = &self.attempt.lesson;
        let task = match self.attempt.page() {
            Page::Task(task) if self.unit == Unit::Own => Some(&lesson.tasks[task]),
            _ => None,
        };
        let task = task
            .filter(|task| by_hand::start(&task.start.as_ref().unwrap_or(&lesson.start).scenario).is_none());
        task.into_iter().flat_map(|task| &task.solution).map(|step| &step.command)
    }

    /// Whether the current page explains a part of the form, or may need it.
    pub(super) fn is_about_form(&self) -> bool {
        const OF_FORM: [Part; 5] =
            [Part::Requests, Part::Reads, Part::Appends, Part::OtherOperations, Part::RequestOptions];
        let page = self.attempt.page();
        let needed =
            if matches!(page, Page::Task(_)) { self.attempt.needed_actions() } else { Parts::default() };
        let used = needed.union(self.attempt.introduced_by(page));
        // A teacher's text may ask for a request that the solution does not send.
        let may_send = self.unit == Unit::Own && matches!(page, Page::Card(_) | Page::Task(_));
        may_send || OF_FORM.iter().any(|part| used.has(*part))
    }
}

/// Returns the server that the student is, or else whom the lesson names, or else the servers that are the right answer.
fn about(open: &OpenLesson) -> Option<Vec<String>> {
    match (open.attempt.page(), &open.case, open.attempt.subject()) {
        (Page::Question | Page::Answer, Some(case), _) => Some(vec![case.server.id.to_string()]),
        (Page::Answer, _, None) => {
            let names: Vec<String> = right_nodes(open).map(|node| node.to_string()).collect();
            (!names.is_empty()).then_some(names)
        }
        (_, _, named) => named.map(<[String]>::to_vec),
    }
}

fn right_nodes(open: &OpenLesson) -> impl Iterator<Item = NodeId> {
    open.right.iter().flatten().filter_map(|part| match part {
        AnswerPart::Mark(Mark::Node(node)) => Some(*node),
        _ => None,
    })
}

/// Returns the number of the server, if this word is the name of one.
pub fn named_node(word: &str) -> Option<u32> {
    if !word.starts_with("node-") {
        return None;
    }
    word.parse::<NodeId>().ok().map(|id| id.0)
}
