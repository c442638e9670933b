//! The selection, and the letter keys that act on it.

use super::PageSession;
use super::acts::commands;
use crate::model::{MenuView, StageView, menu_view, message_items, msg_of_key, stage_view};
use crate::msg::{ClusterMsg, Direction, Selection};

impl PageSession {
    /// Returns the view of the stage, without the moving messages.
    pub fn stage(&self) -> StageView {
        stage_view(self.world(), self.geometry, self.selection, self.source())
    }

    /// The menu of the selected node, while it is open.
    pub fn menu(&self) -> Option<MenuView> {
        let Selection::Node(node) = self.selection else { return None };
        if !self.menu_open {
            return None;
        }
        let mut menu = menu_view(&self.stage(), node)?;
        for item in &mut menu.items {
            if let Some(why_not) = self.forbidden_in_task(&commands(&item.msg, self.world())) {
                (item.enabled, item.why_not) = (false, why_not);
            }
        }
        Some(menu)
    }

    pub(super) fn select(&mut self, selection: Selection) {
        // A lost message stays on the stage for a moment. Selecting it there selects the event that ended it.
        let selection = match selection {
            Selection::Message(id) if self.world().flight(id).is_none() => {
                self.past().end_of(id).map_or(selection, |event| Selection::Event(event.seq))
            }
            selection => selection,
        };
        self.menu_open = matches!(selection, Selection::Node(_));
        self.selection = selection;
        match selection {
            Selection::Message(_) if self.playing => {
                self.playing = false;
                self.paused_for_message = true;
            }
            Selection::Message(_) => {}
            _ if self.paused_for_message => self.set_playing(true),
            _ => {}
        }
    }

    /// Returns the next or the previous message in flight. After the last one comes the first. If this message is not
    /// in flight, returns the first.
    fn message_beside(&self, id: Option<u64>, turn: Direction) -> Option<u64> {
        let ids: Vec<u64> = self.world().flights().map(|flight| flight.id).collect();
        let here = ids.iter().position(|other| Some(*other) == id);
        let count = ids.len();
        let beside = match (here, turn) {
            (None, _) => 0,
            (Some(here), Direction::Next) => (here + 1) % count,
            (Some(here), Direction::Previous) => (here + count - 1) % count,
        };
        ids.get(beside).copied()
    }

    pub(super) fn select_message(&mut self, turn: Direction) {
        let here = match self.selection {
            Selection::Message(id) => Some(id),
            _ => None,
        };
        if let Some(id) = self.message_beside(here, turn) {
            self.select(Selection::Message(id));
            let label = self.message_style(id).map(|face| face.label);
            label.into_iter().for_each(|label| self.speech.say(label));
        }
    }

    /// Performs the menu item with this letter, for the node with the focus, or else for the selected node or message.
    pub(super) fn press(&mut self, key: char, focused: Option<u32>) {
        let selection = focused.map_or(self.selection, Selection::Node);
        let items = match selection {
            Selection::Node(node) => menu_view(&self.stage(), node).map(|menu| menu.items),
            Selection::Message(id) => {
                self.world().flight(id).map(|flight| message_items(self.world(), flight, self.delay_ms))
            }
            _ => None,
        };
        let Some(msg) = msg_of_key(&items.unwrap_or_default(), key) else { return };
        let next = match msg {
            ClusterMsg::Drop(id) => self.message_beside(Some(id), Direction::Next).filter(|next| *next != id),
            _ => None,
        };
        self.act(&msg);
        // As after a click in the menu. Open, it would lie over other nodes.
        self.menu_open = false;
        // Selects the next message, so that several can be dropped one after the other.
        if let Some(next) = next {
            self.select(Selection::Message(next));
        }
    }
}
