#!/bin/sh
# Runs growth_test.py, if there is Python.
set -eu
# shellcheck source=tests/support/skip.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/skip.sh"
needs python3
exec python3 -B "$FAULTLINE_SOURCE_DIR/tests/bench/growth_test.py" "$SIMULATE"
