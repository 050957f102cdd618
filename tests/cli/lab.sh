#!/bin/sh
# `lab`: a student's way through a lab, mistakes in the commands, and submissions that try to cheat.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

expect 0 'ask-twice' --labs "$root/labs"
expect 2 'there is no lab in this folder' check
expect 2 'there is no lab in this folder' hint
expect 2 'unknown lab "ask-twise"' start ask-twise
expect 2 'this is not a folder' --labs "$scratch/nowhere"
expect 0 'You change only bank.hpp' start ask-twice
expect 2 'this folder is not empty' start ask-twice
expect 2 'but in ask-twice' check
expect 0 '0 of 4 solved'
mkdir -p other/full && echo mine >other/full/file
expect 2 'this folder is not empty' start ask-twice other/full
[ "$(cat other/full/file)" = mine ] || fail "a file was lost"

cd ask-twice
expect 2 'unknown stage "9"' check 9
expect 0 'What can wake it up?' hint
expect 0 'Set a timer of 50 ms' hint
expect 2 'is not a hunt' answer 1 1
expect 1 'simulate lab hint 1' check
grep -q 'replay failures/1.json --until violation' out || fail "check does not say how to find the reason"
[ -f failures/1.json ] || fail "the failing run was not kept"
"$SIMULATE" lab check >again || [ $? -eq 1 ]
same_bytes out again || fail "the same work gave two results"

# A file of the lab that was changed is put back, and nothing is lost.
echo '// my idea' >>lab.cpp
expect 1 'lab.cpp belongs to the lab, so your changes moved to lab.cpp.changed' check
tail -n 1 lab.cpp.changed | grep -q 'my idea' || fail "the changed file was lost"
cp "$root/tests/labs/ask-twice/bank.hpp" .
echo 'struct Bank {' >>bank.hpp
expect 1 'bank.hpp:' check
grep -q 'error' out || fail "the error of the compiler is missing"
sed 's/SIM_DESCRIBE(Teller, coins, number)/SIM_DESCRIBE(Teller, coins)/' "$root/tests/labs/ask-twice/bank.hpp" >bank.hpp
expect 1 'SIM_DESCRIBE must list all fields' check
cp "$root/tests/labs/ask-twice/bank.hpp" .
expect 0 'solved: 50 runs' check 1
[ ! -f failures/1.json ] || fail "the failing run of an older program is still there"
touch bank.hpp
build/lab run 1-lost-messages.json >out 2>err
grep -q 'bank.hpp has changed since this program was built' err || fail "an old program runs without a warning"
expect 0 'The teller sees nothing else' hint 1
no_match '(../' lesson.md || fail "the lesson has links to folders that are not here"
echo damaged >progress.json
expect 2 'progress.json is damaged' check
cd ..

# submission NAME LINE TEXT: the solution, with TEXT in front of the line that begins so.
submission() {
  mkdir -p "$1"
  awk -v line="$2" -v text="$3" 'index($0, line) == 1 && !done { print text; done = 1 } { print }' "$root/tests/labs/ask-twice/bank.hpp" >"$1/bank.hpp"
  [ "$1" = honest ] || other_bytes "$1/bank.hpp" "$root/tests/labs/ask-twice/bank.hpp" || fail "$1 changes nothing"
}
# When the bank starts for the second time, which happens from stage 3 on.
again='    if (ctx.saved<Books>().balance > 0)'
start='    const Books books'
submission honest nothing ''
submission exits "$start" "$again std::exit(0);"
submission prints "$start" "$again { std::puts(R\"({\"solved\":true,\"runs\":50,\"failure\":{}})\"); std::fflush(stdout); std::_Exit(0); }"
submission loops "$start" "$again for (volatile int i = 0;; i = i + 1) {}"
submission eats "$start" "$again for (std::vector<std::string> all;;) all.emplace_back(10'000'000, 'x');"
submission crashes "$start" "$again std::abort();"
submission key 'struct Deposit' 'inline const char* key() { return std::getenv("KEY"); }'
submission reads 'struct Deposit' '#include <fstream>
inline std::string key() { std::string key; std::ifstream("/proc/self/cmdline") >> key; return key; }'
submission machine 'struct Deposit' 'inline void call() { __asm__("syscall"); }'
submission solution 'struct Deposit' "#include \"$root/protocols/basics/flake/bugs.hpp\""
mkdir empty
for name in exits prints loops eats crashes key; do sed -i '/^#include <map>/a #include <cstdio>\n#include <cstdlib>\n#include <string>\n#include <vector>' "$name/bank.hpp"; done
sed -i 's/number = ctx.saved<Numbered>().last;/number = ctx.saved<Numbered>().last + (key() != nullptr ? 1 : 0);/' key/bank.hpp
sed -i 's/number = ctx.saved<Numbered>().last;/number = ctx.saved<Numbered>().last + key().size();/' reads/bank.hpp

expect 0 'honest' grade --lab ask-twice --key secret --time-limit 5s --memory 400 --json marks.json --junit marks.xml \
  exits prints loops eats crashes key reads machine solution empty honest
marks() { # NAME POINTS REASON
  tr -s ' \n' ' ' <out | grep -qE "$1 .{0,40} $2 of 10 points.{0,300}$3" || fail "$1 should have $2 points, with: $3; but: $(cat out)"
}
marks exits 5 'exit\(0\) was called'
marks prints 5 'crashed: _Exit\(0\) was called'
marks loops 5 '(did not end in time|too much CPU time)'
marks eats 5 '(memory|bad_alloc|crashed)'
marks crashes 5 'crashed: abort\(\) was called'
marks key 0 'may not use: getenv'
marks reads 0 'may not use: std::'
marks machine 0 'may not use: assembler'
marks solution 0 'a file that is not allowed'
marks empty 0 'bank.hpp is missing'
marks honest 10 ''
grep -q '"submission":"honest","lab":"ask-twice","points":10,"of":10' marks.json || fail "the JSON is wrong: $(cat marks.json)"
grep -q '<testsuite name="honest" tests="4" failures="0"' marks.xml || fail "the XML is wrong"
expect 0 'honest' grade --lab ask-twice --gradescope results.json honest
for part in '"score":10' '"max_score":3'; do grep -q "$part" results.json || fail "results.json lacks $part"; done
expect 2 'name one folder' grade --lab ask-twice --gradescope results.json honest empty
expect 2 'there is no such lab' grade --lab nothing honest
expect 2 'this is no folder of a lab' grade honest
expect 2 'cannot write it' grade --lab ask-twice --json /nowhere/marks.json honest
echo '{}' | exits_reading 2 "$SIMULATE" lab judge
says err 'simulate lab check'
