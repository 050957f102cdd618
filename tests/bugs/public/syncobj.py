"""A set on PySyncObj with a journal. Reads go through the log too."""
import os

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated_sync

import frame


class Numbers(SyncObj):
    numbers = frozenset()

    def __init__(self, me):
        others = [f"{node}:4321" for node in os.environ["NODES"].split() if node != me]
        super().__init__(f"{me}:4321", others, SyncObjConf(journalFile="journal", fullDumpFile="dump", appendEntriesUseBatch=False))

    @replicated_sync
    def add(self, number):
        self.numbers = self.numbers | {number}

    @replicated_sync
    def read(self, _):
        return sorted(self.numbers)


numbers = Numbers(os.environ["NODE"])
frame.serve(lambda function, number: getattr(numbers, function)(number, timeout=1), SyncObjException)
