#!/bin/sh
# A server is ready only while it listens, however its listener goes.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules socket
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/listeners.py" "$FAULTLINE_SOURCE_DIR"/tests/servers/compose/closed-port/* .

# serves CODE COMMAND [SETTINGS]
serves() {
  scenario 1 "\"command\": \"$2\", ${3:-\"port\": 7000}" '"duration": "35s", "quiet": "25s"'
  ran "$1" --set 'systems.0.config.files=["listeners.py"]'
}
for way in close dup2 execute shutdown holder_exits other_port connection_stays; do
  serves 1 "python3 -S listeners.py $way"
  says out 'service-returns.*does not listen on port 7000'
done
for way in child_keeps child_exits copy_stays inherited one_of_two other_port_closes again_at_once again_later again_after_shutdown; do
  serves 0 "python3 -S listeners.py $way"
done
serves 0 'python3 -S listeners.py other_port' '"listens": true'
serves 1 'python3 -S listeners.py close' '"listens": true'
serves 1 'sleep 1000' '"port": 7000, "setup": "timeout 0.5 python3 -S listeners.py close; true"'

# A first start is not saved while the port is closed.
serves 0 'python3 -S listeners.py again_later' '"port": 7000, "reuse": "first-start"'
logged 'reuses the disk'
serves 1 'python3 -S listeners.py close' '"port": 7000, "reuse": "first-start"'
says err 'repeats its first start in each run'

# A listener on loopback makes a server ready, and serves no client. Python also tries an option of IPv6, which Linux refuses too.
echo 'while read -r line; do echo "{\"type\": \"info\"}"; done' >probe.py
unserved() { # ADDRESS
  scenario 1 "\"command\": \"python3 -m http.server 7000 --bind $1\", \"port\": 7000, \"client\": \"sh probe.py\"" \
    '"clients": [{"workload": "register", "think": "1s"}], "duration": "25s", "quiet": "24s"'
  ran 1
  says out 'its server is n1'
}
unserved 127.0.0.1
says out 'which listens only on loopback'
unserved 0.0.0.0
file_lacks "$scratch/out" 'loopback\|refused or hidden'

exits 1 "$SIMULATE" test --seeds 1..6
says out 'does not listen on port 7000'
finish
