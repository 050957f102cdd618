# shellcheck shell=sh
# What the tests of `simulate lab` share. They work in a new folder, $scratch.
# shellcheck source=tests/support/script.sh
. "${FAULTLINE_SOURCE_DIR:-$root}/tests/support/script.sh"
cd "$scratch" || exit 1
if command -v ccache >/dev/null; then
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR="${TMPDIR:-/tmp}" CCACHE_NOHASHDIR=1
fi

# lab_exits STATUS ARGUMENT...: its output is in the files out and err of the current folder, and as one line in `both`.
lab_exits() {
  wanted=$1
  shift
  status=0
  "$SIMULATE" lab "$@" >out 2>err </dev/null || status=$?
  [ "$status" -eq "$wanted" ] || fail "$*: exit $status instead of $wanted: $(cat err out)"
  cat err out | tr -s ' \n' ' ' >both
}

# expect STATUS SENTENCE ARGUMENT...
expect() {
  wanted=$1
  sentence=$2
  shift 2
  lab_exits "$wanted" "$@"
  contains both "$sentence"
}
