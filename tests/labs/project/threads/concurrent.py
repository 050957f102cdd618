"""The solution of any part, with a pool of threads for messages and timers. solution.sh renames its node.py to core.py."""
import queue
import threading

import core


class Node:
    def __init__(self, init: dict) -> None:
        self.core = core.Node(init)
        self.lock = threading.Lock()
        self.tasks: queue.SimpleQueue = queue.SimpleQueue()
        for _ in range(2):
            threading.Thread(target=self.work).start()

    def work(self) -> None:
        while True:
            handler, *arguments = self.tasks.get()
            with self.lock:
                handler(*arguments)

    def on_message(self, sender: str, body: dict) -> None:
        self.tasks.put((self.core.on_message, sender, body))

    def on_timer(self, name: str) -> None:
        self.tasks.put((self.core.on_timer, name))

    def status(self, request: dict) -> dict:
        with self.lock:
            return self.core.status(request)
