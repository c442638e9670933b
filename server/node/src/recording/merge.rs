//! Puts the events of several nodes into one order, in which no effect comes before its cause.
//!
//! The events of one node keep their order, and a message arrives after it was sent. All other events are ordered by
//! time. The offset between a node's clock and the recorder's clock is not known. This module assumes the largest
//! offset for which no line arrives before its event, so each event gets the latest time at which it can have happened.
//! On one machine, the error is a fraction of a millisecond. Between machines, it is the time that a line needs to
//! arrive.

use std::collections::{BTreeMap, VecDeque};

use super::gather::TimedLine;

/// How long the arrival of a message waits until its sending is merged.
const SEND_WAIT_US: u64 = 1_000_000;
/// A node that neither sends a line nor answers a probe for this long is stopped or cut off.
pub(super) const SILENCE_US: u64 = 1_500_000;
/// Maximum number of sendings that are remembered. After that the oldest are forgotten: their messages are lost.
const SENDINGS_MAX: usize = 200_000;
/// Stands for the number of a message until its sending is merged. Real numbers begin at 1.
const NOT_MERGED: u64 = 0;

#[derive(Clone, Debug)]
pub(super) struct MergedEvent {
    /// Microseconds after the recording began; never less than for the event before.
    pub(super) t_us: u64,
    /// The index of the node.
    pub(super) node: usize,
    pub(super) what: MergedKind,
}

#[derive(Clone, Debug)]
pub(super) enum MergedKind {
    /// A line of a node. For a message: its number in this recording, and whether its sending was recorded.
    Line { heard: TimedLine, message: Option<(u64, bool)> },
    /// The process ended: another one has replaced it, or nothing listens at its address any more.
    Crash { term: u64 },
    /// The node does not answer any more, but its process is there. Its last sign of life was `silent_us` earlier,
    /// which is unknown if it has given none since a break.
    Pause { term: u64, silent_us: Option<u64> },
    /// The node answers again.
    Resume { term: u64 },
}

type MessageName = (String, String, String);

/// Puts the lines of all nodes in order.
#[derive(Debug)]
pub(super) struct Merger {
    queues: Vec<LineQueue>,
    /// The number of each message whose sending was recorded, or [`NOT_MERGED`].
    sendings: BTreeMap<MessageName, u64>,
    last_number: u64,
    now_us: u64,
    /// When the recording began, or continued after a break.
    began_us: u64,
    /// When the recorder last said that it runs.
    awake_us: u64,
}

/// The lines of a node that are not merged yet.
#[derive(Debug, Default)]
struct LineQueue {
    waiting: VecDeque<QueuedLine>,
    /// For each run of its process: the maximum time by which the recorder's clock can be ahead of the node's.
    clock_offsets: Vec<i128>,
    /// The current run of its process.
    boot: String,
    /// When the node's last merged event happened.
    last_us: u64,
    /// When the node last answered a probe.
    answered_us: u64,
    term: u64,
    is_paused: bool,
    is_over: bool,
}

#[derive(Debug)]
enum QueuedLine {
    Line {
        run: usize,
        heard: TimedLine,
    },
    /// The answer to a probe that ends a pause.
    Answer {
        at_us: u64,
    },
    /// The process has ended, after its last line and after this time.
    End {
        after_us: u64,
    },
}

impl Merger {
    pub(super) fn new(nodes: usize) -> Merger {
        let queues = (0..nodes).map(|_| LineQueue::default()).collect();
        Merger { queues, sendings: BTreeMap::new(), last_number: 0, now_us: 0, began_us: 0, awake_us: 0 }
    }

    /// Continues a recording after a break that ends now. `last_ids` are the last lines of the nodes before the break.
    pub(super) fn resume(&mut self, now_us: u64, last_ids: &[Option<String>]) {
        self.began_us = now_us;
        self.awake_us = now_us;
        for (queue, id) in self.queues.iter_mut().zip(last_ids) {
            if let Some((boot, _)) = id.as_deref().and_then(|id| id.split_once('.')) {
                queue.boot = boot.to_owned();
                queue.clock_offsets = vec![i128::MAX];
            }
        }
    }

