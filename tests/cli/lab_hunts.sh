#!/bin/sh
# Hunts: which events are right answers, and that a solved stage stays solved.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

expect 0 'Two leaders' start two-leaders
cd two-leaders
expect 1 'event 24 is the violation itself' answer 24 3
expect 1 'event 114 is the violation itself' answer 114 5 --stage 2
expect 1 'event 60 is the violation itself' answer 60 4 --stage 3
expect 0 ' 0 of 8 points' grade .
"$SIMULATE" export 2-run.json --to story >told
crash=$(awk '/kill anna/ { last = $1 } END { print last }' told)
[ "$crash" = 107 ] || fail "the story does not have the number of the crash: $(cat told)"
expect 1 'the decisive event is later' answer "$(awk '/kill cleo/ { print $1; exit }' told)" 5 --stage 2
expect 1 'The event is right' answer 107 1 --stage 2
expect 0 'without event 107, every claim holds' answer 107 5 --stage 2
expect 0 'solved' answer 18 3
expect 1 'the violation itself' answer 24 3 --stage 1
expect 0 ' 5 of 8 points' grade .
cd ..

expect 0 'Fresh reads' start fresh-reads
cd fresh-reads
expect 1 'event 237 is the violation itself' answer 237 4
expect 0 'without event 135, every claim holds' answer 135 4
cd ..

# Progress without receipts. The release that wrote it accepted the event of the violation.
mkdir released lenient forged changed
cp "$root/tests/labs/own/released/two-leaders.json" released/progress.json
echo '{"lab":"two-leaders","solved":["two-winners"],"hints":[],"found":["two-winners 24 3"]}' >lenient/progress.json
echo '{"lab":"two-leaders","solved":["two-winners","lost-value"],"hints":[],"found":["two-winners 5 3"]}' >forged/progress.json
sed 's/two-winners 18 3/two-winners 5 3/' two-leaders/progress.json >changed/progress.json
expect 0 ' 2 of 8 points' grade released --edition 1
expect 0 ' 0 of 8 points' grade forged --edition 1
expect 0 ' 3 of 8 points' grade changed --edition 1
cd lenient
expect 0 'One vote too many' hint
expect 0 ' 2 of 8 points' grade . --edition 1
expect 0 'solved' check 1
expect 0 ' 2 of 8 points' grade . --edition 1
contains both 'Note: stage 1: the event was accepted earlier'
expect 0 ' 0 of 8 points' grade .
expect 0 ' 0 of 8 points' grade . --edition 1 --strict
cd ..
expect 0 ' 5 of 8 points' grade two-leaders --strict

# Receipts for wrong answers, from a lab that has been changed to accept them.
mkdir forgery
cp -R "$root/labs/two-leaders" forgery
sed -i 's/"missing": [0-9]/"withheld": true/' forgery/two-leaders/lab.json
expect 0 'Two leaders' start two-leaders receipts
cd receipts
expect 0 recorded answer 18 1 --labs ../forgery
expect 0 recorded answer "$(awk '/kill cleo/ { print $1; exit }' ../two-leaders/told)" 5 --labs ../forgery
grep -q '"receipts":\["[0-9a-f]*","[0-9a-f]*"\]' progress.json || fail "there are no receipts: $(cat progress.json)"
expect 0 ' 0 of 8 points' grade .
cd ..

# No stock run counts as replaced, which would let any event pass.
for lab in two-leaders fresh-reads lost-write one-at-a-time; do
  mkdir "any-event-$lab"
  sed -e 's/"solved": *\[\]/"solved": ["two-winners", "one-vote-too-many", "lost-value", "old-value", "old-leader", "new-leader", "no-leader", "two-majorities"]/' \
    -e 's/ [0-9]* \([0-9]\)"/ 0 \1"/g' "$root/tests/labs/$lab/progress.json" >"any-event-$lab/progress.json"
  find "$root/tests/labs/$lab" -maxdepth 1 -name '[0-9]*.json' -exec sh -c 'cp "$1/${2##*/}" "$3"' sh "$root/labs/$lab" {} "any-event-$lab" \;
  expect 0 ' 0 of ' grade "any-event-$lab"
  no_match 'is missing' both || fail "$lab was not judged: $(cat both)"
done

# A bundle that holds its events does not tell its bug either.
mkdir -p own/new
cp "$root/labs/two-leaders/lesson.md" own/new
sed 's/"name": *"raft-votes-not-voters"/"name": "secret"/' "$root/scenarios/mutants/raft-votes-not-voters.json" >secret.json
"$SIMULATE" run secret.json --seed 1 --bundle own/new/bug.json >out || [ $? -eq 1 ]
echo '{"title": "New", "kind": "hunt", "stages": [{"name": "a", "run": "bug.json", "rules": ["A rule."], "missing": 1}]}' >own/new/lab.json
"$SIMULATE" export own/new/bug.json --stored --to jsonl >events 2>err
contains events votes-not-voters
expect 0 New start new --labs own
"$SIMULATE" export new/bug.json --to jsonl >events
"$SIMULATE" export new/bug.json --stored --to jsonl >>events 2>err || [ $? -eq 2 ]
no_match votes-not-voters events new/bug.json || fail "the hunt names its bug"

# The lab gets other runs, in which the stored numbers mean other events.
mkdir labs
cp -R "$root/labs/two-leaders" labs
cp labs/two-leaders/3-run.json labs/two-leaders/1-run.json
cp labs/two-leaders/3-run.json labs/two-leaders/2-run.json
expect 0 ' 5 of 8 points' grade two-leaders --labs labs --edition 1
expect 0 ' 2 of 8 points' grade released --labs labs --edition 1
cd two-leaders
expect 0 'One vote too many solved' check 2 --labs ../labs
