#!/bin/sh
# The generated tables of the pages are current, and one that is not would be noticed.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3
tables() { python3 -B "$FAULTLINE_SOURCE_DIR/tests/pages/tables.py" "$SIMULATE" "$@"; }
tables

cd "$scratch"
sed '/^| `--stop-after/d' "$FAULTLINE_SOURCE_DIR/docs/reference/commands/sweep.md" >page.md
exits 1 tables page.md
says err '+| `--stop-after K'
