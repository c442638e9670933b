//! The handout of a lecture by hand: a slide for each move.

use mini_raft_course::parts::Parts;

use crate::model::StageView;
use crate::msg::{ByHandMsg, Msg};
use crate::panels::by_hand::view::{ByHandView, by_hand_view};
use crate::panels::stage::scene::{Scene, scene};
use crate::panels::stage::slide::{SlideLogs, slide_logs};
use crate::panels::stage::waiting::{WaitingLink, waiting_links};
use crate::session::{Movement, PageSession};

/// The size of the stage on a slide, in CSS pixels.
const STAGE: (f64, f64) = (760.0, 470.0);

/// The page after one move.
#[derive(Clone, Debug, PartialEq)]
pub struct Slide {
    pub words: ByHandView,
    pub stage: StageView,
    pub scene: Scene,
    pub waiting: Vec<WaitingLink>,
    pub logs: SlideLogs,
}

/// Returns a slide for the start and for each move, with these parts. None unless the run began as a lecture, and has moves.
pub fn slides(session: &PageSession, parts: Parts) -> Vec<Slide> {
    let moves = session.run().moves().len();
    if moves == 0 || session.has_open_question() {
        return Vec::new();
    }
    let mut lecture = session.with_same_moves();
    lecture.update(Msg::StageSize { width: STAGE.0, height: STAGE.1 });
    let slide = |count| {
        lecture.update(ByHandMsg::GoTo(count));
        lecture.arrange(0.0, &|| Movement::Jump);
        lecture.run().is_by_hand().then(|| Slide {
            words: by_hand_view(&lecture),
            stage: lecture.stage(),
            scene: scene(&lecture, parts),
            waiting: waiting_links(&lecture),
            logs: slide_logs(&lecture, &scene(&lecture, parts), &[]),
        })
    };
    (0..=moves).filter_map(slide).collect()
}
