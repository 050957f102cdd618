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
is_stuck livelock 'no leader can commit'
is_stuck noop-missing 'no leader can commit'
is_stuck no-writes 'no [a-z]* succeeds'
# The coordinator's retries keep the services too busy to answer in time.
is_stuck busy-saga 'no call succeeds'
is_stuck diverged 'differs from .* in key'
is_stuck gossip-without-repair 'differs from'
is_stuck crdt-sent-once 'differs from'
is_stuck swim-stays-apart 'for dead'
is_stuck swim-misses-crash 'for alive'
is_stuck saga-without-service 'a saga does not end'
