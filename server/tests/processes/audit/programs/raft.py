"""A small Raft with short timers that speaks Maelstrom's protocol. Its argument names a bug to switch on."""

from __future__ import annotations

import json
import queue
import random
import sys
import threading
import time
from typing import Any

Json = dict[str, Any]

ELECTION_TIMEOUT_S = 0.15
HEARTBEAT_S = 0.02


class Server:
    def __init__(self, name: str, names: list[str], bug: str) -> None:
        self.name, self.bug = name, bug
        self.peers = [other for other in names if other != name]
        self.majority = len(names) // 2 + 1
        self.term, self.commit, self.last_id = 0, 0, 0
        self.voted_for: str | None = None
        self.leader: str | None = None
        # Index 0 is not an entry.
        self.log: list[Json] = [{"term": 0}]
        self.store: dict[int, int] = {}
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.requests: dict[int, Json] = {}
        self.restart_timer()

    def restart_timer(self) -> None:
        self.deadline = time.monotonic() + ELECTION_TIMEOUT_S * (1 + random.random())

    def send(self, dest: str, body: Json, src: str | None = None) -> None:
        print(json.dumps({"src": src or self.name, "dest": dest, "body": body}), flush=True)

    def ask(self, peer: str, **body: Any) -> None:
        self.last_id += 1
        self.requests[self.last_id] = {**body, "term": self.term, "msg_id": self.last_id}
        self.send(peer, self.requests[self.last_id])

    def on_timeout(self) -> None:
        if self.leader == self.name:
            self.replicate()
            return
        self.term += 1
        self.voted_for, self.leader, self.votes = self.name, None, {self.name}
        self.restart_timer()
        for peer in self.peers:
            self.ask(peer, type="request_vote", last_log_index=len(self.log) - 1, last_log_term=self.log[-1]["term"])

    def replicate(self) -> None:
        self.deadline = time.monotonic() + HEARTBEAT_S
        for peer, index in self.next_index.items():
            previous = {"prev_log_index": index - 1, "prev_log_term": self.log[index - 1]["term"]}
            self.ask(peer, type="append_entries", entries=self.log[index:], leader_commit=self.commit, **previous)

    def on_message(self, src: str, body: Json) -> None:
        if body.get("term", 0) > self.term:
            if self.leader == self.name:
                self.restart_timer()
            self.term, self.voted_for, self.leader, self.votes = body["term"], None, None, set()
        if "in_reply_to" in body:
            request = self.requests[body["in_reply_to"]]
            if request["term"] == self.term:
                self.on_answer(src, request, body)
        elif body["type"] == "request_vote":
            self.answer(src, body, type="request_vote_ok", vote_granted=self.vote(src, body), term=self.term)
        elif body["type"] == "append_entries":
            self.answer(src, body, type="append_entries_ok", success=self.append(src, body), term=self.term)
        elif self.leader == self.name and body["type"] == "read" and self.bug == "reads-locally":
            self.answer(src, body, **self.execute(body))
        elif self.leader == self.name:
            self.log.append({"term": self.term, "op": {**body, "client": src}})
        elif self.leader:
            self.send(self.leader, body, src)
        else:
            self.answer(src, body, type="error", code=11)

    def answer(self, dest: str, request: Json, **body: Any) -> None:
        self.send(dest, {**body, "in_reply_to": request["msg_id"]})

    def vote(self, candidate: str, request: Json) -> bool:
        is_behind = (request["last_log_term"], request["last_log_index"]) < (self.log[-1]["term"], len(self.log) - 1)
        if request["term"] < self.term or self.voted_for not in (None, candidate) or is_behind:
            return False
        self.voted_for = candidate
        self.restart_timer()
        return True

    def append(self, leader: str, request: Json) -> bool:
        if request["term"] < self.term:
            return False
        self.leader, self.votes = leader, set()
        self.restart_timer()
        previous = request["prev_log_index"]
        if previous >= len(self.log) or self.log[previous]["term"] != request["prev_log_term"]:
            return False
        if self.bug == "cuts-log":
            del self.log[previous + 1 :]
        for index, entry in enumerate(request["entries"], previous + 1):
            if index >= len(self.log) or self.log[index]["term"] != entry["term"]:
                self.log[index:] = [entry]
        self.commit_up_to(min(request["leader_commit"], previous + len(request["entries"])))
        return True

    def on_answer(self, peer: str, request: Json, answer: Json) -> None:
        if answer.get("vote_granted") and self.votes:
            self.votes.add(peer)
            if len(self.votes) >= self.majority:
                self.leader, self.votes = self.name, set()
                self.next_index = dict.fromkeys(self.peers, len(self.log))
                self.match_index = dict.fromkeys(self.peers, 0)
                self.replicate()
        elif answer.get("success"):
            self.match_index[peer] = max(self.match_index[peer], request["prev_log_index"] + len(request["entries"]))
            self.next_index[peer] = self.match_index[peer] + 1
            index = sorted(self.match_index.values(), reverse=True)[self.majority - 2]
            if self.log[index]["term"] == self.term:
                self.commit_up_to(index)
        elif request["type"] == "append_entries":
            self.next_index[peer] = max(1, request["prev_log_index"] - 20)

    def commit_up_to(self, index: int) -> None:
        while self.commit < index:
            self.commit += 1
            op = self.log[self.commit]["op"]
            result = self.execute(op)
            if self.leader == self.name and self.log[self.commit]["term"] == self.term:
                self.answer(op["client"], op, **result)

    def execute(self, op: Json) -> Json:
        key = op["key"]
        if op["type"] != "write" and key not in self.store:
            return {"type": "error", "code": 20}
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.store[key]}
        if op["type"] == "cas" and self.store[key] != op["from"]:
            return {"type": "error", "code": 22}
        self.store[key] = op["to" if op["type"] == "cas" else "value"]
        return {"type": op["type"] + "_ok"}


def main() -> None:
    init = json.loads(sys.stdin.readline())
    server = Server(init["body"]["node_id"], init["body"]["node_ids"], "".join(sys.argv[1:]))
    server.answer(init["src"], init["body"], type="init_ok")
    print("I am", server.name, file=sys.stderr, flush=True)
    inbox: queue.SimpleQueue[Json] = queue.SimpleQueue()

    def read() -> None:
        for line in sys.stdin:
            inbox.put(json.loads(line))

    threading.Thread(target=read, daemon=True).start()
    while True:
        try:
            message = inbox.get(timeout=max(0, server.deadline - time.monotonic()))
            server.on_message(message["src"], message["body"])
        except queue.Empty:
            server.on_timeout()


main()
