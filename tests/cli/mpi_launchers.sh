#!/bin/sh
# The flags of the launchers of Open MPI and MPICH: each is carried out, named as having no effect, or refused by name.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc
PATH=$("$SIMULATE" cc --print-path):$PATH
mkdir -p "$scratch/here/there"
cd "$scratch/here"
exits 0 mpicc "$FAULTLINE_SOURCE_DIR/tests/drop_in/ranks.c" -o ranks
prints() { # LINES WORD...: the ranks' lines in their order, each with a semicolon after it
  lines=$1
  shift
  exits 0 mpiexec "$@"
  [ "$(sort "$scratch/out" | tr '\n' ';')" = "$lines" ] || fail "mpiexec $*: $(cat "$scratch/out")"
}
refuses() { # SENTENCE WORD...
  sentence=$1
  shift
  exits 2 mpiexec "$@"
  says err "$sentence"
}

prints '0/2 WORD= in /here;1/2 WORD= in /here;' --oversubscribe --allow-run-as-root -np 2 ranks
no_match 'no effect' "$scratch/err" || fail "a flag that holds anyway needs no remark"
prints '0/1 WORD= in /here [-x] [y];' --bind-to none --mca btl self -mca a b --map-by=core -H localhost:4 -c 1 ./ranks -x y
says err 'no effect .*: --bind-to, --mca, -mca, --map-by, -H job'
prints '[0] 0/1 WORD= in /here;' -l -stdin none -n 1 ./ranks
# All words after the program are the program's, as with the real launchers.
prints '0/1 WORD= in /here [--seeds] [1..2];' -n 1 ./ranks --seeds 1..2
exits 1 mpiexec -n 2 -x WORD=1 ./ranks deadlock --seeds 1..2
says err 'mpirun --seed 1 -n 2 -x WORD=1 -- ./ranks deadlock --seeds 1..2'
exits 0 env FAULTLINE_MPIRUN='--seeds 1..3' mpirun -n 2 ./ranks
says err 'with 3 seeds'
cp ranks there/elsewhere
prints '0/1 WORD= in /here;' -n 1 -path there elsewhere
exits 0 env PATH="$PWD/there:$PATH" mpiexec -n 1 elsewhere

refuses '--output-filename is not supported: --tag-output' --output-filename log -n 1 ./ranks
refuses '-configfile is not supported' -configfile job
refuses '-genvnone is not supported' -genvnone ./ranks
refuses '-hostfile cannot give the number of ranks' -hostfile hosts ./ranks
refuses '--mca needs two values' --mca btl
refuses '-genv needs a name and a value' -genv WORD
refuses 'unknown option -frobnicate' -frobnicate ./ranks
refuses 'a program must follow each colon' -n 1 ./ranks :
refuses '--seed cannot follow a colon' -n 1 ./ranks : --seed 2 ./ranks
refuses '-np: found "0"' -n 1 ./ranks : -np 0 ./ranks
refuses 'WORD cannot be set for the first program alone' -env WORD 1 -n 1 ./ranks : -n 1 ./ranks
prints '0/1 WORD= in /here [:];' -n 1 -- ./ranks :

prints '0/1 WORD=a=b in /here;' -n 1 -x HOME -x WORD=a=b ./ranks
prints '0/1 WORD=a b in /here;' -genv WORD 'a b' -n 1 ./ranks
prints '0/1 WORD= in /there;' -wdir there -n 1 ./ranks
prints '0/1 WORD= in /there;' -wdir there -n 1 ./elsewhere
prints '0/3 WORD=all in /here [a];1/3 WORD=own in /there [b];2/3 WORD=own in /there [b];' \
  -genv WORD=all -n 1 ./ranks a : -np 2 -env WORD own -wdir there ./ranks b
