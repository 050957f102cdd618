#!/bin/sh
# In a lab whose nodes are programs, `lab check` gives each seed to a judge of its own. Its verdict is that of `lab grade`, where one
# judge runs them all. The scenarios here use a stock protocol, because only the sharing is tested.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

mkdir -p labs/shares/any
echo '# Shares' >labs/shares/lesson.md
printf '#!/bin/sh\n' >labs/shares/any/node
# Of the seeds 1 to 5, only 3 reaches the required claim.
cat >labs/shares/rare.json <<'END'
{"name": "rare", "systems": [{"protocol": "raft", "nodes": 3, "config": {"pre_vote": false, "check_quorum": false}}],
 "network": {"loss": "40%"}, "requires": ["raft.leader-deposed"], "checks": ["raft.election-safety"], "duration": "2s"}
END
# The seeds 5, 7 and 11 fail.
sed 's/"20%"/"30%"/' "$root/scenarios/mutants/raft-votes-not-voters.json" >labs/shares/bug.json

# trials TRIAL...
trials() {
  cat >labs/shares/lab.json <<END
{"title": "Shares", "kind": "build", "languages": [{"name": "any", "edit": ["node"], "program": "node"}],
 "stages": [{"name": "all", "title": "All", "trials": [$*]}]}
END
}
trials '{"scenario": "rare.json", "seeds": 5}, {"scenario": "bug.json", "seeds": 4}'
expect 0 Shares start shares --labs labs
cd shares
expect 0 'solved: 9 runs' check --labs ../labs

# fails CHECKED GRADED TRIALS
fails() {
  (cd .. && trials "$3")
  expect 1 "$1" check --labs ../labs
  expect 0 "$2" grade . --labs ../labs --allow-programs
}
fails 'run bug.json --seed 5 ' 'found in bug.json with seed 5' '{"scenario": "rare.json", "seeds": 5}, {"scenario": "bug.json", "seeds": 12}'
[ -f failures/1.json ] || fail "the short run was not kept"
# A required claim counts over the seeds of its own trial, and comes before the failure of a later one.
fails 'it did not happen in any of 2 runs' 'found in rare.json with seed 1' \
  '{"scenario": "rare.json", "seeds": 5}, {"scenario": "rare.json", "seeds": 2}, {"scenario": "bug.json", "seeds": 12}'
fails 'every claim holds in 4 runs' 'every claim holds in 4 runs' '{"scenario": "bug.json", "seeds": 4, "fails": true}'
(cd .. && trials '{"scenario": "bug.json", "seeds": 12, "fails": true}')
expect 0 'solved: 5 runs' check --labs ../labs

# No seed begins after a failure. All of these would take many minutes.
(cd .. && trials '{"scenario": "bug.json", "seeds": 20000}')
expect 1 'run bug.json --seed 5 ' check --labs ../labs
