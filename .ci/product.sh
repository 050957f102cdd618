# shellcheck shell=bash disable=SC2154 # run, setup.sh and sanitizers.sh set the variables
# The gates of the release build, in $checkout.

# ./faultline would otherwise go on without a viewer that does not compile.
export CI=${CI:-true}

# Each test of a lab builds many programs. These cover the grader in C++ and in another language, its refusals, a lesson,
# and the course project.
lab_sample=(lab.ask-twice lab.ask-twice.python cli.lab cli.lab_rules cli.lab_hand_out page.labs/ask-twice/lesson.md
  lab.project.2.go lab.project.5.python)
of_project='[./]project[.-]'

# exactly NAME...: a pattern for ctest that matches these tests.
exactly() {
  local IFS='|'
  echo "^(${*//./\\.})\$"
}

# have_tests BUILD NAME...: ctest overlooks a name that matches nothing, as long as another one matches.
have_tests() {
  local build=$1 known name
  shift
  known=$(ctest --test-dir "$build" -N | sed -n 's/^ *Test *#[0-9]*: //p')
  for name in "$@"; do
    grep -q -x -F "$name" <<<"$known" && continue
    echo "there is no test $name"
    return 1
  done
}

# The two commands of the README. Between them, warnings become errors.
as_a_reader() {
  cd "$checkout" || return
  ./faultline demo
  cmake -B build/release -DFAULTLINE_WERROR=ON >/dev/null
  ./faultline test
}

instructions() {
  needs valgrind jq
  [[ $(uname -m) == x86_64 && $(g++ -dumpversion | cut -d . -f 1) == 16 ]] || skip "the counts are recorded for g++ 16 on x86-64"
  sh "$checkout/tests/bench/instructions.sh" "$checkout/build/release/bin/simulate"
}

# What `./faultline test` leaves out for the sake of its reader's time, except the labs and the long round trips.
pages() {
  cd "$checkout" || return
  ./faultline test -L 'pages|long' -LE labs -E '^stored[.]long'
}

sample_of_labs() {
  cd "$checkout" || return
  ./faultline test -R "$(exactly "${lab_sample[@]}")"
  have_tests build/release "${lab_sample[@]}"
}

other_labs() {
  cd "$checkout" || return
  ./faultline test -L labs -E "$(exactly "${lab_sample[@]}")|$of_project"
}

course_project() {
  cd "$checkout" || return
  ./faultline test -L labs -R "$of_project" -E "$(exactly "${lab_sample[@]}")"
}

# The traces and bundles of the long stock scenarios take a quarter of an hour of processor time.
long_round_trips() {
  cd "$checkout" || return
  ./faultline test -R '^stored[.]long'
}

liveness() {
  cd "$checkout" || return
  ./faultline test -R '^recovery[.]known'
  python3 -B tests/nemesis/every.py build/release/bin/simulate 1 3
  python3 -B tests/nemesis/every.py build/release/bin/simulate 1 3 --edition 2
  JOBS=$(nproc) python3 -B tests/recovery/harmless.py build/release/bin/simulate
  python3 -B tests/recovery/compare.py build/release/bin 1 5000
}

# The packages, unpacked elsewhere. The first tier has no time for a tuned build, and packs the usual one.
packaged() {
  needs dpkg-deb
  export FAULTLINE_TOOLCHAIN=system # the archive that brings its libraries has a gate of its own
  cd "$checkout" || return
  if [[ $full ]]; then
    ./faultline package
    FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate sh tests/install/same_runs.sh build/package
  else
    FAULTLINE_PRESET=release ./faultline package
  fi
  FAULTLINE_SOURCE_DIR=$checkout sh tests/install/package.sh "$checkout/build/package"
}

fetched() {
  cd "$checkout" || return
  FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate sh tests/install/fetched.sh
}

needs_npm() {
  needs npm
  npm ping >/dev/null 2>&1 || skip "npm's registry cannot be reached"
}

# Dead links, histories that no longer fit their model and mutants that no run shows any more end the build of the web site.
site() {
  needs_npm
  cd "$checkout" || return
  ./faultline site --build
}

# The playground in headless Chromium, beside the command.
playground() {
  needs_npm
  needs chromium
  cd "$checkout" || return
  sh playground/build.sh --fetch || skip "the playground's tools cannot be had"
  ./faultline playground --build
  node tests/playground/playground.mjs
}

# The balancer's presets beside nginx and HAProxy themselves. The first tier has their recorded answers.
real_proxies() {
  local PATH=$PATH:/usr/sbin
  needs python3 nginx haproxy
  cd "$checkout" || return
  python3 -B tests/proxies/record.py >"$logs/proxies.json"
  python3 -B tests/proxies/compare.py build/release/bin/simulate "$logs/proxies.json"
}

# All examples of real servers. The first tier has one seed of etcd and Redis.
real_servers() {
  FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate \
    sh "$checkout/tests/servers/examples.sh" 5 redis etcd nats postgres zookeeper own counter
}

# Twelve common mistakes, and their correct twins.
applications() {
  FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate sh "$checkout/tests/applications/run.sh" -- --seeds 1..3
}

other_servers() {
  install_conda_packages
  CONDA=$conda_prefix FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate sh "$checkout/tests/servers/others.sh"
  FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate sh "$checkout/tests/servers/capture.sh" amqp
}

variables_of_compose() {
  install_conda_packages
  FAULTLINE_COMPOSE=$conda_prefix/bin/docker-compose FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate \
    sh "$checkout/tests/cli/variables_compose.sh"
}

classroom_workflow() {
  install_conda_packages
  FAULTLINE_ACTIONLINT=$conda_prefix/bin/actionlint FAULTLINE_SOURCE_DIR=$checkout SIMULATE=$checkout/build/release/bin/simulate \
    sh "$checkout/tests/labs/classroom.sh"
}

other_test_suites() {
  needs go python3
  rm -rf "$logs/suites"
  mkdir "$logs/suites"
  (cd "$logs/suites" && /usr/bin/python3 "$checkout/tests/linux/suites/compare.py" "$checkout/build/release/bin/simulate")
}

# One digest from both. The build of clang++ fills the variables that nobody initialised with patterns.
two_compilers() {
  use_sanitized_build
  sh tests/determinism/gate.sh "g++=$checkout/build/release/bin/simulate" "clang++-pattern=$sanitized/bin/simulate"
}

four_builds() { # COMPILER
  sh tests/determinism/matrix.sh --only "$1:-O0:zero $1:-O0:pattern $1:-O2:zero $1:-O2:pattern" build/gate \
    "g++=$checkout/build/release/bin/simulate"
}

on_processor() { # PROCESSOR
  SYSTEMS=$(printf '%s\n' protocols/*/*/index.tsv | cut -d / -f 3 | paste -s -d ';') \
    sh tests/determinism/elsewhere.sh "$1" "build/$1" "$checkout/build/release/bin/simulate"
}
