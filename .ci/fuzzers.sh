# shellcheck shell=bash disable=SC2154 # run, gates.sh and sanitizers.sh set the variables
# The readers meet what nobody wrote; what breaks them is left in build/fuzz. The seed is fixed, so that a change is judged by what it
# changed.

chosen_fuzzers() {
  rows_of .ci/fuzzers.txt fuzzers | column 2
}

# fuzzed_by NAME: with its row's inputs in the full tier, and with a tenth of them in the first.
fuzzed_by() {
  local name=$1 runs length corpus
  IFS=: read -r _ _ runs length corpus < <(grep -E "^[a-z][^:]*: $name :" .ci/fuzzers.txt)
  [[ $full ]] || runs=$((runs / 10))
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

fuzzed() {
  local name names job failed=0 jobs=()
  use_sanitized_build
  names=$(chosen_fuzzers)
  # shellcheck disable=SC2046,SC2086 # names of targets have no spaces
  [[ -z $full ]] || build_whole $(printf 'fuzz_%s ' $names)
  mkdir -p build/fuzz/compiled
  gcc -g -x c - -o build/fuzz/compiled/program <<<'static int count; int main(void) { return ++count; }'
  for name in $names; do
    fuzzed_by "$name" &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || failed=1; done
  [[ $failed -eq 0 ]]
  record_passed fuzzers
}
