# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='beanstalkd python3'
serve() { mkdir -p log && exec beanstalkd -b log; }
request() { python3 -Sc "import socket; s = socket.create_connection(('$1', 11300)); s.send(b'put 0 0 9 1\r\nv\r\n'); print(s.recv(99))" | grep INSERTED; }
