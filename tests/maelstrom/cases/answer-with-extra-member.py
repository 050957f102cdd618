#!/usr/bin/env python3
# Wrong: broadcast_ok still has the member message of the request.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


known = []
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        me = body["node_id"]
    if body["type"] == "broadcast":
        known.append(body["message"])
        reply(request, message=body["message"])
    elif body["type"] == "read":
        reply(request, messages=known)
    else:
        reply(request)
