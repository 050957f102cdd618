#!/usr/bin/env python3
# Wrong: a poll never returns the newest message of a log. It also refuses a poll that names an unknown key.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


logs = {}
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        me = body["node_id"]
    if body["type"] == "send":
        logs.setdefault(body["key"], []).append(body["msg"])
        reply(request, offset=len(logs[body["key"]]) - 1)
    elif body["type"] == "poll" and "lenient" not in sys.argv and any(key not in logs for key in body["offsets"]):
        send(request["src"], type="error", in_reply_to=body["msg_id"], code=20, text="no such log")
    elif body["type"] == "poll":
        reply(request, msgs={key: list(enumerate(logs.get(key, [])))[start:-1] for key, start in body["offsets"].items()})
    elif body["type"] == "list_committed_offsets":
        reply(request, offsets={})
    else:
        reply(request)
