#!/bin/sh
# `lab hand-out`: students can use its result, it holds no answer, and the teacher's Faultline grades their work.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"
command -v jq >/dev/null || { echo "SKIPPED: jq is missing" && exit 77; }
teacher=$SIMULATE

expect 2 'unknown lab "two-leader"' hand-out course two-leader
[ ! -e course ] || fail "a refused hand-out has left a folder"
expect 0 'without their answers' hand-out course
expect 2 'this is not an empty folder' hand-out course

# Each answer as a text: explanations, last hints, names of the hunts' bugs, and the long lines that only a solution has.
{
  jq -r '.stages[] | .explained // empty, (.hints // [] | .[1:] | last // empty)' \
    "$root"/labs/*/lab.json "$root"/labs/*/editions/*/lab.json | sed 's/["\\]/\\&/g'
  jq -r '.scenario.systems[].mutant // empty' "$root"/labs/*/*-run.json
  printf '%s\n' '"missing"' '"accepts"' '"explained"' 'The first two were in akka-raft'
} >answers
find "$root/labs" -type f ! -name lab.json -exec cat {} + >given
for solution in "$root"/tests/labs/*/*.hpp "$root"/tests/labs/*/*.c; do
  awk 'length > 70' "$solution" | while IFS= read -r line; do grep -qF -e "$line" given || printf '%s\n' "$line"; done
done >>answers
grep -rqFf answers "$root/labs" || fail "the search does not find the answers in the full labs"
# The modules have every mutant's name, and do not tell which one a hunt has.
no_match -rIoF -f answers course || fail "the hand-out has answers"
for place in share/faultline/docs share/faultline/examples share/faultline/labs/bridges include/faultline/protocols/consensus; do
  [ ! -e "course/$place" ] || fail "the hand-out has $place"
done

mv course moved
SIMULATE=$scratch/moved/bin/simulate
expect 0 'Two leaders' start two-leaders
cd two-leaders
"$SIMULATE" replay 1-run.json >out || [ $? -eq 1 ]
contains out 'violation of raft.election-safety'
expect 0 'Anna is the second winner' hint
expect 1 'there is no answer yet' check
expect 1 'the violation itself' answer 24 3
expect 1 'the run has the events 1 to 24' answer 25 3
expect 0 'your teacher judges yours' answer 18 1
sed 's/rule 1/rule 3/' out >wrong
expect 0 'recorded' answer 18 3 --stage 1
same_bytes out wrong || fail "the hand-out tells a right answer from a wrong one"
expect 0 'One vote too many recorded' answer 107 1
expect 0 'your teacher judges it' check 2
expect 0 'no more hints' hint 1
expect 2 'is a hand-out, without the answers' grade .
cd ..

expect 0 'What can go wrong' start what-can-go-wrong
cp "$root"/tests/labs/what-can-go-wrong/*.json what-can-go-wrong
sed -i 's/"1%"/"2%"/' what-can-go-wrong/1-loss.json
(cd what-can-go-wrong && expect 0 '(your teacher judges the value) recorded' check 1)

expect 0 'You change only bank.hpp' start ask-twice
cp "$root/tests/labs/ask-twice/bank.hpp" ask-twice
(cd ask-twice && expect 0 'solved: 50 runs' check 1)
expect 0 'You change only bank.py' start ask-twice in-python --language python

# A folder of an earlier edition goes on.
mkdir the-tail
cp "$root"/labs/the-tail/editions/1/[1-4]-*.json the-tail
echo '{"lab": "the-tail", "edition": 1}' >the-tail/progress.json
(cd the-tail && expect 0 'at most 70 ms' hint)

SIMULATE=$teacher
expect 0 ' 2 of 8 points' grade two-leaders
expect 0 'network.loss is 2%' grade what-can-go-wrong

# A later part of a project brings the earlier ones.
mkdir -p labs/first/shell labs/second labs/other
for lab in first second other; do echo "# $lab" >"labs/$lab/lesson.md" && echo '{}' >"labs/$lab/run.json"; done
printf '#!/bin/sh\n' >labs/first/shell/node
stages='"kind": "build", "stages": [{"name": "a", "hints": ["One.", "Two.", "Three."], "trials": [{"scenario": "run.json"}]}]'
echo "{\"number\": 1, \"languages\": [{\"name\": \"shell\", \"edit\": [\"node\"], \"program\": \"node\"}], $stages}" >labs/first/lab.json
echo "{\"number\": 2, \"continues\": \"first\", $stages}" >labs/second/lab.json
echo "{\"number\": 3, $stages}" >labs/other/lab.json
expect 0 'answers: first, second.' hand-out project second --hints 2 --labs labs
contains project/share/faultline/labs/second/lab.json '"hints":["One.","Two."]'
SIMULATE=$scratch/project/bin/simulate
expect 0 'You change only node' start second --language shell
[ -x second/node ] || fail "the later part has no skeleton"
