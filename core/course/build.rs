//! Writes the course's JSON files again as the program contains them: without their indentation, and the cards of
//! *Break it* without the claims that only their test reads. Every visitor of the page downloads these files.

#![expect(clippy::disallowed_macros, clippy::disallowed_methods, reason = "this runs only during the build")]

use std::path::{Path, PathBuf};
use std::{env, fs};

use serde_json::{Value, json};

const LESSONS: &str = "../../lessons";
const QUESTIONS: &str = "src/faq/questions.json";
const CARDS: &str = "src/counterexample/cards.json";

fn main() {
    for source in [LESSONS, QUESTIONS, CARDS] {
        println!("cargo::rerun-if-changed={source}");
    }
    for entry in fs::read_dir(LESSONS).expect("the lessons are there") {
        let file = entry.expect("the lessons can be listed").path();
        if file.extension().is_some_and(|ending| ending == "json") {
            write(&file, &read(&file));
        }
    }
    write(QUESTIONS.as_ref(), &read(QUESTIONS.as_ref()));

    let mut cards = read(CARDS.as_ref());
    for card in cards.as_object_mut().expect("the cards are an object").values_mut() {
        for step in card.as_array_mut().expect("a card is a list of steps") {
            *step = json!([step["at_ms"], step["say"]]);
        }
    }
    write(CARDS.as_ref(), &cards);
}

fn read(file: &Path) -> Value {
    let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    // Editors on Windows may begin a file with a byte-order mark.
    let text = text.trim_start_matches('\u{feff}');
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// Writes the content under the name of its source file.
fn write(source: &Path, content: &Value) {
    let folder = PathBuf::from(env::var_os("OUT_DIR").expect("cargo says where to build"));
    let file = folder.join(source.file_name().expect("it is a file"));
    fs::write(file, content.to_string()).expect("the folder for this build can be written to");
}
