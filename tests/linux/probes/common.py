"""What the probes share."""
import ctypes
import errno
import os
import select
import socket
import subprocess
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long
# Long enough for another thread or process to reach its wait, even on a busy machine.
MOMENT = 0.2
PROCESSORS = "x86_64", "aarch64"
SYSCALLS = {"clone": (56, 220), "close": (3, 57), "close_range": (436, 436), "exit": (60, 93), "futex": (202, 98),
            "io_destroy": (207, 1), "io_getevents": (208, 4), "io_setup": (206, 0), "io_submit": (209, 2), "tgkill": (234, 131)}


def outcome(call, *arguments, **keywords):
    """Its result, or the name of its error."""
    try:
        return call(*arguments, **keywords)
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")


def result(value):
    """The same for a function of the C library."""
    return errno.errorcode[ctypes.get_errno()] if value < 0 else value


def syscall(name, *arguments):
    number = SYSCALLS[name][PROCESSORS.index(os.uname().machine)]
    return result(libc.syscall(ctypes.c_long(number), *(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)))


def shell(line):
    done = subprocess.run(["bash", "-c", line], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.stdout.strip()


def later(call, *arguments, delay=MOMENT):
    def work():
        time.sleep(delay)
        call(*arguments)

    thread = threading.Thread(target=work, daemon=True)
    thread.start()
    return thread


def child(call, *arguments):
    """What the call returns is the child's exit code."""
    pid = os.fork()
    if pid == 0:
        code = 99
        try:
            code = call(*arguments) or 0
        finally:
            os._exit(code)
    return pid


def exit_code(pid):
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def events(file, patience=0):
    poller = select.poll()
    poller.register(file, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    found = dict(poller.poll(patience * 1000)).get(file if isinstance(file, int) else file.fileno(), 0)
    return [name for name in ("POLLIN", "POLLOUT", "POLLERR", "POLLHUP", "POLLRDHUP") if found & getattr(select, name)]


def readable(file, patience=5):
    return bool(select.select([file], [], [], patience)[0])


def connection(host="127.0.0.1"):
    with socket.create_server((host, 0), family=socket.AF_INET6 if ":" in host else socket.AF_INET) as listener:
        return socket.create_connection(listener.getsockname()[:2]), listener.accept()[0]


def new_file(name="file", content=b""):
    fd = os.open(name, os.O_CREAT | os.O_RDWR, 0o644)
    os.write(fd, content)
    return fd
