#!/bin/sh
# Too little memory ends with a sentence.
# shellcheck disable=SC3045  # dash and bash have ulimit -v
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

limited() {
  (ulimit -v 200000 && exec "$SIMULATE" "$@")
}

# AddressSanitizer alone needs more.
limited --version >"$scratch/out" 2>&1 || skip "this build does not start within 200 MB"
exits 3 limited run scenarios/raft/partition.json --set systems.0.nodes=50000
says err 'too little memory'
