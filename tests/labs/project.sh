#!/bin/sh
# The course project, as a student meets it.
#
#   project.sh PART LANGUAGE   the program of the part before comes along and does not solve this part, and its solution does
#   project.sh PART wrong      each wrong solution fails a normal check, at the latest at the stage that its name begins with
#   project.sh 1 c++|any       the skeleton runs. In C++ it is filled with a small election, which solves the first stage
#   project.sh PART go-threads|python-threads, 1 c++-threads|ticker   a solution that sends, saves and sets timers in threads passes
#   project.sh 1 rpc           so does one with a goroutine for each call, and its mistakes with locks are caught and named
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/screen.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/screen.sh"
# shellcheck source=tests/labs/change.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/change.sh"
# shellcheck source=tests/labs/saving.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/saving.sh"
part=$1 language=$2
solutions=$FAULTLINE_SOURCE_DIR/tests/labs/project
case $language in
  go* | ticker | rpc) needs go ;;
  *) needs python3 ;;
esac
needs git iconv
needs_ptrace

lab_of() { # PART
  echo project-election project-log project-store project-snapshots project-shards | cut -d ' ' -f "$1"
}

# A check fails with a seed and a story, and its short run replays.
fails_and_shows_it() {
  exits 1 "$SIMULATE" lab check
  cp "$scratch/out" screen
  stage=$(sed -n 's/^  \([1-4]\)  .*not yet$/\1/p' screen)
  [ -n "$stage" ] || fail "no stage has failed: $(cat screen)"
  [ "$stage" -gt 1 ] || fits_screen screen
  says out "build/lab run .* --seed [0-9]"
  says out "build/lab view failures/$stage.json"
  exits 1 build/lab replay "failures/$stage.json"
  says out confirmed
}

# Goes into a fresh clone of this folder, whose files were saved badly.
enter_clone() {
  hand_in_badly "$PWD" "$scratch/clone"
  cd "$scratch/clone"
}

is_solved() {
  enter_clone
  exits 0 "$SIMULATE" lab check
  says out 'This lab is solved'
  is_clean .
}

# In a badly saved copy of this folder, an exception at the start shows its message and its line.
shows_exception() (
  cp -R . "$scratch/written"
  case $language in
    go) file=node.go code='func init() { panic("no luck") }' ;;
    *) file=node.py code='raise ValueError("no luck")' ;;
  esac
  echo "$code" >>"$scratch/written/$file"
  line=$(wc -l <"$scratch/written/$file")
  hand_in_badly "$scratch/written" "$scratch/raises"
  cd "$scratch/raises"
  exits 1 "$SIMULATE" lab check
  says out '\(ValueError\|panic\): no luck'
  says out " \\(File \"$file\", line \\|$file:\\)${line}[, ]"
)

right_solution() {
  if [ "$part" -eq 1 ]; then
    exits 0 "$SIMULATE" lab start project-election --language "$language"
  else
    before=$(lab_of $((part - 1)))
    exits 2 "$SIMULATE" lab start "$(lab_of "$part")"
    says err "continues your program of $before"
    exits 0 "$SIMULATE" lab start "$before" --language "$language"
    sh "$solutions/solution.sh" "$language" $((part - 1)) "$before"
    exits 0 "$SIMULATE" lab start "$(lab_of "$part")"
    for file in "$before"/raft.* "$before"/node.*; do
      same_bytes "$file" "$(lab_of "$part")/${file##*/}" || fail "$file has not come along"
    done
  fi
  cd "$(lab_of "$part")"
  fails_and_shows_it
  [ "$stage" -eq 1 ] || fail "the program of the part before solves stage 1"
  [ "$part" -ne 1 ] || shows_exception
  sh "$solutions/solution.sh" "$language" "$part" .
  is_solved
  [ "$part" -eq 1 ] || return 0
  exits 0 "$SIMULATE" lab grade . --allow-programs --gradescope "$scratch/results.json"
  says out ' \([0-9]*\) of \1 points'
}

wrong_solutions() {
  count=0
  for diff in "$solutions/wrong/$part"/*.diff; do
    name=$(basename "$diff" .diff)
    exits 0 "$SIMULATE" lab start "$(lab_of "$part")" "$name" --language python
    sh "$solutions/solution.sh" python "$part" "$name"
    change "$diff" "$name"
    cd "$name"
    fails_and_shows_it
    echo "== $name" && cat screen
    [ "$stage" -le "${name%%-*}" ] || fail "$name fails only at stage $stage"
    cd ..
    count=$((count + 1))
  done
  [ "$count" -ge 5 ] || fail "part $part has $count wrong solutions, and needs five"
}

skeleton_in_cpp() {
  exits 0 "$SIMULATE" lab start project-election --language c++
  cd project-election
  fails_and_shows_it
  change "$solutions/election-in-c++.diff" .
  enter_clone
  exits 0 "$SIMULATE" lab check 1
}

# The start script runs the solution in Python, without the lab's help.
skeleton_for_any() {
  exits 0 "$SIMULATE" lab start project-election --language any
  cd project-election
  exits 1 "$SIMULATE" lab check
  says out 'does not start a program yet'
  sh "$solutions/solution.sh" python 1 .
  cp "$FAULTLINE_SOURCE_DIR/labs/project-election/python/runtime.py" .
  printf '#!/bin/sh\ncd "${0%%/*}" && exec python3 -c "import node, runtime; runtime.run(node.Node)"\n' >node
  enter_clone
  exits 0 "$SIMULATE" lab check 1
}

begin() { # LANGUAGE
  exits 0 "$SIMULATE" lab start "$(lab_of "$part")" mine --language "$1"
  cd mine
}

with_threads() {
  begin "${language%-threads}"
  if [ "$language" = c++-threads ]; then
    sed 's,labs/project-election/c++/,,' "$solutions/threads/election.cpp" >node.cpp
  else
    sh "$solutions/solution.sh" "$language" "$part" .
  fi
  is_solved
}

# It wakes 100 times a second, so all stages would take a minute.
with_ticker() {
  begin go
  cp "$solutions/threads/ticker.go" node.go
  exits 0 "$SIMULATE" lab check 1
  exits 0 build/lab sweep 4-restarts.json --seeds 1..4
}

# is_caught BUG PATTERN: with that mistake of rpc.go, the screen has the pattern, wherever its lines break.
is_caught() {
  sed "s/^const bug = \"none\"/const bug = \"$1\"/" "$solutions/threads/rpc.go" >rpc.go
  fails_and_shows_it
  echo "== $1" && cat screen
  tr -s ' \n' ' ' <screen | grep -q "$2" || fail "$1: the screen lacks $2"
}

with_calls() {
  begin any
  echo 'go build -o build/node rpc.go' >>build.sh
  printf '#!/bin/sh\nexec "${0%%/*}/build/node"\n' >node
  is_caught no-unlock 'has stopped answering the monitor.*deadlock'
  is_caught lock-over-rpc 'has stopped answering the monitor'
  is_caught stale-vote 'led after n.*vote_ok.*A short run.*vote_ok'
  is_caught check-then-vote 'at most one leader'
  cp "$solutions/threads/rpc.go" .
  is_solved
}

case $language in
  *-threads) with_threads ;;
  ticker) with_ticker ;;
  rpc) with_calls ;;
  wrong) wrong_solutions ;;
  c++) skeleton_in_cpp ;;
  any) skeleton_for_any ;;
  *) right_solution ;;
esac
