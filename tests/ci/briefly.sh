#!/bin/sh
# briefly.sh PART: each command of some tools once, on a small input. Without optimisation and under the sanitizers a run takes forty times
# as long, which is too much for their tests in tests/cli.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cp tests/limits/small.json scenarios/manifests/web.yaml "$scratch"
cd "$scratch"

ends() { # CODE ARGUMENT...
  code=$1
  shift
  exits "$code" "$SIMULATE" "$@"
}

ends 1 run small.json --seed 11 --bundle bug.json
case $1 in
  explain)
    ends 0 replay bug.json --follow violation
    ends 0 why bug.json --time-limit 2s
    ends 0 shrink bug.json --runs 50 --time-limit 10s
    ends 1 diff bug.json bug.min.json
    ;;
  sweep)
    ends 1 sweep small.json --seeds 10..12 --time-limit 5s
    ends 0 sweep raft/partition --seeds 1..2 --set 'faults=[]' --set 'requires=[]' --set duration=4s --vary systems.0.nodes=3,5 --csv table.csv --svg table.svg
    ends 0 mutants small.json --ranges 1
    ends 0 soak raft/partition --time-limit 1s
    ;;
  explore) ends 1 explore explore/raft-election --set systems.0.mutant=seen-is-granted ;;
  export) for format in perfetto shiviz mermaid svg html csv jsonl story; do ends 0 export bug.json --stored --to "$format"; done ;;
  drill)
    ends 1 drill web.yaml --trial drain --runs 1 --junit drill.xml
    says out preStop
    ;;
  lab)
    needs python3
    ends 0 lab
    ends 0 lab start merge --language python
    cd merge
    ends 1 lab check
    says out 'not yet'
    cd ..
    ends 0 lab grade merge --allow-programs --memory 67108864 # AddressSanitizer reserves 20 TiB of addresses
    says out '0 of 11 points'
    ;;
  *) fail "there is no part $1" ;;
esac
