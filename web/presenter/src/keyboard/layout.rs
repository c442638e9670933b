//! Keyboard shortcuts on keyboards that do not write the Latin script.

/// The first character after the Latin letters, with or without accents.
const OTHER_SCRIPTS: char = '\u{250}';

/// Returns the character that a key stands for in shortcuts. That is the key's own character if it is Latin. Otherwise,
/// it is the character at the same position of a Latin keyboard, which `code` names, as in "KeyC".
pub fn latin(key: String, code: &str) -> String {
    match (key.as_str(), code) {
        // Greek and Hebrew keyboards have punctuation marks at the positions of these letters.
        (";" | "/", "KeyQ") => "q".to_owned(),
        ("'", "KeyW") => "w".to_owned(),
        ("؟", _) => "?".to_owned(),
        _ if key.starts_with(|character| character < OTHER_SCRIPTS) => key,
        _ => match code.strip_prefix("Key").or_else(|| code.strip_prefix("Digit")) {
            Some(position) => position.to_ascii_lowercase(),
            None => key,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::latin;

    #[test]
    fn letters_are_found_on_keyboards_of_other_scripts() {
        let keys = [
            ("с", "KeyC", "c"),
            ("Я", "KeyZ", "z"),
            ("ψ", "KeyC", "c"),
            (";", "KeyQ", "q"),
            ("ב", "KeyC", "c"),
            ("/", "KeyQ", "q"),
            ("'", "KeyW", "w"),
            ("ؤ", "KeyC", "c"),
            // One key, two letters.
            ("لا", "KeyB", "b"),
            ("٣", "Digit3", "3"),
            ("؟", "Slash", "?"),
        ];
        for (key, code, expected) in keys {
            assert_eq!(latin(key.to_owned(), code), expected, "{key} at {code}");
        }
    }

    #[test]
    fn a_latin_shortcut_depends_on_the_letter_and_not_on_the_position_of_its_key() {
        let keys = [
            ("a", "KeyQ"),
            ("é", "Digit2"),
            ("é", "KeyW"),
            (".", "KeyE"),
            ("'", "KeyQ"),
            ("Shift", "ShiftLeft"),
        ];
        for (key, code) in keys {
            assert_eq!(latin(key.to_owned(), code), key, "{key} at {code}");
        }
        assert_eq!(latin("ж".to_owned(), "Semicolon"), "ж");
    }
}
