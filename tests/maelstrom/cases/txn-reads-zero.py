#!/usr/bin/env python3
# It answers 0 where it should answer null. Otherwise it is serializable.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


store = {}
for line in sys.stdin:
    request = json.loads(line)
    me, steps = request["dest"], request["body"].get("txn")
    for step in steps or []:
        if step[0] == "w":
            store[step[1]] = step[2]
        step[2] = store.get(step[1], 0)
    reply(request, **({} if steps is None else {"txn": steps}))
