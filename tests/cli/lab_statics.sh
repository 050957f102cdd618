#!/bin/sh
# State outside of the nodes is found in the compiled program and named, however it is declared. Constant tables are allowed.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

mkdir labs
cp -R "$root/tests/labs/own/memory" "$root/labs/CMakeLists.txt" labs
ways="global inline_global anonymous in_namespace of_template member mutable_member sized_vector const_pointer deep local reference
  from_calloc closure cast_away long_text comes_back"
stages=
for way in tables $ways; do
  echo "{\"name\": \"$way\", \"systems\": [{\"protocol\": \"keeper\", \"nodes\": 2, \"config\": {\"way\": \"$way\"}}], \"duration\": \"95ms\"}" \
    >"labs/memory/$way.json"
  stages="$stages${stages:+,} {\"name\": \"$way\", \"title\": \"$way\", \"trials\": [{\"scenario\": \"$way.json\", \"seeds\": 3}]}"
done
echo "{\"title\": \"Memory\", \"kind\": \"build\", \"edit\": [\"memory.hpp\"], \"stages\": [$stages]}" >labs/memory/lab.json

expect 0 'You change only memory.hpp' start memory ways --labs labs
expect 0 ' 1 of 18 points' grade ways --labs labs --json marks.json
contains marks.json '{"name":"tables","solved":true'
sed 's/{"name":/\n/g' marks.json >stages
for way in $ways; do
  grep -qE "^\"$way\",\"solved\":false.*the variable ([A-Za-z_()]*::)?$way(<[a-z ]*>)? is static or global" stages ||
    fail "$way is not named: $(grep "^\"$way\"" stages)"
done

# A macro can spell a name that the teacher's file has too. The folder `build` may have files of the student.
cd ways
cat >memory.hpp <<'END'
#include <cstdint>
#include <string>
#define JOINED(a, b) a##b
constexpr std::uint64_t kUnknownWay = 999'999;
inline std::uint64_t remember(const std::string&) {
  static thread_local std::uint64_t JOINED(keep, er) = 0;
  return ++JOINED(keep, er);
}
END
mkdir build
echo mine >build/notes.txt
expect 1 'the variable remember()::keeper is thread_local' check --labs ../labs
contains build/notes.txt mine
cd ..

expect 0 'You change only friends.hpp' start agree
cp "$root/tests/reported/labs/agree-by-static.hpp" agree/friends.hpp
expect 0 ' 0 of 12 points' grade agree --key secret
contains both 'the variable Friend::chosen'
cd agree
expect 1 'the variable Friend::chosen' check
