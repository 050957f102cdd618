#!/bin/sh
# An object in sim::Replayed that does not repeat is named by each command. It neither passes nor violates a claim.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"
echo '{"name": "unruly", "systems": [{"protocol": "unruly", "nodes": 1, "config": {}}], "duration": "1s"}' >unruly.json
unruly() { "$SIMULATE" "$@" --set "systems.0.config.flaw=$flaw" --load "$FAULTLINE_BUILD_DIR/tests/unruly.so"; }

# The control: a step that repeats counts. The search reaches it, although the steps before it show no change.
flaw=none
exits 1 unruly run unruly.json
exits 0 unruly run unruly.json --verify
exits 1 unruly explore unruly.json
says out 'tick-is-not-reached'
exits 0 unruly explore unruly.json --timers 2

for row in 'state:shows another state' 'timer:has other messages, timers' 'disk:writes other data'; do
  flaw=${row%:*}
  message="n1 is not deterministic: with the same inputs, its step 4 (Tick) ${row#*:}"
  exits 3 unruly run unruly.json
  says out "$message"
  exits 4 unruly run unruly.json --verify
  says out "$message"
  exits 3 unruly sweep unruly.json --seeds 1..4 --jobs 2
  says out 'unruly.replayable: undecided in 4 seeds'
  exits 2 unruly explore unruly.json
  says err "$message"
done

exits 3 unruly run unruly.json --set systems.0.config.tick=20
says out 'in a copy of the run, n1 is not deterministic'

flaw=spawn
exits 3 unruly run unruly.json
says out 'n1 calls ctx.spawn(), which an object in sim::Replayed cannot do'
exits 3 unruly run unruly.json --verify
