//! The handout of a lecture by hand: a slide for each move.

use crate::cluster_view::nodes::StageView;
use crate::msg::{ByHandMsg, Msg};
use crate::panels::by_hand::view::{ByHandView, by_hand_view};
use crate::panels::stage::scene::{Scene, scene_on};
use crate::panels::stage::slide::{SlidePart, slide_logs};
use crate::panels::stage::waiting::{WaitingLink, waiting_links};
use crate::session::{Movement, Narration, PageSession, Screen};

/// The size of the stage on a slide, in CSS pixels. The page has more room than this, so the labels grow.
const STAGE: (f64, f64) = (560.0, 520.0);
/// The width that the logs have on a slide.
const LOGS_WIDTH: f64 = 540.0;

/// The page after one move.
#[derive(Clone, Debug, PartialEq)]
pub struct Slide {
    pub words: ByHandView,
    pub stage: StageView,
    pub scene: Scene,
    pub waiting: Vec<WaitingLink>,
    pub logs: SlidePart,
}

/// Whether the run began as a lecture and has moves. An open question is printed instead.
pub fn has_slides(session: &PageSession) -> bool {
    !session.run().moves().is_empty() && !session.has_open_question()
}

/// Returns a slide for the start and for each move, if the run [has slides](has_slides).
pub fn slides(session: &PageSession) -> Vec<Slide> {
    let moves = session.run().moves().len();
    if !has_slides(session) {
        return Vec::new();
    }
    let mut lecture = session.with_same_moves();
    lecture.update(Msg::StageSize { width: STAGE.0, height: STAGE.1 });
    let mut slides = Vec::new();
    for count in 0..=moves {
        lecture.update(ByHandMsg::GoTo(count));
        lecture.arrange(0.0, &|| Movement::Jump);
        // The move "Let it run" has no end at which the run waits, so it gets no slide.
        if !lecture.run().is_by_hand() {
            continue;
        }
        slides.push(Slide {
            words: by_hand_view(&lecture),
            stage: lecture.stage(),
            scene: scene_on(&lecture, Screen { narration: Narration::Move, ..session.screen() }),
            waiting: waiting_links(&lecture),
            logs: slide_logs(&lecture, LOGS_WIDTH, &[]),
        });
    }
    slides
}
