#!/bin/sh
# tally.sh LOG: "N passed, N failed", and ", N skipped" if any were, from the output of ctest. Exits 1 if a test failed.
# ctest's own "97% tests passed, 2 tests failed out of 64" counts what was skipped as passed.
set -eu

summary='^[0-9]*% tests passed, \([0-9]*\) tests failed out of \([0-9]*\)$'
failed=$(sed -n "s/$summary/\\1/p" "$1" | tail -n 1)
total=$(sed -n "s/$summary/\\2/p" "$1" | tail -n 1)
if [ -z "$total" ]; then
  echo "ctest ended without a summary" >&2
  echo "0 passed, 1 failed"
  exit 1
fi
skipped=$(grep -a -c -E '^ *[0-9]+/[0-9]+ Test +#[0-9]+: .*\*\*\*Skipped' "$1" || true)
line="$((total - failed - skipped)) passed, $failed failed"
[ "$skipped" -eq 0 ] || line="$line, $skipped skipped"
echo "$line"
[ "$failed" -eq 0 ]
