#!/bin/sh
# What the linters take for a change, and that no change can exempt itself; and through which sources clang-tidy reads it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3 git

unset FAULTLINE_BASE
changes() { python3 "$FAULTLINE_SOURCE_DIR/.ci/changes.py" "$@"; }
commit() {
  git add .
  git -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -q -m "$1"
}
prints() { # LINE...
  printf '%s\n' "$@" | diff - "$scratch/out" || fail "< is expected, > was printed"
}
waits() { # CHECK PATH...
  exits 0 changes list "$1"
  shift
  if [ $# -eq 0 ]; then [ ! -s "$scratch/out" ] || fail "these have not changed: $(cat "$scratch/out")"; else prints "$@"; fi
}

mkdir "$scratch/origin"
cd "$scratch/origin"
git init -q -b main
mkdir -p .ci sim tools tests
printf '#include "sim/b.hpp"\n#include "sim/a.hpp"\nint moved(int a, int b);\n' >sim/moved.cpp
echo 'int edited = 1;' >sim/edited.cpp
echo 'int header = 1;' >sim/header.hpp
printf '#include "sim/header.hpp"\nint includer;\n' >sim/includer.cpp
echo 'int old_test = 1;' >tests/old.cpp
echo 'a=1' >tools/script.sh
echo tests/old.cpp >.ci/unlinted.txt
commit release
git rev-parse --short HEAD >.ci/last-release.txt
commit 'name the release'
waits tidy

rm sim/moved.cpp
printf '#include "tools/a.hpp"\n#include "tools/b.hpp"\n\nint moved(int a,\n          int b);\n' >tools/moved.cpp
echo 'int edited = 2;' >sim/edited.cpp
echo 'int header = 2;' >sim/header.hpp
echo 'int added;' >sim/added.cpp
echo 'int old_test = 2;' >tests/old.cpp
echo 'a =1' >tools/script.sh
echo sim/added.cpp >>.ci/unlinted.txt
commit change
git clone -q --depth 1 "file://$PWD" "$scratch/shallow"
(cd "$scratch/shallow" && exits 1 changes base && says err 'git fetch --unshallow')
git clone -q "file://$PWD" "$scratch/clone"
cd "$scratch/clone"
waits tidy sim/added.cpp sim/edited.cpp sim/header.hpp
waits shellcheck tools/script.sh

# A branch is judged by what it has added, unless it is told a base.
echo 'int edited = 3;' >sim/edited.cpp
commit branch
waits tidy sim/edited.cpp
(export FAULTLINE_BASE=HEAD && waits tidy)
(export FAULTLINE_BASE=nothing && exits 1 changes list tidy && says err 'no commit')

# The build compiles four sources together. The one that neither differs nor includes the header is not read.
here=$(pwd -P)
unity=$here/build/Unity/unity.cxx
mkdir -p build/Unity
printf '#include "%s"\n' "$here/sim/added.cpp" "$here/sim/edited.cpp" "$here/sim/includer.cpp" "$here/tools/moved.cpp" >"$unity"
printf '[{"directory": "%s", "file": "%s", "command": "c++ -c %s"}]' "$here" "$unity" "$unity" >build/compile_commands.json
printf '%s\n' sim/added.cpp sim/edited.cpp sim/header.hpp | python3 "$FAULTLINE_SOURCE_DIR/.ci/tidy_units.py" build >"$scratch/units"
xargs cat <"$scratch/units" | sed 's,.*/\(.*\)",\1,' >"$scratch/out"
prints added.cpp edited.cpp includer.cpp
