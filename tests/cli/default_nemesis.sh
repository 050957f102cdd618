#!/bin/sh
# "nemesis": "default" for simulated systems: what it injects, leaves out and varies, and that the stock protocols hold under it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq python3
cd "$scratch"

# expands SYSTEMS [MEMBERS]: runs such a scenario, and leaves the scenario of its bundle in expanded.json.
expands() {
  echo "{\"name\": \"t\", \"duration\": \"11s\", \"nemesis\": \"default\", \"systems\": [$1]} {${2:-}}" | jq -s add >scenario.json
  exits 0 "$SIMULATE" run scenario.json --bundle bundle.json
  jq .scenario bundle.json >expanded.json
}
scenario_is() { file_is expanded.json "$1"; }
has() { scenario_is "any(.nemesis.mix[]; $1)"; }
lacks() { scenario_is "any(.nemesis.mix[]; $1) | not"; }

raft='{"protocol": "raft", "nodes": 3}'
raw_mutex='{"protocol": "mutex", "nodes": 3, "config": {"links": "raw"}}'

# A protocol that declares nothing has the usual tolerance. Times follow the run.
expands '{"protocol": "synod", "nodes": 3}'
says out 'faults not tolerated by synod: disk-damage, disk-loss'
for member in crash kill pause clog partition loss duplicate jitter offset drift; do has ".$member"; done
lacks '.wipe or .effect == "rot"'
scenario_is '.nemesis.every == "200ms" and .swarm == null'
expands '{"protocol": "synod", "nodes": 3}' '"duration": "65s"'
scenario_is '.nemesis.every == "2s"'

# Data is destroyed only while the atlas protects a majority.
expands "$raft"
has '.effect == "rot"'
expands "$raft" '"atlas": false'
lacks '.effect == "rot"'

# The scenario's own settings and swarm stay. A choice that conflicts with them is dropped: this lease would be too short.
expands '{"protocol": "paxos", "nodes": 3, "config": {"pre_vote": true, "heartbeat_interval": "100ms"}}'
scenario_is '.swarm.config.paxos | .pre_vote == null and .reads == ["read-index", "log"]'
expands "$raft" '"swarm": {}'
scenario_is '.swarm == {}'

# Channels stay reliable if the settings need that, also in only some seeds.
expands '{"protocol": "mutex", "nodes": 3}'
has .loss
expands '{"protocol": "mutex", "nodes": 3}' '"swarm": {"config": {"mutex": {"links": ["reliable", "raw"]}}}'
has .clog
lacks '.crash or .kill or .stop or .partition or .link'

# A neighbour's faults spare its links and its hosts.
expands "$raft, $raw_mutex" '"clients": [{"count": 1}]'
has '.crash == "raft"'
has '.link == "raft" and .against == ["c1"]'
lacks '.link == "raft" and .against == null'
expands "$raft, $raw_mutex" '"hosts": {"shared": {"nodes": ["raft-1", "mutex-1"]}}'
lacks '.crash or .link'

# Limits.
expands '{"protocol": "dynamo", "nodes": 3, "config": {"gc_grace": "8s"}}'
says out 'outages over 4s'
scenario_is '.nemesis.at == "2s"'
expands '{"protocol": "ranges", "nodes": 3, "config": {"max_offset": "100ms"}}'
scenario_is '[.nemesis.mix[] | select(.clock).offset] == ["50ms"]'

# It finds a bug that only another setting shows. The bundle replays with its remark, and shrinks.
expands '{"protocol": "crdt-or-set", "nodes": 3}'
exits 1 "$SIMULATE" sweep scenario.json --set systems.0.mutant=no-causal-order --seeds 1..100 --stop-after 1 --out found
exits 1 "$SIMULATE" replay found/*.json
says out 'faults not tolerated by crdt-or-set: disk-damage'
exits 0 "$SIMULATE" shrink found/*.json --runs 300 --out small.json
exits 1 "$SIMULATE" replay small.json

python3 -B "$FAULTLINE_SOURCE_DIR/tests/nemesis/stock.py" "$SIMULATE" stock --seeds 1..4

# In this seed, all replicas restart before the partition has had a leader.
echo '{"name": "t", "systems": [{"protocol": "isr", "nodes": 3}], "clients": [{"count": 2}], "duration": "4s", "nemesis": "default"}' >isr.json
exits 0 "$SIMULATE" run isr.json --seed 17
