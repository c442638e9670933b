#!/usr/bin/env python3
"""Measures the memory of one node with large values and with many small keys. It needs Linux.

Usage: scripts/bench-memory.py PROGRAM [large] [small] [keyed]
"""

import http.client
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

CONNECTIONS = 200
PIPELINED = 50


class Node:
    """A cluster of one node with the default settings."""

    def __init__(self, program: str, folder: Path) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port: int = free.getsockname()[1]
        self.folder = folder
        subprocess.run([program, "secret", folder / "secret"], check=True, capture_output=True)
        self.command = [program, "node", "--id", "node-0", "--peers", f"node-0=http://127.0.0.1:{self.port}"]
        self.command += ["--data", str(folder / "data"), "--peer-secret-file", str(folder / "secret")]
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen([*self.command, "--log-filter", "error"])
        while self.process.poll() is None:
            try:
                if json.loads(self.ask("GET", "/v1/status"))["ready"]:
                    return
            except OSError:
                pass
            time.sleep(0.05)
        sys.exit("the node has ended")

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def ask(self, method: str, path: str, body: bytes | None = None) -> bytes:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        connection.request(method, path, body)
        answer = connection.getresponse()
        text = answer.read()
        connection.close()
        if answer.status >= 300:
            raise OSError(f"{method} {path}: {text!r}")
        return text

    def report(self, step: str) -> None:
        """Prints the memory after a pause for snapshots, and its peak since the last report."""
        time.sleep(5)
        proc = Path(f"/proc/{self.process.pid}")
        text = (proc / "status").read_text() + (proc / "io").read_text()
        number = {name: int(value) for name, value in re.findall(r"^(\w+):\s+(\d+)", text, re.MULTILINE)}
        disk = sum(file.stat().st_size for file in self.folder.rglob("*"))
        print(
            f"{step:<40} resident {number['VmRSS'] >> 10:>5}, peak {number['VmHWM'] >> 10:>5},"
            f" on disk {disk >> 20:>5}, written since the start {number['wchar'] >> 20:>6} MiB",
            flush=True,
        )
        (proc / "clear_refs").write_text("5")

    def restart(self) -> None:
        self.stop()
        self.start()
        self.report("after a restart")


def large(node: Node) -> None:
    value = os.urandom(1 << 20)
    for step, count in [("300 values of 1 MiB", 300), ("each overwritten twice", 600)]:
        for number in range(count):
            node.ask("PUT", f"/v1/kv/k{number % 300}", value)
        node.report(step)
    for number in range(300):
        node.ask("DELETE", f"/v1/kv/k{number}")
    node.report("all deleted")
    node.ask("PUT", "/v1/kv/k", b"")
    node.report("after one more write")


def million_keys(node: Node, step: str, header: Callable[[int], bytes]) -> None:
    """Writes keys of 16 bytes with values of 64 bytes, in no order."""
    form = b"PUT /v1/kv/%016x HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: 64\r\n\r\n" + b"v" * 64
    connections = [socket.create_connection(("127.0.0.1", node.port)) for _ in range(CONNECTIONS)]
    keys = (number * 0x9E3779B97F4A7C15 % 2**64 for number in range(1_000_000))
    for _ in range(1_000_000 // CONNECTIONS // PIPELINED):
        for connection in connections:
            group = [next(keys) for _ in range(PIPELINED)]
            connection.sendall(b"".join(form % (key, header(key)) for key in group))
        for connection in connections:
            answers = b""
            while answers.count(b"HTTP/1.1 ") < PIPELINED:
                answers += connection.recv(1 << 16) or sys.exit("the node has closed a connection")
            if answers.count(b"HTTP/1.1 20") < PIPELINED:
                sys.exit(f"a write was refused: {answers[-400:]!r}")
    node.report(step)
    node.restart()


def small(node: Node) -> None:
    million_keys(node, "a million keys of 80 bytes", lambda _: b"")


def keyed(node: Node) -> None:
    million_keys(node, "a million, each with an Idempotency-Key", lambda key: b"Idempotency-Key: %032x\r\n" % key)


def main() -> None:
    parts = {"large": large, "small": small, "keyed": keyed}
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(parts):
        sys.exit(__doc__)
    for name in sys.argv[2:] or parts:
        with tempfile.TemporaryDirectory() as folder:
            node = Node(sys.argv[1], Path(folder))
            try:
                parts[name](node)
            finally:
                node.stop()


if __name__ == "__main__":
    main()
