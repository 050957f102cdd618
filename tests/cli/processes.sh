#!/bin/sh
# A node that begins during a run is known to every command: it is shown, compared, exported and drawn like any other.
set -eu

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
bundle=$scratch/run.json

fail() {
  echo "processes: $*"
  exit 1
}

# says WORDS COMMAND...: the command succeeds and prints the words.
says() {
  words=$1
  shift
  "$@" >"$scratch/out" 2>&1 || fail "$* failed: $(tail -n 3 "$scratch/out")"
  grep -q -e "$words" "$scratch/out" || fail "$* does not say \"$words\": $(tail -n 20 "$scratch/out")"
}

says 'start store-2 store-3' "$SIMULATE" run scenarios/services/more-servers.json --seed 1 --set duration=13s --set quiet=1s --set 'faults=[{"at":"10s","spawn":"store","count":2}]' --bundle "$bundle"
says '^store-3 *store *up' "$SIMULATE" replay "$bundle" --until 12s
says 'store-3  up of store' "$SIMULATE" replay "$bundle" --until 12s --show store-3
says 'equal  *all' "$SIMULATE" diff "$bundle" "$bundle"
says '"kind":"spawn","node":"store-3"' "$SIMULATE" export "$bundle" --to jsonl
for format in perfetto shiviz mermaid svg html csv; do
  says 'store-3' "$SIMULATE" export "$bundle" --to $format --from 10s --until 10.1s
done

# Before its time it is not there.
"$SIMULATE" replay "$bundle" --until 2s >"$scratch/out"
! grep -q 'store-3' "$scratch/out" || fail "store-3 is shown at 2s, and begins at 10s"
if "$SIMULATE" replay "$bundle" --until 2s --show store-3 2>"$scratch/err"; then fail "a node that is not there yet is shown"; fi
grep -q 'not there yet' "$scratch/err" || fail "$(cat "$scratch/err")"
echo "processes: shown, compared and exported"
