"""Children, groups, and what processes share: futexes and System V IPC."""
import ctypes
import mmap
import os
import signal
import struct
import threading
import time

from common import MOMENT, child, connection, exit_code, later, libc, new_file, outcome, readable, result, syscall

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36


def _address(memory):
    return ctypes.c_void_p(ctypes.addressof(ctypes.c_char.from_buffer(memory)))


def _shared_mutex(setter):
    page, attributes = mmap.mmap(-1, 4096), ctypes.create_string_buffer(16)
    libc.pthread_mutexattr_setpshared(attributes, 1)
    setter(attributes, 1)
    libc.pthread_mutex_init(_address(page), attributes)
    return page


def waiting():
    yield outcome(os.wait)
    pid = child(lambda: time.sleep(MOMENT) or 3)
    yield os.waitpid(pid, os.WNOHANG), os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG), outcome(os.waitpid, os.getpid(), 0)
    info = os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    yield info.si_pid == pid, info.si_status, info.si_code, outcome(os.kill, pid, 0), exit_code(pid), outcome(os.kill, pid, 0)
    handle = os.pidfd_open(child(lambda: time.sleep(9)))
    signal.pidfd_send_signal(handle, signal.SIGTERM)
    yield readable(handle), os.waitid(os.P_PIDFD, handle, os.WEXITED).si_status


def waiting_for_a_group():
    outsider = child(lambda: 1)
    leader = child(lambda: time.sleep(2 * MOMENT) or 2)
    os.setpgid(leader, leader)
    return os.waitpid(-leader, 0)[0] == leader, outcome(os.waitpid, -leader, 0), os.waitpid(0, 0)[0] == outsider


def children_that_are_ignored():
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    child(time.sleep, MOMENT)
    return outcome(os.wait)


def a_subreaper_gets_orphans():
    libc.prctl(PR_SET_CHILD_SUBREAPER, 1)
    me = os.getpid()
    os.waitpid(child(lambda: child(lambda: time.sleep(MOMENT) or 5 + (os.getppid() == me)) and 0), 0)
    return os.waitstatus_to_exitcode(os.wait()[1]), outcome(os.wait)


def the_death_of_a_parent():
    for number in signal.SIGTERM, signal.SIGKILL:
        reader, writer = os.pipe()
        parent = child(lambda: child(lambda: libc.prctl(PR_SET_PDEATHSIG, number) or time.sleep(30)) and time.sleep(MOMENT))
        os.close(writer)
        yield exit_code(parent), readable(reader)


def stopping_and_continuing():
    reader, writer = os.pipe()
    pid = child(lambda: time.sleep(MOMENT) or os.write(writer, b"x") and time.sleep(9))
    os.kill(pid, signal.SIGSTOP)
    yield os.WSTOPSIG(os.waitpid(pid, os.WUNTRACED)[1]), readable(reader, 2 * MOMENT), open(f"/proc/{pid}/stat").read().split()[2]
    os.kill(pid, signal.SIGCONT)
    yield os.WIFCONTINUED(os.waitpid(pid, os.WCONTINUED)[1]), readable(reader)
    os.kill(pid, signal.SIGSTOP)
    os.kill(pid, signal.SIGKILL)
    yield exit_code(pid)


def a_signal_to_a_group():
    members = [child(time.sleep, 9) for _ in range(2)]
    for pid in members:
        os.setpgid(pid, members[0])
    os.killpg(members[0], signal.SIGTERM)
    return [exit_code(pid) for pid in members], outcome(os.killpg, members[0], 0)


def exec_by_a_second_thread():
    return exit_code(child(lambda: later(os.execv, "/bin/sh", ["sh", "-c", "exit 4"]).join()))


def a_semaphore_at_two_addresses():
    fd = new_file(content=bytes(2 * mmap.PAGESIZE))
    mine = mmap.mmap(fd, mmap.PAGESIZE, offset=mmap.PAGESIZE)
    libc.sem_init(_address(mine), 1, 0)

    def post():
        theirs = mmap.mmap(fd, 0)
        time.sleep(MOMENT)
        libc.sem_post(ctypes.c_void_p(_address(theirs).value + mmap.PAGESIZE))

    child(post)
    return result(libc.sem_wait(_address(mine)))


