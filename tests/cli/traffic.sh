#!/bin/sh
# The workload http, and the requests of simulate test.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules http.server
needs jq redis-server
needs_namespaces
cp -R "$FAULTLINE_SOURCE_DIR/tests/servers/traffic/." .
cp web.py probe.py

web() { # REQUESTS CLIENT MEMBERS
  scenario 1 "\"command\": \"python3 -S probe.py 200\", \"port\": 8000, \"requests\": [$1]" "\"clients\": [{\"workload\": \"http\", $2}], $3"
}

# Each way in which an answer ends.
web '"/large", "/chunked", "/hints", "/events", "/endless", "/plain", "HEAD /stalled", "/404 4xx", "/404", "/short", "/cut",
  "/malformed", "/tls", "/stalled", "/silent", ":9/"' '"operations": 16' '"duration": "9s", "quiet": "0s"'
ran 0
jq -r '.. | objects | select(has("output")) | .outcome + " " + .output' trace.jsonl >answers
diff - answers <<'END'
ok 200
ok 200
ok 204
ok 200
ok 200
ok 200
ok 200
ok 404
fail 404
fail "a truncated answer"
fail "a truncated answer"
fail "a malformed answer"
fail "an answer that is not HTTP"
info "no complete answer within 2s"
info "no answer within 2s"
fail "a refused connection"
END

killed='"duration": "23s", "quiet": "20s", "faults": [{"at": "1s", "kill": "n1", "for": "100ms"}]'
web '"/200", "/worker"' '"think": "200ms"' "$killed"
ran 1
says out 'service-returns .* fails GET :8000/worker with status 500'
web '"/stale"' '"think": "200ms"' "$killed"
ran 0 --json
is '.clients.failed >= 7 and any(.claims[]; .name == "servers.service-returns" and .status == "holds")'
web '"/slow"' '"think": "200ms", "give_up_after": "5s"' "$killed"
ran 0
web '' '"interval": "100ms"' '"duration": "4s"'
ran 0
says out 'requests must succeed for 10s'
web '"get /"' '"count": 1' '"duration": "4s"'
ran 2
says err '"requests": found "get /"'
exits 1 "$SIMULATE" run never-ready.json --allow /bin/sh

# The probe blames no other protocol, and learns the usual statuses, also behind a server that it has brought down.
cat >compose.yaml <<'END'
x-python: &python {image: x, volumes: ["./web.py:/web.py"]}
services:
  store: {image: redis, ports: [6379]}
  fragile: {<<: *python, command: python3 -S /web.py crash, ports: [8000]}
  web:
    <<: *python
    command: python3 -S /web.py host 404 500 tls backend silent
    ports: ["127.0.0.1:81:8000/tcp", {target: 8001}, "8002", "8003", "8004", "8005", "53:53/udp"]
END
exits 0 "$SIMULATE" test --seeds 1 --set nemesis=none
says out ':8000/ 2xx,302 request web=GET :8001/ 2xx,404 request web=GET :8004/ 2xx scen'
for said in 'to store:6379: without' 'to fragile:8000: without' 'web:8003: [^:]* not HTTP' 'web:8005: [^:]* no answer' '53/udp' \
  'web:8002: [^:]* status 500' 'other paths of web:8000'; do
  says out "$said"
done

# Named requests, and promises.
echo 'KEY=a b' >.env
cat >compose.yaml <<'END'
x-faultline: {promises: {fast: {measure: web.p50, below: 1s}}}
services:
  web:
    image: x
    command: python3 -S /web.py 200
    volumes: ["./web.py:/web.py"]
    ports: ["80:8000"]
    x-faultline:
      requests: [{method: POST, path: /orders, headers: {X-Key: "${KEY}"}, body: "{}", status: 201}]
END
exits 0 "$SIMULATE" test --seeds 1 --json --junit junit.xml --request "$(printf 'web=POST /orders 201\nX-Key: a b\n\n{}')"
is '.requests > 200 and any(.claims[]; .name == "promises.fast" and .holds == 1)'
grep -q "name=\"requests\" value=\"$(jq .requests out)\"" junit.xml || fail "JUnit has no count of requests"
rm -r faultline-test
exits 1 "$SIMULATE" test --seeds 1 --promise 'web.errors<=0%'
no_match -r "X-Key: a b" faultline-test || fail "the value of a variable is stored"
says out 'promises.web.errors-at_most .* Faultline sent [1-9]'
exits 1 "$SIMULATE" test --seeds 1 --request web=/404
says err 'fails without any fault'
says out 'fails GET :8000/404 with status 404'
exits 0 "$SIMULATE" test --seeds 1 --no-traffic
says out 'requests and promises: --no-traffic .* Faultline sent no request'

refused() { # PATTERN OPTION...
  pattern=$1
  shift
  exits 2 "$SIMULATE" test "$@"
  says err "$pattern"
}
refused 'no service "wbe".*web' --request wbe=/
refused 'expected SERVICE=REQUEST' --request /
refused 'found "20", expected a status' --request 'web=/ 20'
refused 'an empty line before the body' --request "$(printf 'web=POST /a 201\n{"a": 1}')"
refused 'expected .METHOD' --request web=:65536/
refused 'at most 64 KiB' --request "web=/$(printf '%065536d' 0)"
# shellcheck disable=SC2016 # a reference
refused 'does not fit into its path' --request 'web=/${.env:KEY}'
refused 'expected MEASURE<BOUND' --promise web.errors
refused 'unknown measure.*web.errors' --promise 'web.erors<1%'
sed -i 's/"80:8000"/8000, 8001/; s/body:/bdy:/' compose.yaml
refused 'compose.yaml.*bdy.*body.*publishes 2 ports'

# An application that never reconnects.
cd no-traffic
exits 1 "$SIMULATE" test --seeds 1
says out 'web-1 fails GET :8000/ with status 500'
exits 1 "$SIMULATE" replay faultline-test/web.service-returns-1.json --allow /bin/sh
