#!/bin/sh
# round_trip.sh systems|long: traces and bundles are read back. `systems` takes one run of each folder of scenarios, as long as possible
# up to 3,000 events, and a manifest. `long` takes a run whose bundle can hold only a part of its events.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

case $1 in
  systems)
    awk '!/^#/ { split($1, part, "/"); print part[2], ($3 <= 3000 ? 3000 - $3 : $3), $1 }' "$FAULTLINE_SOURCE_DIR/tests/determinism/digests.tsv" |
      sort -k 1,1 -k 2,2n | awk '!seen[$1]++ { print $3 }' >mine
    echo scenarios/manifests/web.yaml >>mine
    ;;
  long) echo scenarios/mutex/thousand.json >mine ;;
  *) fail "unknown part $1" ;;
esac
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
  if other_bytes out trace.jsonl; then
    grep -q 'are stored in full' err || fail "$scenario: the stored run is not the trace"
    exits 0 "$SIMULATE" export trace.jsonl --to csv --most 0 --until 1ns
    [ ! -s err ] || fail "$scenario: the trace is not read whole: $(cat err)"
  fi
  exits "$code" "$SIMULATE" replay bundle.json
  grep -q '^replay  *confirmed' out || fail "$scenario: the bundle gives another run: $(tail -n 3 out)"
done <mine
echo "$(wc -l <mine) scenarios are read back"
