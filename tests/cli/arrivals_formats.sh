#!/bin/sh
# Arrivals from access logs, JSON lines and series, also compressed. What is uncertain is asked for.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq gzip zstd
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/tests/fuzz/arrivals/* .

echo '{"name": "replay", "systems": [{"protocol": "serverless", "nodes": 2, "config": {"timeout": "900s"}}],
       "clients": [{"arrivals": "a"}], "duration": "200s", "quiet": "0s"}' >s.json

# reads FILE COUNT [OPTIONS]
reads() {
  exits 0 "$SIMULATE" run s.json --bundle b.json --set "clients.0.arrivals={\"file\": \"$1\"${3:+, $3}}"
  has '.times | length' "$2"
}
has() { # FILTER VALUE
  found=$(jq -c ".scenario.clients[0].arrivals | $1" b.json)
  [ "$found" = "$2" ] || fail "$1 is $found, should be $2: $(jq .scenario.clients[0].arrivals.read_as b.json)"
}
noted() { has ".read_as | test(\"$1\")" true; }
# assumes COLUMN FILE COUNT [OPTIONS]: it is read, and the report lists the unit of that column as assumed.
assumes() {
  column=$1
  shift
  reads "$@"
  says out "assumed: \"$column\" of $1 is in seconds"
}
# asks FILE PATTERN [OPTIONS]
asks() {
  exits 2 "$SIMULATE" run s.json --set "clients.0.arrivals={\"file\": \"$1\"${3:+, $3}}"
  says err "$2"
  [ "$(wc -c <"$scratch/err")" -lt 600 ] || fail "the message about $1 is too long"
}

# ---- access logs
reads access.log 3
has .times '["0s","1s","3s"]'
gzip -c access.log >one.gz
cat one.gz one.gz >two
reads two 6
noted 'at random within each 1s'
has '.times | unique | length' 6
zstd -qc access.log >packed
reads packed 3
head -c 40 one.gz >cut.gz
asks cut.gz 'the gzip data ends early'
{ head -c 100 /dev/zero && cat access.log && echo '2026/03/02 10:00:04 [notice] 1#1: signal 15 received'; } >mixed.log
reads mixed.log 3
noted 'another form are left out: 1, first line 4'
sed 's/^/shop.example:443 /; s/$/ 0.250/' access.log >timed.log
reads timed.log 3
has .durations null
asks timed.log 'nginx logs the end' '"duration": "field 5"'
assumes 'field 5' timed.log 3 '"duration": "field 5", "time": "time"'
reads timed.log 3 '"duration": "field 5", "end": "time", "duration_unit": "s"'
has '.durations | unique' '["250ms"]'
sed '2s/ 200 / 404 /' access.log >status.log
reads status.log 2 '"where": "status=200"'

# ---- JSON
assumes duration lines.jsonl 2
reads lines.jsonl 2 '"duration_unit": "ms"'
has '[.times, .durations]' '[["0s","1.25s"],["12ms","7ms"]]'
echo '{"ts":1770000002,"msg":"cache flushed"}' >>lines.jsonl
asks lines.jsonl 'only some lines have "method"' '"duration": ""'
reads lines.jsonl 2 '"duration": "", "where": "method=*"'
reads lines.jsonl 3 '"duration": "", "where": ""'
echo '{"status":"success","data":{"resultType":"matrix","result":[
  {"metric":{"pod":"a"},"values":[[1770000000,"1"],[1770000030,"2"]]},
  {"metric":{"pod":"b"},"values":[[1770000000,"0.5"],[1770000030,"0.5"]]}]}}' >prometheus.json
asks prometheus.json '"value" seems to count requests'
reads prometheus.json 120 '"rate": "value"'
reads prometheus.json 30 '"rate": "value", "where": "pod=b"'

# ---- series
reads per-minute.csv 450
has '[.times[] | rtrimstr("s") | rtrimstr("m") as $n | select(. == $n and ($n | tonumber) >= 120)] | length' 150
reads per-minute.csv 3 '"count": ""'
reads rate.csv 60
noted 'gaps without requests: 1'
for title in rps 'Requests/s' 'requests per second'; do
  sed "s|request_count|$title|; s/,1\([0-9]\)0/,\1/" per-minute.csv >titled.csv
  reads titled.csv 900
done
sed 's/request_count/requests per minute/' per-minute.csv >titled.csv
reads titled.csv 450
for title in value requests 'sum(rate(http_requests_total[5m]))' checkout; do
  sed "s/request_count/$title/" per-minute.csv >titled.csv
  asks titled.csv 'seems to count requests.*"count".*"rate".*"counter"'
done
for minute in 0 1 3 5 6 9; do echo "2026-03-02 10:0$minute:00,10,2"; done >sparse
{ echo Time,200,500 && cat sparse; } >sparse.csv
asks sparse.csv 'one of "200", "500" seems to count requests'
reads sparse.csv 60 '"count": "200", "speed": 3'
printf 'time,count\n0,#DIV/0!\n60,30\n' >broken.csv
asks broken.csv 'line 2: "count" has "#DIV/0!"'
printf 'time,RequestCount\n0,1003\n1,1001\n5,1002\n' >numbered.csv
asks numbered.csv 'if each row is one request'
printf 'time,Name,Requests/s\n0,/a,10\n0,Aggregated,10\n1,/a,10\n1,Aggregated,10\n' >locust.csv
reads locust.csv 20
printf 'time,count\n0,100\n10,110\n20,130\n30,130\n40,160\n' >growing.csv
asks growing.csv '"counter": "count"'
echo '50,5' >>growing.csv
reads growing.csv 65 '"counter": "count"'
asks growing.csv 'exclude each other' '"counter": "count", "rate": "count"'
printf 'time,count\n0,17\n' >once.csv
asks once.csv 'add "step"'
reads once.csv 17 '"step": "10s"'
printf 'time,count\n0,20\n200,-1\n' >negative.csv
asks negative.csv 'line 3: .* expected a number of requests'
printf 'time,count\n0,20\n200,3000000\n400,7\n' >large.csv
reads large.csv 20
noted 'rows outside the run are left out, with 3000007 requests'
asks large.csv 'at most 2000000' '"skip": "200s"'
{ echo "HashApp,HashFunction,$(seq -s , 1440)" && echo "a,f,2,0,3" && echo "a,g,0,4"; } >minutes.csv
reads minutes.csv 9
has .functions '["a/f","a/g"]'
{ echo "function,$(seq -s , 12)" && echo "f,2,0,3"; } >twelve.csv
asks twelve.csv 'the columns 1 to 12 seem to be intervals'
reads twelve.csv 5 '"step": "5s"'

# ---- load generators and logs as CSV
printf 'metric_name,timestamp,metric_value\n' >k6.csv
for time in 1770000000 1770000000 1770000001; do printf 'http_reqs,%s,1\nhttp_req_duration,%s,80.5\n' "$time" "$time" >>k6.csv; done
reads k6.csv 3
reads k6.csv 3 '"where": "metric_name=http_req_duration", "duration": "metric_value", "duration_unit": "ms"'
has '.durations | unique' '["80.5ms"]'
sed -i 's/http_reqs/vus/' k6.csv
asks k6.csv 'several metrics'
asks load-test.csv 'which of "elapsed", "Latency" is the time'
reads load-test.csv 2 '"duration": "elapsed", "duration_unit": "ms"'
has .durations '["900ms","800ms"]'
assumes @duration milliseconds.csv 3
reads milliseconds.csv 3 '"duration_unit": "ms"'
has '.durations[0]' '"250.4ms"'
no_match 'is in seconds' out || fail "a unit that is stated is listed as assumed"

# ---- durations beside dates are seconds, also in the report of a bundle
assumes duration dated-calls.csv 3
has .durations '["120ms","80ms","300ms"]'
exits 0 "$SIMULATE" replay b.json --json
[ "$(jq '[.assumed[] | select(contains("is in seconds"))] | length' out)" -eq 1 ] || fail "replay assumes: $(jq .assumed out)"
printf 'time_ms,duration\n0,12\n40,7\n' >two-units.csv
asks two-units.csv 'unit of "duration" is ambiguous, as the times are in ms'

# ---- long recordings
{ echo time && seq 0 999; } >long.csv
reads long.csv 200
exits 0 "$SIMULATE" export b.json --stored --to jsonl
[ "$(head -n 1 out | jq '.scenario.clients[0].arrivals.times | length')" -eq 200 ] || fail "the stored run has rows of no run"
truncate -s 65M huge.log
zstd -q -1 huge.log -o huge-packed
for file in huge.log huge-packed; do asks "$file" 'more than 64 MiB, the limit for arrivals: .*head -n'; done
