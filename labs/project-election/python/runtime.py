"""Connects your Node to the simulator. This file belongs to the lab, and you need not read it.

It calls one method of your Node at a time, so you need no threads and no locks. If you start threads, they may call send, save,
set_timer and cancel_timer too.
"""
from __future__ import annotations

import _thread  # `threading` would slow down each start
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
_wake_reader, _wake_writer = os.pipe()

_lock = _thread.allocate_lock()  # guards the rest, and is never held while your code runs
_idle = False  # the loop waits for input, so other threads cannot leave their output and timers to it
_timers: dict[str, float] = {}
_saves: list[str] = []
_messages: list[str] = []


def _line(to: str, body: Body) -> str:
    return json.dumps({"src": _name, "dest": to, "body": body}, separators=(",", ":")) + "\n"


def send(to: str, body: Body) -> None:
    """Sends a message. It needs a "type", and may be lost, late or doubled."""
    line = _line(to, body)
    with _lock:
        _messages.append(line)
        if _idle:
            _flush()


def save(value: Any) -> int:
    """Replaces what is on the disk. Later messages wait until it is safe there. Returns a little more than its size in bytes."""
    line = _line("disk", {"type": "save", "value": value})
    with _lock:
        _saves.append(line)
        if _idle:
            _flush()
    return len(line)


def set_timer(name: str, seconds: float) -> None:
    """Calls on_timer(name) once, after that time. If this timer is set already, it moves."""
    global _idle
    with _lock:
        _timers[name] = time.monotonic() + seconds
        if _idle:
            _idle = False
            os.write(_wake_writer, b"!")


def cancel_timer(name: str) -> None:
    with _lock:
        _timers.pop(name, None)


def _flush() -> None:
    data = "".join(_saves[-1:] + _messages).encode()
    _saves.clear()
    _messages.clear()
    while data:
        data = data[os.write(1, data):]


def _next_timer() -> str | float | None:
    """Takes a timer that is due. If there is none, the loop is idle, and this returns the seconds until the first one."""
    global _idle
    with _lock:
        _flush()
        first = min(_timers, key=_timers.__getitem__, default=None)
        wait = None if first is None else _timers[first] - time.monotonic()
        if first is not None and wait is not None and wait <= 0:
            del _timers[first]
            return first
        _idle = True
        return wait


def _wait_for_input(seconds: float | None) -> bool:
    global _idle
    readable = select.select([0, _wake_reader], [], [], seconds)[0]
    with _lock:
        _idle = False
    if _wake_reader in readable:
        os.read(_wake_reader, 1)
    return 0 in readable


def _events() -> Iterator[Body | str]:
    """Messages, and the names of timers."""
    rest = b""
    while True:
        timer = _next_timer()
        if isinstance(timer, str):
            yield timer
        elif _wait_for_input(timer):
            data = os.read(0, 1 << 16)
            if not data:
                return
            *lines, rest = (rest + data).split(b"\n")
            yield from map(json.loads, lines)


def _crash(kind: type[BaseException], error: Any, traceback: Any) -> None:
    """An exception ends the whole node. Python would end only its thread, and the check could not show it."""
    if kind is SystemExit:
        return
    sys.__excepthook__(kind, error, traceback)
    sys.stderr.flush()
    os._exit(1)


def run(make_node: Callable[[Body], Node]) -> None:
    global _name
    sys.stdout = sys.stderr  # so print() writes to the log, and cannot spoil a message
    sys.excepthook = _crash
    if "threading" in sys.modules:
        import threading
        threading.excepthook = lambda failure: _crash(failure.exc_type, failure.exc_value, failure.exc_traceback)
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
