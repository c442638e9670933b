//! The key moments of a scenario. Playback slows down before each, pauses there once, and shows its title. The titles
//! describe the run of the unchanged scenario, so the moments after a change do not count.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::KeyMoment;

use super::{Goal, NoticeView, Player, Purpose, Tone};
use crate::msg::Direction;
use crate::session::run::ActiveRun;
use crate::{text, tr};

/// The key moments at which playback has paused. It does not pause there again.
#[derive(Default)]
pub(super) struct KeyMoments {
    seen: Vec<Micros>,
}

impl Player {
    /// Returns the next key moment at which playback will pause, or the end of the scene or of the move by hand.
    pub(in crate::session) fn next_pause(&self) -> Option<Micros> {
        if self.run.is_by_hand() {
            return Some(self.run.end_of_move());
        }
        let end_of_scene = self.end_of_scene().filter(|end| *end > self.run.now());
        [self.next_key_moment(), end_of_scene].into_iter().flatten().min()
    }

    /// A reader who has acted wants to see what follows, so the scene then has no end.
    fn end_of_scene(&self) -> Option<Micros> {
        self.run.scene.as_ref().filter(|_| !self.run.is_touched).map(|scene| scene.end)
    }

    /// Plays the scene of the run's link from its start, without what the reader has done.
    pub(super) fn replay_scene(&mut self) {
        let Some(scene) = self.run.scene.clone() else { return };
        self.restart(self.run.scenario.clone(), self.run.seed);
        self.go_towards(Goal { moment: scene.start, items: None, purpose: Purpose::Start });
        self.run.scene = Some(scene);
        self.set_playing(true);
    }

    fn next_key_moment(&self) -> Option<Micros> {
        // A lecture that was let run pauses where its moves begin again.
        if let Some(resumed) = self.run.moves().get(self.run.moves_begun()) {
            return Some(resumed[0].0);
        }
        let now = self.run.now();
        let seen = &self.key_moments.seen;
        // The comparison with the scenario is the expensive part, so only the next moment is compared.
        let moments = self.run.scenario.key_moments.iter().map(|moment| moment.at);
        let next = moments.filter(|at| *at > now && !seen.contains(at)).min()?;
        self.run.is_original_until(next).then_some(next)
    }

    /// If there is a key moment now, pauses and shows its title. Also pauses at the end of the scene.
    pub(in crate::session) fn pause_at_key_moment(&mut self) {
        if self.run.is_by_hand() {
            // Its caption has the title.
            self.revision += 1;
            self.set_playing(false);
            return;
        }
        if self.end_of_scene() == Some(self.run.now()) {
            self.revision += 1;
            self.set_playing(false);
            // A shared run ends here too, which is not news to its reader.
            self.notices.dismiss();
        }
        let Some((title, english)) = present_title(&self.run) else { return };
        let now = self.run.now();
        self.key_moments.seen.push(now);
        self.set_playing(false);
        // The panels must show the notice even if no event happened at this moment.
        self.revision += 1;
        let line = tr!("A key moment, at {time}. Press play to go on.", time = text::moment(now));
        self.notices
            .show_pause_reason(NoticeView { english, ..NoticeView::new(Tone::Moment, title, vec![line]) });
    }

    /// Whether there is a key moment in this direction, or the run has come to its last one.
    pub(in crate::session) fn has_key_moments(&self, direction: Direction) -> bool {
        let run = &self.run;
        let last = run.scenario.key_moments.iter().map(|moment| moment.at).max();
        let has_passed_last =
            || last.is_some_and(|last| last <= run.now()) && run.is_original_until(run.now());
        neighbour(run, direction).is_some() || (direction == Direction::Next && has_passed_last())
    }

    /// Jumps to the next or the previous key moment, and stays at the last one.
    pub(super) fn step_key_moment(&mut self, direction: Direction) {
        match neighbour(&self.run, direction) {
            Some(at) => self.run_to(at),
            None => {
                let (title, english) = present_title(&self.run).unzip();
                let notice =
                    NoticeView::new(Tone::Moment, text::moments::LAST.get(), title.into_iter().collect());
                self.notices.show_until_play(NoticeView { english: english.unwrap_or_default(), ..notice });
            }
        }
    }
}

/// The key moments of the run, as far as it is the one that the scenario describes.
fn key_moments(run: &ActiveRun) -> impl Iterator<Item = &KeyMoment> {
    run.scenario.key_moments.iter().filter(|moment| run.is_original_until(moment.at))
}

/// Returns the title of the present key moment, and [`NoticeView::english`] for it. A title that a user has written may
/// be in any language.
fn present_title(run: &ActiveRun) -> Option<(String, Vec<String>)> {
    let moment = key_moments(run).find(|moment| moment.at == run.now())?;
    let translation = text::moments::translated_title(moment);
    let is_english = translation.is_none() && (run.library_index.is_some() || run.message_log.is_some());
    let title = translation.unwrap_or(&moment.title).to_owned();
    let english = if is_english { vec![title.clone()] } else { Vec::new() };
    Some((title, english))
}

fn neighbour(run: &ActiveRun, direction: Direction) -> Option<Micros> {
    let moments = key_moments(run).map(|moment| moment.at);
    match direction {
        Direction::Next => moments.filter(|at| *at > run.now()).min(),
        Direction::Previous => moments.filter(|at| *at < run.now()).max(),
    }
}
