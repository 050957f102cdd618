#!/usr/bin/env python3
"""Counts in Redis. It does not expect an error, so the first lost connection ends it."""
# mypy: disable-error-code="import"
import os
import time

import redis

database = redis.Redis(os.environ["REDIS_HOST"])
while True:
    database.incr("beats")
    time.sleep(0.5)
