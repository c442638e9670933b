//! Checks which modules may depend on which others, by the paths that the source files name, and that no two
//! types share a name.
//!
//! Comments give the reasons of the rules. If a module needs a dependency that it may not have, either the module is in
//! the wrong place or the rule is wrong. Then change the rule here, with its reason, instead of working around it.

use std::collections::BTreeMap;

use mini_raft_tests::files::{SourceFile, files_below, read};
use mini_raft_tests::source::named_paths;

/// For each top-level module of the core: the other modules that it may name. Every module may name itself.
const CORE: &[(&str, &[&str])] = &[
    ("time", &[]),
    ("hash", &["time"]),
    ("text", &[]),
    ("json", &["text", "time"]),
    ("rng", &["time"]),
    ("words", &[]),
    ("long_map", &["rng"]),
    ("raft", &["rng", "time"]),
    ("kv", &["raft", "hash", "long_map", "text", "time"]),
    // Commands and events have the JSON form of scenarios and traces.
    ("sim", &["raft", "kv", "hash", "json", "long_map", "rng", "time"]),
    ("metrics", &["raft", "kv", "sim", "time"]),
    ("check", &["raft", "kv", "sim", "hash", "text", "time"]),
    // A link to a scenario contains a checksum.
    ("scenario", &["raft", "kv", "sim", "hash", "json", "text", "time"]),
    // A trace begins with its scenario, and a fault in it has the fields of the step that caused it.
    ("trace", &["raft", "kv", "sim", "scenario", "hash", "json", "time"]),
    // Recorded traces are replayed in a world. The tests also move through them with a timeline.
    (
        "replay",
        &["raft", "kv", "sim", "scenario", "trace", "run", "timeline", "play", "hash", "json", "rng", "time"],
    ),
    ("timeline", &["kv", "sim", "scenario", "judge", "run", "rng", "time"]),
    // The tests open futures as branches.
    ("odds", &["raft", "kv", "sim", "scenario", "run", "timeline", "time"]),
    // The expectations of a run can be checked afterwards, which needs a timeline.
    ("play", &["raft", "sim", "scenario", "trace", "run", "timeline", "json", "time"]),
    ("swarm", &["raft", "kv", "sim", "scenario", "run", "rng", "time"]),
    // It explains what the random search finds.
    ("counterexample", &["raft", "kv", "rng", "sim", "check", "scenario", "run", "swarm", "time"]),
    // A judge compares events with lines of a trace.
    ("judge", &["raft", "kv", "sim", "scenario", "trace", "run", "time"]),
    ("lesson", &["raft", "sim", "scenario", "judge", "run", "timeline", "time"]),
    (
        "run",
        &[
            "raft", "kv", "sim", "check", "judge", "trace", "scenario", "metrics", "hash", "json", "rng",
            "time",
        ],
    ),
];

/// The same for the server. The modules come in this order: first those of which a node consists, then those that only
/// call nodes from outside, as another program would, and finally the command line.
const SERVER: &[(&str, &[&str])] = &[
    ("shell", &[]),
    // What a simulation replaces: connections, random numbers, threads.
    ("platform", &[]),
    ("wire", &[]),
    ("store", &[]),
    ("storage", &["platform"]),
    // The name and the secret of a cluster are types of `wire`.
    ("settings", &["shell", "wire"]),
    ("feed", &["store", "wire"]),
    ("node", &["feed", "platform", "settings", "storage", "store", "wire"]),
    // The API never accesses the disk: the actor is its only way to the log. For the cluster's page, a node calls the
    // others as any program would.
    ("api", &["client", "feed", "node", "platform", "recording", "settings", "store", "wire"]),
    ("client", &["platform"]),
    // This module creates the secret of the nodes that it starts.
    ("cluster", &["client", "settings", "shell"]),
    ("chaos", &["client", "cluster"]),
    ("recording", &["client"]),
    // A simulated cluster has nodes and clients, and is judged as a real one is.
    ("simulation", &["chaos", "client", "node", "platform", "recording", "settings", "storage", "wire"]),
    // The command line also serves the page of `api` without a node, and shows the commands of `store` in a log.
    (
        "cli",
        &[
            "api",
            "chaos",
            "client",
            "cluster",
            "node",
            "recording",
            "settings",
            "shell",
            "simulation",
            "storage",
            "store",
        ],
    ),
];

