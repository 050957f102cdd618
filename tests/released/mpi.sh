#!/bin/sh
# mpi.sh RELEASE: mpi.h still has each name that it had in a release, and a program that uses each of its functions links.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq cc
unset FAULTLINE_CC FAULTLINE_CXX
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
cd "$scratch"

# The preprocessor removes the comments, and -dD keeps the macros.
echo '#include <mpi.h>' >names.c
exits 0 "$SIMULATE" cc -E -dD names.c
grep -o -w -E 'MPI_[A-Za-z0-9_]+' out | LC_ALL=C sort -u >now
lost=$(jq -r '."mpi.h"[]' "$release/words.json" | cat - "$release/mpi-constants.txt" | LC_ALL=C sort -u | LC_ALL=C comm -23 - now)
[ -z "$lost" ] || fail "mpi.h has lost: $lost"

{
  echo '#include <mpi.h>'
  echo 'void (*functions[])(void) = {'
  sed 's/.*/  (void (*)(void))&,/' "$release/mpi-functions.txt"
  echo '};'
  echo 'int main(int argc, char** argv) { return functions[argc] == 0; }'
} >functions.c
exits 0 "$SIMULATE" cc functions.c -o functions
