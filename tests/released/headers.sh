#!/bin/sh
# headers.sh RELEASE CMAKE CXX: an installation has each header that the release installed, and no private one beyond them.
# The release's programs in C++ build against it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
cmake=$2
cxx=$3
cd "$scratch"
LC_ALL=C
export LC_ALL
include=prefix/include/faultline

# installs [FLAG...]: writes the headers that are there afterwards into `installed`, and "HEADER INCLUDED" into `includes`.
installs() {
  exits 0 "$cmake" --install "$FAULTLINE_BUILD_DIR" --prefix "$scratch/prefix" "$@"
  (cd "$include" && find . -type f) | cut -c 3- | sort >installed
  # A quoted name without a folder belongs to another library: "imgui.h".
  (cd "$include" && xargs grep -H '^ *# *include *".*/.*"') <installed | sed 's/:[^"]*"\([^"]*\)".*/ \1/' >includes
  [ -s includes ] || fail "no installed header includes another"
}

# released PATTERN: the headers that the release had in these components.
released() { awk -v components="$1" '!/^#/ && $2 ~ components { print $1 }' "$release/installed.txt" | sort; }

# Each line of `includes` whose header is not installed.
unresolved() { awk 'NR == FNR { there[$1]; next } !($2 in there)' installed includes; }

# none WORDS LIST
none() { [ -z "$2" ] || fail "$1: $2"; }

installs --component engine
none "the component engine has lost" "$(released engine | comm -23 - installed)"
# Students get this component, and it must not hold what their labs ask for.
grep -v '^#' "$FAULTLINE_SOURCE_DIR/cmake/data-headers.txt" | sort >data
none "the component engine has headers of protocols" "$(released protocols | comm -12 - installed | comm -23 - data)"
none "data headers that the component engine lacks" "$(comm -23 data installed)"
none "data headers with a handler" "$( (cd "$include" && xargs grep -l 'void on[_a-z]*(') <data)"
# The former path of a protocol's header is in this component, and works only together with the other one.
none "includes that the component engine lacks" "$(unresolved | awk '$1 !~ /^protocols\// || $2 !~ /^protocols\//')"

installs
none "the installation has lost" "$(released . | comm -23 - installed)"
none "includes that the installation lacks" "$(unresolved)"

# Whatever is installed becomes a promise. So a header is there only if a release had it, api.md names it, or such a one needs it.
# The page shortens a path to its end, and writes * for all files of a folder.
grep -o -E '[a-z_/*]+\.hpp' "$FAULTLINE_SOURCE_DIR/docs/reference/api.md" | sed 's,\*,[^/]*,; s,.*,(^|/)&$,' >named
{
  awk '!/^#/ { print $1 }' "$FAULTLINE_SOURCE_DIR"/tests/released/*/installed.txt
  grep -E -f named installed
} | sort -u >public
while :; do
  awk 'NR == FNR { public[$1]; print; next } $1 in public { print $2 }' public includes | sort -u >needed
  ! cmp -s public needed || break
  mv needed public
done
none "private headers are installed" "$(comm -13 public installed)"

exits 0 "$cxx" -std=c++20 -fsyntax-only -I "$include" "$release/programs/headers.cpp"

# The command line is that of modules.md.
exits 0 "$cxx" -std=c++20 -O1 -shared -fPIC -I "$include" "$release/programs/module.cpp" -o kettle.so
exits 1 prefix/bin/simulate run "$release/inputs/kettle.json" --load ./kettle.so --json
[ "$(jq -r .digest out)" = "$(jq -r .digest "$release/program-bundles/module-kettle.json")" ] ||
  fail "the module gives another run: $(jq -r .digest out)"
