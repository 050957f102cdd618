#!/bin/sh
# `why` names the events that made a failure likely: the same ones whatever the number of threads. It says so where there is nothing
# to explain, and stops when it is told to.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# A vote that arrives twice and is counted twice. A decisive event is the one whose vote reaches the candidate twice.
"$SIMULATE" run scenarios/mutants/raft-votes-not-voters.json --seed 1 --bundle "$scratch/bug.json" >"$scratch/out" || [ $? -eq 1 ]
"$SIMULATE" why "$scratch/bug.json" >"$scratch/one"
"$SIMULATE" why scenarios/mutants/raft-votes-not-voters.json --seed 1 --events 1 >"$scratch/of-seed"
same_text "$(head -n 3 "$scratch/of-seed")" "$(head -n 3 "$scratch/one")" || fail "its seed has another violation: $(cat "$scratch/of-seed")"
small=docs/museum/runs/raft-votes-not-voters.json
"$SIMULATE" why "$small" -j 1 >"$scratch/first"
"$SIMULATE" why "$small" -j 2 >"$scratch/two"
grep -v '^tried' "$scratch/first" >"$scratch/one.told"
grep -v '^tried' "$scratch/two" >"$scratch/two.told"
same_bytes "$scratch/one.told" "$scratch/two.told" || fail "two threads tell something else than one"
grep -q '^the risk rises from .* to 100 %$' "$scratch/one" || fail "no event made it certain: $(cat "$scratch/one")"
tr -s ' \n' ' ' <"$scratch/one" | grep -q ' Vote reaches n2 after [^;]*, n2 after' || fail "the vote that arrived twice is not told: $(cat "$scratch/one")"
"$SIMULATE" why "$small" --json >"$scratch/json"
grep -q '"claim":"raft.election-safety"' "$scratch/json" && grep -q '"decisive":\[{"event":' "$scratch/json" || fail "the JSON lacks something"

# The mutant acts where the second copy of a vote makes a leader. A run without a mutant has no such line.
tr -s ' \n' ' ' <"$scratch/first" | grep -q 'mutant first acts in event [0-9]* at [0-9.]*s: n[0-9] gets Vote from n[0-9]; role is leader instead of candidate' ||
  fail "the mutant is not told: $(cat "$scratch/first")"
grep -q '"mutant":{"what":{"event":' "$scratch/json" || fail "the JSON lacks the mutant"

# acts MUTANT WORDS: what is told of its small run.
acts() {
  "$SIMULATE" why "docs/museum/runs/$1.json" --events 1 | tr -s ' \n' ' ' >"$scratch/out"
  grep -qF -e "$2" "$scratch/out" || fail "$1: no \"$2\" in: $(cat "$scratch/out")"
}
acts raft-vote-before-fsync 'before its writes are durable'
acts raft-heartbeats-too-often 'it sets the timer HeartbeatTimeout for 5ms instead of 50ms'
acts raft-log-check-or 'in which granted is true instead of false'
acts raft-repeated-unanswered 'it does not send Reply'
acts raft-vote-not-persisted 'disk/slots/HardState is missing'
acts paxos-stands-once '(left out of this run)'

# What every run does is no question of luck; the setting is named.
"$SIMULATE" run scenarios/mutants/paxos-rot-forgotten.json --seed 1 --bundle "$scratch/always.json" >"$scratch/out" || [ $? -eq 1 ]
"$SIMULATE" why "$scratch/always.json" | tr -s ' \n' ' ' | grep -q 'not without systems.0.mutant (rot-forgotten)' || fail "the setting is not named"

# Without the violation that ended the run, its tokens double at every hop. That must not take forever.
"$SIMULATE" run scenarios/mutex/ring.json --set network.duplicate=20% --bundle "$scratch/doubled.json" >"$scratch/out" || [ $? -eq 1 ]
timeout 60 "$SIMULATE" why "$scratch/doubled.json" >"$scratch/out" || fail "tokens that double: exit $?"
no_match "^mutant" "$scratch/out" || fail "a mutant is told, but the scenario has none"

# expect STATUS SENTENCE ARGUMENT...
expect() {
  wanted=$1
  sentence=$2
  shift 2
  exits "$wanted" "$SIMULATE" why "$@"
  grep -qF -e "$sentence" "$scratch/err" "$scratch/out" || fail "$*: no \"$sentence\" in: $(cat "$scratch/err" "$scratch/out")"
}
"$SIMULATE" run scenarios/raft/partition.json --set duration=1s --set 'faults=[]' --bundle "$scratch/good.json" >"$scratch/out"
expect 2 'violates no claim: there is nothing to explain' "$scratch/good.json"
expect 2 'expected a time as "30s"' "$scratch/bug.json" --time-limit soon
expect 2 'cannot read it' "$scratch/nowhere.json"
expect 2 'expected a bundle' scenarios/raft/partition.json
expect 2 'violates no claim' scenarios/mutants/raft-votes-not-voters.json --seed 1 --set systems.0.mutant=
expect 2 '--seed' "$scratch/bug.json" --set duration=1s
expect 0 'stopped before its end' "$scratch/bug.json" --events 1
