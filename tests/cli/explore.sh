#!/bin/sh
# simulate explore: stock systems are searched whole, their mutants are found, and a counterexample is an ordinary bundle.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

for scenario in mutex synod raft-election raft-members two-phase-commit; do
  exits 0 "$SIMULATE" explore "explore/$scenario"
  says out 'no violation within these bounds, in [0-9,]* states'
done
says out 'not checked: .*two-phase-commit.nobody-in-doubt.*: needs --liveness'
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
exits 0 "$SIMULATE" export counterexample.json --to story
says out ' restart n[1-3] '
finds synod ballot-reused synod.proposer-remembers --crashes 1
finds mutex ids-not-compared mutex.one-inside
finds mutex acks-not-awaited mutex.one-inside --set systems.0.config.algorithm=lamport --losses 1
finds two-phase-commit abort-alone two-phase-commit.agreement
finds two-phase-commit decision-in-memory two-phase-commit.agreement
finds two-phase-commit votes-not-voters two-phase-commit.commit-needs-promises --duplicates 1
finds raft-election seen-is-granted raft.one-vote-per-term
finds raft-election vote-before-fsync raft.one-vote-per-term --crashes 1

# The clients' history is judged: a read of one replica misses a write to another.
cat >stale.json <<'END'
{"name": "stale", "systems": [{"protocol": "quorum", "nodes": 2, "config": {"r": 1, "w": 1}}],
 "clients": [{"workload": "register", "reads": "0%", "operations": 1}, {"workload": "register", "reads": "100%", "operations": 1}],
 "checks": ["quorum.linearizable-kv"], "explore": {"timers": 2, "skip_idle": true, "instant_self": true}, "duration": "1s"}
END
exits 1 "$SIMULATE" explore stale.json
says out 'violation of quorum.linearizable-kv'

# same_for_all_jobs CODE ARGUMENT...
same_for_all_jobs() {
  code=$1
  shift
  for jobs in 1 3; do
    : >counterexample.json
    exits "$code" "$SIMULATE" explore "$@" --json -j "$jobs"
    sed 's/"wall_seconds":[^,]*//' out counterexample.json >"jobs-$jobs"
  done
  same_bytes jobs-1 jobs-3 || fail "one thread and three give different answers: $*"
}
same_for_all_jobs 0 explore/two-phase-commit
# These claims compare the numbers of a disk's writes, which differ between the paths to one state.
same_for_all_jobs 0 explore/synod --timers 1 --crashes 1 --duplicates 1
same_for_all_jobs 0 explore/raft-election --timers 1 --crashes 1 --symmetry
same_for_all_jobs 1 explore/two-phase-commit --set systems.0.mutant=decision-in-memory --symmetry

# Symmetry changes no verdict. Its counterexamples are ordinary runs, and as short.
# agrees CODE ARGUMENT...
agrees() {
  code=$1
  shift
  for reduction in no-symmetry symmetry; do
    exits "$code" "$SIMULATE" explore "$@" "--$reduction" --json
    grep -o '"\(checked\|reached\)":[^]]*' out >"$reduction"
    [ "$code" = 0 ] || grep -o '"violation":"[^"]*"\|"steps":[0-9]*,"depth":[0-9]*' out | sed 's/"steps":[0-9]*//' >>"$reduction"
  done
  same_bytes no-symmetry symmetry || fail "--symmetry changes the answer: $*"
  [ "$code" = 0 ] && return
  exits 1 "$SIMULATE" replay counterexample.json
  says out "confirmed: the digest is the bundle's"
}
agrees 0 explore/raft-election
says out '"states":7773,.*"equal_nodes":\["n1","n2","n3"\],"permutations":6'
agrees 0 explore/two-phase-commit
says out '"equal_nodes":\["n2","n3"\],"permutations":2'
agrees 0 explore/synod --set systems.0.config.proposers=1 --crashes 1
agrees 1 explore/synod --set systems.0.config.proposers=1 --crashes 1 --set systems.0.mutant=promise-forgotten
agrees 1 explore/raft-election --set systems.0.mutant=seen-is-granted
agrees 1 explore/raft-election --set systems.0.mutant=vote-before-fsync --crashes 1
agrees 1 explore/two-phase-commit --set systems.0.mutant=abort-alone
agrees 1 explore/two-phase-commit --set systems.0.mutant=votes-not-voters --duplicates 1
exits 2 "$SIMULATE" explore explore/mutex --symmetry
says err 'symmetry: no two servers are equal: .* acts differently at Request'
exits 2 "$SIMULATE" explore explore/raft-members --symmetry
says err 'cannot be renamed while their members change'
exits 2 "$SIMULATE" explore explore/raft-election --symmetry --set systems.0.nodes=7
says err 'more than 720 permutations'
exits 2 "$SIMULATE" explore explore/raft-election --set explore.symmetry=true --set systems.0.nodes=1
says err 'no system has two servers'

