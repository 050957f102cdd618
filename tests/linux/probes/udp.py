"""UDP on loopback."""
import ctypes
import fcntl
import socket
import struct
import termios
from socket import AF_INET, AF_INET6, SOCK_DGRAM

from common import MOMENT, later, libc, outcome, readable, result

HERE = "127.0.0.1"
IP_PKTINFO, UDP_SEGMENT = 8, 103


def _bound(host=HERE, port=0):
    made = socket.socket(AF_INET6 if ":" in host else AF_INET, SOCK_DGRAM)
    made.bind((host, port))
    made.settimeout(MOMENT)
    return made


def sizes():
    one = _bound()
    for size in 0, 5, 65_507, 65_508:
        yield (outcome(one.sendto, bytes(size), one.getsockname()), readable(one, MOMENT),
               fcntl.ioctl(one, termios.FIONREAD, bytes(4)))
        yield outcome(one.recv_into, bytearray(2), 2, socket.MSG_PEEK | socket.MSG_TRUNC), outcome(lambda: one.recvmsg(2)[:3])


def a_connected_socket_hears_only_its_peer():
    one, peer, stranger = _bound("0.0.0.0"), _bound(), _bound()
    one.connect(peer.getsockname())
    yield one.getsockname()[0], one.getpeername() == peer.getsockname()
    stranger.sendto(b"stranger", one.getsockname())
    peer.sendto(b"peer", one.getsockname())
    yield one.recv(9), outcome(one.recv, 9), outcome(stranger.send, b"x")


def a_closed_port():
    one = _bound()
    yield one.sendto(b"x", (HERE, 9)), outcome(one.recv, 1)
    one.connect((HERE, 9))
    yield one.send(b"x"), outcome(one.recv, 1), outcome(one.recv, 1), one.send(b"x"), outcome(one.send, b"x")


def ports():
    with _bound("0.0.0.0", 7000):
        yield outcome(_bound, HERE, 7000), outcome(_bound, "::", 7000), outcome(lambda: _bound("::1", 7000).close())
        yield outcome(lambda: socket.create_server((HERE, 7000)).close())
    yield outcome(lambda: _bound(HERE, 7000).close())
    unbound = socket.socket(AF_INET, SOCK_DGRAM)
    yield unbound.sendto(b"x", (HERE, 9)), unbound.getsockname()[0], unbound.getsockname()[1] > 0, outcome(unbound.listen)
    yield outcome(unbound.sendto, b"x", (HERE, 0))


def dual_stack():
    one = _bound("::", 7001)
    for host in HERE, "::1":
        _bound(host).sendto(b"x", (host, 7001))
        yield one.recvfrom(1)[1][0]


def packet_info():
    one = _bound("0.0.0.0", 7002)
    one.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
    for room in 64, 0:
        one.sendto(b"x", ("127.0.0.5", 7002))
        yield one.recvmsg(1, room)


def segments():
    one = _bound()
    one.sendmsg([b"abcde"], [(socket.IPPROTO_UDP, UDP_SEGMENT, struct.pack("H", 2))], 0, one.getsockname())
    return [outcome(one.recv, 9) for _ in range(4)]


def batches():
    class Message(ctypes.Structure):
        _fields_ = [("name", ctypes.c_void_p), ("name_size", ctypes.c_uint), ("parts", ctypes.c_void_p), ("count", ctypes.c_size_t),
                    ("control", ctypes.c_void_p), ("control_size", ctypes.c_size_t), ("flags", ctypes.c_long),
                    ("size", ctypes.c_uint)]

    def batch(buffers):
        parts = [(ctypes.c_size_t * 2)(ctypes.addressof(buffer), len(buffer)) for buffer in buffers]
        return (Message * len(parts))(*(Message(parts=ctypes.addressof(part), count=1) for part in parts)), parts

    wait_for_one = 0x10000
    for sender, receiver in (_bound(), _bound()), socket.socketpair(type=SOCK_DGRAM):
        if sender.family == AF_INET:
            sender.connect(receiver.getsockname())
        receiver.setblocking(True)
        sent = [ctypes.create_string_buffer(text, len(text)) for text in (b"one", b"three")]
        room = [ctypes.create_string_buffer(9) for _ in range(3)]
        outgoing, incoming = batch(sent), batch(room)
        yield result(libc.sendmmsg(sender.fileno(), outgoing[0], 2, 0)), [message.size for message in outgoing[0]]
        yield result(libc.recvmmsg(receiver.fileno(), incoming[0], 3, wait_for_one, None)), [buffer.value for buffer in room]
        later(sender.send, b"late")
        yield result(libc.recvmmsg(receiver.fileno(), incoming[0], 3, wait_for_one, None)), room[0].value
