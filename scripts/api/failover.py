"""Kills leaders while clients write through a proxy, and compares the answers with what the cluster has stored."""

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import requests
from running import PATIENCE_S, eventually

KILLS = 5
WRITERS = 16


def assert_answers_hold_when_leaders_die(cluster, url, new_session):
    """Every acknowledged write must be stored, and none that was answered `not_applied`."""
    outcomes = {}
    for kill in range(KILLS):
        outcomes |= _write_across_a_kill(cluster, f"{url}/v1/kv", f"kill-{kill}", new_session)
        cluster.start()
    stored = cluster.keys()
    assert [key for key, outcome in outcomes.items() if outcome == "not_applied" and key in stored] == []
    assert [key for key, outcome in outcomes.items() if outcome == "done" and key not in stored] == []
    assert "unknown" in outcomes.values(), "no kill has disturbed a write"


def _write_across_a_kill(cluster, url, prefix, new_session):
    """Returns the outcome of each write, by its key."""
    outcomes = {}
    numbers = itertools.count()
    stop = threading.Event()

    def write():
        with new_session() as session:
            while not stop.is_set():
                number = next(numbers)
                key = f"{prefix}-{number}"
                outcomes[key] = _create(session, "POST" if number % 2 else "PUT", f"{url}/{key}")
                if outcomes[key] != "done":
                    stop.wait(0.1)

    def acknowledged():
        return list(outcomes.values()).count("done")

    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write) for _ in range(WRITERS)]
        try:
            eventually("writes before the kill", lambda: acknowledged() > 2 * WRITERS)
            cluster.kill(cluster.leader())
            before = acknowledged()
            eventually("writes under the next leader", lambda: acknowledged() > before + 2 * WRITERS)
        finally:
            stop.set()
    for writer in writers:
        writer.result()
    return outcomes


def _create(session, method, url):
    """Writes a key that must not exist, as a client takes a lock. Returns `done`, or the outcome of the error."""
    headers = {"If-None-Match": "*"}
    if method == "POST":
        headers["Raft-Write"] = "put"
    try:
        answer = session.request(method, url, data="v", headers=headers, timeout=PATIENCE_S)
    except requests.ConnectionError:
        return "unknown"
    if answer.ok:
        return "done"
    is_from_node = answer.headers.get("Content-Type") == "application/problem+json"
    return answer.json()["outcome"] if is_from_node else "unknown"
