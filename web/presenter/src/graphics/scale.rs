//! The numbers of bars and axes.

/// Returns `part` as a fraction of `whole`, from 0 to 1. If `whole` is 0, the result is 0.
pub fn fraction(part: f64, whole: f64) -> f64 {
    if whole > 0.0 { (part / whole).clamp(0.0, 1.0) } else { 0.0 }
}

/// Returns the smallest round number that is large enough: one of these ascending digits, times a power of ten.
pub fn first_round(digits: &[u64], is_enough: &dyn Fn(u64) -> bool) -> u64 {
    let mut numbers = (0..).flat_map(|power| digits.iter().map(move |digit| digit * 10_u64.pow(power)));
    numbers.find(|number| is_enough(*number)).expect("the numbers have no end")
}
