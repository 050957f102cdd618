# shellcheck shell=sh
# For the tests of MPI, after tests/support/script.sh.
mpirun() { "$SIMULATE" mpirun "$@"; }

# finds MISTAKE CLAIM SENTENCE OPTION...: $program of tests/mpi makes this mistake. @ in the sentence is the place of the mistake.
finds() {
  mistake=$1 claim=$2 sentence=$3
  shift 3
  line=$(grep -n -m 1 "IS(\"$mistake\")" "$FAULTLINE_SOURCE_DIR/tests/mpi/${program:?}.c" | cut -d : -f 1)
  exits "$([ "$claim" = calls-supported ] && echo 2 || echo 1)" mpirun -n "${ranks:?}" "$@" "./$program" "$mistake"
  sed -i 's/ (from [^)]*)//g' err
  says err "mpi.$claim, seed .* $(echo "$sentence" | sed "s/@/at $program.c:$line/g")"
}
