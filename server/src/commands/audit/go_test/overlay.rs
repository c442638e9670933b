//! Finds the labs, and prepares the files that `go test -overlay` compiles instead of the student's.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use serde_json::json;

const HOOK: &str = include_str!("hook.go");

/// The course's network, below the folder `src`.
const NETWORK: &str = "labrpc/labrpc.go";

/// The methods that the hook wraps, each with its type.
const WRAPPED: [(&str, &str); 6] = [
    ("ClientEnd", "Call"),
    ("Network", "Connect"),
    ("Network", "AddServer"),
    ("Network", "DeleteServer"),
    ("Network", "processReq"),
    ("Server", "dispatch"),
];

/// The structs in which the hook needs a field, each with that field.
const EXTENDED: [(&str, &str); 2] = [("Network", "audit auditLog"), ("reqMsg", "audit *auditCall")];

/// The files that may hold the tester, each with its type: that of 2025, and that of 2023 and 2024.
const TESTERS: [(&str, &str); 2] = [("test.go", "Test"), ("config.go", "config")];

/// The end of every message about labs that cannot be recorded.
pub(super) const SUPPORTED: &str = "--go-test supports the layouts of MIT's 6.5840 from 2023 to 2025. \
    Any other tester can write a message log itself: see docs/audit.md";

/// A student's copy of the labs.
#[derive(Debug)]
pub(super) struct Labs {
    /// The folder with `go.mod` and `labrpc`.
    source: PathBuf,
    /// The folder with Raft and its tests.
    pub(super) raft: PathBuf,
}

impl Labs {
    /// Finds the labs from the folder of Raft, from `src`, or from the folder above that.
    pub(super) fn around(here: &Path) -> anyhow::Result<Labs> {
        let candidates = [Some(here.to_owned()), Some(here.join("src")), here.parent().map(Path::to_owned)];
        let Some(source) = candidates.into_iter().flatten().find(|it| it.join(NETWORK).is_file()) else {
            bail!(
                "there is no {NETWORK} in or beside {}: run this in src/raft or src/raft1 of the labs\n{SUPPORTED}",
                here.display()
            );
        };
        let folders = if here.parent() == Some(&source) {
            vec![here.to_owned()]
        } else {
            vec![source.join("raft1"), source.join("raft")]
        };
        let is_raft = |folder: &PathBuf| {
            folder.is_dir() && folder.file_name().is_some_and(|it| it.as_encoded_bytes().starts_with(b"raft"))
        };
        match folders.into_iter().find(is_raft) {
            Some(raft) => Ok(Labs { source, raft }),
            None => bail!(
                "only the tests of the Raft lab can be recorded: run this in src/raft or src/raft1\n{SUPPORTED}"
            ),
        }
    }

    /// Writes the overlay into `folder`, and returns the path for `go test -overlay`.
    pub(super) fn write_overlay(&self, folder: &Path) -> anyhow::Result<PathBuf> {
        let path = self.source.join(NETWORK);
        let network = patch_network(&read(&path)?)
            .map_err(|cause| anyhow!("{} has another layout: {cause}\n{SUPPORTED}", path.display()))?;
        let hook = (path.with_file_name("mini_raft_audit.go"), HOOK.to_owned());
        let tester = TESTERS.iter().find_map(|(name, receiver)| {
            let path = self.raft.join(name);
            patch_tester(&read(&path).ok()?, receiver).map(|text| (path, text))
        });
        let tester = tester.with_context(|| {
            let raft = self.raft.display();
            format!(
                "{raft} has another layout: no config.go or test.go has the method checkLogs\n{SUPPORTED}"
            )
        })?;

        let mut replaced = BTreeMap::new();
        for (original, text) in [(path, network), hook, tester] {
            let copy = folder.join(original.file_name().expect("it is a file"));
            fs::write(&copy, text).with_context(|| format!("cannot write {}", copy.display()))?;
            replaced.insert(original.to_string_lossy().into_owned(), copy.to_string_lossy().into_owned());
        }
        let overlay = folder.join("overlay.json");
        fs::write(&overlay, json!({ "Replace": replaced }).to_string())?;
        Ok(overlay)
    }
}

