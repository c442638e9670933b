//! What the page shows, what the user may do, and who narrates.
//!
//! All that follows from the view, the kind of run, the projector and the embedding. Panels, menus, keys and the
//! attributes for the style sheets ask the [`Screen`], and do not combine those four themselves.

mod parts;
#[cfg(test)]
mod tests;

use mini_raft_course::parts::{Part, Parts};

use super::PageSession;
use crate::msg::{Embedding, PageView, Projector, Selection};

/// A run that begins with a longer log is a figure.
const GIVEN_ENTRIES_MAX: usize = 6;

/// What the page shows now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Screen {
    /// The laboratory has no layout for projectors, so this may be Play although the user has chosen the laboratory.
    pub view: PageView,
    pub run: RunKind,
    pub is_on_projector: bool,
    pub embedding: Embedding,
    /// The panels, marks and actions that lessons introduce one by one. For the others, see [`Screen::has`].
    pub parts: Parts,
    pub narration: Narration,
    pub(crate) are_experiments_open: bool,
    /// Whether the run is like Figure 7, whose point is to see all logs whole, and the repair of each.
    pub(crate) is_figure: bool,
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

/// The one part of the page that tells what happens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Narration {
    /// The caption, about whatever the run does.
    Caption,
    /// The captions of an answer.
    Story,
    /// The caption of the last move by hand.
    Move,
    /// The card of a lesson, at the moment that it describes.
    Card,
    /// The notes below the logs. A card has the caption's place, but does not describe each moment.
    #[default]
    Notes,
    /// The line of a message log.
    Line,
}

impl Narration {
    /// Whether the caption below the stage has the words.
    pub fn is_caption(self) -> bool {
        matches!(self, Narration::Caption | Narration::Story)
    }
}

/// A region or a control that no lesson introduces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    ScenarioMenu,
    LanguageOffer,
    /// The card with which Learn begins. Other views may have the card of a counterexample there.
    CourseStart,
    /// The headline, and the values that the form suggests.
    Introduction,
    /// The card *Try this*, if the run has experiments.
    Experiments,
    /// Logs and data grow with the window, and what is removed stands in one line below the logs.
    ScaledLogs,
    /// ≠ stands above a conflict even if the logs are not folded.
    ConflictSigns,
    /// The actions on the whole cluster have a fixed row above the form.
    ActionRow,
    /// The description of the scenario.
    Description,
    /// The fields of the selected message, in place of the inspector.
    MessageDetails,
    /// Messages have the names of the paper, and mark their entries in the logs.
    MessageNames,
    /// The writes to all keys light up, and a second key brings a table.
    AllKeys,
    DataBelowLogs,
    /// The data stands above the laboratory's tabs, because the text around a frame may refer to it.
    DataAboveTabs,
    RequestForm,
    /// The findings of a message log, in place of the laboratory's tabs, and the legend of what it proves.
    Findings,
    SplitButton,
    /// The list of moves in place of the timeline, the places in the logs, and *Redo*.
    Moves,
    /// The arrow keys go by moves, and *Break it* changes the lecture.
    LectureControls,
    StepButtons,
    StartOver,
    Undo,
    TeachByHand,
    LearnButton,
    FullPageLink,
}

impl Screen {
    pub fn has(self, feature: Feature) -> bool {
        let is_play = self.view == PageView::Play;
        let is_learn = self.view == PageView::Learn;
        // A lesson can show all panels too.
        let has_all_panels = self.parts.has(Part::Laboratory);
        let is_embedded = self.embedding != Embedding::None;
        let is_by_hand = self.run == RunKind::ByHand;
        let is_log = self.run == RunKind::MessageLog;
        match feature {
            // A lecturer goes from one scenario to the next.
            Feature::ScenarioMenu => has_all_panels || (is_play && self.is_on_projector),
            Feature::LanguageOffer => !is_embedded,
            Feature::Experiments => is_play && self.are_experiments_open,
            Feature::ScaledLogs => !is_learn && !self.is_figure && self.narration == Narration::Caption,
            Feature::ConflictSigns => !is_learn && !is_log,
            // A lecture needs that room for its moves.
            Feature::ActionRow => !is_learn && !is_embedded && !is_log && !self.has(Feature::Moves),
            Feature::CourseStart => is_learn,
            Feature::Introduction
            | Feature::MessageDetails
            | Feature::SplitButton
            | Feature::StartOver
            | Feature::LearnButton => is_play,
            Feature::Description => self.view == PageView::Laboratory,
            Feature::MessageNames => !is_learn || has_all_panels,
            // Lessons and answers choose their own pictures, and a message log proves no data.
            Feature::AllKeys => !is_learn && !is_log,
            Feature::DataBelowLogs => !is_log && !self.has(Feature::DataAboveTabs),
            Feature::DataAboveTabs => has_all_panels && is_embedded,
            Feature::RequestForm => !is_log,
            Feature::Findings => is_log,
            Feature::Moves => is_by_hand && !has_all_panels,
            Feature::LectureControls => is_by_hand && is_play,
            Feature::StepButtons => has_all_panels || self.is_on_projector,
            Feature::Undo => {
                !is_log
                    && (self.has(Feature::ActionRow)
                        || has_all_panels
                        || self.is_on_projector
                        || self.is_lecture())
            }
            Feature::TeachByHand => is_play && !is_by_hand && !is_embedded,
            Feature::FullPageLink => is_embedded,
        }
    }

    /// Whether the keys of this part work. Only Learn switches off the keys of what it hides.
    pub fn allows(self, part: Part) -> bool {
        self.view != PageView::Learn || self.parts.has(part)
    }

    /// Whether the run began by hand.
    pub fn is_lecture(self) -> bool {
        matches!(self.run, RunKind::ByHand | RunKind::RunningLecture)
    }

    /// Whether this is a simulation in Play or the laboratory, and not a lecture.
    pub(crate) fn is_free_run(self) -> bool {
        self.view != PageView::Learn && self.run == RunKind::Simulation
    }
}

impl PageSession {
    pub fn screen(&self) -> Screen {
        let run = self.run_kind();
        let is_on_projector = self.projector == Projector::On;
        let view = match self.view() {
            PageView::Laboratory if is_on_projector && run != RunKind::MessageLog => PageView::Play,
            view => view,
        };
        Screen {
            view,
            run,
            is_on_projector,
            embedding: self.embedding,
            parts: parts::shown_parts(self, view, is_on_projector),
            narration: self.narration(view, run),
            is_figure: self
                .world()
                .setup()
                .initial
                .disks
                .values()
                .any(|disk| disk.log.len() > GIVEN_ENTRIES_MAX),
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

    fn narration(&self, view: PageView, run: RunKind) -> Narration {
        if self.faq_entry().is_some() {
            return if self.faq_caption().is_some() { Narration::Story } else { Narration::Caption };
        }
        if view == PageView::Learn {
            // A user who selects a server wants to read about it.
            let asks_about_server = matches!(self.selection.current(), Selection::Node(_));
            let is_card_enough = self.course.tells_present(self.run()) && !asks_about_server;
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