def a_mutex_whose_owner_dies():
    page = _shared_mutex(libc.pthread_mutexattr_setrobust)
    child(lambda: libc.pthread_mutex_lock(_address(page)) or time.sleep(2 * MOMENT))
    time.sleep(MOMENT)
    return os.strerror(libc.pthread_mutex_lock(_address(page)))


def _after_the_main_thread(work, before=lambda: None):
    """The exit code of a child whose main thread exits, while another one does the work. That gets the main thread's handle."""
    def run():
        before()
        libc.pthread_self.restype = ctypes.c_ulong
        main = ctypes.c_ulong(libc.pthread_self())
        later(lambda: os._exit(work(main)), delay=0)
        time.sleep(MOMENT)
        syscall("exit", 3)

    return exit_code(child(run))


def the_main_thread_is_joined():
    def state(main):
        libc.pthread_join(main, None)
        for _ in range(50):  # Linux wakes the joiner before the thread is a zombie
            if open(f"/proc/{os.getpid()}/stat").read().split()[2] == "Z":
                return 0
            time.sleep(MOMENT / 4)
        return 1

    yield _after_the_main_thread(lambda main: libc.pthread_join(main, None))
    yield _after_the_main_thread(lambda main: time.sleep(2 * MOMENT) or libc.pthread_join(main, None))
    yield _after_the_main_thread(state)
    yield _after_the_main_thread(lambda main: libc.pthread_join(main, None) or os.execv("/bin/sh", ["sh", "-c", "exit 4"]))
    yield _after_the_main_thread(lambda main: libc.pthread_join(main, None) or syscall("exit", 3))
    yield _after_the_main_thread(lambda main: libc.pthread_join(main, None) or exit_code(child(lambda: 5)))


def the_main_thread_leaves_mutexes():
    def with_priority(attributes, on):
        libc.pthread_mutexattr_setrobust(attributes, on)
        libc.pthread_mutexattr_setprotocol(attributes, on)

    for setter in libc.pthread_mutexattr_setrobust, with_priority:
        pages = [_shared_mutex(setter) for _ in range(2)]
        yield os.strerror(_after_the_main_thread(lambda main: min(libc.pthread_mutex_lock(_address(page)) for page in pages),
                                                 before=lambda: [libc.pthread_mutex_lock(_address(page)) for page in pages]))


def signals_after_the_main_thread():
    def sent(send, number):
        return lambda main: libc.pthread_join(main, None) or send(number) or time.sleep(MOMENT) or 0

    def to_process(number):
        os.kill(os.getpid(), number)

    def to_main_thread(number):
        return syscall("tgkill", os.getpid(), os.getpid(), number)

    def awaited(main):
        libc.pthread_join(main, None)
        child(lambda: time.sleep(MOMENT) or os.kill(os.getppid(), signal.SIGUSR1))
        return signal.sigwait([signal.SIGUSR1])

    def interrupted(main):
        libc.pthread_join(main, None)
        child(lambda: time.sleep(MOMENT) or os.kill(os.getppid(), signal.SIGUSR1))
        return -libc.pause()

    for send in to_process, to_main_thread:
        yield [_after_the_main_thread(sent(send, number)) for number in (signal.SIGTERM, signal.SIGKILL)]
    yield _after_the_main_thread(awaited, before=lambda: signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1]))
    yield _after_the_main_thread(interrupted, before=lambda: signal.signal(signal.SIGUSR1, print))


def a_mutex_with_priority():
    page = _shared_mutex(libc.pthread_mutexattr_setprotocol)
    holder = child(lambda: libc.pthread_mutex_lock(_address(page)) or time.sleep(2 * MOMENT)
                   or libc.pthread_mutex_unlock(_address(page)))
    time.sleep(MOMENT)
    return ([call(_address(page)) for call in (libc.pthread_mutex_trylock, libc.pthread_mutex_lock, libc.pthread_mutex_unlock)],
            exit_code(holder))


