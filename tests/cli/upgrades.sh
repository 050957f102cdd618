#!/bin/sh
# Upgrades in the command: a run with one replays, exports and compares; its bug can be taken out; --as-expected makes it a test.
set -eu

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# The upgrade comes sooner, because the search for decisive events goes on from each moment before it many times.
bad=$scratch/bad-upgrade.json
sed 's/"at": "5s"/"at": "500ms"/' scenarios/raft/bad-upgrade.json >"$bad"
good=scenarios/raft/rolling-upgrade.json
bundle=$scratch/bug.json

fail() {
  echo "upgrades: $*"
  exit 1
}

# exits WANTED ARGUMENTS...: runs simulate and wants that exit code.
exits() {
  wanted=$1
  shift
  status=0
  "$SIMULATE" "$@" >"$scratch/out" 2>"$scratch/err" || status=$?
  [ "$status" -eq "$wanted" ] || fail "$*: exit $status, should be $wanted: $(cat "$scratch/err")"
}

says() { # TEXT: in the output of the last command, or in its complaints
  grep -qF -e "$1" "$scratch/out" "$scratch/err" || fail "no \"$1\" in: $(cat "$scratch/out" "$scratch/err")"
}

exits 1 run "$bad" --bundle "$bundle"
says "upgrade n1: mutant heartbeat-race"
says "as expected"
exits 1 replay "$bundle"
says "confirmed"
exits 0 replay "$bundle" --until violation
exits 0 export "$bundle" --to html --out "$scratch/run.html"
grep -q "upgrade n1: mutant heartbeat-race" "$scratch/run.html" || fail "the exported run does not tell of the upgrade"
exits 1 run "$bad" --seed 2 --bundle "$scratch/other.json"
exits 1 diff "$bundle" "$scratch/other.json"
exits 0 run "$good" --verify
exits 0 mutants "$bad" --correct 1..2

# The exit code of a test.
exits 0 run "$bad" --as-expected
exits 0 sweep "$bad" --seeds 1..3 --as-expected
exits 0 run "$good" --as-expected --set 'expect=no violation'
exits 1 run "$bad" --as-expected --set faults.0.mutant=
says "$bad: not as expected: expected a violation of raft.match-is-replicated, found none"
exits 1 sweep "$bad" --seeds 1..2 --as-expected --set faults.0.mutant=
says "expected a violation of raft.match-is-replicated, found none"
exits 1 run "$bad" --as-expected --set 'expect=no violation'
says "expected no violation, found a violation of raft.match-is-replicated"
exits 1 sweep "$bad" --seeds 1..2 --as-expected --set 'expect=violation of raft.election-safety'
says "expected a violation of raft.election-safety, found a violation of raft.match-is-replicated"
exits 2 run "$good" --as-expected
says "--as-expected needs a scenario with \"expect\""
exits 2 sweep "$good" --as-expected
exits 2 run "$bad" --as-expected --verify
echo "upgrades: fine"
