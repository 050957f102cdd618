#!/bin/sh
# A wrong name in a setting, and a program that is not allowed, are bad input: exit 2 before the run, wherever they stand.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

# refuses PATTERN ARGUMENT...
refuses() {
  pattern=$1
  shift
  exits 2 "$SIMULATE" "$@"
  says err "$pattern"
}
# accepts ARGUMENT...: it runs, whatever its verdict is.
accepts() {
  "$SIMULATE" run "$@" >out 2>err || true
  grep -q '^verdict' out || fail "$* does not run: $(cat err)"
}

cat >ledger.yaml <<'END'
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger}
spec:
  serviceName: ledger
  replicas: 1
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers: [{name: ledger, image: "example.com/ledger:1"}]
END

# ---- names
refuses '"servers" names "web-6", expected one of web-1, web-2 or web-3' run balancer/nemesis --set systems.0.nodes=3
refuses '/swarm/config/lb/servers: "servers" names "web-9"' run balancer/nemesis \
  --set 'swarm={"config": {"lb": {"servers": [["web-1"], ["web-9"]]}}}'
upgrade='{"at": "2s", "upgrade": "lb", "config": {"servers": ["web-7 weight=2"]}}'
refuses 'after an upgrade, "servers" names "web-7"' run balancer/nemesis --set "faults=[$upgrade]"
accepts balancer/nemesis --set "faults=[{\"at\": \"1s\", \"spawn\": \"web\"}, $upgrade]"

refuses 'calls "get" of catalogue' run services/endpoints --set systems.1.config.endpoints.0.name=got
# An endpoint that a later version has is no wrong name.
accepts services/endpoints --set systems.1.config.endpoints.0.name=got \
  --set 'faults=[{"at": "1s", "upgrade": "catalogue", "step": "1s", "config": {"endpoints": [{"name": "get"}]}}]'

cat >topic.json <<'END'
{"name": "x", "duration": "10s", "systems": [{"protocol": "broker", "nodes": 3},
  {"protocol": "serverless", "nodes": 2, "config": {"triggers": ["broker=broker topic=t1"]}}]}
END
refuses 'broker has no topic "t1"' run topic.json
accepts topic.json --set 'systems.0.config={"topics": 2}'
refuses '"writes": broker has no topic "t1"' run topic.json --set 'systems.1={"protocol": "consumer", "nodes": 1}'

cat >cloud.json <<'END'
{"name": "x", "duration": "100s", "zones": {"a": ["racks-1"], "b": ["racks-2"]}, "systems": [
  {"name": "racks", "protocol": "cloud-rack", "nodes": 2},
  {"protocol": "cloud", "nodes": 1, "config": {"images": [{"name": "vm"}], "groups": [{"name": "g", "image": "vm", "zones": ["a"]}]}},
  {"protocol": "cloud-user", "nodes": 1, "config": {"calls": [{"action": "run", "image": "vm", "zone": "b"}]}}]}
END
exits 0 "$SIMULATE" validate cloud.json
refuses 'group "g": the zone "c" has no rack' run cloud.json --set systems.1.config.groups.0.zones.0=c
refuses '/calls/0: the zone "c" has no rack' run cloud.json --set systems.2.config.calls.0.zone=c
refuses '/calls/0: there is no image "vn"' run cloud.json --set systems.2.config.calls.0.image=vn
refuses 'g is the name of a group' run cloud.json --set systems.2.config.calls.0.name=g
refuses '"shard_size" is 99' run cloud/shuffle-sharding --set systems.1.config.shard_size=99
refuses 'has no group "machine"' run cluster-autoscaler/pending-pods --set systems.4.config.group=machine

refuses 'names the node "nowhere"' run ledger.yaml --set 'actions=[{"at": "30s", "drain": "nowhere"}]'
refuses 'names "pod/legder-0"' run ledger.yaml --set 'actions=[{"at": "30s", "delete": "pod/legder-0"}]'
accepts ledger.yaml --set 'actions=[{"at": "30s", "delete": "pod/ledger-0"}, {"at": "40s", "drain": "node/*"}]'
refuses 'calls the Service "wbe"' run kubernetes/rollout-errors --set systems.2.config.service=wbe
refuses 'unknown mutant "nonesuch" of raft' run ledger.yaml --set 'images=[{"protocol": "raft", "mutant": "nonesuch"}]'
refuses 'settings/hartbeat: unknown setting' run ledger.yaml --set 'images=[{"protocol": "raft", "settings": {"hartbeat": "1s"}}]'
refuses 'unknown mutant "nonesuch" of raft' run container/raft --set systems.0.config.services.0.mutant=nonesuch

echo '{"name": "x", "duration": "1s", "systems": [{"protocol": "maelstrom-service", "nodes": ["lin-kv", "kv"]}]}' >stores.json
refuses 'the node "kv" is no service' run stores.json

# ---- programs. Each would leave a file if it were started.
for name in first second; do
  printf '#!/bin/sh\ntouch "%s/started"\n' "$scratch" >$name
  chmod +x $name
done
not_allowed='it runs the program "./second", with all your rights; if you trust it, name it with --allow'

echo '{"manifests": "ledger.yaml", "images": [{"protocol": "maelstrom", "settings": {"bin": "./second"}}]}' >image.json
for command in run sweep drill import; do
  refuses "$not_allowed" $command image.json
  refuses "$not_allowed" $command image.json --allow ./first
done
exits 0 "$SIMULATE" import image.json --allow ./second
exits 0 "$SIMULATE" validate image.json

cat >node.json <<'END'
{"name": "x", "duration": "2s", "systems": [{"protocol": "maelstrom", "nodes": 1, "config": {"bin": "./first"}}]}
END
version='"upgrade": "maelstrom", "config": {"bin": "./second"}'
refuses "/faults/0/config: $not_allowed" run node.json --allow ./first --set "faults=[{\"at\": \"1s\", $version}]"
refuses "$not_allowed" run node.json --allow ./first --set "nemesis={\"every\": \"1s\", \"mix\": [{$version}]}"
refuses "/swarm/config/maelstrom/bin: $not_allowed" run node.json --allow ./first \
  --set 'swarm={"config": {"maelstrom": {"bin": ["./first", "./second"]}}}'

cat >compose.yaml <<'END'
services:
  node: {image: node, x-faultline: {protocol: maelstrom, settings: {bin: ./second}}}
END
refuses "$not_allowed" run compose.yaml
service='{"name": "node", "protocol": "maelstrom", "settings": {"bin": "./second"}}'
echo "{\"name\": \"x\", \"duration\": \"9s\", \"systems\": [{\"protocol\": \"container\", \"nodes\": 1, \"config\": {\"services\": [$service]}}]}" >daemon.json
refuses "$not_allowed" run daemon.json
refuses "$not_allowed" run ledger.yaml --set "images=[{\"protocol\": \"container\", \"settings\": {\"services\": [$service]}}]"
[ ! -e started ] || fail "a program was started"
