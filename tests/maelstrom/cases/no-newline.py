#!/usr/bin/env python3
# Wrong: no newline after a message.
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
    r = json.loads(line)
    body = {"type": r["body"]["type"] + "_ok", "in_reply_to": r["body"]["msg_id"]}
    sys.stdout.write(json.dumps({"src": r["dest"], "dest": r["src"], "body": body}))
    sys.stdout.flush()
