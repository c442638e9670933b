//! Where words end, and how many a text has, also in scripts without spaces.

/// The number of words that a page of a lesson may have, so that it is read at a glance and fits on the card.
pub const PAGE_WORDS: usize = 50;

/// Counts the words of a text. Eight East Asian letters say about as much as five words.
pub fn count(text: &str) -> usize {
    let east_asian_letters = text.matches(is_east_asian).count();
    let other_words: usize = text.split_whitespace().map(count_other_words).sum();
    other_words + (5 * east_asian_letters).div_ceil(8)
}

/// Counts the words that are not East Asian in a piece of text without spaces.
fn count_other_words(piece: &str) -> usize {
    if piece.contains(is_east_asian) {
        piece.split(is_east_asian).filter(|rest| rest.contains(char::is_alphanumeric)).count()
    } else {
        1
    }
}

/// Whether this is a letter of Chinese, Japanese or Korean. A word may begin or end at each, without a space.
pub fn is_east_asian(sign: char) -> bool {
    matches!(sign, '\u{3000}'..='\u{9fff}' | '\u{ac00}'..='\u{d7a3}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
        && sign.is_alphabetic()
}

/// Whether a word of another script goes on with this sign, as in `node-1` and `next_index`.
pub fn is_part_of_word(sign: char) -> bool {
    (sign.is_alphanumeric() && !is_east_asian(sign)) || sign == '_' || sign == '-'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_counted_with_and_without_spaces() {
        assert_eq!(count("Send **x = 1** to\n\nnode-1."), 6);
        assert_eq!(count(&"领导者复制日志项。".repeat(10)), PAGE_WORDS);
        assert_eq!([count("**领导者**node-1复制日志项。"), count("**领导者** node-1 复制日志项。")], [6, 6]);
    }
}
