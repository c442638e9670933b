//! The messages that wait in a run by hand: a stack on each link, where it covers nothing.

use mini_raft_core::raft::{AppendOutcome, Body};
use mini_raft_core::sim::{Flight, NetworkPayload};
use mini_raft_course::moves::by_hand::is_for_moves;

use crate::graphics::plane::{LineSegment, Point, Rectangle};
use crate::graphics::text_width::{fitted, text_width};
use crate::session::PageSession;
use crate::stage_layout::geometry::{Geometry, TEXT_SIZE};
use crate::stage_layout::messages_in_flight::{MessageStyle, ends, message_style};
use crate::text::labels::plain_words;
use crate::tr;

/// The least height of a message that a finger can hit, in CSS pixels.
const HEIGHT_MIN: f64 = 24.0;
/// The number of messages of one link that are drawn. Its menu has all.
const STACK_MAX: usize = 3;
/// The parts of its link at which a stack may stand, the best first. Beyond the middle, it is nearer to its receiver.
const ALONG: [f64; 11] = [0.55, 0.65, 0.45, 0.75, 0.35, 0.85, 0.25, 0.95, 0.15, 1.05, 0.05];
/// The distances from the link, in heights of a message.
const ASIDE: [f64; 15] = [0.0, 0.55, -0.55, 1.1, -1.1, 1.7, -1.7, 2.3, -2.3, 3.0, -3.0, 4.0, -4.0, 5.0, -5.0];

/// How much a stack shows, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Form {
    /// Its sender and its receiver, so that it may stand away from its link. A click opens its menu.
    Ends,
    /// A word for its latest message. A click opens its menu.
    Word,
    /// That word, and the button of its menu.
    ShortPill,
    /// So many of its latest messages in full, and the button of its menu.
    Pills(usize),
}

/// The messages that wait on their way from one server or client to another.
#[derive(Clone, Debug, PartialEq)]
pub struct WaitingLink {
    /// Its ends: `S1 → S2`.
    pub name: String,
    /// The oldest first. There is at least one.
    pub messages: Vec<WaitingMessage>,
    pub lane: LineSegment,
}

#[derive(Clone, Debug, PartialEq)]
pub struct WaitingMessage {
    pub id: u64,
    pub style: MessageStyle,
    /// What it says, with its term.
    pub words: String,
    /// Whether the last move has sent it.
    pub is_latest: bool,
    /// What it says where room is short.
    short: String,
}

/// The place of a link's messages.
#[derive(Clone, Debug, PartialEq)]
pub struct Stack {
    pub link: WaitingLink,
    pub form: Form,
    pub area: Rectangle,
    /// The messages that a click delivers: the latest ones, or none where room is short.
    pub pills: Vec<(WaitingMessage, Rectangle)>,
    /// The button that opens the menu of all, with its words.
    pub menu: (String, Rectangle),
    /// The direction of the link, in degrees.
    pub angle: f64,
    pub font: f64,
}

/// Returns the links on which messages wait, in the order of their oldest messages.
pub fn waiting_links(session: &PageSession) -> Vec<WaitingLink> {
    let (world, names, geometry) = (session.world(), session.names(), &session.player.stage.geometry);
    let began_at = session.run().present().journal().last().map(|(at, _)| *at);
    let mut links: Vec<WaitingLink> = Vec::new();
    for flight in world.flights().filter(|flight| flight.held() && is_for_moves(world)) {
        let Some((from, to)) = ends(world, geometry, &flight.from, &flight.to) else { continue };
        let (words, short) =
            words(flight, &names.shown(&flight.from), plain_words(world, &names, &flight.payload));
        let style = message_style(world, &names, &flight.from, &flight.to, &flight.payload);
        let message =
            WaitingMessage { id: flight.id, style, words, short, is_latest: flight.held_at >= began_at };
        let name = format!("{} → {}", names.shown(&flight.from), names.shown(&flight.to));
        match links.iter_mut().find(|link| link.name == name) {
            Some(link) => link.messages.push(message),
            None => links.push(WaitingLink { name, messages: vec![message], lane: geometry.lane(from, to) }),
        }
    }
    links
}

/// Places the stacks beside the servers and the `taken` areas. All begin small, and grow in turns while there is room.
pub fn stacks(links: &[WaitingLink], geometry: &Geometry, taken: &[Rectangle]) -> Vec<Stack> {
    let mut taken = taken.to_vec();
    taken.extend((0..geometry.nodes).map(|node| geometry.power_button(node)));
    let first = taken.len();
    let mut placed = Vec::new();
    for link in links {
        let (stack, _) = Stack::new(link, geometry, Form::Ends).placed(geometry, &taken);
        taken.push(stack.area.grown(1.0));
        placed.push(stack);
    }
    for form in [Form::Word, Form::ShortPill, Form::Pills(1), Form::Pills(STACK_MAX)] {
        for (position, link) in links.iter().enumerate().rev() {
            taken[first + position] = Rectangle::default();
            let (larger, covered) = Stack::new(link, geometry, form).placed(geometry, &taken);
            if covered == 0.0 {
                placed[position] = larger;
            }
            taken[first + position] = placed[position].area.grown(1.0);
        }
    }
    placed
}