    /// Notes that the recorder runs now, and returns whether it has stood still since the last call. It has then read no
    /// lines and sent no probes, so the silence of that time says nothing about the nodes.
    pub(super) fn wake(&mut self, now_us: u64) -> bool {
        let has_stood_still = now_us > std::mem::replace(&mut self.awake_us, now_us) + SILENCE_US / 2;
        if has_stood_still {
            self.began_us = now_us;
        }
        has_stood_still
    }

    pub(super) fn push_line(&mut self, node: usize, heard: TimedLine) {
        if heard.header.ev == "send"
            && let Some(message) = heard.header.message()
        {
            self.sendings.insert(message, NOT_MERGED);
        }
        self.queues[node].push_line(heard);
    }

    /// Notes that nothing listens at the node's address any more.
    pub(super) fn mark_gone(&mut self, node: usize) {
        self.queues[node].end();
    }

    /// Notes that the node has answered a probe. It runs, even if it has nothing to report.
    pub(super) fn mark_answered(&mut self, node: usize, at_us: u64) {
        let queue = &mut self.queues[node];
        queue.answered_us = at_us;
        if queue.is_paused && queue.waiting.is_empty() {
            queue.waiting.push_back(QueuedLine::Answer { at_us });
        }
    }

    /// Returns the next event, if it happened before `until_us`. Lines that arrive later can no longer come before it.
    ///
    /// It is the earliest of the nodes' first waiting events. But the arrival of a message waits for its sending, for
    /// up to [`SEND_WAIT_US`].
    pub(super) fn next(&mut self, until_us: u64) -> Option<MergedEvent> {
        let is_end_of_recording = until_us == u64::MAX;
        let ready = self.heads().filter(|&(at_us, node)| {
            // At the end of a recording no more lines come, so arrivals can wait for ever.
            let must_wait =
                self.waits_for_sending(node) && (is_end_of_recording || at_us + SEND_WAIT_US > until_us);
            !must_wait
        });
        let (at_us, node) = match ready.min() {
            Some(head) => head,
            // All nodes wait only if one of them says that a message arrived before it was sent.
            None if is_end_of_recording => self.heads().min()?,
            None => return self.next_pause(until_us),
        };
        if at_us > until_us {
            return self.next_pause(until_us);
        }
        Some(self.pop_event(node, at_us))
    }

    /// The time of each node's next event, with the index of the node.
    fn heads(&self) -> impl Iterator<Item = (u64, usize)> {
        self.queues.iter().enumerate().filter_map(|(node, queue)| Some((queue.head_at()?, node)))
    }

    /// Returns the pause of a node that has given no sign of life for long.
    fn next_pause(&mut self, until_us: u64) -> Option<MergedEvent> {
        let alive_at = |queue: &LineQueue| queue.last_us.max(queue.answered_us);
        let pause_at = |queue: &LineQueue| alive_at(queue).max(self.began_us) + SILENCE_US;
        let node = self.queues.iter().position(|queue| {
            queue.is_running() && queue.waiting.is_empty() && !queue.is_paused && pause_at(queue) <= until_us
        })?;
        let queue = &mut self.queues[node];
        self.now_us = self.now_us.max(pause_at(queue));
        let silent_us = (alive_at(queue) >= self.began_us).then(|| self.now_us - alive_at(queue));
        queue.is_paused = true;
        Some(MergedEvent { t_us: self.now_us, node, what: MergedKind::Pause { term: queue.term, silent_us } })
    }

    /// Whether a node's next line is the arrival of a message whose sending is recorded, but not merged yet.
    fn waits_for_sending(&self, node: usize) -> bool {
        let Some(QueuedLine::Line { heard, .. }) = self.queues[node].waiting.front() else { return false };
        heard.header.ev == "deliver"
            && heard.header.message().is_some_and(|message| self.sendings.get(&message) == Some(&NOT_MERGED))
    }

