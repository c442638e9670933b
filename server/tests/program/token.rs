//! A cluster whose nodes require a token: the command line sends it to them, and shows it to nobody else.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Output;
use std::time::Duration;

use mini_raft_harness::cluster::token_in;
use mini_raft_node::client::{ApiRequest, Authorities, Http};
use serde_json::Value;
use tempfile::TempDir;
use tokio::runtime::Runtime;

use super::script::{mini_raft, stderr, stdout};

const TIMEOUT: Duration = Duration::from_secs(60);

/// A cluster of three nodes in its own directory. Dropping it ends the cluster.
struct Scene(TempDir);

impl Scene {
    fn run(&self, args: &[&str]) -> Output {
        let mut command = mini_raft(args);
        command.current_dir(self.0.path()).output().expect("the program can be run")
    }

    fn done(&self, args: &[&str]) -> String {
        let output = self.run(args);
        assert!(output.status.success(), "{args:?}: {}", stderr(&output));
        stdout(&output)
    }

    fn status(&self) -> Value {
        serde_json::from_str(&self.done(&["status", "--format", "json"])).expect("JSON")
    }

    /// The URL of the first node.
    fn url(&self) -> String {
        self.status()["nodes"][0]["url"].as_str().expect("a URL").to_owned()
    }
}

impl Drop for Scene {
    fn drop(&mut self) {
        self.run(&["stop"]);
    }
}

#[test]
fn a_cluster_remembers_its_token_and_others_are_told_what_to_do() {
    let scene = Scene(tempfile::tempdir().expect("a directory"));
    scene.done(&["secret", "token"]);
    let file = scene.0.path().join("token");
    assert_eq!(fs::metadata(&file).expect("it is there").permissions().mode() & 0o777, 0o600);
    let secret = fs::read_to_string(&file).expect("it is read");
    assert_eq!(scene.run(&["secret", "token"]).status.code(), Some(2));
    assert_eq!(fs::read_to_string(&file).expect("it is read"), secret, "no secret is replaced");

    let flags = ["--", "--client-token-file", "token", "--enable-chaos"];
    scene.done(&[&["start", "--nodes", "3", "--base-port", "0"], &flags[..]].concat());
    scene.done(&["set", "a", "1"]);
    assert_eq!(scene.done(&["get", "a"]), "1");
    scene.done(&["transfer"]);
    scene.done(&["record", "--for", "300ms", "--output", "trace"]);
    let mode = fs::metadata(scene.0.path().join("trace")).expect("it is there").permissions().mode();
    assert_eq!(mode & 0o777, 0o600, "what clients wrote is nobody else's");
    let status = scene.status();
    assert_eq!((&status["healthy"], &status["nodes"][0]["chaos"]), (&true.into(), &true.into()));

    let nodes = status["nodes"].as_array().expect("nodes");
    let follower = nodes.iter().find(|node| node["role"] == "follower").expect("there are two");
    let follower = follower["url"].as_str().expect("a URL").parse().expect("a URL");
    let http = Http::with(Some(token_in(&file).expect("a token")), Authorities::none());
    let asked = async { http.ask(&follower, &ApiRequest::get("/v1/kv/a".to_owned()), TIMEOUT).await };
    let reply = Runtime::new().expect("a runtime").block_on(asked).expect("an answer");
    assert_eq!(reply.status, 200, "most clients do not send a token on to where they are redirected");

    let url = &scene.url();
    let refused = scene.run(&["get", "a", "--url", url]);
    let text = stderr(&refused);
    assert!(refused.status.code() == Some(2) && text.contains("--client-token-file"), "{text}");
    assert_eq!(scene.done(&["get", "a", "--url", url, "--client-token-file", "token"]), "1");
    scene.done(&["secret", "other"]);
    let refused = scene.run(&["get", "a", "--url", url, "--client-token-file", "other"]);
    assert!(stderr(&refused).contains("does not accept the token"), "{}", stderr(&refused));

    let manifest = fs::read_to_string(scene.0.path().join(".mini-raft/cluster.json")).expect("it is read");
    assert!(manifest.contains("--client-token-file=") && !manifest.contains("--enable-chaos"), "{manifest}");
    assert!(!manifest.contains(secret.trim()), "{manifest}");

    let refused = scene.run(&["start", "--client-token-file", "other"]);
    assert!(stderr(&refused).contains("`mini-raft stop --dir "), "{}", stderr(&refused));
    assert_eq!(scene.done(&["get", "a"]), "1", "the running nodes keep their token, and commands find it");
    scene.done(&["stop"]);
    scene.done(&["start", "--", "--heartbeat-ms", "50"]);
    let url = scene.url();
    assert!(
        !scene.run(&["get", "a", "--url", &url]).status.success(),
        "other flags open the cluster to nobody"
    );
    assert_eq!(scene.done(&["get", "a"]), "1");
    scene.done(&["stop"]);

    let kept = || fs::read_to_string(scene.0.path().join(".mini-raft/cluster.json")).expect("it is read");
    let before = kept();
    let both = scene.run(&["start", "--no-client-token", "--", "--client-token-file", "other"]);
    assert!(stderr(&both).contains("contradict each other"), "{}", stderr(&both));
    assert_eq!(kept(), before, "a refused command changes nothing");
    scene.done(&["start", "--no-client-token"]);
    let url = scene.url();
    assert_eq!(scene.done(&["get", "a", "--url", &url]), "1", "nobody needs a token any more");
    scene.done(&["stop"]);

    let config = scene.0.path().join("nodes.toml");
    fs::write(config, "client_token_file = 'other'").expect("it is written");
    scene.done(&["start", "--", "--config", "nodes.toml"]);
    assert_eq!(scene.done(&["get", "a"]), "1", "the file with the settings names the token");
    scene.done(&["stop"]);
    let stopped = scene.run(&["members", "--add", "node-1"]);
    assert!(stopped.status.code() == Some(3) && stderr(&stopped).contains("`mini-raft start`"));
}
