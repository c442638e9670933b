//! The texts of the playback controls.

/// Returns a speed as the page shows it: `1/50`, `1/2`, `0.8×`, `2.5×`.
pub fn speed_words(speed: f64) -> String {
    // Speeds between a half and one are not close to a fraction of this form.
    if speed < 0.55 {
        let slower = 1.0 / speed;
        // A large denominator is rounded to fives or tens: 1/48 becomes 1/50.
        let unit = match slower {
            100.0.. => 10.0,
            20.0.. => 5.0,
            _ => 1.0,
        };
        format!("1/{}", ((slower / unit).round() * unit) as u64)
    } else if speed < 9.5 {
        format!("{}×", (speed * 10.0).round() / 10.0)
    } else {
        format!("{}×", speed.round() as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::speed::{SLIDER_STEPS, SPEED_DEFAULT, speed_at};

    #[test]
    fn speeds_have_short_labels() {
        assert_eq!(speed_words(speed_at(0)), "1/500");
        assert_eq!(speed_words(SPEED_DEFAULT), "1/50");
        assert_eq!(speed_words(0.5), "1/2");
        assert_eq!(speed_words(0.67), "0.7×");
        assert_eq!(speed_words(0.94), "0.9×");
        assert_eq!(speed_words(1.0), "1×");
        assert_eq!(speed_words(2.54), "2.5×");
        assert_eq!(speed_words(speed_at(SLIDER_STEPS)), "10×");
    }

    /// A higher step of the slider never shows a lower speed, and no speed is shown as `1/1`.
    #[test]
    fn speed_labels_rise_with_the_slider_and_stay_near_the_true_speed() {
        let value = |words: &str| match words.strip_prefix("1/") {
            Some(slower) => 1.0 / slower.parse::<f64>().expect("a number"),
            None => words.trim_end_matches('×').parse().expect("a number"),
        };
        let read: Vec<f64> = (0..=SLIDER_STEPS).map(|step| value(&speed_words(speed_at(step)))).collect();
        assert!(read.is_sorted(), "{read:?}");
        for (step, read) in (0..).zip(read) {
            let error = read / speed_at(step);
            assert!((0.74..1.35).contains(&error), "{} reads {read}", speed_at(step));
        }
    }
}
