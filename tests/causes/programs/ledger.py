"""Bugs of a Python program. The first argument chooses one, and the second is a value that varies."""
import asyncio
import json
import logging
import sys

bug, value = sys.argv[1], int(sys.argv[2])
user = ["alice", "bob", "carol", "dave"][value % 4]


def balance_of(accounts):
    return accounts[user]


def limit_of(limits):
    return limits[user]


def close(depth):
    if depth > 0:
        return close(depth - 1)
    raise ValueError(f"the account of {user} is not empty")


def load(read):
    try:
        return read()
    except (OSError, ValueError) as error:
        raise RuntimeError("cannot load the ledger") from error


async def in_group(lookup):
    async def task():
        lookup({})
    async with asyncio.TaskGroup() as group:
        group.create_task(task())


def visit():
    descend()


def descend():
    visit()


if value % 2:
    try:
        raise ConnectionRefusedError(111, "Connection refused")
    except OSError:
        logging.exception("the database is away")
if bug == "balance":
    balance_of({})
if bug == "limit":
    limit_of({})
if bug == "close":
    close(value % 7)
if bug == "chained-missing":
    load(lambda: open(f"/tmp/ledger-{user}/{value}"))
if bug == "chained-json":
    load(lambda: json.loads(" " * value))
if bug.startswith("group-"):
    asyncio.run(in_group(balance_of if bug == "group-balance" else limit_of))
sys.setrecursionlimit(20 + value % 9)
visit()
