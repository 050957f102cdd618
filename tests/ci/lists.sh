#!/bin/sh
# What a machine with all packages and Catch2 2 would not notice.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# A skipped test names what to install. Debian has no package of .NET or micromamba.
for program in $(sed -n 's/^ *needs \([a-zA-Z0-9_+ -]*\)$/\1/p' tests/*/*.sh | xargs -n 1 | sort -u | grep -v -x -e dotnet -e micromamba); do
  cut -f 1 tests/support/packages.tsv | grep -q -x -F "$program" || fail "tests/support/packages.tsv has no package for $program"
done

# A landing compiles the tests only with Catch2 2, and Debian 13 has version 3.
no_match -r -n --include='*.[ch]pp' 'Catch::' tests protocols || fail "the names in Catch:: differ between its versions; use the macros alone"
