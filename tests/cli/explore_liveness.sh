#!/bin/sh
# explore --liveness: SPIN is the judge of its verdicts. Its lassos replay, and it refuses or doubts what it cannot decide.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs c++ cc spin
cd "$scratch"
models=$FAULTLINE_SOURCE_DIR/examples/liveness
c++ -std=c++23 -shared -fPIC -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" "$models/models.cpp" -o models.so

# explored CODE PROTOCOL NODES WRONG [OPTION...]
explored() {
  code=$1
  printf '{"name": "m", "systems": [{"protocol": "%s", "nodes": %s, "config": {"wrong_rule": %s}}], "duration": "10s"}' "$2" "$3" "$4" >m.json
  shift 4
  exits "$code" "$SIMULATE" explore m.json --load ./models.so "$@"
}

# errors_of_spin PROTOCOL WRONG
errors_of_spin() {
  spin "-DWRONG=$2" -a "$models/$1.pml" >spin.log
  cc -w -DNOREDUCE -DNFAIR=3 pan.c -o pan
  ./pan -a -f -w10 | sed -n 's/.*errors: //p'
}

while read -r protocol nodes options; do
  [ "$(errors_of_spin "$protocol" 0) $(errors_of_spin "$protocol" 1)" = '0 1' ] || fail "SPIN has other verdicts on $protocol"
  # shellcheck disable=SC2086 # several words
  set -- --liveness $options
  explored 0 "$protocol" "$nodes" false "$@"
  explored 1 "$protocol" "$nodes" true "$@"
  says out "violation of $protocol.done"
  exits 1 "$SIMULATE" replay counterexample.json --load ./models.so
  says out confirmed
  says out 'can repeat for ever\|no timer is set'
done <<END
retry 2 --losses 1
dinner 4
ring 3
rivals 2
polite 2
busy 2
forgetful 2 --crashes 1
END

# The story has each event of the loop, also a timer that changes nothing.
explored 1 retry 2 true --liveness --losses 1
says out 'are the loop --- [0-9. s]*n1 timer Tick [0-9. s]*n2 from n1: Request'
explored 1 dinner 4 true --liveness
says out 'no message is on its way and no timer is set'

# A state at which a bound cuts the search is no counterexample, and no proof either.
explored 3 retry 2 false --liveness --timers 1 --losses 1
says out 'a bound has cut the search'
explored 3 polite 2 true --liveness --depth 3

explored 0 retry 2 false --liveness
says out 'a higher --copies has them'

explored 2 ring 3 false
says err 'ring.done needs --liveness'
for reduction in --skip-idle --symmetry --duplicates=any; do
  explored 2 ring 3 false --liveness "$reduction"
  says err 'liveness'
done
