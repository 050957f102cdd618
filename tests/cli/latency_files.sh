#!/bin/sh
# Round trips between regions are read from files, also for the instances of a cloud, and a bundle needs none.
set -eu
# shellcheck source=tests/support/script.sh
. tests/support/script.sh
# shellcheck source=tests/support/far.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/far.sh"

mkdir "$scratch/ping"
measured() { printf '%b' "$1" >"$scratch/ping/us-east-1.dat"; }

measured '0.2/0.3/0.7/0.1:us-east-1\n80/80/80/0:eu-west-1\n'
far 0 --bundle "$scratch/run.json"
says out 'latency p50 80ms, p99 80ms'
far 0 --set 'network.links=[{"from": "us-east-1", "to": "eu-west-1", "latency": "5ms"}]'
says out 'latency p50 10ms'
measured '\0357\0273\0277# ping -c 100\r\n\r\nrtt min/avg/max/mdev = 90,0/90,0/91,5/0,1 ms : eu-west-1 '
far 0 --set 'network.latency_files=["ping/us-east-1.dat"]'
says out 'latency p50 90ms'

measured '80/80/80/0:eu-west-1\n80 ms:eu-west-2\n'
far 2
says err 'us-east-1.dat: line 2: found "80 ms:eu-west-2", expected min/mean/max/deviation:region'
measured '80/80/80/0:eu-west-2\n'
far 2
says err 'no round trip between us-east-1 and eu-west-1: unknown region "eu-west-1", did you mean "eu-west-2"'
rm -r "$scratch/ping"
far 2
says err 'ping: cannot read it'
exits 0 "$SIMULATE" replay "$scratch/run.json"
