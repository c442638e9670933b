//! Shows texts from outside, such as keys, values and names, in messages of this program.

use std::fmt::{self, Write};

/// Whether a character affects the terminal or the surrounding text instead of being visible: control characters, line
/// separators, changes of text direction, and invisible characters that no script needs. With them, a text from outside
/// could control the terminal, or imitate another text.
///
/// The characters that join letters and emoji (U+200C and U+200D) do not count, because many texts need them.
pub fn steers(char: char) -> bool {
    char.is_control()
        || matches!(
            char,
            '\u{61c}'
                | '\u{200b}'
                | '\u{200e}'
                | '\u{200f}'
                | '\u{2028}'..='\u{202e}'
                | '\u{2060}'..='\u{206f}'
                | '\u{feff}'
        )
}

/// Escapes characters that would control a terminal in text that is JSON already. They occur only in strings, where an
/// escape is allowed. Line breaks stay: JSON has them only outside strings.
pub fn escaped_json(json: &str) -> String {
    let hide = |char| steers(char) && char != '\n';
    if !json.contains(hide) {
        return json.to_owned();
    }
    let mut escaped = String::with_capacity(json.len() + 8);
    for char in json.chars() {
        if hide(char) {
            // All these characters fit into the four digits of such an escape.
            escaped.push_str(&format!("\\u{:04x}", u32::from(char)));
        } else {
            escaped.push(char);
        }
    }
    escaped
}

/// Shows a text from outside in a message: in quotation marks, on one line, and without characters that
/// [steer](steers).
///
/// Unlike `{:?}`, it keeps the joiners and combining marks that many scripts need.
pub(crate) struct Quoted<'a>(pub(crate) &'a str);

impl fmt::Display for Quoted<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_char('"')?;
        for letter in self.0.chars() {
            match letter {
                '"' | '\\' => write!(f, "\\{letter}")?,
                '\n' => f.write_str("\\n")?,
                _ if steers(letter) => write!(f, "\\u{{{:x}}}", u32::from(letter))?,
                _ => f.write_char(letter)?,
            }
        }
        f.write_char('"')
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quoted_text_stays_on_one_line_and_ends_where_it_ends() {
        assert_eq!(Quoted("Zürich").to_string(), "\"Zürich\"");
        assert_eq!(Quoted("a\"b\\c\nd\u{7}").to_string(), r#""a\"b\\c\nd\u{7}""#);
        assert_eq!(Quoted("").to_string(), "\"\"");
    }

    #[test]
    fn a_quoted_text_shows_what_would_turn_or_hide_text() {
        let harmful = "\r\u{9b}\u{61c}\u{200b}\u{200f}\u{2028}\u{202e}\u{2066}\u{feff}";
        let shown = r#""\u{d}\u{9b}\u{61c}\u{200b}\u{200f}\u{2028}\u{202e}\u{2066}\u{feff}""#;
        assert_eq!(Quoted(harmful).to_string(), shown);
        for text in ["שלום", "مرحبا", "👩\u{200d}🚀", "می\u{200c}خواهم", "e\u{301}", "10\u{a0}km"]
        {
            assert_eq!(Quoted(text).to_string(), format!("\"{text}\""));
        }
    }
}
