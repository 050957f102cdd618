#!/bin/sh
# Raft changes its members and hands its leadership over as a scenario says.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

exits 0 "$SIMULATE" run "$FAULTLINE_SOURCE_DIR/tests/reported/scenarios/raft-grows.json" --bundle grown.json
exits 0 "$SIMULATE" replay grown.json --show members
says out 'store-5 follower {"index":[0-9]*,"voters":."n1","n2","n3","store-4","store-5".,"outgoing":..,"learners":..}'

# From three to seven, and then none of these seven is left.
for changes in single joint; do
  exits 0 "$SIMULATE" run raft/grow-and-replace --set "systems.0.config.changes=$changes" --bundle new.json --json
  [ "$changes" = single ] || says out '"joint-consensus":'
  [ "$changes" = joint ] || no_match joint-consensus out || fail "single-server changes have a joint configuration"
  exits 0 "$SIMULATE" replay new.json --show members
  says out 'leader {"index":[0-9]*,"voters":."store-8","store-9","store-10","store-11","store-12","store-13","store-14".,"outgoing":..,"learners":..}'
done
exits 0 "$SIMULATE" sweep raft/reconfigure --seeds 1..60

calm() { exits "$1" "$SIMULATE" run raft/grow-and-replace --set "faults=[$2]" --set systems.0.config="${3:-"{}"}" --bundle calm.json --json; }
calm 0 '{"at": "2s", "transfer": {"role": "leader"}}'
says out '"leadership-transferred":1'
calm 0 '{"at": "2s", "retire": {"role": "leader"}}'
says out '"leader-removed":1'
calm 0 '{"at": "2s", "spawn": "store"}' '{"learners": 1}'
exits 0 "$SIMULATE" replay calm.json --show members
says out '"voters":."n1","n2","n3".,"outgoing":..,"learners":."store-4".'
# A learner does not vote, so one of two voters is no majority.
exits 0 "$SIMULATE" run raft/grow-and-replace --set systems.0.config.learners=1 --set 'faults=[{"at": "0s", "crash": "n1"}]' --bundle one.json
exits 0 "$SIMULATE" replay one.json --until 10s --show members
no_match leader out || fail "a voter and a learner have elected a leader"

# A StatefulSet grows to seven and shrinks to three.
exits 0 "$SIMULATE" run kubernetes/raft-scales --bundle scaled.json
exits 0 "$SIMULATE" replay scaled.json --until 24s --show members
says out 'leader {"index":[0-9]*,"voters":."raft-0","raft-1","raft-2","raft-3","raft-4","raft-5","raft-6".,'
exits 0 "$SIMULATE" replay scaled.json --show members
says out 'leader {"index":[1-9][0-9]*,"voters":."raft-0","raft-1","raft-2".,'

exits 2 "$SIMULATE" run paxos/nemesis --set 'faults=[{"at": "1s", "retire": "n1"}]'
says err 'the protocol paxos cannot lose members'
exits 2 "$SIMULATE" run paxos/nemesis --set 'faults=[{"at": "1s", "transfer": "n1"}]'
says err 'cannot hand a role over'
