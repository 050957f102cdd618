#!/bin/sh
# runs.sh [SHARD SHARDS]: each scenario of a release keeps its digest, verdict and exit code. The shards 1 to SHARDS have all rows between them.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq zstd sha256sum
shard=${1:-1}
shards=${2:-1}
cd "$scratch"

# A line of `rows`: the release, the scenario, its digest, events and violated claim, the hash of its file, and its exit code. Only
# the later releases list that; the others have "-".
for table in "$FAULTLINE_SOURCE_DIR"/tests/released/*/runs.tsv; do
  folder=$(dirname "$table")
  release=$(basename "$folder")
  mkdir "$release"
  zstd -dc "$folder/scenarios.tar.zst" | tar -xf - -C "$release"
  (cd "$release" && find scenarios -type f -exec sha256sum {} +) >hashes
  same_text "$(awk '{ print $2 }' hashes | sort)" "$(awk '!/^#/ { print $1 }' "$table" | sort)" ||
    fail "$release: runs.tsv has not exactly one row for each scenario"
  awk -v release="$release" 'NR == FNR { hash[$2] = $1; next }
    !/^#/ { print release, $1, $2, $3, $4, hash[$1], (NF < 6 ? "-" : $6) }' hashes "$table" >>rows
done
# A run whose result was wrong has the row of corrected.tsv instead, which names it by its released digest. In a later release, another
# scenario may rightly have that digest.
awk 'FILENAME == ARGV[1] { age[$1] = FNR; next }
     FILENAME == ARGV[2] { if (!/^#/) { last[$2, $3] = age[$1]; today[$2, $3] = $4 " " $5 " " $6 }; next }
     ($2, $3) in today && age[$1] <= last[$2, $3] { print $1, $2, today[$2, $3], $6, "-"; next }
     { print }' "$FAULTLINE_SOURCE_DIR/tests/released/releases.txt" "$FAULTLINE_SOURCE_DIR/tests/released/corrected.tsv" rows >corrected
mv corrected rows
# None of these scenarios reads another file. So one run answers for all releases that have the same bytes and the same row.
awk 'NR == FNR { if ($7 != "-") code[$2, $3, $4, $5, $6] = $7; next }
     !seen[$2, $3, $4, $5, $6]++ { print $1 "/" $2, $3, $4, $5, (($2, $3, $4, $5, $6) in code ? code[$2, $3, $4, $5, $6] : "-") }' rows rows >distinct
awk -v shard="$shard" -v shards="$shards" '(NR - 1) % shards + 1 == shard' distinct >mine
echo "$(wc -l <rows) rows of all releases are $(wc -l <distinct) distinct runs"

# holds PROGRAM ROWS
holds() {
  [ -s "$2" ] || fail "no rows"
  : >codes
  while read -r scenario _ _ _ code; do
    status=0
    "$1" run "$scenario" --seed 1 --json </dev/null >report || status=$?
    [ -s report ] || echo "{\"digest\": \"exit $status\", \"claims\": []}" >report
    cat report
    [ "$code" != - ] || status=-
    echo "$status" >>codes
  done <"$2" | jq -r '[.digest, .events, ([.claims[] | select(.status == "violated") | .name][0] // "-")] | join(" ")' >got
  cut -d ' ' -f 1 "$2" | paste -d ' ' - got codes | diff "$2" - || fail "$1 gives other runs (>) than the release (<)"
  echo "$(wc -l <"$2") runs hold with $(basename "$1")"
}
holds "$SIMULATE" mine
# The static libraries are made of the same objects as the modules. A sample shows that linking them changes nothing.
awk 'NR % 40 == 1' mine >sample
holds "$FAULTLINE_BUILD_DIR/bin/simulate_linked" sample
