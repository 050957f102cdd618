#!/bin/sh
# The program refuses one more than docs/reference/limits.md allows, and says when it cuts a run short.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

# limit WORDS: the first number in the last cell of the page's row with these words.
limit() {
  found=$(grep -F -m 1 -e "$1" "$FAULTLINE_SOURCE_DIR/docs/reference/limits.md" | awk -F '|' '{ print $4 }' | tr -d , | awk '{ print $1 + 0 }')
  [ "${found:-0}" -gt 0 ] || fail "limits.md has no row with \"$1\""
  echo "$found"
}
# option WORDS COMMAND...: the command ends with an option that has the limit of that row. Its message names the limit.
option() {
  most=$(limit "$1")
  shift
  exits 2 "$SIMULATE" "$@" $((most + 1))
  tr -d , <err | grep -q -w "$most" || fail "$*: the limit is not $most: $(cat err)"
}

cat >web.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: web, ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 1}}]
END
printf '#!/bin/sh\n' >node
chmod +x node

option '--node-count' maelstrom test --bin ./node --node-count
option '--concurrency' maelstrom test --bin ./node --concurrency
option '--key-count' maelstrom test --bin ./node --key-count
option 'drill --runs' drill web.yaml --runs
option 'mutants --ranges' mutants raft/partition --ranges
option 'mutants --limit' mutants raft/partition --limit
most=$(limit '| ranks')
exits 2 "$SIMULATE" mpirun -n $((most + 1)) ./node
says err "$most"
option '--jobs' sweep raft/partition --jobs
most=$(limit 'runs at a time')
for command in mpirun omp; do
  exits 2 "$SIMULATE" $command --seeds 1..2 --jobs $((most + 1)) ./node
  says err "$most"
done
option '--changes' explore explore/raft-election --changes
exits 2 "$SIMULATE" maelstrom test --bin ./node --seed 4611686018427387904
says err 4611686018427387903

most=$(limit 'replicas')
sed "s/replicas: 1/replicas: $((most + 1))/" web.yaml >many.yaml
exits 2 "$SIMULATE" validate many.yaml
says err "$most"
for field in nodes load; do
  most=$(limit "\`$field\`")
  exits 2 "$SIMULATE" import web.yaml --set "$field=$((most + 1))"
  says err "$most"
done

# entries COUNT BEFORE FORMAT
entries() { awk -v n="$1" -v before="$2" -v format="$3" 'BEGIN { print before; for (i = 0; i < n; ++i) printf format "\n", i }'; }
# The limit of CPU time ends a command that reads on.
at_once() { exits 2 sh -c 'ulimit -t 20 && exec "$@"' sh "$SIMULATE" validate "$1"; }
most=$(limit 'services, and containers')
entries "$most" services: '  s%d: {image: a}' >full.yaml
echo 'services: {s0: {image: b}}' >more.yaml
exits 0 "$SIMULATE" import full.yaml more.yaml
echo 'services: {another: {image: b}}' >more.yaml
exits 2 "$SIMULATE" import full.yaml more.yaml
says err "a project has at most $most services"
entries 200000 services: '  s%d: {image: a}' >large.yaml
at_once large.yaml
says err "line 1: services: a project has at most $most services"
most=$(limit 'entries of one mapping')
entries 1000 services: '  s%d: {extends: {file: large.yaml, service: s199999}}' >extends.yaml
at_once extends.yaml
says err "large.yaml: line 1: services: a mapping or a list has at most $most entries"
entries $((most + 1)) 'services:\n  web:\n    image: a\n    depends_on:' '      - s%d' >waits.yaml
at_once waits.yaml
says err "depends_on: a mapping or a list has at most $most entries"

# A service that cannot start within the default run is refused. One that only lives longer runs, and the report names the cut.
cat >slow.yaml <<'END'
services:
  first: {image: first, healthcheck: {test: "true", interval: 100h}}
  second: {image: second, depends_on: {first: {condition: service_healthy}}}
END
exits 2 "$SIMULATE" run slow.yaml
says err 'line 3: services.second: it may start only after more than 48h'
exits 0 "$SIMULATE" run slow.yaml --set duration=101h
cat >long.yaml <<'END'
services:
  first: {image: first, x-faultline: {stand_in: {lifetime: 100h}}}
  second: {image: second, depends_on: [first]}
END
exits 0 "$SIMULATE" run long.yaml
says out 'the run is cut at 48h'
sed 's/\[first\]/{first: {condition: service_completed_successfully}}/' long.yaml >job.yaml
exits 2 "$SIMULATE" run job.yaml

sed 's/initialDelaySeconds: 1/initialDelaySeconds: 10000/' web.yaml >late.yaml
exits 0 "$SIMULATE" import late.yaml
says out 'the run is cut short'
exits 0 "$SIMULATE" import web.yaml
no_match 'cut short' out || fail "a quick start is called cut short"

exits 0 "$SIMULATE" drill long.yaml --trial start --runs 1
says out 'the run is cut at 48h'
