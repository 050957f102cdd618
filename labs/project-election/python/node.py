"""Your node. Each server runs this program by itself. You may add files, and use Python's standard library.

  runtime.send(to, {"type": "hello", ...})   sends a message
  runtime.set_timer("late", 0.2)             calls on_timer("late") after 200 ms. If this timer is set already, it moves
  runtime.cancel_timer("late")
  runtime.save({"term": 3})                  replaces what is on the disk. After a crash, init["saved"] has it
  random.uniform(0.3, 0.6)                   follows the seed, as do all clocks
  print(...)                                 writes a line that the viewer shows

Any thread may call these. If you start one, guard your Node with a threading.Lock, also in status.
"""
from __future__ import annotations

import runtime  # noqa: F401 (you will need it)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from runtime import Body


class Node:
    def __init__(self, init: Body) -> None:
        """Called at each start, also after a crash."""
        self.name: str = init["node_id"]
        self.peers: list[str] = [name for name in init["node_ids"] if name != self.name]
        self.term = 0
        self.leader: str | None = None  # of this term, if this node knows it

    def on_message(self, sender: str, body: Body) -> None:
        pass

    def on_timer(self, name: str) -> None:
        pass

    def status(self, request: Body) -> Body:
        """The monitor asks this after each message of a peer, and now and then."""
        return {"term": self.term, "leader": self.leader}
