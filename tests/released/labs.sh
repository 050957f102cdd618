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
json_holds "$lab/progress.json" '. as $now | all("solved", "found", "hints", "receipts"; ($old[0][.] // []) - ($now[.] // []) == [])' \
  --slurpfile old "$folder/progress.json" ||
  fail "$lab has lost progress: $(cat "$lab/progress.json")"
exits 0 "$SIMULATE" lab grade "$lab" --allow-programs --json marks.json
json_holds marks.json '$old[0][$lab].graded - [.. | objects | select(.solved? == true) | .name] == []' \
  --slurpfile old "$release/stored.json" --arg lab "stored/labs/$lab" ||
  fail "$lab has lost points: $(cat marks.json)"
