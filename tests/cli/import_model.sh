#!/bin/sh
# What a recording shows is in its model or in the report, and what it cannot show decides nothing.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/tests/traces/*.jsonl .

imports() { exits 0 "$SIMULATE" import "$@" --out app.json --json; }
# holds FILE CONDITION
holds() {
  file_is "$1" "def near(\$x): . > 0.9 * \$x and . < 1.1 * \$x; def row(\$s): .[] | select(.service == \$s); $2"
}
agrees() {
  imports "$@"
  holds out '.model.differences == []'
}
# runs SETTING...: the table of services is in `table`.
runs() {
  for setting in "$@"; do set -- "$@" --set "$setting" && shift; done
  "$SIMULATE" run app.json --json "$@" | jq '.. | arrays | select(.[0]?."p99-ms"?)' >table
}
# traces COUNT PROGRAM: Zipkin's spans, a trace every 10 ms. The awk program calls span() and call() for the trace n, in ms. It may set `host`.
traces() {
  awk -v count="$1" '
    function span(parent, kind, service, at, took, more) {
      printf "{\"traceId\":\"%x\",\"id\":\"%x\",\"parentId\":\"%x\",\"kind\":\"%s\",\"localEndpoint\":{\"serviceName\":\"%s\",\"ipv4\":\"%s\"},", n, ++id, parent, kind, service, host
      printf "\"timestamp\":%d,\"duration\":%d%s}\n", 1000 * (1000 + 10 * n + at), 1000 * took, more ? ",\"tags\":{" more "}" : ""
      return id
    }
    function call(parent, from, to, at, took, more) { return span(span(parent, "CLIENT", from, at, took, more), "SERVER", to, at, took, more) }
    BEGIN { srand(1); error = "\"error\":\"true\""; for (n = 1; n <= count; ++n) { '"$2"' } }' >made.jsonl
}

# ---- Nothing is lost.
agrees consumer-work.jsonl
holds out '.model.services[0]."p50-ms" | near(200)'
agrees two-databases.jsonl
holds out '.calls == [["orders", "orders-db"], ["orders", "users"], ["users", "users-db"]]'
agrees slow-hop.jsonl
holds out '.model.services | row("web")."p99-ms" | near(500)'
says out "the network's tail counts as the caller's own time: web up to 488ms"
agrees two-days.jsonl
holds out '.model.services[0]."per-second" | near(100)'
says out 'gaps without requests, of up to 86,400s'
agrees none-or-two-calls.jsonl
runs systems.1.config.failures=100%
holds table 'row("web")."errors-percent" | near(50)'

# Two databases on one host; a call with a span for its connection; work after the answer; a message that nobody receives.
traces 20 'web = span(0, "SERVER", "web", 0, 9); db = "\"db.system\":\"redis\",\"server.address\":\"localhost\",\"server.port\":"
  span(span(web, "CLIENT", "web", 1, 2, db 6379), "", "web", 1, 1); span(web, "CLIENT", "web", 4, 3, db 6380)
  span(web, "PRODUCER", "web", 8, 1); span(web, "", "web", 9, 50)'
agrees made.jsonl
holds out '.calls == [["web", "redis localhost:6379"], ["web", "redis localhost:6380"]]'
says out 'work after the answer is left out: web up to 50ms'
says out "no span receives count as their sender's own time: 20"

# Calls that go together, in a service that is called: if both callees are down, half of the requests fail, not three quarters.
# These requests end without the work that follows their calls.
traces 40 'api = call(span(0, "SERVER", "web", 0, 30), "web", "api", 0, 30)
  if (n % 2) { call(api, "api", "a", 2, 4); call(api, "api", "b", 6, 4) }'
agrees made.jsonl
runs systems.2.config.failures=100% systems.3.config.failures=100%
holds table 'row("web")."errors-percent" | near(50)'
runs systems.2.config.failures=100% systems.1.config.endpoints.0.variant=1ppm
holds table 'row("api")."p50-ms" | near(6)'

# Requests that fail after their call, and late.
traces 40 'call(span(0, "SERVER", "web", 0, n % 4 ? 5 : 90, n % 4 ? "" : error), "web", "api", 1, 2)'
agrees made.jsonl
holds out '.model.services | (row("api")."per-second" | near(100)) and (row("web")."errors-percent" | near(25))'

# A timeout that the traces show.
traces 200 'slow = n % 5 == 0; web = span(0, "SERVER", "web", 0, slow ? 51 : 6, slow ? error : "")
  span(span(web, "CLIENT", "web", 1, slow ? 50 : 5, slow ? error : ""), "SERVER", "api", 1, slow ? 300 : 5)'
agrees made.jsonl
holds app.json '.systems[0].config.timeout == "50ms"'

