#!/bin/sh
# A node that begins during a run is known to every command: it is shown, compared, exported and drawn like any other.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

bundle=$scratch/run.json

# shows WORDS COMMAND...: the command succeeds and prints the words.
shows() {
  words=$1
  shift
  exits 0 "$@"
  says_line out "$words"
}

shows 'start store-2 store-3' "$SIMULATE" run scenarios/services/more-servers.json --seed 1 --set duration=13s --set quiet=1s --set 'faults=[{"at":"10s","spawn":"store","count":2}]' --bundle "$bundle"
shows '^store-3 *store *up' "$SIMULATE" replay "$bundle" --until 12s
shows 'store-3  up of store' "$SIMULATE" replay "$bundle" --until 12s --show store-3
shows 'equal  *all' "$SIMULATE" diff "$bundle" "$bundle"
shows '"kind":"spawn","node":"store-3"' "$SIMULATE" export "$bundle" --to jsonl
for format in perfetto shiviz mermaid svg html csv; do
  shows 'store-3' "$SIMULATE" export "$bundle" --to $format --from 10s --until 10.1s
done

# Before its time it is not there.
"$SIMULATE" replay "$bundle" --until 2s >"$scratch/out"
no_match 'store-3' "$scratch/out" || fail "store-3 is shown at 2s, and begins at 10s"
exits 2 "$SIMULATE" replay "$bundle" --until 2s --show store-3
says err 'not there yet'
echo "processes: shown, compared and exported"
