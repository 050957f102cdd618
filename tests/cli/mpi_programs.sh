#!/bin/sh
# MPI programs, right and wrong: results, times, and the sentence for each mistake.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/mpi/finds.sh
. "$FAULTLINE_SOURCE_DIR/tests/mpi/finds.sh"
needs cc
cd "$scratch"
for source in tests/mpi/right.c tests/mpi/wrong.c examples/mpi/timing.c examples/mpi/head_to_head.c examples/mpi/race.c; do
  exits 0 "$SIMULATE" cc "$FAULTLINE_SOURCE_DIR/$source" -o "$(basename "$source" .c)"
done

for ranks in 1 2 3 4 7 8 13; do
  exits 0 mpirun -n "$ranks" --leaks --seeds 1..6 ./right
  says out '^all is right $'
done
exits 0 mpirun -n 13 --library open-mpi --seeds 1..2 ./right
exits 0 mpirun -n 3 ./right with-clocks
exits 0 mpirun -n 5 --set network.loss=3% --set network.duplicate=3% --set 'network.latency={"uniform": ["1us", "1ms"]}' --seeds 1..3 ./right

# The launcher folds common reductions, and a program cannot tell.
cases=$FAULTLINE_SOURCE_DIR/tests/mpi/cases
exits 0 "$SIMULATE" cc "$cases/fold_environment.c" -o fold_environment -lm
exits 0 mpirun -n 2 --seeds 1..3 ./fold_environment

# A rank shares one core with the simulator, unless its program may ask for its cores.
exits 0 "$SIMULATE" cc "$cases/cores.c" -o cores
exits 0 mpirun -n 1 ./cores
[ -n "${LD_PRELOAD:-}" ] || grep -q '^Cpus_allowed_list:.[0-9]*$' out || fail "a rank should have one core: $(cat out)"
exits 0 "$SIMULATE" cc -DASKS "$cases/cores.c" -o cores
exits 0 mpirun -n 1 ./cores
same_text "$(cat out)" "$(grep Cpus_allowed_list /proc/self/status)" || fail "a rank that asks should have all cores: $(cat out)"

# The closed forms of Thakur, Rabenseifner and Gropp, with 10 us and 1 ns a byte.
takes() { # MICROSECONDS RANKS CALL BYTES OPTION...
  time=$1 ranks=$2 call=$3 bytes=$4
  shift 4
  for seed in 1 2 3 4; do
    exits 0 mpirun -n "$ranks" --seed "$seed" "$@" ./timing "$call" "$bytes"
    says out "takes $time us"
  done
}
takes 3176 8 allreduce 1048576 --algorithm allreduce=recursive-doubling
takes 1895 8 allreduce 1048576
takes 1975 8 allreduce 1048576 --algorithm allreduce=ring
takes 140 8 allreduce 8 --algorithm allreduce=ring
takes 33 5 bcast 1000
takes 300 5 barrier 8 --latency 100us
takes 2030 2 allreduce 2000 --latency 30us --bandwidth 8Mbit/s
exits 0 mpirun --seeds 1..20 ./timing bcast 1000

# Buffering is the seed's choice up to the eager limit, and the same for all ranks in some seed.
exits 0 mpirun -n 2 ./head_to_head 131000
exits 1 mpirun -n 2 --buffering always ./head_to_head 132000
exits 1 mpirun -n 2 --buffering always --library open-mpi ./head_to_head 66000
exits 1 mpirun -n 40 --seeds 1..2 ./head_to_head
says err 'deadlock in a cycle of 40 rank 0 waits in MPI_Send at head_to_head.c:13 for rank 1 to receive 8 MPI_CHAR'
exits 1 mpirun --seeds 1..10 ./race
says err 'output depends on the seed: rank 0 prints .* MPI_Recv at race.c:12 matches rank'
exits 0 mpirun --seeds 1..10 --ignore output-repeats ./race