# remarks TEXT, no_remark TEXT: what every run repeats.
remarks() { holds app.json "any(.remarks[]; contains(\"$1\"))"; }
no_remark() { holds app.json "any(.remarks[]; contains(\"$1\")) | not"; }

# ---- After a failed call. A retry is no fallback: without its callee, every request fails.
traces 600 'a = rand() < 0.3; b = a && rand() < 0.3; web = span(0, "SERVER", "web", 0, a ? 27 : 12, b ? error : "")
  call(web, "web", "pay", 1, 10, a ? error : ""); if (a) call(web, "web", "pay", 16, 10, b ? error : "")'
agrees made.jsonl
holds app.json '(.systems[0].config | .attempts == 2 and .backoff_base == "5ms") and .checks == null'
remarks 'goodput-recovers allows 20% errors'
runs systems.1.config.failures=100%
holds table 'row("web")."errors-percent" > 99'
# A retry with a fallback after it, beside a call that is not retried.
traces 60 'web = span(0, "SERVER", "web", 0, 9); call(web, "web", "ads", 0, 2, n % 7 ? "" : error)
  call(web, "web", "pay", 2, 2, n % 3 ? "" : error); if (n % 3 == 0) call(web, "web", "pay", 4, 2, n % 9 ? "" : error)'
imports made.jsonl --no-check
holds app.json '.systems[0].config | .attempts == 2 and all(.endpoints[].calls[]; .fallback and .times == null)'
remarks 'get all attempts too: web to ads'
no_remark 'when'
# A loop that goes on after a failure does not retry.
traces 60 'web = span(0, "SERVER", "web", 0, 9); for (i = 0; i < 3; ++i) call(web, "web", "pay", 3 * i, 2, i || n % 5 ? "" : error)'
imports made.jsonl --no-check
holds app.json '.systems[0].config | .attempts == 1 and .endpoints[0].calls[0].fallback'
# A call that only a failure brings, and one that it prevents.
traces 100 'web = span(0, "SERVER", "web", 0, 9); call(web, "web", "cache", 1, 2, n % 10 ? "" : error); call(web, "web", n % 10 ? "log" : "db", 4, 4)'
imports made.jsonl --no-check
remarks 'web calls db when cache fails, web skips log when cache fails'

# ---- Hosts: one after another, unequal, and equal but for chance.
traces 300 'host = "pod" int((n - 1) / 50); span(0, "SERVER", "web", 0, 5)'
imports made.jsonl --no-check
holds app.json '.systems[0].nodes == 1'
remarks 'web 1 of 6'
no_remark 'hosts differ'
traces 200 'host = "h" n % 4; span(0, "SERVER", "web", 0, n % 4 ? 5 : 100, n % 4 == 1 ? error : "")'
imports made.jsonl --no-check
remarks 'web (h1 fails 100%; h0 takes 100ms and h2 5ms)'
traces 200 'host = n % 10 ? "hot" : "cold"; span(0, "SERVER", "web", 0, 5)'
imports made.jsonl --no-check
remarks 'web (hot gets 90% of the requests)'
traces 600 'host = "h" int(12 * rand()); span(0, "SERVER", "web", 0, -9 * log(1 - rand()), rand() < 0.1 ? error : "")'
imports made.jsonl --no-check
holds app.json '.systems[0].nodes == 12 and (.remarks | length) == 1'

# ---- Many like gaps are load.
traces 400 'span(0, "SERVER", "web", 9600 * int((n - 1) / 40), 5)'
imports made.jsonl --no-check
holds out '.services[0]."per-second" | near(4.4)'
remarks 'comes in bursts'

# ---- A status overrules the mark of an error, or its absence.
traces 40 'span(0, "SERVER", "web", 0, 5, "\"http.status_code\":\"" (n % 4 ? 200 : 503) "\"")'
agrees made.jsonl
holds out '.services[0]."errors-percent" == 25'
remarks 'although they are not marked: 10'
traces 40 'span(span(0, "SERVER", "web", 0, 5), "CLIENT", "web", 1, 3, "\"peer.service\":\"pay\"" (n % 4 ? "" : ",\"http.status_code\":\"404\"," error))'
agrees made.jsonl
remarks 'count as successful: 10'
remarks 'the traces show no fallback'
traces 40 'span(span(span(0, "SERVER", "web", 0, 5), "CLIENT", "web", 1, 3, n % 4 ? "" : error), "SERVER", "pay", 1, 3)'
agrees made.jsonl
remarks 'count as successful: web 10'
no_remark "their caller's failures"

# ---- A difference is named. Here a call is slow when the other one is quick, and the model draws them independently.
traces 400 'web = span(0, "SERVER", "web", 0, 100); first = 1 + int(98 * rand())
  call(web, "web", "a", 0, first); call(web, "web", "b", first, 100 - first)'