def futex_calls():
    wait, wake, wake_op = 0, 1, 5
    words = (ctypes.c_uint32 * 2)(1, 5)
    second = ctypes.addressof(words) + 4
    yield (syscall("futex", words, wait, 0, 0), syscall("futex", words, wait, 1, struct.pack("ll", 0, 1000)),
           syscall("futex", words, wake, 1))
    yield syscall("futex", second + 1, wake, 1), syscall("futex", words, wait, 1, struct.pack("ll", 0, -1))
    yield syscall("futex", words, 99)
    waiters = [later(syscall, "futex", second, wait, 5, 0, delay=0) for _ in range(3)]
    time.sleep(MOMENT)
    add_two_if_five = 1 << 28 | 2 << 12 | 5
    yield syscall("futex", words, wake_op, 1, 2, second, add_two_if_five), words[1], syscall("futex", second, wake, 9)
    yield [waiter.join() for waiter in waiters]


def system_v_semaphores():
    no_wait, remove = 0o4000, 0
    group = libc.semget(0, 1, 0o600)
    take, give = struct.pack("Hhh", 0, -1, 0), struct.pack("Hhh", 0, 1, 0)
    yield (result(libc.semop(group, struct.pack("Hhh", 0, -1, no_wait), 1)),
           result(libc.semtimedop(group, take, 1, struct.pack("ll", 0, 10**7))))
    child(lambda: time.sleep(MOMENT) or libc.semop(group, give, 1) or time.sleep(MOMENT) or libc.semctl(group, 0, remove))
    yield result(libc.semop(group, take, 1)), result(libc.semop(group, take, 1))


def system_v_messages():
    queue, room = libc.msgget(0, 0o600), ctypes.create_string_buffer(16)
    child(lambda: time.sleep(MOMENT) or libc.msgsnd(queue, struct.pack("l4s", 1, b"text"), 4, 0))
    return result(libc.msgrcv(queue, room, 8, 0, 0)), room.raw[8:12]


def scheduling():
    yield os.sched_getscheduler(0), outcome(os.sched_getscheduler, -1), outcome(os.sched_getscheduler, 2 ** 30)
    yield outcome(os.sched_setparam, 0, os.sched_param(0)), outcome(os.sched_setparam, 0, os.sched_param(5))
    yield outcome(os.sched_setaffinity, 0, []), outcome(os.sched_setaffinity, 0, os.sched_getaffinity(0))
    yield 0 <= os.sched_rr_get_interval(0) < 1


def terminal_of_new_session():
    def has_none():
        os.setsid()
        return outcome(os.open, "/dev/tty", os.O_WRONLY | os.O_CREAT) != "ENXIO"

    yield exit_code(child(has_none))


def _pause_parent():
    os.kill(os.getppid(), signal.SIGSTOP)
    time.sleep(MOMENT)
    os.kill(os.getppid(), signal.SIGCONT)


def a_crowd_of_threads_waits():
    """A node sets long waits aside. Each kind must still end, also after its process was stopped."""
    count = 40
    pipes = [os.pipe() for _ in range(count)]
    locks = [threading.Semaphore(0) for _ in range(count)]
    shared = connection()
    ended = []
    waits = {"pipe": lambda n: os.read(pipes[n][0], 1), "lock": lambda n: locks[n].acquire(),
             "time": lambda _: time.sleep(5 * MOMENT), "socket": lambda _: shared[0].recv(1)}
    threads = [threading.Thread(target=lambda kind=kind, n=n: ended.append((kind, waits[kind](n))))
               for kind in waits for n in range(count)]
    for thread in threads:
        thread.start()
    for _ in range(100):
        time.sleep(0.001)
    yield exit_code(child(_pause_parent))
    for (_, writer), lock in zip(pipes, locks):
        os.write(writer, b"p")
        lock.release()
    shared[1].sendall(b"s" * count)
    for thread in threads:
        thread.join()
    yield [(end, ended.count(end)) for end in sorted(set(ended), key=str)]
