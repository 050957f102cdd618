#!/bin/sh
# commands.sh CTEST: the tests that `./faultline test` runs have each command in a script, and cases, a script or mutants for each system.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq

# A folder of its own, or ctest would overwrite the log of the run that this test is part of.
echo "subdirs(\"$FAULTLINE_BUILD_DIR\")" >"$scratch/CTestTestfile.cmake"
"$1" --test-dir "$scratch" --show-only=json-v1 -LE 'labs|pages|long' | jq -r '.tests[].command[]?' | sort -u >"$scratch/words"
grep '[.]sh$' "$scratch/words" | xargs cat >"$scratch/scripts"

for command in $("$SIMULATE" completion --words ''); do
  grep -q -E "(SIMULATE\"|simulate\"|ends [0-9]) $command( |$)" "$scratch/scripts" || fail "no quick test calls simulate $command"
done
for index in protocols/*/*/index.tsv; do
  system=$(basename "$(dirname "$index")")
  grep -q -E "/test_$system\$|/cli/$system.sh\$" "$scratch/words" && continue
  # Every mutant has a quick test, which also runs the correct system.
  grep -q -F "\"protocol\": \"$(head -n 1 "$index" | cut -f 1)\"" scenarios/mutants/*.json ||
    fail "no quick test is about the system $system"
done
