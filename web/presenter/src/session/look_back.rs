//! Looking back from a question. The student may see how the cluster got there, but nothing after the question's moment.

use mini_raft_protocol::time::Micros;

use super::{NoticeView, PageSession, Tone, moves_forward};
use crate::msg::{Follow, Msg, OddsMsg, PlaybackMsg, SelectionMsg};
use crate::{text, tr};

impl PageSession {
    /// Returns the moment of the question that waits for its answer, if the run is at an earlier one.
    fn moment_of_question_ahead(&self) -> Option<Micros> {
        let moment = self.moment_of_question()?;
        let present = self.run().present();
        // Several events can share the question's microsecond.
        let is_ahead = present.now() < moment || present.next_at().is_some_and(|next| next <= moment);
        is_ahead.then_some(moment)
    }

    /// Handles a message that moves the run forward, but stops at the question's moment. Whatever names neither a step
    /// nor an earlier moment leads straight there. Returns false for other messages, and if no question is ahead.
    pub(super) fn go_towards_question(&mut self, msg: &Msg) -> bool {
        if !moves_forward(msg) {
            return false;
        }
        let Some(moment) = self.moment_of_question_ahead() else { return false };
        let target = match msg {
            Msg::Playback(PlaybackMsg::RunTo { at_us }) => moment.min(Micros(*at_us)),
            Msg::Playback(PlaybackMsg::StepForward) if self.has_event_until(moment) => {
                self.player.update(PlaybackMsg::StepForward);
                if self.has_event_until(moment) {
                    return true;
                }
                // The question may come a little after its last event.
                moment
            }
            _ => moment,
        };
        self.player.go_to(target);
        self.player.announce_moment();
        true
    }

    /// Refuses a message that would give away the answer to the open question. Returns whether this is one.
    pub(super) fn refuse_to_reveal_answer(&mut self, msg: &Msg) -> bool {
        let Some(open) = self.course.lesson_of(self.run()) else { return false };
        let is_refused = match msg {
            Msg::Selection(SelectionMsg::Follow(Follow::Cause | Follow::Field(_)))
            | Msg::Odds(OddsMsg::Start) => open.attempt.is_unanswered(),
            _ => moves_forward(msg) && open.attempt.waits_for_answer(),
        };
        if is_refused {
            self.player.notices.refuse(text::lesson::ANSWER_FIRST.get());
        }
        is_refused
    }

    /// Refuses a message that would change the cluster about which a question asks. Returns whether this is one.
    pub(super) fn refuse_to_change_question(&mut self, msg: &Msg) -> bool {
        use crate::msg::BranchMsg::{LeaveOut, LeaveOutRest, Redo, Switch, Undo};
        let changes_cluster = matches!(
            msg,
            Msg::Cluster(_)
                | Msg::MenuKey { .. }
                | Msg::Branch(Undo | Redo | Switch(_) | LeaveOut(_) | LeaveOutRest)
                | Msg::Odds(OddsMsg::Open(_))
        );
        let is_refused = changes_cluster
            && self.course.lesson_of(self.run()).is_some_and(|open| open.attempt.waits_for_answer());
        if is_refused {
            self.player.notices.refuse(text::lesson::CLUSTER_OF_QUESTION.get());
        }
        is_refused
    }

    /// Says that the picture is not the question's, for as long as that is so.
    pub(super) fn update_look_back_notice(&mut self) {
        if let Some(moment) = self.moment_of_question_ahead() {
            let notice =
                NoticeView::short(Tone::Plain, tr!("This is an earlier moment than the question is about."));
            let back = PlaybackMsg::RunTo { at_us: moment.0 };
            self.player
                .notices
                .show_pause_reason(notice.offering(tr!("Back to the question"), vec![back.into()]));
        } else if self.moment_of_question().is_some() {
            self.player.notices.dismiss_pause_notice();
        }
    }

    fn moment_of_question(&self) -> Option<Micros> {
        let attempt = &self.course.lesson_of(self.run())?.attempt;
        attempt.waits_for_answer().then(|| attempt.moment())
    }

    fn has_event_until(&self, moment: Micros) -> bool {
        let mut events = Vec::new();
        self.run().present().clone().run_until(moment, &mut events);
        !events.is_empty()
    }
}
