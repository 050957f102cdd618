"""Connects your Node to the simulator. This file belongs to the lab, and you need not read it.

It calls one method of your Node at a time, so you need no threads and no locks.
"""
from __future__ import annotations

import json
import os
import select
import sys
import time

TYPE_CHECKING = False  # A check starts your program some hundred times, and importing `typing` would take a third of each start.
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator, Protocol

    Body = dict[str, Any]

    class Node(Protocol):
        def on_message(self, sender: str, body: Body) -> None: ...
        def on_timer(self, name: str) -> None: ...
        def status(self, request: Body) -> Body: ...


_name = ""
_timers: dict[str, float] = {}
_saves: list[str] = []
_messages: list[str] = []


def _line(to: str, body: Body) -> str:
    return json.dumps({"src": _name, "dest": to, "body": body}, separators=(",", ":")) + "\n"


def send(to: str, body: Body) -> None:
    """Sends a message. It needs a "type", and may be lost, late or doubled."""
    _messages.append(_line(to, body))


def save(value: Any) -> int:
    """Replaces what is on the disk. No message leaves before it is safe there. Returns a little more than its size in bytes."""
    _saves.append(_line("disk", {"type": "save", "value": value}))
    return len(_saves[-1])


def set_timer(name: str, seconds: float) -> None:
    """Calls on_timer(name) once, after that time. If this timer is set already, it moves."""
    _timers[name] = time.monotonic() + seconds


def cancel_timer(name: str) -> None:
    _timers.pop(name, None)


def _flush() -> None:
    data = "".join(_saves[-1:] + _messages).encode()
    _saves.clear()
    _messages.clear()
    while data:
        data = data[os.write(1, data):]


def _events() -> Iterator[Body | str]:
    """Messages, and the names of timers."""
    rest = b""
    while True:
        _flush()
        first = min(_timers, key=_timers.__getitem__, default=None)
        wait = None if first is None else _timers[first] - time.monotonic()
        if first is not None and wait is not None and wait <= 0:
            del _timers[first]
            yield first
        elif select.select([0], [], [], wait)[0]:
            data = os.read(0, 1 << 16)
            if not data:
                return
            *lines, rest = (rest + data).split(b"\n")
            yield from map(json.loads, lines)


def run(make_node: Callable[[Body], Node]) -> None:
    global _name
    sys.stdout = sys.stderr  # so print() writes to the log, and cannot spoil a message
    node = None
    for event in _events():
        if node is None:
            assert not isinstance(event, str), "set timers in your Node"
            init = event["body"]
            _name = init["node_id"]
            send(event["src"], {"type": "init_ok", "in_reply_to": init["msg_id"]})
            node = make_node(init)
        elif isinstance(event, str):
            node.on_timer(event)
        elif event["src"] == "monitor":
            request = event["body"]
            send("monitor", {"type": "status_ok", "in_reply_to": request["msg_id"], **node.status(request)})
        else:
            node.on_message(event["src"], event["body"])
