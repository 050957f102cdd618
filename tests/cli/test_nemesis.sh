#!/bin/sh
# The options of simulate test for the classes of its faults, and their beginning.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox jq
needs_namespaces
image "$scratch/i.tar" '{"Cmd": ["httpd", "-f", "-p", "80", "-h", "/www"]}' --busybox --text /www/index.html=ok
echo 'services: {web: {image: x, init: true, restart: always, expose: [80], deploy: {replicas: 3}}}' >compose.yaml

tested() { # CODE [OPTION...]
  code=$1
  shift
  rm -rf faultline-test
  exits "$code" "$SIMULATE" test --image "web=$scratch/i.tar" --seeds 1 "$@"
}
# scenario_is FILTER: of the scenario that the command has written, as a run has it.
scenario_is() {
  "$SIMULATE" run faultline-test/scenario.json --allow /bin/sh --bundle bundle.json >run.log
  file_is bundle.json ".scenario | $1"
}

tested 0 --no-round
scenario_is 'any(.nemesis.mix[]; .then)'
tested 0 --no-round --without-faults power-loss,preemption
scenario_is 'any(.nemesis.mix[]; .then) and ([.nemesis.mix | .. | objects | .crash, .preempt] | any | not)'
says out 'faults that the nemesis is without: power-loss, preemption'
tested 0 --only-faults kill
scenario_is 'all(.nemesis.mix[]; .kill or .stop)'

digest() { # [OPTION...]
  tested 0 --no-round "$@"
  grep -o 'digest [0-9a-f]*' out
}
later=$(digest --faults-at 12s)
same_text "$later" "$(digest --set nemesis.at=12s)" || fail "--faults-at is not nemesis.at"
other_text "$later" "$(digest)" || fail "--faults-at has no effect"

tested 2 --only-faults kil
says err 'did you mean "kill"'
