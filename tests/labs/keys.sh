#!/bin/sh
# keys.mjs finds seeds with which a solution of a lab fails, and says how many seeds it has tried.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs node
root=$FAULTLINE_SOURCE_DIR
printf '<!-- keys: begin -->\n<!-- keys: end -->\n' >"$scratch/table.md"
export FAULTLINE_KEYS="$scratch/table.md"
trap '[ $? -eq 0 ] || cat "$scratch/table.md"; rm -rf "$scratch"' EXIT

node "$root/tests/labs/keys.mjs" --measure lost-write || fail "the solution should hold"
grep -q '4-price.* | 20 | 1 | 0 |$' "$scratch/table.md" || fail "the table does not say that 20 seeds hold"

# The control: a solution that changes nothing.
mkdir -p "$scratch/solutions/lost-write"
export FAULTLINE_SOLUTIONS="$scratch/solutions"
! node "$root/tests/labs/keys.mjs" --measure --again lost-write >"$scratch/out" || fail "a wrong solution should fail"
grep -q 'seed 20000001: no confirmed write is lost' "$scratch/out" || fail "it should say why: $(cat "$scratch/out")"
grep -q '4-price.* | 1 | 0 | 1 |$' "$scratch/table.md" || fail "the table does not count the failure"
