#!/bin/sh
# Over all stock systems: legal settings accuse none, and none passes without its messages or its repair.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs python3
python3 "$FAULTLINE_SOURCE_DIR/tests/properties/time_claims.py" harsh 1 500
python3 "$FAULTLINE_SOURCE_DIR/tests/properties/time_claims.py" broken
