//! The texts of the help.

use crate::i18n::Phrase;
use crate::phrase;

/// What the page is.
pub const ABOUT: Phrase = phrase!(
    "Raft lets several servers keep the same data, although any of them may fail. Here they run in \
                                your browser, in slow motion. Break whatever you like: nothing can be damaged. Click a \
                                line to cut it, and drag the mark on the timeline to go back in time."
);

/// The graphic elements of all views, and their meanings.
pub const BASIC_LEGEND: &[(Phrase, Phrase)] = &[
    (
        phrase!("Filled, with a crown"),
        phrase!("the leader: it takes each change, and copies it to the others"),
    ),
    (
        phrase!("Ring around a server"),
        phrase!("its timer: if the server does not hear from a leader in time, it asks for votes"),
    ),
    (
        phrase!("Large word in a server"),
        phrase!("its value; grey: the server is only behind; red: it disagrees"),
    ),
    (
        phrase!("Circles with a line"),
        phrase!("votes or confirmations: when they reach the line, there are enough"),
    ),
    (phrase!("Pale, tilted crown"), phrase!("a leader that does not know yet that a later term has begun")),
    (phrase!("Grey; hatched"), phrase!("a server that is down; one that is paused")),
    (phrase!("Red tint"), phrase!("a side of a split network that cannot decide")),
    (phrase!("Red, dashed line"), phrase!("a link that is cut: no message gets through")),
    (
        phrase!("Small dot and ring"),
        phrase!("a heartbeat and its answer; a heartbeat says that the leader is still there"),
    ),
    (
        phrase!("Colour; t2"),
        phrase!("the term: each election begins a new one, with the next number and another colour"),
    ),
    (phrase!("Crown in a log"), phrase!("a new leader's first entry, which is empty")),
    (
        phrase!("Log"),
        phrase!(
            "a server's list of changes; an entry turns solid when the server knows that it is committed"
        ),
    ),
    (phrase!("Bars of the timeline"), phrase!("who led, and when")),
];

/// Things to try in the laboratory, in the suggested order.
pub const TRY: &[Phrase] = &[
    phrase!(
        "Click the leader (the server with the crown) and crash it. The others stop hearing from it, and elect a \
         new leader."
    ),
    phrase!(
        "Send a request with the form below the logs. Its entry goes into the leader's log, and then into the \
         other logs. The leader commits it when it knows that a majority has it on disk. Then each server \
         applies it."
    ),
    phrase!("Restart the server that is down: it keeps what was on its disk, and catches up."),
    phrase!(
        "Choose “Isolate” in the leader's menu. It cannot commit anything, and with CheckQuorum it steps down. \
         The majority elects a new leader. Press “Heal all”, and see whose entries stay."
    ),
    phrase!(
        "Choose “Force a split vote” in the menu “Tools”: two servers ask for votes at once, and nobody gets a \
         majority."
    ),
    phrase!(
        "Drag the timeline at the bottom back, and do something there. The page keeps the old future as a branch: \
         click its dashed line to return to it, or compare the two."
    ),
    phrase!(
        "Click a line to cut it. Pause, and click a message to drop it. Click an entry of a log to see who has it, and why it \
         is not committed yet."
    ),
    phrase!(
        "Watch a real cluster: start one with mini-raft start. Each of its nodes serves this page, which then shows the \
     real nodes."
    ),
    phrase!(
        "Ask why: click a field of a server, or press Q, to see the event that caused its state. Press Q again to \
         see the cause of that event, and so on."
    ),
];

/// The further graphic elements of the laboratory.
pub const LEGEND: &[(Phrase, Phrase)] = &[
    (phrase!("Two numbers below a server"), phrase!("its commit index, and the index of its last entry")),
    (
        phrase!("Two arrows"),
        phrase!("a link that is cut one way; a click with Shift cuts or heals one direction"),
    ),
    (phrase!("Bar that runs out"), phrase!("what is left of a leader's lease")),
    (
        phrase!("Two rows of circles"),
        phrase!(
            "the old and the new members; or the copies of an old term's entry, and of the entry that counts"
        ),
    ),
    (phrase!("Red frames"), phrase!("two things that contradict each other")),
    (phrase!("Small boxes"), phrase!("AppendEntries, a box for each entry")),
    (phrase!("Diamond"), phrase!("RequestVote; hollow: a pre-vote, which starts no new term")),
    (phrase!("Tick, cross"), phrase!("granted or accepted; refused")),
    (
        phrase!("Entry of a log"),
        phrase!(
            "filled: this server knows that it is committed; dashed: it does not; dotted, or RAM: not on its disk \
             yet; struck out: replaced"
        ),
    ),
    (
        phrase!("What if"),
        phrase!(
            "could win: this server would get a majority if it asked now; a bar under an entry: every later \
             leader has it, even after crashes; hatched: it could still be lost"
        ),
    ),
    (
        phrase!("Waiting message"),
        phrase!(
            "by hand: a click or Enter delivers it, and ⋯ loses or duplicates it; filled: the last move has sent it; +2: two older ones wait on its link"
        ),
    ),
    (
        phrase!("Bar and ▲ under a log"),
        phrase!(
            "the last entry that this server has confirmed to the leader (match_index), and the next one to send \
             (next_index)"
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
    (&["0", "…", "9"], phrase!("select the server with this number, and open its menu")),
    (&["C", "R"], phrase!("crash or restart the selected server, or the one that has the focus")),
    // Translators: "it" is the selected server, here and in the next keys.
    (&["P", "U"], phrase!("pause or resume it")),
    (&["T"], phrase!("let its election timer run out; by hand, a leader sends its heartbeats")),
    (&["L"], phrase!("transfer leadership to it; by hand, make it the leader")),
    (&["S"], phrase!("let it take a snapshot")),
    (&["W"], phrase!("wipe its disk, while it is down")),
    (&["I", "H"], phrase!("isolate it; heal its links")),
    (&["N", "Shift N"], phrase!("go to the next or the previous event in the list of events")),
    (&["G"], phrase!("jump ten simulated seconds beyond the end of the timeline")),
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
    (&["H", "U", "L"], phrase!("hold it or let it go on; duplicate it; delay it by the time in its card")),
    (&["Q"], phrase!("why? go to the cause of what is selected; press it again for the cause of that")),
    (&["E"], phrase!("go to the first effect of what is selected")),
    (&["Backspace"], phrase!("go back to what was selected before")),
    (&["V"], phrase!("what if: show who could win an election now, and who could not")),
    (&["F"], phrase!("what if: show which entries are safe, and which could still be lost")),
    (&["X"], phrase!("what if: show what each server would lose if it crashed now")),
    (&["Y"], phrase!("odds: look at a thousand futures of this moment")),
    (&["!"], phrase!("break it: see what happens without a rule of Raft")),
    (&["B"], phrase!("break-points: choose which events pause the run")),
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
