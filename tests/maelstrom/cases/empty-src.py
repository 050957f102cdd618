#!/usr/bin/env python3
# Wrong: it never learns its name, so src is empty.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


me = ""
for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        reply(request)
    else:
        reply(request, echo=request["body"]["echo"])
