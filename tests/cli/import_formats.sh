#!/bin/sh
# The files that tracers write: compressed, as protobuf, with other signals, or with a hole. Each gives the model of its plain form.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq gzip zstd
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/tests/traces/* .

# same FILE...: it has the figures and calls that are in `expected`.
figures() { jq -c '[.spans, .services, .calls]' out; }
same() {
  exits 0 "$SIMULATE" import "$@" --no-check --json
  [ "$(figures)" = "$expected" ] || fail "$*: $(figures), should be $expected"
}
refused() {
  exits 2 "$SIMULATE" import "$1"
  says err "$2"
}
# prefixed FILE: its length in four bytes, and the file.
prefixed() {
  size=$(wc -c <"$1")
  for shift in 24 16 8 0; do printf '%b' "\\0$(printf %o $((size >> shift & 255)))"; done
  cat "$1"
}
zeros() { head -c "$1" /dev/zero; }

exits 0 "$SIMULATE" import two-databases.jsonl --no-check --json
expected=$(figures)
for n in 1 2; do
  sed -n "${n}p" two-databases.jsonl | tr -d '\n' >"$n.json"
  zstd -q "$n.json"
done
gzip <two-databases.jsonl >gzip
{ gzip <1.json && gzip <2.json; } >joined.gz
cat 1.json.zst 2.json.zst >zstd
{ prefixed 1.json.zst && prefixed 2.json.zst; } >collector.json.zst
{ echo '{"resourceLogs":[{}]}' && cat two-databases.jsonl && echo '{"resourceMetrics":[]}'; } >signals.jsonl
{ cat 1.json && zeros 9 && cat 2.json; } >inner-hole
for file in gzip joined.gz zstd collector.json.zst inner-hole signals.jsonl; do same $file; done
says out 'metrics and logs in the files are skipped'
"$SIMULATE" import - --no-check <gzip >out
says out '10 spans of 2 traces'
for size in 1 2 3 4 70000; do
  { zeros $size && cat two-databases.jsonl; } >hole
  same hole
  says out 'NUL bytes'
done
{ zeros 99 && tail -c 200 1.json && echo && cat two-databases.jsonl; } >torn
same torn
says out 'the rest of a line'

head -c 100 gzip >cut.gz
refused cut.gz 'cannot read it'
zeros 5000 >empty
refused empty 'it has no spans'

# Three messages with these spans, a metric and a log record. The serializer of OpenTelemetry's SDK for Node wrote them.
if ! built_with protozero; then
  refused two-databases.pb 'built without protozero'
  finish
fi
{ prefixed metrics.pb && prefixed two-databases.pb && zeros 4 && prefixed logs.pb; } >collector.pb
for file in metrics two-databases logs; do zstd -q $file.pb && prefixed $file.pb.zst; done >collector-zstd.pb
cat logs.pb two-databases.pb >joined.pb
gzip -k two-databases.pb collector.pb
{ zeros 70001 && prefixed two-databases.pb; } >hole.pb
for file in two-databases.pb two-databases.pb.gz two-databases.pb.zst hole.pb joined.pb collector.pb collector.pb.gz collector-zstd.pb; do
  same $file
done
says out 'metrics and logs in the files are skipped'

LC_ALL=C sed 's/POST/POS\xff/' two-databases.pb >not-utf-8.pb
exits 0 "$SIMULATE" import not-utf-8.pb
no_match 'not checked' out || fail "a name that is not UTF-8 has spoilt the model: $(cat out)"

head -c 300 two-databases.pb >cut.pb
refused cut.pb 'resource [0-9]: the protobuf is cut short'
head -c -5 collector.pb >cut-collector.pb
refused cut-collector.pb 'message 4: the file ends within it'
refused metrics.pb 'it has no spans, and metrics and logs give no model'
