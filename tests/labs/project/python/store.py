# from part 3
"""The key-value store. Each node applies the same commands in the same order, so all have the same state."""


def new_store():
    return {"values": {}, "sessions": {}}


def apply_once(store, command):
    """The answer to a request. A client has one request open, so only its last answer can be needed again."""
    msg_id, answer = store["sessions"].get(command["client"], [0, None])
    if command["msg_id"] < msg_id:
        return None
    if command["msg_id"] > msg_id:
        answer = execute(store["values"], command)
        store["sessions"][command["client"]] = [command["msg_id"], answer]
    return answer


def execute(values, command):
    kind = command["type"]
    key = str(command["key"])  # as it comes back from the disk
    if kind == "write":
        values[key] = command["value"]
    elif kind == "append":
        values[key] = values.get(key, "") + command["value"]
    elif key not in values:
        return {"type": "error", "code": 20}
    elif kind == "read":
        return {"type": "read_ok", "value": values[key]}
    elif values[key] != command["from"]:
        return {"type": "error", "code": 22}
    else:
        values[key] = command["to"]
    return {"type": kind + "_ok"}
