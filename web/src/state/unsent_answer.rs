//! The answer that the student has marked or typed, but not sent. The card's form and the picture share it, and it
//! outlasts a change of language, which mounts them again.

use leptos::prelude::*;
use mini_raft_course::answer::AnswerPart;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::lesson::picture_choices::{PictureChoices, choose, picture_choices};

use super::RunHandle;

#[derive(Clone, Copy)]
pub struct UnsentAnswer {
    pub said: RwSignal<Vec<AnswerPart>>,
    /// The link to its question.
    link: StoredValue<String>,
    in_picture: Memo<PictureChoices>,
}

impl UnsentAnswer {
    pub(super) fn new(run: RunHandle) -> UnsentAnswer {
        UnsentAnswer {
            said: RwSignal::default(),
            link: StoredValue::default(),
            in_picture: run.steady_view(picture_choices),
        }
    }

    /// Forgets the answer, unless it belongs to the question with this link.
    pub fn turn_to(self, link: String) {
        if *self.link.read_value() != link {
            self.link.set_value(link);
            self.said.set(Vec::new());
        }
    }

    /// Lets the next question begin without an answer, even if it is the same one. The marks stay until then.
    pub fn forget(self) {
        self.link.set_value(String::new());
    }

    /// Whether the student has chosen this server or entry. `None` if it is not a choice.
    pub fn has(self, object: Selection) -> Option<bool> {
        let choices = self.in_picture.read();
        let part = choices.at(object)?;
        Some(self.said.read().contains(part))
    }

    /// Takes a click on a server or an entry. Returns false if that is not a choice.
    pub fn choose(self, object: Selection) -> bool {
        let choices = self.in_picture.get_untracked();
        let Some(part) = choices.at(object) else { return false };
        self.said.update(|said| choose(said, part, choices.many));
        true
    }
}
