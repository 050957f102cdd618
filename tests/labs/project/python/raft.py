"""Raft, after figure 2 of "In Search of an Understandable Consensus Algorithm" (Ongaro and Ousterhout, 2014)."""
from __future__ import annotations

import random

import runtime

HEARTBEAT = 0.1
ELECTION_TIMEOUT = (0.3, 0.6)


class Raft:
    def __init__(self, init):
        self.name = init["node_id"]
        self.peers = [name for name in init["node_ids"] if name != self.name]
        self.majority = len(init["node_ids"]) // 2 + 1
        saved = init.get("saved", {})
        self.term = saved.get("term", 0)
        self.voted_for = saved.get("voted_for")
        self.role = "follower"
        self.leader = None
        self.votes = set()
        # from part 2
        self.log = saved.get("log", [])  # [term, command] of the entries behind `base`
        self.base = 0
        self.base_term = 0
        # from part 4
        self.base, self.base_term, self.snapshot = saved.get("snapshot", [0, 0, None])
        self.saved_bytes = 0
        # from part 2
        self.commit = self.base
        self.next = {}
        self.match = {}
        # from part 1
        self.wait_for_leader()

    def persist(self):
        state = {"term": self.term, "voted_for": self.voted_for}
        # from part 2
        state["log"] = self.log
        # from part 4
        state["snapshot"] = [self.base, self.base_term, self.snapshot]
        self.saved_bytes = runtime.save(state)
        # from part 1 to 3
        runtime.save(state)
        # from part 1

    def on_message(self, sender, body):
        if body["term"] > self.term:
            self.term = body["term"]
            self.voted_for = None
            self.role = "follower"
            self.leader = None
            self.persist()
        getattr(self, "on_" + body["type"])(sender, body)

    def on_timer(self, name):
        if name == "election":
            self.wait_for_leader()
            if self.role != "leader":
                self.start_election()
        elif self.role == "leader":
            self.heartbeat()

    # Elections (section 5.2)

    def wait_for_leader(self):
        runtime.set_timer("election", random.uniform(*ELECTION_TIMEOUT))

    def start_election(self):
        self.term += 1
        self.role = "candidate"
        self.leader = None
        self.voted_for = self.name
        self.votes = {self.name}
        self.persist()
        request = {"type": "ask_vote", "term": self.term}
        # from part 2
        request["last"] = [self.term_at(self.last()), self.last()]
        # from part 1
        for peer in self.peers:
            runtime.send(peer, request)

    def on_ask_vote(self, sender, body):
        granted = body["term"] == self.term and self.voted_for in (None, sender)
        # from part 2
        granted = granted and body["last"] >= [self.term_at(self.last()), self.last()]  # section 5.4.1
        # from part 1
        if granted:
            self.voted_for = sender
            self.persist()
            self.wait_for_leader()
        runtime.send(sender, {"type": "vote", "term": self.term, "granted": granted})

    def on_vote(self, sender, body):
        if self.role != "candidate" or body["term"] != self.term or not body["granted"]:
            return
        self.votes.add(sender)
        if len(self.votes) < self.majority:
            return
        self.role = "leader"
        self.leader = self.name
        # from part 2
        self.next = {peer: self.last() + 1 for peer in self.peers}
        self.match = {peer: 0 for peer in self.peers}
        # from part 1
        self.heartbeat()

    def heartbeat(self):
        runtime.set_timer("heartbeat", HEARTBEAT)
        for peer in self.peers:
            # from part 1 to 1
            runtime.send(peer, {"type": "entries", "term": self.term})
            # from part 2
            self.replicate(peer)
            # from part 1

    def accepts_leader(self, sender, body):
        if body["term"] < self.term:
            runtime.send(sender, {"type": "refused", "term": self.term})
            return False
        self.role = "follower"
        self.leader = sender
        self.wait_for_leader()
        return True

    def on_refused(self, sender, body):
        """Its term has done the work."""

    # from part 2
    # The log (section 5.3). Its first index is 1.

    def last(self):
        return self.base + len(self.log)

    def term_at(self, index):
        return self.base_term if index == self.base else self.log[index - self.base - 1][0]

    def command_at(self, index):
        return self.log[index - self.base - 1][1]

    def propose(self, command):
        """A leader without a majority gets the same request again and again, so its log has each only once."""
        if all(command != waiting for _, waiting in self.log[self.commit - self.base:]) or self.term_at(self.last()) < self.term:
            self.log.append([self.term, command])
            self.persist()
            self.heartbeat()

    def replicate(self, peer):
        before = self.next[peer] - 1
        # from part 4
        if before < self.base:
            runtime.send(peer, {"type": "snapshot", "term": self.term, "last": [self.base_term, self.base], "state": self.snapshot})
            return
        # from part 2
        runtime.send(peer, {"type": "entries", "term": self.term, "before": [self.term_at(before), before],
                            "log": self.log[before - self.base:], "commit": self.commit})

    # from part 1
    def on_entries(self, sender, body):
        if not self.accepts_leader(sender, body):
            return
        # from part 2
        term, before = body["before"]
        entries = body["log"]
        end = before + len(entries)
        # from part 4
        if before < self.base:  # the snapshot has these entries
            entries = entries[self.base - before:]
            term, before = self.base_term, self.base
        # from part 2
        if before > self.last() or self.term_at(before) != term:
            runtime.send(sender, {"type": "mismatch", "term": self.term, "next": self.first_doubtful(before)})
            return
        for index, entry in enumerate(entries, before + 1):
            if index > self.last() or self.term_at(index) != entry[0]:  # a late message must not cut off what came after it
                self.log[index - self.base - 1:] = entries[index - before - 1:]
                self.persist()
                break
        self.commit = max(self.commit, min(body["commit"], end))
        runtime.send(sender, {"type": "stored", "term": self.term, "match": end})

    def first_doubtful(self, index):
        """Goes back by a whole term, because one entry for each round trip would take too long."""
        if index > self.last():
            return self.last() + 1
        while index > self.commit + 1 and self.term_at(index - 1) == self.term_at(index):
            index -= 1
        return index

    def on_mismatch(self, sender, body):
        if self.role == "leader" and body["term"] == self.term and self.match[sender] < body["next"] < self.next[sender]:
            self.next[sender] = body["next"]
            self.replicate(sender)

    def on_stored(self, sender, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        self.match[sender] = max(self.match[sender], body["match"])
        self.next[sender] = self.match[sender] + 1
        on_majority = sorted([self.last(), *self.match.values()])[-self.majority]
        if on_majority > self.commit and self.term_at(on_majority) == self.term:  # section 5.4.2
            self.commit = on_majority
    # from part 4

    # Snapshots (section 7)

    def compact(self, index, term, state):
        """`state` is the result of all entries up to that one. The entries behind it stay if they follow that very entry."""
        follows = index <= self.last() and self.term_at(index) == term
        self.log = self.log[index - self.base:] if follows else []
        self.base, self.base_term, self.snapshot = index, term, state
        self.persist()

    def on_snapshot(self, sender, body):
        if not self.accepts_leader(sender, body):
            return
        term, index = body["last"]
        if index > self.commit:
            self.compact(index, term, body["state"])
            self.commit = index
        runtime.send(sender, {"type": "stored", "term": self.term, "match": index})
