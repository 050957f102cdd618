#!/bin/sh
# Upgrades in the command: a run with one replays, exports and compares; its bug can be taken out; --as-expected makes it a test.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# The upgrade comes sooner, because the search for decisive events goes on from each moment before it many times.
bad=$scratch/bad-upgrade.json
sed 's/"at": "5s"/"at": "500ms"/' scenarios/raft/bad-upgrade.json >"$bad"
good=scenarios/raft/rolling-upgrade.json
bundle=$scratch/bug.json

# exits WANTED ARGUMENTS...: runs simulate and wants that exit code.
ends() { # CODE ARGUMENT...: its complaints count as output
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" "$@"
  cat "$scratch/err" >>"$scratch/out"
}

ends 1 run "$bad" --bundle "$bundle"
contains "$scratch/out" "upgrade n1: mutant heartbeat-race"
contains "$scratch/out" "as expected"
ends 1 replay "$bundle"
contains "$scratch/out" "confirmed"
ends 0 replay "$bundle" --until violation
ends 0 export "$bundle" --to html --out "$scratch/run.html"
grep -q "upgrade n1: mutant heartbeat-race" "$scratch/run.html" || fail "the exported run does not tell of the upgrade"
ends 1 run "$bad" --seed 2 --bundle "$scratch/other.json"
ends 1 diff "$bundle" "$scratch/other.json"
ends 0 run "$good" --verify
ends 0 mutants "$bad" --correct 1..2

# The exit code of a test.
ends 0 run "$bad" --as-expected
ends 0 sweep "$bad" --seeds 1..3 --as-expected
ends 0 run "$good" --as-expected --set 'expect=no violation'
ends 1 run "$bad" --as-expected --set faults.0.mutant=
contains "$scratch/out" "$bad: not as expected: expected a violation of raft.match-is-replicated, found none"
ends 1 sweep "$bad" --seeds 1..2 --as-expected --set faults.0.mutant=
contains "$scratch/out" "expected a violation of raft.match-is-replicated, found none"
ends 1 run "$bad" --as-expected --set 'expect=no violation'
contains "$scratch/out" "expected no violation, found a violation of raft.match-is-replicated"
ends 1 sweep "$bad" --seeds 1..2 --as-expected --set 'expect=violation of raft.election-safety'
contains "$scratch/out" "expected a violation of raft.election-safety, found a violation of raft.match-is-replicated"
ends 2 run "$good" --as-expected
contains "$scratch/out" "--as-expected needs a scenario with \"expect\""
ends 2 sweep "$good" --as-expected
ends 2 run "$bad" --as-expected --verify
echo "upgrades: fine"
