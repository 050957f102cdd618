#!/bin/sh
# Builds build/allreduce. `simulate lab check` runs this. Your file is compiled by itself, so nothing in it changes check.c.
set -eu
simulate=${SIMULATE:-simulate}
mkdir -p build
rm -f build/allreduce
"$simulate" cc -c -include mpi.h -include stdio.h -include stdlib.h allreduce.c -o build/allreduce.o

# The library's own collectives are not allowed. Nor is what would end the program before check.c has seen the sums.
collectives='I?(all|All)?([Rr]educe(_scatter.*)?|[Gg]atherv?|toall[vw]?)|I?([Bb]cast|[Ss]catterv?|[Ss]can|[Ee]xscan)'
used=$(nm -u build/allreduce.o | awk '{ print $NF }' | grep -E "^(P?MPI_($collectives|Finalize)|dlv?sym|main)\$" | head -n 1)
if [ -n "$used" ]; then
  echo "allreduce.c: it calls $used. Use only sends and receives, and return when you have the sums" >&2
  exit 1
fi

# All other names of your file stay its own, and replace no function that check.c calls.
objcopy --keep-global-symbol=all_reduce build/allreduce.o
"$simulate" cc check.c build/allreduce.o -o build/allreduce
