#!/bin/sh
# The drop-in folder: projects that know nothing of Faultline build and run with it first in PATH.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc gcc g++ make cmake ctest
project=$FAULTLINE_SOURCE_DIR/tests/drop_in
real_gcc=$(command -v gcc)
has_fortran=$(command -v gfortran || true)
folder=$("$SIMULATE" cc --print-path)
PATH=$folder:$PATH
unset CC CXX FC MPI_HOME
cd "$scratch"

# CMake gives -fopenmp only to the calls that compile, and calls no mpicc to build.
exits 0 cmake -S "$project" -B b
exits 0 cmake --build b
exits 0 ctest --test-dir b -E wrong
says out '100% tests passed.* out of 4'
exits 8 env FAULTLINE_MPIRUN='--seed 7' ctest --test-dir b -R wrong --output-on-failure
says out '2 tests failed out of 2'
says out 'no-deadlock, seed 7 .*MPI_Ssend at ranks.c:16'
exits 1 "$SIMULATE" omp b/threads race
says out 'count.c:6'

# Every name is a program of its own.
for name in cc gcc c++ g++ mpicc mpicxx mpic++ mpiCC; do
  exits 0 "$name" -dumpversion
  says out '^[0-9.]* $'
done
for name in mpiexec mpirun; do
  exits 0 "$name" -V
  says out '^simulate '
done

# What the wrappers of Open MPI and MPICH answer. The words work with a compiler that knows nothing of Faultline.
exits 0 sh -c "$real_gcc $(mpicc -showme:compile) '$project/ranks.c' $(mpicc --showme:link) -o plain"
exits 0 mpiexec -n 1 ./plain
cp "$project/count.c" "$project/threads.c" "$project/ranks.c" .
exits 0 sh -c "$(mpicc -show -fopenmp -DHYBRID ranks.c count.c -o shown)"
exits 0 mpiexec -n 2 ./shown
exits 0 gcc -I"$folder/../include" -c ranks.c # as a Makefile with MPI_HOME does
exits 0 gcc ranks.o -L "${folder%/bin}/lib" -lmpi -o from_home
exits 0 mpiexec -n 1 ./from_home
exits 0 env OMPI_CC=another-cc mpicc -compile_info
says out '^another-cc -g .*-I'
exits 0 mpicc -cc=third-cc -showme:command
says out '^third-cc $'
exits 2 mpicc -showme:everything
says err 'expected one of compile, link'

# A call without OpenMP and MPI reaches the compiler as it is.
exits 0 env FAULTLINE_CC=echo gcc -O2 'a b.c' -lmpi
says out '^-O2 a b.c -lmpi $'
exits 2 env FAULTLINE_CC="$folder/gcc" gcc threads.c
says err 'called as its own compiler'

# With OpenMP it gets the header that makes std::string visible, and no mpi.h.
printf '#include <bits/c++config.h>\n#if _GLIBCXX_EXTERN_TEMPLATE != -1 || __has_include(<faultline_mpi_absent.h>)\n#error\n#endif\n' >headers.cpp
exits 0 g++ -fopenmp -c headers.cpp

# The link finds what it needs in a response file, behind -l, and in a shared library.
exits 0 gcc -fopenmp -fPIC -c count.c -o 'the count.o'
printf '%s\n' "'the count.o'" '-o from\ file' >words
exits 0 gcc threads.c @words
exits 1 "$SIMULATE" omp './from file' race
exits 0 gcc -shared 'the count.o' -o libcount.so
exits 0 gcc threads.c -L . -lcount "-Wl,-rpath,$PWD" -MMD -o with_library
exits 1 "$SIMULATE" omp ./with_library race
grep -q '^with_library: threads.c' with_library.d || fail "-MMD has written no rule for the program"
exits 0 mpicc -shared -fPIC -Dmain=in_library ranks.c -o libranks.so
echo 'int in_library(int, char**); int main(int argc, char** argv) { return in_library(argc, argv); }' >outer.c
exits 0 gcc outer.c "$PWD/libranks.so" -o outer
exits 0 mpiexec -n 2 ./outer
exits 0 mpicc -x c-header threads.c -o threads.gch
exits 2 mpicc -static ranks.c
says err '-static: .* shared libraries'
exits 0 mpicc --instrument -DHYBRID ranks.c count.c -o instrumented
exits 1 mpiexec -n 1 ./instrumented # without its pragmas, count() counts one thread
says err 'ranks-succeed'