program=wrong ranks=2
exits 0 mpirun -n 2 --leaks ./wrong none
finds deadlock no-deadlock 'rank 0 waits in MPI_Recv @ for a message from rank 1 (tag 0) rank 1 waits in MPI_Recv @'
finds absent no-deadlock 'rank 1 waits in MPI_Recv @ .* rank 0 has called MPI_Finalize'
finds tag no-deadlock 'but the message of MPI_Sendrecv @ has tag 1'
finds polls no-deadlock 'rank 0 polls in MPI_Iprobe @' --set systems.0.config.poll_limit=10000
finds type types-match 'expects 1 MPI_FLOAT in MPI_Sendrecv @, but rank . sends 1 MPI_INT'
finds size types-match 'MPI_Sendrecv @ with room for 2 MPI_INT, but rank . sends 4 MPI_INT'
finds unreceived messages-received 'rank 1 never receives the message of rank 0 from MPI_Send @' --buffering always
finds ready arguments-valid 'has posted no receive for the ready send of rank . (MPI_Rsend @)'
finds bsend arguments-valid 'MPI_Bsend @ and needs 100 bytes of the attached buffer, which has 0 free'
finds leak requests-complete 'neither completes nor frees the request of MPI_Irecv @'
finds changed buffers-untouched 'changes the send buffer of MPI_Isend @ before MPI_Wait'
finds written buffers-untouched 'changes the receive buffer of MPI_Irecv @'
exits 0 mpirun -n 2 --ignore buffers-untouched ./wrong changed
finds order collectives-match 'calls MPI_B[a-z]* @, but rank . calls MPI_B[a-z]* @ in its place'
finds missing collectives-match 'rank 1 calls MPI_Reduce @'
finds root collectives-match 'rank 1 calls MPI_Bcast @ with root 1'
finds operator collectives-match 'rank 1 calls MPI_Allreduce @ with MPI_MAX'
finds counts collectives-match 'rank 1 gives 2 MPI_INT in MPI_Gather @, but rank 0 expects 1 MPI_INT'
finds alias arguments-valid 'MPI_Allreduce @ with send and receive buffers that overlap'
finds rank arguments-valid 'MPI_Send @ with destination 2, but the communicator has the ranks 0 to 1'
finds count arguments-valid 'MPI_Send @ with count -1'
finds null arguments-valid 'MPI_Recv @ with a null pointer'
finds bits arguments-valid 'MPI_BOR, which is not defined for MPI_FLOAT'
finds freed arguments-valid 'MPI_Barrier @ with an invalid communicator: MPI_Comm_free @ has freed it'
finds uncommitted arguments-valid 'MPI_Bcast @ with a datatype that is not committed'
finds before arguments-valid 'MPI_Comm_rank @ before MPI_Init'
finds handle handles-freed 'never frees the communicator of MPI_Comm_dup @' --leaks
exits 0 mpirun -n 2 ./wrong handle
finds port calls-supported 'MPI_Open_port @, which Faultline does not simulate'
finds crash ranks-survive 'rank 1 crashes @ with a segmentation fault'
finds wild ranks-survive 'rank 1 crashes in MPI_Send @ with a segmentation fault'
finds assertion ranks-survive 'rank 1 crashes @ with abort'
finds recursion ranks-survive 'rank 1 crashes @ with a segmentation fault'
finds killed ranks-survive 'rank 1 crashes with signal 9'
finds garbage ranks-survive 'rank 1 has overwritten the memory of the MPI library'
finds loop ranks-survive 'rank 1 loops @' --cpu-limit 1s
finds blocked ranks-survive 'rank 1 is blocked outside MPI @' --cpu-limit 1s
finds sleeps ranks-survive 'rank 1 has made more than 1000 calls, the last one sleep @' --call-limit 1000
finds check results-right 'rank 1 fails the check @: that is wrong'
finds abort ranks-succeed 'rank 1 calls MPI_Abort @ with code 3'
finds early ranks-succeed 'rank 1 ends without MPI_Finalize'
finds sudden ranks-succeed 'rank 1 ends without MPI_Finalize'
finds code ranks-succeed 'rank 1 ends with exit code 5'
says out 'last words'

# Not even a rank's own child outlives a simulator that is killed.
soon() { for _ in $(seq 600); do "$@" && return || sleep 0.1; done && fail "this did not come true: $*"; }
gone() { ! grep -q '^State:.*\(sleeping\|running\)' "/proc/$1/status" 2>/dev/null; }
"$SIMULATE" mpirun -n 2 --cpu-limit 1h ./wrong child </dev/null &
soon test -s pid
gone "$(cat pid)" && fail "the rank's child does not run"
kill -9 $!
soon gone "$(cat pid)"