    /// Takes the first waiting event of this node, which happened at `at_us`. A message gets a number, by which its
    /// arrival refers to its sending.
    fn pop_event(&mut self, node: usize, at_us: u64) -> MergedEvent {
        self.now_us = self.now_us.max(at_us);
        let queue = &mut self.queues[node];
        let t_us = self.now_us;
        queue.last_us = at_us;
        let was_paused = std::mem::take(&mut queue.is_paused);
        if was_paused && !matches!(queue.waiting.front(), Some(QueuedLine::Answer { .. })) {
            // The line stays in the queue, and becomes the node's next event.
            return MergedEvent { t_us, node, what: MergedKind::Resume { term: queue.term } };
        }
        let what = match queue.waiting.pop_front() {
            None | Some(QueuedLine::End { .. }) => MergedKind::Crash { term: queue.term },
            Some(QueuedLine::Answer { .. }) => MergedKind::Resume { term: queue.term },
            Some(QueuedLine::Line { heard, .. }) => {
                queue.term = heard.header.term;
                // The message's number, and whether its sending is in the recording.
                let message = match heard.header.ev.as_str() {
                    "send" => heard.header.message().map(|message| (self.number_sending(message), true)),
                    "deliver" => heard.header.message().map(|message| self.number_arrival(&message)),
                    _ => None,
                };
                MergedKind::Line { heard, message }
            }
        };
        MergedEvent { t_us, node, what }
    }

    /// Gives a message the next number, and remembers that for its arrival.
    fn number_sending(&mut self, message: MessageName) -> u64 {
        self.last_number += 1;
        self.sendings.insert(message, self.last_number);
        if self.sendings.len() > SENDINGS_MAX {
            let oldest = self.last_number.saturating_sub(SENDINGS_MAX as u64 / 2);
            self.sendings.retain(|_, number| *number == NOT_MERGED || *number > oldest);
        }
        self.last_number
    }

    /// Returns the number of a message that arrives, and whether its sending was recorded. If not, the number is new.
    fn number_arrival(&mut self, message: &MessageName) -> (u64, bool) {
        if let Some(number) = self.sendings.remove(message)
            && number != NOT_MERGED
        {
            return (number, true);
        }
        self.last_number += 1;
        (self.last_number, false)
    }
}

impl LineQueue {
    /// Queues a line, and improves the estimate of the offset between the node's clock and the recorder's.
    ///
    /// The id of a line is `BOOT.NUMBER`. Another `BOOT` means that the node has restarted, with a new clock.
    fn push_line(&mut self, heard: TimedLine) {
        let (boot, _) = heard.id.split_once('.').unwrap_or_default();
        if boot != self.boot || self.clock_offsets.is_empty() {
            self.end();
            self.boot = boot.to_owned();
            self.clock_offsets.push(i128::MAX);
        }
        self.is_over = false;
        let run = self.clock_offsets.len() - 1;
        // Whatever the clocks say, a line arrives after its event.
        let ahead = i128::from(heard.at_us) - i128::from(heard.header.t_us);
        self.clock_offsets[run] = self.clock_offsets[run].min(ahead);
        self.waiting.push_back(QueuedLine::Line { run, heard });
    }

    /// Notes that the process has ended, if there was one.
    fn end(&mut self) {
        if self.is_running() {
            self.is_over = true;
            self.waiting.push_back(QueuedLine::End { after_us: self.answered_us });
        }
    }

    /// Whether a process of the node has been seen, and has not ended since.
    fn is_running(&self) -> bool {
        !self.clock_offsets.is_empty() && !self.is_over
    }

