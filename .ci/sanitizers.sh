# shellcheck shell=bash disable=SC2154 # run and gates.sh set the variables
# The gates with sanitizers. They build in this checkout, with clang++.

# Sets $sanitized, the build with AddressSanitizer and UndefinedBehaviorSanitizer. The first tier runs little, so it saves half of the
# compiler's time by not optimising. The full tier has one optimised build of everything. Both also serve the fuzzers.
use_sanitized_build() {
  needs clang++ python3
  preset=asan-quick
  [[ -z $full ]] || preset=asan
  sanitized=build/$preset
  # The leak checker of clang 14 misreads the thread-local storage of a loaded module, and crashes.
  export ASAN_OPTIONS=exitcode=99:intercept_tls_get_addr=0
  export LSAN_OPTIONS=suppressions=$PWD/.ci/foreign-leaks.txt:print_suppressions=0
  export UBSAN_OPTIONS=exitcode=99:print_stacktrace=1
}

# from_table COLUMN: the words in that column of the rows of sanitized.txt that apply.
from_table() {
  rows_of .ci/sanitized.txt commands | column "$1"
}

# A line of systems.cmake is "faultline_system(FAMILY/SYSTEM USES FOLDER...)".
first_user_of() { # FOLDER
  awk -F '[( )]' -v folder="$1" '
    $1 == "faultline_system" && $2 !~ /^parts/ {
      for (i = 3; i <= NF; ++i) if ($i == folder) { sub(".*/", "", $2); print $2; exit }
    }' protocols/systems.cmake
}

# The systems whose code has changed. A part stands for the first system that uses it.
changed_systems() {
  local folders folder
  folders=$(changed scenarios | awk -F / '$1 == "protocols" && NF > 3 && $4 != "tests" { print $2 "/" $3 }' | sort -u)
  for folder in $folders; do
    case $folder in
      parts/*) first_user_of "$folder" ;;
      *) basename "$folder" ;;
    esac
  done
}

configure_sanitized() { # SYSTEMS
  cmake --preset "$preset" -DFAULTLINE_SYSTEMS="$1" -DCMAKE_CXX_FLAGS=-ftrivial-auto-var-init=pattern
}

build_sanitized() {
  local systems tools modules
  use_sanitized_build
  tools=$(from_table 2)
  if [[ $full ]]; then
    # shellcheck disable=SC2086 # names of targets have no spaces
    build_whole modules $tools
    return
  fi
  systems=$({ changed_systems; from_table 3; } | sort -u | paste -s -d ';')
  echo "systems: $systems"
  configure_sanitized "$systems"
  # The index also has the systems that these use. Parts and nodes that are programs come with whoever needs them.
  modules=$(awk -F '\t' 'NF > 1 && $2 != "programs" { print "module_" $1 }' "$sanitized/lib/faultline/index.tsv")
  # shellcheck disable=SC2086,SC2046 # names of targets have no spaces
  cmake --build "$sanitized" -j "$(nproc)" --target demo module_tool_checkers module_tool_arrivals $modules $tools \
    $(chosen_fuzzers | sed 's/^/fuzz_/')
}

sanitized_ctest() { # ARGUMENT...
  local status=0 log=$sanitized/ctest.log
  ctest --test-dir "$sanitized" -j "$(nproc)" --output-on-failure --no-tests=error "$@" | tee "$log" || status=$?
  sh tests/support/tally.sh "$log" "$sanitized"
  return "$status"
}

sanitized_commands() {
  local names tests
  use_sanitized_build
  names=$(from_table 4)
  mapfile -t tests <<<"$names"
  have_tests "$sanitized" "${tests[@]}"
  sanitized_ctest -R "$(exactly "${tests[@]}")"
  record_passed commands
}

# Of the scenarios that the build can run, those of Raft and those that name a protocol of a changed system; in the full tier all.
chosen_scenarios() {
  local index=$sanitized/lib/faultline/index.tsv systems protocols scenarios scenario
  systems=$(changed_systems)
  protocols=$(SYSTEMS=$systems awk -F '\t' 'NF > 1 && index("\n" ENVIRON["SYSTEMS"] "\n", "\n" $1 "\n") { print "\"" $3 "\"" }' "$index")
  scenarios=$(sh tests/support/scenarios_of.sh "$index")
  for scenario in $scenarios; do
    if [[ $full || $scenario == scenarios/raft/* ]]; then
      echo "$scenario"
    elif [[ -n $protocols ]] && grep -q -F -e "$protocols" "$scenario"; then
      echo "$scenario"
    fi
  done
}

# Without optimisation, a long run takes minutes. So the first tier leaves those to the full tier that had more than 10,000 events in a
# release. Of more than 150 others, it takes the first two of each folder.
within_first_tier() {
  awk -v full="$full" '
    FILENAME != "-" { if (!/^#/ && $3 > 10000) long[$1]; next }
    full || !($0 in long) { split($0, part, "/"); all[++count] = $0; rank[count] = ++seen[part[2]] }
    END { for (i = 1; i <= count; ++i) if (full || count <= 150 || rank[i] <= 2) print all[i] }' tests/released/*/runs.tsv -
}

# One seed of each. Whether a claim holds is the question of other tests, so every verdict will do: exit 0, 1 or 3.
sanitized_scenarios() {
  use_sanitized_build
  chosen_scenarios | within_first_tier >"$logs/sanitized-scenarios"
  # shellcheck disable=SC2016 # the inner shell expands them
  xargs -P "$(nproc)" -n 1 sh -c '
    status=0
    "$0" run "$1" --seed 7 >/dev/null || status=$?
    case $status in 0 | 1 | 3) exit 0 ;; esac
    echo "$0 run $1 --seed 7: exit $status"
    exit 1' "$sanitized/bin/simulate" <"$logs/sanitized-scenarios"
  echo "$(wc -l <"$logs/sanitized-scenarios") scenarios ran"
  record_passed scenarios
}

# build_whole TARGET...: for a gate of the full tier, which may be the only one that runs.
build_whole() {
  use_sanitized_build
  configure_sanitized ''
  cmake --build "$sanitized" -j "$(nproc)" --target "$@"
}

# A case has the name of its program as its label, unless it is long.
sanitized_unit_tests() {
  build_whole modules catch_tests
  sanitized_ctest -L '^test_|_tests$'
}

sanitized_settings() {
  build_whole modules
  SIMULATE=$sanitized/bin/simulate JOBS=$(nproc) python3 -B tests/properties/time_claims.py harsh 1 300
}

sweep_without_races() {
  needs clang++
  cmake --preset tsan -DFAULTLINE_SYSTEMS=raft
  cmake --build build/tsan -j "$(nproc)" --target demo module_tool_search crew_race
  FAULTLINE_SOURCE_DIR=$PWD sh tests/determinism/threads.sh build/tsan
}
