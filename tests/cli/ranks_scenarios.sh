#!/bin/sh
# Scenarios under mpirun, and commands that are not shared.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/ranks.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/ranks.sh"

cp "$FAULTLINE_SOURCE_DIR/scenarios/mutants/raft-heartbeat-race.json" race.json
agree 1 sweep race.json --seeds 1..6 --out kept --json
agree 3 sweep race.json --seeds 1..6 --write-baseline kept/known.json # the known cause uses up all seeds
cp ../alone/known.json .
agree 3 sweep race.json --seeds 1..6 --baseline known.json --stop-after 1 --json
agree 0 sweep raft/partition --seeds 1..3 --vary network.latency=1ms,5ms --csv kept/grid.csv
agree 3 sweep raft/partition --seeds 1..3 --find network.latency=1ms..2ms

exits 0 ranks run raft/partition
says err 'run. is not shared between ranks: each of the 3 processes'
exits 0 launch -n 1 "$SIMULATE" sweep raft/partition --seeds 1..2 : -n 1 "$SIMULATE" sweep raft/partition --seeds 3..4
says err 'rank 1 has other arguments'
exits 0 launch -n 1 "$SIMULATE" sweep raft/partition --seeds 1..2 -j1 : -n 1 "$SIMULATE" sweep raft/partition --seeds 1..2 --jobs 2
says err 'by rank 1'

# Only the lowest seed that crashes is reported, with a command that needs no file of the worker.
cp "$FAULTLINE_BUILD_DIR/tests/crashing.so" .
cp crashing.so ../far
echo '{"name": "throws", "systems": [{"protocol": "crashing", "nodes": 2, "config": {}}], "duration": "2s"}' >throws.json
exits 5 ranks sweep throws.json --seeds 2..100 --load ./crashing.so
says err '^crash .* run throws.json --seed 2 '
echo >>../far/crashing.so
refused 'has another ./crashing.so' sweep throws.json --load ./crashing.so
