#!/bin/sh
# The workflow of docs/labs/classroom.md passes actionlint, and its steps turn a clone into the points that the reporter reads.
# The step that installs packages does not run, and neither do GitHub's actions.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/saving.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/saving.sh"
needs bash curl git jq python3
needs_ptrace

exits 0 "$SIMULATE" lab start ask-twice template --language python
workflow=$scratch/template/.github/workflows/classroom.yml
mkdir -p "${workflow%/*}"
awk '/^```/ { inside = $0 == "```yaml"; next } inside' "$FAULTLINE_SOURCE_DIR/docs/labs/classroom.md" >"$workflow"

actionlint=${FAULTLINE_ACTIONLINT:-actionlint}
if available "$actionlint"; then
  exits 0 "$actionlint" "$workflow"
  sed 's/steps\.lab\./steps.lob./' "$workflow" >misspelt.yml
  exits 1 "$actionlint" misspelt.yml
fi

mkdir labs
cp -R "$FAULTLINE_SOURCE_DIR/labs/ask-twice" "$FAULTLINE_SOURCE_DIR/labs/CMakeLists.txt" labs
# Fewer seeds save most of the time.
sed -i 's/"program": "bank.py", "seeds": 10/"program": "bank.py", "seeds": 2/' labs/ask-twice/lab.json
exits 0 "$SIMULATE" lab hand-out course ask-twice --labs labs
tar -cf - course | gzip -1 >course.tar.gz
rm -r course
commit_all template
plain_git clone -q template anna
mkdir runner
LAB=$(sed -n 's/^  LAB: //p' "$workflow")
export LAB HAND_OUT="file://$scratch/course.tar.gz" RUNNER_TEMP="$scratch/runner" GITHUB_OUTPUT="$scratch/output"

# step NAME: runs it in the clone, as GitHub does.
# shellcheck disable=SC2317 # exits calls it
step() {
  awk -v name="$1" '/^      - / { wanted = $0 == "      - name: " name } wanted && sub(/^          /, "")' "$workflow" >step.sh
  [ -s step.sh ] || fail "the workflow has no step $1"
  : >"$GITHUB_OUTPUT"
  (cd anna && bash -e ../step.sh)
}
# reports STATUS POINTS: the reporter adds up the scores of the tests.
reports() {
  sed -n 's/^result=//p' "$GITHUB_OUTPUT" | base64 -d >result.json
  found=$(jq -r '"\(.status) \([.tests[].score] | add)/\(.max_score)"' result.json)
  [ "$found" = "$1 $2" ] || fail "it reports $found, and should report $1 $2"
}

exits 0 step 'Download Faultline'
{ cat "$FAULTLINE_SOURCE_DIR/tests/labs/ask-twice/python/bank.py.top" && sed -n '/You need not change/,$p' template/bank.py; } >anna/bank.py
exits 0 step Grade
reports pass 10/10
sed -i '/# repairs$/d' anna/bank.py
exits 0 step Grade
reports fail 8/10
TMPDIR=$scratch/nowhere exits 2 step Grade
[ ! -s "$GITHUB_OUTPUT" ] || fail "trouble of the grader reports points"
finish
