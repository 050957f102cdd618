#!/bin/sh
# Traces that others wrote: each gives a scenario that runs, with the figures that their sources state.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs_data platform/traces
traces=$real_data/platform/traces

# imports FILE WORDS...
imports() {
  file=$1
  shift
  "$SIMULATE" import "$traces/$file" --out "$scratch/app.json" >"$scratch/report" || fail "$file: exit $?"
  for words in "$@"; do grep -qF -e "$words" "$scratch/report" || fail "$file: no \"$words\" in $(cat "$scratch/report")"; done
  "$SIMULATE" run "$scratch/app.json" --set duration=4s --set quiet=0s >"$scratch/run" || fail "$file: $(cat "$scratch/run")"
  grep -q '^operations [1-9]' "$scratch/run" || fail "$file: no request succeeds: $(cat "$scratch/run")"
}

imports otlp-example.json '1 span of 1 trace: 1 service' 'from outside: 1' 'slowest 1% 1s'
imports otlp-lines.jsonl '4 spans of 1 trace: 1 service' 'slowest 1% 176ms'
imports zipkin-yelp.json '16 spans of 1 trace' 'slowest 1% 132ms' memcache
imports zipkin-smartthings.json '175 spans of 1 trace: 9 services' 'last child: 19'
imports jaeger-dependencies.json '1,238 services, 4,271 edges'

# Each case of uber-research/CRISP states the time of each operation on the critical path, in microseconds.
cases=0
for file in "$traces"/critical-path/*.json; do
  tr -d ' \r\n' <"$file" | sed 's/.*"testing":[^{]*{\("opTimeExclusive":{\)\{0,1\}\([^}]*\)}.*/\2/' | tr ',' '\n' | tr -d '"' |
    awk -F: '$2 > 0 { print $1, $2 }' | sort >"$scratch/stated"
  "$SIMULATE" import "$file" --json --no-check | grep -o '"service":"[^"]*","endpoint":"[^"]*","ms":[0-9.]*' |
    awk -F'"' '{ printf "[%s]%s %.0f\n", $4, $8, substr($11, 2) * 1000 }' | sort >"$scratch/found"
  { [ -s "$scratch/stated" ] && cmp -s "$scratch/stated" "$scratch/found"; } || fail "$file: $(cat "$scratch/found"), stated: $(cat "$scratch/stated")"
  cases=$((cases + 1))
done
[ "$cases" -eq 12 ] || fail "$cases cases of critical paths, should be 12"