exits 3 "$SIMULATE" explore explore/synod --timers any --memory 1MB
says out 'undecided: stopped by the limit of memory; no violation up to depth'
exits 2 "$SIMULATE" explore explore/mutex --set 'checks=["mutex.everybody-enters"]'
says err 'a search can check no claim of this scenario: mutex.everybody-enters needs --liveness'
exits 3 "$SIMULATE" explore explore/mutex --set 'checks=["mutex.one-inside", "mutex.everybody-enters"]' --json
says out '"verdict":"undecided".*"checked":\["mutex.one-inside"\].*"undecided_by":\["mutex.everybody-enters"\]'

# Clocks and settings that a search does not use.
exits 3 "$SIMULATE" explore explore/raft-election --timers 1 --no-ignore-clocks --json
says out '"checked":\[\],"one_path":\[\].*"the clock of n1, n2, n3":"a node reads its clock'
exits 0 "$SIMULATE" explore explore/raft-election --timers 1
says out 'assumed: no claim depends on the clock of n1, n2, n3'
lossy='network={"duplicate": "20%", "loss": "5%"}'
exits 3 "$SIMULATE" explore explore/raft-election --timers 1 --set "$lossy"
says out 'network.loss: not used.*network.duplicate: not used.*undecided: not checked: network.duplicate'
exits 0 "$SIMULATE" explore explore/raft-election --timers 1 --set "$lossy" --duplicates 1
says out 'network.duplicate: not used'

# Changes of members.
finds raft-members learner-stands raft.only-voters-lead
exits 0 "$SIMULATE" explore explore/raft-members --set systems.0.mutant=learner-stands --changes 0
exits 2 "$SIMULATE" explore explore/synod --changes 1
says err 'those of each system are fixed'
exits 2 "$SIMULATE" explore explore/raft-members --changes any
says err 'expected a number from 0 to 16'

# keeps_to MEGABYTES ARGUMENT...
keeps_to() {
  most=$1
  shift
  for jobs in 1 3; do
    exits 3 "$SIMULATE" explore "$@" --memory "${most}MB" -j "$jobs"
    says out 'stopped by the limit of memory'
    megabytes=$(sed -n 's/.*wall clock, \([0-9]*\) MB/\1/p' out)
    [ "$megabytes" -lt "$most" ] || fail "--memory ${most}MB has let it take $megabytes MB: $*"
  done
}
# The memory is in many small states, in the states of nodes, and in states with thousands of large steps.
keeps_to 60 explore/mutex --set systems.0.nodes=5
keeps_to 60 explore/mutex --set systems.0.nodes=2 --set systems.0.config.entries=1000
keeps_to 60 explore/mutex --set systems.0.nodes=100
exits 3 "$SIMULATE" explore explore/mutex --set systems.0.nodes=300 --time-limit 300ms --memory 1GB -j 1
says out 'stopped by the time limit'
seconds=$(sed -n 's/^ *\([0-9]*\)\.[0-9]* seconds of wall clock.*/\1/p' out)
[ "$seconds" -lt 2 ] || fail "--time-limit 300ms has let it run for $seconds s"
exits 2 "$SIMULATE" explore explore/mutex --crashes many
says err '--crashes: found "many"'
exits 2 "$SIMULATE" explore explore/mutex --set explore.crash=1
says err '/explore/crash: unknown bound, did you mean "crashes"'
exits 2 "$SIMULATE" explore ranges/nemesis
says err 'starts other nodes, and a search cannot follow that'
