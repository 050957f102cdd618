#!/bin/sh
# simulate test: values of .env and env_file reach the nodes, and no output.
# shellcheck disable=SC2016  # the variables are those of Compose
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces
needs_modules http.server
cp -R "$FAULTLINE_SOURCE_DIR/tests/variables/." .
bundle() { grep -l '"kind":"bundle"' faultline-test/*.json | head -n 1; }
hidden() { no_match -r SWORD "$scratch/out" "$scratch/err" "$@" || fail "a password is shown"; }

cd "$scratch/env-hides"
exits 1 "$SIMULATE" test --seeds 1..6 --jobs 1
exits 0 env CLEANUP=yes "$SIMULATE" test --seeds 1..6 --jobs 1 --shell-env --out by-shell
exits 0 env CLEANUP=yes "$SIMULATE" test --dry-run
says err 'only --shell-env does: CLEANUP'
echo CLEANUP=yes >.env
exits 4 "$SIMULATE" replay "$(bundle)" --allow /bin/sh
says err 'a variable may have another value'
: >.env
exits 2 "$SIMULATE" replay "$(bundle)" --allow /bin/sh
says err 'no value for CLEANUP'
exits 2 "$SIMULATE" test --env-file none.env
says err 'no file none.env'

cd "$scratch/env-file"
exits 0 "$SIMULATE" test --dry-run
grep -q '"discovery.type=' faultline-test/scenario.json || fail "a name with a dot is lost"
exits 0 "$SIMULATE" replay faultline-test/scenario.json --allow /bin/sh --until 4s --exec 'echo "$URL,$TWO,$DBPW" | tr "a-z\n" A-Z+'
says out 'POSTGRES://SHOP:\*\*\*@DB,ONE+TWO,SESAME'
for line in 'two words=SWORD' 'A="SWORD' 'A=SWORD${' 'A=${NONE:?SWORD}' "A=$(printf '%0131073d' 0)"; do
  printf 'B="1\n2"\n%s\n' "$line" >app.env
  exits 2 "$SIMULATE" test --dry-run
  says err 'app.env: line 3: '
  hidden
done

cd "$scratch/passwords"
exits 1 "$SIMULATE" test --seeds 1..6 --jobs 1
hidden faultline-test
rm app.env
exits 2 "$SIMULATE" replay "$(bundle)" --allow /bin/sh
says err 'no value for API_KEY .*no file .*app.env'
exits 0 "$SIMULATE" export "$(bundle)" --to jsonl
hidden

# Programs that log and send their passwords, also where a line or a packet is cut. A mask hides no sanitizer's report.
mkdir "$scratch/talks"
cd "$scratch/talks"
cat >.env <<'END'
PW="SWORD'FISH-1"
ARGS=--user me --password=SWORDFISH-2
URL=redis://:SWORDFISH-3@db
CERT="SWORDFISH-4\nSWORDFISH-5"
LEVEL=WARNING
ONE=1
END
cat >talk.py <<'END'
import os, socket, sys, time
assert sys.argv[1:4] == ["--user", "me", "--password=SWORDFISH-2"] and os.environ["PW"] == "SWORD'FISH-1"
print("worker", os.environ["ONE"], sys.argv, os.environ["CERT"], "." * 282, os.environ["PW"])
for start in (b"AUTH ", b"." * 90):
    socket.socket(type=socket.SOCK_DGRAM).sendto(start + b"SWORDFISH-3", ("db", 9))
time.sleep(3)
print("WARNING: DATA RACE")
time.sleep(99)
END
cat >compose.yaml <<'END'
services:
  db: {image: example.com/db, command: sleep 99, healthcheck: {test: 'echo "checks ${PW}"', interval: 1s}}
  web: {image: example.com/web, command: python3 -S /app/talk.py $ARGS, env_file: .env, volumes: [".:/app"]}
END
exits 1 "$SIMULATE" test --junit faultline-test/junit.xml
says out "sanitizer's report.* worker 1 .*{CERT}"
hidden faultline-test
exits 1 "$SIMULATE" run faultline-test/scenario.json --allow /bin/sh --verbose --trace ../trace.jsonl --bundle ../bug.json
hidden ../trace.jsonl ../bug.json
for text in 'AUTH ${URL}' 'checks ${PW}'; do grep -qF "$text" ../trace.jsonl || fail "the trace lacks $text"; done
[ "$(jq -r '.inputs.digests[".env"]' ../bug.json)" = secret ] || fail "the bundle has a digest of .env"
for form in jsonl story csv; do
  exits 0 "$SIMULATE" export ../bug.json --to "$form" --allow /bin/sh
  hidden
done
exits 0 "$SIMULATE" replay ../bug.json --allow /bin/sh --until 500ms --show db-1 --show web-1 --exec env --files ../at
says out 'PW=${PW}'
hidden ../at/web-1/log

# A request is sent with its tokens, and stored without them.
mkdir "$scratch/asks"
cd "$scratch/asks"
printf 'PAGE=SWORDFISH-6\nPORT=8000\n' >.env
cat >compose.yaml <<'END'
services:
  web:
    image: example.com/web
    command: sh -c 'touch $PAGE; exec python3 -S -m http.server $PORT'
    ports: ["${PORT}"]
    x-faultline: {requests: [":${PORT}/${PAGE} 200", {path: "/${PAGE}", headers: {Authorization: "Bearer ${PAGE}"}}]}
END
exits 0 "$SIMULATE" test --seeds 1 --jobs 1
hidden faultline-test
