"""n1 accepts one connection and never reads. n2 says what becomes of it: survivor.py idle|unread|late."""
import os
import socket
import sys
import time


def outcome(way):
    time.sleep(3 if way == "late" else 1)
    connection = socket.create_connection(("n1", 7000), timeout=4)
    if way == "late":
        return "a connection"
    if way == "unread":
        connection.send(b"x")
    return "data" if connection.recv(1) else "the end"


if os.environ["NODE"] == "n1":
    listener = socket.create_server(("", 7000))
    accepted = listener.accept()
else:
    try:
        print("it sees", outcome(sys.argv[1]), flush=True)
    except OSError as error:
        print("it sees", type(error).__name__, flush=True)
time.sleep(1000)
