#!/bin/sh
# promised_headers.sh CMAKE CXX: whatever is installed becomes a promise. So an installation has the headers of the releases and those
# that api.md makes public, and any other only in a folder detail. It has each header that a page offers, and all of them are C++23.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cmake=$1
cxx=$2
source=$FAULTLINE_SOURCE_DIR
cd "$scratch"
LC_ALL=C
export LC_ALL

# none WORDS LIST
none() { [ -z "$2" ] || fail "$1: $2"; }

awk '!/^#/ { print $1 }' "$source"/tests/released/*/installed.txt | sort -u >released
grep -v '^#' "$source/cmake/released-headers.txt" | sort | diff released - || fail "released-headers.txt (>) differs from the releases (<)"
sed -n '/^## Public headers/,$p' "$source/docs/reference/api.md" | grep -o -E '[a-z0-9_/]+\.hpp' | sort -u >public
sort -u released public >promised

exits 0 "$cmake" --install "$FAULTLINE_BUILD_DIR" --prefix "$scratch/prefix"
(cd prefix/include/faultline && find . -type f) | cut -c 3- | sort >installed
none "promised headers are not installed" "$(comm -23 promised installed)"
none "private headers are installed outside of a folder detail" "$(comm -13 promised installed | sed '\,/detail/,d')"
none "headers in a folder detail are promised" "$(sed -n '\,/detail/,p' promised)"

# They include nothing that is not installed. Those of the viewer's window need Dear ImGui.
grep -v -E '^viz/(app|panels)/' promised | sed 's/.*/#include <&>/' >all.cpp
exits 0 "$cxx" -std=c++23 -pedantic-errors -fsyntax-only -I prefix/include/faultline all.cpp

# The other pages are about the sources, and about headers that the first release had.
(cd "$source" && find README.md docs labs -name '*.md' ! -path 'docs/project/*' ! -name hacking.md ! -name compatibility.md \
  -exec grep -o -h -E '\b(sim|protocols|tools|viz)/[a-z0-9_/]+\.hpp' {} +) | sort -u >offered
[ -s offered ] || fail "no page names a header"
none "pages offer headers that are not promised" "$(comm -23 offered promised)"

# The installation itself refuses a private header that a promised one includes.
mkdir -p tree/cmake tree/docs/reference tree/sim/detail
echo sim/old.hpp >tree/cmake/released-headers.txt
touch tree/cmake/data-headers.txt tree/docs/reference/api.md tree/sim/new.hpp tree/sim/detail/new.hpp
installs_with() { # CODE HEADER
  echo "#include \"$2\"" >tree/sim/old.hpp
  exits "$1" "$cmake" -Dsource="$scratch/tree" -Dbinary="$scratch/tree" -Ddestination=include -Dcomponent=engine \
    -DCMAKE_INSTALL_PREFIX="$scratch/small" -P "$source/cmake/install-headers.cmake"
}
installs_with 1 sim/new.hpp
says err 'sim/new.hpp is private'
installs_with 0 sim/detail/new.hpp
[ -f small/include/sim/detail/new.hpp ] || fail "a header in a folder detail is not installed"
