"""Tests the example configuration of nginx in front of a cluster, with TLS, a password and the nodes' client token."""

import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import requests
import running
from failover import assert_answers_hold_when_leaders_die
from running import STEADY, Cluster, free_port

EXAMPLE = Path(__file__).parents[2] / "docs/deploy/nginx.conf"


def site(text, changes):
    """Returns the example configuration with these replacements. Each pattern must match."""
    for pattern, replacement in changes.items():
        text, count = re.subn(pattern, lambda _, new=replacement: new, text)
        assert count, f"nginx.conf has no {pattern}"
    return text


@pytest.fixture
def proxy(installed, program, tmp_path):
    """Starts a cluster and nginx, and provides the cluster and the URL of nginx.

    The only user is ann, with the password secret.
    """
    openssl, nginx = installed("openssl"), installed("nginx")

    def run(*command):
        return subprocess.run(command, check=True, capture_output=True, text=True, cwd=tmp_path).stdout

    # The certificate is self-signed, and cannot sign others.
    extensions = ["-addext", "subjectAltName=DNS:localhost", "-addext", "basicConstraints=critical,CA:FALSE"]
    files = ["-keyout", "key", "-out", "certificate"]
    run(openssl, "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost", *files, *extensions)
    (tmp_path / "users").write_text("ann:" + run(openssl, "passwd", "-apr1", "secret"))
    (tmp_path / "login").write_text("ann:secret\n")
    run(program, "secret", "token")
    flags = ["--client-token-file", tmp_path / "token", "--public-names", "https://raft.example.com"]
    with Cluster(program, tmp_path / "nodes", *flags, *STEADY) as cluster:
        port = free_port()
        changes = {
            r"server 10\.0\.0\.1:8000 max_fails=0;": "".join(
                f"server {address} max_fails=0;" for address in cluster.addresses().values()
            ),
            r"server 10\.0\.0\.\d:8000 max_fails=0;": "",
            r"listen 443 ssl;": f"listen 127.0.0.1:{port} ssl;",
            r"/etc/nginx/tls/raft.example.com.crt": f"{tmp_path}/certificate",
            r"/etc/nginx/tls/raft.example.com.key": f"{tmp_path}/key",
            r"proxy_read_timeout 12s;": "proxy_read_timeout 2s;",
            r"#auth_basic ": "auth_basic ",
            r"#auth_basic_user_file [^;]*;": f"auth_basic_user_file {tmp_path}/users;",
            r"#proxy_set_header Authorization [^;]*;": "proxy_set_header Authorization "
            f'"Bearer {(tmp_path / "token").read_text().strip()}";',
        }
        with running.nginx(nginx, site(EXAMPLE.read_text(), changes), port, tmp_path):
            yield cluster, f"https://localhost:{port}"


def test_commands_reach_a_cluster_behind_nginx_with_tls_and_a_password(program, proxy, tmp_path):
    _, url = proxy

    def command(*arguments):
        command_line = [program, *arguments, "--url", url, "--ca-file", "certificate"]
        return subprocess.run(command_line, check=False, capture_output=True, text=True, cwd=tmp_path)

    login = ["--proxy-login-file", "login"]
    for turn in range(3):
        written = command("set", "turn", str(turn), *login)
        assert written.returncode == 0, written.stderr
        assert command("get", "turn", *login).stdout == str(turn)
    assert "healthy" in command("status", *login).stdout
    refused = command("get", "turn")
    assert refused.returncode != 0
    assert "--proxy-login-file" in refused.stderr


@pytest.fixture
def session(tmp_path):
    return session_of_ann(tmp_path)


def session_of_ann(tmp_path):
    session = requests.Session()
    # Otherwise, the variable REQUESTS_CA_BUNDLE would take precedence over the certificate here.
    session.trust_env = False
    session.auth, session.verify = ("ann", "secret"), str(tmp_path / "certificate")
    return session


def write_and_read(session, url, turns):
    for turn in range(turns):
        written = session.put(f"{url}/v1/kv/turn", data=str(turn), timeout=running.PATIENCE_S)
        assert written.ok, written.text
        read = session.get(f"{url}/v1/kv/turn", timeout=running.PATIENCE_S)
        assert (read.status_code, read.text) == (200, str(turn))


def test_no_request_fails_behind_nginx_while_a_node_is_down(proxy, session):
    cluster, url = proxy
    cluster.kill(cluster.follower())
    write_and_read(session, url, turns=12)


def test_no_request_fails_behind_nginx_while_a_node_is_suspended(proxy, session):
    cluster, url = proxy
    with cluster.suspended(cluster.follower()):
        write_and_read(session, url, turns=3)


def test_nginx_waits_longer_for_the_snapshot_of_a_named_node(proxy, session):
    cluster, url = proxy
    follower = cluster.follower()
    name = next(name for name, address in cluster.addresses().items() if follower.endswith(address))
    with ThreadPoolExecutor() as pool, cluster.suspended(follower):
        answer = pool.submit(session.post, f"{url}/v1/cluster/{name}/snapshot", timeout=running.PATIENCE_S)
        # Here, nginx gives up other requests after 2 seconds.
        time.sleep(3)
    assert answer.result().ok, answer.result().text


def test_no_denied_write_is_stored_behind_nginx_when_leaders_die(proxy, tmp_path):
    cluster, url = proxy
    assert_answers_hold_when_leaders_die(cluster, url, lambda: session_of_ann(tmp_path))
