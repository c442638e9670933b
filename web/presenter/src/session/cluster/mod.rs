//! Does to the cluster what the user asks for. In a simulation, a [`ClusterMsg`] becomes commands of the core; on a live
//! cluster, it becomes requests.

mod advice;
mod commands;
mod visitor_requests;

pub(super) use self::commands::commands;
use self::commands::{beyond_limits, refused_change};
use super::selection::message_beside;
use super::{NoticeView, PageSession, play_scenario};
use crate::analysis::announcements::Announcement;
use crate::analysis::news::News;
use crate::cluster_view::menu::{message_items, msg_of_key};
use crate::msg::{ClusterMsg, Direction, PageView, Selection};
use crate::text::refusal::of_command;

impl PageSession {
    /// Does something to the simulated or the live cluster, or says why that is refused.
    pub(super) fn change_cluster(&mut self, msg: &ClusterMsg) {
        self.player.notices.clear_refusal();
        if let Err(why) = self.try_change_cluster(msg) {
            self.player.notices.refuse(why);
            return;
        }
        self.player.announcer.hurry();
        // No event tells of a request that has to queue.
        if let ClusterMsg::Request { op, .. } = msg
            && !self.run().is_by_hand()
        {
            self.player.announcer.push(Announcement::News(News::Requested { op: op.clone() }));
        }
    }

    /// Carries out an action in the way that the kind of run needs, or returns why it is refused.
    fn try_change_cluster(&mut self, msg: &ClusterMsg) -> Result<(), String> {
        let why_forbidden = self.source().why_forbidden(msg);
        if !why_forbidden.is_empty() {
            return Err(why_forbidden.to_owned());
        }
        if let Some(why) = beyond_limits(msg) {
            return Err(why);
        }
        if self.run().is_recording() {
            return self.live.send(msg, &self.player.run, &mut self.outbox).map_err(str::to_owned);
        }
        if self.run().is_by_hand() {
            self.change_by_hand(msg);
            return Ok(());
        }
        self.change_simulation(msg)
    }

    /// Executes an action in a simulation that runs by itself. Some actions first move the run to a later moment, at
    /// which they can have their effect.
    fn change_simulation(&mut self, msg: &ClusterMsg) -> Result<(), String> {
        let is_free_run = self.screen().is_free_run();
        // The visitor's requests must reach the log in order, so wait until this one cannot overtake an earlier one.
        if is_free_run && matches!(msg, ClusterMsg::Request { .. }) {
            visitor_requests::cancel_retries(&mut self.player.run);
            if let Some(at) = visitor_requests::end_of_race(self.run()) {
                self.player.play_to(at);
            }
        }

        // Turn the action into commands. A split vote also needs the right moment, `at`.
        let run = self.run();
        let (at, mut commands) = if *msg == ClusterMsg::SplitVote {
            match advice::split(run.present()) {
                Ok((at, commands)) => (Some(at), commands),
                Err(why_not) => {
                    self.player.notices.show_until_play(why_not);
                    return Ok(());
                }
            }
        } else {
            (None, commands(msg, run.world()))
        };
        if is_free_run {
            for command in &mut commands {
                visitor_requests::assign_client(command, run.world())?;
            }
        }
        let refusal = refused_change(&commands, run.world())
            .or_else(|| self.course.why_forbidden(run, &commands))
            .or_else(|| play_scenario::why_forbidden(run, &commands));
        if let Some(why) = refusal {
            return Err(why.to_owned());
        }

        // The action is allowed. Work out the advice before the commands change the run, and then execute them.
        let wait_notice = at.filter(|at| *at > run.now()).map(advice::of_wait);
        let advice = advice::if_no_election_starts(msg, &commands, run.present()).or(wait_notice);
        let at = at.or_else(|| play_scenario::end_of_race(run, &commands));
        self.course.stop_demo();
        if let Some(at) = at {
            self.player.go_to(at);
        }
        // The user's first action in the run of a common question lets that run go on, so that its effect is seen.
        let takes_over_faq = self.is_faq_untouched();
        let began_branch = self.player.execute(&commands).map_err(|why| of_command(&why))?;
        if takes_over_faq {
            self.take_over_faq();
        }
        if !self.shows_lesson() {
            play_scenario::stop_client_if_needed(&mut self.player.run);
        }
        // In the laboratory, one can watch the retries of a request, as long as it holds up no other.
        if is_free_run && self.view() == PageView::Play {
            visitor_requests::cancel_retries(&mut self.player.run);
        }
        self.after_playing();

        // Show the advice and any news about branches as one notice.
        // The later steps of Play's scenario are only its client's requests.
        let later = if self.shows_play_scenario() { 0..0 } else { self.run().later_steps() };
        let news = self.branching.notice_after_commands(began_branch, later, &self.player);
        if let Some(notice) = advice.into_iter().chain(news).reduce(NoticeView::and) {
            self.player.notices.show_until_play(notice);
        }
        Ok(())
    }

    /// Performs the menu item with this letter, for the node with the focus, or else for the selected node or message.
    pub(super) fn press_menu_key(&mut self, key: char, focused: Option<u32>) {
        let world = self.world();
        let items = match focused.map_or(self.selection.current(), Selection::Node) {
            Selection::Node(node) => self.menu_of(node).map(|menu| menu.items),
            Selection::Message(id) => {
                world.flight(id).map(|flight| message_items(world, flight, self.view_options.delay_ms))
            }
            _ => None,
        };
        let mut items = items.unwrap_or_default();
        // A key does nothing that a lesson still hides.
        items.retain(|item| self.course.parts().is_none_or(|parts| parts.has(item.part())));
        let Some(msg) = msg_of_key(&items, key) else { return };
        let next = match msg {
            ClusterMsg::Drop(id) => {
                message_beside(world, Some(id), Direction::Next).filter(|next| *next != id)
            }
            _ => None,
        };
        self.change_cluster(&msg);
        // As after a click in the menu. Open, it would lie over other nodes.
        self.selection.close_menu();
        // Selects the next message, so that several can be dropped one after the other.
        if let Some(next) = next {
            self.selection.select(Selection::Message(next), &mut self.player);
        }
    }
}
