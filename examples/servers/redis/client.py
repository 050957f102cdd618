#!/usr/bin/env python3
"""The workload `set` on Redis. With the argument `sentinel`, it asks the Sentinel of its server for the primary."""
# mypy: disable-error-code="import"
import json
import os
import sys

import redis
import redis.sentinel

server = os.environ["SERVER"]
if sys.argv[1:] == ["sentinel"]:
    database = redis.sentinel.Sentinel([(server, 26379)], socket_timeout=0.5).master_for("main", socket_timeout=0.5)
else:
    database = redis.Redis(server, socket_timeout=0.5)

for line in sys.stdin:
    operation = json.loads(line)
    try:
        if operation["f"] == "add":
            database.sadd("numbers", operation["value"])
            print(json.dumps({"type": "ok"}))
        else:
            print(json.dumps({"type": "ok", "value": [int(number) for number in database.smembers("numbers")]}))
    except redis.RedisError as error:
        print(json.dumps({"type": "info", "error": str(error)}))
