#!/usr/bin/env python3
# Wrong: it takes each read of stdin for exactly one message.
import json
import os
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


while data := os.read(0, 65536):
    request = json.loads(data)
    if request["body"]["type"] == "init":
        me = request["body"]["node_id"]
        reply(request)
    else:
        reply(request, echo=request["body"]["echo"])
