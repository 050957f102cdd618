"""A node: it gives requests to Raft, and applies what Raft has committed."""
# from part 4
import json

# from part 2
import runtime
# from part 5
import shards
# from part 3
import store
# from part 1
from raft import Raft


class Node:
    def __init__(self, init):
        self.raft = Raft(init)
        # from part 2
        self.applied = 0
        # from part 3
        self.state = store.new_store()
        # from part 4
        self.max_disk_bytes = init.get("max_disk_bytes", 1_000_000)
        # from part 5
        self.groups = init.get("groups")
        if self.groups:
            self.state = shards.new_state(init["group"], init["owners"])
            runtime.set_timer("poll", 0.1)
        # from part 4
        self.apply_committed()
        # from part 1

    def on_message(self, sender, body):
        # from part 1 to 1
        self.raft.on_message(sender, body)
        # from part 2
        if sender in self.raft.peers:
            self.raft.on_message(sender, body)
            self.apply_committed()
        # from part 5
        elif body["type"] in ("config_ok", "install", "installed"):
            self.on_move(body)
        # from part 2
        else:
            self.on_request(sender, body)
        # from part 1

    def on_timer(self, name):
        # from part 5
        if name == "poll":
            self.poll()
            return
        # from part 1
        self.raft.on_timer(name)

    def status(self, request):
        answer = {"term": self.raft.term, "leader": self.raft.leader}
        # from part 2
        if "from" in request:
            indexes = range(request["from"], self.raft.commit + 1)
            answer["committed"] = [self.raft.command_at(index)["value"] for index in indexes]
        # from part 1
        return answer
    # from part 2

    def on_request(self, client, body):
        if self.raft.role == "leader":
            self.raft.propose({"client": client, **body})
        else:
            runtime.send(client, {"type": "error", "code": 11, "leader": self.raft.leader, "in_reply_to": body["msg_id"]})

    def apply_committed(self):
        # from part 4
        if self.applied < self.raft.base:
            self.state = json.loads(self.raft.snapshot)
            self.applied = self.raft.base
        # from part 2
        while self.applied < self.raft.commit:
            self.applied += 1
            command = self.raft.command_at(self.applied)
            answer = self.apply(command)
            if answer is not None and self.raft.role == "leader":
                runtime.send(command["client"], {**answer, "in_reply_to": command["msg_id"]})
        # from part 4
        # The other half of the disk is for entries that are not committed yet.
        if self.raft.saved_bytes > self.max_disk_bytes // 2 and self.applied > self.raft.base:
            self.raft.compact(self.applied, self.raft.term_at(self.applied), json.dumps(self.state, separators=(",", ":")))
        # from part 2

    def apply(self, command):
        """Returns the answer for the client, if there is one."""
        # from part 5
        changes = {"config_ok": shards.reconfigure, "install": shards.install, "installed": shards.forget}
        if command["type"] in changes:
            changes[command["type"]](self.state, command)
            return None
        if self.groups:
            return shards.serve(self.state, command)
        # from part 3
        if command["type"] != "propose":
            return store.apply_once(self.state, command)
        # from part 2
        return {"type": "propose_ok", "index": self.applied}
    # from part 5

    def poll(self):
        runtime.set_timer("poll", 0.1)
        if self.raft.role != "leader":
            return
        if not shards.missing(self.state):
            runtime.send("controller", {"type": "config", "number": self.state["number"] + 1})
        for install in self.state["leaving"].values():
            self.tell_group(install["to"], install)

    def on_move(self, body):
        if self.raft.role != "leader":
            return
        if body["type"] == "config_ok":
            news = body["number"] == self.state["number"] + 1
        elif body["type"] == "installed":
            news = body["move"] in self.state["leaving"]
        else:
            news = shards.awaits(self.state, body)
            if shards.has_installed(self.state, body):
                self.tell_group(body["from"], {"type": "installed", "move": body["move"]})
        if news:
            self.raft.propose(body)

    def tell_group(self, group, body):
        for node in self.groups[group]:
            runtime.send(node, body)
