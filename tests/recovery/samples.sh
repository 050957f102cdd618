#!/bin/sh
# samples.sh compare|harmless: a part of what the gate `liveness` runs.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3
here=$FAULTLINE_SOURCE_DIR/tests/recovery

case $1 in
  compare) python3 -B "$here/compare.py" "$FAULTLINE_BUILD_DIR/bin" 1 110 ;;
  harmless) python3 -B "$here/harmless.py" "$SIMULATE" --sample ;;
  *) fail "unknown part $1" ;;
esac
