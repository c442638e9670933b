//! The texts of the help.

use crate::i18n::Phrase;
use crate::phrase;

/// What the page is.
pub const ABOUT: Phrase = phrase!(
    "Raft lets several servers keep the same data, although any of them may fail. Here they run in \
                                your browser, in slow motion: a real Raft, written in Rust and running as \
                                WebAssembly. Break whatever you like: nothing can be damaged. Click a \
                                line to cut it, and drag the mark on the timeline to go back in time."
);

/// A mark that the legend draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sample {
    Leader,
    OldLeader,
    Timer,
    Values,
    DownAndPaused,
    Copy,
    Count,
    TwoCounts,
    Tint,
    LedLink,
    CutLink,
    OneWayCut,
    Heartbeats,
    Entries,
    VoteRequests,
    Replies,
    Terms,
    Noop,
    Commit,
    UnsyncedAndRemoved,
    Conflict,
    Contradiction,
    Safety,
    Progress,
    Reigns,
}

/// The marks of all modes, and their meanings. A semicolon separates the meanings of marks that stand side by side.
pub const BASIC_LEGEND: &[(Sample, Phrase)] = &[
    (Sample::Leader, phrase!("the leader: it takes each change, and copies it to the others")),
    (Sample::OldLeader, phrase!("a leader that does not know yet that a later term has begun")),
    (
        Sample::Timer,
        phrase!("a server's timer: if the server does not hear from a leader in time, it asks for votes"),
    ),
    (Sample::Values, phrase!("a server's value; grey: the server is only behind; red: it disagrees")),
    (Sample::DownAndPaused, phrase!("a server that is down; one that is paused")),
    (
        Sample::Copy,
        phrase!("a write that the server has, but does not know to be committed; +2: two entries follow it"),
    ),
    (Sample::Count, phrase!("votes, or round dots for copies: when they reach the line, there are enough")),
    (Sample::LedLink, phrase!("a link between a leader and a server that follows it")),
    (Sample::CutLink, phrase!("a link that is cut: no message gets through")),
    (Sample::Tint, phrase!("a side of a split network that cannot decide")),
    (
        Sample::Heartbeats,
        phrase!("a heartbeat and its answer; a heartbeat says that the leader is still there"),
    ),
    (
        Sample::Terms,
        phrase!("the term: each election begins a new one, with the next number and another colour"),
    ),
    (
        Sample::Commit,
        phrase!("entries of a log: an entry turns solid when the server knows that it is committed"),
    ),
    (Sample::Noop, phrase!("a new leader's first entry, which is empty")),
    (Sample::Conflict, phrase!("the logs differ")),
    (Sample::Reigns, phrase!("on the timeline: who led, and when")),
];

/// The further marks of the laboratory.
pub const LEGEND: &[(Sample, Phrase)] = &[
    (Sample::Entries, phrase!("AppendEntries, a box for each entry")),
    (Sample::VoteRequests, phrase!("RequestVote; hollow: a pre-vote, which starts no new term")),
    (Sample::Replies, phrase!("granted or accepted; refused")),
    (
        Sample::OneWayCut,
        phrase!("a link that is cut one way; a click with Shift cuts or heals one direction"),
    ),
    (
        Sample::TwoCounts,
        phrase!(
            "the old and the new members; or the copies of an old term's entry, and of the entry that counts"
        ),
    ),
    (Sample::Contradiction, phrase!("two things that contradict each other")),
    (Sample::UnsyncedAndRemoved, phrase!("an entry that is not on disk yet; one that was replaced")),
    (
        Sample::Safety,
        phrase!("What if: every later leader has this entry, even after crashes; it could still be lost"),
    ),
    (
        Sample::Progress,
        phrase!(
            "while a leader is selected: the last entry that this server has confirmed (match_index), and the next one \
             to send (next_index)"
        ),
    ),
];

/// The keyboard shortcuts and their effects.
pub const KEYS: &[(&[&str], Phrase)] = &[
    (
        &["Space", "."],
        phrase!(
            "play or pause; if a button has the focus, use the full stop, because Space presses the button"
        ),
    ),
    (&["→", "Page Down"], phrase!("step forward: to the next thing that happens; by hand, to the next move")),
    (&["←", "Page Up"], phrase!("step back")),
    (&["+", "-"], phrase!("faster; slower")),
    (&["0", "…", "9"], phrase!("select the server with this number, and show its actions")),
    (&["C", "R"], phrase!("crash or restart the selected server, or the one that has the focus")),
    // Translators: "it" is the selected server, here and in the next keys.
    (&["P", "U"], phrase!("pause or resume it")),
    (&["T"], phrase!("let its election timer run out; by hand, a leader sends its heartbeats")),
    (&["L"], phrase!("transfer leadership to it; by hand, make it the leader")),
    (&["S"], phrase!("let it take a snapshot")),
    (&["W"], phrase!("wipe its disk, while it is down")),
    (&["I", "H"], phrase!("isolate it; heal its links")),
    (&["N", "Shift N"], phrase!("go to the next or the previous event in the list of events")),
    (&["G"], phrase!("jump ten seconds on; in a real cluster, to the present")),
    (&["Ctrl Z", "Ctrl Shift Z"], phrase!("undo the last action; redo it")),
    (&["K", "O"], phrase!("make its clock fast, or normal again; make its disk slow, or normal again")),
    (
        &["A", "J"],
        phrase!(
            "remove it from the cluster, or add it; make it a learner. By hand, A lets a client ask it again"
        ),
    ),
    (&["M", "Shift M"], phrase!("select the next message in flight, the one before")),
    (&["D"], phrase!("drop the selected message, and go on to the next")),
    // Translators: "it" is the selected message.
    (&["H", "U", "L"], phrase!("hold it or let it go on; duplicate it; delay it by the time beside Delay")),
    (&["Q"], phrase!("why? go to the cause of what is selected; press it again for the cause of that")),
    (&["E"], phrase!("go to the first effect of what is selected")),
    (&["Backspace"], phrase!("go back to what was selected before")),
    (&["V"], phrase!("what if: show who could win an election now, and who could not")),
    (&["F"], phrase!("what if: show which entries are safe, and which could still be lost")),
    (&["X"], phrase!("what if: show what each server would lose if it crashed now")),
    (&["Y"], phrase!("odds: look at a thousand futures of this moment")),
    (&["!"], phrase!("break it: see what happens without a rule of Raft")),
    (&["Esc"], phrase!("select nothing; close what is open")),
    (&["Tab"], phrase!("go on to the next control; arrow keys move within tabs and logs")),
    (
        &["↑", "↓", "+", "-"],
        phrase!(
            "in the diagram: move through time, zoom; ← and → go from message to message, Home and End to the start and the present"
        ),
    ),
    (
        &["←", "→", "Home", "End"],
        phrase!("on the timeline: move through the whole run; + and - zoom in and out"),
    ),
    (
        &["Z"],
        phrase!(
            "for a projector: Play, or the lesson, in large; F11 fills the screen. A presenter's remote then goes from one key moment to the next, or from step to step of a lesson, and B turns the screen black"
        ),
    ),
    (&["?"], phrase!("this help")),
];
