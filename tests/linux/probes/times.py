"""Clocks, sleeps and timers."""
import ctypes
import os
import resource
import select
import signal
import struct
import threading
import time

from common import MOMENT, child, events, exit_code, later, libc, outcome, result

TFD_TIMER_ABSTIME = 1


def _setting(value, interval=0):
    return struct.pack("4l", *divmod(int(interval * 1e9), 10**9), *divmod(int(value * 1e9), 10**9))


def cpu_time():
    def used():
        return time.process_time(), time.thread_time(), resource.getrusage(resource.RUSAGE_SELF).ru_utime, os.times().user

    before = used()
    time.sleep(2 * MOMENT)
    yield [after - first < MOMENT for first, after in zip(before, used())]
    while time.process_time() < before[0] + 0.05:
        pass
    yield "a loop uses some"


def a_timer_of_cpu_time():
    fired = []
    signal.signal(signal.SIGPROF, lambda *_: fired.append(True))
    signal.setitimer(signal.ITIMER_PROF, 0.02)
    time.sleep(MOMENT)
    yield fired
    deadline = time.monotonic() + 20
    while not fired and time.monotonic() < deadline:
        pass
    yield fired


def yielding_is_quick():
    began = time.process_time()
    for _ in range(1000):
        os.sched_yield()
    return time.process_time() - began < 0.5


def select_counts_down():
    reader, writer = os.pipe()
    later(os.write, writer, b"x", delay=1.1)
    left = (ctypes.c_long * 2)(9, 0)
    return libc.select(reader + 1, (ctypes.c_ulong * 16)(1 << reader), None, None, left), left[0] < 8


def wrong_times():
    yield [result(libc.nanosleep(struct.pack("ll", *given), None)) for given in ((-1, 0), (0, 10**9), (0, 0))]
    yield outcome(time.clock_gettime, 99), outcome(time.clock_getres, 99), time.clock_getres(time.CLOCK_MONOTONIC)
    yield outcome(time.clock_settime, time.CLOCK_REALTIME, 0), result(libc.timerfd_create(99, 0))


def timerfd():
    fd = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    copy = os.dup(fd)
    os.close(fd)
    yield (result(libc.timerfd_settime(copy, 0, _setting(0.01, 0.01), None)), outcome(os.read, copy, 1),
           outcome(os.write, copy, bytes(8)))
    time.sleep(0.1)
    yield events(copy), struct.unpack("Q", os.read(copy, 99))[0] >= 9, exit_code(child(lambda: len(os.read(copy, 8))))
    libc.timerfd_settime(copy, 0, _setting(0), None)
    yield select.select([copy], [], [], 0.05)[0], result(libc.timerfd_settime(os.pipe()[0], 0, _setting(1), None))


def deadlines_on_the_wall_clock():
    fd = libc.timerfd_create(time.CLOCK_REALTIME, 0)
    for offset in -5, MOMENT:
        deadline = time.time() + offset
        libc.timerfd_settime(fd, TFD_TIMER_ABSTIME, _setting(deadline), None)
        yield os.read(fd, 8), time.time() >= deadline - 1e-6


def alarms():
    yield signal.alarm(100) > 0, signal.alarm(0), signal.getitimer(signal.ITIMER_REAL)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    signal.setitimer(signal.ITIMER_REAL, 0.01, 5)
    yield signal.sigwait([signal.SIGALRM]), signal.getitimer(signal.ITIMER_REAL)[1], exit_code(child(lambda: signal.alarm(0)))


def a_thread_that_spins():
    """It has the interpreter's lock, which the other thread asks for after a time."""
    done = []
    threading.Timer(0.05, done.append, [True]).start()
    while not done:
        pass
    return done
