#!/usr/bin/env python3
# Wrong: it greets its peers once, at its first request, and gossips only to those who greeted it.
import json
import sys
import threading
import time

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


known, friends, peers, greeted = set(), set(), [], False


def gossip():
    while True:
        time.sleep(0.5)
        for friend in list(friends):
            send(friend, type="gossip", messages=sorted(known))


threading.Thread(target=gossip, daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] in ("broadcast", "read") and not greeted:
        greeted = True
        for peer in peers:
            send(peer, type="hello")
    if body["type"] == "init":
        me = body["node_id"]
        peers = [name for name in body["node_ids"] if name != me]
    elif body["type"] == "hello":
        friends.add(request["src"])
    elif body["type"] == "gossip":
        known.update(body["messages"])
    elif body["type"] == "broadcast":
        known.add(body["message"])
    if "msg_id" in body:
        reply(request, **({"messages": sorted(known)} if body["type"] == "read" else {}))
