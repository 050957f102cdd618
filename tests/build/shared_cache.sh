#!/bin/sh
# Two checkouts share what ccache keeps, unless a precompiled header differs: even in a comment, because g++ knows a header that it has
# read by its whole text, and would read one with another comment again.
set -eu
command -v ccache >/dev/null && command -v g++ >/dev/null || { echo "SKIPPED: no ccache here, or no g++ here"; exit 77; }
launch=$PWD/cmake/launch.sh
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export CCACHE_DIR="$scratch/cache"
unset CCACHE_DISABLE

# built NAME COMMENT VALUE: a checkout of one header and one source that needs it, compiled as CMake does.
built() {
  mkdir -p "$scratch/$1/build"
  cd "$scratch/$1/build"
  printf '#pragma once\n// %s\nstruct Told { int value; };\n' "$2" >../told.hpp
  printf '#include "told.hpp"\nint told() { return Told{%s}.value; }\n' "$3" >../told.cpp
  printf '#include <told.hpp>\n' >pch.hxx
  : >pch.hxx.cxx
  sh "$launch" "$scratch/$1" g++ "-I$scratch/$1" -x c++-header -include "$PWD/pch.hxx" -MD -MT pch -MF pch.d -o pch.hxx.gch \
    -c "$PWD/pch.hxx.cxx"
  sh "$launch" "$scratch/$1" g++ "-I$scratch/$1" -Winvalid-pch -Werror -include "$PWD/pch.hxx" -MD -MT told -MF told.d -o told.o \
    -c "$scratch/$1/told.cpp"
  rm -rf "${scratch:?}/$1"
}
hits() { ccache --print-stats | awk '/^(direct|preprocessed)_cache_hit/ { n += $2 } END { print n + 0 }'; }

built first "one comment" 3
[ "$(hits)" = 0 ] || { echo "an empty cache has $(hits) hits"; exit 1; }
built second "one comment" 3
[ "$(hits)" = 2 ] || { echo "equal files were compiled again: $(hits) hits and not 2"; exit 1; }
built third "another comment" 4
