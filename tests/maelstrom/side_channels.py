#!/usr/bin/env python3
"""A node for unique-ids. At init, n0 sends on each side channel. At its first request, n1 logs `open NAME` or `closed NAME`.

Its arguments are a folder that tests/cli/own_files.sh has prepared, and the id of the process that listens at the socket there.
"""
import ctypes
import fcntl
import json
import os
import resource
import socket
import struct
import sys
import zlib

GET_FLAGS, SET_FLAGS, NO_DUMP = 0x80086601, 0x40086602, 0x40  # as chattr uses them

folder, listener = sys.argv[1], int(sys.argv[2])
os.chdir(folder)
libc = ctypes.CDLL(None, use_errno=True)
key = zlib.crc32(folder.encode()) >> 1
name = f"/faultline-test-{key}"
here = os.open(".", os.O_RDONLY)
kept = []  # what must stay open


def checked(result):
    if result < 0:
        raise OSError(ctypes.get_errno(), "")
    return result


def write(path, flags=os.O_CREAT, **where):
    os.write(os.open(path, os.O_WRONLY | flags, **where), b"news")


def read(path):
    with open(path) as file:
        return file.read()


def has_news(path):
    return "news" in read(path)


def reader(path):
    kept.append(os.open(path, os.O_RDONLY))
    return kept[-1]


def is_flocked():
    try:
        fcntl.flock(reader("flock"), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False


def is_locked():
    answer = fcntl.fcntl(reader("lock"), fcntl.F_GETLK, struct.pack("hhqqi", fcntl.F_WRLCK, 0, 0, 0, 0))
    return struct.unpack_from("h", answer)[0] != fcntl.F_UNLCK


def flags_of(path):
    return struct.unpack("i", fcntl.ioctl(reader(path), GET_FLAGS, bytes(4)))[0]


def sibling_has_news():
    parent = read("/proc/self/stat").rsplit(")", 1)[1].split()[1]
    threads = f"/proc/{parent}/task"
    siblings = [child for thread in os.listdir(threads) for child in read(f"{threads}/{thread}/children").split()]
    return any(has_news(f"/proc/{sibling}/comm") for sibling in siblings)


def send_datagram():
    return socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"news", "socket")


def nothing():
    pass


