#!/bin/sh
# Generated compose projects are refused and understood as Docker Compose did (tests/manifests/compose_recorded).
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3
recorded=$FAULTLINE_SOURCE_DIR/tests/manifests/compose_recorded

python3 -B "$recorded/compare.py" check "$SIMULATE" "$recorded/answers.jsonl"

# The comparison can fail.
grep -m 1 '"restart":"always"' "$recorded/answers.jsonl" | sed 's/"restart":"always"/"restart":"no"/' >"$scratch/wrong.jsonl"
exits 1 python3 -B "$recorded/compare.py" check "$SIMULATE" "$scratch/wrong.jsonl"
says out '1 DIFFERENT'
