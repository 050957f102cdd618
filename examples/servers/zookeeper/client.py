#!/usr/bin/env python3
"""The workload `set` on ZooKeeper: each element is a child of /numbers."""
# mypy: disable-error-code="import"
import json
import os
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

keeper = KazooClient(os.environ["SERVER"], connection_retry={"max_tries": -1, "max_delay": 1})

for line in sys.stdin:
    operation = json.loads(line)
    try:
        if not keeper.connected:
            keeper.start(timeout=1.5)
        if operation["f"] == "add":
            keeper.create(f"/numbers/{operation['value']}", makepath=True)
            print(json.dumps({"type": "ok"}))
        else:
            keeper.sync("/numbers")  # a follower may be behind
            print(json.dumps({"type": "ok", "value": [int(name) for name in keeper.get_children("/numbers")]}))
    except (KazooException, KazooTimeoutError) as error:
        print(json.dumps({"type": "info", "error": repr(error)}))
