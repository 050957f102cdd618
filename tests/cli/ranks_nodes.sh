#!/bin/sh
# Maelstrom nodes under mpirun.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace
# shellcheck source=tests/support/ranks.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/ranks.sh"

cp "$FAULTLINE_SOURCE_DIR/examples/maelstrom/broadcast.py" node.py
set -- maelstrom test -w broadcast --bin ./node.py --node-count 2 --time-limit 2 --seeds 1..3 --out kept
refused 'lacks ./node.py' "$@"
cp node.py ../far
agree 1 "$@" --set network.loss=20% --json
