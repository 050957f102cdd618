#!/bin/sh
# A scenario names a node that the run adds wherever it can name a node.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"
file=$FAULTLINE_SOURCE_DIR/tests/reported/scenarios/name-a-new-server.json

exits 0 "$SIMULATE" run "$file"
says out 'cut off store-3'

# with CODE FAULTS [ARGUMENTS...]: n1 and n2 get store-3 and store-4 at 2 s.
with() {
  code=$1
  faults='faults=[{"at": "2s", "spawn": "store", "count": 2}'${2:+, $2}']'
  shift 2
  exits "$code" "$SIMULATE" run "$file" --set duration=14s --set quiet=7s --set "$faults" --bundle run.json "$@"
}

with 0 '{"at": "3s", "for": "1s", "partition": "n1", "against": "store-4"}, {"at": "5s", "for": "1s", "pause": ["n2", "store-3"]}'
says out 'cut off n1 from store-4.*pause n2 store-3'
exits 0 "$SIMULATE" replay run.json --until 3500ms
with 0 '{"at": "3s", "for": "100ms", "crash": ["store-3", "store-4"], "shape": "rolling", "step": "1s"}'
says out 'crash store-3 .*restart store-3 .*crash store-4'
with 0 '{"at": "3s", "for": "1s", "partition": ["n1", "n2", "store-3", "store-4"], "shape": "ring"}'
says out 'neighbours only: [^:]*store-4'
with 0 '{"at": "3s", "upgrade": "store-3", "config": {"heartbeat_interval": "40ms"}}'
says out 'upgrade store-3: heartbeat_interval 40ms'
with 0 '{"at": "3s", "replace": "store-3"}, {"at": "5s", "retire": "store-5"}'
says out 'replace store-3 by store-5.*retire store-5'
exits 0 "$SIMULATE" run kubernetes/raft-scales --set 'faults=[{"at": "20s", "for": "1s", "pause": "raft-5"}]'
says out 'pause raft-5'

# What comes too early is not carried out, and the report says so.
with 0 '{"at": "1s", "for": "500ms", "crash": "store-3"}, {"at": "1s", "for": "500ms", "partition": "n1", "against": "store-4"}'
says out 'crash: nobody to hit; there is no store-3 .*partition: nobody to hit; there is no store-4'
says out 'not checked:.* the fault "crash" with store-3, the fault "partition" with store-4: it hit nobody'
with 0 '{"at": "1s", "for": "500ms", "crash": "#17"}'
says out 'there is no #17'

# Places.
zone='{"at": "3s", "for": "1s", "crash": "east"}'
with 0 "$zone" --set 'zones={"west": ["n1", "n2"], "east": ["store-4"]}' --trace trace.jsonl
says out 'crash store-4'
with 0 '{"at": "3s", "for": "1s", "crash": "n2"}' --set 'hosts={"shared": {"nodes": ["n2", "store-3"]}}'
says out 'crash n2 store-3'
with 0 '{"at": "1s", "for": "2s", "crash": "n2"}' --set 'hosts={"shared": {"nodes": ["n2", "store-3"]}}'
says out 'restart n2 store-3'
with 0 '{"at": "3s", "for": "1s", "crash": "store-3"}' --set 'hosts={"shared": {"nodes": ["store-3", "store-4"]}}'
says out 'crash store-3 store-4'

# A server that no message reaches in time stays a learner.
stays_learner() {
  exits 0 "$SIMULATE" replay run.json --until 5s --show members
  says out 'leader {"index":[0-9]*,"voters":."n1","n2","store-3".,"outgoing":..,"learners":."store-4".'
}
with 0 '' --set 'network={"links": [{"from": ["store", "store-3"], "to": "store-4", "loss": "100%"}]}'
stays_learner
with 0 '' --set 'zones={"west": ["n1", "n2"], "east": ["store-4"]}' --set 'network={"between_zones": {"loss": "100%"}}'
stays_learner

# After 14 s, a clock that gains 25 % shows 17.5 s.
with 0 '' --set 'clocks={"store-3": {"drift": "25%"}}'
exits 0 "$SIMULATE" replay run.json --show store-3
says out ' heard_leader 17\.'

# Names that no run can have.
with 2 '{"at": "3s", "crash": "store-5"}'
says err 'unknown node "store-5".*the last node that faults add is store-4'
with 2 '{"at": "3s", "crash": "store-2"}'
says err 'the first node that faults add is store-3'
with 2 '{"at": "3s", "crash": "store-03"}'
says err 'unknown node "store-03"'
exits 2 "$SIMULATE" run "$file" --set 'faults=[{"at": "3s", "crash": "store-3"}]'
says err 'no fault adds nodes to store'
with 2 '' --set 'clocks={"#17": {"offset": "1s"}}'
says err 'expected the name of a node, not its number'
exits 2 "$SIMULATE" run kubernetes/raft-scales --set 'clocks={"raft-5": {"offset": "1s"}}'
says err 'only faults can name them'