/// The same for the page, from the bottom up: data goes up as views, and requests come down.
const PAGE: &[(&str, &[&str])] = &[
    // A user's requests, as plain values.
    ("wish", &[]),
    // Texts that several parts of the page share.
    ("text", &["wish"]),
    // The page's memory of a run, and conclusions from it: pure functions of a world and its past.
    ("model", &["text", "wish"]),
    // The run on the screen, and how the user looks at it.
    ("session", &["model", "text", "wish"]),
    // From here on, modules use signals.
    ("state", &["model", "session", "text", "wish"]),
    // Services of the browser. They carry out the session's requests to a node and to the worker, and send the answers
    // as wishes.
    ("browser", &["session", "state", "wish"]),
    // The parts of which panels consist.
    ("ui", &["browser", "state", "text", "wish"]),
    // The basis for tests of components.
    ("mounted", &["browser", "session", "state"]),
    // A test that the core gives the same runs as wasm.
    ("determinism", &[]),
    ("panels", &["model", "browser", "session", "mounted", "state", "text", "ui", "wish"]),
    ("keyboard", &["model", "browser", "mounted", "state", "ui", "wish"]),
    ("driver", &["browser", "panels", "session", "state"]),
    ("app", &["driver", "keyboard", "model", "browser", "panels", "session", "state", "wish"]),
];

/// The page's only scripts, each with its maximum number of lines. All that can wait for the wasm is written in Rust,
/// where the compiler checks it.
const SCRIPTS: &[(&str, usize)] = &[
    // It says why the wasm does not start, and sends a request while the wasm loads.
    ("web/assets/start.js", 110),
    // It starts the wasm in a worker.
    ("web/assets/worker.js", 20),
    // The service worker delivers the wasm when there is no network.
    ("web/offline/register.js", 20),
    ("web/offline/sw.js", 90),
];

/// The module with the list of panels that have a tab.
const SIDE: &str = "side";

/// The other panels that contain panels. All others may name only modules further down.
const PANELS_IN_PANELS: &[(&str, &[&str])] = &[
    ("handout", &["diagram"]),
    ("network", &["settings"]),
    ("compare", &["playback"]),
    ("stage", &["counterexample", "hint", "lesson", "notice"]),
    ("top", &["checks", "playback", "scenarios", "source"]),
];

/// The file that assembles a node from its parts. It alone may name the module above `node`.
const NODE_WITH_ITS_API: (&str, &str) = ("server/src/node/run.rs", "api");

/// The only items of `raft` that the key-value machine may name: the ids, and the type of an entry's content.
const OF_RAFT_FOR_KV: &[&str] = &["Bytes", "EntryId", "Index", "NodeId", "Term", "ids"];

/// Names that each module of a folder may define, because the type has the same role in all of them.
const ONE_IN_EACH_MODULE: &[(&str, &str)] = &[
    // The arguments of a command.
    ("server/src/cli/", "Args"),
];

#[test]
fn modules_of_the_core_name_only_those_below_them() {
    assert_none(against(CORE, "core/src/"));
}

#[test]
fn modules_of_the_server_name_only_those_below_them() {
    assert_none(against(SERVER, "server/src/"));
}

#[test]
fn modules_of_the_page_name_only_those_below_them() {
    assert_none(against(PAGE, "web/src/"));
}

