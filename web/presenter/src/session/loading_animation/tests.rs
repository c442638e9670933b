//! Records the beginning of Play as an animated SVG, and tests that the page has that animation. `make golden` writes
//! it again.
//!
//! The SVG has the classes of the stage, and the box of the still ring in `index.html`, which runs through the centres
//! of the servers. Places are percentages of that box, and `1em` is the radius of a server, so it fits every window.
//! It animates no property of CSS, which the page's policy makes Firefox refuse.

use std::collections::BTreeMap;
use std::{env, fs};

use super::FRAME_MS;
use crate::graphics::node_state::NodeState;
use crate::graphics::plane::Point;
use crate::graphics::term_colour::hue;
use crate::msg::{PageMode, Selection, SelectionMsg};
use crate::panels::stage::shapes::{CROWN, draw_nose, figure};
use crate::panels::stage::timers::{TimerRing, timers};
use crate::panels::stage::values::term_label;
use crate::session::PageSession;
use crate::session::speed::SPEED_DEFAULT;
use crate::stage_layout::geometry::Geometry;
use crate::text::server::short_term;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../assets/loading-animation.svg");
/// The size of the stage on a student's laptop.
const STAGE: (f64, f64) = (820.0, 438.0);
const START: &str = r#"<svg class="loading-animation" aria-hidden="true"><clipPath id="half"><path d="M0 -60h-60v120h60z"/></clipPath>"#;
const ROTATE: &str = r#"animateTransform attributeName="transform" type="rotate""#;

/// What the stage shows in one frame.
struct Frame {
    /// The state and the term of each server, and its timer.
    servers: Vec<((NodeState, u64), TimerRing)>,
    /// The markup and the place of each message, by its id.
    messages: BTreeMap<u64, (String, Point)>,
}

fn play() -> PageSession {
    let mut session = PageSession::in_mode(PageMode::Play, SPEED_DEFAULT);
    session.player.stage.resize(STAGE);
    session
}

