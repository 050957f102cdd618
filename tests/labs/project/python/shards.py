# from part 5
"""The state of a group that owns some shards. It changes only through the log.

A group takes the configurations one by one, and the next only when it has all its shards of this one. A shard that it loses is
frozen at once, and is offered to its new owner until that group has it in its log. So at most one group serves a shard at any time.
"""
import copy

import store

WRONG_GROUP = {"type": "error", "code": 1001}


def new_state(group, owners):
    serving = {str(shard): store.new_store() for shard, owner in enumerate(owners) if owner == group}
    return {"group": group, "number": 0, "owners": owners, "serving": serving, "leaving": {}}


def missing(state):
    return [shard for shard, owner in enumerate(state["owners"]) if owner == state["group"] and str(shard) not in state["serving"]]


def serve(state, command):
    shard = state["serving"].get(str(command["shard"]))
    return WRONG_GROUP if shard is None else store.apply_once(shard, command)


def reconfigure(state, command):
    if command["number"] != state["number"] + 1 or missing(state):
        return
    state["number"] = command["number"]
    state["owners"] = command["owners"]
    for shard, owner in enumerate(command["owners"]):
        if owner != state["group"] and str(shard) in state["serving"]:
            move = f"{command['number']}/{shard}"
            state["leaving"][move] = {"type": "install", "move": move, "number": command["number"], "shard": shard,
                                      "from": state["group"], "to": owner, "store": state["serving"].pop(str(shard))}


def awaits(state, install):
    return install["number"] == state["number"] and install["shard"] in missing(state)


def has_installed(state, install):
    return install["number"] <= state["number"] and not awaits(state, install)


def install(state, command):
    if awaits(state, command):
        state["serving"][str(command["shard"])] = copy.deepcopy(command["store"])  # the log keeps the command as it was


def forget(state, command):
    state["leaving"].pop(command["move"], None)
