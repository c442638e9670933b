//! Reads nested JSON values together with their positions, so that every mistake has a position.

use std::cell::RefCell;
use std::fmt;
use std::ops::RangeInclusive;

use serde_json::{Map, Value};

use super::limits;
use crate::json;
use crate::json::read::{SyntaxError, parse as read};
use crate::text::Quoted;
use crate::time::Micros;

/// A mistake in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The position: `steps[3].do`, `line 4, column 7`, or empty for the whole scenario.
    pub place: String,
    /// The description: `unknown action "explode", one of …`.
    pub problem: String,
}

impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.place.as_str() {
            "" => f.write_str(&self.problem),
            place => write!(f, "{place}: {}", self.problem),
        }
    }
}

/// The mistakes in a scenario, in the order in which they were found; at least one. `Display` writes one on each line.
#[derive(Clone, Debug, Default, PartialEq, Eq, thiserror::Error)]
pub struct Mistakes(pub Vec<Mistake>);

impl fmt::Display for Mistakes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, mistake) in self.0.iter().enumerate() {
            if place > 0 {
                f.write_str("\n")?;
            }
            mistake.fmt(f)?;
        }
        Ok(())
    }
}

impl Mistakes {
    pub(crate) fn add(&mut self, place: impl Into<String>, problem: impl Into<String>) {
        self.0.push(Mistake { place: place.into(), problem: problem.into() });
    }
}

/// Parses JSON. A repeated field is a mistake, because one of its values would be ignored.
pub(crate) fn parse(text: &str) -> Result<Value, Mistakes> {
    let mut mistakes = Mistakes::default();
    if text.len() > limits::TEXT_BYTES {
        let problem = format!("{} bytes long, at most {} are read", text.len(), limits::TEXT_BYTES);
        mistakes.add("", problem);
        return Err(mistakes);
    }
    read(text).map_err(|SyntaxError { line, column, problem }| {
        mistakes.add(format!("line {line}, column {column}"), problem);
        mistakes
    })
}

/// A JSON value and its position.
pub(crate) struct Found<'v> {
    pub(crate) place: String,
    pub(crate) value: &'v Value,
}

/// A JSON object and its position.
pub(crate) struct Object<'v> {
    pub(crate) place: String,
    fields: &'v Map<String, Value>,
    /// The names of the fields that were looked up.
    known: RefCell<Vec<&'static str>>,
}

impl<'v> Found<'v> {
    /// Returns the value of the whole file.
    pub(crate) fn root(value: &'v Value) -> Found<'v> {
        Found { place: String::new(), value }
    }

    pub(crate) fn object(&self, mistakes: &mut Mistakes) -> Option<Object<'v>> {
        match self.value {
            Value::Object(fields) => {
                Some(Object { place: self.place.clone(), fields, known: RefCell::default() })
            }
            _ => self.wrong_type("an object", mistakes),
        }
    }

