#!/bin/sh
# Scripts that were written for the `test` of 0.3.0, and the defaults of both releases.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs jq curl
needs_modules socket
needs_namespaces
released=$FAULTLINE_SOURCE_DIR/tests/released
cp -R "$released/scripts/." .
last() { cat "$scratch/out"; }

# A copy of the written scenario finds its files, and so does a pipe, and the scenario of a project that has moved.
cd "$scratch/copied"
exits 0 "$SIMULATE" test --dry-run
jq '.duration = "60s"' faultline-test/scenario.json >mine.json
exits 0 "$SIMULATE" sweep mine.json --allow /bin/sh --seeds 1..2
says err 'taken from .*/copied'
"$SIMULATE" run - --allow /bin/sh <mine.json >/dev/null 2>&1 || fail "a scenario from a pipe does not find its files"
touch ../clerk.sh
exits 0 "$SIMULATE" run mine.json --allow /bin/sh
says err 'as its paths say, although .*/copied has such files too'
rm ../clerk.sh
mv "$scratch/copied" "$scratch/moved"
cd "$scratch"
exits 0 "$SIMULATE" run moved/faultline-test/scenario.json --allow /bin/sh
[ ! -s err ] || fail "the scenario has not moved, but: $(cat err)"
exits 0 "$SIMULATE" run moved/mine.json --allow /bin/sh
rm moved/clerk.sh
exits 2 "$SIMULATE" run moved/mine.json --allow /bin/sh
says err 'clerk.sh: there is no such file'

# A test that counts visits is not disturbed by probes. Requests that the user has named stay, and so does a wrong test's failure.
cd "$scratch/visits"
exits 0 "$SIMULATE" test --exit-code-from check --seeds 1..2
says err 'passes without them, so they are left out'
says out 'requests to web:8000: the test passes only without them'
exits 1 "$SIMULATE" test --exit-code-from check --seeds 1 --request web=/
sed -i 's/visit 1/visit 0/' compose.yaml
exits 1 "$SIMULATE" test --exit-code-from check --seeds 1
says err 'it fails without any fault'

# The first start of this stand-in has a real bug. Both ways to spare it work.
cd "$scratch/first-start"
exits 1 "$SIMULATE" test --seeds 1..8
exits 0 "$SIMULATE" test --seeds 1..8 --set nemesis.at=10s
exits 0 "$SIMULATE" test --seeds 1..8 --defaults 0.3
exits 1 "$SIMULATE" test --seeds 1..8 --set nemesis.at=0s
exits 2 "$SIMULATE" test --defaults 0.3 --crash-first-start
says err 'begin after the first start'

# writes_as SCENARIO OPTION...: `test` writes the faults and times of a scenario that a release wrote.
writes_as() {
  released_plan=$(jq -S '{nemesis, duration, quiet, within, clients, stored_packets}' "$1")
  shift
  exits 0 "$SIMULATE" test --dry-run --json "$@"
  written=$(last | jq -r .scenario)
  same_text "$(jq -S '{nemesis, duration, quiet, within, clients, stored_packets}' "$written")" "$released_plan" || fail "test $* writes: $(cat "$written")"
}
writes_as as-0.3.0.json --defaults 0.3.0
writes_as "$released/40c3eba1/inputs/real-scenario.json" "$released/40c3eba1/inputs/real-compose.yaml" --defaults 0.3
export XDG_CACHE_HOME="$scratch/cache"
inputs=$released/6dc60fee/inputs
writes_as "$inputs/image-scenario.json" "$inputs/porter.yaml" --image "porter=$inputs/porter.tar.gz" --defaults 0.4

# The other defaults of 0.3.0: no engine, no probe, no date, no assertions, no second attempt of a job, and no reused disk.
cd "$scratch/visits"
exits 0 env FAULTLINE_ENGINE=nonsense "$SIMULATE" test --exit-code-from check --defaults 0.3 --dry-run
exits 2 env FAULTLINE_ENGINE=nonsense "$SIMULATE" test --exit-code-from check --dry-run
cat >compose.yaml <<'END'
services:
  web: {image: example.com/web, command: python3 -S /srv/web.py, volumes: ["./web.py:/srv/web.py"], ports: ["8000:8000"],
        depends_on: {migrate: {condition: service_completed_successfully}}}
  migrate: {image: example.com/migrate, command: "true"}
END
exits 0 "$SIMULATE" test --defaults 0.3 --seeds 1 --out former
says out 'probes no port'
json_holds former/scenario.json '.clients == null and any(.nemesis.mix[]; .partition) and all(.systems[].config; .assertions == false and .date // .retry == null)' || fail "these are not the defaults of 0.3.0: $(cat former/scenario.json)"
if available pg_ctlcluster; then
  echo 'services: {db: {image: postgres, environment: {POSTGRES_PASSWORD: x}}}' >compose.yaml
  exits 0 "$SIMULATE" test --dry-run --out reusing
  exits 0 "$SIMULATE" test --dry-run --out fresh --defaults 0.3
  grep -q '"reuse"' reusing/scenario.json && no_match '"reuse"' fresh/scenario.json || fail "only 0.4 reuses a disk"
fi
exits 2 "$SIMULATE" test --defaults 0.2
says err '0.3.*0.4'
finish
