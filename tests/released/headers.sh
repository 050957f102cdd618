#!/bin/sh
# headers.sh RELEASE CMAKE CXX: an installation has each header that the release installed. The release's programs in C++ build
# against it.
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

exits 0 "$cxx" -std=c++23 -fsyntax-only -I "$include" "$release/programs/headers.cpp"

# module_repeats PROGRAM SCENARIO BUNDLE, if the release has that program. The command line is that of modules.md.
module_repeats() {
  [ -f "$release/programs/$1" ] || return 0
  exits 0 "$cxx" -std=c++23 -O1 -shared -fPIC -I "$include" "$release/programs/$1" -o module.so
  code=$(jq 'if .verdict == "ok" then 0 else 1 end' "$release/program-bundles/$3")
  exits "$code" prefix/bin/simulate run "$release/inputs/$2" --load ./module.so --json
  same_text "$(jq -r .digest out)" "$(jq -r .digest "$release/program-bundles/$3")" || fail "$1 gives another run: $(jq -r .digest out)"
}
module_repeats module.cpp kettle.json module-kettle.json
module_repeats replayed.cpp meter.json replayed-meter.json
[ -f module.so ] || fail "the release has no module"
