#!/bin/sh
# known.sh JUDGE: the reference judge and the product are right about systems whose fate is known from their faults.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
judge=$1
cases=$FAULTLINE_SOURCE_DIR/tests/recovery
cd "$scratch"

for scenario in "$cases"/recovers/*.json; do
  exits 0 "$judge" "$scenario" 3
  exits 0 "$SIMULATE" run "$scenario" --seed 3
done

is_stuck() { # NAME REASON
  exits 1 "$judge" "$cases/stuck/$1.json" 3
  says out "$2"
  exits 1 "$SIMULATE" run "$cases/stuck/$1.json" --seed 3
}
is_stuck follower-stuck 'n3 has applied'
is_stuck leaders-flap 'no leader can commit'
is_stuck crash-of-a-crashed-node 'no leader'
is_stuck livelock 'no leader can commit'
is_stuck noop-missing 'no leader can commit'
is_stuck no-writes 'no [a-z]* succeeds'
is_stuck diverged 'differs from .* in key'
is_stuck gossip-without-repair 'differs from'
is_stuck crdt-sent-once 'differs from'
is_stuck swim-stays-apart 'for dead'
is_stuck swim-misses-crash 'for alive'
is_stuck saga-without-service 'a saga does not end'

# The orders of a busy saga take longer than its clients wait. That is no fault of the saga, and no success either.
exits 3 "$SIMULATE" run "$cases/busy-saga.json"
says out give_up_after
exits 0 "$SIMULATE" run "$cases/busy-saga.json" --set clients.0.give_up_after=30s
exits 1 "$SIMULATE" run "$cases/busy-saga.json" --set clients.0.give_up_after=30s --set systems.0.mutant=waits-too-long \
  --set systems.0.cost=1ms --set 'faults=[{"at": "200ms", "crash": "payment"}]'
says out 'violation of saga.steps-end-in-time'
says out 'its attempts take 300ms, and its queue explains at most'

# A burst sets off a storm of retries, in which no order ends. The services do answer them, seconds later.
burst='clients=[{"count": 100, "operations": 1, "give_up_after": "30s"}, {"count": 2, "from": "8s", "give_up_after": "30s"}]'
exits 1 "$SIMULATE" run "$cases/busy-saga.json" --set systems.0.cost=1ms --set "$burst"
says out 'violation of clients.progress'
exits 1 "$SIMULATE" run mutants/saga-service-repeated-unanswered --set systems.1.cost=20ms --set systems.2.cost=20ms
says out 'violation of saga.repeated-is-answered'

# The scenario's "core": "majority" would leave any fault outside a majority, also one that the system does not tolerate.
exits 0 "$SIMULATE" run isr/failover --seed 4 --set nemesis=default
says out '"core": "majority": .* only tolerated faults stay'
