#!/bin/sh
# The round of simulate test: what it accuses, what it spares, and what it writes.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox
needs_namespaces
image "$scratch/i.tar" '{"Cmd": ["httpd", "-f", "-p", "80", "-h", "/www"]}' --busybox --text /www/index.html=ok

row() { grep -q -E "^$1" faultline-test/round.txt || fail "no row \"$1\" in: $(cat faultline-test/round.txt)"; }

# with_worker SCRIPT: in it, `consume` reads from the broker until the connection ends.
with_worker() {
  cat >compose.yaml <<END
services:
  broker: {image: x, init: true, command: [nc, -ll, -p, "5000", -e, sh, -c, "while echo job; do sleep 2; done"]}
  worker:
    image: x
    init: true
    command: [sh, -c, "consume() { nc broker 5000 -e sh -c 'while read job; do :; done'; }; sleep 1; $1"]
END
}

# ---- a worker that stays up, and never connects again
with_worker 'consume; while :; do sleep 1000; done'
tested_with_image 1 --junit junit.xml
row 'kill broker +VIOLATED +never back: worker-1 no longer talks'
row 'pause broker +ok +worker: silent towards broker for 1[0-9]\.[0-9]s'
row 'kill worker +ok +nobody'
says out 'worker-1 no longer talks to broker:5000'
says out 'verdict violation after 3 of the 10 faults'
says junit.xml '<testsuite name="round" tests="10" failures="3"'
bundle=faultline-test/round-move-broker-1.json
exits 1 "$SIMULATE" replay "$bundle" --allow /bin/sh
says out 'replay confirmed'
python3 -c 'import json, sys
[fault] = json.load(open(sys.argv[1]))["scenario"]["faults"]
assert fault["stop"] == "broker" and fault["new_address"], fault' "$bundle"

tested_with_image 1 --json --seeds 1
python3 -c 'import json
report = json.load(open("out"))
bad = [row["fault"] for row in report["round"] if row["result"] == "violated"]
assert (report["verdict"], report["seeds"], bad) == ("violation", 1, ["kill", "stop", "move"]), report'

tested_with_image 0 --no-nemesis --seeds 1
[ ! -e faultline-test/round.txt ] || fail "--no-nemesis has a round"

# ---- a back-off is slow, and only --patience makes it stuck
with_worker 'while :; do consume; sleep 100; done'
tested_with_image 0 --seeds 1
row 'kill broker +ok +worker: silent towards broker for 10[0-9]\.[0-9]s'
tested_with_image 1 --patience 30s
tested_with_image 2 --patience soon
says err 'expected a duration'

# ---- a periodic job and a migration are right; an idle client is not judged
cat >compose.yaml <<'END'
services:
  db: {image: x, init: true}
  migrate: {image: x, command: [sh, -c, "sleep 20; wget -qO- db"]}
  report: {image: x, restart: always, command: [sh, -c, "sleep 1; wget -qO- db"]}
END
tested_with_image 0 --seeds 1
says out 'migrate is a job'
row 'kill db +not judged +report'
says out 'dependencies that no request has reached (--request): db'

# ---- requests come from links, from OpenAPI and from the health check
mkdir www
echo '<a href="/linked">a</a> <a href="/logout">b</a> <a href="/item/7">d</a> <a href="http://elsewhere.test/">c</a>' >www/index.html
echo '{"paths": {"/listed": {"get": {}}, "/item/{id}": {"get": {}}}}' >www/openapi.json
touch www/linked www/listed www/health www/logout
mkdir www/item
touch www/item/7
cat >compose.yaml <<'END'
services:
  web:
    image: x
    command: [sh, -c, "[ ! -e /ran ] || rm -f /www/listed; touch /ran; exec httpd -f -p 80 -h /www"]
    volumes: [./www:/www]
    healthcheck: {test: "wget -qO- http://localhost/health", interval: 3s}
END
tested_with_image 1 --patience 20s
[ "$(sed -n 's/^request *web=GET :80\([^ ]*\).*/\1/p' out | sort | xargs)" = '/ /health /linked /listed' ] || fail "$(cat out)"
says out 'fails GET :80/listed with status 404'
row 'pause web +ok'

# ---- a sidecar serves the published port; a service that shows no sign of work is not judged
cat >compose.yaml <<'END'
services:
  app: {image: x, init: true, command: sleep 99999, ports: ["80:80"]}
  front: {image: x, init: true, network_mode: "service:app"}
  idle: {image: x, init: true, command: sleep 99999}
END
tested_with_image 1 --request app=/ --patience 20s
row 'kill app +VIOLATED' # as under Docker, a sidecar does not get the new network of a container that has started again
row 'kill front +ok +app: a refused connection'
row 'kill idle +not judged +idle runs'

# ---- an outside name, and its mock
echo 'services:
  web: {image: x, restart: "no", command: [sh, -c, "sleep 1; wget -qO- http://keys.example.test/ && exec httpd -f -p 80"]}' >compose.yaml
tested_with_image 3 --no-nemesis --seeds 1
[ "$(head -c 17 out)" = keys.example.test ] || fail "the report should begin with the name: $(cat out)"
echo '  mock: {image: x, networks: {default: {aliases: [keys.example.test]}}}' >>compose.yaml
tested_with_image 0 --no-nemesis --seeds 1
finish
