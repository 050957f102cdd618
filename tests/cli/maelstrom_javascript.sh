#!/bin/sh
# Nodes in JavaScript follow the seed.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs node
needs_ptrace

probes "$nodes/probe.mjs"
broadcasts "$examples/broadcast.mjs"
