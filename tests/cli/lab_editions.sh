#!/bin/sh
# `check` judges a folder by the edition of its lab with which it began, and `grade` by the teacher's.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

# lab STATUS SENTENCE FOLDER ARGUMENT...: a command in that folder.
lab() (
  status=$1 sentence=$2
  cd "$3"
  shift 3
  expect "$status" "$sentence" "$@" --labs "$scratch/labs"
)

# new_edition LAB: keeps the present edition as the first, as docs/labs/own-lab.md says.
new_edition() {
  cp -R "labs/$1" first
  mkdir "labs/$1/editions"
  mv first "labs/$1/editions/1"
  sed -i '1s/^{/{"edition": 2, /' "labs/$1/lab.json"
}

# unrecorded FROM TO SOLVED: a copy of a folder, with the progress.json of a release without editions.
unrecorded() {
  cp -R "$1" "$2"
  echo "{\"lab\": \"pick\", \"solved\": [$3]}" >"$2/progress.json"
}

# The first edition accepts the latencies 1ms and 2ms in its two stages. The second accepts 3ms and 2ms, and gives more points.
mkdir -p labs/pick
echo 'Pick a latency.' >labs/pick/lesson.md
for file in a b; do
  echo '{"name": "pick", "systems": [{"protocol": "raft", "nodes": 3}], "network": {"latency": "9ms"}, "duration": "2s"}' \
    >"labs/pick/$file.json"
done
cat >labs/pick/lab.json <<'END'
{"title": "Pick", "kind": "experiment", "edit": ["a.json", "b.json"], "may_change": ["network.latency"], "stages": [
  {"name": "a", "hints": ["Take 1ms."], "accepts": ["1ms"], "trials": [{"scenario": "a.json", "seeds": 1}]},
  {"name": "b", "points": 1, "accepts": ["2ms"], "trials": [{"scenario": "b.json", "seeds": 1}]}]}
END
lab 0 Pick . start pick anna
contains anna/progress.json '"edition":1'
cp -R anna untouched
sed -i 's/9ms/1ms/' anna/a.json
sed -i 's/9ms/2ms/' anna/b.json
lab 0 '2 of 2 points' . grade anna
no_match edition out || fail "a lab with one edition has a note: $(cat out)"

# Another lesson is no change of the student's.
echo 'Pick a small latency.' >labs/pick/lesson.md
unrecorded anna earlier ''
lab 0 'the lab has another version of lesson.md, which is now in this folder' anna check
[ ! -e anna/lesson.md.changed ] || fail "a lesson without changes was kept"
lab 0 "so this folder's moved to lesson.md.changed" earlier check
lab 1 'not yet' untouched check

new_edition pick
sed -i 's/1ms/3ms/g; s/"points": 1/"points": 5/' labs/pick/lab.json
echo 'Pick another latency.' >labs/pick/lesson.md

# progress.json names the edition.
lab 0 'Pick (edition 1)' anna check
contains anna/lesson.md 'a small latency'
lab 0 'Take 1ms' untouched hint
lab 0 'progress.json names edition 1, and edition 2 judged it' . grade anna --gradescope results.json
contains out '5 of 6 points'
contains results.json 'edition 2 judged it'
lab 0 '2 of 2 points' . grade anna --edition 1 --json marks.json --junit marks.xml
contains marks.json '"edition":1'
contains marks.xml '<property name="edition" value="1"/>'
lab 2 'the lab pick has no edition 3 here, only 2, 1' . grade anna --edition 3
lab 0 Pick . start pick ben
cp anna/a.json anna/b.json ben
lab 0 '5 of 6 points' . grade ben
no_match Note out || fail "the newest edition has a note: $(cat out)"
cp -R ben later
sed -i 's/"edition":2/"edition":3/' later/progress.json
lab 2 'has no edition 3 here' later check

# It names none: the files tell it, and `check` records it.
unrecorded anna old ''
lab 0 'it names no edition, and edition 2 judged it' . grade old
contains out '5 of 6 points'
lab 0 'Pick (edition 1)' old check
contains old/progress.json '"edition":1'
unrecorded ben new '"b"'
lab 1 'not yet' new check
contains new/progress.json '"edition":2'
# A student's notes and line ends do not hide a lesson.
unrecorded anna noted ''
printf 'Pick a small latency.\r\nMy notes\r\n' >noted/lesson.md
cp -R noted unchecked
lab 0 'Pick (edition 1)' noted check

# But no file costs a stage.
unrecorded ben misled '"a"'
lab 0 'Pick (edition 1)' misled check

# The files fit both: solved stages are old work.
unrecorded anna solved '"a", "b"'
rm solved/lesson.md
unrecorded solved unsolved ''
lab 0 'Pick (edition 1)' solved check
contains solved/progress.json '"solved":["a","b"]'
lab 1 'not yet' unsolved check
contains unsolved/progress.json '"edition":2'

mkdir bare
cp anna/a.json anna/b.json bare
lab 0 'it names no edition, and edition 2 judged it' . grade bare --lab pick
lab 0 '2 of 2 points' . grade bare --lab pick --edition 1

# An earlier edition that is missing, that has the lab's own number, or that is in the wrong folder is reported.
mv labs/pick/editions away
lab 2 'has no edition 1 here' unchecked check
mv away labs/pick/editions
sed -i 's/"edition": 2/"edition": 1/' labs/pick/lab.json
lab 2 'editions/1/lab.json: /edition' anna check
sed -i 's/"edition": 1/"edition": 2/' labs/pick/lab.json
mv labs/pick/editions/1 labs/pick/editions/2
lab 2 'editions/2/lab.json: /edition: expected the name of its folder' anna check

# A later part keeps the skeleton of the first part's edition with its own number.
mkdir -p labs/one/shell labs/two
for name in one two; do echo "# $name" >"labs/$name/lesson.md" && echo '{}' >"labs/$name/run.json"; done
echo '#!/bin/sh' >labs/one/shell/node
echo 'first runtime' >labs/one/shell/runtime
stages='"kind": "build", "stages": [{"name": "a", "trials": [{"scenario": "run.json"}]}]'
echo "{\"number\": 1, \"languages\": [{\"name\": \"shell\", \"edit\": [\"node\"], \"program\": \"node\"}], $stages}" >labs/one/lab.json
echo "{\"number\": 2, \"continues\": \"one\", $stages}" >labs/two/lab.json
new_edition one
echo 'second runtime' >labs/one/shell/runtime
lab 0 'You change only node' . start one
contains one/runtime second
lab 0 'Your program was copied from one' . start two
contains two/runtime first
