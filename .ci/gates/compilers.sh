# shellcheck shell=bash
# The gates of other compilers, options and processors: each seed keeps its digest.

gate_clang() {
  sh tests/determinism/elsewhere.sh x86_64 build/elsewhere
}

gate_arm64() {
  install_packages lld-22 qemu-user-static
  sh tests/determinism/elsewhere.sh aarch64 build/elsewhere
}

gate_s390x() {
  install_packages lld-22 qemu-user-static
  sh tests/determinism/elsewhere.sh s390x build/elsewhere
}

gate_tuned() {
  ./faultline tune raft/nemesis
  SIMULATE=$PWD/build/tuned/bin/simulate sh tests/determinism/digests.sh all '^scenarios/raft/'
}

gate_instructions() {
  [[ $(uname -m) == x86_64 && $(g++ -dumpversion | cut -d . -f 1) == 16 ]] || skip "the counts are recorded for g++ 16 on x86-64"
  install_packages valgrind
  use_release
  sh tests/bench/instructions.sh "$SIMULATE"
}
