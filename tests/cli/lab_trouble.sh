#!/bin/sh
# Trouble of the grader is exit code 2 and no score. A student's own failure costs points, whatever it prints.
# shellcheck disable=SC2016,SC2317 # other shells expand the scripts, and exits calls the functions
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs jq
needs_ptrace

# A lab whose nodes are shell scripts. Its compiler and its interpreter are scripts of this test.
mkdir -p labs/ids/compiled labs/ids/script labs/ids/any bin
PATH=$scratch/bin:$PATH
echo '# Ids' >labs/ids/lesson.md
echo '{"name": "run", "duration": "1s", "systems": [{"protocol": "maelstrom", "nodes": 2, "config": {"bin": "node.run"}}]}' >labs/ids/run.json
cat >labs/ids/lab.json <<'END'
{"number": 1, "kind": "build", "stages": [{"name": "a", "title": "A", "trials": [{"scenario": "run.json", "seeds": 1}]}], "languages": [
  {"name": "compiled", "edit": ["node.src"], "build": ["compiler"], "program": "node.run"},
  {"name": "script", "edit": ["node.run"], "program": "node.run"},
  {"name": "any", "edit": ["build.sh"], "build": ["sh", "build.sh"], "program": "node.run", "whole_folder": true}]}
END
cp "$nodes/shell_node.sh" labs/ids/compiled/node.src
sed '1s,.*,#!/usr/bin/env interpreter,' "$nodes/shell_node.sh" >labs/ids/script/node.run
echo '#!/bin/sh' >labs/ids/any/build.sh
for language in compiled script any; do exits 0 "$SIMULATE" lab start ids "$language" --language "$language" --labs labs; done

tool() { # NAME CODE
  printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
  chmod +x "bin/$1"
}
compile='sh -n node.src && cp node.src node.run && chmod +x node.run'
tool compiler "$compile"
tool interpreter 'exec sh "$@"'

# grade CODE FOLDER [WRAPPER...]
grade() {
  code=$1 folder=$2
  shift 2
  rm -f results/*
  exits "$code" "$@" "$SIMULATE" lab grade "$folder" --labs labs --allow-programs --json results/marks.json --gradescope results/scope.json
}
mkdir -m 777 results
# scores POINTS FOLDER [WRAPPER...]
scores() {
  points=$1
  shift
  grade 0 "$@"
  [ "$(jq .score results/scope.json)" = "$points" ] || fail "$1 should get $points: $(cat out)"
}
# has_no_score REASON FOLDER [WRAPPER...]
has_no_score() {
  reason=$1
  shift
  grade 2 "$@"
  says out "not graded .*$reason"
  json_holds results/scope.json 'has("score") or has("tests") | not' || fail "$reason: a score: $(cat results/scope.json)"
  json_holds results/marks.json '.[0].points == null' || fail "$reason: points: $(cat results/marks.json)"
}
check_in() { (cd "$1" && "$SIMULATE" lab check --labs ../labs); }

scores 1 compiled
scores 1 script

# The student's own failures.
cp -R compiled syntax
echo 'if' >>syntax/node.src
scores 0 syntax
says out 'it cannot be built'
exits 1 check_in syntax
for ending in 'exit 2' 'exit 127' 'kill -9 $$' 'kill -9 $PPID' 'pyhton3 node.py'; do
  cp -R script liar
  printf '#!/bin/sh\necho "No space left on device; fork: Resource temporarily unavailable; zig: not found" >&2\n%s\n' "$ending" >liar/node.run
  scores 0 liar
  rm -r liar
done
cp -R any liar
echo 'echo "No space left on device" >&2; kill -9 $$' >>liar/build.sh
scores 0 liar

# Tools.
rm bin/compiler bin/interpreter
has_no_score 'needs the command compiler' compiled
has_no_score 'needs the command interpreter' script
exits 2 check_in compiled
says err 'needs the command compiler'
tool interpreter 'echo "no version is set" >&2; exit 1'
has_no_score 'the interpreter of node.run stopped with exit code 1: no version is set' script
echo '/opt/nowhere/zig build' >>any/build.sh
has_no_score 'needs the command /opt/nowhere/zig' any
tool compiler 'kill -9 $$'
has_no_score "the lab's own skeleton cannot be built here: compiler crashed (Killed)" compiled
tool compiler "[ -e '$scratch/killed' ] || { : >'$scratch/killed' && kill -9 \$\$; }; $compile"
scores 1 compiled
[ -e killed ] || fail "the compiler was not killed"
tool compiler "$compile"

# Files.
has_no_score 'no temporary folder can be made' compiled env TMPDIR="$scratch/nowhere"
exits 2 "$SIMULATE" lab grade compiled --labs labs --allow-programs --gradescope nowhere/results.json
exits 2 "$SIMULATE" lab grade compiled --labs labs --allow-programs --gradescope /dev/full
says err 'No space left on device'
if unshare -rm true 2>/dev/null; then
  mkdir small
  on_tmpfs='mount -t tmpfs -o "$0" none small && TMPDIR=$PWD/small exec "$@"'
  has_no_score 'No space left on device' compiled unshare -rm sh -c "$on_tmpfs" size=4k
  has_no_score 'skeleton cannot be run here' compiled unshare -rm sh -c "$on_tmpfs" size=100m,noexec
  tool compiler "head -c 2000000 /dev/zero >object && $compile"
  has_no_score 'less than 64 MB of free space' compiled unshare -rm sh -c "$on_tmpfs" size=1m
  tool compiler "$compile"
  # A student who fills the disk gains nothing.
  printf 'for file in a b; do head -c 50000000 /dev/zero >$file || exit 1; done\n' >liar/build.sh
  scores 0 liar unshare -rm sh -c "$on_tmpfs" size=80m
  says out 'No space left on device'
else
  leave_out "user namespaces are forbidden here"
fi

# A CMake that is too old is named.
exits 0 "$SIMULATE" lab start ask-twice in-cpp
echo '// begun' >>in-cpp/bank.hpp
tool cmake 'printf "CMake Error at CMakeLists.txt:2:\n  CMake 4.4 or higher is required.\n" >&2; exit 1'
exits 2 "$SIMULATE" lab grade in-cpp
says out 'not graded .* CMake 4.4 or higher is required'
rm bin/cmake

# Processes. Their limit does not bind root, and counts all of a user's, so the grader becomes a user who has none.
chmod -R a+rX "$scratch"
as_stranger='setpriv --reuid 61234 --regid 61234 --clear-groups'
if $as_stranger "$SIMULATE" --version >/dev/null 2>&1; then
  for most in 1 2 3; do
    # shellcheck disable=SC2086 # words
    has_no_score '' compiled $as_stranger prlimit --nproc="$most"
  done
  # shellcheck disable=SC2086 # words
  scores 1 compiled $as_stranger prlimit --nproc=200
  cp out with-plenty
  # How many suffice depends on the shell. With fewer there is no score, and never another one.
  for most in 4 5 6 7; do
    if $as_stranger prlimit --nproc="$most" "$SIMULATE" lab grade compiled --labs labs --allow-programs >out 2>err; then
      diff with-plenty out || fail "$most processes give another result"
    else
      says out 'not graded'
    fi
  done
else
  leave_out "a limit of processes needs root, and a build that others can read"
fi
finish
