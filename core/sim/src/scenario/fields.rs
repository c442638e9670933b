//! Reads nested JSON values together with their positions, so that every mistake has a position.
//!
//! A function that returns `None` has noted why, unless an optional field is missing. Readers go on after a mistake
//! wherever they can, to find the others.

use std::cell::RefCell;
use std::fmt;
use std::ops::RangeInclusive;

use mini_raft_protocol::time::Micros;
use serde_json::{Map, Value};

use super::limits;
use crate::json;
use crate::json::read::SyntaxError;
use crate::text::{Quoted, excerpt};

/// A mistake in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The position: `steps[3].do`, `line 4, column 7`, or empty for the whole scenario.
    pub location: String,
    /// The description: `unknown action "explode", one of …`.
    pub problem: String,
}

impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.location.as_str() {
            "" => f.write_str(&self.problem),
            location => write!(f, "{location}: {}", self.problem),
        }
    }
}

/// The mistakes in a scenario, in the order in which they were found; at least one. `Display` writes one on each line.
#[derive(Clone, Debug, Default, PartialEq, Eq, thiserror::Error)]
pub struct Mistakes(pub Vec<Mistake>);

impl fmt::Display for Mistakes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.iter().map(Mistake::to_string).collect::<Vec<_>>().join("\n"))
    }
}

impl Mistakes {
    pub(crate) fn one(location: impl Into<String>, problem: impl Into<String>) -> Mistakes {
        Mistakes(vec![Mistake { location: location.into(), problem: problem.into() }])
    }

    /// Adds a mistake at this position.
    pub fn add(&mut self, location: impl Into<String>, problem: impl Into<String>) {
        self.0.push(Mistake { location: location.into(), problem: problem.into() });
    }
}

/// Parses JSON. A repeated field is a mistake, because one of its values would be ignored.
pub fn parse(text: &str) -> Result<Value, Mistakes> {
    if text.len() > limits::TEXT_BYTES {
        let problem = format!("{} bytes long, at most {} are read", text.len(), limits::TEXT_BYTES);
        return Err(Mistakes::one("", problem));
    }
    json::read::parse(text).map_err(|SyntaxError { line, column, problem }| {
        Mistakes::one(format!("line {line}, column {column}"), problem)
    })
}

/// Reads the value of a whole file, which must be an object with this `version`. Nothing else in a file of another
/// version can be checked.
pub fn file<T>(value: &Value, version: u64, read: fn(&Object<'_>) -> Option<T>) -> Result<T, Mistakes> {
    let mistakes = RefCell::default();
    let root = Field { path: String::new(), value, is_missing: false, mistakes: &mistakes };
    let whole = root.object().and_then(|object| {
        let found = object.required("version");
        if found.value.as_u64() != Some(version) {
            return found.wrong_type(&format!("{version}, the version that this program reads"));
        }
        read(&object)
    });
    let mistakes = mistakes.into_inner();
    match whole {
        Some(whole) if mistakes.0.is_empty() => Ok(whole),
        _ => Err(mistakes),
    }
}

/// A JSON value and its position, or a field that is missing. Reading a missing field gives `None`, not an error.
#[derive(Clone)]
pub struct Field<'v> {
    path: String,
    /// Null if the field is missing.
    pub value: &'v Value,
    pub(crate) is_missing: bool,
    /// The mistakes of the whole file.
    mistakes: &'v RefCell<Mistakes>,
}

/// A JSON object and its position.
pub struct Object<'v> {
    found: Field<'v>,
    fields: &'v Map<String, Value>,
    /// The names of the fields that were looked up.
    known: RefCell<Vec<&'static str>>,
}

impl<'v> Field<'v> {
    /// Reads the value, or returns `default` if it is missing. So `None` always stands for a mistake.
    pub(crate) fn or<T>(&self, default: T, read: impl FnOnce(&Self) -> Option<T>) -> Option<T> {
        if self.is_missing { Some(default) } else { read(self) }
    }

