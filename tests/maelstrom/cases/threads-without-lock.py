#!/usr/bin/env python3
# Wrong: a thread for each request, and no lock. It logs between reading and raising the counter.
import json
import sys
import threading

me, out = None, threading.Lock()


def send(dest, **body):
    with out:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


count = 0


def generate(request):
    global count
    mine = count
    print("gives out", mine, file=sys.stderr, flush=True)
    count = mine + 1
    reply(request, id=f"{me}-{mine}")


for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        me = request["body"]["node_id"]
        reply(request)
    else:
        threading.Thread(target=generate, args=(request,)).start()
