#!/bin/sh
# Only voters lead, a transfer ends, and neither learners nor a change of the members suspend the claims about time.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"
files=$FAULTLINE_SOURCE_DIR/tests/reported/scenarios

exits 0 "$SIMULATE" sweep "$files/successor-down.json" --seeds 1..5 --jobs 1
exits 1 "$SIMULATE" run "$files/successor-down.json" --set systems.0.mutant=transfer-never-ends
says out 'raft.transfer-ends.* has been handing over to n2'
exits 0 "$SIMULATE" sweep "$files/learner-leads.json" --seeds 1..5 --jobs 1
exits 1 "$SIMULATE" run "$files/learner-leads.json" --set systems.0.mutant=learner-stands
says out 'raft.only-voters-lead.* n4 was elected leader of term [0-9]*, but is a learner'

# with CODE FAULTS [ARGUMENTS...]: three voters and the learner n4.
with() {
  code=$1
  faults=$2
  shift 2
  exits "$code" "$SIMULATE" run "$files/learner-leads.json" --set "faults=[$faults]" --bundle run.json "$@"
}
leader_is() {
  exits 0 "$SIMULATE" replay run.json --show members
  says out "$1 leader {"
}

# The named successor leads. A learner does not take over.
for successor in n1 n2 n3; do
  transfer='{"at": "2s", "transfer": {"role": "leader"}, "to": "'$successor'"}'
  with 0 "$transfer"', {"at": "3s", "transfer": {"role": "leader"}, "to": "n4"}'
  says out "to hand over to $successor"
  leader_is "$successor"
done
with 0 '{"at": "1s", "spawn": "store", "count": 2}, {"at": "3s", "transfer": {"role": "leader"}, "to": "store-5"}'
leader_is store-5
with 0 '{"at": "2s", "transfer": {"role": "leader"}, "to": {"role": "follower"}}' --json
says out '"leadership-transferred":1'

# A leader that is paused during a transfer, or is asked again and again, is not to blame.
down='{"at": "1s", "transfer": {"role": "leader"}, "to": "n1"}, {"at": "1500ms", "crash": "n2"}'
with 0 "$down"', {"at": "2s", "transfer": "n1", "to": "n2"}, {"at": "2100ms", "for": "2s", "pause": "store"}'
with 0 "$down"', {"at": "2s", "every": "50ms", "until": "5s", "transfer": "n1", "to": "n2"}'

with 2 '{"at": "2s", "transfer": "n1", "to": "n1"}'
says err 'n1 cannot hand over to itself'
with 2 '{"at": "2s", "transfer": "n1", "to": ["n2", "n3"]}'
says err 'expected one node'
with 2 '{"at": "2s", "transfer": "n1", "to": "c1"}'
says err 'expected a server of store'
with 2 '{"at": "2s", "crash": "n1", "to": "n2"}'
says err 'it belongs to transfer'

# finds MUTANT CLAIM ARGUMENTS...: the claim of the mutant's scenario still finds it.
finds() {
  mutant=$1
  claim=$2
  shift 2
  exits 1 "$SIMULATE" sweep "mutants/raft-$mutant" --seeds 1..20 --jobs 1 --set "checks=[\"raft.$claim\"]" "$@"
  says out "raft.$claim"
}
finds timeouts-alike leader-in-time --set systems.0.nodes=3 --set systems.0.config.learners=1
finds timer-not-reset steady-leader --set systems.0.nodes=4 --set systems.0.config.learners=1
finds candidate-stays knows-leader --set systems.0.config.learners=1
finds snapshot-sent-once keeps-up --set systems.0.nodes=4 --set systems.0.config.learners=1
finds repeated-unanswered clients-served --set systems.0.config.learners=1
# The new server never catches up, so this change never ends.
stuck='faults=[{"at": "0s", "spawn": "store"}, {"at": "1ms", "crash": "store-4"}]'
finds timer-not-reset steady-leader --set "$stuck" --set quiet=0s
