//! Switches, compares and changes branches, and undoes and redoes the user's commands.

use std::ops::Range;

use mini_raft_core::timeline::{BranchId, Place};

use super::player::{NoticeView, Player, Tone};
use crate::msg::{BranchMsg, Comparison, PlaybackMsg};
use crate::text::branches as strings;
use crate::tr;

/// Maximum length of a branch's name, in characters.
const NAME_LETTERS_MAX: usize = 40;

/// What the page remembers about the branches. The branches themselves belong to the run.
#[derive(Default)]
pub(super) struct Branching {
    /// The comparison that the user has asked for. Its other branch may have been deleted since.
    pub(super) comparison: Option<Comparison>,
    /// The branch in which the user was last told that the scenario's steps continue.
    warned_of_later_steps: Option<BranchId>,
}

/// What has happened to the user's last commands.
#[derive(Clone, Copy)]
pub(super) enum Edit {
    Undone,
    Redone,
}

impl Branching {
    /// Handles a message. Returns whether it has undone or redone commands of this run.
    pub(super) fn update(&mut self, msg: BranchMsg, player: &mut Player) -> Option<Edit> {
        match msg {
            BranchMsg::Undo => return undo(player),
            BranchMsg::Redo => return redo(player),
            BranchMsg::Switch(id) => switch(BranchId(id), player),
            BranchMsg::Rename { branch, name } => {
                let name: String = name.trim().chars().take(NAME_LETTERS_MAX).collect();
                let name = (!name.is_empty()).then_some(name);
                player.run.edit(|branches, _| branches.rename(BranchId(branch), name));
            }
            BranchMsg::Delete(id) => player.run.delete_branch(BranchId(id)),
            BranchMsg::LeaveOut(position) => leave_out(position, player),
            BranchMsg::LeaveOutRest => leave_out_rest(player),
            BranchMsg::Compare(comparison) => self.comparison = comparison,
        }
        None
    }

    /// Returns a notice if the user's commands have begun a branch in a paused run. Once in each branch, the notice also
    /// says that the `later` steps of the journal will follow, and offers to leave them out.
    pub(super) fn notice_after_commands(
        &mut self,
        began_branch: bool,
        later: Range<usize>,
        player: &Player,
    ) -> Option<NoticeView> {
        let run = &player.run;
        let tells_of_branch = began_branch && !player.is_playing();
        let title = if tells_of_branch { strings::BEGUN } else { strings::GOES_ON }.get();
        let later = &run.timeline().journal()[later];
        let branch = run.branches().current().id;
        if let Some(first) = later.first()
            && self.warned_of_later_steps != Some(branch)
        {
            self.warned_of_later_steps = Some(branch);
            let notice = NoticeView::new(Tone::Plain, title, vec![strings::steps_follow(later.len(), first)]);
            let msgs = vec![BranchMsg::LeaveOutRest.into(), PlaybackMsg::Play.into()];
            return Some(notice.offering(strings::GO_ON_ALONE.to_string(), msgs));
        }
        tells_of_branch.then(|| NoticeView::short(Tone::Plain, title))
    }
}

/// Undoes the last commands, and moves to just before them.
///
/// Without such commands, it returns to the previous run or shows a refusal. The result is then `None`.
fn undo(player: &mut Player) -> Option<Edit> {
    player.notices.clear_refusal();
    player.set_playing(false);
    if player.run.edit(|branches, events| branches.undo(events)) {
        player.enter_other_past(player.run.now());
        player.announcer.say(strings::UNDONE.to_string());
        player.announce_moment();
        return Some(Edit::Undone);
    }
    if player.previous_run_id().is_some() {
        // The last thing that the user did was to start this run.
        player.return_to_previous();
    } else {
        player.notices.refuse(strings::NOTHING_TO_UNDO.get());
    }
    None
}

/// Executes the undone commands again. If there are none, it shows a refusal and returns `None`.
fn redo(player: &mut Player) -> Option<Edit> {
    player.notices.clear_refusal();
    player.set_playing(false);
    if !player.run.edit(|branches, events| branches.redo(events)) {
        player.notices.refuse(strings::NOTHING_TO_REDO.get());
        return None;
    }
    player.enter_other_past(player.run.last_command_at());
    player.announcer.say(strings::REDONE.to_string());
    player.announce_moment();
    Some(Edit::Redone)
}

/// Switches to another branch, at the present moment, or at the end of that branch if it is earlier.
fn switch(id: BranchId, player: &mut Player) {
    player.set_playing(false);
    if player.run.edit(|branches, events| branches.switch(id, Place::Now, events)) {
        player.notices.dismiss_pause_notice();
        player.enter_other_past(player.run.now());
        player.announce_moment();
    }
}

/// Leaves out all future steps.
fn leave_out_rest(player: &mut Player) {
    let later = player.run.later_steps();
    if player.run.edit(|branches, _| branches.leave_out_later(later)) {
        player.enter_branch(player.run.now());
        if !player.is_playing() {
            show_left_out(player);
        }
    }
}

/// Leaves out the step at this position of the journal. If it is in the past, moves to just before it.
fn leave_out(position: usize, player: &mut Player) {
    player.set_playing(false);
    if player.run.later_steps().contains(&position) {
        if player.run.edit(|branches, _| branches.leave_out_later(position..position + 1)) {
            player.enter_branch(player.run.now());
            show_left_out(player);
        }
    } else if player.run.edit(|branches, events| branches.leave_out(position, events)) {
        player.enter_other_past(player.run.now());
        show_left_out(player);
    }
}

/// Shows that a branch has begun without some steps, and names them.
fn show_left_out(player: &mut Player) {
    // Translators: {branch} is a name such as "without: node-1 crashes".
    let title = tr!("The run {branch}. Press play.", branch = strings::name(player.run.branches().current()));
    player.notices.show_until_play(NoticeView::new(Tone::Plain, title, vec![strings::BEGUN.to_string()]));
}
