//! Runs Cargo in the workspace.

use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result};

/// Asks Cargo for the folder of its output, which variables and configuration files can change.
pub(crate) fn target_folder(root: &Path) -> Result<PathBuf> {
    let mut cargo = cargo(root);
    cargo.args(["metadata", "--no-deps", "--format-version", "1"]).stderr(Stdio::inherit());
    let output = cargo.output().context("cargo does not start")?;
    let metadata: serde_json::Value =
        serde_json::from_slice(&output.stdout).context("cargo metadata failed")?;
    Ok(metadata["target_directory"].as_str().context("cargo metadata names no target directory")?.into())
}

pub(crate) fn cargo(root: &Path) -> Command {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(root);
    cargo
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use super::target_folder;

    #[test]
    fn the_target_folder_is_the_one_in_cargos_configuration() {
        let root = env::temp_dir().join(format!("mini-raft-target-{}", process::id()));
        fs::create_dir_all(root.join(".cargo")).unwrap();
        fs::write(root.join("Cargo.toml"), "[workspace]\n").unwrap();
        fs::write(root.join(".cargo/config.toml"), "build.target-dir = \"elsewhere\"\n").unwrap();
        // The variables override the file.
        let expected = env::var_os("CARGO_TARGET_DIR").or(env::var_os("CARGO_BUILD_TARGET_DIR"));
        let folder = target_folder(&root).unwrap();
        assert!(folder.ends_with(expected.unwrap_or("elsewhere".into())), "{folder:?}");
        fs::remove_dir_all(root).unwrap();
    }
}
