#!/bin/sh
# Actors from outside: Savina's results at its sizes, supervision, the split brain and its cure, and wrong settings.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

exits 0 "$SIMULATE" list
says out 'actors Actors with mailboxes'
exits 0 "$SIMULATE" describe actors --verbose
for claim in pair-order one-live-entity messages-accounted; do says out "$claim"; done

savina() {
  exits 0 "$SIMULATE" run actors/savina --verbose --set "systems.0.config.program=$1"
  says out "actors.result $2 "
  # Small, a message an event, and in other orders.
  exits 0 "$SIMULATE" sweep actors/savina --seeds 1..5 --set "systems.0.config={\"program\": \"$1\", \"size\": $3}"
}
savina ping-pong 40,000 1
savina thread-ring 4,950,000 250
savina counting 1,000,000 100
savina sieve 9,592 10
savina n-queens 14,200 6
savina chameneos 400,000 101
savina philosophers 200,000 5
savina banking 1,000,000,000 300
savina fibonacci 75,025 10
exits 0 "$SIMULATE" run actors/savina --verbose --set systems.0.config.program=fibonacci
says out 'actors.actors 150050 spawned, 1 alive'

exits 0 "$SIMULATE" sweep actors/supervision --seeds 1..3
exits 0 "$SIMULATE" run actors/supervision --set systems.0.config.strategy=one-for-all
exits 1 "$SIMULATE" run actors/supervision --set systems.0.config.strategy=one-for-one
says out 'violation of actors.program-is-right'
exits 1 "$SIMULATE" run actors/supervision --set systems.0.config.intensity=1
says out 'violation of actors.exact-result'
exits 0 "$SIMULATE" replay actors/supervision --until 1s --show actors
says out 'root .* supervisor .* store .* restarts 2 worker {"Worker"'

exits 0 "$SIMULATE" run actors/slow-consumer --verbose
says out 'dead (mailbox-full).* actors.deepest-mailbox 20 '
for seed in 1 2 3; do
  exits 1 "$SIMULATE" run actors/split-brain --seed "$seed"
  says out 'violation of actors.one-live-entity'
done
for name in split-brain-cured hand-off nemesis; do exits 0 "$SIMULATE" sweep "actors/$name" --seeds 1..5; done
exits 0 "$SIMULATE" run actors/split-brain-cured --set systems.0.config.downing=none
exits 0 "$SIMULATE" replay actors/split-brain-cured --until 5s --show shards
says out 'n1 coordinator [0-9 ]*n2 member [0-9 ]*n3 outside'

wrong() {
  exits 2 "$SIMULATE" run actors/savina --set "systems.0.config=$1"
  says err "$2"
}
wrong '{"program": "pingpong"}' 'did you mean "ping-pong"'
wrong '{"program": "n-queens", "size": 20}' 'at most 13'
wrong '{"program": "sieve", "actors": 3}' 'does not use "actors"'
wrong '{"program": "accounts"}' 'needs "journal"'
wrong '{"period": "1500ms"}' 'whole number of seconds'
wrong '{"journal": "db"}' 'db'

# The actors of the page, as a user's module.
needs c++
# shellcheck disable=SC2016 # backticks of Markdown
sed -n '/^```cpp/,/^```$/p' "$FAULTLINE_SOURCE_DIR/docs/systems/actors.md" | grep -v '^```' >divide.cpp
c++ -std=c++23 -shared -fPIC -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" divide.cpp -o divide.so
echo '{"name": "divide", "systems": [{"protocol": "divide", "nodes": 1}], "duration": "10s"}' >divide.json
exits 0 "$SIMULATE" run divide.json --load ./divide.so --verbose
says out 'divide.result 42 .* 1 restarts'

# A node that has lost its lease in a pause wakes to the news of a connection.
exits 0 "$SIMULATE" run actors/nemesis --seed 501373 --set duration=4s --set quiet=0s --set 'requires=[]'
