//! A run by hand: makes the teacher's moves, and goes back and forth by them.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{Node, NodeId, RoleName};
use mini_raft_core::run::Run;
use mini_raft_core::sim::{Command, Status, World};
use mini_raft_course::attempt::Action;
use mini_raft_course::moves::by_hand::{END_WAITING, GAP, let_it_run, resume};
use mini_raft_course::moves::{Move, Refusal, SmallMove, unanswered_client};
use mini_raft_course::typed_logs::TypedLogs;
use mini_raft_course::what_if::ballot::ballot;

use super::cluster::commands;
use super::{NoticeView, PageSession, Tone};
use crate::analysis::made_move::is_main;
use crate::cluster_view::menu::{MenuItem, MenuView};
use crate::i18n::{Phrase, in_english};
use crate::msg::{BranchMsg, ByHandMsg, ClusterMsg, CourseMsg, Direction, Msg, PlaybackMsg, Selection};
use crate::text::by_hand;
use crate::text::refusal::of_command;

/// The logs with which Figure 8 begins.
const EQUAL_LOGS: &str = "1/1/1/1/1";

/// Why a move was not made. The caption shows it for long, so it is worded only then.
pub(super) enum Refused {
    Move(Refusal),
    /// An action stands for no move.
    Action(Phrase),
    /// The simulator's reason, in English.
    Command(String),
    /// A rule of a lesson, as its file has it.
    Forbidden(String),
}

impl PageSession {
    pub(super) fn update_by_hand(&mut self, msg: ByHandMsg) {
        match msg {
            ByHandMsg::Begin if self.run().began_by_hand && !self.run().is_by_hand() => {
                match self.run().has_time_for_moves() {
                    true => self.make_move(|_| Ok(resume())),
                    false => self.player.notices.refuse(by_hand::TOO_LATE.get()),
                }
            }
            ByHandMsg::Begin => {
                let scenario = TypedLogs::from_link(EQUAL_LOGS).ok().and_then(|logs| logs.by_hand());
                self.open_scenario(scenario.expect("equal logs can exist"));
            }
            ByHandMsg::GoTo(count) => self.go_to_move(count),
            _ if !self.run().is_by_hand() => {}
            ByHandMsg::Make(wanted) => self.make_move(|run| wanted.commands(run).map_err(Refused::Move)),
            ByHandMsg::SwitchRule(name) => name.parse().into_iter().for_each(|rule| self.switch_rule(rule)),
            ByHandMsg::LetItRun => self.make_move(|run| {
                Ok([let_it_run()].into_iter().chain(run.world().waits().then_some(END_WAITING)).collect())
            }),
        }
    }

    /// Handles a control of playback that goes by moves in such a run. Returns false for all other messages.
    pub(super) fn steer_by_hand(&mut self, msg: &Msg) -> bool {
        use PlaybackMsg::{Play, SkipAhead, StepKeyMoment, TogglePlay};
        let run = self.run();
        let lesson = self.course.lesson_of(run);
        if !run.began_by_hand || lesson.is_some_and(|open| open.has_demo()) {
            return false;
        }
        let (begun, is_by_hand) = (run.moves_begun(), run.is_by_hand());
        let next = run.moves().get(begun).map(|steps| steps[0].0);
        let waits = is_by_hand && run.now() >= run.end_of_move();
        let is_task_open = || lesson.is_some_and(|open| open.attempt.action(run.present()) == Action::Play);
        match (msg, next) {
            // Beyond the first and the last move, a remote turns the pages of the lesson.
            (Msg::Playback(StepKeyMoment(Direction::Previous)), _) if lesson.is_some() && begun == 0 => {
                return false;
            }
            (Msg::Playback(StepKeyMoment(Direction::Next)), None) if lesson.is_some() => return false,
            (Msg::Course(CourseMsg::Proceed), _) if waits && is_task_open() => {
                self.update_by_hand(ByHandMsg::LetItRun)
            }
            (Msg::Playback(StepKeyMoment(Direction::Previous)), _) => {
                self.go_to_move(begun.saturating_sub(1))
            }
            (Msg::Playback(StepKeyMoment(_)), None) if is_by_hand => self.go_to_move(begun),
            (Msg::Playback(Play | TogglePlay), _) if !waits => return false,
            (Msg::Playback(StepKeyMoment(_) | Play | TogglePlay), Some(at)) => {
                self.player.go_to(at);
                self.player.set_playing(true);
            }
            // One press too many on the space bar must not start the timers.
            (Msg::Playback(TogglePlay), None) => {}
            (Msg::Playback(msg @ (Play | SkipAhead)), _) if is_by_hand => {
                self.update_by_hand(ByHandMsg::LetItRun);
                return *msg != SkipAhead;
            }
            (Msg::Branch(BranchMsg::Undo), _) if self.refused_move.is_some() => self.go_to_move(begun),
            (Msg::Branch(step @ (BranchMsg::Undo | BranchMsg::Redo)), _) => {
                self.branching.update(step.clone(), &mut self.player);
                if self.run().is_by_hand() {
                    self.go_to_move(self.run().moves_begun());
                }
            }
            _ => return false,
        }
        true
    }

