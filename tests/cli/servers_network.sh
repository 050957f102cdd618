#!/bin/sh
# Real servers meet TCP, UDP and names as on Linux, and no packet leaves.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules socket
needs_namespaces

probed 2 names '' 1s
logged "n2 is n2 at 10.0.0.2 of \['10.0.0.1', '10.0.0.2'\]"
logged 'a stranger: True'
probed 2 refusal '' 2s
logged 'closed port: ECONNREFUSED'
probed 2 reset '' 2s
logged 'read: ECONNRESET'
probed 2 half_close '' 2s
logged "answer: b'ABC'"
probed 2 time_wait '' 65s
logged "7000 again: .'EADDRINUSE', 'EADDRINUSE'"
logged "7001 again: .'EADDRINUSE', 'None'"
logged 'n1 a minute later: None'
probed 2 half_open '{"at": "2s", "for": "1s", "crash": "n1"}'
logged 'silence: timeout'
logged 'after a write: ECONNRESET'
probed 2 keep_alive '{"at": "5s", "partition": "n1"}'
logged 'n2 read: ETIMEDOUT late: True'
probed 2 user_timeout '{"at": "1s", "partition": "n1"}'
logged 'n2 read: ETIMEDOUT after 3$'
probed 2 stream '{"at": "0s", "link": "n1", "loss": "5%", "duplicate": "5%", "jitter": "20ms"}, {"at": "4s", "for": "2s", "partition": "n1"}' 60s
logged 'the writer waited: True'
logged 'whole: True'
probed 2 datagrams '{"at": "2500ms", "for": "2s", "partition": "n1"}'
logged 'datagrams 1 2 5 6 from 10.0.0.2'

NODE='' python3 probe.py listen_really >listener &
listener=$!
until [ -s listener ]; do sleep 0.1; done
scenario 1 "\"command\": \"python3 -S probe.py real_listener\", \"env\": [\"PORT=$(cat listener)\"]"
ran 0
kill "$listener"
wait "$listener"
logged 'real listener: ECONNREFUSED'
grep -q 'reached: EAGAIN EAGAIN' listener || fail "a packet has left the simulation: $(cat listener)"
