#!/bin/sh
# runners.sh pytest|node|go|go-test: the real runner causes a fault, and each of its cases is in the JUnit file.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3
needs_namespaces
export GOCACHE="${GOCACHE:-$scratch/go-cache}"
cp -R "$FAULTLINE_SOURCE_DIR/tests/servers/runners" app
cat >compose.yaml <<'END'
services:
  web: {image: x, command: sleep 999}
  tests: {image: x, working_dir: /app, volumes: ['./app:/app']}
END
cat >check.py <<'END'
import sys
from xml.etree import ElementTree
cases = ElementTree.parse("junit.xml").findall(".//testcase")
def only(word):
    [case] = [case for case in cases if word in case.get("name").lower()]
    return case
assert len(only("kills")) == len(only("adds")) == 0
assert "not today" in only("skipped").find("skipped").get("message")
failure = only("fails").find("failure")
assert "one <item> too many" in failure.get("message") and all(text in failure.text for text in sys.argv[1:])
END

lists() { # COMMAND FAILING-CASE [SEEDS]
  rm -rf faultline-test
  exits 1 "$SIMULATE" test --run "tests=$1" --exit-code-from tests --no-nemesis --seeds "1..${3:-1}" --jobs 1 --junit junit.xml
  says out "tests-1 exited with code 1: $2 failed"
  python3 check.py "failed in ${3:-1} of" --seed ' replay ' || fail "$1: $(cat junit.xml)"
}

case $1 in
  pytest)
    needs_modules pytest
    lists 'python3 -m pytest' test_cart.TestCart::test_fails
    lists 'PYTHONPATH=. python3 -m pytest -qs --junitxml=own.xml' test_cart.TestCart::test_fails
    exits 0 "$SIMULATE" test --run 'tests=python3 -m pytest -k skipped' --exit-code-from tests --no-nemesis --seeds 1 --jobs 1
    says out 'tests-1 skipped each of its test cases'
    ;;
  node)
    needs node
    lists 'node --test' cart::fails
    lists 'node --test --test-reporter=spec' cart::fails
    ;;
  go)
    needs go
    (cd app && go test -c -ldflags=-s -o suite)
    lists ./suite TestCart/fails 2
    exits 1 "$SIMULATE" run faultline-test/scenario.json --allow /bin/sh --seed 7 --junit junit.xml
    says out 'kill web-1, as tests-1 asks'
    python3 check.py '--seed 7'
    lists 'go tool test2json -p cart ./suite' TestCart/fails
    exits 0 "$SIMULATE" test --run 'tests=./suite || true' --exit-code-from tests --no-nemesis --seeds 1 --jobs 1
    says out 'exited with 0, though TestCart/fails failed'
    echo 'SECRET=too many' >secret.env
    echo 'services: {tests: {env_file: secret.env}}' >compose.override.yaml
    exits 1 "$SIMULATE" test --run tests=./suite --exit-code-from tests --no-nemesis --seeds 1 --jobs 1 --junit junit.xml
    no_match 'too many' junit.xml || fail "a secret is in the JUnit file"
    ;;
  go-test)
    needs go
    lists 'go test ./...' cart::TestCart/fails
    ;;
esac
