#!/bin/sh
# The course project, as a student meets it.
#
#   project.sh PART LANGUAGE   the program of the part before comes along and does not solve this part, and its solution does
#   project.sh PART wrong      each wrong solution fails a normal check, at the latest at the stage that its name begins with
#   project.sh 1 c++|any       the skeleton runs. In C++ it is filled with a small election, which solves the first stage
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/screen.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/screen.sh"
# shellcheck source=tests/labs/change.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/change.sh"
part=$1 language=$2
solutions=$FAULTLINE_SOURCE_DIR/tests/labs/project
if [ "$language" = go ]; then needs go; else needs python3; fi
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

is_solved() {
  exits 0 "$SIMULATE" lab check
  says out 'This lab is solved'
}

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
      cmp "$file" "$(lab_of "$part")/${file##*/}" || fail "$file has not come along"
    done
  fi
  cd "$(lab_of "$part")"
  fails_and_shows_it
  [ "$stage" -eq 1 ] || fail "the program of the part before solves stage 1"
  sh "$solutions/solution.sh" "$language" "$part" .
  is_solved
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
  exits 0 "$SIMULATE" lab check 1
}

case $language in
  wrong) wrong_solutions ;;
  c++) skeleton_in_cpp ;;
  any) skeleton_for_any ;;
  *) right_solution ;;
esac