/// Returns the places where a module names another one against the rules.
fn against(rules: &[(&str, &[&str])], src: &str) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut seen = 0;
    for file in files_below(src.trim_end_matches('/'), &[".rs"]) {
        let module = module_of(&file, src);
        let Some(&own) = module.first() else { continue };
        let Some((_, may_name)) = rules.iter().find(|(name, _)| *name == own) else {
            wrong.push(format!("{}: the module {own} has no rule in this test", file.path));
            continue;
        };
        for path in named_paths(&file.text, &module, &[]) {
            let Some(named) = path.segments.get(1) else {
                continue;
            };
            seen += usize::from(named != own);
            let puts_together = NODE_WITH_ITS_API == (file.path.as_str(), named.as_str());
            if named != own && !may_name.contains(&named.as_str()) && !puts_together {
                let line = path.line;
                wrong.push(format!("{}:{line}: {own} may not know {}", file.path, path.segments.join("::")));
            }
        }
    }
    assert!(seen > 0, "found no module that names another: does this test still look at the right place?");
    wrong
}

#[test]
fn a_panel_names_no_other_panel_but_those_that_it_holds() {
    let mut wrong = Vec::new();
    let mut seen = 0;
    for file in files_below("web/src/panels", &[".rs"]) {
        let module = module_of(&file, "web/src/");
        let Some(own) = module.get(1) else { continue };
        let held = PANELS_IN_PANELS.iter().find(|(name, _)| name == own).map_or(&[][..], |(_, held)| held);
        for path in named_paths(&file.text, &module, &[]) {
            let [_, panels, named, ..] = &path.segments[..] else { continue };
            if panels != "panels" || named == own {
                continue;
            }
            seen += 1;
            if *own != SIDE && !held.contains(&named.as_str()) {
                wrong.push(format!("{}:{}: {own} may not know {named}", file.path, path.line));
            }
        }
    }
    assert!(seen > 0, "found no panel that names another: does this test still look at the right place?");
    assert_none(wrong);
}

#[test]
fn the_key_value_machine_knows_only_the_ids_and_bytes_of_raft() {
    let mut wrong = Vec::new();
    for file in files_below("core/sim/src/kv", &[".rs"]) {
        for path in named_paths(&file.text, &module_of(&file, "core/src/"), &[]) {
            let of_raft = path.segments.get(1).is_some_and(|module| module == "raft");
            let may_know = path.segments.get(2).is_some_and(|item| OF_RAFT_FOR_KV.contains(&item.as_str()));
            if of_raft && !may_know {
                wrong.push(format!(
                    "{}:{}: kv may not know {}",
                    file.path,
                    path.line,
                    path.segments.join("::")
                ));
            }
        }
    }
    assert_none(wrong);
}

#[test]
fn components_see_view_models_and_never_the_protocol() {
    let mut wrong = Vec::new();
    let mut panels = 0;
    for file in files_below("web/src", &[".rs"]) {
        let is_panel = file.path.starts_with("web/src/panels/") && file.path.matches('/').count() == 4;
        panels += usize::from(is_panel && file.path.ends_with("/mod.rs"));
        if !file.text.contains("\n#[component]\n") {
            if is_panel && file.path.ends_with("/mod.rs") {
                wrong.push(format!("{}: a panel has a component", file.path));
            }
            continue;
        }
        for path in named_paths(&file.text, &module_of(&file, "web/src/"), &["mini_raft_core"]) {
            let of_core = path.segments[0] == "mini_raft_core";
            let module = path.segments.get(1).map_or("*", String::as_str);
            if of_core && ["raft", "sim", "*"].contains(&module) {
                let (line, named) = (path.line, path.segments.join("::"));
                wrong.push(format!("{}:{line}: a component may not know {named}", file.path));
            }
        }
    }
    assert!(panels > 0, "found no panel: does this test still look at the right place?");
    assert_none(wrong);
}

#[test]
fn the_page_has_scripts_only_for_what_the_wasm_cannot_do() {
    let scripts = files_below("web", &[".js", ".mjs"]);
    assert!(!scripts.is_empty(), "found no script: does this test still look at the right place?");
    let mut wrong = Vec::new();
    for file in scripts {
        let lines_max = SCRIPTS.iter().find(|(path, _)| *path == file.path).map_or(0, |(_, lines)| *lines);
        if file.text.lines().count() > lines_max {
            wrong.push(format!("{}: more than {lines_max} lines; write it in web/src/browser", file.path));
        }
    }
    for file in files_below("web/src", &[".rs"]) {
        if file.text.contains("inline_js") {
            wrong.push(format!("{}: a script within Rust is still a script", file.path));
        }
    }
    assert_none(wrong);
}

