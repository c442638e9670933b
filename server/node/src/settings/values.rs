//! Parsers for single values.

use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::str::FromStr;

use mini_raft_protocol::ClockDrift;
use tracing_subscriber::EnvFilter;

use super::mistakes::BadValue;

/// Range of durations, in milliseconds. No operating system keeps shorter ones, and nobody waits for longer ones.
pub(super) const SPAN_MS: RangeInclusive<u64> = 5..=60_000;

/// The form of log lines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LogFormat {
    /// For people.
    #[default]
    Text,
    /// For programs: one JSON object per line.
    Json,
}

pub(super) fn number(range: RangeInclusive<u64>) -> impl Fn(&str) -> Result<u64, BadValue> {
    move |text| {
        let whole = text.trim().replace('_', "");
        whole.parse().ok().filter(|number| range.contains(number)).ok_or_else(|| {
            let advice = format!("give a whole number from {} to {}", range.start(), range.end());
            BadValue::new(format!("{text:?} is not such a number"), advice)
        })
    }
}

/// A limit, from 1 to 100,000.
pub(super) fn count(text: &str) -> Result<usize, BadValue> {
    let number = number(1..=100_000)(text)?;
    Ok(usize::try_from(number).expect("it is at most 100,000"))
}

/// A range of durations, the shorter one first: `500,1000`.
pub(super) fn range_ms(text: &str) -> Result<(u64, u64), BadValue> {
    let advice = "give the least and the greatest in milliseconds, as in 500,1000";
    let (min, max) = text.split_once(',').ok_or_else(|| {
        BadValue::new(format!("{text:?} is not two numbers with a comma between them"), advice)
    })?;
    let min = number(SPAN_MS)(min)?;
    let max = number(SPAN_MS)(max)?;
    if min >= max {
        // All servers would time out together, and split the vote again and again (§5.2).
        return Err(BadValue::new(format!("{min} is not below {max}"), advice));
    }
    Ok((min, max))
}

/// `true` or `false`.
pub(super) fn truth(text: &str) -> Result<bool, BadValue> {
    match text {
        "true" => Ok(true),
        "false" => Ok(false),
        _ => Err(BadValue::new(format!("{text:?} is neither true nor false"), "give true or false")),
    }
}

/// A path that is not empty.
pub(super) fn path(text: &str) -> Result<PathBuf, BadValue> {
    if text.is_empty() {
        return Err(BadValue::new("it is empty", "give a path"));
    }
    Ok(PathBuf::from(text))
}

/// An IP address of this machine, with a port. Of all names only `localhost` is accepted, because others could mean
/// several addresses.
pub(super) fn address(text: &str) -> Result<SocketAddr, BadValue> {
    let advice = "give an IP address and a port, as in 127.0.0.1:8000";
    let numeric = text.strip_prefix("localhost:").map(|port| format!("127.0.0.1:{port}"));
    let address = SocketAddr::from_str(numeric.as_deref().unwrap_or(text))
        .map_err(|_| BadValue::new(format!("{text:?} is not an address to listen on"), advice))?;
    if address.port() == 0 {
        return Err(BadValue::new("port 0 means any free port, so nobody would find this node", advice));
    }
    Ok(address)
}

/// The maximum drift of a clock from true time in percent, or `off`.
pub(super) fn drift(text: &str) -> Result<Option<ClockDrift>, BadValue> {
    if text == "off" {
        return Ok(None);
    }
    let percent = number(1..=50)(text)
        .map_err(|wrong| BadValue::new(wrong.what, "give a whole number of percent from 1 to 50, or off"))?;
    Ok(Some(ClockDrift { percent: u32::try_from(percent).expect("it is at most 50") }))
}

/// The form of log lines.
pub(super) fn log_format(text: &str) -> Result<LogFormat, BadValue> {
    match text {
        "text" => Ok(LogFormat::Text),
        "json" => Ok(LogFormat::Json),
        _ => Err(BadValue::new(format!("{text:?} is not a log format"), "give text or json")),
    }
}

/// A filter for log lines, in the form of `tracing`.
pub(super) fn log_filter(text: &str) -> Result<String, BadValue> {
    match EnvFilter::try_new(text) {
        Ok(_) if !text.trim().is_empty() => Ok(text.to_owned()),
        _ => {
            let advice =
                "give a level (error, warn, info, debug, trace), or as in info,mini_raft_node::node=debug";
            Err(BadValue::new(format!("{text:?} is not a filter"), advice))
        }
    }
}

/// Any value that implements `FromStr`.
pub(super) fn parsed<T>(advice: &str) -> impl Fn(&str) -> Result<T, BadValue>
where
    T: FromStr<Err: std::fmt::Display>,
{
    move |text| text.parse().map_err(|wrong: T::Err| BadValue::new(wrong.to_string(), advice))
}
