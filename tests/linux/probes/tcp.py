"""TCP on loopback."""
import errno
import fcntl
import itertools
import os
import select
import signal
import socket
import struct
import termios
import time
from socket import AF_INET, AF_INET6, IPPROTO_IP, IPPROTO_IPV6, IPPROTO_TCP, SOL_SOCKET

from common import MOMENT, child, connection, events, exit_code, later, outcome, readable

HERE = "127.0.0.1"
_ports = itertools.count(7000)


def _bound(host, port, *options, listens=True, only_v6=False):
    made = socket.socket(AF_INET6 if ":" in host else AF_INET)
    for option in options:
        made.setsockopt(SOL_SOCKET, option, 1)
    if only_v6:
        made.setsockopt(IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
    made.bind((host, port))
    if listens:
        made.listen()
    return made


def _reset(end):
    end.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    end.close()
    time.sleep(0.02)


def _state(end):
    return end.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 104)[0]


def sharing_a_port():
    hosts = "0.0.0.0", HERE, "127.0.0.2", "::", "::1"
    reuses = [], [socket.SO_REUSEADDR], [socket.SO_REUSEPORT]
    for first, second in itertools.product(hosts, hosts):
        row = []
        for options, listens in itertools.product(reuses, (True, False)):
            port = next(_ports)
            with _bound(first, port, *options, listens=listens):
                row.append(outcome(lambda: _bound(second, port, *options).close()) or "-")
        yield first, second, *row


