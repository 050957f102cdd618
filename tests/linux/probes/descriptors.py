"""The tracer keeps copies of the sockets and epolls that a process uses. No program may notice."""
import fcntl
import os
import select
import signal
import socket
import time

from common import MOMENT, child, connection, exit_code, later, outcome, readable, syscall

CLONE_FILES = 0x400


def _used(lowest=0):
    """A descriptor that has been written to, and the other end of its connection."""
    near, far = connection()
    with near:
        fd = fcntl.fcntl(near, fcntl.F_DUPFD_CLOEXEC, lowest)
    os.write(fd, b"x")
    far.recv(1)
    return fd, far


def _has_ended(far, patience=5):
    return readable(far, patience) and far.recv(1) == b""


def _close_in_shared_table(fd):
    pid = syscall("clone", CLONE_FILES | signal.SIGCHLD, 0, 0, 0, 0)
    if pid == 0:
        os.close(fd)
        os._exit(0)
    exit_code(pid)


def ways_to_close():
    zero = os.open("/dev/zero", os.O_RDONLY)
    ways = {
        "close": os.close,
        "close with an upper half": lambda fd: syscall("close", fd | 1 << 32),
        "close_range": lambda fd: syscall("close_range", fd - 1, fd + 1, 0),
        "dup2": lambda fd: os.dup2(zero, fd),
        "dup3": lambda fd: os.dup2(zero, fd, inheritable=False),
        "thread": lambda fd: later(os.close, fd, delay=0).join(),
        "shared table": _close_in_shared_table,
    }
    for name, close in ways.items():
        for number in 20, 127, 128:
            fd, far = _used(number)
            close(fd)
            yield name, fd, _has_ended(far), outcome(os.read, fd, 1), outcome(os.close, fd)


def ends_of_a_process():
    def use_and_end(fd, end):
        os.write(fd, b"x")
        end()

    ends = {
        "exit": lambda: None,
        "signal": lambda: os.kill(os.getpid(), signal.SIGTERM),
        "exec": lambda: os.execvp("sleep", ["sleep", "30"]),
    }
    for name, end in ends.items():
        fd, far = _used()
        pid = child(use_and_end, fd, end)
        os.close(fd)
        yield name, far.recv(1), _has_ended(far)
        os.kill(pid, signal.SIGKILL)
        exit_code(pid)


def passed_in_a_message():
    sender, receiver = socket.socketpair()
    fd, far = _used()
    socket.send_fds(sender, [b"x"], [fd])
    os.close(fd)
    yield _has_ended(far, MOMENT)
    [received] = socket.recv_fds(receiver, 1, 1)[1]
    os.write(received, b"y")
    os.close(received)
    yield far.recv(1), _has_ended(far)


def closed_during_a_wait():
    fd, far = _used()
    reader = later(os.read, fd, 1, delay=0)
    time.sleep(MOMENT)
    other, other_far = _used()
    os.dup2(other, fd)
    yield _has_ended(far, MOMENT)
    other_far.send(b"x")
    far.send(b"x")
    reader.join()
    yield readable(far)


def flags_set_through_a_duplicate():
    fd, far = _used()
    os.set_blocking(os.dup(fd), False)
    return outcome(os.read, fd, 1)


def number_of_an_epoll_used_again():
    fd, far = _used()
    for wanted in select.EPOLLIN, select.EPOLLOUT:
        with select.epoll() as epoll:
            epoll.register(fd, wanted)
            yield [found for _, found in epoll.poll(MOMENT)]
