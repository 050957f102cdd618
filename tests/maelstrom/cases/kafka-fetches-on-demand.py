#!/usr/bin/env python3
# Correct: n0 owns the logs. Another node answers a poll from its copy, and then asks n0 for news.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


logs, committed = {}, {}
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        me = body["node_id"]
        reply(request)
    elif body["type"] == "send" and me != "n0":
        send("n0", type="forward", request=request)
    elif body["type"] in ("send", "forward"):
        request = body.get("request", request)
        log = logs.setdefault(request["body"]["key"], [])
        log.append(request["body"]["msg"])
        reply(request, offset=len(log) - 1)
    elif body["type"] == "poll":
        reply(request, msgs={key: list(enumerate(logs.get(key, [])))[start:] for key, start in body["offsets"].items()})
        if me != "n0":
            send("n0", type="fetch", keys=list(body["offsets"]))
    elif body["type"] == "fetch":
        send(request["src"], type="copy", logs={key: logs.get(key, []) for key in body["keys"]})
    elif body["type"] == "copy":
        for key, log in body["logs"].items():
            logs[key] = max(log, logs.get(key, []), key=len)
    elif body["type"] == "commit_offsets":
        committed.update(body["offsets"])
        reply(request)
    elif body["type"] == "list_committed_offsets":
        reply(request, offsets={key: committed[key] for key in body["keys"] if key in committed})
