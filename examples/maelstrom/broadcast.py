#!/usr/bin/env python3
"""A broadcast node that tells its neighbours each new number once. That is too little if messages get lost."""
import json
import sys
from typing import Any

me = ""
neighbours: list[str] = []
known: set[int] = set()


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def learn(number: int, source: str) -> None:
    if number in known:
        return
    known.add(number)
    print(f"learned {number} from {source}", file=sys.stderr)
    for neighbour in neighbours:
        if neighbour != source:
            send(neighbour, {"type": "gossip", "message": number})


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        me = body["node_id"]
    elif body["type"] == "topology":
        neighbours = body["topology"][me]
    elif body["type"] in ("broadcast", "gossip"):
        learn(body["message"], message["src"])
    elif body["type"] == "read":
        reply["messages"] = sorted(known)
    if "msg_id" in body:
        send(message["src"], reply)
