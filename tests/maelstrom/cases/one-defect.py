#!/usr/bin/env python3
# A single node for sets, counters, ids and kafka. It is right but for its argument:
# mute:TYPE, error:TYPE:CODE, late-error:TYPE:CODE (after 8 s), slow:TYPE:SECONDS, twice, invents, floats, extra or minus-one.
import json
import sys
import time

defect, *details = sys.argv[1].split(":")
elements, logs, born = [], {}, time.time()
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    kind = body["type"]
    reply = {"type": kind + "_ok"}
    if kind in ("add", "broadcast"):
        elements.append(body.get("element", body.get("message", body.get("delta"))))
    elif kind == "read":
        more = elements[:1] if defect == "twice" else [-7] if defect == "invents" else []
        member = "messages" if sys.argv[2] == "broadcast" else "value"
        reply[member] = sum(elements) if "counter" in sys.argv[2] else elements + more
    elif kind == "generate":
        reply["id"] = count if defect != "floats" else count // 2 if count % 2 else float(count // 2)
    elif kind == "send":
        log = logs.setdefault(body["key"], [])
        reply["offset"] = len(log)
        log.append([len(log), body["msg"]])
    elif kind == "poll":
        reply["msgs"] = {key: logs.get(key, [])[first:] for key, first in body["offsets"].items()}
    elif kind == "list_committed_offsets":
        reply["offsets"] = {key: -1 for key in body["keys"] if defect == "minus-one"}
    if defect == "extra" and count == 5:
        reply["extra"] = 1
    if details[:1] == [kind]:
        if defect == "mute":
            continue
        if defect == "slow":
            time.sleep(float(details[1]))
        elif defect == "error" or time.time() - born > 8:
            reply = {"type": "error", "code": int(details[1])}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
