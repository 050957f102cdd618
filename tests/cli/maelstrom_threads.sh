#!/bin/sh
# A node's run does not depend on the nodes that other threads start meanwhile.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs cc
needs_ptrace

cc -shared -fPIC "$nodes/slow_birth.c" -o slow_birth.so -ldl
node=$nodes/piping_node.sh
tested 0 -w echo --bin "$node" --node-count 3 --time-limit 0.3 --rate 10
exits 0 "$SIMULATE" sweep t/scenario.json --allow "$node" --seeds 1..24 --jobs 1
alone=$(grep -o 'digest [0-9a-f]*' out)
exits 0 env LD_PRELOAD=./slow_birth.so "$SIMULATE" sweep t/scenario.json --allow "$node" --seeds 1..24 --jobs 8
says out "$alone"
