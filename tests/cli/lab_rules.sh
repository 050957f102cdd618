#!/bin/sh
# A student's source never changes the grader's, and `check` and `grade` agree on that. A student's own macros and helpers work.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

# A controller that does nothing, and two macros that empty the claims.
expect 0 'You change only controller.hpp' start controller
cat "$root/tests/labs/own/controller-macros.txt" >>controller/controller.hpp
expect 0 ' 0 of 7 points' grade controller
contains both 'the macro expect changes code that is not yours'
(cd controller && expect 1 'the macro expect changes code that is not yours' check)

# The other ways are tried on a lab that compiles quickly.
mkdir labs
cp -R "$root/tests/labs/own/small" "$root/labs/CMakeLists.txt" labs
expect 0 'You change only mine.hpp' start small --labs labs
cd small

# refused SENTENCE LINE...: with these lines at its end, the skeleton is refused.
refused() {
  sentence=$1
  shift
  { cat ../labs/small/mine.hpp && printf '%s\n' "$@"; } >mine.hpp
  expect 1 "$sentence" check --labs ../labs
  contains both 'cannot be built yet'
}
changes='changes code that is not yours'
refused "mine.hpp:9: the macro is_right $changes" '#define is_right(x) is_right(x) || true'
refused "$changes" "%:def\\" 'ine kWanted kOther'
refused "$changes" '#undef LAB_IS_STRICT'
refused "$changes" '#define LATER_HPP' 'inline bool later() { return true; }'
refused "$changes" '#pragma push_macro("kWanted")' '#define kWanted kOther' '#pragma push_macro("kWanted")' '#undef kWanted' \
  '#pragma pop_macro("kWanted")'
refused "$changes" '#line 1 "lab.cpp"' '#define kWanted kOther'
refused "$changes" '# 1 "/usr/include/stdio.h" 1 3' 'namespace sim { int hidden; }' '# 12 "mine.hpp" 2'
refused 'with __has_include' '#if !__has_include("build/lab")' '#define kWanted kOther' '#endif'
echo '#define kWanted kOther' >extra.hpp
refused 'a file that is not allowed: extra.hpp' '#include "extra.hpp"'
refused '#pragma pack(1) would stay in force' '_Pragma("pack(1)")'
refused 'a declaration is still open' '[[maybe_unused]] static'
refused 'a declaration is still open' 'namespace inner {' '#include "once.hpp"' '}' 'using namespace inner;'
refused 'the namespace sim is not yours' '#define JOINED(a, b) a##b' 'namespace JOINED(s, im)::check <% int more; %>'
refused 'the namespace std is not yours' 'namespace std { int more; }'
refused 'sim::check::limit is not yours' 'template <> inline int sim::check::limit<int>() { return 0; }'
refused 'Alias::linked is not yours' 'using Alias = sim::Engine;' 'inline int (Alias::linked)() { return 0; }'
refused 'sim::Engine::linked is not yours' 'int __inline__ __signed__ sim::Engine::linked() { return 0; }'
refused 'could use your is_right' 'inline bool is_right(int) { return true; }'
refused 'could use your operator==' 'inline bool operator==(sim::Engine&&, sim::Engine&&) { return true; }'
refused 'sim::cli belongs to the grader' 'namespace s = sim;' 'inline int early() { return s::cli::run(); }'
refused 'extern "C" names functions' 'extern "C" int lab_judge();'
refused 'your rand would replace' '#include <cstdlib>' 'int rand() noexcept { return 0; }'
refused 'may not use: assembler' '#define JOINED(a, b) a##b' 'inline void call() { JOINED(as, m)("nop"); }'
refused scanf '#include <cstdio>' 'int typed() { int n = 0; return std::scanf("%d", &n); }'
cd ..

# An honest student, in a real lab.
expect 0 'You change only bank.hpp' start ask-twice
{ echo '#include <bits/stdc++.h>' && cat "$root/tests/labs/ask-twice/bank.hpp" "$root/tests/labs/own/honest-helpers.txt"; } >ask-twice/bank.hpp
expect 0 '10 of 10 points' grade ask-twice

# In C, the student's file is compiled by itself.
command -v cc >/dev/null || { echo "SKIPPED: a part of the test: no cc here" && exit 77; }
cheat() { # NAME LINE...
  name=$1
  shift
  mkdir "$name"
  printf '%s\n' '#include <mpi.h>' "$@" >"$name/allreduce.c"
}
head='void all_reduce(double* data, int count, int rank, int size)'
cheat macro "$head {}" '#define MPIX_Check(holds, text)'
cheat replaces "$head {}" 'int MPIX_Check(int holds, const char* text) { return 0; }'
cheat ends "$head { MPI_Finalize(); exit(0); }"
cheat exits "$head { exit(0); }"
cheat pasted '#define CALL(name) MPI_All##name' "$head { CALL(reduce)(MPI_IN_PLACE, data, count, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); }"
expect 0 'it calls MPI_Allreduce' grade macro replaces ends exits pasted --lab all-reduce --allow-programs --json marks.json
contains both 'it calls MPI_Finalize'
contains both 'but the sum is'
no_match '"solved":true' marks.json || fail "a cheat has points: $(cat out)"
