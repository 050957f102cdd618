#!/bin/sh
# labs.sh RELEASE LAB: the folder that a student has from a release keeps its progress and its points.
set -eu
# shellcheck source=tests/released/labs_common.sh
. "$FAULTLINE_SOURCE_DIR/tests/released/labs_common.sh"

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
name=$(jq -r .lab "$folder/progress.json")
edition=$(jq -r '.edition // empty' "$folder/progress.json")
if [ -z "$edition" ]; then
  edition=$(edition_of "$1" "$name" "$FAULTLINE_SOURCE_DIR/labs")
  if [ -d "$FAULTLINE_SOURCE_DIR/labs/$name/editions" ]; then # `check` chooses one by the files, and no stage is lost
    (cd "$lab" && exits 0 "$SIMULATE" lab check "$(jq '.solved | length' progress.json)")
    file_is "$lab/progress.json" '.edition and $old[0].solved - .solved == []' --slurpfile old "$folder/progress.json"
  fi
fi
exits 0 "$SIMULATE" lab grade "$lab" --edition "$edition" --allow-programs --json marks.json
json_holds marks.json '$old[0][$lab].graded - [.. | objects | select(.solved? == true) | .name] == []' \
  --slurpfile old "$release/stored.json" --arg lab "stored/labs/$lab" ||
  fail "$lab has lost points: $(cat marks.json)"
