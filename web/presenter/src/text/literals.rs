//! Finds the parts of a sentence that mean the same in every language: names, keys, values and code.
//!
//! Teachers write lessons and descriptions as plain text, so only the spelling can mark these parts. The page's own
//! sentences use the same spellings, and so need no second way to mark them.

use std::ops::Range;

use mini_raft_course::words::{is_east_asian, is_part_of_word};

/// Returns the byte ranges of the literals in a sentence, in order.
///
/// These are `node-3`, `next_index`, `--join`, `“Oslo”` and `city = Oslo`.
pub fn literals(sentence: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut start = 0;
    while let Some(first) = sentence[start..].chars().next() {
        let rest = &sentence[start..];
        let word = first_word(rest);
        let length = quotation_length(rest)
            .or_else(|| assignment_length(rest))
            .or(is_code(word).then_some(word.len()));
        match length {
            Some(length) => {
                found.push(start..start + length);
                start += length;
            }
            // Skip the word, or one character if no word begins here.
            None => start += word.len().max(first.len_utf8()),
        }
    }
    found
}

/// Returns the word at the start of the text, which is empty if something else is there. It ends where the
/// script changes, because Chinese may have no space around a name.
fn first_word(text: &str) -> &str {
    let goes_on = if text.starts_with(is_east_asian) { is_east_asian } else { is_part_of_word };
    let end = text.find(|character| !goes_on(character));
    &text[..end.unwrap_or(text.len())]
}

fn is_code(word: &str) -> bool {
    let is_node = word.strip_prefix("node-").is_some_and(|number| number.parse::<u32>().is_ok());
    is_node || word.contains('_') || word.starts_with("--")
}

fn quotation_length(text: &str) -> Option<usize> {
    if !text.starts_with('“') {
        return None;
    }
    Some(text.find('”')? + '”'.len_utf8())
}

fn assignment_length(text: &str) -> Option<usize> {
    let key = first_word(text);
    let rest = [" = ", "=", "+="].iter().find_map(|operator| text[key.len()..].strip_prefix(operator))?;
    let value = first_word(rest);
    (!key.is_empty() && !value.is_empty()).then_some(text.len() - rest.len() + value.len())
}

#[cfg(test)]
mod tests {
    use super::literals;

    fn found(sentence: &str) -> Vec<&str> {
        literals(sentence).into_iter().map(|range| &sentence[range]).collect()
    }

    #[test]
    fn names_keys_values_and_code_are_literals() {
        assert_eq!(found("node-1's next_index for node-4."), ["node-1", "next_index", "node-4"]);
        assert_eq!(found("Send city = Bergen, then k+=é (--join)"), ["city = Bergen", "k+=é", "--join"]);
        assert_eq!(found("set “城” to “a b” if it is “”"), ["“城”", "“a b”", "“”"]);
    }

    #[test]
    fn ordinary_words_are_not_literals() {
        for sentence in ["", "A node-local pre-vote", "The timer is set back to zero", "“open", "a = "] {
            assert_eq!(found(sentence), [""; 0], "{sentence}");
        }
    }

    #[test]
    fn literals_need_no_spaces_between_chinese_letters() {
        assert_eq!(found("把city = Oslo发给node-1的next_index。"), ["city = Oslo", "node-1", "next_index"]);
        assert_eq!(found("Send 城市 = 北京, then x=值"), ["城市 = 北京", "x=值"]);
    }
}
