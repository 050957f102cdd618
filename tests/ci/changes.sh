#!/bin/sh
# What CI takes for a change in each tier, and that no change can certify itself; and through which sources clang-tidy reads it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs python3 git

export XDG_CACHE_HOME="$scratch/cache"
unset FAULTLINE_BASE
changes() { python3 "$FAULTLINE_SOURCE_DIR/.ci/changes.py" "$@"; }
commit() {
  git add .
  git -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -q -m "$1"
}
prints() { # LINE...
  printf '%s\n' "$@" | diff - "$scratch/out" || fail "< is expected, > was printed"
}

tier=''
base() { changes base ${tier:+"$tier"} | cut -d ' ' -f 1; }
list() { changes list "$1" "$(base)" ${tier:+"$tier"}; }
has_base() { [ "$(base)" = "$(git rev-parse "$1")" ] || fail "the base is $(changes base), and not $1"; }

waits() { # CHECK PATH...
  list "$1" | cut -d ' ' -f 2 >"$scratch/out"
  shift
  if [ $# -eq 0 ]; then [ ! -s "$scratch/out" ] || fail "these have passed, and wait: $(cat "$scratch/out")"; else prints "$@"; fi
}
passes() { # CHECK...
  for check; do list "$check" | changes record "$check"; done
}

mkdir "$scratch/origin"
cd "$scratch/origin"
git init -q -b main
mkdir -p .ci sim tools tests/released
printf '#include "sim/b.hpp"\n#include "sim/a.hpp"\nint moved(int a, int b);\n' >sim/moved.cpp
echo 'int edited = 1;' >sim/edited.cpp
echo 'int header = 1;' >sim/header.hpp
printf '#include "sim/header.hpp"\nint includer;\n' >sim/includer.cpp
echo 'int old_test = 1;' >tests/old.cpp
echo 'a=1' >tools/script.sh
echo tests/old.cpp >.ci/unlinted.txt
commit release
git rev-parse --short HEAD >tests/released/releases.txt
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

# A pass holds for one check, in every checkout of the machine, and for the text that was checked.
list tidy >"$scratch/checked"
echo 'int added = 1;' >sim/added.cpp
changes record tidy <"$scratch/checked"
waits tidy sim/added.cpp
waits commands sim/added.cpp sim/edited.cpp sim/header.hpp
(cd ../origin && waits tidy)

echo 'char space = '"' '"';' >sim/literal.cpp
cp tools/script.sh tests/script.sh
passes tidy
list shellcheck | grep tests/script.sh | changes record shellcheck
sed -i "s/' '/'\t'/" sim/literal.cpp
waits tidy sim/literal.cpp
waits shellcheck tools/script.sh
rm sim/literal.cpp tests/script.sh
echo 'int added = 2;' >sim/added.cpp

# The full tier believes no record, and no other base than the release.
passes tidy
tier=--full
(export FAULTLINE_BASE=HEAD && waits tidy sim/added.cpp sim/edited.cpp sim/header.hpp)
tier=''
rm -r "$XDG_CACHE_HOME"

# The first tier takes what a branch has added, or the base that it is told.
echo 'int edited = 3;' >sim/edited.cpp
commit branch
has_base origin/main
waits tidy sim/edited.cpp
(export FAULTLINE_BASE=HEAD && waits tidy)
(export FAULTLINE_BASE=nothing && exits 1 changes base && says err 'no commit')

# Without either, it takes as many of the newest commits as fit its time, and at least one.
add_sources() { # NAME COUNT
  for number in $(seq "$2"); do echo "int $1_$number;" >"sim/$1_$number.cpp"; done
  commit "$1"
}
cd "$scratch/origin"
add_sources early 100
has_base HEAD~3
add_sources late 100
has_base HEAD~1
changes base | grep -q 'left to the full tier' || fail "it does not say what is left out"
add_sources many 200
has_base HEAD~1
passes tidy commands
has_base HEAD~2
cd "$scratch/clone"

# The build compiles four sources together. The one that neither differs nor includes the header is not read.
here=$(pwd -P)
unity=$here/build/Unity/unity.cxx
mkdir -p build/Unity
printf '#include "%s"\n' "$here/sim/added.cpp" "$here/sim/edited.cpp" "$here/sim/includer.cpp" "$here/tools/moved.cpp" >"$unity"
printf '[{"directory": "%s", "file": "%s", "command": "c++ -c %s"}]' "$here" "$unity" "$unity" >build/compile_commands.json
printf '%s\n' sim/added.cpp sim/edited.cpp sim/header.hpp | python3 "$FAULTLINE_SOURCE_DIR/.ci/tidy_units.py" build >"$scratch/units"
xargs cat <"$scratch/units" | sed 's,.*/\(.*\)",\1,' >"$scratch/out"
prints added.cpp edited.cpp includer.cpp
