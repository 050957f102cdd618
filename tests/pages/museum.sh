#!/bin/sh
# museum.sh [--update]: the museum's counts, and the columns `origin` and `check` of its table, say what the specs say.
set -eu
root=${FAULTLINE_SOURCE_DIR:-$PWD}
# shellcheck source=tests/support/script.sh
. "$root/tests/support/script.sh"
needs jq
simulate=${SIMULATE:-$root/build/release/bin/simulate}
page=$root/docs/museum/index.md
table=$root/docs/museum/mutants.tsv

cut -f 1 "$root"/protocols/*/*/index.tsv | while read -r protocol; do "$simulate" describe "$protocol" --json; done >"$scratch/described"
# Scenario, origin, check. A claim that no spec has is one of the clients, and a promise.
jq -r --slurpfile all "$scratch/described" '
  select(.expect) | (.expect | ltrimstr("violation of ")) as $claim | . as $scenario |
  first(.systems[] | select(.mutant)) as $system |
  ($claim | split(".")) as [$owner, $short] | (first($scenario.systems[] | select(.name == $owner) | .protocol) // $owner) as $protocol |
  [.name, first($all[] | select(.name == $system.protocol) | .mutants[] | select(.name == $system.mutant) | .origin),
   first($all[].claims[] | select(.name == $claim or .name == "\($protocol).\($short)") | .class) // "promise"] | @tsv
  ' "$root"/scenarios/mutants/*.json >"$scratch/kinds"

awk -F '\t' -v OFS='\t' '
  NR == FNR { origin[$1] = $2; check[$1] = $3; next }
  FNR == 1 { $8 = "origin"; $9 = "check" }
  $1 in origin { $8 = origin[$1]; $9 = check[$1]; delete origin[$1] }
  { print }
  END { for (name in origin) { print "the table lacks " name ": ./faultline museum" >"/dev/stderr"; exit 1 } }
  ' "$scratch/kinds" "$table" >"$scratch/table"
awk -F '\t' '
  function row(title, key) { printf "| %s | %d | %d | %d |\n", title, n[key, "promise"], n[key, "conformance"], n[key, "promise"] + n[key, "conformance"] }
  NR == FNR { ++n[$2, $3]; ++n["all", $3]; next }
  /^<!-- counts: end/ { inside = 0 }
  !inside { print }
  /^<!-- counts: begin/ {
    inside = 1
    print "| origin | found by a claim of the protocol | by a conformance check | all |\n| --- | ---: | ---: | ---: |"
    row("shipped", "shipped"); row("from a paper", "paper"); row("ours", "ours"); row("all", "all")
  }' "$scratch/kinds" "$page" >"$scratch/page"

if [ "${1:-}" = --update ]; then
  cp "$scratch/page" "$page"
  cp "$scratch/table" "$table"
fi
diff "$page" "$scratch/page" && diff "$table" "$scratch/table" || fail "the museum is out of date: sh tests/pages/museum.sh --update"
