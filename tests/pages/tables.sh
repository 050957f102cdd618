#!/bin/sh
# The generated tables of the pages are current, and one that is not would be noticed.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3
tables=$FAULTLINE_SOURCE_DIR/tests/pages/tables.py
python3 -B "$tables" "$SIMULATE"

cd "$scratch"
sed '/^| `--stop-after/d' "$FAULTLINE_SOURCE_DIR/docs/reference/commands/sweep.md" >page.md
exits 1 python3 -B "$tables" "$SIMULATE" page.md
says err '+| `--stop-after K'
