#!/bin/sh
# simulate explore: stock systems are searched whole, their mutants are found, and a counterexample is an ordinary bundle.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

for scenario in mutex synod raft-election two-phase-commit; do
  exits 0 "$SIMULATE" explore "explore/$scenario"
  says out 'no violation within these bounds, in [0-9,]* states'
done
says out 'not checked .*two-phase-commit.nobody-in-doubt.*: depends on durations'
says out 'reached two-phase-commit.committed'

# finds SCENARIO MUTANT CLAIM [OPTION...]
finds() {
  scenario=$1 mutant=$2 claim=$3
  shift 3
  exits 1 "$SIMULATE" explore "explore/$scenario" --set "systems.0.mutant=$mutant" "$@"
  says out "violation of $claim"
  exits 1 "$SIMULATE" replay counterexample.json
  says out "violation of $claim.*confirmed: the digest is the bundle's"
}
finds synod any-value synod.chosen-is-proposed
finds synod quorums-disjoint synod.chosen-is-proposed --no-skip-idle --no-instant-self
finds synod promise-forgotten synod.acceptor-remembers --crashes 1
finds synod ballot-reused synod.proposer-remembers --crashes 1
finds mutex ids-not-compared mutex.one-inside
finds mutex acks-not-awaited mutex.one-inside --set systems.0.config.algorithm=lamport --losses 1
finds two-phase-commit abort-alone two-phase-commit.agreement
finds two-phase-commit decision-in-memory two-phase-commit.agreement
finds two-phase-commit votes-not-voters two-phase-commit.commit-needs-promises --duplicates 1
finds raft-election seen-is-granted raft.one-vote-per-term
finds raft-election vote-before-fsync raft.one-vote-per-term --crashes 1
exits 0 "$SIMULATE" export counterexample.json --to story
says out 'kill n1'

# The clients' history is judged: a read of one replica misses a write to another.
cat >stale.json <<'END'
{"name": "stale", "systems": [{"protocol": "quorum", "nodes": 2, "config": {"r": 1, "w": 1}}],
 "clients": [{"workload": "register", "reads": "0%", "operations": 1}, {"workload": "register", "reads": "100%", "operations": 1}],
 "checks": ["quorum.linearizable-kv"], "explore": {"timers": 2, "skip_idle": true, "instant_self": true}, "duration": "1s"}
END
exits 1 "$SIMULATE" explore stale.json
says out 'violation of quorum.linearizable-kv'

exits 0 "$SIMULATE" explore explore/two-phase-commit --json -j 1
sed 's/"wall_seconds.*//' out >one
exits 0 "$SIMULATE" explore explore/two-phase-commit --json -j 3
sed 's/"wall_seconds.*//' out | cmp -s - one || fail "one thread and three give different answers"

exits 3 "$SIMULATE" explore explore/synod --timers any --memory 1MB
says out 'undecided: stopped by the limit of memory; no violation up to depth'
exits 3 "$SIMULATE" explore explore/mutex --set 'checks=["mutex.everybody-enters"]'
says out 'no claim of this scenario can be checked'
exits 2 "$SIMULATE" explore explore/mutex --crashes many
says err '--crashes: found "many"'
exits 2 "$SIMULATE" explore explore/mutex --set explore.crash=1
says err '/explore/crash: unknown bound, did you mean "crashes"'
exits 2 "$SIMULATE" explore ranges/nemesis
says err 'starts other nodes, and a search cannot follow that'
