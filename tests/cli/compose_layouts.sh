#!/bin/sh
# In generated projects, `simulate test` finds the files, paths and commands that Docker Compose did.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3
recorded=$FAULTLINE_SOURCE_DIR/tests/manifests/compose_recorded

python3 -B "$recorded/layouts.py" check "$SIMULATE" "$recorded/layouts.jsonl"

# The comparison can fail.
grep -m 1 '"App.1/data"' "$recorded/layouts.jsonl" | sed 's#"App.1/data"#"other/data"#' >"$scratch/wrong.jsonl"
exits 1 python3 -B "$recorded/layouts.py" check "$SIMULATE" "$scratch/wrong.jsonl"
says out '1 of 1 differ'