    /// Makes the move that an action on the stage or in the form stands for.
    pub(super) fn change_by_hand(&mut self, msg: &ClusterMsg) {
        self.make_move(|run| {
            move_of(msg, run.world()).map_err(Refused::Action)?.commands(run).map_err(Refused::Move)
        });
    }

    /// Leaves only moves in the menu of a server.
    pub(super) fn keep_moves(&self, menu: &mut MenuView) {
        let world = self.world();
        let is_needless = |item: &MenuItem| matches!(item.msg, ClusterMsg::Resume(_)) && !item.applies;
        menu.items.retain(|item| move_of(&item.msg, world).is_ok() && !is_needless(item));
        let node = menu.node;
        let Some(machine) = world.machine(NodeId(node)) else { return };
        let item = |name, key, msg, applies| MenuItem {
            name,
            key,
            msg,
            applies,
            enabled: applies,
            why_not: String::new(),
        };
        let (runs, leads) =
            (machine.status() == Status::Running, machine.node().map(Node::role) == Some(RoleName::Leader));
        let mut first = vec![item(by_hand::ELECT.get(), 'L', ClusterMsg::Elect(node), runs && !leads)];
        // The item stays enabled, because a click on it shows who refuses.
        if !ballot(world, machine).could_win {
            by_hand::WOULD_LOSE.get().clone_into(&mut first[0].why_not);
        }
        let timer = menu.items.iter().position(|it| matches!(it.msg, ClusterMsg::TimeOut(_)));
        first.extend(timer.map(|at| menu.items.remove(at)).filter(|_| !leads));
        first.extend(leads.then(|| item(by_hand::HEARTBEAT.get(), 'T', ClusterMsg::Heartbeat(node), runs)));
        let asks_again = |_| item(by_hand::ASK_AGAIN.get(), 'A', ClusterMsg::AskAgain(node), runs);
        first.extend(unanswered_client(world).filter(|_| world.waits()).map(asks_again));
        menu.items.splice(..0, first);
    }

    /// Returns another session with the moves of this run, in which slides can be made of them.
    pub(crate) fn with_same_moves(&self) -> PageSession {
        let mut other = PageSession::new(self.player.playback.speed());
        other.update(Msg::OpenScenario(Box::new(self.run().to_scenario())));
        other
    }

    /// Why the last move was refused, until the run leaves that moment.
    pub fn refused_move(&self) -> Option<String> {
        self.refused_move.as_ref().map(|refused| match refused {
            Refused::Move(refusal) => by_hand::refusal(refusal.clone()),
            Refused::Action(why) => why.to_string(),
            Refused::Command(why) => of_command(why),
            Refused::Forbidden(why) => self.course.words(self.run(), why).to_owned(),
        })
    }

