"""Programs for nodes that share the volume /shared."""
import fcntl
import mmap
import os
import random
import shutil
import socket
import sqlite3
import sys
import time
from contextlib import suppress
from pathlib import Path

INDEX = int(os.environ["INDEX"])


def change(rng):
    path, other = ("/".join(rng.choices("abc", k=rng.randint(1, 2))) for _ in range(2))
    offset, data = rng.randrange(9000), rng.randbytes(rng.randrange(1, 5000))

    def write():
        with open(os.open(path, os.O_RDWR | os.O_CREAT), "r+b") as file:
            os.pwrite(file.fileno(), data, offset)

    def write_mapped():
        with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
            memory[offset % len(memory)] = data[0]

    calls = [write, write, write_mapped, lambda: os.mkdir(path), lambda: os.rmdir(path), lambda: os.unlink(path),
             lambda: os.unlink(path), lambda: os.rename(path, other), lambda: os.link(path, other),
             lambda: os.truncate(path, offset), lambda: shutil.copyfile(path, other), lambda: os.symlink("nowhere/x", path),
             lambda: os.chmod(path, 0o700 | offset % 64)]
    with suppress(OSError, ValueError):
        rng.choice(calls)()


def tree(root):
    return {path.relative_to(root): (path.lstat().st_mode, path.is_file() and (path.read_bytes(), path.stat().st_nlink))
            for path in Path(root).rglob("*")}


def files():
    """The nodes take turns on the volume. Each makes all the same calls in a folder of its own, which is the judge."""
    os.mkdir("/node/judge")
    for turn in range(150):
        for root in ["/node/judge"] + ["/shared"] * (turn % 3 + 1 == INDEX):
            time.sleep(max(0, turn + 1 - time.monotonic() + START))
            os.chdir(root)
            rng = random.Random(turn)
            for _ in range(8):
                change(rng)
        time.sleep(0.5)
        assert tree("/shared") == tree("/node/judge"), turn


def database(mode):
    time.sleep(INDEX)
    db = sqlite3.connect("/shared/db", timeout=60, isolation_level=None)
    db.execute(f"pragma journal_mode={mode}")
    db.execute("create table if not exists numbers (n)")
    for _ in range(20):
        db.execute("begin immediate")
        (count,) = db.execute("select count(*) from numbers").fetchone()
        time.sleep(0.2)
        db.execute("insert into numbers values (?)", (count,))
        db.execute("commit")
        time.sleep(0.2)
    time.sleep(30)
    assert [n for (n,) in db.execute("select n from numbers")] == list(range(60))


def lock():
    time.sleep(INDEX)
    with open("/shared/lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        print(INDEX, "has the lock at", round(time.monotonic() - START))
        time.sleep(99)


def unix():
    time.sleep(INDEX)
    own = socket.socket(socket.AF_UNIX)
    if INDEX == 1:
        own.bind("/shared/socket")
        own.listen()
        assert sorted(own.accept()[0].recv(1) for _ in range(2)) == [b"2", b"3"]
    else:
        own.connect("/shared/socket")
        own.send(str(INDEX).encode())
        time.sleep(1)


START = time.monotonic()
globals()[sys.argv[1]](*sys.argv[2:])
