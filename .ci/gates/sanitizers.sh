# shellcheck shell=bash disable=SC2154 # steps.sh sets $logs
# The gates with sanitizers. All but `threads` share one build, of which each makes only its part.
sanitized=$PWD/build/asan

# build_sanitized TARGET...: with AddressSanitizer, UndefinedBehaviorSanitizer, and patterns in variables that nobody initialised.
build_sanitized() {
  install_packages libclang-rt-22-dev
  export ASAN_OPTIONS=exitcode=99 UBSAN_OPTIONS=exitcode=99:print_stacktrace=1
  export LSAN_OPTIONS=suppressions=$PWD/.ci/foreign-leaks.txt:print_suppressions=0
  export SIMULATE=$sanitized/bin/simulate
  cmake --preset asan -DCMAKE_CXX_FLAGS="-ftrivial-auto-var-init=pattern $(library_of_gcc)"
  cmake --build "$sanitized" -j "$(nproc)" --target "$@"
}

sanitized_ctest() { # ARGUMENT...
  local status=0 log=$sanitized/ctest.log
  ctest --test-dir "$sanitized" -j "$(nproc)" --output-on-failure --no-tests=error "$@" | tee "$log" || status=$?
  sh tests/support/tally.sh "$log" "$sanitized"
  return "$status"
}

gate_sanitized_runs() {
  local systems
  mapfile -t systems < <(printf '%s\n' protocols/*/*/index.tsv | cut -d / -f 3)
  build_sanitized demo module_tool_checkers module_tool_arrivals "${systems[@]/#/module_}"
  sh tests/determinism/digests.sh all
  JOBS=$(nproc) python3 -B tests/properties/time_claims.py harsh 1 300
}

gate_sanitized_commands() {
  build_sanitized modules images_probe
  sanitized_ctest -L '^sanitized$'
}

# A case has the name of its program as its label.
gate_sanitized_units() {
  build_sanitized modules catch_tests
  sanitized_ctest -L '^test_|_tests$' -LE '^long$'
}

gate_threads() {
  install_packages libclang-rt-22-dev
  cmake --preset tsan -DFAULTLINE_SYSTEMS=raft -DCMAKE_CXX_FLAGS="$(library_of_gcc)"
  cmake --build build/tsan -j "$(nproc)" --target demo module_tool_search crew_race
  sh tests/determinism/threads.sh build/tsan
}

# fuzz NAME: what breaks the reader is left in build/fuzz. The seed is fixed, so that a change is judged by what it changed.
fuzz() {
  local name=$1 runs length corpus
  IFS=: read -r _ runs length corpus < <(grep "^$name :" .ci/fuzzers.txt) || { echo ".ci/fuzzers.txt has no row for $name" && return 1; }
  # What an earlier run has found would be other inputs.
  rm -rf "build/fuzz/$name"
  mkdir -p "build/fuzz/$name"
  # shellcheck disable=SC2086,SC2046 # the corpus has patterns, and names of folders have no spaces
  "$sanitized/bin/fuzz_$name" "build/fuzz/$name" "tests/fuzz/$name" $(printf '%s\n' $corpus | grep -v mutants) -seed=1 -timeout=30 \
    -rss_limit_mb=2048 -artifact_prefix=build/fuzz/ -runs=$((runs)) -max_len=$((length)) >"build/fuzz/$name.log" 2>&1 || {
    tail -n 40 "build/fuzz/$name.log"
    echo "the fuzzer $name has failed: build/fuzz/$name.log"
    return 1
  }
  echo "$name: $(tail -n 1 "build/fuzz/$name.log")"
}

gate_fuzzers() {
  local names
  mapfile -t names < <(basename -s .cpp tests/fuzz/*.cpp)
  build_sanitized "${names[@]/#/fuzz_}"
  mkdir -p build/fuzz/compiled
  gcc -g -x c - -o build/fuzz/compiled/program <<<'static int count; int main(void) { return ++count; }'
  # One for each processor: with more, an input could meet its timeout while it waits.
  export -f fuzz
  # shellcheck disable=SC2016 # the inner shell expands it
  printf '%s\n' "${names[@]}" | sanitized=$sanitized xargs -P "$(nproc)" -n 1 bash -c 'fuzz "$0"'
}