    /// Completes the present move, and plays a new one in place of those that followed, unless it is the next of them.
    fn make_move(&mut self, plan: impl FnOnce(&Run) -> Result<Vec<Command>, Refused>) {
        self.course.stop_demo();
        self.player.notices.clear_refusal();
        self.player.set_playing(false);
        if self.run().is_by_hand() {
            self.player.go_to(self.run().end_of_move());
        }
        self.selection.select(Selection::Nothing, &mut self.player);
        self.propagate();
        let player = &mut self.player;
        let (mut past, at) = (player.run.timeline().clone(), player.run.now() + GAP);
        past.give_up_future();
        let next = player.run.moves().get(player.run.moves_begun()).map(|steps| steps.to_vec());
        let mut replaces = next.is_some();
        let made = plan(past.present()).and_then(|commands| {
            // The other commands only keep messages and timers out of the move.
            let main = commands.iter().find(|it| is_main(it)).map(std::slice::from_ref);
            if let Some(why) = main.and_then(|main| in_english(|| self.course.forbids(&player.run, main))) {
                return Err(Refused::Forbidden(why.to_owned()));
            }
            if let Some(next) = next.filter(|next| next.iter().map(|(_, it)| it).eq(&commands)) {
                replaces = false;
                player.go_to(next[0].0);
                return Ok(());
            }
            if player.run.later_steps().is_empty() {
                player.go_to(at);
                return player.execute(&commands).map(|_| ()).map_err(Refused::Command);
            }
            past.seek(at, &mut Vec::new());
            player
                .run
                .edit(|branches, events| branches.act_in(past, branches.current().id, &commands, events))
                .map_err(Refused::Command)?;
            player.enter_branch(at);
            Ok(())
        });
        player.notices.dismiss();
        player.set_playing(made.is_ok());
        if replaces && made.is_ok() {
            player.notices.show(NoticeView::short(Tone::Plain, by_hand::REPLACED.get()));
        }
        self.refused_move = made.err();
        // The card of a lesson takes the place of the caption.
        if let Some(why) = self.refused_move().filter(|_| self.shows_lesson()) {
            self.player.notices.refuse(self.names().in_text(&why));
        }
    }

    pub(super) fn go_to_move(&mut self, count: usize) {
        let run = self.run();
        let start = run.moves().iter().take(count).next_back().map_or(run.earliest, |steps| steps[0].0);
        self.player.set_playing(false);
        self.player.notices.dismiss();
        self.player.notices.clear_refusal();
        self.player.go_to(start);
        if self.run().is_by_hand() {
            self.player.go_to(self.run().end_of_move());
        }
    }
}

fn move_of(msg: &ClusterMsg, world: &World) -> Result<Move, Phrase> {
    let is_fault = |command: &Command| {
        use Command::{Crash, Cut, Heal, Partition, Restart, Resume};
        matches!(
            command,
            Crash { .. } | Restart { .. } | Resume { .. } | Cut { .. } | Heal { .. } | Partition { .. }
        )
    };
    Ok(match *msg {
        ClusterMsg::Elect(node) => Move::Elect(NodeId(node)),
        ClusterMsg::TimeOut(node) | ClusterMsg::Heartbeat(node) => {
            Move::Small(SmallMove::TimeOut(NodeId(node)))
        }
        ClusterMsg::Release(id) => Move::Small(SmallMove::Deliver(id)),
        ClusterMsg::Drop(id) => Move::Small(SmallMove::Lose(id)),
        ClusterMsg::Duplicate(id) => Move::Small(SmallMove::Duplicate(id)),
        ClusterMsg::AskAgain(node) => Move::Small(SmallMove::AskAgain(NodeId(node))),
        // A write to "the leader" is a short cut until the lecture goes message by message.
        ClusterMsg::Request { ref op, to: None, .. } if !world.waits() && !matches!(op, Op::Get { .. }) => {
            Move::Append { leader: world.leader().ok_or(by_hand::NO_LEADER)?, op: Some(op.clone()) }
        }
        ClusterMsg::Request { ref op, to, .. } => {
            let to = to.map(NodeId).or(world.leader()).ok_or(by_hand::NO_LEADER)?;
            Move::Small(SmallMove::Ask { to, op: op.clone() })
        }
        _ => Some(commands(msg, world))
            .filter(|all| !all.is_empty() && all.iter().all(is_fault))
            .map(Move::Faults)
            .ok_or(by_hand::NO_MOVE)?,
    })
}
