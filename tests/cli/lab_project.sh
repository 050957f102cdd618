#!/bin/sh
# The course project: a part begins with the program of the part before, and programs that only pretend are caught.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace
solution=$FAULTLINE_SOURCE_DIR/tests/labs/project/solution.sh
module=$(dirname "$SIMULATE")/../lib/faultline/lab_project.so

exits 0 "$SIMULATE" lab start project-election mine
mkdir mine/notes
echo 'a note' >mine/notes/todo
echo '# my own line' >>mine/node.py
exits 2 "$SIMULATE" lab start project-log mine/next --from mine
says err 'lies within'
exits 2 "$SIMULATE" lab start rumours --from mine
says err 'continues no other lab'
exits 2 "$SIMULATE" lab start project-log --from nowhere
(cd mine && exits 0 "$SIMULATE" lab start project-log)
same_bytes mine/node.py project-log/node.py
same_bytes mine/notes/todo project-log/notes/todo
[ ! -e project-log/4-restarts.json ] || fail "a scenario of part 1 has come along"
says project-log/lesson.md 'part 2'
cp -R mine copy
exits 2 "$SIMULATE" lab start project-log other
says err 'copy and mine have that lab'

# violates CLAIM SCENARIO: the program in the current folder does so with seed 1.
violates() {
  python3 build.py
  exits 1 "$SIMULATE" run "$2" --load "$module" --allow build/node
  says out "violation of [a-z0-9-]*[.]$1"
}

# Each node calls the first one that it has heard the leader, and nobody votes.
cd mine
cat >node.py <<'END'
import runtime
class Node:
    def __init__(self, init):
        self.peers = init["node_ids"]
        self.on_timer("hello")
    def on_timer(self, name):
        runtime.send(self.peers[0], {"type": "hello"})
        runtime.set_timer(name, 0.1)
    def on_message(self, sender, body):
        pass
    def status(self, request):
        return {"term": 1, "leader": self.peers[0]}
END
violates elected-by-majority 1-calm.json
sed -i 's/"term": 1/"term": "one"/' node.py
violates speaks-the-protocol 1-calm.json

# A deadlock before the first message. Only the monitor's own timer can find it.
cat >node.py <<'END'
import threading
class Node:
    def __init__(self, init):
        self.lock = threading.Lock()
        threading.Timer(0.3, self.campaign).start()
    def campaign(self):
        with self.lock:
            self.status({})
    def status(self, request):
        with self.lock:
            return {"term": 0, "leader": None}
END
violates no-deadlock 1-calm.json
sed -i 's/self.status({})/self.misspelt()/' node.py
violates keeps-running 1-calm.json
says out AttributeError

# The first answer of each node comes last, as from a thread that was held up. It is not the node's present state.
sh "$solution" python 1 .
cat >>node.py <<'END'
import runtime, threading
send = runtime.send
def send_first_answer_late(to, body):
    if to == "monitor" and body["in_reply_to"] == 1:
        threading.Timer(0.9, send, (to, {**body, "term": 0, "leader": None})).start()
    else:
        send(to, body)
runtime.send = send_first_answer_late
END
python3 build.py
exits 0 "$SIMULATE" run 1-calm.json --load "$module" --allow build/node
exits 2 "$SIMULATE" run 1-calm.json --load "$module" --allow build/node --set systems.0.config.status_within=0s
says err 'needs "status_within"'
violates keeps-leader "$FAULTLINE_SOURCE_DIR/labs/project-election/editions/1/1-calm.json"

cd ../project-log
sh "$solution" python 2 .
sed -i 's/\["value"\] for index/["value"] + "!" for index/' node.py
violates logs-agree 1-calm.json
says out 'no client has proposed'

# The election is only for the monitor, and one node keeps all data.
cd ..
exits 0 "$SIMULATE" lab start project-store --language python
cd project-store
sh "$solution" python 3 .
cat >>node.py <<'END'
class Node(Node):
    def on_request(self, client, body):
        answer = {"type": "error", "code": 11, "leader": "n1"}
        if self.raft.name == "n1":
            answer = self.apply({"client": client, **body}) or answer
        runtime.send(client, {**answer, "in_reply_to": body["msg_id"]})
END
violates answers-in-time 3-one-away.json

# Group g2 passes all requests to g1, so no shard ever moves.
cd ..
exits 0 "$SIMULATE" lab start project-shards --language python
cd project-shards
sh "$solution" python 4 .
cat >>node.py <<'END'
class Node(Node):
    def __init__(self, init):
        super().__init__(init)
        self.relays = init["groups"]["g1"] if init["group"] != "g1" else []
    def on_request(self, client, body):
        for node in self.relays:
            runtime.send(node, {**body, "client": client})
        if not self.relays and (self.raft.role == "leader" or "client" not in body):
            super().on_request(client, body)
END
violates answers-in-time 2-moves.json
