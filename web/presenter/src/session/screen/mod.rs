//! What the page shows, what the user may do, and who narrates.
//!
//! All that follows from the mode, the kind of run, the projector and the embedding. Panels, menus, keys and the
//! attributes for the style sheets ask the [`Screen`], and do not combine those four themselves.
//!
//! Within a part of the page, the code often checks the kind of run directly, with `is_by_hand`, `is_recording` or
//! `message_log`. Search for these if you add a kind of run.

mod parts;
#[cfg(test)]
mod tests;

use mini_raft_course::attempt::Page;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::RoleName;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::servers::running;

use super::PageSession;
use crate::msg::{Embedding, PageMode, Projector, Regions, Selection};

/// A run that begins with a longer log is a figure.
const GIVEN_ENTRIES_MAX: usize = 6;

/// What the page shows now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Screen {
    /// The laboratory has no layout for projectors, so this may be Play although the user has chosen the laboratory.
    pub mode: PageMode,
    pub run: RunKind,
    pub is_on_projector: bool,
    pub embedding: Embedding,
    /// The panels, marks and actions that lessons introduce one by one. For the others, see [`Screen::has`].
    pub parts: Parts,
    pub narration: Narration,
    pub leads: Leads,
    /// `None` for the whole page.
    pub(crate) regions: Option<Regions>,
    pub(crate) are_experiments_open: bool,
    /// Whether the run is like Figure 7, whose point is to see all logs whole, and the repair of each.
    pub(crate) is_figure: bool,
    /// Whether the card shows a task of a lesson.
    pub(crate) is_task: bool,
    /// Whether that task is a teacher's, who has split the network to solve it.
    pub(crate) needs_split: bool,
    /// Whether several servers take themselves for the leader.
    pub(crate) has_several_leaders: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunKind {
    Simulation,
    /// A lecture that waits after each move.
    ByHand,
    /// A lecture after *Let it run*.
    RunningLecture,
    /// Real nodes, live or from a file.
    Recording,
    MessageLog,
}

/// Who leads through the run, and so owns the main button of the bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leads {
    /// The bar has no main button.
    Visitor,
    Lesson,
    /// The home of Learn, which lists the lessons.
    Course,
    Answer,
    Counterexample,
    Lecture,
}

/// The one part of the page that tells what happens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Narration {
    /// The caption, about whatever the run does.
    Caption,
    /// The captions of an answer.
    Walkthrough,
    /// The caption of the last move by hand.
    Move,
    /// The card of a lesson, at the moment that it describes.
    Card,
    /// The notes below the logs. A card replaces the caption, but does not describe each moment.
    #[default]
    Notes,
    /// The line of a message log.
    Line,
}

impl Narration {
    /// Whether the caption below the stage has the words.
    pub fn is_caption(self) -> bool {
        matches!(self, Narration::Caption | Narration::Walkthrough)
    }
}

/// A region or a control that no lesson introduces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    ScenarioMenu,
    LanguageOffer,
    /// The header with the modes. A frame without it has a slim one.
    TopBar,
    /// Anything beside the stage.
    Column,
    /// The entries of the logs. Without them, the votes remain.
    Logs,
    /// The logs are English, like the laboratory's tabs, unless a translated card is about them.
    EnglishLogs,
    /// The laboratory's tabs, or the diagram of a message log.
    SidePanel,
    /// The headline, and the place of *Try this*.
    Introduction,
    /// The form suggests the next value.
    SuggestedValues,
    /// *Try this* is open, if the run has experiments.
    Experiments,
    /// An answer can be closed, or continued in Play.
    AnswerExits,
    /// Logs and data are there from the start, with numbered empty slots, and removed entries share one row below the logs.
    Slots,
    /// ≠ stands above a conflict even if the logs are not folded.
    ConflictSigns,
    /// The card of a lesson or a counterexample. It replaces the caption, as the course does.
    Card,
    /// The line that says how to cut a link.
    CutHint,
    /// *What if* and *Break it*.
    WhatIfTools,
    /// The description of the scenario.
    Description,
    /// The fields of the selected message, in place of the inspector.
    MessageDetails,
    /// Messages have the names of the paper, and mark their entries in the logs.
    MessageNames,
    /// The writes to all keys light up, and the data may have a table.
    AllKeys,
    DataBelowLogs,
    /// Each server's value stands at the end of its log, if the window has room for that.
    DataInRows,
    /// The data stands above the laboratory's tabs, because the text around a frame may refer to it.
    DataAboveTabs,
    RequestForm,
    /// The form's list *Ask*. Play has it while "the leader" could mean more than one server.
    Ask,
    /// The form's box *once*. A lecture lacks it after *Let it run* too, so that *Send* does not move.
    Once,
    /// The findings of a message log, in place of the laboratory's tabs, and the legend of what it proves.
    Findings,
    SplitButton,
    /// The list of moves in place of the time, and the places in the logs.
    Moves,
    /// *Redo*, *Deliver all* and the main button. They stay after *Let it run*, so that no tool moves.
    LectureTools,
    /// The arrow keys go by moves, and *Break it* changes the lecture.
    LectureControls,
    StepButtons,
    StartOver,
    Undo,
    TeachByHand,
    TypeLogs,
    /// What Raft is for, and the way into the course.
    LearnButton,
    FullPageLink,
}

