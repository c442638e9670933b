//! Values that several commands take.

use std::time::Duration;

use anyhow::{Context, bail};

/// How results are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum OutputFormat {
    /// For people.
    Text,
    /// For programs: JSON. Later versions keep its form.
    Json,
}

/// Reads a length of time on the command line.
pub fn duration(text: &str) -> anyhow::Result<Duration> {
    let number = |digits: &str, seconds: f64| -> anyhow::Result<Duration> {
        let count: f64 = digits.parse().context("the number is missing or wrong")?;
        let duration = Duration::try_from_secs_f64(count * seconds).context("it is negative or too long")?;
        match duration {
            Duration::ZERO => bail!("it must be more than 0"),
            longer if longer > Duration::from_secs(86_400) => bail!("it is more than a day"),
            duration => Ok(duration),
        }
    };
    let (digits, seconds) = match text {
        text if text.ends_with("ms") => (&text[..text.len() - 2], 0.001),
        text if text.ends_with('s') => (&text[..text.len() - 1], 1.0),
        text if text.ends_with('m') => (&text[..text.len() - 1], 60.0),
        text => (text, 1.0),
    };
    number(digits, seconds).with_context(|| format!("{text:?} is not a time such as 5, 1.5s, 500ms or 2m"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_a_number_with_or_without_its_unit() {
        let of = |text| duration(text).expect("a time").as_millis();
        assert_eq!([of("5"), of("1.5s"), of("500ms"), of("2m")], [5_000, 1_500, 500, 120_000]);
        for wrong in ["", "s", "-1", "0", "NaN", "inf", "5h", "1e9", "99999m"] {
            assert!(duration(wrong).is_err(), "{wrong:?} was taken");
        }
    }
}