    /// When the next event happened.
    fn head_at(&self) -> Option<u64> {
        Some(match self.waiting.front()? {
            QueuedLine::Answer { at_us } | QueuedLine::End { after_us: at_us } => self.last_us.max(*at_us),
            QueuedLine::Line { run, heard } => {
                let at_us = i128::from(heard.header.t_us) + self.clock_offsets[*run];
                self.last_us.max(u64::try_from(at_us).unwrap_or_default())
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lines as `(when heard, node's time, rest)`; with a restart, another run begins.
    fn timed_lines(lines: &[(u64, u64, &str)]) -> Vec<TimedLine> {
        let mut run = 0;
        let mut heard = |(at_us, t_us, rest): &(u64, u64, &str)| {
            run += u64::from(rest.contains("restart"));
            let line = format!(r#"{{"t_us":{t_us},"seq":1,"term":1,{rest}}}"#);
            let header = serde_json::from_str(&line).expect("a line");
            TimedLine { at_us: *at_us, id: format!("{run}.1"), header, line }
        };
        lines.iter().map(&mut heard).collect()
    }

    fn merger(nodes: &[&[(u64, u64, &str)]]) -> Merger {
        let mut merger = Merger::new(nodes.len());
        for (node, lines) in nodes.iter().enumerate() {
            timed_lines(lines).into_iter().for_each(|heard| merger.push_line(node, heard));
        }
        merger
    }

    /// The events up to this time, each with its own time.
    fn merged(merger: &mut Merger, until_us: u64) -> Vec<(u64, String)> {
        let name = |event: MergedEvent| {
            let what = match event.what {
                MergedKind::Crash { .. } => "crash".to_owned(),
                MergedKind::Pause { .. } => "pause".to_owned(),
                MergedKind::Resume { .. } => "resume".to_owned(),
                MergedKind::Line { heard, message } => match message {
                    Some((number, is_heard)) => format!("{} {number} {is_heard}", heard.header.ev),
                    None => heard.header.ev,
                },
            };
            (event.t_us, format!("{} {what}", event.node))
        };
        std::iter::from_fn(|| merger.next(until_us)).map(name).collect()
    }

    fn names(merged: &[(u64, String)]) -> Vec<&str> {
        merged.iter().map(|(_, what)| what.as_str()).collect()
    }

    const SEND: &str = r#""ev":"send","id":"a:1","from":"node-0","to":"node-1""#;
    const DELIVER: &str = r#""ev":"deliver","id":"a:1","from":"node-0","to":"node-1""#;
    const COMMIT: &str = r#""ev":"commit""#;

    #[test]
    fn a_message_arrives_after_it_was_sent_whatever_the_clocks_say() {
        let receiver = [(500, 7_000, DELIVER), (510, 7_010, COMMIT)];
        let merged = merged(&mut merger(&[&receiver, &[(900, 100, SEND)]]), u64::MAX);
        assert_eq!(names(&merged), ["1 send 1 true", "0 deliver 1 true", "0 commit"]);
        assert!(merged.is_sorted_by_key(|(t_us, _)| *t_us));
    }

    #[test]
    fn a_message_that_was_sent_before_anybody_listened_is_reported_as_such() {
        let merged = merged(&mut merger(&[&[(500, 400, DELIVER)]]), u64::MAX);
        assert_eq!(merged, [(500, "0 deliver 1 false".to_owned())]);
    }

    #[test]
    fn another_run_of_a_process_is_preceded_by_the_end_of_the_one_before() {
        let lines = [
            (500, 400, r#""ev":"view""#),
            (501, 401, COMMIT),
            (900, 5, r#""ev":"restart""#),
            (901, 6, r#""ev":"view""#),
        ];
        let mut twice = merger(&[&lines]);
        twice.mark_gone(0);
        twice.mark_gone(0);
        let merged = merged(&mut twice, u64::MAX);
        let expected = ["0 view", "0 commit", "0 crash", "0 restart", "0 view", "0 crash"];
        assert_eq!(names(&merged), expected);
    }

    #[test]
    fn while_nodes_send_more_only_what_is_certain_is_merged() {
        let mut merger = merger(&[&[(100, 100, COMMIT), (400, 400, COMMIT)], &[(300, 300, COMMIT)]]);
        assert_eq!(merged(&mut merger, 200), [(100, "0 commit".to_owned())]);
        timed_lines(&[(350, 200, COMMIT)]).into_iter().for_each(|heard| merger.push_line(1, heard));
        assert_eq!(names(&merged(&mut merger, 350)), ["1 commit", "1 commit"]);
        assert_eq!(names(&merged(&mut merger, 400)), ["0 commit"]);
    }

    #[test]
    fn a_resumed_recording_reports_processes_that_ended_meanwhile() {
        let mut merger = Merger::new(4);
        let last = Some("0.1".to_owned());
        merger.resume(1_000_000, &[last.clone(), last.clone(), last, None]);
        timed_lines(&[(1_000_100, 700, COMMIT)]).into_iter().for_each(|heard| merger.push_line(0, heard));
        timed_lines(&[(1_000_200, 50, r#""ev":"restart""#)])
            .into_iter()
            .for_each(|heard| merger.push_line(1, heard));
        merger.mark_gone(2);
        merger.mark_gone(3);
        assert_eq!(names(&merged(&mut merger, 1_100_000)), ["1 crash", "2 crash", "0 commit", "1 restart"]);
    }

    #[test]
    fn a_node_without_lines_is_paused_only_while_it_does_not_answer() {
        let mut merger = merger(&[&[(100, 100, COMMIT)]]);
        merger.mark_answered(0, 8_000_000);
        assert_eq!(names(&merged(&mut merger, 9_000_000)), ["0 commit"]);
        assert_eq!(merged(&mut merger, 10_000_000), [(8_000_000 + SILENCE_US, "0 pause".to_owned())]);
        merger.mark_answered(0, 11_000_000);
        merger.mark_answered(0, 11_500_000);
        assert_eq!(merged(&mut merger, 12_000_000), [(11_000_000, "0 resume".to_owned())]);
        merger.mark_gone(0);
        assert_eq!(merged(&mut merger, 12_100_000), [(11_500_000, "0 crash".to_owned())]);
    }

    #[test]
    fn a_pause_that_is_noticed_late_says_when_the_silence_began() {
        let mut merger = merger(&[&[(100, 100, COMMIT)], &[(1_900_000, 1_900_000, COMMIT)]]);
        let pause = std::iter::from_fn(|| merger.next(2_000_000)).last().expect("there are events");
        assert_eq!(
            super::super::trace::text_of("node-0", pause),
            r#"{"t_us":1900000,"ev":"pause","node":"node-0","term":1,"silent_us":1899900}"#
        );
    }

    #[test]
    fn a_silence_that_began_during_a_break_has_no_length() {
        let mut merger = Merger::new(1);
        merger.resume(6_000_000, &[Some("0.1".to_owned())]);
        let pause = merger.next(8_000_000).expect("the node is silent");
        assert_eq!(
            super::super::trace::text_of("node-0", pause),
            r#"{"t_us":7500000,"ev":"pause","node":"node-0","term":0}"#
        );
    }

    #[test]
    fn a_recorder_that_has_stood_still_blames_no_node_for_the_silence() {
        let mut merger = merger(&[&[(100, 100, COMMIT)]]);
        assert!(!merger.wake(40_000));
        assert!(merger.wake(4_000_000));
        assert_eq!(names(&merged(&mut merger, 4_000_000)), ["0 commit"]);
        assert_eq!(merged(&mut merger, 6_000_000), [(4_000_000 + SILENCE_US, "0 pause".to_owned())]);
    }

    #[test]
    fn a_silent_node_is_shown_as_paused_until_it_sends_again() {
        let mut merger = merger(&[&[(100, 100, COMMIT)], &[]]);
        assert_eq!(names(&merged(&mut merger, 1_000_000)), ["0 commit"]);
        assert_eq!(merged(&mut merger, 2_000_000), [(100 + SILENCE_US, "0 pause".to_owned())]);
        assert_eq!(merged(&mut merger, 3_000_000), []);
        merger.push_line(0, timed_lines(&[(3_500_000, 3_500_000, COMMIT)]).remove(0));
        assert_eq!(names(&merged(&mut merger, 4_000_000)), ["0 resume", "0 commit"]);
        merger.mark_gone(0);
        assert_eq!(names(&merged(&mut merger, 9_000_000)), ["0 crash"]);
    }
}
