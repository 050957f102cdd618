# shellcheck shell=sh disable=SC2154 # script.sh sets $scratch
# A test that cannot run, or not all of it, exits 77, and ctest counts it as skipped. Read this file with `.`.
left_out=''

# skip REASON: ends the test.
skip() {
  echo "SKIPPED: $*"
  exit 77
}

# needs PROGRAM...: skips the test if one is missing.
needs() {
  lacking=''
  for needed; do command -v "$needed" >/dev/null || lacking="${lacking:+$lacking; }no $needed here"; done
  [ -z "$lacking" ] || skip "$lacking"
}

# The next two ask the system, and not Faultline. So no fault of Faultline can pass for a limit of the machine.
needs_tracing() {
  case $(uname -m) in
    x86_64) ptrace=101 ;;
    aarch64) ptrace=117 ;;
    *) skip "programs are traced only on x86-64 and arm64" ;;
  esac
  needs perl
  # PTRACE_TRACEME
  perl -e "exit(syscall($ptrace, 0, 0, 0, 0) != 0)" || skip "ptrace is forbidden here"
  setarch -R true 2>/dev/null || skip "address randomisation cannot be switched off here"
}

needs_namespaces() {
  needs_tracing
  needs unshare
  printf '5.12\n%s\n' "$(uname -r)" | sort -C -V || skip "real servers need Linux 5.12"
  unshare --user --map-root-user --mount --net --pid --fork --mount-proc true 2>/dev/null ||
    skip "user namespaces are forbidden here (docs/project/testing.md has the options of Docker)"
}

# built_with LIBRARY: whether the build has this optional one. If not, the part that asks is left out.
built_with() {
  grep -q -s -x -F "$1" "${FAULTLINE_BUILD_DIR:-}/without.txt" || return 0
  leave_out "no $1 here"
  return 1
}

# needs_data PATH...: skips the test if one is missing in the folder of real data, and sets $real_data to that folder.
needs_data() {
  real_data=${FAULTLINE_DATA:-../shared/data}
  case $real_data in /*) ;; *) real_data=$FAULTLINE_SOURCE_DIR/$real_data ;; esac
  for needed; do [ -e "$real_data/$needed" ] || skip "there is no $real_data/$needed (see docs/project/test-data.md)"; done
}

# leave_out REASON: a part cannot run. The rest of the test still does, and may fail. The test must end with `finish`.
leave_out() {
  case "; $left_out; " in *"; $*; "*) return 0 ;; esac
  left_out="${left_out:+$left_out; }$*"
}

# available PROGRAM: whether it is there. If not, the part that asks is left out.
available() {
  command -v "$1" >/dev/null && return 0
  leave_out "no $1 here"
  return 1
}

# has_viewer PROGRAM: whether `PROGRAM view` can draw. Its --help works either way.
has_viewer() {
  ! "$1" view /dev/null 2>&1 | grep -q 'without the viewer'
}

# finish: ends a test in which nothing failed.
finish() {
  [ -z "$left_out" ] || skip "a part of the test: $left_out"
  exit 0
}
