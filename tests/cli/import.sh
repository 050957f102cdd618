#!/bin/sh
# Traces become a scenario: the round trip through `export --to otlp`, the oddities of real files, and what must be refused.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"

# imports FILE...: the report is in `report`, the scenario in app.json.
imports() { "$SIMULATE" import "$@" --out app.json --json --no-check >report 2>err || fail "$*: exit $?: $(cat err)"; }
median() { "$SIMULATE" run "$1" --json | sed 's/.*"p50_seconds":\([0-9.e-]*\).*/\1/'; }

# refused WORDS FILE...: exit code 2, these words, and the old scenario is untouched.
refused() {
  words=$1
  shift
  echo old >app.json
  status=0
  "$SIMULATE" import "$@" --out app.json >report 2>err || status=$?
  [ "$status" -eq 2 ] || fail "$*: exit $status, should be 2"
  contains err "$words"
  { [ "$(cat app.json)" = old ] && [ ! -s report ]; } || fail "$*: something was written"
}

# Export, then import: the same calls in the same order, and a median within 10 %.
"$SIMULATE" export services/endpoints --to otlp --out shop.json
imports shop.json
contains report '"calls":[["frontend","catalogue"],["frontend","mail"],["frontend","payment"],["frontend","recommend"],["recommend","catalogue"]]'
contains app.json '"name": "catalogue", "protocol": "service", "nodes": 3'
contains app.json '"step": 1, "in_turn": true}'
contains app.json '{"to": "payment", "endpoint": "request", "step": 2}'
contains app.json '"step": 3, "wait": false}'
contains app.json '{"to": "recommend", "endpoint": "similar", "fallback": true}'
for scenario in services/endpoints services/slow-dependency; do
  "$SIMULATE" export "$scenario" --to otlp --out again.json.zst
  imports again.json.zst
  awk -v a="$(median "$scenario")" -v b="$(median app.json)" 'BEGIN { exit !(a > 0 && b > 0.9 * a && b < 1.1 * a) }' ||
    fail "$scenario: the median is $(median "$scenario"), and imported $(median app.json)"
done
status=0
"$SIMULATE" export raft/partition --set duration=9s --set quiet=0s --to otlp --out raft.json 2>err || status=$?
{ [ "$status" -eq 2 ] && [ ! -e raft.json ]; } || fail "a run without spans: exit $status"

# The report of a run has the table and the critical path, on one screen.
"$SIMULATE" run services/endpoints >report
grep -qE '^ +payment +[0-9.]+ +0\.0% +[0-9.]+ms +[0-9.]+ms +2[0-9]%$' report || fail "no row of payment: $(cat report)"
grep -qE '^slowest 1% [0-9]+ms, critical path: payment [0-9]+%' report || fail "no critical path: $(cat report)"
[ "$(wc -l <report)" -le 24 ] || fail "the report is longer than a screen"
exits 1 "$SIMULATE" run incidents/membership-retries
says_line out '^services '
[ "$(wc -l <"$scratch/out")" -le 24 ] || fail "the report of a violation is longer than a screen"

# span ID PARENT KIND SERVICE NAME BEGIN DURATION [MORE]: in Zipkin's form.
span() {
  printf '{"traceId":"a1","id":"%s","parentId":"%s","kind":"%s","localEndpoint":{"serviceName":"%s"},"name":"%s","timestamp":%s,"duration":%s%s}' \
    "$1" "$2" "$3" "$4" "$5" "$6" "$7" "${8:-}"
}

# A shared id, a server's clock that is 50 ms late, a database without spans, an orphan without a duration; and all of it twice.
echo "[$(span 1 '' SERVER web home 1000000 10000),$(span 2 1 CLIENT web get 1001000 6000),$(span 2 1 SERVER api user 952000 4000),
  $(span 3 02 CLIENT api select 953000 1000 ',"remoteEndpoint":{"serviceName":"db"}'),$(span 5 4 SERVER job tick 1000000 null)]" >odd.json
imports odd.json odd.json
contains report '"spans":5,"traces":1'
contains report '"calls":[["api","db"],["web","api"]]'
contains report '{"service":"web","endpoint":"home","ms":4},{"service":"api","endpoint":"user","ms":3},{"service":"network","endpoint":"","ms":2}'
for repair in 'from outside: 1' 'last child: 1' 'count once: 5' 'clock skew: 1' 'calls to them: 1'; do contains report "$repair"; done
contains app.json '{"name": "home", "time": "4ms"'
"$SIMULATE" run app.json >report || fail "the scenario does not run: $(cat report)"

# Names stay text: in the report, in the scenario, and in all that a run of it prints and exports.
name='\u001b[31m<script>\"\nverdict ok'
printf '%s\n' "[$(span 1 '' SERVER "$name" "$name" 1000000 10000),$(span 2 1 SERVER clients '{0}%s' 1001000 10),$(span 3 1 SERVER c1 x 1002000 10)]" >names.json
"$SIMULATE" import names.json --out app.json >seen
"$SIMULATE" run app.json --set duration=2s --verbose >>seen
no_match -e "$(printf '\033')" -e '^ *verdict ok' seen || fail "a name steers the terminal: $(cat seen)"
contains app.json '"name": "31m-script-verdict-ok"'
contains app.json '"endpoint": "{0}%s"'
"$SIMULATE" export app.json --set duration=2s --to otlp --out again.json
imports again.json
contains app.json '<script>\"\nverdict ok"'

# A chain of 50,000 spans needs no deep stack.
awk 'BEGIN { for (i = 1; i <= 50000; ++i) printf "{\"traceId\":\"1\",\"id\":\"%x\",\"parentId\":\"%x\",\"timestamp\":9,\"duration\":9}\n", i, i - 1 }' >deep.jsonl
imports deep.jsonl

head -c 5000 shop.json >cut.json
refused 'cut.json: line ' cut.json
{ head -n 2 deep.jsonl && echo '{"traceId":"1","id":7}'; } >line.jsonl
refused 'line.jsonl: line 3: /id: found 7, expected a string' line.jsonl
echo "[$(span 1 2 SERVER a x 5 5),$(span 2 1 SERVER b x 5 5)]" >cycle.json
refused 'cycle.json: some spans of a trace are their own ancestors' shop.json cycle.json
echo "[$(span 1 '' SERVER a x 5 -5)]" >negative.json
refused '/0/duration: found -5' negative.json
echo "[$(span 1 '' SERVER a x 1571896375322000000 5)]" >nanos.json
refused 'expected microseconds since 1970' nanos.json
echo '{"resourceSpans":[]}' >none.json
refused 'it has no spans' none.json
echo 'span,duration' >other.csv
refused 'it is not JSON' other.csv
refused 'expected traces of OpenTelemetry' "$FAULTLINE_SOURCE_DIR/scenarios/services/endpoints.json"
refused 'cannot read it' absent.json
refused 'expected a share' odd.json --sampled 0%
{ echo '{"data":' && head -c 270000000 /dev/zero | tr '\0' ' '; } | refused 'more than 256 MiB' -
cp odd.json kept.json
exits 2 "$SIMULATE" import kept.json --out kept.json
same_bytes odd.json kept.json || fail "the scenario replaced its trace"
