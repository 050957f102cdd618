#!/bin/sh
# simulate test with images from files: what the fields of a compose file mean for a container.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox
needs_namespaces

pack() { # CONFIG [OPTION...]
  image "$scratch/i.tar" "$@" --busybox
}

tested() { tested_with_image "$@" --no-traffic; }
calm() { tested "$@" --seeds 1 --set nemesis=none; }

setting() { # SERVICE NAME JSON
  python3 -c 'import json, sys
config = next(s["config"] for s in json.load(open("faultline-test/scenario.json"))["systems"] if s["name"] == sys.argv[1])
assert config.get(sys.argv[2]) == json.loads(sys.argv[3]), config' "$@" || fail "$1 should have $2: $3"
}

mkdir project
cd project

# ---- entrypoint and command; each service leaves its words in a shared volume
# shellcheck disable=SC2016
pack '{"Entrypoint": ["say", "entry"], "Cmd": ["say", "cmd"]}' --text '/bin/say:0:0:755=#!/bin/sh
echo "$*" >"/said/$HOSTNAME"'
cat >compose.yaml <<'END'
x-job: &job {image: x, volumes: ["said:/said"]}
services:
  plain: {<<: *job}
  words: {<<: *job, command: "a 'b  c'"}
  entry: {<<: *job, entrypoint: say own}
  none: {<<: *job, entrypoint: [], command: say alone}
  idle: {image: x, entrypoint: sleep 1000, stop_grace_period: 8s, stop_signal: SIGQUIT, init: true}
  check:
    image: x
    volumes_from: ["plain:ro"]
    working_dir: /said
    entrypoint: [sh, -exc, 'test "$$(sort * | tr "\n" /)" = "alone/entry a b  c/entry say cmd/own/"; ! touch new']
volumes: {said: }
END
calm 0 --exit-code-from check
says out 'plain say entry say cmd image [0-9a-f]\{12\}, from the file'
setting plain on_exit '"done"'
setting idle stop_signal '"SIGQUIT"'
setting idle init true
grep -q '"of": "idle"}, "for": "10s", "grace": "80%"' faultline-test/scenario.json || fail "no stop has the grace period"

# ---- mounts, secrets, users and names
pack '{"Cmd": ["httpd", "-f"], "ExposedPorts": {"80/tcp": {}}, "Volumes": {"/data": {}}}' --text /app/old=x --text /app/modules/m=x \
  --text /data/first=x
echo 'TOKEN=SWORDFISH' >.env
echo word >password
cat >check.sh <<'END'
set -ex
test "$(id -u):$(id -g)" = 7:8
test ! -e /app/old
test ! -e /app/faultline-test
test -e /app/modules/m
test -e /data/first
touch /app/new /scratch/new
if touch /tmp/new || touch /run/secrets/password || touch /again/check.sh; then exit 1; fi
test "$(cat /run/secrets/password)" = word
test "$(cut -c 6- /run/secrets/other)" = FISH
test "$(/bin/greet)" = "hello: $(cat /run/secrets/other)"
nc front 80 </dev/null
END
cat >compose.yaml <<'END'
services:
  web: {image: x}
  worker: {image: x, command: sleep 1000}
  check:
    image: x
    command: sh /app/check.sh
    user: "7:8"
    read_only: true
    tmpfs: /scratch
    links: ["web:front"]
    volumes: ["./missing:/app", ".:/app/", /app/modules, {type: bind, source: ., target: /again, read_only: true}]
    volumes_from: [web]
    secrets: [password, {source: token, target: other}]
    configs: [{source: greet, target: /bin/greet, mode: 0555}]
secrets: {password: {file: ./password}, token: {environment: TOKEN}}
configs: {greet: {content: "#!/bin/sh\necho hello: ${TOKEN}"}}
END
calm 0 --exit-code-from check
[ ! -e new ] || fail "a container has written into the project"
no_match -r SWORDFISH faultline-test || fail "a secret is stored"
setting web listens true
setting worker listens null