impl Stack {
    /// Returns a stack around the origin.
    fn new(link: &WaitingLink, geometry: &Geometry, form: Form) -> Stack {
        let font = TEXT_SIZE * geometry.text_scale() * if geometry.is_narrow() { 1.0 } else { 1.1 };
        let height = HEIGHT_MIN.max(1.8 * font);
        // The arrow takes a square. The estimate of the words is generous enough to be their margin.
        let width_of = |words: &str| font * text_width(words) + 1.1 * height;
        let pills = if let Form::Pills(count) = form { count } else { usize::from(form == Form::ShortPill) };
        let (hidden, shown) = link.messages.split_at(link.messages.len().saturating_sub(pills));
        let (words, menu_width) = match (form, hidden) {
            (_, []) => ("⋯".to_owned(), height),
            (Form::Pills(_) | Form::ShortPill, _) => (format!("+{}", hidden.len()), 1.1 * height),
            (Form::Ends, _) => (link.name.replace(" → ", "→"), width_of(&link.name) - 1.1 * height),
            (Form::Word, [only]) => (only.short.clone(), width_of(&only.short)),
            (Form::Word, [older @ .., latest]) => {
                let words = format!("{} +{}", latest.short, older.len());
                (words.clone(), width_of(&words))
            }
        };
        let mut shown = shown.to_vec();
        if form == Form::ShortPill {
            shown[0].words = shown[0].short.clone();
        }
        let width = shown.iter().map(|it| width_of(&it.words)).fold(0.0, f64::max);
        let rows = shown.len().max(1) as f64;
        let part = |x, row: f64, width| Rectangle {
            centre: Point { x, y: (height + 1.0) * (row - (rows - 1.0) / 2.0) },
            width,
            height,
        };
        let pill =
            |(row, it): (usize, &WaitingMessage)| (it.clone(), part(-menu_width / 2.0, row as f64, width));
        let heading = link.lane.heading();
        Stack {
            link: link.clone(),
            form,
            area: Rectangle {
                centre: Point::default(),
                width: width + menu_width,
                height: rows * (height + 1.0) - 1.0,
            },
            pills: shown.iter().enumerate().map(pill).collect(),
            menu: (words, part(width / 2.0, rows - 1.0, menu_width)),
            angle: heading.y.atan2(heading.x).to_degrees(),
            font,
        }
    }

    /// Moves to the first place near the link that covers nothing, or else to the one that covers least. Also returns how
    /// much it covers.
    fn placed(mut self, geometry: &Geometry, taken: &[Rectangle]) -> (Stack, f64) {
        let (lane, step) = (self.link.lane, self.menu.1.height);
        // Far from its link, a message could be taken for that of another.
        let asides = if self.form == Form::Ends { &ASIDE[..] } else { &ASIDE[..3] };
        // Links cross, so best of all its arrow lies on its own.
        let arrow = self.pills.last().map_or(self.menu.1, |pill| pill.1).right() - 0.55 * step;
        let shifts = if self.form == Form::Ends { &[0.0][..] } else { &[arrow, 0.0] };
        let points =
            asides.iter().flat_map(|by| ALONG.map(|part| lane.at(part).moved(lane.normal(), by * step)));
        let centres =
            shifts.iter().flat_map(|shift| points.clone().map(move |at| Point { x: at.x - shift, ..at }));
        let cost = |area: Rectangle| {
            let on_server = |node| (geometry.node_radius() - area.distance(geometry.node(node))).max(0.0);
            let on_other = |other: &Rectangle| {
                (area.right().min(other.right()) - area.left().max(other.left())).max(0.0)
                    * (area.bottom().min(other.bottom()) - area.top().max(other.top())).max(0.0)
            };
            (
                area,
                step * (0..geometry.nodes).map(on_server).sum::<f64>()
                    + taken.iter().map(on_other).sum::<f64>(),
            )
        };
        let costs = centres.map(|centre| cost(geometry.pushed_in(Rectangle { centre, ..self.area })));
        let (area, covered) = costs.min_by(|one, other| one.1.total_cmp(&other.1)).unwrap_or_default();
        for part in self.pills.iter_mut().map(|pill| &mut pill.1).chain([&mut self.menu.1]) {
            part.centre = part.centre.moved(area.centre, 1.0);
        }
        (Stack { area, ..self }, covered)
    }
}

/// Returns what a message says, and the same in a word. Unlike one that flies by, it must differ from its neighbours.
fn words(flight: &Flight, sender: &str, plain: String) -> (String, String) {
    let short = fitted(&plain, 5.0);
    let NetworkPayload::Peer(message) = &*flight.payload else { return (plain, short) };
    let (words, short) = match &message.body {
        Body::RequestVote(_) => {
            // Candidates ask at the same time, on links that cross.
            let candidate = fitted(sender, 4.0);
            // Translators: a request for a vote, and the same where there is little room.
            (tr!("vote for {candidate}?"), tr!("for {candidate}?"))
        }
        Body::AppendEntries(append) => match append.entries.first().map(|entry| entry.index) {
            Some(index) if index.0 == 1 => (tr!("entry {index}"), tr!("entry {index}")),
            Some(index) => {
                (tr!("entry {index}, after t{term}", term = append.prev_log.term), tr!("entry {index}"))
            }
            None => (tr!("heartbeat"), tr!("short for heartbeat" => "beat")),
        },
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { match_index } => {
                (tr!("have up to {index}", index = match_index), tr!("answer to entries" => "ok"))
            }
            AppendOutcome::Failure { .. } => (plain, tr!("answer to entries" => "no")),
        },
        _ => (plain, short),
    };
    (tr!("t{term}: {words}", term = message.term), short)
}
