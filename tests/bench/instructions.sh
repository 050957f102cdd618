#!/bin/sh
# instructions.sh [--record] SIMULATE [TABLE]: counts the instructions of fixed sweeps with callgrind, and fails if one has grown by
# more than 5 % over the table. --record writes the counts into the table instead. Unlike a time, the count ignores the load.
set -eu
record=''
if [ "${1:-}" = --record ]; then record=yes && shift; fi
simulate=${1:?usage: instructions.sh [--record] SIMULATE [TABLE]}
table=${2:-$(dirname "$0")/instructions.tsv}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

count() { # SCENARIO SEEDS
  # The report decides, and not the exit code: so few seeds need not reach all that the scenario requires.
  valgrind --quiet --tool=callgrind --callgrind-out-file="$scratch/profile" \
    "$simulate" sweep "$1" --seeds "1..$2" --jobs 1 --json >"$scratch/report" </dev/null || true
  if [ "$(jq ".seeds == $2 and .failed == 0" "$scratch/report")" != true ]; then
    echo "$1: the sweep did not run $2 seeds to their end" >&2
    return 1
  fi
  awk '$1 == "summary:" { print $2; found = 1 } END { exit !found }' "$scratch/profile"
}

grown=''
if ! grep '^[^#]' "$table" >"$scratch/rows" || awk 'NF != 3 || $3 !~ /^[1-9][0-9]*$/' "$scratch/rows" | grep . >&2; then
  echo "$table: expected rows of a scenario, its seeds and its instructions" >&2
  exit 2
fi
sed -n '/^#/p' "$table" >"$scratch/table"
while read -r scenario seeds recorded; do
  counted=$(count "$scenario" "$seeds")
  printf '%s\t%s\t%s\n' "$scenario" "$seeds" "$counted" >>"$scratch/table"
  echo "$scenario: $counted instructions, $(((counted * 100 + recorded / 2) / recorded)) % of the recorded $recorded"
  [ $((counted * 100)) -le $((recorded * 105)) ] || grown="$grown $scenario"
done <"$scratch/rows"

if [ "$record" ]; then
  cp "$scratch/table" "$table"
elif [ "$grown" ]; then
  echo "grown by more than 5 %:$grown. If that is meant: sh $0 --record $simulate $table" >&2
  exit 1
fi
