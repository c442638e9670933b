//! The lines about what the page has not seen of a real cluster, or has seen late.

use mini_raft_core::raft::NodeId;
use mini_raft_core::time::Micros;

use super::{Mark, StoryLine, StoryView};
use crate::graphics::term_colour::hue;
use crate::session::Observation;
use crate::text;

/// Adds each observation at its moment, if that part of the story is listed.
pub(super) fn add_observations(view: &mut StoryView, observations: &[(Micros, Observation)], now: Micros) {
    for (at, observation) in observations {
        // A node's crash in a gap has the time at which the gap begins, and the line of the gap must warn of that.
        let comes_first = matches!(observation, Observation::Gap { .. } | Observation::NewRecord { .. });
        let end_us = at.0 + u64::from(!comes_first);
        let position = view.lines.partition_point(|line| line.at_us < end_us);
        if (position == 0 && view.has_earlier) || (position == view.lines.len() && view.has_later) {
            continue;
        }
        let rail_before = view.lines[..position].last().and_then(|line| line.rail);
        let rail = match observation {
            Observation::Gap { .. } => None,
            Observation::Silence { led_term: Some(term), .. } if hue(term.0) == rail_before => None,
            _ => rail_before,
        };
        let (text, note) = words(*at, observation);
        let line = StoryLine {
            event: None,
            at_us: at.0,
            mark: Mark::Dot,
            subject: (String::new(), None),
            text,
            note,
            rail,
            is_coming: *at > now,
            is_note_coming: *at > now,
            is_translated: false,
        };
        view.lines.insert(position, line);
    }
}

/// Returns the text of a line, and its note.
fn words(at: Micros, observation: &Observation) -> (String, String) {
    match observation {
        Observation::Gap { until } => (
            format!("The page sees nothing for {}.", text::span(*until - at)),
            "Events of that time are missing, or have a wrong time.".to_owned(),
        ),
        Observation::Silence { node, noticed, .. } => (
            format!("{node} stops answering."),
            format!("The page notices that at {}.", text::moment(*noticed)),
        ),
        Observation::FirstAnswer(node) => {
            (format!("{node} begins to answer."), "It was silent since this story began.".to_owned())
        }
        Observation::OldCuts { links, .. } => {
            ("The page finds links that were cut earlier.".to_owned(), arrows(links))
        }
        Observation::NewRecord { joined } => {
            let why = match joined.len() {
                0 => "The cluster's list of addresses has changed.".to_owned(),
                1 => format!("{} has joined the cluster.", text::names(joined)),
                _ => format!("{} have joined the cluster.", text::names(joined)),
            };
            (why, "The story begins again, without its earlier lines.".to_owned())
        }
    }
}

/// Names each link once, even if both of its directions are cut.
fn arrows(directions: &[(NodeId, NodeId)]) -> String {
    let mut arrows = Vec::new();
    for (from, to) in directions {
        if !directions.contains(&(*to, *from)) {
            arrows.push(format!("{from} → {to}"));
        } else if from < to {
            arrows.push(format!("{from} ⇄ {to}"));
        }
    }
    text::enumerated(&arrows)
}
