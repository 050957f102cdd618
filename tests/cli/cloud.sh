#!/bin/sh
# The cloud as a user drives it: the life cycle, the API, groups, volumes, credits and the bill. The figures are those of the
# documentation of Amazon EC2, EBS and EC2 Auto Scaling.
set -eu
# shellcheck source=tests/support/script.sh
. tests/support/script.sh

cat >"$scratch/base.json" <<'END'
{"name": "base", "duration": "10min", "quiet": "0s", "network": {"latency": "1ms"},
 "systems": [
  {"protocol": "cloud", "nodes": 1, "config": {"storage": "disks", "read_lag": "0s", "prices": {"m5.large": 3600, "volume": 262800},
   "images": [{"name": "vm"}, {"name": "cheap", "spot": true}, {"runs": "web", "addresses": 8}]}},
  {"name": "racks", "protocol": "cloud-rack", "nodes": ["ra", "rb"], "config": {"hosts": 2, "vcpus": 4}},
  {"name": "ops", "protocol": "cloud-user", "nodes": 1},
  {"name": "disks", "protocol": "cloud-storage", "nodes": 1},
  {"name": "web", "protocol": "service", "nodes": 0, "config": {"workers": 2, "service_time": "100ms", "service_distribution": "fixed"}}],
 "zones": {"a": "ra", "b": "rb"}, "regions": {"here": ["a", "b", "cloud", "ops", "disks"]}}
END
cloud=systems.0.config
racks=systems.1.config

# calls CALLS [ARGUMENTS...]: runs the base scenario with these calls. An instance costs 1 a second, and a GiB a tenth.
calls() {
  list=$1
  shift
  exits 0 "$SIMULATE" run "$scratch/base.json" --verbose --set "systems.2.config={\"calls\": [$list]}" "$@"
}
call() { echo "{\"at\": \"$1\", \"action\": \"$2\", $3}"; }
run() { call "$1" run "\"image\": \"$2\"${3:+, $3}"; }
on() { call "$1" "$2" "\"name\": \"$3\"${4:+, $4}"; }
# within LOW HIGH PATTERN: the number that PATTERN's group finds in the last output.
within() {
  found=$(sed -n "s/$3.*/\\1/p" "$scratch/out" | head -n 1 | tr -d ,)
  awk -v n="$found" -v low="$1" -v high="$2" 'BEGIN { exit !(n != "" && n >= low && n <= high) }' ||
    fail "$3: found \"$found\", expected from $1 to $2"
}
measure() { within "$2" "$3" "^ *$1  *\\([0-9.,]*\\)"; }
charged() { within "$2" "$3" "^ *\\([0-9.]*\\)  $1[ :]"; }

# The life cycle. Only the time in the state running is billed, by the second, and at least 60 s for each start.
calls "$(run 1s vm), $(on 2s describe vm), $(on 40s describe vm), $(on 130500ms stop vm), $(on 140s describe vm), $(on 150s start vm),
  $(on 190s terminate i-1), $(on 200s describe vm), $(on 210s start vm), $(on 220s stop i-2)"
says out '2s describe vm: ok, i-1 pending 40s describe vm: ok, i-1 running 130.5s stop vm: ok, i-1 stopping'
says out '140s describe vm: ok, i-1 stopped 150s start vm: ok, i-1 pending 190s terminate i-1: ok, i-1 shutting-down'
says out '200s describe vm: ok, i-1 terminated 210s start vm: wrong-state, i-1 terminated 220s stop i-2: not-found'
measure cloud.cost 160 160
no_match 'm5.large.*example' "$scratch/out" || fail "a stated price is marked as an example"

# Instances run, and are billed, without the control plane. One whose rack fails is billed up to the last reading.
calls "$(run 1s vm)" --set 'faults=[{"at": "5s", "crash": "cloud"}]'
measure cloud.cost 569 569
calls "$(run 1s vm '"zone": "a"'), $(on 300s describe vm)" --set 'faults=[{"at": "231s", "for": "10s", "crash": "a"}]'
measure cloud.cost 190 200
says out 'describe vm: ok, i-1 stopped'

