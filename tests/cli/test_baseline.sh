#!/bin/sh
# simulate test with a baseline: a known failure of the run without faults does not end the command.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces

# service LINE: a service that runs this shell command. The baseline lies in its bind mount.
service() {
  printf '%s\n' "$1" >serve.sh
  echo 'services: {app: {image: x, command: sh /app/serve.sh, volumes: [".:/app"]}}' >compose.yaml
}
tested() {
  code=$1
  shift
  exits "$code" "$SIMULATE" test --run 'app=sh /app/serve.sh' --seeds 1..2 "$@"
}

service 'sleep 2; echo "fatal: the id is empty"; exit 1'
tested 1
says err 'fails without any fault'
tested 3 --write-baseline known.json
says out 'known 2 of 2 seeds.* verdict undecided'
tested 3 --baseline known.json --write-baseline known.json --junit report.xml
says out 'the rest of the run without the nemesis: it has ended at a known failure .*the id is empty'
no_match '<failure' report.xml || fail "a known failure is red"

# Another bug is new.
service 'sleep 2; echo "fatal: too many starts"; exit 1'
tested 1 --baseline known.json
says out 'too many starts'

# Only the run without faults fails: in the others, the service is restarted in time.
service '[ -e started ] || { touch started; sync; sleep 20; echo "fatal: it is too late"; exit 1; }; exec sleep 999'
restart='nemesis={"every": "2s", "mix": [{"kill": "app-1", "for": "100ms"}]}'
tested 1 --set "$restart"
tested 0 --set "$restart" --baseline known.json --write-baseline known.json
says out 'unseen 1 known cause no longer occurs.*the id is empty.* verdict every claim holds in 2 seeds'
grep -q 'too late' known.json || fail "the failure without faults is not listed: $(cat known.json)"
tested 0 --set "$restart" --baseline known.json --json
says out '"unseen":\[\],"complete":true,"without_faults":{"claim"'

tested 2 --baseline nowhere.json --out unused
[ ! -e unused ] || fail "the services have started in spite of a missing baseline"
tested 2 --write-baseline known.json --dry-run