fn read(path: &Path) -> anyhow::Result<String> {
    fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

/// Makes room for the hook in the network. No patch adds a line, so Go's messages name the student's own lines.
fn patch_network(original: &str) -> Result<String, String> {
    if find_method(original, "ClientEnd", "Forward").is_some() {
        return Err("it runs each server as a process, as the labs do since 2026".to_owned());
    }
    let mut text = original.to_owned();
    for (receiver, name) in WRAPPED {
        let method = find_method(&text, receiver, name).ok_or(format!("{receiver} has no method {name}"))?;
        let at = method.name_at;
        text.replace_range(at..=at, &format!("unaudited{}", name[..1].to_uppercase()));
    }
    for (name, field) in EXTENDED {
        let anchor = format!("\ntype {name} struct {{");
        let at = text.find(&anchor).ok_or(format!("it has no struct {name}"))?;
        text.insert_str(at + anchor.len(), &format!(" {field};"));
    }
    Ok(text)
}

/// Makes the tester tell the hook what servers apply, and when the test ends.
fn patch_tester(original: &str, receiver: &str) -> Option<String> {
    let mut text = original.to_owned();
    let Method { receiver: tester, parameters, body_at, .. } = find_method(original, receiver, "checkLogs")?;
    let [server, entry] = parameters[..] else { return None };
    let call = format!(" miniRaft.AuditApply({tester}, {server}, {entry}.CommandIndex, {entry}.Command);");
    text.insert_str(body_at, &call);
    if let Some(Method { receiver: tester, body_at, .. }) = find_method(&text, receiver, "cleanup") {
        text.insert_str(body_at, &format!(" miniRaft.AuditEnd({tester});"));
    }
    // The tester imports the network already; only that line has the name of the module.
    let network = original.split('"').find(|part| part.ends_with("/labrpc"))?;
    let (at, line) = lines(&text).find(|(_, line)| line.starts_with("package "))?;
    let clause = line.split('/').next()?.trim_end();
    text.insert_str(at + clause.len(), &format!("; import miniRaft \"{network}\""));
    Some(text)
}

/// The first line of a method in Go.
struct Method<'a> {
    /// The name of the variable, not that of its type.
    receiver: &'a str,
    parameters: Vec<&'a str>,
    /// The offset of the method's name in the file.
    name_at: usize,
    /// The offset behind the opening brace.
    body_at: usize,
}

fn find_method<'a>(text: &'a str, receiver_type: &str, name: &str) -> Option<Method<'a>> {
    lines(text).find_map(|(at, line)| {
        let (receiver, rest) = line.strip_prefix("func (")?.split_once(')')?;
        let receiver = receiver.trim_end().strip_suffix(receiver_type)?.strip_suffix('*')?.trim();
        let rest = rest.trim_start();
        let (parameters, results) = rest.strip_prefix(name)?.strip_prefix('(')?.split_once(')')?;
        let end = at + line.len();
        Some(Method {
            receiver,
            parameters: parameters.split(',').filter_map(|it| it.split_whitespace().next()).collect(),
            name_at: end - rest.len(),
            body_at: end - results.split_once('{')?.1.len(),
        })
    })
}

/// Each line with its offset.
fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.split_inclusive('\n').scan(0, |next, line| Some((std::mem::replace(next, *next + line.len()), line)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tester_is_patched_whatever_its_names_comments_and_line_ends() {
        let original = "// func (c *Test) checkLogs(a int, b B) {\r\npackage raft // ours\r\n\
            import \"x/labrpc\"\r\n\
            func (t *Test) cleanup() {}\r\n\
            func (t *Test) checkLogs(who int, m api.Msg) (string, bool) { // 检查 {\r\n}\r\n";
        let patched = patch_tester(original, "Test").expect("it has the method");
        let lines: Vec<&str> = patched.lines().collect();
        assert_eq!(lines.len(), original.lines().count());
        assert_eq!(lines[1], "package raft; import miniRaft \"x/labrpc\" // ours");
        assert_eq!(lines[3], "func (t *Test) cleanup() { miniRaft.AuditEnd(t);}");
        assert!(lines[4].ends_with("{ miniRaft.AuditApply(t, who, m.CommandIndex, m.Command); // 检查 {"));
        assert_eq!(patch_tester(original, "config"), None);
    }

    #[test]
    fn go_vet_accepts_the_hook() {
        let network = include_str!("../../../../tests/processes/audit/labs/labrpc/labrpc.go");
        let network = patch_network(network).expect("the stand-in has the layout");
        let folder = tempfile::tempdir().expect("a folder");
        for (name, text) in
            [("go.mod", "module labrpc\ngo 1.15\n"), ("labrpc.go", &network), ("hook.go", HOOK)]
        {
            fs::write(folder.path().join(name), text).expect("it is written");
        }
        match std::process::Command::new("go").arg("vet").current_dir(&folder).output() {
            Ok(vetted) => assert!(vetted.status.success(), "{}", String::from_utf8_lossy(&vetted.stderr)),
            Err(_) => mini_raft_tests::skip("there is no go; `make setup` installs it"),
        }
    }

    #[test]
    fn a_method_of_another_type_is_not_taken() {
        let text = "func (s *Service) dispatch(a A) {\nfunc (s *MyServer) dispatch(a A) {\n";
        assert!(find_method(text, "Server", "dispatch").is_none());
        assert!(find_method(text, "Service", "dispatch").is_some());
    }
}
