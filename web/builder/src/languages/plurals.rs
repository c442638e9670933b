//! Evaluates a catalogue's `Plural-Forms`, so that the page needs only a table.

use std::panic;

use anyhow::{Context, Result};
use rspolib::prelude::*;
use rspolib::{POEntry, POFile};
use tr::{MoTranslator, Translator};

/// The most forms that a language has. Arabic has them.
const FORMS_MAX: usize = 6;
const TABLE_LENGTH: u64 = 200;

pub(super) struct Plurals {
    pub(super) count: usize,
    /// The form of each number below [`TABLE_LENGTH`].
    pub(super) table: Vec<usize>,
}

impl Plurals {
    pub(super) fn parse(header: &str) -> Result<Plurals> {
        // The library panics if a rule divides by zero.
        panic::catch_unwind(|| evaluate(header)).ok().flatten().with_context(|| {
            format!(
                "the header's Plural-Forms is {header:?}: expected a rule that gives each number one of the \
                 language's forms, as in \"nplurals=2; plural=(n != 1);\""
            )
        })
    }

    pub(super) fn is_for_one_number(&self, form: usize) -> bool {
        self.table.iter().filter(|other| **other == form).count() <= 1
    }

    /// Names the first numbers that have this form.
    pub(super) fn examples(&self, form: usize) -> String {
        let numbers: Vec<_> = (0..self.table.len()).filter(|number| self.table[*number] == form).collect();
        match numbers[..] {
            [] => "fractions".to_owned(),
            [only] => only.to_string(),
            [first, second] => format!("both {first} and {second}"),
            [first, second, third, ..] => format!("{first}, {second}, {third} and more"),
        }
    }
}

/// The library keeps its evaluator private. So this lets it translate a message whose forms are their own indexes.
fn evaluate(header: &str) -> Option<Plurals> {
    let header: String = header.split_whitespace().collect();
    let count = header.split(';').find_map(|field| field.strip_prefix("nplurals="))?;
    let rule = header.split(';').find_map(|field| field.strip_prefix("plural="))?;
    let count: usize = count.parse().ok()?;
    if !(1..=FORMS_MAX).contains(&count) {
        return None;
    }
    let mut file = POFile::new("".into());
    file.metadata.insert("Plural-Forms".to_owned(), format!("plural={rule}"));
    file.entries.push(POEntry {
        msgid_plural: Some("many".to_owned()),
        msgstr_plural: (0..FORMS_MAX).map(|form| form.to_string()).collect(),
        ..POEntry::from("one")
    });
    let translator = MoTranslator::from_vec_u8(file.as_bytes().into_owned()).ok()?;
    let mut table = Vec::new();
    for number in 0..TABLE_LENGTH {
        let form: usize = translator.ntranslate(number, "one", "many", None).parse().ok()?;
        if form >= count {
            return None;
        }
        table.push(form);
    }
    Some(Plurals { count, table })
}
