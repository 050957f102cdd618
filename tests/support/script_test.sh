#!/bin/sh
# Controls for the helpers of script.sh: each passes a right result, and fails on a wrong one and on nothing. No script has its own copy.
# shellcheck disable=SC2016 # each case is expanded by the shell that runs it
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq

cd "$scratch"
: >empty
echo >blank
printf 'one  two\nthree a.c\n' >text
cp text copy
echo '{"a": 1, "list": [1, 2]}' >json
printf '{"a": 2}\n{"a": 1}\n' >two-values
echo null >null
echo 'run        digest 0123456789abcdef, 5 events' >report
echo '{"digest":"0123456789abcdef","run":{"digest":"fedcba9876543210"}}' >report.json

# The verdicts do not go through `fail` or `exits`, which are under test.
controls=0 wrong=0
ends_with() { # CODE CASE...: each is a script of its own
  code=$1
  shift
  for case; do
    ended=0
    sh -euc '. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"; eval "$1"; :' control "$case" >said 2>&1 </dev/null || ended=$?
    controls=$((controls + 1))
    if [ "$ended" -ne "$code" ] || { [ "$code" -eq 1 ] && ! grep -q '^control: ' said; }; then
      echo "exit $ended, should be $code: $case: $(cat said)"
      wrong=$((wrong + 1))
    fi
  done
}
passes() { ends_with 0 "$@"; }
fails() { ends_with 1 "$@"; }
# A question may answer no, but on nothing it must end the test, whatever its caller makes of the answer.
denies() { for question; do passes "if $question; then exit 9; fi"; done; }
rejects() { for question; do fails "if $question; then :; fi"; done; }

fails 'fail why' ': "$(fail why)"' 'fail why | cat' '(fail why) || true' '[ -z "$(fail why)" ]' 'trap : EXIT; : "$(fail why)"'
passes 'left=$(sh -c ". \"$FAULTLINE_SOURCE_DIR/tests/support/script.sh\"; echo \$scratch; (fail why)") || true; [ -n "$left" ]; [ ! -e "$left" ]'

passes 'exits 0 true' 'exits 1 false' 'exits 0 cat <text; [ ! -s "$scratch/out" ]' 'exits_reading 0 cat <text; says out three'
fails 'exits 0 false' 'exits 0' 'exits 0 ""' 'exits "" true' 'exits_reading 1 true' 'exits_reading 0'

for helper in says says_text says_line; do
  passes "exits 0 cat text; $helper out three" "exits 1 cat missing; $helper err missing"
  fails "exits 0 cat text; $helper out four" "exits 0 cat text; $helper err three" "exits 0 cat text; $helper out ''" \
    "exits 0 true; $helper out 'x*'" "$helper out three" "exits 0 cat text; $helper out '\\('"
done
passes 'exits 0 cat text; says out "one two t.ree"' 'exits 0 cat text; says_text out "two three"' 'exits 0 cat text; says_line out ^three'
fails 'exits 0 cat text; says_text out t.ree' 'exits 0 cat text; says_line out "two three"'

passes 'exits 0 cat text; never_says out four' 'exits 0 true; never_says err four'
fails 'exits 0 cat text; never_says out "two three"' 'exits 0 true; never_says out four' 'never_says err four' \
  'exits 0 true; never_says err ""' 'exits 0 cat text; never_says out "\("'

passes 'file_has text ^t.ree' 'contains text a.c' 'file_lacks text four'
fails 'file_has text four' 'contains text t.ree' 'file_lacks text three'
for helper in file_has contains file_lacks; do
  fails "$helper missing x" "$helper empty x" "$helper text ''" "$helper text '\\('" "$helper . x"
done

passes 'no_match four text' 'no_match -F -e t.ree -e four text empty' 'no_match -f json text' 'no_match --or-empty x empty' \
  'exits 0 true; no_match x "$scratch/err"'
denies 'no_match three text' 'no_match -q -i -e four -e THREE empty text' 'no_match -f copy text'
rejects 'no_match x blank' 'mkdir -p hollow; no_match -r x hollow' 'exits 0 echo; never_says out x'
rejects 'no_match x missing' 'no_match x text missing' 'no_match x empty' 'no_match --or-empty x missing' 'no_match "" text' \
  'no_match -e "" text' 'no_match -f empty text' 'no_match "\(" text' 'no_match x' 'no_match x "$scratch/err"'

passes 'exits 0 cat json; is ".a == 1"' 'file_is json ".list[] > 0"' 'file_is two-values .a' 'file_is json "def f: .a; f == \$n" --argjson n 1'
fails 'exits 0 cat json; is ".a == 2"' 'exits 0 true; is true' 'is true' 'file_is json ".list[] == 2"' 'file_is empty true'
denies 'json_holds json .b' 'json_holds json ".list[] == 2"' 'json_holds two-values ".a == 1"'
rejects 'json_holds missing true' 'json_holds empty true' 'json_holds blank true' 'json_holds null ".a == null"' 'json_holds text true' \
  'json_holds json ""' 'json_holds json "("' 'json_holds json ".list[] | select(. > 5)"' 'json_holds json ".a[0]"' \
  'json_holds two-values "select(.a == 1)"'

passes 'same_text a a' 'other_text a b' 'same_bytes text copy' 'same_bytes - text <copy' 'other_bytes text json'
denies 'same_text a b' 'other_text a a' 'same_bytes text json' 'same_bytes empty text' 'true | same_bytes - text' 'other_bytes text copy'
for helper in same_text other_text; do rejects "$helper '' ''" "$helper a ''" "$helper '' a" "$helper null null" "$helper a"; done
for helper in same_bytes other_bytes; do
  rejects "$helper empty empty" "$helper text empty" "$helper missing text" "$helper text missing" "$helper text ."
done
rejects 'true | same_bytes - empty' 'other_bytes empty text'

passes '[ "$(digest_in report)" = 0123456789abcdef ]' '[ "$(digest_in <report.json)" = 0123456789abcdef ]'
rejects '[ "$(digest_in text)" = "$(digest_in text)" ]' 'true | digest_in' 'digest_in missing'

# Stored releases stay as they were written.
cd "$FAULTLINE_SOURCE_DIR"
names=$(sed -n 's/^\([a-z_]*\)() .*/\1/p' tests/support/script.sh | paste -s -d '|')
definition="^ *($names) *\\(\\)"
echo '  fail() {' | grep -q -E "$definition" || { echo "a copy would not be noticed" && exit 1; }
copies=$(grep -r -n -E --include='*.sh' "$definition" tests)
if printf '%s\n' "$copies" | grep -v -E '^tests/(support/script\.sh|released/[0-9a-f]{8}/)'; then
  echo "these scripts define a helper of script.sh again"
  wrong=$((wrong + 1))
fi

echo "$controls controls, $wrong wrong"
[ "$wrong" -eq 0 ]
