//! Puts first what a learner meets first, so that the top of a catalogue is useful by itself.

use rspolib::POEntry;

use crate::languages::ABOUT;
use crate::languages::compile::key;

/// Words of the first screen, as their keys. They let a translator see a result after a few minutes.
pub(super) const FIRST_SCREEN: &str = "\
view\u{4}Play
view\u{4}Learn
view\u{4}Laboratory
Share
Raft keeps five servers in agreement.
It is the consensus algorithm inside etcd, Consul and CockroachDB.
Try this · {number} of {count}
Wait for the crown.
Go on
There is no leader, so each server waits for its timer: the ring around it.
follower
entry
Operation
Key
Value
Send
Speed
Teach by hand
Learn how it works
first lesson: 4 minutes";

/// The sources of Play and of the first five lessons, each as a part of its path.
pub(super) const FIRST_SOURCES: &str = "
    index.html course/src/glossary cluster_view/nodes graphics/node_state panels/experiment/ panels/simple_sidebar/
    panels/state_machines/ panels/logs/ panels/playback/ panels/course/start ui/entry cluster_view/menu text/labels
    text/statement text/tally text/mod lessons/00 lessons/01 lessons/02 lessons/03 lessons/04 panels/lesson/
    panels/settings/ ui/save_reminder panels/stage/ web/src/panels/what_if/ text/condition";

pub(super) const STOP_NOTE: &str = "YOU MAY STOP HERE. The messages above are most of Play and of the first five lessons. A part is welcome.";

pub(super) fn sort(messages: &mut [POEntry]) {
    messages.sort_by_cached_key(|message| rank(message).unwrap_or((usize::MAX, 0)));
    if let Some(next) = messages.iter_mut().find(|message| rank(message).is_none()) {
        let notes = [STOP_NOTE].into_iter().chain(next.comment.as_deref());
        next.comment = Some(Vec::from_iter(notes).join("\n"));
    }
}

/// Returns the group of a message, and its position there. `None` if it can wait.
fn rank(message: &POEntry) -> Option<(usize, usize)> {
    let key = key(message);
    let is_in = |source| message.occurrences.iter().any(|(file, _)| file.contains(source));
    (message.msgctxt.as_deref() == Some(ABOUT))
        .then_some((0, 0))
        .or_else(|| Some((1, FIRST_SCREEN.lines().position(|other| other == key)?)))
        .or_else(|| Some((2, FIRST_SOURCES.split_whitespace().position(is_in)?)))
}
