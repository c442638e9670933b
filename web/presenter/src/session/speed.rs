//! The playback speed, and the slider that sets it.

use mini_raft_protocol::time::Micros;

/// The minimum speed, in simulated seconds for each real second.
pub const SPEED_MIN: f64 = 1.0 / 500.0;
pub const SPEED_MAX: f64 = 10.0;
/// The initial speed, at which a message takes about half a second, and an election about two seconds.
pub const SPEED_DEFAULT: f64 = 1.0 / 50.0;
/// Number of steps of the slider.
pub const SLIDER_STEPS: u32 = 100;
/// The factor between the speeds at both ends of the slider.
const SLIDER_RANGE: f64 = SPEED_MAX / SPEED_MIN;

/// Maximum playback time between two key moments, in real seconds.
const BETWEEN_MOMENTS_S: f64 = 15.0;
/// Maximum speed at which a scenario begins, so that messages can be seen.
const SCENARIO_SPEED_MAX: f64 = 1.0 / 5.0;
/// Minimum speed before a key moment, unless the user has chosen a lower one.
const BEFORE_MOMENT: f64 = 1.0 / 200.0;

/// Returns the speed at which the longest way to one of these key moments takes a quarter of a minute.
pub fn speed_between(moments: impl Iterator<Item = Micros>) -> f64 {
    let mut moments: Vec<Micros> = moments.collect();
    moments.sort_unstable();
    let starts = [Micros::ZERO].into_iter().chain(moments.iter().copied());
    let longest = moments.iter().zip(starts).map(|(end, start)| *end - start).max();
    longest.map_or(SPEED_DEFAULT, |way| {
        (way.as_millis_f64() / 1_000.0 / BETWEEN_MOMENTS_S).clamp(SPEED_MIN, SCENARIO_SPEED_MAX)
    })
}

/// Returns the speed at this distance before a key moment. Playback slows down as the moment comes nearer.
pub fn speed_before(distance: Micros, speed: f64) -> f64 {
    speed.min((distance.as_millis_f64() / 1_000.0).max(BEFORE_MOMENT))
}

/// Returns this speed, or the nearest one that the slider can show.
pub fn clamp_speed(speed: f64) -> f64 {
    if speed.is_finite() { speed.clamp(SPEED_MIN, SPEED_MAX) } else { SPEED_DEFAULT }
}

/// Returns the speed at a step of the slider. Each step multiplies the speed by the same factor.
pub fn speed_at(step: u32) -> f64 {
    SPEED_MIN * SLIDER_RANGE.powf(f64::from(step.min(SLIDER_STEPS)) / f64::from(SLIDER_STEPS))
}

/// Returns the step of the slider that is nearest to a speed.
pub fn step_of(speed: f64) -> u32 {
    ((clamp_speed(speed) / SPEED_MIN).log(SLIDER_RANGE) * f64::from(SLIDER_STEPS)).round() as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slider_is_logarithmic_and_reads_back() {
        assert!((speed_at(0) - SPEED_MIN).abs() < 1e-9);
        assert!((speed_at(SLIDER_STEPS) - SPEED_MAX).abs() < 1e-9);
        for step in 0..=SLIDER_STEPS {
            assert_eq!(step_of(speed_at(step)), step);
        }
        let factor = speed_at(1) / speed_at(0);
        assert!((speed_at(60) / speed_at(59) - factor).abs() < 1e-9);
    }

    #[test]
    fn a_scenario_is_played_as_fast_as_its_moments_allow() {
        let of = |moments: &[u64]| speed_between(moments.iter().map(|ms| Micros::from_millis(*ms)));
        assert_eq!(of(&[]), SPEED_DEFAULT);
        assert_eq!(of(&[300]), 0.02);
        assert_eq!(of(&[900, 300]), 0.04, "in whatever order");
        assert_eq!((of(&[1]), of(&[60_000])), (SPEED_MIN, SCENARIO_SPEED_MAX));
    }

    #[test]
    fn time_slows_down_before_a_moment_and_never_speeds_up() {
        let before = |ms, speed| speed_before(Micros::from_millis(ms), speed);
        assert_eq!(before(500, 0.1), 0.1);
        assert_eq!(before(50, 0.1), 0.05);
        assert_eq!(before(1, 0.1), BEFORE_MOMENT);
        assert_eq!(before(1, SPEED_MIN), SPEED_MIN);
    }

    #[test]
    fn an_invalid_stored_speed_is_brought_into_range() {
        assert_eq!(clamp_speed(f64::NAN), SPEED_DEFAULT);
        assert_eq!(clamp_speed(-3.0), SPEED_MIN);
        assert_eq!(clamp_speed(1e9), SPEED_MAX);
    }
}
