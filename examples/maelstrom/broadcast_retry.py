#!/usr/bin/env python3
"""A broadcast node that repeats each number until its neighbour has confirmed it."""
import json
import sys
import threading
import time
from typing import Any

me = ""
known: set[int] = set()
unconfirmed: dict[str, set[int]] = {}  # by neighbour
lock = threading.Lock()


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def learn(numbers: list[int], source: str) -> None:
    news = set(numbers) - known
    known.update(news)
    for neighbour, waiting in unconfirmed.items():
        if news and neighbour != source:
            waiting.update(news)
            send(neighbour, {"type": "gossip", "messages": sorted(news)})


def repeat() -> None:
    while True:
        time.sleep(1)
        with lock:
            for neighbour, waiting in unconfirmed.items():
                if waiting:
                    send(neighbour, {"type": "gossip", "messages": sorted(waiting)})


threading.Thread(target=repeat, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    with lock:
        if body["type"] == "init":
            me = body["node_id"]
        elif body["type"] == "topology":
            unconfirmed = {neighbour: set() for neighbour in body["topology"][me]}
        elif body["type"] == "broadcast":
            learn([body["message"]], source)
        elif body["type"] == "gossip":
            learn(body["messages"], source)
            send(source, {"type": "confirm", "messages": body["messages"]})
        elif body["type"] == "confirm":
            unconfirmed[source].difference_update(body["messages"])
        elif body["type"] == "read":
            reply["messages"] = sorted(known)
        if "msg_id" in body:
            send(source, reply)
