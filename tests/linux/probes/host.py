"""What a host says about itself. The values differ from machine to machine, so these ask whether they fit together."""
import fcntl
import os
import resource
import socket
import struct
import time

from common import MOMENT, child, new_file, outcome, shell


def _fields(path):
    return dict(line.split(":", 1) for line in open(path))


def stat_of_a_process():
    fields = open("/proc/self/stat").read().split()
    yield (len(fields), fields[1], fields[2], [int(fields[n]) for n in (0, 3, 4)] == [os.getpid(), os.getppid(), os.getpgrp()],
           fields[19])
    status = _fields("/proc/self/status")
    yield (status["Name"], status["Threads"], status["TracerPid"], status["Umask"], status["Uid"],
           int(status["VmRSS"].split()[0]) > 0)
    yield (len(open("/proc/self/statm").read().split()), sorted(_fields("/proc/self/io")),
           os.listdir("/proc/self/task") == [str(os.getpid())])


def other_processes():
    sleeper, zombie = child(os.execv, "/bin/sleep", ["sleep", "7.25"]), child(lambda: 0)
    time.sleep(MOMENT)
    yield [open(f"/proc/{pid}/stat").read().split()[1:3] for pid in (sleeper, zombie)], open(f"/proc/{sleeper}/cmdline").read()
    yield (str(sleeper) in os.listdir("/proc"), shell(f"ps -o comm=,stat= -p {sleeper}")[:5],
           shell(f"pgrep -P {os.getpid()} sleep") == str(sleeper))
    os.kill(sleeper, 9)


def each_way_of_reading():
    whole = open("/proc/version", "rb").read()
    fd = os.open("version", os.O_RDONLY, dir_fd=os.open("/proc", os.O_RDONLY))
    parts = [bytearray(3), bytearray(999)]
    yield os.read(fd, 6), os.pread(fd, 7, 6), os.lseek(fd, 0, os.SEEK_CUR), os.readv(fd, parts) == len(whole) - 6, os.read(fd, 9)
    os.lseek(fd, 0, os.SEEK_SET)
    yield (os.read(fd, 999) == whole, os.uname().release.encode() in whole,
           shell("cd /proc/sys; cat kernel/osrelease") == os.uname().release)
    random = os.open("/dev/urandom", os.O_RDONLY)
    yield len({os.read(random, 16), os.pread(random, 16, 0), os.getrandom(16)}), os.preadv(random, parts, 0)


def the_machine():
    yield len(open("/proc/uptime").read().split()), len(os.getloadavg()), open("/proc/stat").readline().split()[0]
    yield int(_fields("/proc/meminfo")["MemTotal"].split()[0]) * 1024 == os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    yield (any(line.split()[1] == "/" for line in open("/proc/mounts")),
           any(line.split()[4] == "/proc" for line in open("/proc/self/mountinfo")))
    yield len(open("/proc/sys/kernel/random/uuid").read()), open("/proc/sys/net/core/somaxconn").read()


def limits():
    resource.setrlimit(resource.RLIMIT_NOFILE, (20, 30))
    yield [line.split() for line in open("/proc/self/limits") if "open files" in line], shell("ulimit -Sn; ulimit -Hn").split()
    try:
        resource.setrlimit(resource.RLIMIT_NOFILE, (20, 31))
    except ValueError as error:
        yield error
    yield [outcome(os.dup, 0) for _ in range(20)][-1], os.nice(3) - os.nice(0), outcome(os.nice, -30)


def mapped_files():
    fd = new_file(content=b"x")
    program = os.stat("/proc/self/exe")
    line = next(line.split() for line in open("/proc/self/maps") if line.split()[-1] == os.readlink("/proc/self/exe"))
    return int(line[4]) == program.st_ino, _fields(f"/proc/self/fdinfo/{fd}")["pos"]


def loopback():
    siocgifaddr, siocgifmtu = 0x8915, 0x8921
    one, request = socket.socket(), struct.pack("40s", b"lo")
    yield socket.if_nameindex()[0], socket.if_nametoindex("lo"), outcome(fcntl.ioctl, one, siocgifaddr, struct.pack("40s", b"none"))
    yield fcntl.ioctl(one, siocgifaddr, request)[20:24], fcntl.ioctl(one, siocgifmtu, request)[16:20]
    yield open("/proc/net/if_inet6").readline().split(), any(line.split()[0] == "lo:" for line in open("/proc/net/dev"))


def listed_sockets():
    for name, family, host in ("tcp", socket.AF_INET, "127.0.0.1"), ("tcp6", socket.AF_INET6, "::1"):
        with socket.create_server((host, 7777), family=family) as listener:
            inode = str(os.fstat(listener.fileno()).st_ino)
            yield [line.split()[1:4] for line in open(f"/proc/net/{name}") if line.split()[9] == inode]
