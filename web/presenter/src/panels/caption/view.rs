//! Builds the final text of the caption, the one sentence under the picture of the cluster, and the colours of the
//! servers that it names.
//!
//! `narrator.rs` has already chosen what to say. This file leaves out the rule behind the fact where that would spoil
//! one of Play's experiments or give useless advice. It adds "press play" if the user has acted while the run is
//! paused.

use mini_raft_sim::cluster::{Machine, World};

use super::narrator::Line;
use super::statement::Statement;
use crate::analysis::importance::Importance;
use crate::analysis::news::News;
use crate::analysis::states::State;
use crate::graphics::term_colour::hue;
use crate::msg::PageMode;
use crate::panels::experiment::view::asks_about_write;
use crate::panels::speech::news::as_sentence;
use crate::session::PageSession;
use crate::t;
use crate::text::statement::handled;
use crate::text::{capital, sentences};

/// The number of characters that fit into the caption.
pub(super) const CHARS_MAX: usize = 110;
/// The style sheet would cut off a longer label of a message.
const LABEL_CHARS_MAX: usize = 20;

/// The text of the caption, and the colours of the servers that it names.
#[derive(Clone, Debug, PartialEq)]
pub struct CaptionView {
    pub text: String,
    /// The name of each server in the text, and the hue of its present term. A crashed server has none.
    pub servers: Vec<(String, Option<u8>)>,
    /// For screen readers: what stops the cluster, or the caption of a key moment. Otherwise empty.
    pub announcement: &'static str,
}

/// Returns the caption that shows this line. It does not answer a question of Play's card before the visitor has tried.
pub fn caption_view(line: &Line, announcement: &'static str, session: &PageSession) -> CaptionView {
    let world = session.world();
    if let Some(event) = session.event_of_chosen_rule() {
        return caption_with(as_sentence(capital(event)), announcement, world);
    }
    if line.statement.predicts_write() && asks_about_write(session) {
        return caption_with(line.statement.bare_sentence(world), "", world);
    }
    if let Statement::News(News::Handled { message, how }) = line.statement {
        let label =
            session.labels_of(message).into_iter().find(|words| words.chars().count() <= LABEL_CHARS_MAX);
        return caption_with(handled(how, label), announcement, world);
    }
    // The reader of an answer may have lost real disks, and cannot follow the advice to go back in time.
    if session.faq_entry().is_some() && matches!(line.statement, Statement::State(State::DisksLost { .. })) {
        return caption_with(line.statement.bare_sentence(world), announcement, world);
    }
    let sentence = line.statement.sentence(world);
    if waits_for_play(line, session) {
        let with_hint = sentences([&sentence, play_hint()]);
        if with_hint.chars().count() <= CHARS_MAX {
            return caption_with(with_hint, announcement, world);
        }
    }
    caption_with(sentence, announcement, world)
}

fn play_hint() -> &'static str {
    t!("The run is paused: press play.")
}

/// Returns the words of a caption for a saved picture, which has no button to press.
pub fn without_play_hint(words: &str) -> String {
    words.replace(play_hint(), "").trim_end().to_owned()
}

/// Whether the user has just done something whose effect cannot show, because the run is paused. In the laboratory, faults
/// are often set up in a pause, so there it takes a request.
fn waits_for_play(line: &Line, session: &PageSession) -> bool {
    let screen = session.screen();
    let run = session.run();
    let has_just_acted = run.timeline().is_at_end() && run.last_action_at() == Some(run.now());
    if session.player.is_playing() || !screen.is_unguided_simulation() || !has_just_acted {
        return false;
    }
    match line.statement {
        Statement::News(News::Requested { .. }) | Statement::State(State::Waiting(_)) => true,
        _ => screen.mode == PageMode::Play && line.statement.importance() == Importance::Action,
    }
}

/// Returns the caption with this text.
pub fn caption_with(text: String, announcement: &'static str, world: &World) -> CaptionView {
    let servers = world.machines().iter().map(name_and_hue).filter(|(name, _)| text.contains(name)).collect();
    CaptionView { text, servers, announcement }
}

fn name_and_hue(machine: &Machine) -> (String, Option<u8>) {
    (machine.id().to_string(), machine.node().and_then(|node| hue(node.current_term().0)))
}
