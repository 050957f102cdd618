#!/bin/sh
# A crash in a student's code is reported with its text, node and event. The student's program, which is linked, repeats it.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

mkdir labs
cp -R "$root/tests/labs/own/memory" "$root/labs/CMakeLists.txt" labs
stages=
for way in throws asserts aborts searched; do
  search=
  [ "$way" != searched ] || search='"explore": {}, '
  echo "{\"name\": \"$way\", $search\"systems\": [{\"protocol\": \"keeper\", \"nodes\": 1, \"config\": {\"way\": \"$way\"}}], \"duration\": \"95ms\"}" \
    >"labs/memory/$way.json"
  stages="$stages${stages:+,} {\"name\": \"$way\", \"title\": \"$way\", \"trials\": [{\"scenario\": \"$way.json\", \"seeds\": 3}]}"
done
echo "{\"title\": \"Memory\", \"kind\": \"build\", \"edit\": [\"memory.hpp\"], \"stages\": [$stages]}" >labs/memory/lab.json

expect 0 'You change only memory.hpp' start memory work --labs labs
cat >work/memory.hpp <<'END'
#include <cstdint>
#include <cstdlib>
#include <string>
#undef NDEBUG
#include <cassert>
constexpr std::uint64_t kUnknownWay = 999'999;
inline std::uint64_t remember(const std::string& way) {
  assert(way != "asserts");
  if (way == "aborts") std::abort();
  return static_cast<std::uint64_t>(way.at(100));
}
END
cd work
expect 1 'it crashed: uncaught exception std::out_of_range: basic_string::at' check --labs ../labs
contains both 'event 2 at 0.010000s: timer Tick at n1'
contains both 'repeat build/lab run throws.json --seed 1'

# repeated TEXT ARGUMENT...
repeated() {
  text=$1
  shift
  status=0
  build/lab "$@" 2>err || status=$?
  [ "$status" -eq 5 ] || fail "$*: exit $status: $(cat err)"
  contains err "$text"
  contains err 'timer Tick at n1'
}
repeated 'std::out_of_range' run throws.json --seed 1
repeated 'reproduce  build/lab run asserts.json --seed 4' sweep asserts.json --seeds 4..9

# With only the last stage, `check` reaches the search.
sed -i 's/"stages": .*{"name": "searched"/"stages": [{"name": "searched"/' ../labs/memory/lab.json
expect 1 'std::out_of_range' check --labs ../labs
contains both '1 n1 starts 2 timer Tick at n1'
contains both 'repeat build/lab replay failures/1.json'
repeated 'std::out_of_range' replay failures/1.json