impl Screen {
    pub fn has(self, feature: Feature) -> bool {
        let is_play = self.mode == PageMode::Play;
        let is_learn = self.mode == PageMode::Learn;
        // A lesson can show all panels too.
        let has_all_panels = self.parts.has(Part::Laboratory);
        let is_embedded = self.embedding != Embedding::None;
        let is_by_hand = self.run == RunKind::ByHand;
        let is_log = self.run == RunKind::MessageLog;
        let is_whole_page = self.regions.is_none();
        let regions = self.regions.unwrap_or(Regions { logs: true, side: true, top: true });
        match feature {
            Feature::TopBar => regions.top,
            // A lesson always has its logs.
            Feature::Column => regions.logs || regions.side || is_learn,
            Feature::Logs => {
                self.parts.has(Part::Logs)
                    && if has_all_panels { regions.logs } else { self.has(Feature::Column) }
            }
            Feature::EnglishLogs => has_all_panels && self.leads != Leads::Counterexample,
            Feature::SidePanel => has_all_panels && (regions.side || is_learn),
            Feature::Introduction => is_play && is_whole_page,
            Feature::AnswerExits => is_whole_page,
            // A lecturer goes from one scenario to the next.
            Feature::ScenarioMenu => has_all_panels || (is_play && self.is_on_projector),
            Feature::LanguageOffer => !is_embedded,
            Feature::Experiments => self.has(Feature::Introduction) && self.are_experiments_open,
            Feature::Slots => !is_learn && self.narration == Narration::Caption && !self.is_figure,
            Feature::ConflictSigns => !is_learn && !is_log,
            Feature::Card => matches!(self.leads, Leads::Lesson | Leads::Counterexample),
            Feature::CutHint => {
                let is_free = self.leads == Leads::Visitor || (self.leads == Leads::Lecture && !is_by_hand);
                is_free && !is_embedded && !is_log
            }
            Feature::WhatIfTools => {
                self.parts.has(Part::WhatIf) && (is_whole_page || self.mode != PageMode::Laboratory)
            }
            Feature::SplitButton => !is_learn || self.needs_split,
            Feature::SuggestedValues => is_play,
            Feature::MessageDetails => is_play && self.has(Feature::Column),
            Feature::StartOver => is_play,
            Feature::Description => self.mode == PageMode::Laboratory,
            Feature::MessageNames => !is_learn || has_all_panels,
            // Lessons and answers choose their own pictures, and a message log proves no data.
            Feature::AllKeys => !is_learn && !is_log,
            Feature::DataBelowLogs => !is_log && !self.has(Feature::DataAboveTabs),
            Feature::DataInRows => self.has(Feature::Slots) && !has_all_panels && self.has(Feature::Column),
            Feature::DataAboveTabs => has_all_panels && is_embedded,
            Feature::RequestForm => {
                let place = if has_all_panels { Feature::SidePanel } else { Feature::Column };
                !is_log && self.leads != Leads::Course && self.has(place)
            }
            Feature::Ask => {
                self.parts.has(Part::RequestOptions)
                    || (self.is_unguided_simulation() && self.has_several_leaders)
            }
            Feature::Once => {
                self.parts.has(Part::RequestOptions) && !is_by_hand && !self.has(Feature::LectureTools)
            }
            Feature::Findings => is_log,
            Feature::Moves => is_by_hand && !has_all_panels,
            Feature::LectureTools => self.began_by_hand() && !has_all_panels,
            Feature::LectureControls => is_by_hand && is_play,
            Feature::StepButtons => has_all_panels || self.is_on_projector,
            Feature::Undo => {
                !is_log
                    && ((!is_learn && !is_embedded)
                        || has_all_panels
                        || self.is_on_projector
                        || self.is_task
                        || self.began_by_hand())
            }
            // A lecture has this button in its bar.
            Feature::TeachByHand => is_play && !self.began_by_hand() && !is_embedded,
            Feature::LearnButton => {
                self.has(Feature::Introduction) && self.leads == Leads::Visitor && !self.is_on_projector
            }
            Feature::TypeLogs => self.began_by_hand() && self.has(Feature::Introduction),
            Feature::FullPageLink => is_embedded,
        }
    }