# Nothing of a real MPI gets in unnoticed.
for name in mpifort mpif77 mpif90 mpifc; do
  exits 2 "$name" "$project/racy_sum.f90"
  says err "$name: .* no Fortran interface"
done
exits 0 mpif90 -showme:link
says out faultline-mpi
other() { # FUNCTION FLAG...
  called=$1
  shift
  echo "void $called(void); void other(void) { $called(); }" | "$real_gcc" -fPIC -x c - -x none "$@"
}
other ompi_mpi_comm_world -c -o stale.o
exits 2 mpicc ranks.c stale.o
says err 'stale.o was compiled with the mpi.h of Open MPI'
other mpi_init_ -c -o fortran.o
exits 2 mpicc ranks.c fortran.o
says err 'fortran.o calls MPI from Fortran'
other puts -w -shared -Wl,-soname,libmpich.so.12 -o real.so
other MPI_Finalize -shared -Wl,--no-as-needed real.so -o libsolver.so
exits 2 mpicc ranks.c -L. -lsolver
says err 'libsolver.so needs libmpich.so.12, which is another MPI'
exits 2 env PMI_RANK=0 ./plain

if [ -n "$has_fortran" ]; then
  exits 0 gfortran -Werror -fopenmp "$project/right.f90" -o right
  exits 0 "$SIMULATE" omp ./right --cpu-limit 5s
  says out 'thread 2.* total 3'
  for compiler in gfortran "$SIMULATE cc" "$SIMULATE c++"; do
    # shellcheck disable=SC2086 # its words
    exits 0 $compiler -fopenmp "$project/racy_sum.f90" -o racy
    exits 1 "$SIMULATE" omp ./racy
    says out 'racy_sum.f90:6'
  done
  # C stays with gcc and its newest standard, also beside the gfortran of an older one.
  version=$(gcc -dumpversion | cut -d . -f 1)
  standard=c17
  [ "$version" -lt 14 ] || standard=c23
  echo "_Static_assert(__GNUC__ == $version, \"another gcc\");" >version.c
  exits 0 "$SIMULATE" cc -std=$standard -fopenmp version.c "$project/right.f90" -o mixed
  exits 0 "$SIMULATE" omp ./mixed --cpu-limit 5s
  exits 0 "$SIMULATE" cc -std=$standard -Werror -fopenmp -c version.c "$project/right.f90"
  exits 0 "$SIMULATE" cc version.o right.o -o mixed
  exits 0 "$SIMULATE" omp ./mixed --cpu-limit 5s
else
  leave_out "no gfortran here"
fi

# A signal ends the compiler and what that has started, as gcc starts cc1plus. The temporary folder goes too.
printf '#!/bin/sh\nsleep 60 &\necho $$ $! >started.new\nmv started.new started\nwait\n' >slow-compiler
chmod +x slow-compiler
mkdir temporary
for flag in -c -fopenmp; do
  TMPDIR=$PWD/temporary FAULTLINE_CXX=./slow-compiler "$SIMULATE" c++ "$flag" threads.c &
  wrapper=$!
  while [ ! -e started ] && kill -0 "$wrapper"; do sleep 0.05; done
  kill "$wrapper"
  status=0
  wait "$wrapper" || status=$?
  [ "$status" -eq 143 ] || fail "after TERM the exit code is $status"
  read -r compiler its_child <started
  for process in "$compiler" "$its_child"; do
    if kill "$process" 2>/dev/null; then fail "the compiler has outlived \`simulate c++ $flag\`"; fi
  done
  [ -z "$(ls temporary)" ] || fail "a temporary folder is left"
  rm started
done
finish
