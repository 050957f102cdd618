#!/bin/sh
# The stored bundle of each mutant still shows its bug.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$FAULTLINE_SOURCE_DIR"

count=0
for scenario in scenarios/mutants/*.json; do
  kept=docs/museum/runs/${scenario##*/}
  status=0
  "$SIMULATE" replay "$kept" >"$scratch/out" 2>&1 </dev/null || status=$?
  [ "$status" -eq 1 ] && grep -q '^replay     the claim of the bundle is violated again' "$scratch/out" ||
    fail "$kept does not show its bug (exit $status): simulate mutants $scenario --shrink --keep docs/museum/runs"
  count=$((count + 1))
done
echo "$count bundles show their bugs"
