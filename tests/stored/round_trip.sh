#!/bin/sh
# round_trip.sh short|long SHARD SHARDS: the trace and the bundle of each stock scenario are read back. The shards of both lengths
# have all scenarios between them. A scenario is long if its run had more than 10,000 events in a release.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

awk '!/^#/ && $3 > 10000 { print $1 }' "$FAULTLINE_SOURCE_DIR"/tests/released/*/runs.tsv | LC_ALL=C sort -u >released
(cd "$FAULTLINE_SOURCE_DIR" && find scenarios -name '*.json' -o -name '*.yaml') | LC_ALL=C sort >all
LC_ALL=C comm -23 all released >short
LC_ALL=C comm -12 all released >long
awk -v shard="$2" -v shards="$3" '(NR - 1) % shards + 1 == shard' "$1" >mine
[ -s mine ] || fail "no scenarios"

# The only notices that are no fault: this is the stored run, it is a part of a long one, and the progress of a long run.
silent() {
  if grep -v -e 'this is the stored run' -e 'are stored in full' -e '^still running: ' err; then
    fail "$scenario: $1 is not read whole"
  fi
}

while read -r scenario; do
  code=0
  "$SIMULATE" run "$FAULTLINE_SOURCE_DIR/$scenario" --trace trace.jsonl --bundle bundle.json </dev/null >out 2>err || code=$?
  case $code in 0 | 1 | 3) silent "the run" ;; *) fail "$scenario: exit $code: $(cat err)" ;; esac
  exits 0 "$SIMULATE" export bundle.json --stored --to jsonl
  silent "the stored run"
  # The reader has just accepted these lines. Only a trace that is longer than the stored run has others.
  if ! cmp -s out trace.jsonl; then
    grep -q 'are stored in full' err || fail "$scenario: the stored run is not the trace"
    exits 0 "$SIMULATE" export trace.jsonl --to csv --most 0 --until 1ns
    [ ! -s err ] || fail "$scenario: the trace is not read whole: $(cat err)"
  fi
  exits "$code" "$SIMULATE" replay bundle.json
  grep -q '^replay  *confirmed' out || fail "$scenario: the bundle gives another run: $(tail -n 3 out)"
done <mine
echo "$(wc -l <mine) of $(wc -l <all) scenarios are read back"
