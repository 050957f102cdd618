#!/bin/sh
# labs.sh RELEASE LAB: the folder that a student has from a release keeps its progress and its points.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"

needs jq
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
lab=$2
folder=$release/labs/$lab
case $(jq -r .language "$folder/progress.json") in
  c) needs cc ;;
  python)
    needs python3
    needs_ptrace
    ;;
esac

cp -R "$folder" "$lab"
(cd "$lab" && exits 0 "$SIMULATE" lab hint)
jq -e --slurpfile old "$folder/progress.json" \
  '. as $now | all("solved", "found", "hints", "receipts"; ($old[0][.] // []) - ($now[.] // []) == [])' "$lab/progress.json" >out ||
  fail "$lab has lost progress: $(cat "$lab/progress.json")"
exits 0 "$SIMULATE" lab grade "$lab" --allow-programs --json marks.json
jq -e --slurpfile old "$release/stored.json" --arg lab "stored/labs/$lab" \
  '$old[0][$lab].graded - [.. | objects | select(.solved? == true) | .name] == []' marks.json >out ||
  fail "$lab has lost points: $(cat marks.json)"
