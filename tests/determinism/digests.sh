#!/bin/sh
# digests.sh short|long|all [PATTERN]: with seed 1, each stock scenario has its row of digests.tsv. A run is short if it has at most
# 10,000 events. PATTERN keeps only the scenarios whose paths match it.
# digests.sh --update writes the table anew. Read its diff: a run changes only where users gain.
set -eu
root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/support/script.sh
. "$root/tests/support/script.sh"
needs jq
export SIMULATE="${SIMULATE:-$root/build/release/bin/simulate}" LC_ALL=C
cd "$root"
table=tests/determinism/digests.tsv

# rows <SCENARIOS: a run that ends without a verdict has no row.
rows() {
  # Each process writes its few lines at once, when it ends.
  # shellcheck disable=SC2016 # the inner shell expands them
  xargs -P "${JOBS:-$(nproc)}" -n 16 sh -c '
    for scenario; do
      echo "\"$scenario\""
      "$SIMULATE" run "$scenario" --seed 1 --json </dev/null || [ $? -le 3 ] || echo "{}"
    done | jq -r -n "foreach inputs as \$it ({}; if \$it | type == \"string\" then {path: \$it} else .run = \$it end;
                       select(.run) | [.path, .run.digest, .run.events, .run.verdict] | @tsv)"' rows | sort
}

printf '%s\n' scenarios/*/*.json | sort >"$scratch/stock"
case ${1:-} in
  --update)
    rows <"$scratch/stock" >"$scratch/rows"
    cut -f 1 "$scratch/rows" | diff "$scratch/stock" - || fail "these do not run"
    printf '# scenario\tdigest\tevents\tverdict\n' | cat - "$scratch/rows" >"$table"
    exit
    ;;
  short) least=0 most=10000 ;;
  long) least=10001 most='' ;;
  all) least=0 most='' ;;
  *) fail "usage: digests.sh short|long|all [PATTERN], or digests.sh --update" ;;
esac

grep -v '^#' "$table" | cut -f 1 | diff "$scratch/stock" - || fail "< has no row, > is no scenario: sh $0 --update"
awk -v least="$least" -v most="$most" -v pattern="${2:-.}" '!/^#/ && $1 ~ pattern && $3 >= least && (most == "" || $3 <= most)' \
  "$table" >"$scratch/expected"
[ -s "$scratch/expected" ] || fail "no row is chosen"
cut -f 1 "$scratch/expected" | rows | diff "$scratch/expected" - ||
  fail "< is in the table, > is today's run. If the change is meant: sh $0 --update"
echo "$(wc -l <"$scratch/expected") scenarios have their digests"
