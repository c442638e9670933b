//! The texts of the help.

/// What the page is.
pub const ABOUT: &str = "Raft lets several servers keep the same data, although any of them may fail. Here they run in \
                                your browser, in slow motion. Break whatever you like: nothing can be damaged. Click a \
                                line to cut it, and drag the mark on the timeline to go back in time.";

/// The graphic elements of all views, and their meanings.
pub const BASIC_LEGEND: &[(&str, &str)] = &[
    ("Filled, with a crown", "the leader: it takes each change, and copies it to the others"),
    (
        "Ring around a server",
        "its timer: if it runs out before the leader is heard, the server asks for votes",
    ),
    ("Large word in a server", "its value; grey: the server is only behind; red: it disagrees"),
    ("Circles with a line", "the votes or confirmations that have arrived; up to the line is enough"),
    ("Pale, tilted crown", "a leader that does not know yet that a later term has begun"),
    ("Grey; hatched", "a server that has crashed; one that is paused"),
    ("Red, dashed line", "a link that is cut: no message gets through"),
    ("Small dot and ring", "a heartbeat, with which the leader says that it is still there, and the answer"),
    ("Colour; t2", "the term: each election begins a new one, with the next number and another colour"),
    ("Crown in a log", "the empty entry with which a new leader begins"),
    ("Log", "a server's list of changes; a change is filled in once the server knows that it counts"),
    ("Bars of the timeline", "who led, and when"),
];

/// Things to try in the laboratory, in the suggested order.
pub const TRY: &[&str] = &[
    "Click the leader (the node with the crown) and crash it. The others notice when it falls silent, and elect another.",
    "Send a request with the form below the logs, and watch the entry travel: into the leader's log, into the others', committed once a majority has it on disk, applied everywhere.",
    "Restart the crashed node: it keeps what was on its disk, and catches up.",
    "Isolate the leader with its menu: it goes on as leader of an old term, and can commit nothing. The majority elects another. Heal all, and see whose entries stay.",
    "Force a split vote, in the menu Tools: two nodes ask for votes at once, and nobody gets a majority.",
    "Drag the timeline at the foot of the page back, and do something there. The old future is kept as a branch: click \
     its dashed line to return to it, or compare the two.",
    "Click a message and drop it, or a line and cut it. Click an entry of a log to see who holds it, and why it is not committed yet.",
    "Watch a real cluster: start one with mini-raft start. Each of its nodes serves this page, which then shows the \
     real nodes.",
    "Ask why: click a field of a node, or press Q, to see the event that caused its state. Press Q again to see the \
     cause of that event, and so on, back to the origin.",
];

/// The further graphic elements of the laboratory.
pub const LEGEND: &[(&str, &str)] = &[
    ("Two numbers below a node", "commit index, of last index"),
    ("Two arrows", "a link that is cut one way; a click with Shift cuts or heals one direction"),
    ("Bar that runs out", "what is left of a leader's lease"),
    ("Two outlines", "the old and the new members"),
    ("Red frames", "two things that contradict each other"),
    ("Small boxes", "AppendEntries, a box for each entry"),
    ("Diamond", "RequestVote; hollow: a pre-vote, which changes nothing"),
    ("Tick, cross", "granted or accepted; refused"),
    (
        "Entry of a log",
        "filled: this node knows that it is committed; dashed: it does not; dotted, or RAM: not on its disk yet; struck out: replaced",
    ),
    (
        "What if",
        "who could win: a node that would get a majority if it asked now; a bar under an entry: whoever leads next has it, whatever crashes; hatched: it could still be lost",
    ),
    (
        "Waiting message",
        "by hand: a click or Enter delivers it, and ⋯ loses or duplicates it; filled: the last move has sent it; +2: two older ones wait on its link",
    ),
    (
        "] and [ in a log",
        "the last entry that the leader knows to be on the node (match_index), and the next one to send (next_index)",
    ),
];

/// The keyboard shortcuts and their effects.
pub const KEYS: &[(&[&str], &str)] = &[
    (
        &["Space", "."],
        "play or pause; if a button has the focus, Space presses it, but the full stop does not",
    ),
    (&["→", "Page Down"], "step forward: to the next thing that happens; by hand, to the next move"),
    (&["←", "Page Up"], "step back"),
    (&["+", "-"], "faster; slower"),
    (&["0", "…", "8"], "select this node, and open its menu"),
    (&["C", "R"], "crash or restart the selected node, or the one that has the focus"),
    (&["P", "U"], "pause or resume it"),
    (&["T"], "let its election timer run out; by hand, a leader sends its heartbeats"),
    (&["L"], "transfer leadership to it; by hand, make it the leader"),
    (&["S"], "let it take a snapshot"),
    (&["W"], "wipe its disk, while it is down"),
    (&["I", "H"], "isolate it; heal its links"),
    (&["N", "Shift N"], "go to the next or the previous event in the list of events"),
    (&["G"], "jump ten simulated seconds beyond the end of the timeline"),
    (&["Ctrl Z", "Ctrl Shift Z"], "undo the last action; redo it"),
    (&["K", "O"], "make its clock fast, or accurate again; make its disk slow, or usual again"),
    (
        &["A", "J"],
        "remove it from the cluster, or add it; make it a learner. By hand, A lets a client ask it again",
    ),
    (&["M", "Shift M"], "select the next message in flight, the one before"),
    (&["D"], "drop the selected message, and go on to the next"),
    (&["H", "U", "L"], "hold it or let it go on; duplicate it; delay it by the time in its card"),
    (&["Q"], "why? go to the cause of what is selected; press it again for the cause of that"),
    (&["E"], "go to the first effect of what is selected"),
    (&["Backspace"], "go back to what was selected before"),
    (&["V"], "what if: show who could win an election now, and who could not"),
    (&["F"], "what if: show which entries are safe, and which could still be lost"),
    (&["X"], "what if: show what each node would lose if it crashed now"),
    (&["Y"], "odds: look at a thousand futures of this moment"),
    (&["!"], "break it: see what happens without a rule of Raft"),
    (&["B"], "break-points: choose which events pause the run"),
    (&["Esc"], "select nothing; close what is open"),
    (&["Tab"], "go on to the next control; arrow keys move within tabs and logs"),
    (
        &["↑", "↓", "+", "-"],
        "in the diagram: move through time, zoom; ← and → go from message to message, Home and End to the start and the present",
    ),
    (&["←", "→", "Home", "End"], "on the timeline: through the whole run; + and - show less of it or more"),
    (
        &["Z"],
        "for a projector: Play, or the lesson, in large; F11 fills the screen. A presenter's remote then goes from one key moment to the next, or from step to step of a lesson, and B turns the screen black",
    ),
    (&["?"], "this help"),
];
