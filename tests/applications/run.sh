#!/bin/sh
# run.sh [NAME...] [-- OPTION...]: `simulate test` finds the mistake of each of these applications, and spares its twin.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3
needs_namespaces
export XDG_CACHE_HOME="$scratch/cache"
status=0
python3 -B "$FAULTLINE_SOURCE_DIR/tests/applications/verdicts.py" "$SIMULATE" images "$@" 2>err || status=$?
[ "$status" -ne 77 ] || skip "$(cat err)"
[ "$status" -eq 0 ] || fail "$(cat err)"
finish
