#!/bin/sh
# The lists of CI name only what exists, no tool escapes the sanitizers, and no fuzzer is left out.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

grep '^[a-z]' .ci/sanitized.txt | cut -d : -f 1 | xargs -n 1 | grep -v -x -e always -e full >"$scratch/folders"
grep -v '^#' .ci/unlinted.txt | cat - "$scratch/folders" >"$scratch/paths"
while read -r path; do
  [ -e "$path" ] || fail "a list in .ci names $path, which is not there"
done <"$scratch/paths"

for folder in tools/*/ tools/programs/*/ tools/parallel/*/; do
  [ "$folder" != tools/programs/ ] && [ "$folder" != tools/parallel/ ] || continue
  grep -q -x -F "${folder%/}" "$scratch/folders" || fail ".ci/sanitized.txt has no row for $folder"
done

for fuzzer in tests/fuzz/*.cpp; do
  grep -q "^${fuzzer%.cpp} .*: $(basename "$fuzzer" .cpp) :" .ci/fuzzers.txt || fail ".ci/fuzzers.txt has no row for $fuzzer"
done
for beginning in $(grep '^[a-z]' .ci/fuzzers.txt | cut -d : -f 1); do
  ls -d "$beginning"* >/dev/null || fail ".ci/fuzzers.txt names $beginning, with which no path begins"
done

# A skipped test names what to install. Debian has no package of .NET or micromamba.
for program in $(sed -n 's/^ *needs \([a-zA-Z0-9_+ -]*\)$/\1/p' tests/*/*.sh | xargs -n 1 | sort -u | grep -v -x -e dotnet -e micromamba); do
  cut -f 1 tests/support/packages.tsv | grep -q -x -F "$program" || fail "tests/support/packages.tsv has no package for $program"
done

# The first tier compiles the tests only with Catch2 2, and Debian 13 has version 3.
! grep -r -n --include='*.[ch]pp' 'Catch::' tests protocols || fail "the names in Catch:: differ between its versions; use the macros alone"
