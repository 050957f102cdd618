#!/bin/sh
# manual.sh [--update]: the tables of docs/reference/system-calls.md are those of tools/programs/linux/table.cpp.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
page=$FAULTLINE_SOURCE_DIR/docs/reference/system-calls.md
machine=$(dirname "$SIMULATE")/../lib/faultline/faultline-machine
[ "$(uname -m)" = x86_64 ] || skip "the page lists the calls of x86-64"

sed '/^## /,$d' "$page" >"$scratch/page"
"$machine" --system-calls >>"$scratch/page"
[ "${1:-}" != --update ] || cp "$scratch/page" "$page"
diff "$page" "$scratch/page" || fail "the page is not current: run this script with --update"
