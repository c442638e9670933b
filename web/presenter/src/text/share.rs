//! Texts about opening, saving and sharing scenarios.

use mini_raft_core::scenario::Mistakes;
use mini_raft_core::scenario::link::TooLong;
use mini_raft_core::time::Micros;

/// The reason why a trace is not saved: it would fill the memory.
pub const TOO_MANY_EVENTS: &str =
    "So many events have happened that the file would be too large. Go back in time, and save it from there.";

/// Notice that the browser has failed to make a file.
pub const NOT_SAVED: &str = "The browser could not make this file, so nothing was saved.";

/// The warning beside a link to a file, or to a server on this computer.
pub const LOCAL_LINK: &str = "This link works only on this computer. For other people, use “Save as one file”, or put the page on a web host.";

/// The page is being saved as one file.
pub const PACKING: &str = "Packing the page …";

/// The reason why the page is not saved as one file.
pub const PARTS_MISSING: &str = "Nothing was saved, because the page could not get all its parts. Check your connection, load the page again, and try once more.";

/// Says that the page was saved as one file.
/// The sandbox of a frame may forbid downloads, and the browser does not report that.
pub fn saved_as(name: &str, is_in_frame: bool) -> String {
    match is_in_frame {
        true => format!(
            "Look for {name} in your downloads. If it is not there, open the full page and save it from there."
        ),
        false => format!("Look for {name} in your downloads."),
    }
}

/// Notice that the end of the run is not saved, because a scenario has a maximum length.
pub const ONLY_AN_HOUR: &str =
    "A link or a scenario file holds an hour of simulated time: what came later in this run is left out.";

/// Notice that the page could not reach the moment of a link.
pub const LINK_TOO_FAR: &str =
    "The link leads to a later moment. So much happens before it that the page stopped here.";

/// Says which limit of scenarios the run exceeds.
pub fn beyond_limits(mistakes: &[String]) -> String {
    let first = mistakes.first().map_or("", String::as_str);
    format!("This run is too large to be opened again. {first}")
}

/// Says that the run is too long for a link.
pub fn too_long(TooLong { letters }: TooLong) -> String {
    format!("This run is too long for a link ({letters} letters). Save it as a file instead, and send that.")
}

/// Notice that a file was opened.
pub fn file_opened(name: &str) -> String {
    format!("Opened {name}.")
}

/// Notice that a link was opened.
pub fn link_opened(name: &str) -> String {
    if name.is_empty() { "Opened from a link.".to_owned() } else { format!("Opened from a link: {name}.") }
}

/// Says which run a link opened, and at which moment.
pub fn link_stands(at: Micros, steps: usize, plays: bool) -> String {
    let moment = super::moment(at);
    let run = match steps {
        0 => format!("A run, opened at {moment}."),
        1 => format!("A run with 1 step, opened at {moment}."),
        _ => format!("A run with {} steps, opened at {moment}.", super::count(steps as u64)),
    };
    if plays { run } else { format!("{run} Press play, and time goes on.") }
}

/// Notice that a reload or Back could not reach the moment at which the user left the run.
pub const BOOKMARK_TOO_FAR: &str = "You left this run at a later moment. So much happens before it that the page stopped here. Your later steps follow when you play.";

/// Notice that a reload or Back finds no bookmark, or one that this version cannot read.
pub const BOOKMARK_LOST: &str = "The page cannot restore what you did here: the browser no longer has it, or another version of the page has stored it. You begin anew.";

/// Notice that the browser's storage has no room for the bookmark.
pub const BOOKMARK_TOO_LARGE: &str = "The browser has no room for this run, so a reload or Back loses your latest changes. Use “Share and save” to keep it.";

/// Notice that a reload or Back leads to a recording, which is too large for the browser's storage.
pub fn recording_not_kept(name: &str) -> String {
    format!("The page does not keep recordings. Open {name} again to see it.")
}

/// Returns a line for each mistake in a file.
pub fn mistakes(mistakes: &Mistakes) -> Vec<String> {
    mistakes.0.iter().map(ToString::to_string).collect()
}
