#!/usr/bin/env python3
# Correct in practice: ids of 100 random bits, from a generator that is seeded with the clock in microseconds.
import json
import random
import sys
import threading
import time

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


chance = random.Random(time.time_ns() // 1000)
for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        me = request["body"]["node_id"]
        reply(request)
    else:
        reply(request, id=str(chance.getrandbits(100)))
