# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='memcached python3'
serve() { exec memcached; }
request() { python3 -Sc "import socket; s = socket.create_connection(('$1', 11211)); s.send(b'set k 0 0 1\r\nv\r\n'); print(s.recv(99))" | grep STORED; }
