#!/usr/bin/env python3
"""The workload `register` on server.go."""
import http.client
import json
import os
import sys

connection = http.client.HTTPConnection(os.environ["SERVER"], 8080, timeout=1)

for line in sys.stdin:
    operation = json.loads(line)
    try:
        connection.request(operation["f"].upper(), "/" + operation["key"], operation.get("value"))
        answer = connection.getresponse()
        text = answer.read().decode()
        print(json.dumps({"type": "ok", "value": text or None} if answer.status == 200 else {"type": "info", "error": text}))
    except (OSError, http.client.HTTPException) as error:
        connection.close()
        print(json.dumps({"type": "info", "error": repr(error)}))