def dual_stack():
    listener = _bound("::", 7400)
    for host in HERE, "::1":
        with socket.create_connection((host, 7400)) as client:
            accepted, address = listener.accept()
            yield address[0], accepted.getsockname(), accepted.family.name, address[1] == client.getsockname()[1]
    with _bound("::", 7401, only_v6=True) as only_v6:
        yield outcome(socket.create_connection, (HERE, 7401)), outcome(lambda: _bound("0.0.0.0", 7401).close())
        yield outcome(only_v6.setsockopt, IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
    with _bound(HERE, 7402), socket.socket(AF_INET6) as mapped:
        mapped.connect(("::ffff:127.0.0.1", 7402))
        yield mapped.getsockname()[0], mapped.getpeername()


def a_group_shares_connections():
    group = [_bound(HERE, 7410, socket.SO_REUSEPORT) for _ in range(2)]
    clients = [socket.create_connection((HERE, 7410)) for _ in range(40)]
    yield [readable(listener) for listener in group], len(clients)
    group[0].close()
    yield [outcome(lambda: socket.create_connection((HERE, 7410)).close()) for _ in range(4)]


def addresses():
    fresh = socket.socket()
    yield fresh.getsockname(), outcome(fresh.getpeername), socket.socket(AF_INET6).getsockname()
    yield outcome(fresh.bind, ("192.0.2.1", 0)), outcome(fresh.bind, (HERE, 0)), outcome(fresh.bind, (HERE, 0))
    with _bound("0.0.0.0", 0) as listener:
        client = socket.create_connection(("127.0.0.3", listener.getsockname()[1]), source_address=("127.0.0.2", 0))
        accepted, address = listener.accept()
        yield address[0], accepted.getsockname()[0], client.getpeername()[0]
    taken = [_bound(HERE, 0) for _ in range(3)]
    taken.append(outcome(_bound, HERE, taken[-1].getsockname()[1] + 1))
    yield len({_bound(HERE, 0).getsockname()[1], *(one.getsockname()[1] for one in taken[:3])})


def without_a_connection():
    signal.signal(signal.SIGPIPE, lambda *_: print("SIGPIPE"))
    for one in socket.socket(), _bound(HERE, 0):
        yield outcome(one.recv, 1), outcome(one.send, b"x"), outcome(one.send, b"x", socket.MSG_NOSIGNAL), _state(one), events(one)
    yield outcome(socket.socket().shutdown, socket.SHUT_RDWR), outcome(socket.socket().accept)


def connecting_again():
    one = socket.socket()
    yield outcome(one.connect, (HERE, 7420)), outcome(one.connect, (HERE, 7420))
    with _bound(HERE, 7420):
        yield outcome(one.connect, (HERE, 7420)), outcome(one.connect, (HERE, 7420)), _state(one)


def connecting_without_waiting():
    with _bound(HERE, 7430):
        for port in 7430, 7431:
            one = socket.socket()
            one.setblocking(False)
            yield outcome(one.connect, (HERE, port)), bool(select.select([], [one], [], 5)[1]), events(one)
            yield errno.errorcode.get(one.getsockopt(SOL_SOCKET, socket.SO_ERROR)), outcome(one.connect, (HERE, port))


def backlog():
    listener = socket.create_server((HERE, 0), backlog=1)
    clients = [outcome(socket.create_connection, listener.getsockname(), MOMENT) for _ in range(4)]
    yield [client == "timeout" for client in clients]
    later(listener.accept)
    yield socket.create_connection(listener.getsockname()).getpeername() == listener.getsockname()


def shutting_down():
    a, b = connection()
    b.shutdown(socket.SHUT_RD)
    yield b.recv(9), a.send(b"ignored"), b.send(b"answer"), a.recv(9)
    a, b = connection()
    a.shutdown(socket.SHUT_WR)
    yield readable(b), events(b), b.recv(9), _state(b), b.send(b"late"), a.recv(9), outcome(a.send, b"x")
    a, b = connection()
    a.shutdown(socket.SHUT_RDWR)
    yield b.recv(9), a.recv(9), a.getsockname()[0], a.family.name


def a_listener_that_is_shut_down():
    listener = _bound(HERE, 7440, socket.SO_REUSEADDR)
    found = []
    waiter = later(lambda: found.append(outcome(listener.accept)), delay=0)
    time.sleep(MOMENT)
    listener.shutdown(socket.SHUT_RDWR)
    waiter.join()
    yield found, outcome(socket.create_connection, (HERE, 7440)), outcome(lambda: _bound(HERE, 7440, socket.SO_REUSEADDR).close())
    yield listener.listen(), outcome(lambda: socket.create_connection((HERE, 7440)).close())


def resets():
    a, b = connection()
    a.send(b"first")
    time.sleep(0.02)
    _reset(a)
    yield events(b), b.recv(9), outcome(b.recv, 9), b.recv(9), outcome(b.send, b"x"), _state(b), outcome(b.getpeername)
    a, b = connection()
    _reset(a)
    yield outcome(b.send, b"x"), outcome(b.send, b"x"), outcome(b.shutdown, socket.SHUT_WR)
    a, b = connection()
    b.send(b"unread")
    readable(a)
    a.close()
    yield outcome(b.recv, 9)
    a, b = connection()
    a.close()
    yield b.recv(9), b.send(b"x"), time.sleep(0.02), b.recv(9), outcome(b.send, b"x")


def time_wait():
    for accepts in True, False:
        port = 7450 + accepts
        with _bound(HERE, port) as listener:
            client = socket.create_connection((HERE, port))
            if accepts:
                listener.accept()[0].close()
        yield outcome(client.recv, 1), client.close(), time.sleep(0.02), outcome(lambda: _bound(HERE, port).close())


def killed_with_unaccepted_connections():
    server = child(lambda: [_bound(HERE, 7460), time.sleep(9)])
    time.sleep(MOMENT)
    client = socket.create_connection((HERE, 7460))
    os.kill(server, signal.SIGKILL)
    return exit_code(server), outcome(client.recv, 1), outcome(lambda: _bound(HERE, 7460).close())


def options():
    names = {SOL_SOCKET: "SO_REUSEADDR SO_REUSEPORT SO_KEEPALIVE SO_BROADCAST SO_OOBINLINE SO_RCVLOWAT "
                         "SO_TYPE SO_DOMAIN SO_PROTOCOL SO_ACCEPTCONN",
             IPPROTO_TCP: "TCP_NODELAY TCP_CORK TCP_KEEPIDLE TCP_KEEPINTVL TCP_KEEPCNT TCP_SYNCNT TCP_USER_TIMEOUT",
             IPPROTO_IP: "IP_TTL"}
    for level, text in names.items():
        for name in text.split():
            one, option = socket.socket(), getattr(socket, name)
            row = [one.getsockopt(level, option)]
            for value in 5, 100_000:
                row += [outcome(one.setsockopt, level, option, value), one.getsockopt(level, option)]
            yield name, *row
    one = socket.socket()
    one.setsockopt(SOL_SOCKET, socket.SO_SNDBUF, 10_000)
    yield one.getsockopt(SOL_SOCKET, socket.SO_SNDBUF), outcome(one.setsockopt, IPPROTO_TCP, socket.TCP_KEEPIDLE, 0)
    yield outcome(one.setsockopt, IPPROTO_TCP, 9999, 1), outcome(one.getsockopt, IPPROTO_IPV6, socket.IPV6_V6ONLY)
    yield outcome(one.setsockopt, SOL_SOCKET, socket.SO_REUSEADDR, b"x"), one.getsockopt(SOL_SOCKET, socket.SO_LINGER, 8)


def options_are_inherited():
    listener = _bound(HERE, 0, socket.SO_KEEPALIVE)
    listener.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, 1)
    listener.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 100_000))
    yield outcome(listener.accept)
    with socket.create_connection(listener.getsockname()):
        accepted = listener.accept()[0]
        yield accepted.getsockopt(SOL_SOCKET, socket.SO_KEEPALIVE), accepted.getsockopt(IPPROTO_TCP, socket.TCP_NODELAY)
        yield outcome(accepted.recv, 1)


def senders_and_receivers():
    a, b = connection()
    yield a.sendto(b"abc", ("192.0.2.1", 9)), readable(b), fcntl.ioctl(b, termios.FIONREAD, bytes(4))
    yield b.recvfrom(1), b.recvmsg(1), b.recv(1, socket.MSG_PEEK), outcome(a.recv, 1, socket.MSG_DONTWAIT)


def kinds_of_sockets():
    return [outcome(lambda: socket.socket(AF_INET, kind, protocol).close())
            for kind, protocol in ((socket.SOCK_RAW, 1), (socket.SOCK_STREAM, socket.IPPROTO_UDP),
                                   (socket.SOCK_DGRAM, IPPROTO_TCP))]
