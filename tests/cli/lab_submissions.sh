#!/bin/sh
# `lab grade` with uploads: it finds the folder and the language, says what it has assumed, and keeps the key from programs.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

# A project in two parts, without lab.cpp. Its builds do the talking, and its stage needs no program.
mkdir -p labs/first/python labs/first/c++ labs/first/any labs/first/rare labs/second
for lab in first second; do
  echo "# $lab" >"labs/$lab/lesson.md"
  echo '{"name": "run", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "1s"}' >"labs/$lab/run.json"
done
for file in python/node.py c++/node.cpp any/node any/build.sh rare/node.rare; do echo '# skeleton' >"labs/first/$file"; done
stages='"kind": "build", "stages": [{"name": "a", "title": "A", "trials": [{"scenario": "run.json", "seeds": 1}]}]'
cat >labs/first/lab.json <<END
{"number": 1, $stages, "languages": [
  {"name": "python", "edit": ["node.py"], "program": "node.py", "whole_folder": true},
  {"name": "c++", "edit": ["node.cpp"], "program": "node.cpp", "whole_folder": true},
  {"name": "rare", "edit": ["node.rare"], "build": ["rare-compiler"], "program": "node.rare", "whole_folder": true},
  {"name": "any", "edit": ["node", "build.sh"], "build": ["sh", "build.sh"], "program": "node", "whole_folder": true}]}
END
echo "{\"number\": 2, \"continues\": \"first\", $stages}" >labs/second/lab.json

# upload FILE [TEXT]
upload() {
  mkdir -p "$(dirname "$1")"
  echo "${2:-# mine}" >"$1"
}
# graded STATUS FOLDER TEXT...: results.json and the JSON together have each text.
graded() {
  lab_exits "$1" grade "$2" --lab second --labs labs --allow-programs --json marks.json --gradescope results.json
  shift 2
  cat marks.json results.json >results
  for text in "$@"; do contains results "$text"; done
}

upload plain/node.cpp
graded 0 plain '"language":"c++"' '"notes":[]' '"score":1,"output":""'
upload zipped/work/node.py
upload zipped/__MACOSX/node.py
graded 0 zipped '"language":"python"' '"score":1,"output":"Note: the work is in the folder work"'
upload script/node 'exec python3 node.py'
upload script/build.sh
upload script/node.py
graded 0 script '"language":"any"' '"score":1'
upload leftover/node.py '# skeleton'
upload leftover/node.cpp
upload leftover/node 'a compiled program'
graded 0 leftover '"language":"c++"'
upload two/node.py
upload two/node.cpp
graded 2 two '"output":"its language is ambiguous: it has node.py (python) and node.cpp (c++)'
upload two/progress.json '{"lab": "second", "language": "c++"}'
graded 0 two '"language":"c++"' '"notes":[]'
upload none/main.py
graded 2 none '"output":"its language cannot be told: it has none of the files node.py, node.cpp, node.rare, node"'
upload rare/node.rare
graded 2 rare 'needs the command rare-compiler, which is not installed here'
upload earlier/node.cpp
upload earlier/progress.json '{"lab": "first", "language": "python"}'
graded 0 earlier '"score":1' 'progress.json names the lab first, and the files were graded as second' 'names the language python, and node.cpp'
upload parts/a/node.py
upload parts/b/node.cpp
graded 2 parts 'it has work in two folders, a and b'
upload parts/a/progress.json '{"lab": "first", "language": "python"}'
upload parts/b/progress.json '{"lab": "second", "language": "c++"}'
graded 0 parts '"language":"c++"' 'the work is in the folder b'
upload hunt/progress.json '{"lab": "lost-write"}'
expect 2 'has the answers to lost-write, not to two-leaders' grade hunt --lab two-leaders

# The build's parent is the grader, and its error is what the build has seen there.
upload curious/node
# shellcheck disable=SC2016 # the build expands it
upload curious/build.sh 'tr "\0" " " </proc/$PPID/cmdline; exit 1'
for option in '--key autumn' --key=autumn; do
  # shellcheck disable=SC2086 # words
  expect 0 '******' grade curious --lab second --labs labs --allow-programs $option
  no_match autumn both || fail "a program can read the key: $(cat both)"
done
expect 2 'its first line is empty' grade plain --key-file -
expect 2 'cannot read it' grade plain --key-file nowhere
echo autumn >key
sed -i 's/"seeds": 1/"seeds": 1, "fails": true/' labs/second/lab.json
expect 0 'every claim holds in 2 runs' grade plain --lab second --labs labs --allow-programs --key-file key

# Go needs a home folder for its cache, and an autograder may have none.
command -v go >/dev/null || { echo "SKIPPED: a part of the test: no go here" && exit 77; }
upload broken/party.go 'package main; func main() { nothing() }'
(
  unset HOME GOCACHE XDG_CACHE_HOME
  expect 0 'undefined: nothing' grade broken --lab merge --allow-programs
)
