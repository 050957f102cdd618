#!/bin/sh
# How CI counts: a skip fails unless it is allowed, and no failure is lost in the middle of a step.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs bash
cd "$scratch"

# closes CODE LINE STEPS
closes() {
  exits "$1" bash -e -u -o pipefail -c "source \"\$0\"; open_steps; $3; close_steps" "$FAULTLINE_SOURCE_DIR/.ci/steps.sh"
  [ "$(tail -n 1 out)" = "$2" ] || fail "$3: closes with $(tail -n 1 out), should be $2"
}

closes 0 '1 passed, 0 failed' 'step a true'
closes 1 '1 passed, 1 failed' 'step a needs no-such-program; step b true'
closes 1 '5 passed, 2 failed' 'step a echo "5 passed, 0 failed, 2 skipped"'
closes 0 '0 passed, 0 failed, 1 skipped' 'step instructions skip "the counts are recorded for g++ 16 on x86-64"'
closes 1 '0 passed, 1 failed' 'step instructions needs no-such-program'
allowed='skipped: cli.maelstrom_dotnet: no dotnet here'
closes 0 '5 passed, 0 failed, 1 skipped' "step a printf '%s\\n' '$allowed' '5 passed, 0 failed, 1 skipped'"
closes 1 '5 passed, 1 failed, 1 skipped' "step a printf '%s\\n' '$allowed' 'skipped: cli.test: no dotnet here' '5 passed, 0 failed, 2 skipped'"
closes 1 '1 passed, 1 failed' 'early() { false; true; }; step a early; step b true'
closes 1 '5 passed, 1 failed' 'late() { echo "5 passed, 0 failed"; false; }; step a late'
closes 1 '7 passed, 1 failed' 'step a printf "%s\n" "5 passed, 1 failed" "2 passed, 0 failed"'

# The table and the functions name the same gates, and the table only folders that exist.
cd "$FAULTLINE_SOURCE_DIR"
sed -n 's/^gate_\([a-z0-9_]*\)().*/\1/p' .ci/gates/*.sh | tr _ - | sort >"$scratch/functions"
exits 0 bash .ci/run --list
cut -d ' ' -f 1 "$scratch/out" | sort | diff "$scratch/functions" - || fail "< has no row in .ci/gates.tsv, > has no function"
for path in $(grep -v '^#' .ci/gates.tsv | cut -f 3) $(grep -v '^#' .ci/unlinted.txt); do
  [ -e "$path" ] || fail "a list in .ci names $path, which is not there"
done
exits 2 bash .ci/run --list tools/labb
says err 'no file or folder'
(cd tools && exits 0 bash ../.ci/run --list lab "$FAULTLINE_SOURCE_DIR/tests/recovery")
says out 'course-project .* liveness '
exits 0 bash .ci/run --list ./playground/host/ Dockerfile
[ "$(cut -d ' ' -f 1 "$scratch/out" | xargs)" = 'dockerfile playground' ] || fail "these guard them: $(cat "$scratch/out")"
exits 2 bash .ci/run fuzz
says err 'no gate "fuzz".* fuzzers'
