"""listeners.py FUNCTION: a server that listens on port 7000, and a second later does that with its listener."""
import os
import socket
import sys
import time


def listen(port=7000):
    return socket.create_server(("", port), reuse_port=True)


def in_child(seconds):
    if os.fork() == 0:
        time.sleep(seconds)
        os._exit(0)


# ---- the port closes
def close(listener):
    listener.close()


def dup2(listener):
    os.dup2(0, listener.fileno())


def execute(listener):
    os.execvp("sleep", ["sleep", "1000"])


def shutdown(listener):
    in_child(1000)
    listener.shutdown(socket.SHUT_RDWR)


def holder_exits(listener):
    in_child(1)
    listener.close()


def other_port(listener):
    listener.close()
    return listen(7001)


def connection_stays(listener):
    ends = socket.create_connection(("localhost", 7000)), listener.accept()
    listener.close()
    return ends


# ---- it stays open, or opens again
def child_keeps(listener):
    in_child(1000)
    listener.close()


def child_exits(listener):
    in_child(1)


def copy_stays(listener):
    copy = listener.dup()
    listener.close()
    return copy


def inherited(listener):
    listener.set_inheritable(True)
    execute(listener)


def one_of_two(listener):
    second = listen()
    listener.close()
    return second


def other_port_closes(listener):
    listen(7001).close()


def again_at_once(listener):
    listener.close()
    return listen()


def again_later(listener):
    listener.close()
    time.sleep(2)
    return listen()


def again_after_shutdown(listener):
    listener.shutdown(socket.SHUT_RD)
    time.sleep(2)
    listener.listen()


first = listen()
time.sleep(1)
kept = globals()[sys.argv[1]](first)
time.sleep(1000)
