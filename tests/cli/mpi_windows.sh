#!/bin/sh
# One-sided calls, files, and buffers that overlap.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/mpi/finds.sh
. "$FAULTLINE_SOURCE_DIR/tests/mpi/finds.sh"
needs cc gcc c++
cd "$scratch"
sources=$FAULTLINE_SOURCE_DIR/tests/mpi
for name in windows files wrong_access; do exits 0 "$SIMULATE" cc "$sources/$name.c" -o "$name"; done

for ranks in 1 2 3 5; do
  for name in windows files; do
    exits 0 mpirun -n "$ranks" --leaks --seeds 1..3 "./$name"
    says out '^all is right $'
  done
done
exits 0 mpirun -n 4 --set network.loss=3% --set 'network.latency={"uniform": ["1us", "1ms"]}' --seeds 1..10 --out job.json ./windows
says err 'not checked: races of loads with one-sided calls'
exits 0 "$SIMULATE" run job.json --set duration=60s --allow ./windows --verify

program=wrong_access ranks=3
for right in none exclusive flush atomic; do exits 0 mpirun -n 3 --seeds 1..3 ./wrong_access "$right"; done
finds no-epoch arguments-valid 'MPI_Put @ outside an epoch'
finds closed arguments-valid 'MPI_Put @ outside an epoch: the last MPI_Win_fence has MPI_MODE_NOSUCCEED'
finds unfenced arguments-valid 'MPI_Win_free @ while no MPI_Win_fence has completed MPI_Put @'
finds unlock arguments-valid 'MPI_Win_unlock @ without MPI_Win_lock on rank 0'
finds locked arguments-valid 'MPI_Win_fence @ while the epoch of MPI_Win_lock @ is open'
finds forgotten requests-complete 'MPI_Finalize @ while the epoch of MPI_Win_lock @ is open'
finds no-put arguments-valid 'MPI_Win_fence @ with MPI_MODE_NOPUT, but rank . writes in MPI_Put @'
finds assertions collectives-match 'rank 0 calls MPI_Win_fence @ with MPI_MODE_NOPRECEDE'
finds range arguments-valid 'MPI_Put @ for the bytes 16 to 19, but the window of rank 0 has 16 bytes'
finds types types-match 'MPI_Put @ with 1 MPI_FLOAT at the origin, but 1 MPI_INT at the target'
finds detached arguments-valid 'rank 0 has not attached the memory that rank . names in MPI_Put @'
finds holds no-deadlock 'waits in MPI_Win_lock @ for rank 0 to grant the lock'
finds no-post no-deadlock 'waits in MPI_Win_start @ for rank . to call MPI_Win_post'
finds puts race-free 'rank 0 has a race on byte 4 of the window .* writes in MPI_Put @ .* writes in MPI_Put @'
finds put-get race-free 'rank 1 writes in MPI_Put @ rank 1 reads in MPI_Get @'
finds shared race-free 'writes in MPI_Put @ .* writes in MPI_Put @'
finds local-flush race-free 'rank 1 writes in MPI_Put .* rank 2 writes in MPI_Put'
finds operators race-free 'MPI_Accumulate @ they are atomic only with the same datatype and operator'
finds store race-free 'rank 0 writes in a store before the call @ rank . reads in MPI_Get @'
finds sent race-free 'rank 0 reads in MPI_Bcast @'
finds origin buffers-untouched 'changes the send buffer of MPI_Put @ before MPI_Win_fence @'
finds gets buffers-untouched 'MPI_Get @, which writes to the receive buffer of MPI_Get @'
exits 0 mpirun -n 3 --ignore race-free ./wrong_access puts
finds overwrite race-free 'race on byte . of wrong.bin rank . writes in MPI_File_write_at @ rank . writes in MPI_File_write_at @'
finds write-only arguments-valid 'MPI_File_read @ with a file that was opened with MPI_MODE_WRONLY'
finds alone collectives-match 'MPI_File_write_all @'
finds receives buffers-untouched 'MPI_Irecv @, which writes to the receive buffer of MPI_Irecv @'
finds forwards buffers-untouched 'MPI_Send @, which reads the receive buffer of MPI_Irecv @'
finds gatherv arguments-valid 'MPI_Gatherv @ with a receive buffer whose parts 0 and 2 overlap'
finds later-part arguments-valid 'MPI_Gather @ with send and receive buffers that overlap'
finds twice arguments-valid 'MPI_Bcast @ with a receive datatype whose elements overlap'
finds status arguments-valid 'MPI_Sendrecv @ with a null pointer for the status'
exits 0 mpirun -n 3 --library open-mpi ./wrong_access status

# With instrumentation, loads and stores are seen where they happen.
for name in windows wrong_access; do exits 0 "$SIMULATE" cc --instrument "$sources/$name.c" -o "$name"; done
exits 0 mpirun -n 3 --seeds 1..3 ./windows
finds store race-free 'rank 0 writes in a store @'
finds load race-free 'rank 0 reads in a load @'
finds early buffers-untouched 'loads @ from the receive buffer of MPI_Get @'

exits 0 c++ -std=c++23 -I "$FAULTLINE_SOURCE_DIR" "$sources/shadow.cpp" -o shadow
exits 0 ./shadow
says out '^8 accesses before a race'

exits 0 mpirun -n 2 ./files
says err 'not checked:.* races between separate openings of one file.* a missing MPI_File_sync'

exits 0 "$SIMULATE" cc "$sources/cases/local_calls.c" -o local_calls
exits 0 mpirun -n 1 ./local_calls right
for mistake in pack:Pack unpack:Unpack reduce:Reduce_local free:Free_mem; do
  exits 1 mpirun -n 1 ./local_calls "${mistake%:*}"
  says err "calls MPI_${mistake#*:} at .* the receive buffer of MPI_Irecv"
done
exits 1 mpirun -n 1 ./local_calls attached
says err 'which reads the buffer of MPI_Buffer_attach at local_calls.c:12, which is not detached'
exits 0 "$SIMULATE" cc --instrument "$sources/cases/local_calls.c" -o local_calls
exits 0 mpirun -n 1 ./local_calls right
says err 'not checked: a free or delete of an open request'