    /// Reads a list of at most `max` items.
    pub(crate) fn list(&self, max: usize, mistakes: &mut Mistakes) -> Option<Vec<Found<'v>>> {
        let Value::Array(items) = self.value else {
            return self.wrong_type("a list", mistakes);
        };
        if items.len() > max {
            let problem = format!("{} items, at most {max} are allowed", items.len());
            return self.wrong(problem, mistakes);
        }
        let found = |(number, value)| Found { place: format!("{}[{number}]", self.place), value };
        Some(items.iter().enumerate().map(found).collect())
    }

    /// Reads a string with a length in this range, in bytes.
    pub(crate) fn text(&self, bytes: RangeInclusive<usize>, mistakes: &mut Mistakes) -> Option<&'v str> {
        let Value::String(text) = self.value else {
            return self.wrong_type("a string", mistakes);
        };
        if text.len() > *bytes.end() {
            let problem = format!("{} bytes long, at most {} are allowed", text.len(), bytes.end());
            return self.wrong(problem, mistakes);
        }
        if text.len() < *bytes.start() {
            return self.wrong("must not be empty", mistakes);
        }
        Some(text)
    }

    pub(crate) fn bool(&self, mistakes: &mut Mistakes) -> Option<bool> {
        match self.value {
            Value::Bool(value) => Some(*value),
            _ => self.wrong_type("true or false", mistakes),
        }
    }

    /// Reads a whole number in this range.
    pub(crate) fn whole(&self, range: RangeInclusive<u64>, mistakes: &mut Mistakes) -> Option<u64> {
        let (low, high) = (range.start(), range.end());
        let expected = if *high == u64::MAX {
            format!("a whole number from {low}")
        } else {
            format!("a whole number from {low} to {high}")
        };
        match self.value {
            Value::Number(number) => number.as_u64().filter(|number| range.contains(number)),
            _ => None,
        }
        .or_else(|| self.wrong_type(&expected, mistakes))
    }

    /// Reads a number in this range, rounded to six decimal places. With so few digits, every JSON parser reads the
    /// same number.
    pub(crate) fn fraction(&self, (low, high): (f64, f64), mistakes: &mut Mistakes) -> Option<f64> {
        const MILLION: f64 = 1e6;
        let millionths = |number: f64| (number * MILLION).round() as u64;
        let number = self.scaled((millionths(low), millionths(high)), 6, mistakes)?;
        Some(number as f64 / MILLION)
    }

    /// Reads milliseconds in this range, rounded to whole microseconds.
    pub(crate) fn millis(&self, (low, high): (Micros, Micros), mistakes: &mut Mistakes) -> Option<Micros> {
        self.scaled((low.0, high.0), 3, mistakes).map(Micros)
    }

    /// Reads `[min, max]` in milliseconds. Both must be in `limits`, and `min` must not be above `max`.
    pub(crate) fn millis_range(
        &self,
        limits: (Micros, Micros),
        mistakes: &mut Mistakes,
    ) -> Option<(Micros, Micros)> {
        let ends = self.list(2, mistakes)?;
        let [low, high] = ends.as_slice() else {
            return self.wrong("expected two numbers, [min, max]", mistakes);
        };
        let (low, high) = (low.millis(limits, mistakes), high.millis(limits, mistakes));
        let (low, high) = (low?, high?);
        if low > high {
            return self.wrong("the minimum is above the maximum", mistakes);
        }
        Some((low, high))
    }

    /// Reads one of several words, and returns the value that it stands for. `what` is the noun for these words
    /// in messages, as in "unknown action".
    pub(crate) fn choice<T: Copy>(
        &self,
        what: &str,
        options: impl IntoIterator<Item = (&'static str, T)>,
        mistakes: &mut Mistakes,
    ) -> Option<T> {
        let Value::String(text) = self.value else {
            return self.wrong_type("a string", mistakes);
        };
        let mut names = Vec::new();
        for (name, value) in options {
            if name == text {
                return Some(value);
            }
            names.push(name);
        }
        let problem = format!("unknown {what} {}, one of {}", quote(text), names.join(", "));
        self.wrong(problem, mistakes)
    }

    /// Reads a number, multiplies it by 10 to the power of `places`, and rounds it. The result must be in this range.
    fn scaled(&self, (low, high): (u64, u64), places: u32, mistakes: &mut Mistakes) -> Option<u64> {
        let unit = 10_u64.pow(places) as f64;
        if let Some(number) = self.value.as_f64().map(|number| (number * unit).round())
            && (low as f64..=high as f64).contains(&number)
        {
            return Some(number as u64);
        }
        let expected = format!("a number from {} to {}", json::fixed(low, places), json::fixed(high, places));
        self.wrong_type(&expected, mistakes)
    }

    /// Adds a mistake about this value.
    pub(crate) fn wrong<T>(&self, problem: impl Into<String>, mistakes: &mut Mistakes) -> Option<T> {
        mistakes.add(self.place.clone(), problem);
        None
    }

    /// Adds the mistake that this value is not what was expected.
    pub(crate) fn wrong_type<T>(&self, expected: &str, mistakes: &mut Mistakes) -> Option<T> {
        self.wrong(format!("expected {expected}, found {}", describe(self.value)), mistakes)
    }
}

impl<'v> Object<'v> {
    pub(crate) fn optional(&self, name: &'static str) -> Option<Found<'v>> {
        let mut known = self.known.borrow_mut();
        if !known.contains(&name) {
            known.push(name);
        }
        let value = self.fields.get(name)?;
        Some(Found { place: self.place_of(name), value })
    }

    pub(crate) fn required(&self, name: &'static str, mistakes: &mut Mistakes) -> Option<Found<'v>> {
        let found = self.optional(name);
        if found.is_none() {
            mistakes.add(self.place.clone(), format!("missing field \"{name}\""));
        }
        found
    }

    /// Adds a mistake for each field that was not looked up. This needs no separate list of known fields, which could
    /// be incomplete.
    pub(crate) fn refuse_others(&self, mistakes: &mut Mistakes) {
        let known = self.known.borrow();
        for name in self.fields.keys().filter(|name| !known.contains(&name.as_str())) {
            let quoted = quote(name);
            let place = self.place_of(&quoted[1..quoted.len() - 1]);
            mistakes.add(place, format!("unknown field {quoted}, one of {}", known.join(", ")));
        }
    }

    fn place_of(&self, name: &str) -> String {
        match self.place.as_str() {
            "" => name.to_owned(),
            place => format!("{place}.{name}"),
        }
    }
}

/// Quotes a text from outside for a message, and shortens it.
pub(crate) fn quote(text: &str) -> String {
    Quoted(&shorten(text)).to_string()
}

fn shorten(text: &str) -> String {
    const MAX_CHARS: usize = 40;
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

fn describe(value: &Value) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(value) => value.to_string(),
        Value::Number(number) => format!("the number {}", number),
        Value::String(text) => format!("the string {}", quote(text)),
        Value::Array(_) => "a list".to_owned(),
        Value::Object(_) => "an object".to_owned(),
    }
}
