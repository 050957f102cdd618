#!/bin/sh
# Nodes in C++ follow the seed.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs g++
needs_ptrace

g++ -std=c++23 -pthread "$nodes/probe.cpp" -o probe
probes ./probe
g++ -std=c++23 -pthread "$examples/broadcast.cpp" -o node
broadcasts ./node
# It uses std::random_device.
repeats -w broadcast --bin ./node --node-count 3 --time-limit 2
