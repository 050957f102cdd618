"""Servers for the tests of faults that fall within a step. The first argument names the function."""
import errno
import os
import socket
import sys
import threading
import time


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def sync(path):
    os.fsync(os.open(path, os.O_RDONLY))


def save():
    print("found:", *sorted(f"{name}={os.path.getsize(name)}" for name in os.listdir(".") if name in ("new", "data")))
    fd = os.open("new", os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"head")
    os.write(fd, b"body")
    os.fsync(fd)
    os.rename("new", "data")
    sync(".")


def failed_sync():
    """Three pages are written after 1 s. Only the second is written again, after the disk has recovered."""
    if os.path.exists("data"):
        print("found:", open("data").read()[::4096])
        return
    fd, other = (os.open("data", os.O_RDWR | os.O_CREAT) for _ in range(2))
    os.write(fd, b"o" * 3 * 4096)
    os.fsync(fd)
    time.sleep(1)
    os.pwrite(fd, b"n" * 3 * 4096, 0)
    print("syncs:", *(outcome(os.fsync, it) for it in (fd, fd, other, other)), "cache:", open("data").read()[::4096])
    time.sleep(1)
    os.pwrite(fd, b"x", 4097)
    os.fsync(fd)


def abort_on_error():
    fd = os.open("log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    print("size:", os.path.getsize("log"))
    while os.write(fd, b"record") and outcome(os.fsync, fd) is None:
        time.sleep(1)
    os.abort()


def short_write():
    fd = os.open("data", os.O_WRONLY | os.O_CREAT)
    os.write(fd, bytes(3000))
    time.sleep(1)
    print("writes:", *(outcome(os.write, fd, bytes(size)) for size in (96, 3000, 1)), "at", os.lseek(fd, 0, os.SEEK_CUR))


def synchronous_write():
    if os.path.exists("data"):
        print("found:", open("data").read()[100::4096])
        return
    fd = os.open("data", os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"o" * 8192)
    os.fsync(fd)
    os.pwrite(fd, b"n", 100)
    os.pwrite(os.open("data", os.O_WRONLY | os.O_DSYNC), b"n", 4196)


def folders():
    """Neither the sync of another folder nor a durable rename of its own makes a name durable."""
    if os.path.exists("b"):
        print("found:", *os.listdir("b"), *os.listdir("moved"))
        return
    os.mkdir("a")
    os.mkdir("b")
    sync(".")
    open("a/unsynced", "w").close()
    open("b/synced", "w").close()
    sync("b")
    os.rename("a", "moved")
    sync(".")


def talk():
    if os.environ["INDEX"] == "1":
        link, _ = socket.create_server(("", 7000)).accept()
        print("reads:", *(outcome(lambda: len(link.recv(9000))) for _ in range(3)))
        return
    time.sleep(0.5)
    link = socket.create_connection(("n1", 7000))
    time.sleep(0.5)
    link.send(bytes(3000))
    print("sender:", outcome(link.recv, 1))


def threads():
    def take(name, call, *arguments):
        time.sleep(1)
        begun = time.monotonic()
        call(*arguments)
        print(name, f"took {time.monotonic() - begun:.1f}")
    threading.Thread(target=take, args=("other", time.sleep, 0.1)).start()
    take("held", os.close, os.dup(1))


globals()[sys.argv[1]]()
time.sleep(1000)
