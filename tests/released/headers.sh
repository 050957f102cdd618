#!/bin/sh
# headers.sh RELEASE CMAKE CXX: an installation has the headers that the manual names, what these include, and no others. The
# release's programs in C++ build against it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
cmake=$2
cxx=$3
cd "$scratch"
export LC_ALL=C
include=prefix/include/faultline

installs() { # [FLAG...]
  exits 0 "$cmake" --install "$FAULTLINE_BUILD_DIR" --prefix "$scratch/prefix" "$@"
  (cd "$include" && find . -type f) | cut -c 3- | sort >installed
}

# Students get this component, and it must not hold what their labs ask for.
installs --component engine
[ -z "$(sed -n '\,^protocols/parts/[^d],d; \,^protocols/,p' installed)" ] || fail "the component engine has protocols: $(cat installed)"

# The other pages are about the sources. The compiler says what these headers include.
installs
(cd "$FAULTLINE_SOURCE_DIR" && find README.md docs labs examples \( -name '*.md' -o -name '*pp' \) ! -path 'docs/project/*' \
  ! -name hacking.md -exec grep -o -h -E '\b(sim|protocols|tools|viz)/[a-z0-9_/]+\.hpp' {} +) | sort -u | sed 's/.*/#include <&>/' >all.cpp
exits 0 "$cxx" -std=c++23 -pedantic-errors -fsyntax-only -MD -MF needed.d -I "$include" all.cpp
tr ' ' '\n' <needed.d | sed -n "s,^$include/,,p" | sort -u | diff - installed || fail "headers that nobody needs are installed (>)"

exits 0 "$cxx" -std=c++23 -fsyntax-only -I "$include" "$release/programs/headers.cpp"
# The command line is that of modules.md.
for module in courier witnesses; do
  exits 0 "$cxx" -std=c++23 -O1 -shared -fPIC -DAS_MODULE -I "$include" "$release/programs/$module.cpp" -o $module.so
  exits 0 prefix/bin/simulate validate "$release/inputs/$module.json" --load ./$module.so
done
exits 1 prefix/bin/simulate replay "$release/program-bundles/lasso.json" --load ./courier.so
