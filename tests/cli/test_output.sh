#!/bin/sh
# simulate test reads the forms of TAP, gives bundles portable names, and stores no value that a command's operator cuts.
# shellcheck disable=SC2016 # variables of the compose files
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3
needs_namespaces

cat >compose.yaml <<'END'
services:
  worker: {image: x, command: sleep 1000}
  check: {image: x, command: sh /srv/check.sh, volumes: ["./check.sh:/srv/check.sh", "./printed:/srv/printed"]}
END

cases() { # EXPECTED OUTPUT: each case is its name and the first letter of its result
  printf '%b' "$2" >printed
  exits 1 "$SIMULATE" test --exit-code-from check --no-nemesis --seeds 1 --junit junit.xml
  found=$(python3 -c 'import xml.etree.ElementTree as xml
cases = xml.parse("junit.xml").findall(".//testsuite[@name=\"test cases\"]/testcase")
print(*sorted(it.get("classname") + "::" + it.get("name") + "=" + (it[0].tag[0] if len(it) else "p") for it in cases), sep=",")' |
    sed 's/test cases:://g')
  [ "$found" = "$1" ] || fail "expected the cases $1, found $found"
}
echo 'cat /srv/printed; exit 1' >check.sh
cases 'keeps=f,opens=p' 'ok\nok 1 - opens\nnot ok 2 - keeps\n1..2\nok\n'
cases 'a=p,b=s,c # d=f,test 4=s' 'ok noise\n1..4\nok a\nok - b # Skip no paper\nnot ok c \\# d\nnot ok 4 #todo\nok noise\n'
cases 'outer::inner=p,outer=p' '# Subtest: outer\n    ok 1 - inner\n    1..1\nok 1 - outer\n1..1\n'
cases 'a=p,b=f' 'TAP version 14\r\nok a\r\nnot ok b\r\n1..2\r\n'
cases 'pkg::TestA=p' '=== RUN   TestA\r\n--- PASS: TestA (0.00s)\r\nPASS\r\nok  \tpkg\t0.1s\r\n'
cases '' 'ok\nok 200\nnot ok\n'

cat >check.sh <<'END'
echo '{"antithesis_assert": {"message": "a>=\"b\":<|*?", "assert_type": "always", "hit": true, "condition": false}}' \
  >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
END
exits 1 "$SIMULATE" test --exit-code-from check --no-nemesis --seeds 1 --out named
ls named/*assert.a-=-b-* >/dev/null || fail "there is no bundle"
if find named -name '*["<>:|*?]*' | grep .; then fail "a name is not portable"; fi

echo 'services: {web: {image: x, command: "sleep ${ARGS} 5"}}' >compose.yaml
echo 'ARGS=1000 && SWORDFISH' >.env
exits 0 "$SIMULATE" test --dry-run --out cut
grep -qF '"cmd": ["sleep", "${.env:ARGS#1/3}"]' cut/scenario.json || fail "the operator in the value does not end the command"
echo 'ARGS=SWORD&FISH' >.env
exits 2 "$SIMULATE" test --dry-run
says err 'Put the variable in single quotes'