    /// Reads an object.
    pub fn object(&self) -> Option<Object<'v>> {
        match self.value {
            Value::Object(fields) => Some(Object { found: self.clone(), fields, known: RefCell::default() }),
            _ => self.wrong_type("an object"),
        }
    }

    /// Reads a list of at most `max` items.
    pub fn list(&self, max: usize) -> Option<Vec<Field<'v>>> {
        let Value::Array(items) = self.value else {
            return self.wrong_type("a list");
        };
        if items.len() > max {
            return self.wrong(format!("{} items, at most {max} are allowed", items.len()));
        }
        let fields = items.iter().enumerate().map(|(number, value)| Field {
            path: format!("{}[{number}]", self.path),
            value,
            ..*self
        });
        Some(fields.collect())
    }

    /// Reads a list that must not be empty, and leaves out the items with mistakes.
    pub fn one_or_more<T>(&self, max: usize, read: impl Fn(&Self) -> Option<T>) -> Option<Vec<T>> {
        let items = self.list(max)?;
        if items.is_empty() {
            return self.wrong("must not be empty");
        }
        Some(items.iter().filter_map(read).collect())
    }

    /// Reads null, or a string of any length.
    pub(crate) fn text_or_null(&self) -> Option<Option<&'v str>> {
        if self.value.is_null() && !self.is_missing {
            return Some(None);
        }
        self.text(0..=limits::TEXT_BYTES).map(Some)
    }

    /// Reads a string with a length in this range, in bytes.
    pub(crate) fn text(&self, bytes: RangeInclusive<usize>) -> Option<&'v str> {
        self.text_within(bytes, str::len, "bytes")
    }

    /// Reads words for people, with a length in this range, in characters. A limit in bytes would allow a third as much
    /// in some languages.
    pub fn words(&self, characters: RangeInclusive<usize>) -> Option<&'v str> {
        self.text_within(characters, |text| text.chars().count(), "characters")
    }

    /// Reads a string whose length, as `measure` counts it in `unit`, is in the range. The range begins at 0 or 1.
    fn text_within(
        &self,
        range: RangeInclusive<usize>,
        measure: fn(&str) -> usize,
        unit: &str,
    ) -> Option<&'v str> {
        let Value::String(text) = self.value else {
            return self.wrong_type("a string");
        };
        let length = measure(text);
        if length > *range.end() {
            return self.wrong(format!("{length} {unit} long, at most {} are allowed", range.end()));
        }
        if length < *range.start() {
            return self.wrong("must not be empty");
        }
        Some(text)
    }

    /// Reads `true` or `false`.
    pub fn bool(&self) -> Option<bool> {
        self.value.as_bool().or_else(|| self.wrong_type("true or false"))
    }

    /// Reads a whole number in this range.
    pub fn whole(&self, range: RangeInclusive<u64>) -> Option<u64> {
        let low = range.start();
        let high = range.end();
        let expected = if *high == u64::MAX {
            format!("a whole number from {low}")
        } else {
            format!("a whole number from {low} to {high}")
        };
        self.value.as_u64().filter(|number| range.contains(number)).or_else(|| self.wrong_type(&expected))
    }

    /// Reads a number in this range, rounded to six decimal places. With so few digits, every JSON parser reads the
    /// same number.
    pub(crate) fn fraction(&self, (low, high): (f64, f64)) -> Option<f64> {
        const MILLION: f64 = 1e6;
        let millionths = |number: f64| (number * MILLION).round() as u64;
        let number = self.scaled((millionths(low), millionths(high)), 6)?;
        Some(number as f64 / MILLION)
    }

    /// Reads milliseconds in this range, rounded to whole microseconds.
    pub fn millis(&self, (low, high): (Micros, Micros)) -> Option<Micros> {
        self.scaled((low.0, high.0), 3).map(Micros)
    }

    /// Reads `[min, max]` in milliseconds. Both must be in `limits`, and `min` must not be above `max`.
    pub fn millis_range(&self, limits: (Micros, Micros)) -> Option<(Micros, Micros)> {
        let ends = self.list(2)?;
        let [low, high] = ends.as_slice() else {
            return self.wrong("expected two numbers, [min, max]");
        };
        // Both ends are read before either fails, so that both mistakes are reported.
        let (low, high) = low.millis(limits).zip(high.millis(limits))?;
        if low > high {
            return self.wrong("the minimum is above the maximum");
        }
        Some((low, high))
    }

    /// Reads one of several words, and returns the value that it stands for. `what` is the noun for these words
    /// in messages, as in "unknown action".
    pub fn choice<T: Copy>(
        &self,
        what: &str,
        options: impl IntoIterator<Item = (&'static str, T)>,
    ) -> Option<T> {
        let text = self.text(0..=usize::MAX)?;
        let mut names = Vec::new();
        for (name, value) in options {
            if name == text {
                return Some(value);
            }
            names.push(name);
        }
        let problem = format!("unknown {what} {}, one of {}", quote(text), names.join(", "));
        self.wrong(problem)
    }

    /// Reads a list of such words, in which none may appear twice.
    pub(crate) fn choices<T: Copy + PartialEq>(
        &self,
        what: &str,
        options: &[(&'static str, T)],
    ) -> Option<Vec<T>> {
        let mut chosen = Vec::new();
        for found in self.list(options.len())? {
            match found.choice(what, options.iter().map(|&(name, value)| (name, (name, value)))) {
                Some((name, value)) if chosen.contains(&value) => {
                    found.refuse(format!("{name} appears twice"))
                }
                Some((_, value)) => chosen.push(value),
                None => {}
            }
        }
        Some(chosen)
    }

    /// Reads a number, multiplies it by 10 to the power of `decimals`, and rounds it. The result must be in this range.
    fn scaled(&self, (low, high): (u64, u64), decimals: u32) -> Option<u64> {
        let unit = 10_u64.pow(decimals) as f64;
        if let Some(number) = self.value.as_f64().map(|number| (number * unit).round())
            && (low as f64..=high as f64).contains(&number)
        {
            return Some(number as u64);
        }
        let expected =
            format!("a number from {} to {}", json::fixed(low, decimals), json::fixed(high, decimals));
        self.wrong_type(&expected)
    }

    /// Adds a mistake about this value.
    pub(crate) fn refuse(&self, problem: impl Into<String>) {
        self.refuse_part("", problem.into());
    }

    /// Adds a mistake about the part of this value at `path`, or about all of it if that is empty.
    pub fn refuse_part(&self, path: &str, problem: String) {
        if !self.is_missing {
            let dot = if path.is_empty() { "" } else { "." };
            self.mistakes.borrow_mut().add(format!("{}{dot}{path}", self.path), problem);
        }
    }

    /// Adds a mistake about this value, and gives it up.
    pub fn wrong<T>(&self, problem: impl Into<String>) -> Option<T> {
        self.refuse(problem);
        None
    }

    /// Adds the mistake that this value is not what was expected.
    pub fn wrong_type<T>(&self, expected: &str) -> Option<T> {
        self.wrong(format!("expected {expected}, found {}", describe(self.value)))
    }
}

impl<'v> Object<'v> {
    /// Returns a field that may be missing.
    pub fn optional(&self, name: &'static str) -> Field<'v> {
        let mut known = self.known.borrow_mut();
        if !known.contains(&name) {
            known.push(name);
        }
        let value = self.fields.get(name);
        let path = self.path_of(name);
        Field { path, value: value.unwrap_or(&Value::Null), is_missing: value.is_none(), ..self.found }
    }

    /// Returns a field, and adds a mistake if it is missing.
    pub fn required(&self, name: &'static str) -> Field<'v> {
        let found = self.optional(name);
        if found.is_missing {
            self.refuse(format!("missing field \"{name}\""));
        }
        found
    }

    /// Returns an optional field only if it is there.
    pub fn given(&self, name: &'static str) -> Option<Field<'v>> {
        Some(self.optional(name)).filter(|found| !found.is_missing)
    }

    /// Adds a mistake about the whole object.
    pub(crate) fn refuse(&self, problem: impl Into<String>) {
        self.found.refuse(problem);
    }

    /// Adds a mistake for each field that was not looked up. This needs no separate list of known fields, which could
    /// be incomplete.
    pub fn refuse_others(&self) {
        let known = self.known.borrow();
        for name in self.fields.keys().filter(|name| !known.contains(&name.as_str())) {
            let quoted = quote(name);
            let path = self.path_of(&quoted[1..quoted.len() - 1]);
            Field { path, ..self.found }
                .refuse(format!("unknown field {quoted}, one of {}", known.join(", ")));
        }
    }

    fn path_of(&self, name: &str) -> String {
        match self.found.path.as_str() {
            "" => name.to_owned(),
            path => format!("{path}.{name}"),
        }
    }
}

/// Quotes a text from outside for a message, and shortens it.
pub(crate) fn quote(text: &str) -> String {
    Quoted(&excerpt(text)).to_string()
}

fn describe(value: &Value) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(value) => value.to_string(),
        Value::Number(number) => format!("the number {number}"),
        Value::String(text) if text.is_empty() => "an empty text".to_owned(),
        Value::String(text) => format!("the string {}", quote(text)),
        Value::Array(_) => "a list".to_owned(),
        Value::Object(_) => "an object".to_owned(),
    }
}