#[test]
fn the_page_and_the_server_do_not_know_each_other_and_the_core_knows_neither() {
    let mut wrong = Vec::new();
    for (package, strangers) in [
        ("core", &["mini-raft-web", "mini-raft-server"][..]),
        ("web", &["mini-raft-server"]),
        ("server", &["mini-raft-web"]),
    ] {
        for file in files_below(package, &["Cargo.toml"]) {
            for (number, line) in file.text.lines().enumerate() {
                for stranger in strangers.iter().filter(|stranger| line.starts_with(**stranger)) {
                    wrong.push(format!(
                        "{}:{}: {package} may not depend on {stranger}",
                        file.path,
                        number + 1
                    ));
                }
            }
        }
    }
    assert_none(wrong);
}

#[test]
fn the_core_depends_on_nothing_that_does_io() {
    let manifest = read("core/Cargo.toml");
    let dependencies: Vec<&str> = manifest
        .lines()
        .skip_while(|line| *line != "[dependencies]")
        .skip(1)
        .take_while(|line| !line.starts_with('['))
        .filter_map(|line| line.split(['.', ' ', '=']).next())
        .filter(|name| !name.is_empty() && !name.starts_with('#'))
        .collect();
    let known = ["serde", "serde_json", "thiserror", "data-encoding", "postcard", "crc32fast"];
    let unknown: Vec<_> = dependencies.iter().filter(|name| !known.contains(name)).collect();
    assert!(
        !dependencies.is_empty(),
        "found no dependencies: does this test still read the manifest rightly?"
    );
    assert!(unknown.is_empty(), "core/Cargo.toml: these may do I/O, or make wasm larger: {unknown:?}");
}

#[test]
fn no_two_types_share_a_name() {
    let mut places: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for file in ["core/src", "server/src", "web/src"].iter().flat_map(|src| files_below(src, &[".rs"])) {
        if file.path.contains("/tests/") || file.path.ends_with("/tests.rs") {
            continue;
        }
        let mut is_former_name = false;
        for line in file.text.lines() {
            is_former_name |= line.starts_with("#[deprecated");
            let Some(name) = defined_type(line) else { continue };
            let is_excepted =
                ONE_IN_EACH_MODULE.iter().any(|(folder, one)| file.path.starts_with(folder) && name == *one);
            if !std::mem::take(&mut is_former_name) && !is_excepted {
                places.entry(name.to_string()).or_default().push(file.path.clone());
            }
        }
    }
    assert!(places.contains_key("Node"), "found no `Node`: does this test still look at the right place?");
    places.retain(|_, files| files.len() > 1);
    assert_none(
        places.iter().map(|(name, files)| format!("{name} is a type in {}", files.join(", "))).collect(),
    );
}

/// Returns the name of the type that a line defines at the top level of its file. Indented types do not count: they are
/// local to a function or to a small module, such as the tests.
fn defined_type(line: &str) -> Option<&str> {
    let item = match line.strip_prefix("pub") {
        Some(rest) if rest.starts_with('(') => rest.split_once(") ")?.1,
        Some(rest) => rest.trim_start(),
        None => line,
    };
    let rest =
        ["struct ", "enum ", "trait ", "type "].iter().find_map(|keyword| item.strip_prefix(keyword))?;
    rest.split(|letter: char| !letter.is_alphanumeric()).next()
}

/// Returns the module path of a file below its crate's `src`: `core/raft/src/log.rs` is `["raft", "log"]`.
fn module_of<'a>(file: &'a SourceFile, src: &str) -> Vec<&'a str> {
    let path = file.path.strip_prefix(src).expect("the file is below src");
    let path = path.strip_suffix(".rs").expect("it is a Rust file");
    let path = path.strip_suffix("/mod").unwrap_or(path);
    if path == "lib" || path == "main" { Vec::new() } else { path.split('/').collect() }
}

fn assert_none(wrong: Vec<String>) {
    assert!(wrong.is_empty(), "against the architecture:\n  {}", wrong.join("\n  "));
}
