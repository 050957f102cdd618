#!/bin/sh
# plain.sh CMAKE CXX: without a preset, CMake honours BUILD_TESTING and the flags of the build type, and no warning is an error.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

# flags BUILD: the distinct flags for optimisation, debugging and errors, in the order in which the compiler gets them.
flags() { grep '"command"' "$1/compile_commands.json" | awk '{ for (i = 1; i <= NF; ++i) if ($i ~ /^-(O|g|Werror)/) printf "%s ", $i; print "" }' | sort -u; }

exits 0 "$1" -S "$FAULTLINE_SOURCE_DIR" -B plain -G Ninja -DCMAKE_CXX_COMPILER="$2" -DCMAKE_BUILD_TYPE=Release \
  -DCMAKE_CXX_FLAGS_RELEASE='-Os -g' -DBUILD_TESTING=OFF -DCMAKE_DISABLE_FIND_PACKAGE_Catch2=ON
[ "$(flags plain)" = '-Os -g ' ] || fail "a packager asks for -Os -g, and gets: $(flags plain)"
no_match '"file": ".*_test[.]cpp' plain/compile_commands.json || fail "BUILD_TESTING is off, and these are built"
[ ! -e plain/CTestTestfile.cmake ] || fail "BUILD_TESTING is off, and there are tests"

exits 0 "$1" -S "$FAULTLINE_SOURCE_DIR" -B quick --preset release -DCMAKE_CXX_COMPILER="$2" -DBUILD_TESTING=OFF
[ "$(flags quick | xargs)" = '-O1 -O1 -Werror -O1 -Werror -O2 -O1 -Werror -O3' ] || fail "the preset has the flags: $(flags quick)"
