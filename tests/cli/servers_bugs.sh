#!/bin/sh
# The default nemesis finds some small bugs of the benchmark (tests/bugs), and leaves their correct twins alone.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc python3
needs_namespaces
exits 0 python3 -B "$FAULTLINE_SOURCE_DIR/tests/bugs/bench.py" "$SIMULATE" two-writes check-then-act fsync-error retry-after-reset \
  --must-find --control-seeds 1..2 --work bugs
says out 'cases: 4 found'
