"""probe.py FUNCTION: what a node does in a test of real servers. It logs what it finds."""
import ctypes
import errno
import mmap
import os
import signal
import socket
import struct
import sys
import time

NODE = os.environ["NODE"]


def outcome(work):
    try:
        return repr(work())
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")


def accepted():
    return socket.create_server(("", 7000)).accept()[0]


def connected():
    time.sleep(0.5)
    return socket.create_connection(("n1", 7000))


def idle():
    time.sleep(1e6)


# ---- the network
def names():
    print(NODE, "is", socket.gethostname(), "at", socket.gethostbyname(NODE), "of", sorted(socket.gethostbyname_ex("s")[2]))
    print("a stranger:", outcome(lambda: socket.gethostbyname("example.invalid"))[:3] != "'10")


def refusal():
    time.sleep(0.5)
    print("closed port:", outcome(lambda: socket.create_connection(("n1", 7001))))


def reset():
    if NODE == "n1":
        connection = accepted()
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        time.sleep(0.5)
        connection.close()
    else:
        print("read:", outcome(lambda: connected().recv(1)))


def half_close():
    if NODE == "n1":
        connection = accepted()
        connection.sendall(connection.makefile("rb").read().upper())
        connection.close()
    else:
        connection = connected()
        connection.sendall(b"abc")
        connection.shutdown(socket.SHUT_WR)
        print("answer:", connection.makefile("rb").read())


def time_wait():
    """n1 closes first. Its port is then free only with SO_REUSEADDR, and only if the old socket had that too."""
    def listener(port, reuse):
        made = socket.socket()
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, reuse)
        made.bind(("", port))
        made.listen()
        return made

    for port, reuse in (7000, 0), (7001, 1):
        if NODE == "n1":
            with listener(port, reuse) as old:
                old.accept()[0].close()
            print(port, "again:", [outcome(lambda: listener(port, it).close()) for it in (0, 1)])
        else:
            time.sleep(0.5)
            socket.create_connection(("n1", port)).recv(1)
    time.sleep(61)
    print(NODE, "a minute later:", outcome(lambda: listener(7000, 0).close()))


def half_open():
    """n1 loses power, and n2 learns that only by writing."""
    if NODE == "n1":
        connection = accepted()
        idle()
    connection = connected()
    connection.settimeout(4)
    print("silence:", outcome(lambda: connection.recv(1)))
    connection.send(b"x")
    print("after a write:", outcome(lambda: connection.recv(1)))


def keep_alive():
    connection = accepted() if NODE == "n1" else connected()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT):
        connection.setsockopt(socket.IPPROTO_TCP, option, 1)
    begun = time.monotonic()
    print(NODE, "read:", outcome(lambda: connection.recv(1)), "late:", time.monotonic() - begun > 4)


def user_timeout():
    connection = accepted() if NODE == "n1" else connected()
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 3000)
    time.sleep(2)
    begun = time.monotonic()
    connection.send(b"x")
    print(NODE, "read:", outcome(lambda: connection.recv(1)), "after", round(time.monotonic() - begun))


def low_water_mark():
    socket.socket().setsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT, 4)
    sys.exit(1)


def stream():
    """More than the buffers hold, to a reader that begins late. It must arrive whole."""
    data = bytes(range(251)) * 8000
    if NODE == "n1":
        connection = accepted()
        time.sleep(3)
        print("whole:", connection.makefile("rb").read() == data)
    else:
        connection = connected()
        begun = time.monotonic()
        connection.sendall(data)
        print("the writer waited:", time.monotonic() - begun > 2.5)
        connection.close()


def datagrams():
    own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    own.bind(("", 7000))
    if NODE == "n2":
        for second in range(1, 7):
            time.sleep(1)
            own.sendto(b"%d" % second, ("n1", 7000))
        return
    got = []
    while "6" not in got:
        data, (address, _) = own.recvfrom(9)
        got.append(data.decode())
    print("datagrams", *got, "from", address)


