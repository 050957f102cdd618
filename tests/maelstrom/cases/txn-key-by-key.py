#!/usr/bin/env python3
# Read committed, totally available: only last values leave a transaction, one message for each key; the greater Lamport time
# wins.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


peers, store, clock, unsent = [], {}, 0, {}
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        me = body["node_id"]
        peers = [name for name in body["node_ids"] if name != me]
        reply(request)
    elif body["type"] == "txn":
        clock += 1
        written, steps = {}, []
        for function, key, value in body["txn"]:
            if function == "w":
                written[key] = value
            else:
                value = written.get(key, store.get(key, (0, "", None))[2])
            steps.append([function, key, value])
        for key, value in written.items():
            store[key] = (clock, me, value)
            for peer in peers:
                send(peer, type="set", key=key, version=store[key])
        reply(request, txn=steps)
    elif body["type"] == "set":
        version = tuple(body["version"])
        clock = max(clock, version[0])
        store[body["key"]] = max(version, store.get(body["key"], (0, "", None)), key=lambda it: it[:2])
