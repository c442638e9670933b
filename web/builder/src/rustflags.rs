//! Keeps the compiler flag of `.cargo/config.toml`, which Cargo ignores when a variable gives it other flags.

/// The `--cfg` that the page is compiled with.
const CFG: &str = "erase_components";
/// Cargo takes its flags from the first of these variables that is set. Each has its own separator.
const VARIABLES: [(&str, &str); 2] = [("CARGO_ENCODED_RUSTFLAGS", "\x1f"), ("RUSTFLAGS", " ")];

/// If a variable of this environment would drop the page's flag, returns its name, and its value with the flag added.
pub(crate) fn completed(environment: impl Fn(&str) -> Option<String>) -> Option<(&'static str, String)> {
    let (name, separator, flags) =
        VARIABLES.into_iter().find_map(|(name, separator)| Some((name, separator, environment(name)?)))?;
    let all: Vec<&str> = [&flags, "--cfg", CFG].into_iter().filter(|flag| !flag.is_empty()).collect();
    (!flags.contains(CFG)).then(|| (name, all.join(separator)))
}

#[cfg(test)]
mod tests {
    use super::completed;

    fn with(variables: &[(&str, &str)]) -> Option<(&'static str, String)> {
        completed(|wanted| {
            variables.iter().find(|(name, _)| *name == wanted).map(|(_, value)| value.to_string())
        })
    }

    #[test]
    fn the_flag_is_added_to_the_variable_that_cargo_reads() {
        assert_eq!(with(&[]), None);
        assert_eq!(with(&[("RUSTFLAGS", "--cfg erase_components")]), None);
        assert_eq!(with(&[("RUSTFLAGS", "")]), Some(("RUSTFLAGS", "--cfg erase_components".into())));
        assert_eq!(with(&[("RUSTFLAGS", "-g")]), Some(("RUSTFLAGS", "-g --cfg erase_components".into())));
        assert_eq!(
            with(&[("RUSTFLAGS", "-O"), ("CARGO_ENCODED_RUSTFLAGS", "-g")]),
            Some(("CARGO_ENCODED_RUSTFLAGS", "-g\x1f--cfg\x1ferase_components".into()))
        );
    }
}
