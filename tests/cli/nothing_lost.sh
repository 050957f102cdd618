#!/bin/sh
# What is written can be read, is on the disk before it replaces a file, and replaces no program that is run, nor its data.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc jq python3
cp -R "$FAULTLINE_SOURCE_DIR"/tests/stored/* "$scratch"
cd "$scratch"

# ---- A process takes the name of an earlier one.
exits 0 "$SIMULATE" run same-pod-name.yaml --set trial=roll-out --trace trace.jsonl --bundle bundle.json
[ "$(grep '"kind":"spawn"' trace.jsonl | grep -c '"node":"ledger-0"')" -eq 2 ] || fail "no pod takes the name of another"
exits 0 "$SIMULATE" export trace.jsonl --to html
exits 0 "$SIMULATE" export bundle.json --stored --to story
exits 0 "$SIMULATE" export bundle.json --today --to csv --most 0
mv out today.csv
exits 0 "$SIMULATE" export trace.jsonl --to csv --most 0
same_bytes out today.csv || fail "the trace is read as another run"

# ---- The longest name of a file.
long=$(printf '%0255d' 0)
exits 0 "$SIMULATE" run mpi/allreduce --bundle "$long" --trace "${long%0}1"
exits 0 "$SIMULATE" replay "$long"
exits 0 "$SIMULATE" export "${long%0}1" --to csv
exits 2 "$SIMULATE" run mpi/allreduce --bundle "${long}0"
says err 'File name too long'

# ---- A scenario just below the limit of a file, whose bundle and first line of a trace are beyond it.
start='{"systems": [{"protocol": "mpi", "nodes": 1}], "name": "big", "duration": "1s", "description": "'
{ printf %s "$start" && head -c $((64 * 1024 * 1024 - ${#start} - 2)) /dev/zero | tr '\0' x && printf '"}'; } >big.json
echo old >kept
exits 2 "$SIMULATE" run big.json --json --bundle kept --trace big.jsonl.zst
says err 'kept: cannot write it: .* more than 64 MiB'
says err 'big.jsonl.zst: cannot write it: .* more than 64 MiB'
[ "$(cat kept)" = old ] || fail "a refused bundle has replaced a file"
[ -z "$(find . -name 'big.jsonl*' -o -name '*.part*')" ] || fail "a refused output has left a file"

# ---- Programs and their data.
# spares FILE ARGUMENT...: this command would replace the file, and is refused.
spares() {
  file=$1
  shift
  cp "$file" before
  exits 2 "$SIMULATE" "$@"
  says err 'would replace'
  [ ! -s out ] || fail "$*: it has begun its work: $(cat out)"
  same_bytes "$file" before || fail "$*: $file is replaced"
}
echo data >data
ln -s echo_node.py link
exits 0 "$SIMULATE" run echo.json --allow ./echo_node.py --bundle echo-bundle.json
for output in --trace --bundle --history; do spares echo_node.py run echo.json --allow ./echo_node.py "$output" echo_node.py; done
spares echo_node.py run echo.json --allow ./echo_node.py --trace link
spares echo_node.py export echo.json --allow ./echo_node.py --to csv --out echo_node.py
spares echo_node.py export echo-bundle.json --to csv --out echo_node.py
spares echo_node.py shrink echo-bundle.json --allow ./echo_node.py --out echo_node.py
spares echo_node.py sweep echo.json --allow ./echo_node.py --vary systems.0.nodes=1,2 --csv echo_node.py
spares echo_node.py drill same-pod-name.yaml --allow ./echo_node.py --junit echo_node.py
for word in data --in=data -idata @data; do
  spares data run echo.json --allow ./echo_node.py --set "systems.0.config.args=[\"$word\"]" --trace data
done
spares data run same-pod-name.yaml --allow ./echo_node.py --bundle data \
  --set 'images=[{"protocol": "maelstrom", "settings": {"bin": "./echo_node.py", "args": ["data"]}}]'

exits 0 "$SIMULATE" cc add_bytes.c -o add
odd=$(printf 'caf\351')
cp data "$odd"
for output in --out --bundle; do
  spares add mpirun "$output" add ./add
  spares data mpirun "$output" data ./add data
  spares data mpirun "$output" data --stdin data ./add
  spares "$odd" mpirun "$output" "$odd" ./add "$odd"
done
exits 0 "$SIMULATE" mpirun -n 1 --out job.json --bundle job-bundle.json ./add --in=data
spares add run job.json --allow ./add --trace add
spares data run job.json --allow ./add --bundle data
spares data export job-bundle.json --allow ./add --to csv --out data

printf 'int main(void) {\n#pragma omp parallel\n{}\n}\n' >team.c
exits 0 "$SIMULATE" cc -fopenmp team.c -o team
spares team omp ./team --trace team
spares data omp ./team --trace data -- --in=data

# ---- The data is synced, then renamed, and then the folder is synced. A library in front of libc tells of the calls.
cat >spy.c <<'END'
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
int fsync(int file) {
  struct stat info;
  fstat(file, &info);
  fputs(S_ISDIR(info.st_mode) ? "folder\n" : info.st_size > 0 ? "data\n" : "empty\n", stderr);
  errno = EIO;
  return getenv("SYNC_FAILS") ? -1 : 0;
}
int rename(const char* from, const char* to) {
  fputs("rename\n", stderr);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
END
cc -shared -fPIC spy.c -o spy.so
spied() { env LD_PRELOAD="$PWD/spy.so" ASAN_OPTIONS="${ASAN_OPTIONS:-}:verify_asan_link_order=0" "$@"; }
exits 2 spied SYNC_FAILS=1 "$SIMULATE" run mpi/allreduce --bundle kept
says err 'kept: cannot write it: Input/output error'
[ "$(cat kept)" = old ] || fail "a file that is not on the disk has replaced another"
exits 0 spied "$SIMULATE" run mpi/allreduce --bundle kept
says err '^data rename folder $'
