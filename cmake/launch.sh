#!/bin/sh
# Starts the compiler through ccache: launch.sh SOURCE_FOLDER COMPILER ARGUMENT...
#
# Every checkout shares one cache: paths below the source folder are hashed as relative ones. The sloppiness is for the precompiled
# headers, which would otherwise keep whoever uses them out of the cache.
export CCACHE_BASEDIR="$1" CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=pch_defines,time_macros
shift
# An account without a home of its own has no place for the cache, and ccache would fail.
[ -n "${CCACHE_DIR:-}${XDG_CACHE_HOME:-}" ] || [ -w "${HOME:-}" ] || export CCACHE_DISABLE=1

# While it makes a precompiled header, g++ reads the old one in place of the sources, if there is one. ccache would then hash the old
# one, and give the same result for any change of the sources. So the old one goes first.
#
# g++ knows a header that was read already by its whole text. So a precompiled header may serve only sources that are equal in their
# comments too, and ccache, which would otherwise compare without them, has to go by the files (depend mode).
header='' output='' before=''
for argument; do
  case $before$argument in
    -xc++-header) header=yes ;;
    -o*) output=$argument ;;
  esac
  before=''
  case $argument in
    -x | -o) before=$argument ;;
    # A profile knows a local function by the path of its file. ccache would make that relative in only one of the two builds.
    -fprofile-generate | -fprofile-use) export CCACHE_DISABLE=1 ;;
  esac
done
if [ "$header" ]; then
  rm -f "$output"
  export CCACHE_DEPEND=1
fi
PATH=$PATH:${1%/*} # in a conda environment that is not activated, it lies beside the compiler
exec ccache "$@"
