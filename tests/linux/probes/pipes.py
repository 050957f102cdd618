"""Pipes, named pipes, Unix sockets and terminals."""
import array
import os
import select
import signal
import socket
import time

from common import MOMENT, child, connection, events, exit_code, later, new_file, outcome, shell

LARGE = 700_000


def _read_all(fd):
    return sum(map(len, iter(lambda: os.read(fd, 1 << 16), b"")))


def each_is_a_file_of_its_own():
    pipes = [os.pipe()[0] for _ in range(2)]
    ends = connection()
    yield os.path.sameopenfile(*pipes), os.path.sameopenfile(ends[0].fileno(), ends[1].fileno())
    yield os.readlink(f"/proc/self/fd/{pipes[0]}") == f"pipe:[{os.fstat(pipes[0]).st_ino}]"
    yield shell("cmp -s <(echo a) <(echo b); echo $?")


def blocking_writes_are_whole():
    for ends in os.pipe(), [end.detach() for end in socket.socketpair()], [end.detach() for end in connection()]:
        reader = child(lambda: os.close(ends[1]) or int(_read_all(ends[0]) != 2 * LARGE))
        yield os.write(ends[1], bytes(LARGE)), os.writev(ends[1], [b"x", bytes(LARGE - 1)])
        os.close(ends[1])
        yield exit_code(reader)


def small_writes_fill_a_pipe():
    _, writer = os.pipe()
    return sum(os.write(writer, bytes(64)) for _ in range(1024))


def a_signal_ends_a_long_write():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, MOMENT)
    return os.write(os.pipe()[1], bytes(LARGE))


def the_reader_leaves_a_long_write():
    reader, writer = os.pipe()
    later(os.close, reader)
    return os.write(writer, bytes(LARGE)), outcome(os.write, writer, b"x")


def waiting_for_all():
    for a, b in socket.socketpair(), connection():
        later(lambda: (a.sendall(bytes(LARGE)), a.send(b"abc"), a.close()))
        yield len(b.recv(LARGE, socket.MSG_WAITALL)), b.recv(9, socket.MSG_WAITALL | socket.MSG_PEEK), b.recv(9, socket.MSG_WAITALL)


def calls_that_do_not_wait():
    reader, writer = os.pipe()
    return os.read(reader, 0), outcome(os.read, writer, 1), outcome(os.write, reader, b"x"), outcome(os.pread, reader, 1, 0)


def time_limits():
    a, _ = socket.socketpair()
    a.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, array.array("l", [0, 100_000]))
    began = time.monotonic()
    return outcome(a.recv, 1), time.monotonic() - began > 0.09


def named_pipe():
    os.mkfifo("p")
    yield "no reader", outcome(os.open, "p", os.O_WRONLY | os.O_NONBLOCK)
    yield "reader first", shell(f"(sleep {MOMENT}; echo one >p) & cat p")
    yield "writer first", shell(f"echo two >p & sleep {MOMENT}; cat p")
    yield "nothing written", shell(f"(sleep {MOMENT}; : >p) & cat p; echo $?")
    reader = os.open("p", os.O_RDONLY | os.O_NONBLOCK)
    os.set_blocking(reader, True)
    yield "no writer", os.read(reader, 1)


def a_signal_ends_the_open_of_a_named_pipe():
    def interrupt(*_):
        raise InterruptedError(4, "")

    os.mkfifo("p")
    signal.signal(signal.SIGALRM, interrupt)
    for flags in os.O_RDONLY, os.O_WRONLY:
        before = len(os.listdir("/proc/self/fd"))
        signal.setitimer(signal.ITIMER_REAL, MOMENT)
        yield outcome(os.open, "p", flags), len(os.listdir("/proc/self/fd")) - before


def splicing():
    (a, b), (c, d), (reader, writer) = connection(), connection(), os.pipe()
    later(a.send, b"through")
    yield os.splice(b.fileno(), writer, 99), os.splice(reader, c.fileno(), 99), d.recv(99)
    yield outcome(os.splice, reader, c.fileno(), 1, flags=os.SPLICE_F_NONBLOCK)
    os.write(writer, b"to disk")
    fd = new_file()
    yield os.splice(reader, fd, 99), os.pread(fd, 99, 0)
    os.write(fd, bytes(LARGE))
    sink = child(lambda: c.close() or int(_read_all(d.fileno()) != LARGE))
    yield os.sendfile(c.fileno(), fd, 7, 2 * LARGE), c.close(), exit_code(sink)


def full_backlog_of_a_unix_socket():
    listener = socket.socket(socket.AF_UNIX)
    listener.bind("s")
    listener.listen(0)
    first, second, third = (socket.socket(socket.AF_UNIX) for _ in range(3))
    first.connect("s")
    second.setblocking(False)
    later(listener.accept)
    return outcome(second.connect, "s"), outcome(third.connect, "s")


def passing_a_descriptor():
    a, b = socket.socketpair()
    ours, theirs = connection()
    socket.send_fds(a, [b"x"], [theirs.fileno()])
    theirs.close()
    received = socket.socket(fileno=socket.recv_fds(b, 1, 1)[1][0])
    ours.send(b"still there")
    return received.family.name, received.recv(99), received.getpeername() == ours.getsockname()


def readiness():
    reader, writer = os.pipe()
    yield events(reader), events(writer), outcome(select.select, [999], [], [], 0)
    os.close(writer)
    yield events(reader)


def terminal():
    master, slave = os.openpty()
    os.write(master, b"typed\n")
    return os.isatty(slave), os.read(slave, 99), os.read(master, 99)
