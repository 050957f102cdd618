#!/usr/bin/env python3
"""Solves each workload with one value for each key in a service: solver.py WORKLOAD [SERVICE] [BUG].

Another service than lin-kv makes it wrong, and so does the service "own", which each node has for itself.
"""
import json
import random
import sys

workload, service, bug = (sys.argv[1:] + ["", ""])[:3]
service = service or "lin-kv"
me, last_id, waiting, own, counter = "", 0, {}, {}, 0


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def call(dest, **body):
    global last_id
    last_id += 1
    send(dest, {**body, "msg_id": last_id})
    return (yield last_id)


def get(key, default):
    if service == "own":
        return own.get(key, default)
    return (yield from call(service, type="read", key=key)).get("value", default)


def change(key, default, how):
    """`how` returns the new value and a result."""
    while True:
        old = yield from get(key, default)
        new, result = how(json.loads(json.dumps(old)))
        if service == "own":
            own[key] = new
            return result
        reply = yield from call(service, type="cas", key=key, to=new, create_if_not_exists=True, **{"from": old})
        if reply.get("code") == 20:  # lww-kv creates no key by a cas
            reply = yield from call(service, type="write", key=key, value=new)
        if reply["type"] != "error":
            return result


def transact(steps, state):
    done = []
    for f, key, value in steps:
        if f == "append":
            state[str(key)] = state.get(str(key), []) + [value]
        elif f == "w":
            state[str(key)] = value
        done.append([f, key, state.get(str(key)) if f == "r" else value])
    return state, done


def log_answer(kind, body):
    if kind == "send":
        return {"offset": (yield from change("log " + body["key"], [], lambda log: (log + [body["msg"]], len(log))))}
    if kind == "poll":
        msgs = {}
        for key, first in body["offsets"].items():
            log = yield from get("log " + key, [])
            msgs[key] = list(enumerate(log[:-1] if bug == "hides-the-last" else log))[first:first + 5]
        return {"msgs": msgs}
    if kind == "commit_offsets":
        own.update(body["offsets"])
        return {}
    return {"offsets": {key: own[key] for key in body["keys"] if key in own}}


def answer(kind, body):
    global counter
    if bug.isdigit() and random.random() < 0.3:
        return {"type": "error", "code": int(bug)}
    if kind == "echo":
        return {"echo": body["echo"] + ("!" if bug else "")}
    if kind == "generate":
        counter += 1
        if service == "lin-tso":
            return {"id": 2**64 + (yield from call(service, type="ts"))["ts"]}  # too long for a double
        return {"id": counter if bug == "counts" else [me, counter]}
    if workload == "kafka":
        return (yield from log_answer(kind, body))
    if kind == "txn":
        if service == "own":
            return {"txn": transact(body["txn"], own)[1]}
        return {"txn": (yield from change("all", {}, lambda state: transact(body["txn"], state)))}
    if workload == "lin-kv":
        reply = yield from call(service, **{name: value for name, value in body.items() if name != "msg_id"})
        return {name: value for name, value in reply.items() if name != "in_reply_to"}
    empty = 0 if workload.endswith("counter") else []
    if kind == "read" and bug == me + "-forgets":
        return {"value": empty}
    if kind == "read":
        return {"messages" if workload == "broadcast" else "value": (yield from get("all", empty))}
    more = body["delta"] if "delta" in body else [body.get("message", body.get("element"))]
    yield from change("all", empty, lambda value: (value + more, None))
    return {}


def serve(source, body):
    global me
    kind, reply = body["type"], {}
    if kind == "init":
        me = body["node_id"]
        own.update(body.get("saved", {}))
    elif kind == "topology":
        print(me, *body["topology"][me], file=sys.stderr)
    else:
        reply = yield from answer(kind, body)
    if bug == "saves":
        send("disk", {"type": "save", "value": own})
    send(source, {"type": kind + "_ok", **reply, "in_reply_to": body["msg_id"]})


for line in sys.stdin:
    message = json.loads(line)
    reply_to = message["body"].get("in_reply_to")
    task = serve(message["src"], message["body"]) if reply_to is None else waiting.pop(reply_to, None)
    try:
        if task:
            waiting[task.send(None if reply_to is None else message["body"])] = task
    except StopIteration:
        pass
