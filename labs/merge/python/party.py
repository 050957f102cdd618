#!/usr/bin/env python3
"""Two things that the phones at a party share. This is the only file that you change.

Each phone has a GuestCount and a ShoppingList of its own. Now and then it sends them to the other phones, whole, with all fields.
So you write no messages: you decide what a phone remembers, and how it merges what another phone knows.

The fields are kept as JSON. So use numbers, texts, lists, and dictionaries whose keys are texts. `phone` is the name of this phone.
"""
import json
import sys
from typing import Any


class GuestCount:
    """How many guests are there? Three people count at three doors."""

    def __init__(self) -> None:
        self.guests = 0

    def come(self, phone: str) -> None:
        self.guests += 1

    def leave(self, phone: str) -> None:
        self.guests -= 1

    def total(self) -> int:
        """What the phone shows: all guests that it has heard of."""
        return self.guests

    def merge(self, other: "GuestCount") -> None:
        """The count of another phone arrives. It may be old, and it may arrive twice."""


class ShoppingList:
    """What must we buy? All phones can change the list."""

    def __init__(self) -> None:
        self.items: list[str] = []

    def add(self, phone: str, item: str) -> None:
        """Somebody adds an item that this phone does not show."""
        self.items.append(item)

    def remove(self, phone: str, item: str) -> None:
        """Somebody removes an item that it shows."""
        self.items.remove(item)

    def shown(self) -> list[str]:
        return self.items

    def merge(self, other: "ShoppingList") -> None:
        """The list of another phone arrives. It may be old, and it may arrive twice."""


# You need not change anything below this line.
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] != "init":
        kind = GuestCount if body["type"] in ("come", "leave", "merge_count") else ShoppingList
        mine: Any = kind()
        theirs = kind()
        vars(mine).update(body["state"] or {})
        vars(theirs).update(body.get("other") or {})
        arguments = [theirs] if "other" in body else [me, body["item"]] if "item" in body else [me]
        getattr(mine, body["type"].split("_")[0])(*arguments)
        reply.update(state=vars(mine), shows=mine.total() if isinstance(mine, GuestCount) else list(mine.shown()))
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
