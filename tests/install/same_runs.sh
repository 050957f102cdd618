#!/bin/sh
# same_runs.sh FOLDER: the .tar.gz in it gives the same report as $SIMULATE for each stock scenario, with the digest.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
tar -xzf "$1"/faultline-*.tar.gz -C "$scratch" --strip-components 1
cd "$FAULTLINE_SOURCE_DIR"
sh tests/support/scenarios_of.sh "$scratch/lib/faultline/index.tsv" >"$scratch/scenarios"

reports() { # PROGRAM
  while read -r scenario; do
    "$1" run "$scenario" --seed 7 --json </dev/null || [ $? -le 3 ]
  done <"$scratch/scenarios" | jq -c 'select(.digest) | del(.wall_seconds, .commit)'
}
reports "$SIMULATE" >"$scratch/expected" &
reports "$scratch/bin/simulate" >"$scratch/got"
wait
[ -s "$scratch/got" ] || fail "nothing has run"
[ "$(wc -l <"$scratch/got")" -eq "$(wc -l <"$scratch/scenarios")" ] || fail "some scenarios have no report"
diff "$scratch/expected" "$scratch/got" || fail "the package (>) has other runs than this build (<)"
echo "$(wc -l <"$scratch/got") scenarios have the same report"
finish
