//! The commands in `docs/operations.md`.

const MANUAL: &str = include_str!("../../../../docs/operations.md");

/// The `N` commands of the job under this heading. No job may need more than three.
pub(super) fn job<const N: usize>(heading: &str) -> [String; N] {
    const { assert!(N <= 3, "a job has at most three commands") };
    commands(heading)
        .try_into()
        .unwrap_or_else(|found| panic!("{heading:?} has not {N} commands: {found:#?}"))
}

/// The content of `node.toml`.
pub(super) fn settings() -> &'static str {
    let (_, rest) = MANUAL.split_once("```toml\n").expect("the manual shows node.toml");
    let (settings, _) = rest.split_once("```").expect("the block ends");
    settings
}

/// The commands in the `sh` blocks between this heading and the next one, each on one line and without its comment.
fn commands(heading: &str) -> Vec<String> {
    let (mut is_in_section, mut block, mut script) = (false, None, String::new());
    for line in MANUAL.lines() {
        match (line.trim().strip_prefix("```"), block) {
            (Some(language), None) => block = Some(language),
            (Some(_), Some(_)) => block = None,
            (None, None) if line.starts_with('#') => {
                is_in_section = line.trim_start_matches('#').trim() == heading;
            }
            (None, Some("sh")) if is_in_section => {
                script.push_str(line.split(" # ").next().unwrap_or(line).trim());
                script.push('\n');
            }
            (None, _) => {}
        }
    }
    let script = script.replace("\\\n", "");
    let is_command = |line: &&str| !line.is_empty() && !line.starts_with('#');
    let commands: Vec<String> = script.lines().filter(is_command).map(str::to_owned).collect();
    assert!(!commands.is_empty(), "the manual has no commands under the heading {heading:?}");
    commands
}
