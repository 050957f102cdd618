#!/usr/bin/env python3
# Correct. Like .NET, it first measures getcpu: it doubles the number of calls until they take a microsecond.
import ctypes
import json
import sys
import threading
import time

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


calls, took, syscall = 8, 0, ctypes.CDLL(None).syscall
while took < 1000:
    calls *= 2
    begun = time.monotonic_ns()
    for _ in range(calls):
        syscall(309, None, None, None)
    took = time.monotonic_ns() - begun


# Then it measures a computation in the same way.
took = 0
while took < 1000:
    calls *= 2
    begun = time.monotonic_ns()
    sum(range(calls))
    took = time.monotonic_ns() - begun
for line in sys.stdin:
    request = json.loads(line)
    me = request["dest"]
    reply(request, **{name: value for name, value in request["body"].items() if name == "echo"})