def real_listener():
    """The ports are those of the test's own listeners on loopback."""
    port = int(os.environ["PORT"])
    print("real listener:", outcome(lambda: socket.create_connection(("127.0.0.1", port))))
    socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", port))


def listen_really():
    """This one runs outside. It says its port, and at SIGTERM what has reached it."""
    stream_socket = socket.create_server(("127.0.0.1", 0))
    datagram_socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    datagram_socket.bind(stream_socket.getsockname())
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    print(stream_socket.getsockname()[1], flush=True)
    signal.sigtimedwait([signal.SIGTERM], 200)
    stream_socket.setblocking(False)
    datagram_socket.setblocking(False)
    print("reached:", outcome(stream_socket.accept), outcome(lambda: datagram_socket.recv(9)))
    sys.exit()


# ---- the disk
def write(name, text, synced):
    with open(name, "w") as file:
        file.write(text)
        file.flush()
        if synced:
            os.fsync(file.fileno())


def files():
    if os.path.exists("synced"):
        print("found:", *(f"{name}={len(open(name).read())}" for name in sorted(os.listdir()) if name != "probe.py"))
        return
    write("synced", "x" * 5000, True)
    write("old", "x", True)
    os.rename("old", "renamed")
    write("unsynced", "x" * 5000, False)


def refused_truncation():
    names = "read-only", "opened", "truncated"
    if os.path.exists("opened"):
        print("whole:", all(os.path.getsize(name) == os.path.getsize("/bin/sh") for name in names))
        return
    for name in names:
        os.system(f"cp /bin/sh {name} && sync")
    os.system("chmod 444 read-only; ./opened -c 'sleep 9; :' & ./truncated -c 'sleep 9; :' & sleep 0.1")
    print("errors:", outcome(lambda: open("read-only", "w")), outcome(lambda: open("opened", "w")),
          outcome(lambda: os.truncate("truncated", 0)))


def full_disk():
    for _ in range(3):
        time.sleep(2)
        begun = time.monotonic()
        result = outcome(lambda: write(str(begun), "x", True))
        print("write:", result, "slow:", time.monotonic() - begun > 0.3)


def synced_file_system():
    if os.path.exists("data"):
        print("kept:", os.path.getsize("data") == 5000)
    else:
        fd = os.open("data", os.O_CREAT | os.O_WRONLY)
        os.sync()
        os.write(fd, b"x" * 5000)
        ctypes.CDLL(None).syncfs(os.open(sys.argv[2], os.O_RDONLY))


def mapped():
    """Two files get a write through a mapping, and one of them an msync."""
    if os.path.exists("synced"):
        print("found:", *(f"{name}={open(name).read(1)}" for name in ("synced", "unsynced")))
        return
    for name in "unsynced", "synced":
        write(name, "o" * 4096, True)
        with open(name, "r+b") as file:
            mapping = mmap.mmap(file.fileno(), 0)
        mapping[0] = ord("n")
    mapping.flush()


def unknown_call():
    library = ctypes.CDLL(None, use_errno=True)
    print("io_uring:", library.syscall(425, 1, 0), errno.errorcode[ctypes.get_errno()])


# ---- time
def clocks():
    for _ in range(6):
        wall, steady = time.time(), time.monotonic()
        time.sleep(1)
        print("a second took", round(time.time() - wall), "by the wall and", round(time.monotonic() - steady))


def wall_deadline():
    library = ctypes.CDLL(None)
    begun = time.monotonic()
    library.clock_nanosleep(time.CLOCK_REALTIME, 1, struct.pack("qq", int(time.time()) + 3600, 0), None)  # TIMER_ABSTIME
    print("an hour took", round(time.monotonic() - begun))


def spins_until_alarm():
    signal.signal(signal.SIGALRM, signal.default_int_handler)
    signal.alarm(3)
    try:
        while True:
            pass
    except KeyboardInterrupt:
        print("the alarm has come")


def terminated():
    def shut_down(*_):
        time.sleep(float(sys.argv[2]))
        sys.exit("asked to stop")

    signal.signal(signal.SIGTERM, shut_down)
    print("started")


globals()[sys.argv[1]]()
idle()
