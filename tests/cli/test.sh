#!/bin/sh
# simulate test: a compose file as real servers.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules http.server
needs_namespaces

refused() { # PATTERN FILE [OPTION...]
  pattern=$1
  printf '%s\n' "$2" >compose.yaml
  shift 2
  exits 2 "$SIMULATE" test "$@"
  says err "$pattern"
}
refused 'services.web: only the image knows its program.* --run web=LINE' 'services: {web: {image: example/web}}'
refused 'only the image knows' 'services: {db: {image: bitnami/redis}}'
refused 'no program no-such-server' 'services: {web: {image: x, command: no-such-server --port 1}}'
refused 'a quote is not closed' "services: {web: {image: x, command: sleep 'x}}"
refused 'no service "wbe".*web' 'services: {web: {image: x, command: sleep 9}}' --without wbe
refused 'no compose file' 'kind: Deployment'
[ ! -e faultline-test ] || fail "a refused file has left a folder"

mkdir site
echo hello >site/index.html
echo 'GREETING=hello' >.env
cat >compose.yaml <<'END'
services:
  web:
    image: python:3
    command: python3 -m http.server 8000
    working_dir: /usr/src/site
    volumes: ["./site:/usr/src/site"]
    container_name: front
    ports: ["80:8000"]
    cap_add: [NET_ADMIN]
    depends_on: {prepare: {condition: service_completed_successfully}}
  prepare:
    image: busybox
    command: [sh, -c, 'test "$$A $$B" = "hello two words"']
    environment: {A: "${GREETING}", B: two words}
  check:
    image: python:3
    command: [python3, -c, "import urllib.request as u, os; assert u.urlopen('http://front:8000').read().strip() == os.environb[b'GREETING']"]
    environment: [GREETING]
    profiles: [test]
END
exits 0 "$SIMULATE" test --seeds 1..2 --exit-code-from check
says out 'web-1 has capabilities beyond'
says out 'every claim holds'

echo other >site/index.html
rm -r faultline-test
exits 1 "$SIMULATE" test --seeds 1..2 --exit-code-from check --no-traffic
says err 'fails without any fault'
says out 'check.test-passes .*AssertionError'
exits 1 "$SIMULATE" replay faultline-test/check.test-passes-without-faults-1.json --allow /bin/sh
says out confirmed

# The scenario has today's date, and replaces that of another day.
grep -q "\"date\": \"$(date -u +%Y)-" faultline-test/scenario.json || fail "the scenario has no date"
exits 0 "$SIMULATE" test --dry-run --exit-code-from check --no-traffic --date 2031-02-03
grep -q '"date": "2031-02-03"' faultline-test/scenario.json || fail "--date is not in the scenario"
exits 2 "$SIMULATE" test --dry-run --date tomorrow --out wrong
says err 'is a day or a time'

# An edited scenario stays.
echo ' ' >>faultline-test/scenario.json
cp faultline-test/scenario.json edited
exits 0 "$SIMULATE" test --dry-run
says out 'scenario-2.json'
same_bytes edited faultline-test/scenario.json

# Compose does not wait for a service that has only started.
cat >compose.yaml <<'END'
services:
  db: {image: x, command: sh -c 'sleep 2; exec python3 -m http.server 8000', healthcheck: {test: "python3 -S -c 'import socket; socket.create_connection((\"db\", 8000))'", interval: 1s, retries: 9}}
  app: {image: x, command: [python3, -S, -c, "import socket; socket.create_connection(('db', 8000))"], depends_on: [db]}
END
exits 1 "$SIMULATE" test --seeds 1
says out 'app.keeps-running .*ConnectionRefusedError'
sed -i 's/depends_on: .db./depends_on: {db: {condition: service_healthy}}/' compose.yaml
exits 0 "$SIMULATE" test --seeds 1 --set nemesis=none
says out 'not checked:.*the data'
says out 'assumed:.* app is a job'

# Nobody can reach a service on loopback. A port that it does not use at all is a remark.
echo "services: {web: {image: x, command: python3 -m http.server --bind 127.0.0.1 8000, ports: ['80:8000']}}" >compose.yaml
exits 1 "$SIMULATE" test --seeds 1
says out 'does not listen on port 8000 for other nodes'
sed -i 's/--bind 127.0.0.1 8000/9000/' compose.yaml
exits 0 "$SIMULATE" test --seeds 1
says out 'web does not use the ports'
exits 1 "$SIMULATE" test --seeds 1 --request web=/
says out 'does not listen on port 8000 for other nodes'

# A slow start is allowed by its start period, and a secret outlasts power losses.
echo word >password
cat >compose.yaml <<'END'
services:
  slow:
    image: x
    command: sh -c 'grep word /run/secrets/password && grep inline /etc/note && sleep 30 && touch /run/up && exec sleep 1e6'
    healthcheck: {test: test -e /run/up, start_period: 30s}
    secrets: [password]
    configs: [{source: note, target: /etc/note}]
configs: {note: {content: inline}}
secrets: {password: {file: ./password}}
END
exits 0 "$SIMULATE" test --seeds 1..3

# What a local program cannot do is refused or undecided.
cases=$FAULTLINE_SOURCE_DIR/tests/servers/compose
exits 2 "$SIMULATE" test "$cases/dockerfile-cmd/compose.yaml"
says err 'FAULTLINE_ENGINE is none.*--pull'
for name in dockerfile-entrypoint chown; do
  exits 3 "$SIMULATE" test "$cases/$name/compose.yaml"
  says out 'assumed:.* replaces the image of web, and its ENTRYPOINT is skipped'
  says err 'web-1 exited with code .* web ran as a local program'
done
exits 0 "$SIMULATE" test "$cases/dotted.yaml" --seeds 1

# A stop signals the main process alone.
cp "$cases/term-child.py" .
echo 'services: {s: {image: x, command: python3 /t.py, volumes: ["./term-child.py:/t.py"]}}' >compose.yaml
set -- --seeds 1 --set nemesis=none --set 'faults=[{"at": "1s", "for": "2s", "stop": "s"}]'
exits 0 "$SIMULATE" test "$@"
exits 0 "$SIMULATE" test "$@" --run 's=python3 /t.py'
exits 1 "$SIMULATE" test "$@" --set 'systems.s.config.stop_signal=""'

# --profile wins over COMPOSE_PROFILES, and a test brings the services that it needs.
cat >compose.yaml <<'END'
x-any: &any {image: x, command: sleep 99}
services:
  main: {<<: *any}
  a: {<<: *any, profiles: [first]}
  b: {<<: *any, profiles: [second]}
  t: {<<: *any, profiles: [second], depends_on: [b]}
END
planned() { # SERVICES [OPTION...]
  services=$1
  shift
  exits 0 "$SIMULATE" test --dry-run "$@"
  [ "$(sed -n 's/ *sleep 99//p' out | xargs)" = "$services" ] || fail "$*: expected $services in: $(cat out)"
}
planned 'main b t' --exit-code-from t
echo COMPOSE_PROFILES=first >.env
planned 'main a'
planned 'main b t' --profile second
planned 'main a b t' --profile '*'
(export COMPOSE_PROFILES=second,other && planned 'main b t' --shell-env)
exits 2 "$SIMULATE" test --profile frist
says err 'no service has the profile "frist".*first'

exits 0 "$SIMULATE" test "$cases/shared-volume/compose.yaml" --seeds 1 --no-traffic
