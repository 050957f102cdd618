#!/bin/sh
# Compose files: the start order, the merging of files, variables, mistakes with their lines, and secrets that stay out of it all.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

cat >compose.yaml <<'END'
include: [cache/compose.yaml]
services:
  db:
    image: postgres:${PG:-15}
    environment: {POSTGRES_PASSWORD: hunter2, OTHER: 'pa$hunter3', THIRD: '${TOKEN}'}
    command: --password hunter4
    healthcheck: {test: [CMD, check, hunter5], interval: 1m30s, start_period: 20s, start_interval: 2s}
    x-faultline: {stand_in: {startup: 5s}}
  migrate:
    build: {context: ., args: [KEY=hunter6]}
    restart: no
    depends_on: {db: {condition: service_healthy}}
  web:
    extends: {file: base.yaml, service: app}
    depends_on: {migrate: {condition: service_completed_successfully}, debug: {condition: service_started, required: false}}
    links: ["cache:redis"]
    deploy: {replicas: "${WEB}", resources: {limits: {cpus: "0.5", memory: 1.5G}}}
  debug: {image: busybox, profiles: [tools]}
END
cat >base.yaml <<'END'
services:
  app: {image: web, restart: "on-failure:2", x-faultline: {stand_in: {lifetime: 3s, exit_code: 7}}}
END
mkdir cache
echo 'services: {cache: {image: redis}}' >cache/compose.yaml
printf 'TOKEN="hunter7\nhunter8"\nexport WEB=2 # two\nPG=\n' >.env

exits 1 "$SIMULATE" run compose.yaml --bundle bundle.json --trace trace.jsonl
says out 'web-0 has exited with 7, and stays down'
says out '5 services, 3 depends_on, 1 health check, 6 containers'
says out 'db-0 up (healthy) [0-9.]*s [0-9.]*s 0 .*migrate-0 exited (0) .* web-0 exited (7) at [0-9.]*s [0-9.]*s - 2 web-1'
says out 'not simulated: build (migrate), command (db), environment (db), healthcheck.test (db), links (web)'
says out 'debug runs only under a profile'
no_match debug-0 out || fail "a service runs without its profile"
for setting in '"image":"postgres:15"' '"interval":"90s"' '"cpus":0.5,"memory":1610612736'; do
  tr -d ' \n' <bundle.json | grep -q "$setting" || fail "the scenario lacks $setting"
done
no_match -l hunter out err bundle.json trace.jsonl || fail "a secret is in these files"
exits 0 "$SIMULATE" import compose.yaml --out imported.json
no_match -l hunter out err imported.json || fail "a secret is in the imported scenario"
exits 1 "$SIMULATE" run imported.json
says out 'web-1 exited (7)'
exits 1 "$SIMULATE" run compose.yaml --set 'systems.0.config.profiles=["tools"]'
says out 'debug-0 up'

cat >compose.override.yaml <<'END'
services:
  db: {healthcheck: {start_period: 1s, interval: 1s}}
  web: {restart: !reset null, depends_on: !override [cache]}
END
exits 1 "$SIMULATE" run compose.yaml compose.override.yaml
says out 'migrate-0 has not started: dependency failed to start: db is not healthy'
says out 'web-0 exited (7) at [0-9.]*s [0-9.]*s - 0'

echo 'services: {store: {image: etcd, scale: 3, x-faultline: {protocol: raft}}}' >raft.yaml
echo '{"manifests": ["raft.yaml"], "clients": [{"target": "store", "think": "100ms"}], "duration": "12s"}' >raft.json
exits 0 "$SIMULATE" run raft.json
says out 'raft [0-9]* hold'
says out 'store-2 up'

cases=$FAULTLINE_SOURCE_DIR/tests/manifests/cases
exits 1 "$SIMULATE" run "$cases/dies/compose.yaml"
says out 'services-stay-up .*web-0 has exited with 1 since db was not ready, and stays down'
exits 1 "$SIMULATE" run "$cases/completed-restarts/compose.yaml"
says out 'web-0 has not started: it waits for migrate to complete'
exits 0 "$SIMULATE" run "$cases/env-profiles/compose.yaml"
says out 'db-0 up .* web-0 up'
exits 0 "$SIMULATE" run "$cases/pre-start/compose.yaml"
says out 'not simulated: pre_start (web)'
exits 2 "$SIMULATE" run "$cases/undefined/compose.yaml"
says err 'line 3: services.web.networks.0.: it is not declared .* services.web.volumes.0.: it is not declared'

# ends CODE FIELDS PATTERN: the verdict on a service, in a run whose length is the default.
ends() {
  echo "services: {db: {image: db, x-faultline: {stand_in: {startup: 110s}}}, a: {image: a, $2}}" >one.yaml
  exits "$1" "$SIMULATE" run one.yaml
  says out "$3"
}
ends 1 'restart: always, x-faultline: {stand_in: {lifetime: 1s, exit_code: 3}}' 'a-0 is in a crash loop'
ends 1 'restart: always, x-faultline: {stand_in: {lifetime: 100s, exit_code: 3}}' 'a-0 is in a crash loop'
ends 1 'restart: always, x-faultline: {stand_in: {lifetime: 1s}}' 'a-0 is in a crash loop'
ends 0 'restart: always, x-faultline: {stand_in: {lifetime: 20s}}' 'every claim holds'
ends 0 'restart: always, x-faultline: {stand_in: {needs: [db]}}' 'a-0 up'
ends 1 'restart: always, mem_limit: 300m, x-faultline: {stand_in: {leak: 1000000}}' 'a-0 had a process killed for its memory'
ends 1 'healthcheck: {test: x}, x-faultline: {stand_in: {hangs_after: 200s}}' 'a-0 is unhealthy'
ends 0 'x-faultline: {stand_in: {lifetime: 1s}}' 'a-0 exited (0)'
ends 1 'ports: ["80"], x-faultline: {stand_in: {lifetime: 1s}}' 'a-0 has exited with 0'
ends 0 'profiles: [off], networks: [none]' 'a is left out, since it cannot run under its profile'

# refused SERVICE PATTERN
refused() {
  printf 'services:\n  a:\n    image: a\n    %s\n' "$1" >bad.yaml
  exits 2 "$SIMULATE" run bad.yaml
  says err "bad.yaml: line 4: services.a.$2"
  no_match hunter err || fail "an error repeats a value"
}
refused 'depend_on: [b]' 'depend_on: unknown field, did you mean "depends_on"'
refused 'depends_on: [b]' 'depends_on.*no such service'
refused 'depends_on: [a]' 'depends_on.*cycle'
refused 'extends: a' 'extends: .*circle'
refused 'restart: hunter2' 'restart: unknown value'
refused 'secrets: [hunter2]' 'secrets.0.: it is not declared'
refused 'environment: {A: [hunter2]}' 'environment.A: expected a string'
refused 'mem_limit: hunter2' 'mem_limit: expected a size'
refused 'healthcheck: {interval: 30}' 'healthcheck.interval: expected a duration'
# shellcheck disable=SC2016
refused 'scale: ${N:?hunter2}' 'scale: it needs the variable N'
refused 'x-faultline: {protocol: raf}' 'x-faultline.protocol: .*"raft"'
refused 'x-faultline: {protocol: raft, mutant: none-such}' 'x-faultline.mutant: unknown mutant'
refused 'x-faultline: {stand_in: {statup: 1s}}' 'x-faultline: stand_in/statup: unknown setting'
echo 'web: {image: web}' >first-format.yaml
exits 2 "$SIMULATE" run first-format.yaml
says err 'found no service'
