#!/bin/sh
# The reports of run and sweep, and the story of a replay, fit one screen, and their counts are those of --verbose.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
trap '[ $? -eq 0 ] || cat "$scratch/short"; rm -rf "$scratch"' EXIT

ending() { sed -n '/^run  /,$p' "$1" | grep -v 'of wall clock'; }

# fits LINES ARGUMENTS...
fits() {
  lines=$1
  shift
  "$SIMULATE" "$@" >"$scratch/short" || [ $? -eq 1 ]
  "$SIMULATE" "$@" --verbose >"$scratch/full" || [ $? -eq 1 ]
  [ "$(wc -l <"$scratch/short")" -le "$lines" ] || fail "$*: more than $lines lines"
  sed '/^run  /,$d; / run .* --seed /d; / why .* --seed /d' "$scratch/short" | LC_ALL=C sed 's/\xe2\x96./#/g' | awk 'length > 80 { exit 1 }' || fail "$*: wider than 80 columns"
  same_text "$(ending "$scratch/short")" "$(ending "$scratch/full")" || fail "$*: --verbose ends differently"
  [ "$(grep VIOLATED "$scratch/short")" = "$(grep VIOLATED "$scratch/full")" ] || fail "$*: a violated claim is missing"
  counted=$(grep -oE '  ?[0-9]+ holds?(,|$)' "$scratch/short" | awk '{ sum += $1 } END { print sum }')
  [ "$counted" -eq "$(grep -c '^  holds  ' "$scratch/full")" ] || fail "$*: --verbose does not have $counted claims that hold"
}

fits 24 run raft/partition --seed 7
grep -q '^run        digest 46d7276974eed871, 47,808 events$' "$scratch/short" || fail "the line run"
grep -q '^verdict    every claim holds$' "$scratch/short" || fail "the line verdict"
fits 24 run raft/nemesis
fits 24 run mutants/raft-votes-not-voters
"$SIMULATE" run mutants/raft-votes-not-voters --bundle "$scratch/bug.json" >/dev/null || [ $? -eq 1 ]
"$SIMULATE" replay "$scratch/bug.json" >"$scratch/replayed" || [ $? -eq 1 ]
[ "$(sed -n '/^verdict/,$p' "$scratch/replayed" | wc -l)" -le 24 ] || fail "the verdict and the story of a replay do not fit a screen"
[ "$(sed '/^event  *time/,$d' "$scratch/replayed" | wc -l)" -le 24 ] || fail "the report of a replay does not fit a screen"
no_match -E '^.{81}' "$scratch/replayed" || fail "a replay is wider than 80 columns"
fits 24 sweep raft/partition --seeds 1..3
fits 24 sweep mutants/raft-heartbeat-race --seeds 1..8
fits 29 sweep mutants/raft-heartbeat-race --seeds 1..13 # a second cause is never left out
fits 36 run storefront/three-regions
grep -q '^measures   shop.orders ' "$scratch/short" || fail "the main measure is missing"
