//! The views keep to the Content-Security-Policy, which only a finished page has.

use std::fs;
use std::path::Path;

/// The policy blocks the attribute. `style:name=…` and `style=(name, …)` set a property instead, which it allows.
#[test]
fn no_view_sets_a_style_attribute() {
    let mut paths = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("src")];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).expect("a folder").map(|entry| entry.expect("a file").path()));
        } else if path.extension().is_some_and(|it| it == "rs") && !path.ends_with("policy_test.rs") {
            for line in fs::read_to_string(&path).expect("a source").lines() {
                let mut values = [" style=", "attr:style="].iter().flat_map(|name| line.split(name).skip(1));
                assert!(values.all(|value| value.starts_with("(\"")), "{}: {line}", path.display());
            }
        }
    }
}
