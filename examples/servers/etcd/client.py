#!/usr/bin/env python3
"""The workload `cas-register` on etcd. With READS=serializable, a member answers reads from its own state."""
# mypy: disable-error-code="import"
import json
import os
import sys

import etcd3
import grpc

database = etcd3.client(os.environ["SERVER"], timeout=1.5)
serializable = os.environ["READS"] == "serializable"


def perform(function: str, key: str, value: list[str]) -> object:
    if function == "get":
        found, _ = database.get(key, serializable=serializable)
        return None if found is None else found.decode()
    if function == "put":
        database.put(key, value)
        return None
    expected, new = value
    return bool(database.replace(key, expected, new))


for line in sys.stdin:
    operation = json.loads(line)
    try:
        print(json.dumps({"type": "ok", "value": perform(operation["f"], operation["key"], operation.get("value"))}))
    except (etcd3.exceptions.Etcd3Exception, grpc.RpcError) as error:
        print(json.dumps({"type": "info", "error": repr(error)}))
        # On a half-open connection, gRPC would wait 20 s for its handshake.
        database.close()
        database = etcd3.client(os.environ["SERVER"], timeout=1.5)
