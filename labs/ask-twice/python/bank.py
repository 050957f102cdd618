#!/usr/bin/env python3
"""A bank, and the teller through which its customers talk to it. This is the only file that you change.

  send(to, {"type": "deposit", ...})   sends a message. `to` is a name, such as "bank" or `sender`
  set_timer("late", 0.2)               calls on_timer("late") after 200 ms. If this timer is set already, it moves
  save(value)                          writes a value to the disk. All messages of this function wait until it is there
  print(..., file=sys.stderr)          writes a line that the viewer shows. Do not print to stdout
"""
import json
import os
import select
import sys
import time
from typing import Any, Iterator

Body = dict[str, Any]


class Teller:
    """Each customer has a teller of its own, and gives it one deposit at a time."""

    def __init__(self, saved: Any) -> None:
        """The customer's computer starts, perhaps after a crash. `saved` is the last value of save(), or None."""
        self.coins = 0  # of the open deposit; 0: there is none

    def deposit(self, coins: int) -> None:
        """The customer hands over coins. The next deposit comes only after on_message has returned True."""
        self.coins = coins
        send("bank", {"type": "deposit", "coins": coins})

    def on_message(self, sender: str, body: Body) -> bool:
        """A receipt arrives. Returns True if the open deposit is done now."""
        self.coins = 0
        return True

    def on_timer(self, name: str) -> None:
        pass


class Bank:
    def __init__(self, saved: Any) -> None:
        """The bank's computer starts, perhaps after a crash."""
        self.balance = 0  # the coins of all customers together

    def on_message(self, sender: str, body: Body) -> None:
        self.balance += body["coins"]
        send(sender, {"type": "receipt"})

    def on_timer(self, name: str) -> None:
        pass


# You need not change anything below this line.
me = ""
timers: dict[str, float] = {}


def send(to: str, body: Body) -> None:
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


def set_timer(name: str, seconds: float) -> None:
    timers[name] = time.monotonic() + seconds


def events() -> Iterator[tuple[str, Body]]:
    """Messages with their senders, and timers."""
    rest = b""
    while True:
        first = min(timers, key=timers.__getitem__, default="")
        if select.select([0], [], [], max(0, timers[first] - time.monotonic()) if first else None)[0]:
            *lines, rest = (rest + (os.read(0, 65536) or sys.exit())).split(b"\n")
            for message in map(json.loads, lines):
                yield message["src"], message["body"]
        else:
            del timers[first]
            yield "timer", {"type": first}


def save(value: Any) -> None:
    send("disk", {"type": "save", "value": value})


def main() -> None:
    global me
    inbox = events()
    first, init = next(inbox)
    me = init["node_id"]
    node: Bank | Teller = Bank(init.get("saved")) if me == "bank" else Teller(init.get("saved"))
    if isinstance(node, Bank):
        send("board", {"type": "write", "balance": node.balance})
    send(first, {"type": "init_ok", "in_reply_to": init["msg_id"]})
    for sender, body in inbox:
        if sender == "timer":
            node.on_timer(body["type"])
        elif isinstance(node, Bank):
            node.on_message(sender, body)
        elif sender == "customer":
            node.deposit(body["coins"])
        elif node.on_message(sender, body):
            send("customer", {"type": "done"})
        if isinstance(node, Bank):
            send("board", {"type": "write", "balance": node.balance})


main()
