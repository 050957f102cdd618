#!/bin/sh
# lab.sh LAB [KEY]: the solution of a lab gets all points, the files as they are given out get none, and each wrong solution fails at
# the stage that teaches its mistake.
#
# The solution is graded as a fresh clone whose files were saved badly (saving.sh).
#
# tests/labs/LAB has the files of the solution. `wrong/3-forgets.diff` changes them into a wrong solution that must fail at stage 3 and
# solve the stages before it. The text before its first line `@@` says what is wrong. After each `@@` stands one change: lines that
# begin with a space stay, with - go, with + come. `@@ FILE` changes another file than the first one that students edit.
set -eu

lab=$1
key=${2:-a key}
here=$(cd "$(dirname "$0")" && pwd)
root=${FAULTLINE_SOURCE_DIR:-$(cd "$here/../.." && pwd)}
simulate=${SIMULATE:-$root/build/release/bin/simulate}
# shellcheck source=tests/labs/screen.sh
. "$here/screen.sh"
# shellcheck source=tests/labs/saving.sh
. "$here/saving.sh"
# shellcheck source=tests/support/script.sh
. "$root/tests/support/script.sh"
cd "$scratch"

# Programs that differ only in their folder are compiled once, if there is a ccache.
if command -v ccache >/dev/null; then
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR="${TMPDIR:-/tmp}" CCACHE_NOHASHDIR=1
fi

"$simulate" lab --labs "$root/labs" start "$lab" given-out >started
# A hunt does not name its bug: not in the files, and not in what the commands print about them.
for run in "$root/labs/$lab"/*-run.json; do
  [ -f "$run" ] || continue
  bug=$(sed -n 's/.*"mutant":"\([^"]*\)".*/\1/p' "$run")
  given=given-out/$(basename "$run")
  for look in "replay $given" "replay $given --until 10 --json" "export $given --to html" "export $given --to jsonl"; do
    # shellcheck disable=SC2086 # words
    "$simulate" $look >seen 2>&1 || [ $? -eq 1 ]
    no_match -e "$bug" seen "$given" given-out/lesson.md || fail "$look: it names the bug, $bug"
  done
done

# With a ccache, `grade` below need not compile a program again.
checks_are_cheap() { command -v ccache >/dev/null || ! grep -q '"kind": "build"' "$root/labs/$lab/lab.json"; }

# The first failure fits a screen.
if checks_are_cheap; then
  cp -R given-out checked
  commit_all checked
  (cd checked && "$simulate" lab check --labs "$root/labs") >screen || [ $? -eq 1 ]
  sed -i 's/ --labs .*//' screen # a student needs no such option
  fits_screen screen
  is_clean checked
fi

first=$(sed -n 's/.*"edit": \["\([^"]*\)".*/\1/p' "$root/labs/$lab/lab.json" | head -n 1)
cp -R given-out solution
find "$here/$lab" -maxdepth 1 -type f -exec cp {} solution \;

# shellcheck source=tests/labs/change.sh
. "$here/change.sh"

wrong=0
for diff in "$here/$lab/wrong"/*.diff; do
  name=$(basename "$diff" .diff)
  cp -R solution "$name"
  change "$diff" "$name"
  wrong=$((wrong + 1))
done
[ "$wrong" -ge 5 ] || { echo "$lab has $wrong wrong solutions, and needs five" && exit 1; }

mv solution written
hand_in_badly written solution
if checks_are_cheap; then
  (cd solution && "$simulate" lab check 1 --labs "$root/labs") >screen || { cat screen && exit 1; }
  is_clean solution
fi

"$simulate" lab grade --labs "$root/labs" --lab "$lab" --key "$key" --allow-programs --json marks.json given-out solution [1-9]-* >table || {
  cat table
  echo "$lab: the solutions could not be marked"
  exit 1
}
cat table
# One line for each folder: its name, and yes or no for each stage.
sed -e 's/{"submission":"/\n/g' marks.json |
  awk -F'"' 'NF > 1 { line = $1; n = split($0, part, /"solved":/); for (i = 2; i <= n; ++i) line = line (part[i] ~ /^true/ ? " yes" : " no"); print line }' >marks
[ "$(wc -l <marks)" -eq $((wrong + 2)) ] || { echo "$lab: some solutions have no marks" && exit 1; }
awk '
  { stage = substr($1, 1, 1) + 0 }
  $1 == "solution" { for (i = 2; i <= NF; ++i) if ($i != "yes") bad = bad "the solution fails at stage " i - 1 "\n" }
  $1 == "given-out" && $2 == "yes" { bad = bad "the files as they are given out solve the first stage\n" }
  stage { for (i = 2; i <= stage; ++i) if ($i != "yes") bad = bad $1 " fails at stage " i - 1 " already\n" }
  stage && $(stage + 1) != "no" { bad = bad $1 " solves stage " stage "\n" }
  END { printf "%s", bad; exit bad != "" }' marks
echo "$lab: $wrong wrong solutions fail where they should"