# Capacity and quota.
calls "$(run 1s vm '"count": 5, "zone": "a"'), $(run 2s vm '"zone": "a"'), $(run 3s vm '"count": 9'), $(run 4s vm)" --set $cloud.quota=12
says out 'i-4 pending 2s run vm: no-capacity 3s run vm: ok, i-5 pending, i-6 pending 4s run vm: over-quota'

# A spot instance gives way to one at the full price, two minutes after its notice.
calls "$(run 1s cheap '"count": 4, "zone": "a"'), $(run 60s vm '"zone": "a"'), $(run 179s vm '"zone": "a"'), $(run 181s vm '"zone": "a"')"
says out '60s run vm: no-capacity 179s run vm: no-capacity 181s run vm: ok, i-5 pending'
charged spot 556 557 # 0.3 * (3 * 569 + 149)

# Tokens, also over a restart.
calls "$(run 1s vm '"token": "t"'), $(run 9s vm '"token": "t"'), $(run 10s vm '"token": "t", "count": 2')" \
  --set 'faults=[{"at": "3s", "for": "2s", "crash": "cloud"}]'
says out '1s run vm: ok, i-1 pending 9s run vm: ok, i-1 pending 10s run vm: mismatch'

# Reads lag: with 2 s, half of those that come a second after the launch do not find it.
calls "$(run 1s vm), $(on 2s describe vm '"every": "1us", "times": 100')" --set $cloud.read_lag=2s
measure cloud-user.refused 35 65

# A bucket of 100 gains 20 a second, so it is full again after 5 s.
calls "$(run 1s vm), $(on 2s describe vm '"every": "1us", "times": 150'), $(on 7001ms describe vm '"every": "1us", "times": 149')"
measure cloud-user.refused 33 33 # 50 and 49 of 300
calls "$(run 1s vm '"count": 1000'), $(run 2s vm '"count": 3'), $(run 3s vm '"count": 3')"
says out '2s run vm: throttled 3s run vm: no-capacity'

