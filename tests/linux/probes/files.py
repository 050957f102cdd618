"""Files, folders, locks and mappings."""
import ctypes
import fcntl
import mmap
import os
import stat
import struct
import time

from common import MOMENT, child, exit_code, later, libc, new_file, outcome, readable, result, shell, syscall

TICK = 0.03  # more than the grain of a file's time


def _moved_times(path, change):
    before = os.stat(path)
    time.sleep(TICK)
    change()
    after = os.stat(path)
    return [name for name in ("atime", "mtime", "ctime") if getattr(after, f"st_{name}_ns") != getattr(before, f"st_{name}_ns")]


def three_times():
    for folder in ".", "/dev/shm":
        path = f"{folder}/times-{os.getpid()}"
        fd = new_file(path, b"x")
        yield "write", _moved_times(path, lambda: os.write(fd, b"y"))
        yield "chmod", _moved_times(path, lambda: os.fchmod(fd, 0o600))
        yield "truncate", _moved_times(path, lambda: os.ftruncate(fd, 1))
        yield "link", _moved_times(path, lambda: os.link(path, path + "2"))
        yield "unlink", _moved_times(path, lambda: os.unlink(path + "2"))
        yield "touch", _moved_times(path, lambda: os.utime(path))
        yield "stat", _moved_times(path, lambda: None)
        yield "is recent", abs(time.time() - os.stat(path).st_mtime) < 5
        os.unlink(path)


def times_of_folders():
    os.mkdir("d")
    yield "create", _moved_times("d", lambda: new_file("d/a"))
    yield "rename", _moved_times("d", lambda: os.rename("d/a", "d/b"))
    yield "write", _moved_times("d", lambda: new_file("d/b", b"x"))
    yield "unlink", _moved_times("d", lambda: os.unlink("d/b"))


def given_times():
    new_file()
    os.symlink("file", "link")
    os.utime("file", ns=(1_000_000_001, 4_000_000_000_000_000_002))
    os.utime("link", ns=(3, 4), follow_symlinks=False)
    link = os.lstat("link")
    return os.stat("file").st_atime_ns, os.stat("file").st_mtime_ns, link.st_atime_ns, link.st_mtime_ns


def deleted_file():
    fd = new_file(content=b"kept")
    os.link("file", "second")
    for name in "file", "second":
        os.unlink(name)
        yield os.fstat(fd).st_nlink, os.pread(fd, 9, 0)


def script_that_was_just_written():
    return shell(r"printf '#!/bin/sh\necho ran\n' >s; chmod +x s; ./s; cp /bin/true t; ./t; echo $?")


def inotify_sees_a_replacement():
    delete_self, modify = 0x400, 0x2
    for name in "old", "new":
        os.close(new_file(name, b"x"))
    watcher = libc.inotify_init()
    libc.inotify_add_watch(watcher, b"old", delete_self | modify)
    os.rename("new", "old")
    return readable(watcher) and struct.unpack_from("iI", os.read(watcher, 4096))[1] == delete_self


def room():
    fd = new_file()
    os.posix_fallocate(fd, 0, 1 << 20)
    yield "allocated", os.fstat(fd).st_size, os.fstat(fd).st_blocks >= 2048
    keep_size = 1
    yield "beyond", result(libc.fallocate(fd, keep_size, ctypes.c_long(0), ctypes.c_long(2 << 20))), os.fstat(fd).st_size
    yield "wrong", outcome(os.posix_fallocate, fd, 0, 0), outcome(os.posix_fallocate, os.open("file", os.O_RDONLY), 0, 1)
    sparse = new_file("sparse")
    os.ftruncate(sparse, 1 << 24)
    yield "hole", os.fstat(sparse).st_blocks


def listing():
    names = {f"{number}-{'x' * (number % 200)}" for number in range(700)}
    for name in names:
        os.close(new_file(name))
    yield set(os.listdir()) == names, len(os.listdir())
    yield all(entry.inode() == entry.stat().st_ino and entry.is_file() for entry in os.scandir())
    removed = 0
    for entry in os.scandir():
        os.unlink(entry.name)
        removed += 1
    yield removed, os.listdir()


def identity():
    new_file("a")
    new_file("b")
    os.link("a", "c")
    os.symlink("a", "d")
    yield [os.path.samefile("a", other) for other in "bcd"]
    before = os.stat("a").st_ino
    os.rename("a", "e")
    yield os.stat("e").st_ino == before, os.path.samefile("/usr/bin", "/usr/bin/."), os.path.samefile("/usr/bin", "/usr/lib")
    yield shell("stat -c '%s %a %h %F' e d"), shell("ls -1 | xargs")


def own_descriptors_by_name():
    fd = new_file(content=b"content")
    os.symlink(f"/dev/fd/{fd}", "link")
    for path in f"/proc/self/fd/{fd}", f"/proc/thread-self/fd/{fd}", f"/dev/fd/{fd}", "link":
        os.pwrite(fd, b"content", 0)
        yield _moved_times("file", lambda: os.close(os.open(path, os.O_WRONLY | os.O_TRUNC))), os.fstat(fd).st_size


