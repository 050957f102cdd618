"""natively.py COMMAND...: runs a command on the real kernel, as the user of a node, in a network that has only loopback."""
import ctypes
import fcntl
import os
import socket
import struct
import sys

USER = 1000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
CLONE_NEWIPC, CLONE_NEWUSER, CLONE_NEWNET = 0x08000000, 0x10000000, 0x40000000

outside = {"uid_map": os.geteuid(), "gid_map": os.getegid()}
if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWUSER | CLONE_NEWNET | CLONE_NEWIPC) != 0:
    sys.exit(f"unshare: {os.strerror(ctypes.get_errno())}")
for name, text in [("setgroups", "deny"), *((name, f"{USER} {real} 1") for name, real in outside.items())]:
    with open(f"/proc/self/{name}", "w") as file:
        file.write(text)
with socket.socket() as control:
    fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
os.umask(0o022)
environment = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": os.getcwd(), "LANG": "C.UTF-8",
               "TZ": "UTC", "PYTHONDONTWRITEBYTECODE": "1", "PYTHONUNBUFFERED": "1"}
os.closerange(3, 1024)  # a node inherits none either
os.execvpe(sys.argv[1], sys.argv[1:], environment)
