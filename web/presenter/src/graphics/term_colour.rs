//! The colour of a term.

use mini_raft_protocol::{Body, Message};
use mini_raft_sim::cluster::NetworkPayload;

/// Number of different colours: Figure 7 has eight terms. Later terms use them again.
pub const HUES: u8 = 8;

/// Returns the colour of a term, for `data-hue`. The page always shows the number of the term too. Term 0 has no
/// colour.
pub fn hue(term: u64) -> Option<u8> {
    (term > 0).then_some((term % u64::from(HUES)) as u8)
}

/// The hue of a message's term; none for a client's message.
pub fn hue_of(payload: &NetworkPayload) -> Option<u8> {
    match payload {
        NetworkPayload::Peer(message) => hue(shown_term(message)),
        NetworkPayload::Request { .. } | NetworkPayload::Reply { .. } => None,
    }
}

/// Returns the term whose colour a message has. For an election, this is the term that the candidate wants to lead.
fn shown_term(message: &Message) -> u64 {
    match &message.body {
        Body::RequestVote(request) | Body::PreVote(request) => request.campaign_term.0,
        Body::RequestVoteReply(reply) | Body::PreVoteReply(reply) => reply.campaign_term.0,
        _ => message.term.0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Red, green and blue as amounts of light.
    type Light = [f64; 3];

    /// How eyes see colours, with all kinds of cones and without one of them (Machado, Oliveira and Fernandes, 2009).
    const EYES: [(&str, [Light; 3]); 4] = [
        ("all cones", [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]]),
        (
            "protanopia",
            [
                [0.152286, 1.052583, -0.204868],
                [0.114503, 0.786281, 0.099216],
                [-0.003882, -0.048116, 1.051998],
            ],
        ),
        (
            "deuteranopia",
            [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.01182, 0.04294, 0.968881]],
        ),
        (
            "tritanopia",
            [
                [1.255528, -0.076749, -0.178779],
                [-0.078411, 0.930809, 0.147602],
                [0.004733, 0.691367, 0.303900],
            ],
        ),
    ];

    const SHEET: &str = include_str!("../../../../style/tokens.css");

    /// Returns the first colour of this name in these rules: in the light theme, and in the dark one.
    fn colour(rules: &str, name: &str) -> [Light; 2] {
        let (_, rest) = rules.split_once(&format!("--{name}: ")).expect("the sheet has that colour");
        let (value, _) = rest.split_once(';').expect("it ends");
        let all: Vec<Light> = value.match_indices('#').map(|(at, _)| light_of(&value[at..])).collect();
        [all[0], all[all.len() - 1]]
    }

    fn of_term(term: u64, name: &str) -> [Light; 2] {
        let rule = format!("[data-hue=\"{}\"]", hue(term).expect("it has one"));
        colour(SHEET.split_once(&rule).expect("the sheet has that hue").1, name)
    }

    fn light_of(hex: &str) -> Light {
        let digits: Vec<u32> = hex.chars().skip(1).map_while(|it| it.to_digit(16)).collect();
        let each = digits.len() / 3;
        [0, 1, 2].map(|position| {
            let part = 16 * digits[each * position] + digits[each * (position + 1) - 1];
            let part = f64::from(part) / 255.0;
            if part <= 0.04045 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
        })
    }

    fn times(rows: &[Light; 3], light: Light) -> Light {
        rows.map(|row| row.iter().zip(light).map(|(one, other)| one * other).sum())
    }

    /// Converts a colour, as these eyes see it, to the colour space OKLab, in which equal distances look equal.
    fn seen(eyes: &[Light; 3], light: Light) -> Light {
        let cones = [
            [0.4122214708, 0.5363325363, 0.0514459929],
            [0.2119034982, 0.6806995451, 0.1073969566],
            [0.0883024619, 0.2817188376, 0.6299787005],
        ];
        let lab = [
            [0.2104542553, 0.793617785, -0.0040720468],
            [1.9779984951, -2.428592205, 0.4505937099],
            [0.0259040371, 0.7827717662, -0.808675766],
        ];
        times(&lab, times(&cones, times(eyes, light).map(|part| part.clamp(0.0, 1.0))).map(f64::cbrt))
    }

    /// Returns how different the fills of two terms look to these eyes.
    fn apart(eyes: &[Light; 3], term: u64, other: u64) -> f64 {
        let [one, other] = [term, other].map(|term| seen(eyes, of_term(term, "fill")[0]));
        (one[0] - other[0]).hypot(one[1] - other[1]).hypot(one[2] - other[2])
    }

    fn contrast(one: Light, other: Light) -> f64 {
        let brightness = |[red, green, blue]: Light| 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
        let (one, other) = (brightness(one), brightness(other));
        one.max(other) / one.min(other)
    }

    /// The number of a term is always printed, so only neighbours must differ.
    #[test]
    fn the_fills_of_consecutive_terms_differ_to_every_eye() {
        for (name, eyes) in &EYES {
            for term in 1..=u64::from(HUES) {
                let apart = apart(eyes, term, term + 1);
                // Two greys are 0.02 apart if one is 2 % lighter. That difference is just visible.
                assert!(apart > 0.1, "{name}: term {term} is {apart} from the next");
            }
        }
    }

    #[test]
    fn the_eight_terms_of_figure_7_have_different_fills() {
        for (term, later) in (1..=8).flat_map(|term| (term + 1..=8).map(move |later| (term, later))) {
            let apart = apart(&EYES[0].1, term, later);
            assert!(apart > 0.1, "term {term} is {apart} from term {later}");
        }
    }

    #[test]
    fn words_are_readable_on_a_fill_and_in_an_ink() {
        for (term, theme) in (1..=u64::from(HUES)).flat_map(|term| [(term, 0), (term, 1)]) {
            let [fill, ink, wash] = ["fill", "term", "wash"].map(|name| of_term(term, name)[theme]);
            let [on_fill, paper, surface] =
                ["on-fill", "paper", "surface"].map(|name| colour(SHEET, name)[theme]);
            assert!(contrast(on_fill, fill) >= 6.0, "{term}: {}", contrast(on_fill, fill));
            for behind in [wash, paper, surface] {
                assert!(contrast(ink, behind) >= 4.5, "{term}: {}", contrast(ink, behind));
            }
        }
    }

    /// Red and green mean wrong and right, and grey is the colour of what has no term.
    #[test]
    fn no_term_is_red_green_or_grey() {
        let (reds, greens) = (0.0..55.0, 115.0..180.0);
        for fill in (1..=u64::from(HUES)).map(|term| of_term(term, "fill")[0]) {
            let [_, red, yellow] = seen(&EYES[0].1, fill);
            let degrees = yellow.atan2(red).to_degrees();
            assert!(!reds.contains(&degrees) && !greens.contains(&degrees), "{fill:?} is at {degrees}°");
            assert!(red.hypot(yellow) > 0.05, "{fill:?}");
        }
    }

    #[test]
    fn a_term_has_another_colour_than_those_around_it() {
        assert_eq!(hue(0), None);
        for term in 1..60 {
            for later in term + 1..term + u64::from(HUES) {
                assert_ne!(hue(term), hue(later));
            }
        }
    }
}
