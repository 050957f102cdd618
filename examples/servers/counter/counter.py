#!/usr/bin/env python3
"""Counts in a file, ten times a second. With the argument `rename` it survives a crash at any call."""
import os
import sys
import time


def save(name: str, count: int) -> None:
    with open(name, "w") as file:
        file.write(str(count))
        file.flush()
        os.fsync(file.fileno())


count = int(open("count").read())
while True:
    count += 1
    if sys.argv[1] == "rename":
        save("new", count)
        os.rename("new", "count")
    else:
        save("count", count)
    time.sleep(0.1)