def unnamed_and_direct():
    fd = os.open(".", os.O_TMPFILE | os.O_RDWR)
    os.write(fd, b"x")
    follow = 0x400
    yield os.fstat(fd).st_nlink, result(libc.linkat(-100, f"/proc/self/fd/{fd}".encode(), -100, b"named", follow)), os.listdir()


def record_locks():
    fd = new_file()
    holder = child(lambda: fcntl.lockf(fd, fcntl.LOCK_EX) or time.sleep(3 * MOMENT))
    time.sleep(MOMENT)
    yield outcome(fcntl.lockf, fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    yield outcome(fcntl.lockf, fd, fcntl.LOCK_EX), exit_code(holder)


def whole_file_locks():
    first, second = new_file(), new_file()
    fcntl.flock(first, fcntl.LOCK_EX)
    yield outcome(fcntl.flock, second, fcntl.LOCK_SH | fcntl.LOCK_NB)
    child(lambda: time.sleep(MOMENT) or fcntl.flock(first, fcntl.LOCK_UN))
    yield outcome(fcntl.flock, second, fcntl.LOCK_SH)


def mappings():
    page = mmap.PAGESIZE
    fd = new_file(content=bytes(2 * page))
    memory = mmap.mmap(fd, 2 * page)
    memory[page:page + 3] = b"new"
    yield memory.flush(page, page), os.pread(fd, 3, page), outcome(memory.flush, 1, 1)


def large_mappings():
    """The tracer chooses their addresses."""
    memory = mmap.mmap(-1, 3 << 20, mmap.MAP_PRIVATE)
    memory[-3:] = b"end"
    neighbour = mmap.mmap(new_file(content=bytes(3 << 20)), 0)
    for size in 64 << 20, 4 << 20, 5 << 20:
        memory.resize(size)
        yield len(memory), memory.find(b"end"), len(neighbour)
    yield outcome(memory.resize, 1 << 60), outcome(mmap.mmap, -1, 1 << 60), outcome(mmap.mmap, os.pipe()[0], 4 << 20)


def copies():
    source, target = new_file("a", b"0123456789"), new_file("b")
    yield os.copy_file_range(source, target, 4, 2), os.sendfile(target, source, 7, 99), os.pread(target, 99, 0)
    yield os.pwritev(target, [b"a", b"b"], 0, os.RWF_DSYNC), os.pwritev(target, [b"z"], 0, os.RWF_APPEND), os.pread(target, 99, 0)


def native_aio():
    read, write, sync, with_eventfd = 0, 1, 2, 1
    context, fd, counter = ctypes.c_ulong(), new_file(), os.eventfd(0)
    yield syscall("io_setup", 4, ctypes.byref(context))
    for opcode, data in (write, b"hello"), (sync, b""), (read, bytes(9)):
        buffer = ctypes.create_string_buffer(data, len(data) + 1)
        address = ctypes.addressof(buffer) if data else 0
        request = ctypes.create_string_buffer(struct.pack("QIIHhIQQqQII", 7, 0, 0, opcode, 0, fd, address, len(data), 0, 0,
                                                          with_eventfd, counter))
        event = ctypes.create_string_buffer(32)
        submitted = syscall("io_submit", context.value, 1, ctypes.byref(ctypes.c_void_p(ctypes.addressof(request))))
        yield submitted, os.eventfd_read(counter), syscall("io_getevents", context.value, 1, 1, event, 0)
        yield struct.unpack("QQqq", event.raw)[::2], buffer.value
    destroyer = later(syscall, "io_destroy", context.value)
    yield syscall("io_getevents", context.value, 1, 1, event, 0)
    destroyer.join()
    context.value = 0
    syscall("io_setup", 4, ctypes.byref(context))
    yield syscall("io_destroy", context.value), syscall("io_destroy", context.value)


def special_files():
    os.mkfifo("fifo")
    yield stat.filemode(os.stat("fifo").st_mode), outcome(os.mknod, "device", stat.S_IFCHR | 0o600, os.makedev(1, 3))
    yield outcome(os.write, os.open("/dev/full", os.O_WRONLY), b"x"), os.read(os.open("/dev/zero", os.O_RDONLY), 2)
    yield outcome(os.fsync, os.pipe()[0]), outcome(os.fsync, 999), outcome(os.fsync, os.open(".", os.O_RDONLY))
    yield [result(libc.syncfs(fd)) for fd in (os.pipe()[0], -1, os.open(".", os.O_PATH))]


def rights():
    os.mkdir("closed", 0)
    os.close(os.open("read-only", os.O_CREAT, 0o444))
    yield (outcome(os.stat, "closed/x"), outcome(os.listdir, "closed"), outcome(new_file, "closed/x"),
           outcome(os.truncate, "read-only", 0))
    yield outcome(os.open, "read-only", os.O_WRONLY | os.O_TRUNC), os.stat("read-only").st_uid == os.getuid()
    os.rmdir("closed")
