# shellcheck shell=sh
# What the tests under a real mpirun share. Read it after script.sh. Rank 0 works in the folder `lead`, and two more ranks in `far`,
# which stands for another machine: it has its own temporary folder, and no variable WORD.
: "${scratch:?}"
needs mpirun
# Open MPI leaves memory behind that a sanitizer would take for our own leaks.
export ASAN_OPTIONS="${ASAN_OPTIONS:+$ASAN_OPTIONS:}detect_leaks=0"
mkdir "$scratch/lead" "$scratch/lead/kept" "$scratch/far" "$scratch/far-tmp"
cd "$scratch/lead" || exit 1

launch() {
  mpirun --allow-run-as-root --oversubscribe --bind-to none --mca pml ob1 --mca btl self,vader --mca oob_tcp_if_include lo \
    --mca odls_base_sigkill_timeout 0 "$@"
}
launch -n 2 true >/dev/null 2>&1 || skip "mpirun does not run here"
[ -e "$FAULTLINE_BUILD_DIR/lib/faultline/tool_ranks.so" ] || skip "built without MPI"

ranks() {
  launch -n 1 "$SIMULATE" "$@" : -n 2 --wdir "$scratch/far" env -u WORD TMPDIR="$scratch/far-tmp" "$SIMULATE" "$@"
}

# keep_answer NAME: moves the folder `kept` away, and adds the last report without its wall-clock times.
keep_answer() {
  mkdir -p kept
  sed -E 's/ in [0-9.]+ ?[a-z]* of wall clock.*//; s/"(wall_seconds|seeds_per_second)":[^,]*,//g' "$scratch/out" >kept/report
  rm -rf "${scratch:?}/$1"
  mv kept "$scratch/$1"
  mkdir kept
}

# agree CODE ARGUMENT...: three ranks give the report and the folder `kept` of one process, and the far ones have made runs.
agree() {
  code=$1
  shift
  exits "$code" "$SIMULATE" "$@"
  keep_answer alone
  exits "$code" ranks "$@"
  keep_answer shared
  diff -r "$scratch/alone" "$scratch/shared" || fail "$*: three ranks give another answer than one process"
  says err 'runs of the other ranks: [1-9][0-9,]* by rank 1'
  [ ! -e "$scratch/far/kept" ] || fail "$*: a worker has written results"
}

# refused PATTERN ARGUMENT...
refused() {
  pattern=$1
  shift
  exits 2 ranks "$@"
  says err "rank 1 on .* $pattern"
  no_match --or-empty -E 'verdict|result|valid' "$scratch/out" || fail "$*: a verdict in spite of the refusal"
}