imports made.jsonl
holds out '.model.differences | length == 1 and (.[0] | .service == "web" and .figure == "p99-ms" and .recorded == 100 and .model > 150)'
exits 0 "$SIMULATE" import made.jsonl
says out 'web: p99 1[0-9]*ms for a recorded 100ms. Likely cause: the model draws the times of its calls independently'
imports made.jsonl --no-check
holds out '.model == null and .not_checked == {"the model": "--no-check"}'

# ---- No limit is assumed: the requests outlive a dependency that takes a hundred times as long.
imports two-databases.jsonl --no-check
runs systems.3.config.endpoints.0.time=2s duration=60s
holds table 'row("orders") | ."errors-percent" == 0 and (."p99-ms" | near(2011))'
holds app.json '.remarks[0] == "no limit of workers, since the traces show no queueing"'

# finds WORKERS SETTINGS: the workers of a simulated service are found in its traces, and none for its caller.
finds() {
  cat >queue.json <<END
{"name": "queue", "duration": "8s", "quiet": "0s", "systems": [
  {"name": "front", "protocol": "service", "nodes": 1, "config": {"workers": 9999, "calls": "back", "timeout": "9s", "pick": "round-robin"}},
  {"name": "back", "protocol": "service", "nodes": 2, "config": {"service_time": "50ms", $2}}],
 "clients": [{"interval": "10ms", "in_flight": 1000, "retry_after": "9s", "give_up_after": "9s"}]}
END
  exits 0 "$SIMULATE" export queue.json --to otlp --out queue.otlp
  imports queue.otlp --no-check
  holds app.json "[.systems[].config.workers] == [1000000, $1]"
}
for times in fixed exponential log-normal; do
  finds 4 '"workers": 4, "service_distribution": "'$times'"'
  finds 1000000 '"workers": 9999, "brownout_at": "3s", "brownout_for": "2s", "service_distribution": "'$times'"'
done

# Two workers behind a socket's backlog: the wait lies before the server's span.
traces 1000 'at = 10 * rand(); now = 10 * n + at; w = free[0] <= free[1] ? 0 : 1; wait = free[w] > now ? free[w] - now : 0
  took = 2 + 28 * rand(); free[w] = now + wait + took
  span(span(span(0, "SERVER", "web", at, wait + took), "CLIENT", "web", at, wait + took), "SERVER", "api", at + wait, took)'
imports made.jsonl --no-check
holds app.json '[.systems[].config.workers] == [1000000, 2]'
says out 'the times of api include the waits before its spans begin'

# ---- Variants of an endpoint are written on purpose.
imports none-or-two-calls.jsonl --no-check
exits 2 "$SIMULATE" run app.json --set systems.0.config.endpoints.1.variant=0
says err 'two endpoints have the name "GET"'

# ---- A database that reports only client spans, with and without naming itself as the peer.
jq -c 'del(.. | objects | select(.key == "peer.service"))' database-reports.jsonl >no-peer.jsonl
for file in database-reports.jsonl no-peer.jsonl; do
  agrees "$file"
  holds out '.calls == [["web", "mysql"]]'
done

# ---- Sampling rates.
imports sampled.jsonl --no-check
holds out '.services[0]."per-second" | near(110)'
imports sampled.jsonl --no-check --sampled 100%
holds out '.services[0]."per-second" | near(1.1)'
says out 'the traces state a sampling rate of 1%'
for change in s/probabilistic/ratelimiting/g 's/0\.01/"nan"/g' 's/0\.01/1e-300/g'; do
  sed "$change" sampled.jsonl >unknown.jsonl
  imports unknown.jsonl --no-check
  holds out '.services[0]."per-second" | near(1.1)'
  says out 'states no probability.*: 20'
done
# Ten traces a second, of which half stand for 4 requests each, and half for 16.
jq -n '{resourceSpans: [{scopeSpans: [{spans: [range(1; 21) | {traceId: tostring, spanId: "1", kind: 2,
  traceState: "a=th:8, ot=x:1;th:\(["c", "f"][. % 2]),b=1", startTimeUnixNano: (. * 1e8), endTimeUnixNano: (. * 1e8 + 1e6)}]}]}]}' >state.json
imports state.json --no-check
holds out '.services[0]."per-second" | near(100)'
says out 'sampling rates go from 6.25% to 25%'

# ---- A limit on parallel calls is named. Calls that run all at once, or in turn with a little overlap, have none.
imports two-at-a-time.jsonl
holds out '.model.differences | length == 2 and all(.cause | test("at most 2 calls at a time to route"))'
for apart in 0 49; do
  traces 20 'root = span(0, "SERVER", "web", 0, 200); for (i = 0; i < 4; ++i) call(root, "web", "route", i * '"$apart"', 50)'
  imports made.jsonl --no-check
  no_match 'at a time' out || fail "calls $apart ms apart have no limit"
done
