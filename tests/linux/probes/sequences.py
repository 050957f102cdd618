"""Seeded random calls on files, pipes and sockets. Each call is a line, so a difference shows the first call that has one."""
import os
import random
import socket
import stat
import time
import zlib

from common import events, outcome

SEEDS = range(int(os.environ.get("FIRST_SEED", 0)), int(os.environ.get("LAST_SEED", 12)))
NAMES = "a", "b", "d", "d/a", "d/e", "d/e/a", "l", "l/a", "a/", "d/.."


def _shown(value):
    if isinstance(value, bytes):
        return len(value), zlib.crc32(value)
    if isinstance(value, os.stat_result):
        return stat.filemode(value.st_mode), *((value.st_size, value.st_nlink) if not stat.S_ISDIR(value.st_mode) else ())
    return value


def _play(seed, steps, draw):
    rng = random.Random(seed)
    for step in range(steps):
        name, call, *arguments = draw(rng)
        yield (seed, step, name, [_shown(a) for a in arguments if isinstance(a, (int, str, bytes, tuple))],
               _shown(outcome(call, *arguments)))


def files():
    for seed in SEEDS:
        os.makedirs(f"{seed}/root")
        os.chdir(f"{seed}/root")
        slots = [os.open("a", os.O_CREAT | os.O_RDWR) for _ in range(3)]

        def reopen(slot, path, flags):
            fd = os.open(path, flags, 0o644)
            os.dup2(fd, slots[slot])
            os.close(fd)

        def draw(rng):
            slot = rng.randrange(len(slots))
            fd, path, other = slots[slot], rng.choice(NAMES), rng.choice(NAMES)
            size, offset = rng.randrange(9000), rng.randrange(9000)
            flags = rng.choice([os.O_RDONLY, os.O_WRONLY, os.O_RDWR])
            flags |= sum(flag for flag in (os.O_CREAT, os.O_EXCL, os.O_TRUNC, os.O_APPEND, os.O_NOFOLLOW, os.O_DSYNC)
                         if rng.random() < 0.3)
            is_file = stat.S_ISREG(os.fstat(fd).st_mode)
            return rng.choice([
                ("open", reopen, slot, path, flags), ("open", reopen, slot, path, os.O_CREAT | os.O_RDWR),
                ("write", os.write, fd, rng.randbytes(size)), ("pwrite", os.pwrite, fd, rng.randbytes(size), offset),
                ("read", os.read, fd, size), ("pread", os.pread, fd, size, offset), ("fstat", os.fstat, fd),
                ("lseek", os.lseek, fd, offset - 100, rng.randrange(3)) if is_file else ("fsync", os.fsync, fd),
                ("ftruncate", os.ftruncate, fd, size), ("truncate", os.truncate, path, size), ("fsync", os.fsync, fd),
                ("sendfile", os.sendfile, fd, slots[slot - 1], offset, size) if not os.path.sameopenfile(fd, slots[slot - 1])
                and is_file
                else ("fdatasync", os.fdatasync, fd),
                ("mkdir", os.mkdir, path), ("rmdir", os.rmdir, path), ("unlink", os.unlink, path),
                ("rename", os.rename, path, other),
                ("link", os.link, path, other), ("symlink", os.symlink, rng.choice("abd"), path), ("readlink", os.readlink, path),
                ("stat", os.stat, path), ("lstat", os.lstat, path), ("list", lambda name: sorted(os.listdir(name)), path)])

        yield from _play(seed, 250, draw)
        for fd in slots:
            os.close(fd)
        os.chdir("../..")


def pipes():
    for seed in SEEDS:
        os.mkfifo(f"fifo-{seed}")
        ends = [*os.pipe2(os.O_NONBLOCK), *(os.open(f"fifo-{seed}", mode | os.O_NONBLOCK) for mode in (os.O_RDONLY, os.O_WRONLY))]

        def draw(rng):
            fd, other, size = rng.choice(ends), rng.choice(ends), rng.choice([0, 1, 100, 4096, 5000, 70_000])
            if rng.random() < 0.01:
                return "replace", os.dup2, other, fd
            return rng.choice([("write", os.write, fd, rng.randbytes(size)), ("read", os.read, fd, size), ("poll", events, fd),
                               ("writev", lambda to, data: os.writev(to, [data[:7], data[7:]]), fd, rng.randbytes(size)),
                               ("splice", lambda *given: os.splice(*given, flags=os.SPLICE_F_NONBLOCK), fd, other, size)])

        yield from _play(seed, 120, draw)
        for fd in ends:
            os.close(fd)


def _bind(one, address):
    """Nobody binds a socket whose connection is over, though Linux allows it."""
    return "has a port" if one.type == socket.SOCK_STREAM and one.getsockname()[1] else one.bind(address)


def _sockets(kind, first_port, choose):
    for seed in SEEDS:
        slots = [None] * 4
        ports = [first_port + 2 * seed, first_port + 2 * seed + 1]

        def renew(slot, made=None):
            if slots[slot] is not None:
                slots[slot].close()
            slots[slot] = made or socket.socket(type=kind)
            slots[slot].setblocking(False)

        def draw(rng):
            time.sleep(0.001)  # what was sent on loopback has arrived
            slot, address = rng.randrange(len(slots)), (rng.choice(["127.0.0.1", "127.0.0.1", "0.0.0.0"]), rng.choice(ports))
            one = slots[slot]
            name, call, *arguments = rng.choice([
                ("bind", _bind, one, address), ("reuse", one.setsockopt, socket.SOL_SOCKET, socket.SO_REUSEADDR, 1),
                ("send", one.send, rng.randbytes(1 + rng.randrange(99))), ("recv", one.recv, 1 + rng.randrange(200)),
                ("peek", one.recv, 9, socket.MSG_PEEK), ("error", one.getsockopt, socket.SOL_SOCKET, socket.SO_ERROR),
                ("renew", renew, slot), *choose(rng, slot, one, ("127.0.0.1", address[1]), renew)])
            return f"{slot} {name}", call, *arguments

        for slot in range(len(slots)):
            renew(slot)
        yield from _play(seed, 120, draw)
        for one in slots:
            one.close()


def tcp():
    def connect(slot, one, address, renew):
        """As most programs do, it closes a socket that has failed."""
        if one.getsockname()[1] == address[1]:
            return "Linux would connect it to itself"
        first = outcome(one.connect, address)
        second = first == "EINPROGRESS" and (time.sleep(0.001) or outcome(one.connect, address))
        if second:
            renew(slot)
        return first, second

    def choose(rng, slot, one, address, renew):
        other = rng.randrange(4)
        return [("serve", lambda: _bind(one, address) or one.listen()), *[("connect", connect, slot, one, address, renew)] * 2,
                *[(f"accept as {other}", lambda: renew(other, one.accept()[0]))] * 3, ("readable", lambda: "POLLIN" in events(one)),
                ("shutdown", lambda: one.getpeername() and one.shutdown(socket.SHUT_WR))]

    return _sockets(socket.SOCK_STREAM, 10_000, choose)


def udp():
    def choose(rng, _slot, one, address, _renew):
        return [("connect", one.connect, address), *[("sendto", one.sendto, rng.randbytes(rng.randrange(300)), address)] * 3]

    return _sockets(socket.SOCK_DGRAM, 20_000, choose)
