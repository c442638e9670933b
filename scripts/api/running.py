"""Starts and stops the programs for the tests, on free local ports: a cluster of nodes, and proxies in front of it."""

import json
import os
import signal
import socket
import subprocess
import time
from contextlib import contextmanager

import requests

# Maximum time to wait for a condition. It is long, so that tests pass on a busy machine.
PATIENCE_S = 60

# With these flags, load on a busy machine causes no election.
STEADY = ("--election-timeout-ms", "1000,1500")

# The main configuration file of nginx, which wraps a site's configuration. It does not use system folders.
NGINX = """\
daemon off;
master_process off;
pid {folder}/nginx.pid;
error_log stderr;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}/body;
    proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi;
    uwsgi_temp_path {folder}/uwsgi;
    scgi_temp_path {folder}/scgi;
{site}
}}
"""


class Cluster:
    """A cluster of three processes, started by `mini-raft start`."""

    def __init__(self, program, folder, *flags):
        self._program = program
        self._folder = folder
        self._flags = flags

    def __enter__(self):
        self._run("start", "--nodes", "3", "--base-port", "0", "--", *self._flags)
        return self

    def __exit__(self, *_):
        self._run("stop")

    def _run(self, command, *arguments):
        command_line = [self._program, command, "--dir", self._folder, "--format", "json", *arguments]
        finished = subprocess.run(command_line, check=False, capture_output=True, text=True)
        assert finished.returncode == 0, f"mini-raft {command}: {finished.stderr}"
        return json.loads(finished.stdout)

    def start(self):
        """Starts the nodes that are down."""
        self._run("start", "--", *self._flags)

    def keys(self):
        """Returns all stored keys."""
        return {item["key"] for item in self._run("list")}

    def addresses(self):
        """Returns the address of each node, `127.0.0.1:PORT`, by the node's name."""
        return {node["id"]: node["url"].removeprefix("http://") for node in self._run("status")["nodes"]}

    def leader(self):
        """Returns the URL of the leader."""
        status = self._run("status")
        return next(node["url"] for node in status["nodes"] if node["id"] == status["leader"])

    def follower(self):
        """Returns the URL of a follower."""
        status = self._run("status")
        return next(node["url"] for node in status["nodes"] if node["id"] != status["leader"])

    def _pid(self, url):
        return next(node["pid"] for node in self._run("status")["nodes"] if node["url"] == url)

    def kill(self, url):
        """Kills the node at this URL."""
        os.kill(self._pid(url), signal.SIGKILL)

    @contextmanager
    def suspended(self, url):
        """Suspends the process of the node at this URL."""
        pid = self._pid(url)
        os.kill(pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT)


def free_port():
    """Returns a free local port."""
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        return taken.getsockname()[1]


def eventually(what, probe):
    """Calls `probe` until it returns a true value, and returns that value. Fails after PATIENCE_S seconds."""
    until = time.monotonic() + PATIENCE_S
    while not (answer := probe()):
        assert time.monotonic() < until, f"waited {PATIENCE_S} s in vain: {what}"
        time.sleep(0.05)
    return answer


@contextmanager
def server(command, port, log):
    """Starts a server, waits until it accepts connections on its port, and stops it at the end of the block."""
    with open(log, "w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:

            def answers():
                assert process.poll() is None, f"{command[0]} ended: {log.read_text()}"
                with socket.socket() as connection:
                    return connection.connect_ex(("127.0.0.1", port)) == 0

            eventually(f"{command[0]} listens", answers)
            yield f"http://127.0.0.1:{port}"
        finally:
            process.terminate()


def nginx(program, site, port, folder):
    """Runs nginx with this site, as `server` does."""
    config = folder / "nginx.conf"
    config.write_text(NGINX.format(folder=folder, site=site))
    return server([program, "-p", folder, "-c", config], port, folder / "nginx.log")


def first_change(url, key, write):
    """Watches a key at `url`, calls `write`, and returns the first reported change."""
    with requests.get(f"{url}/v1/watch", params={"prefix": key}, stream=True, timeout=PATIENCE_S) as watch:
        assert watch.status_code == 200, watch.text
        write()
        for line in watch.iter_lines(chunk_size=1, decode_unicode=True):
            if line.startswith("data:"):
                return json.loads(line.removeprefix("data:"))
    raise AssertionError("the watch ended without a change")
