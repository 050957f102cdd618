#!/bin/sh
# simulate explore tries fewer timers first, and says so if only that search has reached the violation.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"
echo '{"name": "deep", "systems": [{"protocol": "countdown", "nodes": 8}], "duration": "1s"}' >deep.json
countdown() { "$SIMULATE" "$@" --load "$FAULTLINE_BUILD_DIR/tests/countdown.so"; }

exits 1 countdown explore deep.json --timers 8
says out 'timers 1, .*with --timers 1 --skip-idle, which was tried first'
exits 1 countdown replay counterexample.json
exits 1 countdown explore deep.json --timers 2
says out 'timers 2, .*violates a claim reproduce'
exits 3 countdown explore deep.json --memory 20MB
says out '--skip-idle leaves out'
