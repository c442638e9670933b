//! The secret in a file, which stays the same however the file was saved.

use std::borrow::Cow;

use mini_raft_cli::file_text::decode;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct SecretText<'a> {
    /// The secret. If the file is text, these are its lines without a byte-order mark, spaces around them and empty
    /// lines. Random bytes stay as they are, except that one line end is removed.
    pub(super) bytes: Cow<'a, [u8]>,
    /// The secret as the first release reads it: the whole file except for one line end.
    pub(super) as_released: &'a [u8],
}

impl SecretText<'_> {
    /// Reads the secret from the bytes of a file.
    ///
    /// In a text, the encoding, empty lines and spaces around lines do not count. `as_released` is the secret as the
    /// first release read it: the file's bytes without the last line break.
    pub(super) fn of(file: &[u8]) -> SecretText<'_> {
        let as_released = file.strip_suffix(b"\n").unwrap_or(file);
        let as_released = as_released.strip_suffix(b"\r").unwrap_or(as_released);
        let bytes = match decode(file) {
            Ok(text) => {
                let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
                Cow::Owned(lines.join("\n").into_bytes())
            }
            Err(_) => Cow::Borrowed(as_released),
        };
        SecretText { bytes, as_released }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_the_same_however_its_file_was_saved() {
        for file in [
            "correct horse battery",
            "correct horse battery\n",
            "correct horse battery\r\n",
            "correct horse battery\n\n",
            "\u{feff}correct horse battery\r\n",
            "\n  correct horse battery \t\r\n\r\n",
        ] {
            assert_eq!(&*SecretText::of(file.as_bytes()).bytes, b"correct horse battery", "{file:?}");
            let wide: Vec<u8> = file.encode_utf16().flat_map(u16::to_le_bytes).collect();
            assert_eq!(&*SecretText::of(&wide).bytes, b"correct horse battery", "{file:?} in UTF-16");
        }
        let lines = SecretText::of(b"first line \r\n\r\nsecond line\r\n").bytes;
        assert_eq!(&*lines, b"first line\nsecond line");
    }

    #[test]
    fn a_secret_is_also_read_as_released_versions_read_it() {
        for (file, as_released) in
            [("a secret\n", "a secret"), ("a secret\r\n", "a secret"), ("a secret \n\n", "a secret \n")]
        {
            assert_eq!(SecretText::of(file.as_bytes()).as_released, as_released.as_bytes(), "{file:?}");
        }
    }

    #[test]
    fn random_bytes_are_taken_as_they_are() {
        let random = b" \xfe\xff\x00 0123456789 \n\n";
        let secret = SecretText::of(random);
        let without_line_end = &random[..random.len() - 1];
        assert_eq!((&*secret.bytes, secret.as_released), (without_line_end, without_line_end));
    }
}