fn frame(session: &mut PageSession) -> Frame {
    session.player.place_messages();
    let (world, stage) = (session.world(), &session.player.stage);
    let faces = session.stage().nodes.into_iter().map(|node| (node.state, node.term));
    let messages = stage.placed().iter().map(|flight| {
        let style = stage.message_style(session.run(), flight.id).expect("it is in flight");
        let hue = style.hue.expect("no client has spoken yet");
        let parts = draw_nose(&style.shape, flight.heading) + &figure(&style.shape);
        let markup = format!(r#"<g class="message" data-hue="{hue}">{parts}</g>"#);
        (flight.id, (markup, flight.at))
    });
    Frame { servers: faces.zip(timers(world)).collect(), messages: messages.collect() }
}

fn frames() -> Vec<Frame> {
    let mut session = play();
    let mut frames = vec![frame(&mut session)];
    while !session.is_past_animation() {
        session.catch_up_with_animation(FRAME_MS);
        frames.push(frame(&mut session));
    }
    frames
}

fn svg(frames: &[Frame]) -> String {
    let geometry = Geometry::new(STAGE.0, STAGE.1, 5);
    let centres: Vec<Point> = (0..5).map(|node| geometry.node(node)).collect();
    let percent = |at: Point| {
        let x = (at.x - centres[4].x) / (centres[1].x - centres[4].x);
        (100.0 * x, 100.0 * (at.y - centres[0].y) / (centres[2].y - centres[0].y))
    };
    let mut lines = vec![START.to_owned()];
    for (node, from) in centres.iter().enumerate() {
        for to in &centres[..node] {
            let ((x1, y1), (x2, y2)) = (percent(*from), percent(*to));
            lines.push(format!(r#"<line x1="{x1:.1}%" y1="{y1:.1}%" x2="{x2:.1}%" y2="{y2:.1}%"/>"#));
        }
    }
    let mut flights = BTreeMap::<u64, (usize, &str, Vec<(f64, f64)>)>::new();
    for (number, frame) in frames.iter().enumerate() {
        for (id, (markup, at)) in &frame.messages {
            flights.entry(*id).or_insert((number, markup, Vec::new())).2.push(percent(*at));
        }
    }
    let mut shapes = Vec::new();
    for (first, markup, way) in flights.into_values() {
        if !shapes.contains(&markup) {
            lines.push(format!(
                r#"<defs><g id="mark-{}">{}</g></defs>"#,
                shapes.len(),
                in_units_of_stage(markup)
            ));
            shapes.push(markup);
        }
        let shape = shapes.iter().position(|known| *known == markup).expect("it is defined");
        let (x, y): (Vec<f64>, Vec<f64>) = way.into_iter().unzip();
        let motion = animate(r#"animate attributeName="x""#, "%", first, &x)
            + &animate(r#"animate attributeName="y""#, "%", first, &y);
        let shown = during(first, x.len(), frames.len());
        lines.push(format!("<use href=\"#mark-{shape}\" {shown}{motion}</use>"));
    }
    for (node, centre) in centres.iter().enumerate() {
        let (x, y) = percent(*centre);
        lines.push(format!(
            r#"<svg x="{x:.1}%" y="{y:.1}%">{}</svg>"#,
            in_units_of_stage(&server(node, frames))
        ));
    }
    lines.join("\n") + "\n</svg>\n"
}

fn in_units_of_stage(markup: &str) -> String {
    format!(r#"<svg x="-1em" y="-1em" width="2em" height="2em" viewBox="-54 -54 108 108">{markup}</svg>"#)
}

/// Returns a group for each look that a server has. The style sheet shows its term in the long or the short form.
fn server(node: usize, frames: &[Frame]) -> String {
    let states: Vec<_> = frames.iter().map(|frame| frame.servers[node]).collect();
    let (mut first, mut groups) = (0, String::new());
    for same in states.chunk_by(|one, other| one.0 == other.0) {
        let ((state, term), timer) = same[0];
        let (word, hue) =
            (state.word(), hue(term).map_or(String::new(), |hue| format!(r#" data-hue="{hue}""#)));
        let left: Vec<f64> = same.iter().map(|(_, timer)| timer.left).collect();
        let ring = timer.hue.map_or(String::new(), |hue| ring(hue, first, &left));
        let shown = during(first, same.len(), frames.len());
        let sign = match state {
            NodeState::Leader => format!(r#"<path class="node-crown" d="{CROWN}"/>"#),
            NodeState::Candidate => r#"<circle class="node-dashes" r="48"/>"#.to_owned(),
            _ => String::new(),
        };
        let (role, short, long) =
            (format!(r#"<tspan class="node-word">{word}</tspan>"#), short_term(term), term_label(term));
        groups += &format!(
            "\n<g {shown}<g class=\"node\" data-shape=\"{word}\"{hue}>\
             <circle class=\"node-shadow\" r=\"54\"/><circle class=\"node-body\" r=\"52\"/>{sign}</g>\
             <g class=\"node-text\" data-word=\"{word}\"{hue}><text class=\"node-name\">node-{node}</text>\
             <text class=\"node-middle\">{role}</text><text class=\"node-last loading-short\">{short}</text>\
             <text class=\"node-last loading-long\">{long}</text></g>\
             {ring}</g>"
        );
        first += same.len();
    }
    groups
}

/// Returns the ring of a timer of which these fractions are left. Each half turns out of sight, the right one first.
fn ring(hue: u8, first: usize, left: &[f64]) -> String {
    let half = |full: f64, place: &str| {
        let angles: Vec<f64> = left.iter().map(|left| (360.0 * (full - left)).clamp(0.0, 180.0)).collect();
        let turn = if angles.iter().any(|angle| *angle > 0.0) {
            animate(ROTATE, "", first, &angles)
        } else {
            String::new()
        };
        format!(r#"<g clip-path="url(#half)"{place}><path d="M0 -52a1 1 0 0 0 0 104">{turn}</path></g>"#)
    };
    format!(
        r#"<g class="loading-timer" data-hue="{hue}">{}{}</g>"#,
        half(1.0, r#" transform="scale(-1)""#),
        half(0.5, "")
    )
}

fn ms(frames: usize) -> f64 {
    frames as f64 * FRAME_MS
}

/// Ends the opening tag of an element that is shown in `count` of `all` frames. What the last frame shows stays.
fn during(first: usize, count: usize, all: usize) -> String {
    let end = if first + count == all { r#" fill="freeze""# } else { "" };
    let time = format!(r#"begin="{}ms" dur="{}ms"{end}"#, ms(first), ms(count));
    format!(
        r#"transform="scale(0)"><animateTransform attributeName="transform" type="scale" values="1;1" {time}/>"#
    )
}

/// Returns the element that gives an attribute these values from frame `first` on. It names only the frames in which
/// the attribute changes its speed.
fn animate(element: &str, unit: &str, first: usize, values: &[f64]) -> String {
    let last = values.len() - 1;
    let is_turn = |at: usize| {
        at == 0 || at == last || (values[at - 1] + values[at + 1] - 2.0 * values[at]).abs() > 0.01
    };
    let turns: Vec<usize> = (0..=last).filter(|at| is_turn(*at)).collect();
    let list =
        |item: &dyn Fn(usize) -> String| turns.iter().map(|at| item(*at)).collect::<Vec<_>>().join(";");
    let begin = ms(first);
    assert!(last > 0, "what moves is shown in two frames at least");
    format!(
        r#"<{element} values="{}" keyTimes="{}" begin="{begin}ms" dur="{}ms" fill="freeze"/>"#,
        list(&|at| format!("{:.1}{unit}", values[at])),
        list(&|at| format!("{:.3}", at as f64 / last as f64)),
        ms(last),
    )
}

#[test]
fn the_animation_is_up_to_date() {
    let recorded = svg(&frames());
    if env::var_os("UPDATE_GOLDENFILES").is_some() {
        fs::write(FILE, &recorded).expect("the file can be written");
    }
    assert!(fs::read_to_string(FILE).is_ok_and(|file| file == recorded), "run `make golden`");
}

#[test]
fn the_program_goes_on_from_the_frame_that_is_shown() {
    let frames = frames();
    let last = frames.len() - 1;
    for (played_ms, shown) in [(0.0, 0), (1_010.0, 50), (ms(last - 30), last - 30), (3_600_000.0, last)] {
        let mut session = play();
        session.catch_up_with_animation(played_ms);
        let reached = frame(&mut session);
        assert_eq!((&reached.servers, &reached.messages), (&frames[shown].servers, &frames[shown].messages));
        assert!(session.player.is_playing());
    }
    let mut laboratory = PageSession::new(SPEED_DEFAULT);
    let before = laboratory.now();
    laboratory.catch_up_with_animation(5_000.0);
    assert_eq!(laboratory.now(), before);
}

#[test]
fn a_tap_selects_only_a_server_that_the_run_has() {
    let mut session = play();
    for (node, selected) in [(4, Selection::Node(4)), (5, Selection::Nothing)] {
        session.update(SelectionMsg::Select(Selection::Node(node)));
        assert_eq!(session.selection.current(), selected);
    }
}