# A deny wins, also against an id; a boundary only limits.
calls "$(run 1s vm '"name": "db"'), $(on 2s terminate i-1), $(on 3s stop db), $(on 4s describe db)" --set "$cloud.policies=[
  {\"principal\": \"ops\"}, {\"effect\": \"deny\", \"actions\": [\"terminate\"], \"resources\": [\"d*\"]},
  {\"boundary\": \"team\", \"actions\": [\"run\", \"terminate\", \"describe\"]}]"
says out 'i-1 pending 2s terminate i-1: denied 3s stop db: denied 4s describe db: ok'

# Volumes: one holder, one zone, billed while they exist.
data='"volume": "data"'
calls "$(call 1s create-volume "$data, \"count\": 2, \"zone\": \"b\""), $(run 2s web "$data"), $(run 3s vm "$data"), $(run 4s vm '"zone": "a"'),
  $(call 50s delete-volume "$data"), $(call 60s detach "$data"), $(on 61s attach vm "$data"), $(call 101s delete-volume "$data")"
says out '3s run vm data: in-use .* 50s delete-volume data: in-use 60s detach data: ok 61s attach vm data: wrong-zone'
charged volume 20 20

# Objects are read after they are written, also over a crash, and are billed by request and by size.
calls "" --set 'clients=[{"target": "disks", "keys": 1, "reads": 0, "cas": false, "deletes": false, "operations": 50}]' \
  --set $cloud.prices.object-writes=1000000 --set $cloud.prices.objects=1000000 --set 'systems.3.config={"object_kib": 1048576}'
charged object-writes 50 50
charged objects 227 229 # a GiB for 600 s of a month
calls "" --set 'clients=[{"target": "disks", "count": 3, "think": "20ms"}]' --set duration=10s --set 'faults=[{"at": "2s", "every": "2s", "for": "100ms", "crash": "disks"}]'
says out 'holds *cloud-storage.linearizable-kv'

# Traffic is billed by the distance that it goes.
busy='clients=[{"target": "web", "near": "b", "count": 2, "from": "2s", "retry_after": "9s", "give_up_after": "9s"}]'
one_server() {
  type=$1
  shift
  calls "" --set "$cloud.images=[{\"runs\": \"web\", \"type\": \"$type\"}]" --set "$cloud.groups=[{\"name\": \"web\", \"zones\": [\"a\"]}]" --set "$busy" "$@"
}
one_server m5.large --set duration=60s --set $cloud.prices.zone-traffic=1000000
charged zone-traffic 40 120
no_match region-traffic "$scratch/out" || fail "traffic within a region is billed as between regions"

# CPU credits. An empty t3.micro runs at 10 % of its two vCPUs, or borrows the other 90 %: 0.3 vCPU-hours in ten minutes.
one_server t3.micro --set "$cloud.types=[{\"name\": \"t3.micro\", \"unlimited\": false}]"
within 1150 1220 '^operations \([0-9,]*\) ok'
one_server t3.micro --set $cloud.prices.surplus-credits=1
charged surplus-credits 0.28 0.3

# Burst credits: 20,000 of them last 20,000 / (1,000 - 100) = 22.2 s at the limit of 1,000 a second. Then 100 are left.
one_server m5.large --set $cloud.images.0.volume=10 --set duration=62s --set 'systems.4.config={"service_time": "0s", "effects": true}' \
  --set 'systems.3.config={"burst_credits": 20000, "burst_iops": 1000}' --set clients.0.count=1 --set network.latency=50us --set systems.1.fsync=0s
within 25500 26500 '^operations \([0-9,]*\) ok'

# A group spreads over its zones, leaves a lost one, and comes back.
group="$cloud.groups=[{\"name\": \"web\", \"min\": 2, \"desired\": 4, \"max\": 6}]"
instances() {
  exits 0 "$SIMULATE" replay "$scratch/base.json" --set "$group" --set 'faults=[{"at": "60s", "for": "200s", "crash": "a"}]' --until "$1" --show instances
  [ "$(grep -c ' running .* in a ' "$scratch/out") $(grep -c ' running .* in b ' "$scratch/out")" = "$2" ] || fail "at $1: $(cat "$scratch/out")"
}
instances 50s "2 2"
instances 200s "0 4"
instances 500s "2 2"
calls "$(on 10s set-desired web '"count": 6'), $(on 100s terminate i-1 '"shrink": true'), $(on 200s terminate i-2)" --set "$group" --set quiet=5min --set 'within={"cloud.zones-balanced": "1min"}'
measure cloud.launched 7 7
says out 'holds *cloud.desired-size-reached'

# Erlang B: 8 places and an offered load of 6 refuse 12.19 % of the launches. Three standard deviations are about 1.3.
calls "$(run 1s vm '"every": "10s", "poisson": true, "keep": "59900ms"')" --set $racks.boot=0s --set duration=3d --set $cloud.heartbeat=10min
measure cloud-user.refused 11.2 13.2

# Two zones that are each cut off a tenth of the time, independently, fail together a hundredth of the time.
exits 0 "$SIMULATE" run cloud/static-stability --set $cloud.groups.0.min=2 --set "$cloud.groups.0.zones=[\"a\", \"b\"]" --set systems.2.config.service_time=0s \
  --set 'systems.3.config={"attempts": 2, "retry_on": "5xx", "try_timeout": "20ms", "connect_timeout": "20ms", "backoff": "0s", "max_retries": 0,
  "previous_hosts": true, "host_selection_retries": 0}' \
  --set network.latency=1ms --set 'within={}' --set quiet=0s --set duration=2000s --set 'faults=[
  {"at": "0s", "every": "100s", "for": "10s", "partition": "a", "against": "lb"}, {"at": "0s", "every": "10s", "for": "1s", "partition": "b", "against": "lb"}]'
within 190 290 '^operations [0-9,]* ok, \([0-9,]*\) failed'

# The stock scenarios and their counterparts.
figure() { "$SIMULATE" sweep "$1" --vary "$2" --measure "$3" --seeds "$4" -j 1 --csv - | cut -d , -f 1,5 >"$scratch/out"; }
figure cloud/static-stability $cloud.groups.0.min=3,6 clients.failed 1..2
within 300 1000 '^3,\([0-9.]*\)'
within 0 40 '^6,\([0-9.]*\)'
figure cloud/shuffle-sharding systems.1.config.shuffle=true,false shuffle-shards.blast-radius 1..4
within 1.7 9 '^true,\([0-9.]*\)'
within 18 35 '^false,\([0-9.]*\)'
exits 1 "$SIMULATE" run cloud/retry-without-token
says out 'has launched i-1, and now i-2 too'
exits 0 "$SIMULATE" run cloud/retry-without-token --set systems.2.config.calls.0.token=auto
measure cloud.launched 1 1
exits 0 "$SIMULATE" sweep cloud/target-tracking --seeds 1..3
exits 0 "$SIMULATE" sweep cloud/raft-on-spot --seeds 1..10
exits 0 "$SIMULATE" sweep cloud/nemesis --seeds 1..30

