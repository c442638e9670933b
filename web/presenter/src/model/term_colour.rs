//! The colour of a term.

/// Number of different colours. Later terms use them again.
pub const HUES: u8 = 15;

/// Returns the colour of a term, for `data-hue`. The page always shows the number of the term too. Term 0 has no
/// colour.
pub fn hue(term: u64) -> Option<u8> {
    (term > 0).then_some((term % u64::from(HUES)) as u8)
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

    /// Returns the colours of each hue for text (ink) and for backgrounds (wash), from the style sheet: first those of
    /// the light theme, then those of the dark one.
    fn colours() -> [Vec<[Light; 2]>; 2] {
        let sheet = include_str!("../../../../style/tokens.css");
        let pair = |name: char, hue: u8| {
            let rule = format!("--{name}{hue}: light-dark(");
            let (_, rest) = sheet.split_once(&rule).unwrap_or_else(|| panic!("there is no {rule}"));
            let (both, _) = rest.split_once(')').expect("it is closed");
            let (light, dark) = both.split_once(", ").expect("there are two");
            [light, dark].map(light_of)
        };
        let of = |theme: usize| (0..HUES).map(|hue| ['t', 'w'].map(|name| pair(name, hue)[theme])).collect();
        [of(0), of(1)]
    }

    fn light_of(hex: &str) -> Light {
        [1, 3, 5].map(|position| {
            let part = u8::from_str_radix(&hex[position..position + 2], 16).expect("a colour of six digits");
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

    fn contrast(one: Light, other: Light) -> f64 {
        let brightness = |[red, green, blue]: Light| 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
        let (one, other) = (brightness(one), brightness(other));
        one.max(other) / one.min(other)
    }

    /// All eyes can tell the colours of any two terms apart, in the light and the dark theme.
    #[test]
    fn any_two_colours_differ_to_every_eye() {
        for (theme, colours) in ["light", "dark"].into_iter().zip(colours()) {
            for (name, eyes) in &EYES {
                for (one, colour) in colours.iter().enumerate() {
                    for (other, another) in colours.iter().enumerate().skip(one + 1) {
                        let parts = colour.iter().zip(another).flat_map(|(one, other)| {
                            let (one, other) = (seen(eyes, *one), seen(eyes, *other));
                            [0, 1, 2].map(|axis| (one[axis] - other[axis]).powi(2))
                        });
                        let apart = parts.sum::<f64>().sqrt();
                        // Two greys are 0.02 apart if one is 2 % lighter. The difference is just visible.
                        assert!(apart > 0.07, "{theme}, {name}: {one} and {other} are {apart} apart");
                    }
                }
            }
        }
    }

    #[test]
    fn the_ink_of_a_term_is_readable_on_its_wash_and_on_paper() {
        let papers = [["#ffffff", "#faf9f6"], ["#1b1f25", "#14171b"]];
        for (colours, papers) in colours().into_iter().zip(papers) {
            for (hue, [ink, wash]) in colours.into_iter().enumerate() {
                for behind in [wash, light_of(papers[0]), light_of(papers[1])] {
                    assert!(contrast(ink, behind) >= 4.5, "{hue}: {}", contrast(ink, behind));
                }
            }
        }
    }

    /// A committed entry and a leader have only the ink, so the wash cannot help to tell them apart.
    #[test]
    fn the_inks_of_consecutive_terms_differ_to_every_eye() {
        for colours in colours() {
            for (name, eyes) in &EYES {
                for term in 1..=colours.len() {
                    let [one, next] =
                        [term, term + 1].map(|term| seen(eyes, colours[term % colours.len()][0]));
                    let apart = (one[0] - next[0]).hypot(one[1] - next[1]).hypot(one[2] - next[2]);
                    assert!(apart > 0.06, "{name}: term {term} is {apart} from the next");
                }
            }
        }
    }

    /// Figure 7 of the paper has eight terms.
    #[test]
    fn the_first_eight_terms_are_neither_red_nor_green() {
        let (reds, greens) = (-10.0..55.0, 115.0..180.0);
        for [ink, _] in colours().iter().flat_map(|colours| &colours[1..=8]) {
            let [_, red, yellow] = seen(&EYES[0].1, *ink);
            let degrees = yellow.atan2(red).to_degrees();
            assert!(!reds.contains(&degrees) && !greens.contains(&degrees), "{ink:?} is at {degrees}°");
        }
    }

    #[test]
    fn no_ink_looks_black_white_or_grey() {
        for [ink, _] in colours().into_iter().flatten() {
            let [lightness, red, yellow] = seen(&EYES[0].1, ink);
            assert!((0.38..0.9).contains(&lightness) && red.hypot(yellow) > 0.075, "{ink:?}");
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