    /// Whether the keys of this part work. Only Learn switches off the keys of what it hides.
    pub fn allows(self, part: Part) -> bool {
        self.mode != PageMode::Learn || self.parts.has(part)
    }

    /// Whether the run began by hand.
    pub fn began_by_hand(self) -> bool {
        matches!(self.run, RunKind::ByHand | RunKind::RunningLecture)
    }

    /// Whether this is a simulation in Play or the laboratory, and not a lecture.
    pub(crate) fn is_unguided_simulation(self) -> bool {
        self.mode != PageMode::Learn && self.run == RunKind::Simulation
    }
}

impl PageSession {
    pub fn screen(&self) -> Screen {
        let run = self.run_kind();
        let is_on_projector = self.projector == Projector::On;
        let mode = match self.mode() {
            PageMode::Laboratory if is_on_projector && run != RunKind::MessageLog => PageMode::Play,
            mode => mode,
        };
        Screen {
            mode,
            run,
            is_on_projector,
            embedding: self.embedding,
            parts: parts::shown_parts(self, mode, is_on_projector),
            narration: self.narration(mode, run),
            leads: self.leads(mode),
            regions: self.regions,
            is_figure: self
                .world()
                .setup()
                .initial
                .disks
                .values()
                .any(|disk| disk.log.len() > GIVEN_ENTRIES_MAX),
            is_task: self.course.open().is_some_and(|open| matches!(open.attempt.page(), Page::Task(_))),
            needs_split: self.has_teacher_made(|command| matches!(command, Command::Partition { .. })),
            has_several_leaders: running(self.world()).filter(|node| node.role() == RoleName::Leader).count()
                > 1,
            are_experiments_open: self.wants_experiments.unwrap_or(!is_on_projector),
        }
    }

    fn run_kind(&self) -> RunKind {
        let run = self.run();
        if self.message_log().is_some() {
            RunKind::MessageLog
        } else if run.is_recording() {
            RunKind::Recording
        } else if run.is_by_hand() {
            RunKind::ByHand
        } else if run.began_by_hand {
            RunKind::RunningLecture
        } else {
            RunKind::Simulation
        }
    }

    fn leads(&self, mode: PageMode) -> Leads {
        if self.course.open().is_some() {
            Leads::Lesson
        } else if self.faq_entry().is_some() {
            Leads::Answer
        } else if mode == PageMode::Learn {
            Leads::Course
        } else if self.counterexample().is_some() || self.counterexamples.shown_search().is_some() {
            Leads::Counterexample
        } else if self.run().began_by_hand && mode == PageMode::Play {
            Leads::Lecture
        } else {
            Leads::Visitor
        }
    }

    fn narration(&self, mode: PageMode, run: RunKind) -> Narration {
        if self.faq_entry().is_some() {
            return if self.faq_caption().is_some() { Narration::Walkthrough } else { Narration::Caption };
        }
        if mode == PageMode::Learn {
            // A user who selects a server wants to read about it.
            let asks_about_server = matches!(self.selection.current(), Selection::Node(_));
            let is_card_enough = self.course.narrates_present(self.run()) && !asks_about_server;
            return if is_card_enough { Narration::Card } else { Narration::Notes };
        }
        if run == RunKind::MessageLog {
            Narration::Line
        } else if run == RunKind::ByHand {
            Narration::Move
        } else if self.counterexample().is_some() {
            Narration::Notes
        } else {
            Narration::Caption
        }
    }
}
