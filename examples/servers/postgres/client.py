#!/usr/bin/env python3
"""The workload `set` on PostgreSQL."""
# mypy: disable-error-code="import"
import json
import os
import sys
from typing import Any

import psycopg2

connection: Any = None


def query(text: str, *values: object) -> list[int]:
    global connection
    if connection is None or connection.closed:
        connection = psycopg2.connect(host=os.environ["SERVER"], dbname="postgres", connect_timeout=2)
        connection.autocommit = True
    with connection.cursor() as cursor:
        cursor.execute(text, values)
        return [row[0] for row in cursor]


for line in sys.stdin:
    operation = json.loads(line)
    try:
        if operation["f"] == "add":
            numbers = query("INSERT INTO numbers VALUES (%s) RETURNING n", operation["value"])
        else:
            numbers = query("SELECT n FROM numbers")
        print(json.dumps({"type": "ok", "value": numbers}))
    except psycopg2.OperationalError as error:
        print(json.dumps({"type": "info", "error": str(error)}))
