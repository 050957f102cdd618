#!/bin/sh
# A program may print bytes that are not UTF-8. Its stored run shows them as U+FFFD, and loses nothing else.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq zstd
needs_namespaces
cd "$scratch"
line='cannot open "*caf�'

exits 1 "$SIMULATE" run "$FAULTLINE_SOURCE_DIR/tests/stored/latin-1.json" --allow /bin/sh --bundle new.json --trace trace.jsonl
jq -r .run.trace new.json | base64 -d | zstd -dq | same_bytes - trace.jsonl || fail "the stored run is not the trace"

# Release 0.3.0 stored the byte itself.
LC_ALL=C sed "s/�/$(printf '\351')/g" trace.jsonl >raw.jsonl
other_bytes raw.jsonl trace.jsonl || fail "the trace has no U+FFFD"
jq --arg trace "$(zstd -qc raw.jsonl | base64 -w 0)" '.run.trace = $trace' new.json >old.json

exits 0 "$SIMULATE" export trace.jsonl --to csv
says out "$line"
mv out whole.csv
for file in new.json old.json raw.jsonl; do
  exits 0 "$SIMULATE" export "$file" --to csv
  same_bytes out whole.csv || fail "$file has lost text: $(cat out)"
  exits 0 "$SIMULATE" export "$file" --to story
  says out "violation of .*$line"
done
exits 0 "$SIMULATE" diff raw.jsonl trace.jsonl
