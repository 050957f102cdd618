#!/bin/sh
# The fault "twin": HotStuff holds with f liars, and fails with one more or with a mistake. Raft fails with one.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs c++ jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/examples/twins/* .
c++ -std=c++23 -shared -fPIC -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" hotstuff.cpp -o hotstuff.so

swept() { # CODE SCENARIO [OPTION...]
  code=$1
  shift
  exits "$code" "$SIMULATE" sweep --load ./hotstuff.so --stop-after 1 "$@"
}

swept 0 hotstuff.json --seeds 1..100
swept 0 hotstuff.json --seeds 1..10 --set systems.0.nodes=7
swept 0 two-liars.json --seeds 1..20 --set faults.0.twin.random=1
swept 1 two-liars.json --seeds 1..200
says out hotstuff.agreement

# Each mistake is harmless without a liar.
for mutant in small-quorum votes-twice; do
  swept 1 hotstuff.json --seeds 1..300 --set "systems.0.mutant=$mutant" --out "$mutant"
  says out hotstuff.agreement
  exits 1 "$SIMULATE" replay "$mutant"/*.json --load ./hotstuff.so
  says out confirmed
done
swept 0 hotstuff.json --seeds 1..30 --set systems.0.mutant=votes-twice --set 'nemesis.without=["twin"]'
exits 0 "$SIMULATE" shrink small-quorum/*.json --load ./hotstuff.so --runs 300 --out small.json
exits 1 "$SIMULATE" replay small.json --load ./hotstuff.so

exits 1 "$SIMULATE" sweep raft.json --seeds 1..10 --stop-after 1 --out raft
says out raft.linearizable-kv
exits 0 "$SIMULATE" sweep raft.json --seeds 1..10 --set 'faults=[]'
exits 0 "$SIMULATE" export raft/*.json --to mermaid
says out 'participant [^ ]* as n1-twin'

# As a bridge, the honest nodes lose no message to each other.
for shape in bridge ''; do
  "$SIMULATE" run two-liars.json --load ./hotstuff.so --trace trace.jsonl --set faults.0.twin=n1 --set faults.0.step=50ms \
    ${shape:+--set "faults.0.shape=$shape"} >run.log
  jq -s -e 'any(.kind == "drop" and ([.node, .from] | all(startswith("n1") | not)))' trace.jsonl >>losses || true
done
[ "$(xargs <losses)" = 'false true' ] || fail "losses between honest nodes, with a bridge and without: $(cat losses)"

exits 2 "$SIMULATE" run raft.json --set faults.0.twin=raft
says err 'no honest node'
exits 2 "$SIMULATE" run raft.json --set 'faults=[{"at": "1s", "crash": "n2-twin"}]'
says err 'no fault starts that'
exits 2 "$SIMULATE" run raft.json --set 'faults=[{"at": "1s", "twin": "n1"}, {"at": "2s", "spawn": "raft"}]'
says err 'members'
