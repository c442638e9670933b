//! Shell commands that messages suggest to users.

use std::ffi::OsStr;

use mini_raft_sim::text::steers;

/// Quotes a path or another argument as one word of a command that can be pasted into a shell.
pub fn shell_word(argument: impl AsRef<OsStr>) -> String {
    let bytes = argument.as_ref().as_encoded_bytes();
    // Without `./`, a command would read this as an option. `-` alone means standard input.
    let start = if bytes.len() > 1 && bytes.starts_with(b"-") { "./" } else { "" };
    match std::str::from_utf8(bytes) {
        Ok(text) if !text.is_empty() && bytes.iter().all(is_plain) => format!("{start}{text}"),
        // Single quotes will do, unless a character would control the terminal.
        Ok(text) if !text.contains(steers) => format!("'{start}{}'", text.replace('\'', r"'\''")),
        // bash, zsh and POSIX (since 2024) accept any byte in the form `$'…'`.
        _ => format!("$'{start}{}'", bytes.iter().map(escaped).collect::<String>()),
    }
}

fn is_plain(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || b"_-./:=@%+,".contains(byte)
}

/// Writes a byte for the form `$'…'`.
fn escaped(byte: &u8) -> String {
    match byte {
        b'\'' | b'\\' => format!("\\{}", char::from(*byte)),
        b' '..=b'~' => char::from(*byte).to_string(),
        // Always three digits, so that a digit that follows does not become part of the escape.
        byte => format!("\\{byte:03o}"),
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::ffi::OsStrExt;

    use super::*;

    /// A real shell reads each word.
    #[test]
    fn a_quoted_argument_passes_through_a_shell_unchanged() {
        let arguments: [&[u8]; 8] = [
            b".mini-raft/x",
            b"",
            b"my cluster",
            b"it's $HOME `id` \"x\" \\n",
            b"~/x",
            "é*".as_bytes(),
            b"a\n\x1b[31m'1",
            b"\xff0 \\",
        ];
        for argument in arguments {
            let word = shell_word(OsStr::from_bytes(argument));
            assert!(!word.contains(steers), "{word:?}");
            let command = format!("printf %s {word}");
            let shell = std::process::Command::new("bash").args(["-c", &command]).output();
            assert_eq!(shell.expect("there is a shell").stdout, argument, "{word}");
        }
        assert_eq!(shell_word("-x"), "./-x");
        assert_eq!(shell_word("-"), "-");
    }
}
