#!/usr/bin/env python3
"""A village in which neighbours pass on rumours. This is the only file that you change. Each house runs it by itself.

  send(to, {"type": "news", ...})   sends a message. `to` is the name of a house, such as `sender`
  set_timer("late", 0.2)            calls on_timer("late") after 200 ms. If this timer is set already, it moves
  print(..., file=sys.stderr)       writes a line that the viewer shows. Do not print to stdout
"""
import json
import os
import select
import sys
import time
from typing import Any, Iterator

Body = dict[str, Any]


class Villager:
    def __init__(self, name: str, houses: list[str], neighbours: list[str]) -> None:
        """`houses` are all 25, row by row. Messages reach only the `neighbours`: above, below, left and right."""
        self.neighbours = neighbours
        self.board: set[str] = set()  # a notice board at the door: all rumours that this villager knows

    def on_message(self, sender: str, body: Body) -> None:
        """A visitor sends {"type": "rumour", "text": "..."}. You may add other messages between neighbours."""
        if body["type"] == "rumour":
            self.board.add(body["text"])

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


def main() -> None:
    global me
    written: set[str] = set()
    inbox = events()
    sender, init = next(inbox)
    me = init["node_id"]
    send(sender, {"type": "init_ok", "in_reply_to": init["msg_id"]})
    sender, body = next(inbox)
    send(sender, {"type": "topology_ok", "in_reply_to": body["msg_id"]})
    villager = Villager(me, init["node_ids"], body["topology"][me])
    for sender, body in inbox:
        if sender == "timer":
            villager.on_timer(body["type"])
        else:
            villager.on_message(sender, body)
        for text in sorted(villager.board - written):
            send("board", {"type": "write", "text": text})
            written.add(text)


main()
