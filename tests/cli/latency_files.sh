#!/bin/sh
# Round trips between regions are read from files, also for the instances of a cloud, and a bundle needs none.
set -eu
# shellcheck source=tests/support/script.sh
. tests/support/script.sh

real=$FAULTLINE_SOURCE_DIR/../shared/data/platform/latency/aws-2020
mkdir "$scratch/ping"
cat >"$scratch/far.json" <<'END'
{"name": "far", "duration": "60s", "quiet": "0s",
 "systems": [{"protocol": "cloud", "nodes": 1, "config": {"images": [{"runs": "web"}], "groups": [{"name": "web"}]}},
  {"name": "racks", "protocol": "cloud-rack", "nodes": 1},
  {"name": "web", "protocol": "service", "nodes": 0, "config": {"service_time": "0s"}}],
 "regions": {"us-east-1": "cloud", "eu-west-1": "racks"},
 "network": {"latency": "100us", "latency_files": "ping"},
 "clients": [{"target": "web", "near": "us-east-1", "from": "1s", "retry_after": "1s"}]}
END
far() {
  code=$1
  shift
  exits "$code" "$SIMULATE" run "$scratch/far.json" "$@"
}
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

[ -d "$real" ] || { echo "SKIPPED: the measurements of $real" && exit 0; }
far 0 --set "network.latency_files=$real"
says out 'latency p50 70.[45]ms'
# All 19 files.
nodes='' regions=''
for file in "$real"/*.dat; do
  region=$(basename "$file" .dat)
  nodes="$nodes\"at-$region\"," regions="$regions\"$region\": \"at-$region\","
done
far 0 --set "network.latency_files=$real" --set "systems=[{\"name\": \"web\", \"protocol\": \"service\", \"nodes\": [$nodes], \"config\": {\"service_time\": \"0s\"}}]" \
  --set "regions={$regions}" --set clients.0.near=ap-southeast-2
says out 'max 41[2-9]ms'
