"""Who gets a signal, and what it does to a call that waits."""
import ctypes
import fcntl
import os
import select
import signal
import socket
import struct
import threading
import time

from common import MOMENT, child, events, libc, new_file, outcome, result


def _signal_soon(number=signal.SIGUSR1):
    me = os.getpid()
    return child(lambda: time.sleep(MOMENT) or os.kill(me, number))


def the_main_thread_gets_it():
    signal.signal(signal.SIGUSR1, lambda *_: None)
    for _ in range(4):
        threading.Thread(target=threading.Event().wait, daemon=True).start()
    for _ in range(5):
        _signal_soon()
        yield result(libc.poll(None, 0, 3000))


def restarting():
    """Each call is interrupted first, and can go on a moment later."""
    signal.signal(signal.SIGUSR1, lambda *_: None)
    room = ctypes.create_string_buffer(8)
    for restarts in False, True:
        signal.siginterrupt(signal.SIGUSR1, not restarts)
        (reader, writer), fd = os.pipe(), new_file()
        calls = {"read": lambda: libc.read(reader, room, 1),
                 "poll": lambda: libc.poll(ctypes.create_string_buffer(struct.pack("ihh", reader, select.POLLIN, 0)), 1, 5000),
                 "wait": lambda: min(0, libc.waitpid(helper, None, 0)),
                 "lock": lambda: libc.lockf(fd, 1, 0) or libc.lockf(fd, 0, 0)}
        for name, call in calls.items():
            helper = child(lambda: fcntl.lockf(fd, fcntl.LOCK_EX) or time.sleep(2.5 * MOMENT) or os.write(writer, b"x") and 0)
            time.sleep(MOMENT / 2)
            sender = _signal_soon()
            yield restarts, name, result(call())
            for pid in helper, sender:
                outcome(os.waitpid, pid, 0)
            if "POLLIN" in events(reader):
                os.read(reader, 9)


def the_rest_of_a_sleep():
    signal.signal(signal.SIGUSR1, lambda *_: None)
    rest = (ctypes.c_long * 2)()
    _signal_soon()
    return result(libc.nanosleep(struct.pack("ll", 10, 0), rest)), rest[0] in (8, 9)


def queued_with_a_value():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGRTMIN])
    for _ in range(2):
        libc.sigqueue(os.getpid(), signal.SIGRTMIN, 42)
    found = [signal.sigtimedwait([signal.SIGRTMIN], 0.05) for _ in range(3)]
    return [info and (info.si_code, info.si_pid == os.getpid(), info.si_status) for info in found]


def suspending():
    signal.signal(signal.SIGUSR1, lambda *_: print("handled"))
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    nothing = bytes(128)
    os.kill(os.getpid(), signal.SIGUSR1)
    yield result(libc.sigsuspend(nothing))
    _signal_soon()
    yield result(libc.pselect(0, None, None, None, None, nothing)), signal.pthread_sigmask(signal.SIG_BLOCK, [])


def signalfd():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGUSR2])
    fd = libc.signalfd(-1, struct.pack("Q120x", 1 << signal.SIGUSR1 - 1 | 1 << signal.SIGUSR2 - 1), 0)
    yield events(fd), outcome(os.read, fd, 1), os.readlink(f"/proc/self/fd/{fd}")
    sender = _signal_soon()
    number, _, _, pid = struct.unpack_from("IiiI", os.read(fd, 1024))
    yield number, pid == sender, events(fd)
    os.kill(os.getpid(), signal.SIGUSR1)
    os.kill(os.getpid(), signal.SIGUSR2)
    yield len(os.readv(fd, [bytearray(1024)]) * "x")


def sigio():
    signal.signal(signal.SIGIO, lambda *_: None)
    a, b = socket.socketpair()
    fcntl.fcntl(a, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(a, fcntl.F_SETFL, os.O_ASYNC)
    child(lambda: time.sleep(MOMENT) or b.send(b"x") and time.sleep(2 * MOMENT))
    return result(libc.poll(None, 0, 3000))


def wrong_targets():
    return outcome(os.kill, 4_000_000, 0), outcome(os.kill, os.getpid(), 99), outcome(os.killpg, 4_000_000, 0)
