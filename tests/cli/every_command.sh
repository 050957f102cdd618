#!/bin/sh
# One real run of each command, on a small input. It fails if `simulate` has a command that is not run here.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
inputs=$FAULTLINE_SOURCE_DIR/tests/released/e59751d8/inputs
examples=$FAULTLINE_SOURCE_DIR/examples
cp tests/limits/small.json scenarios/manifests/web.yaml "$scratch"
cd "$scratch"
export XDG_CACHE_HOME="$scratch/cache"

# runs CODE PATTERN COMMAND ARGUMENT...: with that exit code, and that in its output.
runs() {
  code=$1 pattern=$2
  shift 2
  echo "$1" >>"$scratch/ran"
  exits "$code" "$SIMULATE" "$@"
  says out "$pattern"
}

# builds PROGRAM COMMAND ARGUMENT...
builds() {
  program=$1
  shift
  echo "$1" >>"$scratch/ran"
  exits 0 "$SIMULATE" "$@" -o "$program"
  [ -x "$program" ] || fail "simulate $* has made no program"
}

runs 0 raft list
runs 0 election-safety describe raft
runs 0 '"systems"' schema
runs 0 small.json validate small.json
runs 0 complete completion bash

runs 1 'violation of' run small.json --seed 11 --bundle bug.json
runs 0 'what led to event' replay bug.json --follow violation
runs 0 'violat' why bug.json --time-limit 2s
runs 0 bug.min.json shrink bug.json --runs 50 --time-limit 10s
runs 1 'scenario/duration' diff bug.json bug.min.json
for format in perfetto shiviz mermaid svg html csv jsonl story; do runs 0 n1 export bug.json --stored --to "$format"; done
echo view >>ran
if has_viewer "$SIMULATE"; then
  exits 0 "$SIMULATE" view bug.json --screenshot run.png
  file_has run.png PNG
else
  leave_out "no viewer here"
fi

runs 1 'violat' sweep small.json --seeds 10..12 --time-limit 5s
runs 0 nodes sweep raft/partition --seeds 1..2 --set 'faults=[]' --set 'requires=[]' --set duration=4s --vary systems.0.nodes=3,5 \
  --csv table.csv --svg table.svg
runs 0 found mutants small.json --ranges 1
runs 0 partition soak raft/partition --time-limit 1s
runs 1 'verdict violation' explore explore/raft-election --set systems.0.mutant=seen-is-granted
runs 0 'every claim holds' run raft/partition --set 'faults=[]' --set 'requires=[]' --set duration=1s --history history.jsonl
runs 0 linearizable check history.jsonl --model kv

runs 1 preStop drill web.yaml --trial drain --runs 1 --junit drill.xml
runs 0 model.json import "$inputs/traces.otlp.json" --out model.json
runs 0 . images

builds ring cc "$examples/mpi/ring.c"
runs 0 'the sum is 6' mpirun -n 4 ./ring
echo 'int main() { int n = 0; _Pragma("omp parallel") ++n; return !n; }' >race.cpp
builds race c++ -fopenmp race.cpp
runs 1 race.cpp:1 omp ./race --threads 2

runs 0 what-can-go-wrong lab start what-can-go-wrong
(cd what-can-go-wrong && runs 1 'not yet' lab check)
runs 0 '0 of [0-9]* points' lab grade what-can-go-wrong --memory 67108864 # AddressSanitizer reserves 20 TiB of addresses

# The rest runs real programs.
needs python3
needs_namespaces
runs 0 'of virtual time' maelstrom test -w broadcast --bin "$examples/maelstrom/broadcast.py" --node-count 2 --time-limit 2
runs 0 'kill clerk' test "$inputs/real-compose.yaml" --seeds 1..1

exits 0 "$SIMULATE" completion --words ''
sort -u ran >have-run
sort out | diff - have-run || fail "< has no run here"
finish