# ---- the image's health check. `last` starts after `app`, and so after `db` is healthy
pack '{"Cmd": ["sh", "-c", "sleep 9; exec httpd -f"],
       "Healthcheck": {"Test": ["CMD-SHELL", "nc localhost 80 </dev/null"], "StartPeriod": 12000000000}}'
cat >compose.yaml <<'END'
x-client: &client {image: x, command: "sh -c 'nc db 80 </dev/null && exec sleep 1000'", healthcheck: {disable: true}}
services:
  db: {image: x}
  app: {<<: *client, depends_on: {db: {condition: service_healthy}}}
  last: {<<: *client, depends_on: [app]}
END
calm 0
grep -q '"at": "20s"' faultline-test/scenario.json || fail "the faults do not wait for the checks of the image's start period"
pack '{"Cmd": ["sh", "-c", "sleep 9; exec httpd -f"]}'
calm 2
says err 'depends_on.db: .*neither it nor its image has a health check'
sed -i 's/service_healthy/service_started/; /^  last/d' compose.yaml
calm 1
says err 'app starts before db is ready'

# ---- a start that takes longer than a whole usual run
printf 'services:\n  slow: {image: x, command: "sh -c \\"sleep 61; exec httpd -f\\"", expose: [80]}\n' >compose.yaml
tested 0 --seeds 1..3
says out 'start within 65s'

# ---- an entry script that installs without a sync
cat >compose.yaml <<'END'
services:
  db: {image: x, command: [sh, -c, "if mkdir /db; then sync; seq 9000 >/db/f; fi; seq 9000 | cmp - /db/f && exec httpd -f"]}
END
tested 0 --seeds 1..8
says out 'not checked:.* first start'
tested 1 --seeds 1..8 --crash-first-start

# ---- jobs: a failure counts, unless `restart` or a fault explains it
cat >compose.yaml <<'END'
services:
  init: {image: x, command: [sh, -c, "test -e /tried || ! touch /tried"], restart: on-failure}
  app: {image: x, command: sleep 1000, depends_on: {init: {condition: service_completed_successfully}}}
END
calm 0
sed -i 's/, restart: on-failure//' compose.yaml
calm 1
says out 'init.test-passes'
setting init retry true

# ---- a service that may need what is not simulated is not blamed
printf 'services:\n  app: {image: x, command: "false", privileged: true}\n' >compose.yaml
calm 3
says err 'app may need what is not simulated: privileged'
sed -i 's/, privileged.*/}/' compose.yaml
calm 1

printf 'services:\n  app: {image: x, command: sleep 1000}\n  check: {image: y, command: "false"}\n' >compose.yaml
exits 3 "$SIMULATE" test --image app=../i.tar --exit-code-from check --no-nemesis --seeds 1
says err 'check ran as a local program.*--pull'

exits 2 "$SIMULATE" test --image app=missing.tar
says err 'missing.tar'
exits 2 "$SIMULATE" test --image ap=../i.tar
says err 'no service "ap".*app'
exits 2 "$SIMULATE" test --image app=../i.tar --run app=true
says err 'app has --run too'

# ---- a volume hides that part of a mounted checkout; without the nemesis, ports are probed and limits are explained
mkdir -p "$scratch/checkout/modules"
cd "$scratch/checkout"
echo own >modules/origin
pack '{}' --text /app/modules/origin=image
cat >compose.yaml <<'END'
services:
  web: {image: x, command: httpd -f, ports: ["80:80"]}
  check: {image: x, volumes: [".:/app:ro", /app/modules], command: sh -c "grep image /app/modules/origin && touch /app/modules/new"}
END
exits 0 "$SIMULATE" test --seeds 1 --no-nemesis --exit-code-from check --image "web=$scratch/i.tar" --image "check=$scratch/i.tar"
says out 'Faultline sent [0-9]'
grep -q '"web.service-returns": "370s"' faultline-test/scenario.json || fail "a test changes the time in which web must recover"
sed -i 's/check: {/&user: stranger, /' compose.yaml
tested 3 --no-nemesis --exit-code-from check
says out 'has no user stranger'
