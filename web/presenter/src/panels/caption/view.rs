//! The view of the caption.

use mini_raft_core::sim::{Machine, World};

use super::narrator::Line;
use super::statement::Statement;
use crate::analysis::news::News;
use crate::analysis::states::State;
use crate::graphics::term_colour::hue;
use crate::panels::experiment::view::asks_about_write;
use crate::session::PageSession;
use crate::text::statement::handled;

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
    caption_with(line.statement.sentence(world), announcement, world)
}

/// Returns the caption with this text.
pub fn caption_with(text: String, announcement: &'static str, world: &World) -> CaptionView {
    let servers = world.machines().iter().map(name_and_hue).filter(|(name, _)| text.contains(name)).collect();
    CaptionView { text, servers, announcement }
}

fn name_and_hue(machine: &Machine) -> (String, Option<u8>) {
    (machine.id().to_string(), machine.node().and_then(|node| hue(node.current_term().0)))
}
