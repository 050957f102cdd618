#!/bin/sh
# servers.sh [SECONDS [EXAMPLE...]]: virtual seconds for a CPU second of examples/servers, without faults, at 20 operations a second.
# The time includes the start of all programs. The memory is that of `simulate`, without the servers.
set -eu

seconds=${1:-60}
[ $# -eq 0 ] || shift
[ $# -gt 0 ] || set -- redis/sentinel-replicas nats/kills etcd/linearizable postgres/synchronous-commit zookeeper/later-power-loss
simulate=$(realpath "${SIMULATE:-build/release/bin/simulate}")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp -R "$(dirname "$0")/../../examples/servers/." "$scratch"
cd "$scratch"

for example; do
  case $example in nats/*) (cd nats && GO111MODULE=off GOPATH=/usr/share/gocode go build client.go) ;; esac
  python3 - "$simulate" "$example.json" "$seconds" <<'END'
import json, os, subprocess, sys, time

simulate, path, seconds = sys.argv[1], sys.argv[2], int(sys.argv[3])
scenario = json.load(open(path))
del scenario["nemesis"], scenario["clients"][0]["think"]
scenario["clients"][0].update(count=3, interval="150ms")
scenario.update(duration=f"{seconds}s", quiet="0s", within={})  # so the clients work until the end
json.dump(scenario, open(path, "w"))
run = subprocess.Popen([simulate, "run", path, "--allow", "/bin/sh"], stdout=subprocess.DEVNULL)
peak = 0
while not (ended := os.wait4(run.pid, os.WNOHANG))[0]:
    peak = max([peak] + [int(line.split()[1]) for line in open(f"/proc/{run.pid}/status") if line.startswith("VmHWM")])
    time.sleep(0.1)
assert os.waitstatus_to_exitcode(ended[1]) in (0, 3), "the run has failed"
cpu = ended[2].ru_utime + ended[2].ru_stime
print(f"{path[:-5]:32} {seconds / cpu:5.1f} virtual s per CPU s  {peak / 1024:4.0f} MiB")
END
done
