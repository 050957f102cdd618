#!/usr/bin/env python3
# Sends lww-kv a cas with create_if_not_exists for a new key, and logs the answer.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        me = body["node_id"]
        reply(request)
        send("lww-kv", type="cas", msg_id=1, key="k", to=1, create_if_not_exists=True, **{"from": 0})
    elif request["src"] == "lww-kv":
        print("lww-kv says", body["type"], body.get("code"), file=sys.stderr, flush=True)
    else:
        reply(request, echo=body["echo"])
