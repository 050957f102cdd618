#!/usr/bin/env python3
"""An id made of every source of chance, of racing threads, of an alarm and of a child process."""
import json
import os
import random
import signal
import subprocess
import sys
import threading
import time
import uuid

alarms = []
signal.signal(signal.SIGALRM, lambda *_: alarms.append(time.monotonic()))


def probe():
    order = []

    def race(k):
        for _ in range(3):
            time.sleep(0.001)
            order.append(k)

    threads = [threading.Thread(target=race, args=(k,)) for k in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    begun = time.monotonic()
    signal.setitimer(signal.ITIMER_REAL, 0.02)
    signal.pause()
    assert 0.0199 < alarms[-1] - begun < 0.021, "the alarm follows the virtual clock"
    child = subprocess.run(["sh", "-c", "sleep 0.05; echo $$; date +%N"], capture_output=True, text=True, check=True)
    assert 0.07 < time.monotonic() - begun < 0.08, "so does the sleep of a child"
    return [order, random.random(), list({"a", "b", "c", "d"}), id(object()), uuid.uuid4(), time.time(), time.process_time(),
            os.getpid(), threading.get_native_id(), child.stdout]


for line in sys.stdin:
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": str(probe())}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
