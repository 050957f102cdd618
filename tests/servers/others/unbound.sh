# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='unbound python3'
install() {
  cat >unbound.conf <<END
server:
  interface: 0.0.0.0
  access-control: 10.0.0.0/8 allow
  num-threads: 2
  username: ""
  use-syslog: no
  pidfile: ""
  local-data: "x.test. A 10.9.8.7"
END
}
serve() { exec unbound -d -c /node/unbound.conf; }
request() {
  python3 -S - "$1" <<'END'
import socket, sys
resolver = socket.socket(type=socket.SOCK_DGRAM)
resolver.settimeout(1)
resolver.sendto(b"id\1\0\0\1\0\0\0\0\0\0\1x\4test\0\0\1\0\1", (sys.argv[1], 53))
assert resolver.recv(999).endswith(bytes([10, 9, 8, 7]))
END
}
