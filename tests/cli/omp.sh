#!/bin/sh
# simulate omp: right programs pass, each mistake is named with its lines, and time follows Amdahl and Graham.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs gcc g++
unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC FAULTLINE_CXX
tests=$FAULTLINE_SOURCE_DIR/tests/openmp
cd "$scratch"

for source in "$FAULTLINE_SOURCE_DIR"/examples/openmp/*.c "$tests/chunks.c" "$tests/right.c" "$tests/wrong.c"; do
  exits 0 "$SIMULATE" cc -fopenmp "$source" -o "$(basename "$source" .c)"
done
exits 0 "$SIMULATE" cc -fopenmp -O2 "$tests/right.c" -o optimised
exits 0 "$SIMULATE" c++ -fopenmp "$tests/library.cxx" -o library
omp() { "$SIMULATE" omp "$@"; }
# member NAME: its first value in the last report.
member() { grep -o "\"$1\":[^,}]*" out | head -n 1 | cut -d : -f 2; }
# between LEAST NAME MOST
between() {
  awk -v it="$(member "$2")" "BEGIN { exit !(it ~ /^ *-?[0-9]/ && $1 <= it + 0 && it + 0 <= $3) }" || fail "$2 is $(member "$2"), not from $1 to $3"
}

# ---- Right programs.
exits 0 omp ./right --seeds 1..10
says out '^all right program ./right, 10 seeds .* on 256 threads'
exits 0 omp ./optimised --seeds 11..15 --runtime llvm
exits 0 omp ./right --threads 1
exits 0 omp ./fibonacci --threads 3
says out '^2584 .* tasks 8,360'
echo 20 | omp ./library --seeds 1..4 >out || fail "library: $(cat out)"
says out '^20 texts in'

# A seed repeats, with the program's own clock and whether or not it is traced. Another seed differs.
echo 20 | omp ./library --seed 3 --threads 4 --json >first
echo 20 | omp ./library --seed 3 --threads 4 --json --trace library.jsonl | same_bytes - first || fail "a seed does not repeat"
between_seeds=$(for seed in 1 2 3 4; do omp ./triangle 50 --threads 4 --seed $seed --chunks | grep -A 9 '^  threads' | cksum; done)
[ "$(echo "$between_seeds" | sort -u | wc -l)" -gt 1 ] || fail "all seeds deal alike"

exits 0 "$SIMULATE" cc -fopenmp -O2 -flto "$FAULTLINE_SOURCE_DIR/examples/openmp/sum.c" -o linked_late
exits 1 omp ./linked_late --threads 4
says out 'data race'
head -c 5000 right >truncated
chmod +x truncated
exits 2 omp ./truncated
says err 'truncated or damaged'

# ---- Mistakes. found CODE CASE WORDS: the report has the words, and each line of wrong.c that is marked with the case.
found() {
  exits "$1" omp ./wrong "$2" --threads 4
  cat err >>out
  says out "$3"
  case $2 in stack | exit) ;; *) file_has "$tests/wrong.c" "// $2\$" ;; esac
  grep -n "// $2\$" "$tests/wrong.c" | while IFS=: read -r line _; do says out "wrong.c:$line\\>"; done
}
found 1 shift 'data race on a '
found 1 heap 'data race of these two accesses'
found 1 two-names 'data race on counter '
found 1 overlap 'data race of these two accesses'
found 1 text 'data race of these two accesses'
found 1 atomic 'data race on real .*writes atomically'
found 1 relaxed 'data race on x '
found 1 tasks 'data race on x'
found 1 grandchild 'data race on counter'
found 1 barrier 'deadlock .*thread 1 waits in the barrier'
found 1 twice 'deadlock .*which it took'
found 1 unset 'a lock that is not set is unset'
found 1 null 'crashed (Segmentation fault) thread 2'
found 1 stack 'a stack is full'
found 1 exit 'exit code 3'
found 2 target 'a .target. region is not supported'
found 2 pthread 'pthread_create or std::thread is not supported'
exits 0 omp ./wrong nothing
# On a busy machine, the wall clock may end it first.
exits 1 omp ./wrong endless --cpu-limit 1s
says out 'endless the program did not end in'

! echo 20 | omp ./library unprotected >out || fail "the race in a vector is missed"
says out "data race on all thread . writes at library.cxx:$(grep -n '// unprotected' "$tests/library.cxx" | cut -d : -f 1)"
exits 1 omp ./sum --seed 3 --json
says out '"seed":3,"threads":8,"finding":{"kind":"data-race","text":"on sum","variable":"sum".*"file":"sum.c","line":7'
exits 0 omp ./sum --threads 1
exits 1 ./sum
says err 'a data race'

# Only some seeds have the deadlock, and the command of the report repeats it.
exits 1 omp ./transfer --seeds 1..20
says out '^120 80 .*waits for the lock bob at transfer.c:16, which thread .* took at transfer.c:23'
says out 'speed-up 0\... .* 0\...\( to 0\...\)* on 256 threads'
exits 1 sh -c "$(sed -n 's/^reproduce  //p' out)"
says out 'deadlock'

# ---- Chunks, against libgomp itself and the lists of LLVM.
gcc -fopenmp "$tests/chunks.c" -o real-chunks
for schedule in static static,3 dynamic,7 guided guided,7 auto; do
  for threads in 3 4; do
    OMP_SCHEDULE=$schedule OMP_NUM_THREADS=$threads OMP_WAIT_POLICY=passive ./real-chunks 1 2 10 100 1237 >real
    omp ./chunks 1 2 10 100 1237 --threads $threads --schedule $schedule | head -n 5 | same_bytes - real ||
      fail "$schedule on $threads threads differs from libgomp"
  done
done
exits 0 omp ./triangle 100 --threads 4 --schedule guided,7 --runtime llvm --chunks
says out 'triangle.c:8, guided,7, 100 iterations sizes 12 11 9 8 7 7 7 7 7 7 7 7 4 threads'
exits 0 omp ./triangle --threads 4 --schedule dynamic,10 --runtime llvm --json
between 1 steals 100

# ---- Time.
for pair in 2:1.905 4:3.478 8:5.926 16:9.143; do
  exits 0 omp ./amdahl --threads "${pair%:*}" --json
  between "${pair#*:} - 0.01" speed-up "${pair#*:} + 0.01"
done
exits 0 omp ./triangle --threads 4 --schedule static --json
between 1.74 imbalance 1.76
between 0.42 waiting 0.44
# Graham: at most work / p + (1 - 1/p) * longest. The longest of 1,000 rows is 1/500 of the work.
exits 0 omp ./triangle --threads 4 --schedule dynamic --chunk-cost 0s --json
between '1 / (1 / 4 + 0.75 / 500)' speed-up 4
exits 0 omp ./triangle --threads 4 --schedule static,1 --slow 2=50% --json
between 1.98 speed-up 2.02
exits 0 omp ./triangle --threads 4 --schedule dynamic --slow 2=50% --json
between 3.35 speed-up 3.5

# ---- A trace has a lane for each thread, and the finding.
exits 0 omp ./right --threads 7 --trace right.jsonl.zst
exits 0 "$SIMULATE" export right.jsonl.zst --to perfetto
says out '"t6"'
exits 1 omp ./sum --threads 3 --trace sum.jsonl
exits 0 "$SIMULATE" export sum.jsonl --to story
says out 'program.no-data-race.* on sum'
for seed in $(seq 20); do omp ./transfer --seed "$seed" --trace transfer.jsonl >out || break; done
says transfer.jsonl '"text":"lock","detail":"at transfer.c:16"'
[ "$(grep -c '"text":"lock".*"waits_for":\["t[0-9]*"\]' transfer.jsonl)" -eq 2 ] || fail "the trace lacks the cycle of the deadlock"

# ---- Bad input.
exits 2 omp ./real-chunks
says err 'not linked with .* runtime. Build it with'
exits 2 omp ./missing
says err 'no such file'
exits 2 omp ./sum --schedule fastest
says err 'no schedule such as'
exits 2 omp ./sum --slow 2
says err 'a thread and a speed'
exits 2 omp ./sum --access-cost 0s
exits 2 omp ./sum --seeds 9..1
exits 2 omp ./sum --trace sum
exits 0 env OMP_PROC_BIND=true OMP_NUM_THREADS=5 "$SIMULATE" omp ./amdahl --slow 5=10%
says err 'OMP_PROC_BIND has no effect.*no thread 5'
says out 'seed 1, 5 threads'