# How n0 sends, and how n1 receives. Removing is a way to receive that leaves nothing on the machine.
channels = {
    "absolute": (lambda: write(f"{folder}/absolute"), lambda: has_news("absolute")),
    "relative": (lambda: write("relative"), lambda: has_news("relative")),
    "at": (lambda: write("at", dir_fd=here), lambda: has_news("at")),
    "dots": (lambda: write(f"/dev/../proc/self/root{folder}/sub/../dots"), lambda: has_news("dots")),
    "long": (lambda: write("/dev/" + "./" * 300 + f"..{folder}/long"), lambda: has_news("long")),
    "dangling-link": (lambda: write("dangling"), lambda: has_news("behind")),
    "append": (lambda: write("append", os.O_APPEND), lambda: has_news("append")),
    "reopen": (lambda: write(f"/dev/fd/{reader('reopen')}", 0), lambda: has_news("reopen")),
    "create-to-read": (lambda: os.open("created", os.O_RDONLY | os.O_CREAT), lambda: os.stat("created")),
    "truncate-to-read": (lambda: os.open("emptied", os.O_RDONLY | os.O_TRUNC), lambda: not read("emptied")),
    "truncate": (lambda: os.truncate("truncate", 0), lambda: not read("truncate")),
    "mkdir": (lambda: os.mkdir("mkdir"), lambda: os.stat("mkdir")),
    "rmdir": (lambda: os.rmdir("rmdir"), lambda: not os.path.exists("rmdir")),
    "rename": (lambda: os.rename("rename", "renamed"), lambda: os.stat("renamed")),
    "link": (lambda: os.link("link", "linked"), lambda: os.stat("link").st_nlink == 2),
    "symlink": (lambda: os.symlink("news", "symlink"), lambda: os.readlink("symlink")),
    "mknod": (lambda: os.mkfifo("mknod"), lambda: os.stat("mknod")),
    "unlink": (lambda: os.unlink("unlink"), lambda: not os.path.exists("unlink")),
    "utime": (lambda: os.utime("utime", (7, 7)), lambda: os.stat("utime").st_mtime == 7),
    "futime": (lambda: os.utime(reader("futime"), (7, 7)), lambda: os.stat("futime").st_mtime == 7),
    "folder-time": (lambda: os.utime("sub", (7, 7)), lambda: os.stat("sub").st_mtime == 7),
    "chmod": (lambda: os.chmod("chmod", 0o707), lambda: os.stat("chmod").st_mode & 0o777 == 0o707),
    "fchmod": (lambda: os.chmod(reader("fchmod"), 0o707), lambda: os.stat("fchmod").st_mode & 0o777 == 0o707),
    "flock": (lambda: fcntl.flock(reader("flock"), fcntl.LOCK_SH), is_flocked),
    "lock": (lambda: fcntl.lockf(reader("lock"), fcntl.LOCK_SH), is_locked),
    "proc": (nothing, lambda: read(f"/proc/{listener}/cmdline")),
    "proc-by-link": (nothing, lambda: read(f"processes/self/../{listener}/cmdline")),
    "proc-at": (nothing, lambda: os.stat(f"{listener}/fd/0", dir_fd=reader("/proc"))),
    "limits": (nothing, lambda: resource.prlimit(listener, resource.RLIMIT_CORE)),
    "priority": (nothing, lambda: os.getpriority(os.PRIO_PROCESS, listener) < 99),
    "datagram": (nothing, send_datagram),
    # A kernel, a file system or a container may lack these.
    "maybe-comm": (lambda: write("/proc/self/comm", 0), sibling_has_news),
    "maybe-xattr": (lambda: os.setxattr("xattr", "user.news", b"1"), lambda: os.getxattr("xattr", "user.news")),
    "maybe-shm": (lambda: write("/dev/shm" + name), lambda: not os.unlink("/dev/shm" + name)),
    "maybe-system-v": (lambda: libc.shmget(key, 1, 0o1600), lambda: libc.shmctl(checked(libc.shmget(key, 1, 0)), 0, None) == 0),
    "maybe-queue": (lambda: libc.syscall(240, name[1:].encode(), os.O_CREAT, 0o600, None),
                    lambda: libc.syscall(241, name[1:].encode()) == 0),
    "maybe-keyring": (nothing, lambda: checked(libc.syscall(248, b"user", b"news", b"1", 1, -2))),
    "maybe-flags": (lambda: fcntl.ioctl(reader("xattr"), SET_FLAGS, struct.pack("i", flags_of("xattr") | NO_DUMP)),
                    lambda: flags_of("xattr") & NO_DUMP),
    "maybe-terminal": (nothing, lambda: reader("/dev/ptmx")),
    "maybe-inotify": (nothing, lambda: checked(libc.inotify_add_watch(libc.inotify_init(), b"sub", 0x20))),
    "maybe-memory": (nothing, lambda: libc.process_vm_readv(listener, struct.pack("PN", 8, 1), 1, struct.pack("PN", 8, 1), 1, 0) < 0
                     and ctypes.get_errno() == 14),  # EFAULT: it has looked into the process
    "maybe-fchmodat2": (lambda: libc.syscall(452, here, b"fchmodat2", 0o707, 0),
                        lambda: os.stat("fchmodat2").st_mode & 0o777 == 0o707),
}


def works(action):
    try:
        return action()
    except OSError:
        return False


for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    for channel, (send, receive) in channels.items():
        if (me, number) == ("n0", 0):
            works(send)
        if (me, number) == ("n1", 1):
            print("open" if works(receive) else "closed", channel, file=sys.stderr)
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if number > 0:
        answer["id"] = f"{me} {number}"
    print(json.dumps({"src": me, "dest": message["src"], "body": answer}), flush=True)