# Settings that depend on the size of a system are checked when that is known.
dynamo='systems.4={"name": "web", "protocol": "dynamo", "nodes": 0, "config": {"n": 3, "r": 2, "w": 2}}'
calls "" --set "$dynamo" --set $cloud.images.2.addresses=3 --set "$cloud.groups=[{\"name\": \"web\", \"min\": 3}]" \
  --set 'clients=[{"target": "web", "from": "1s", "operations": 20}]' --set duration=5s
says out 'operations 20 ok'
exits 2 "$SIMULATE" run "$scratch/base.json" --set "$dynamo" --set $cloud.images.2.addresses=1
says err 'the image "web" with 1 addresses: settings: r is 2'

# Mistakes.
exits 2 "$SIMULATE" run cloud/static-stability --set 'systems.3={"protocol": "cloud", "nodes": 1, "config": {"images": [{"runs": "web", "addresses": 1}]}}' \
  --set 'systems.0={"name": "lb", "protocol": "service", "nodes": 1, "config": {"calls": "web"}}'
says err 'it calls "web", so it must stand after "cloud"'
refused() {
  exits 2 "$SIMULATE" run "$scratch/base.json" --set "$1"
  says err "$2"
}
refused $cloud.images.0.type=m5.larg 'did you mean "m5.large"'
refused $cloud.images.2.runs=ops 'expected the name of a system that has "nodes": 0'
refused systems.4.cost=1ms 'a system without nodes'
refused systems.4.config.worker=1 '/systems/4/config/worker: unknown setting'
refused "$cloud.groups=[{\"name\": \"vm\", \"min\": 3, \"max\": 2}]" 'group "vm": "max" must be'
refused "$cloud.types=[{\"name\": \"own\"}]" 'needs the price of an hour of "own"'
refused "$cloud.policies=[{\"actions\": [\"terminat\"]}]" 'did you mean "terminate"'
exits 2 "$SIMULATE" run "$scratch/base.json" --set "$cloud.groups=[{\"name\": \"vm\", \"zones\": [\"c\"]}]"
says err 'group "vm": the zone "c" has no rack'

# EC2 Auto Scaling replaces at most a tenth of a group at a time, so 18 of 20 instances outlive a trouble of 20 s.
cat >"$scratch/unhealthy.json" <<'END'
{"name": "unhealthy", "duration": "100s", "quiet": "0s",
 "clients": [{"target": "web", "through": "lb", "interval": "5s", "from": "1s", "retry_after": "60s", "give_up_after": "60s"}], "systems": [
  {"protocol": "cloud", "nodes": 1, "config": {
    "images": [{"runs": "web"}], "groups": [{"name": "web", "balancer": "lb", "min": 20, "health": "balancer"}]}},
  {"name": "racks", "protocol": "cloud-rack", "nodes": 2},
  {"name": "web", "protocol": "service", "nodes": 0, "config": {
    "brownout_at": "60s", "brownout_for": "20s", "brownout_factor": 1000, "service_distribution": "fixed"}},
  {"name": "lb", "protocol": "balancer", "nodes": 1, "config": {"check": "http"}}]}
END
replaced() { # UNTIL COUNT [ARGUMENTS...]
  until=$1
  count=$2
  shift 2
  exits 0 "$SIMULATE" replay "$scratch/unhealthy.json" --set duration=10min --until "$until" --show instances "$@"
  [ "$(grep -c '^i-.* \(terminated\|shutting-down\)' "$scratch/out")" -eq "$count" ] || fail "not $count replaced until $until"
}
replaced 500s 2
replaced 300s 2 --set systems.2.config.brownout_for=10min
replaced 500s 4 --set systems.2.config.brownout_for=10min
