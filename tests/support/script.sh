# shellcheck shell=sh
# What test scripts share. Read it with `.`: it makes the folder $scratch, which goes when the script ends.
# shellcheck source=tests/support/skip.sh
. "${FAULTLINE_SOURCE_DIR:-${root:-.}}/tests/support/skip.sh"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

fail() {
  echo "$(basename "$0" .sh): $*"
  exit 1
}

# exits CODE COMMAND...: runs it, with its output in $scratch/out and $scratch/err.
exits() {
  wanted=$1
  shift
  status=0
  "$@" >"$scratch/out" 2>"$scratch/err" </dev/null || status=$?
  [ "$status" -eq "$wanted" ] || fail "$*: exit $status, should be $wanted: $(tail -n 20 "$scratch/out" "$scratch/err")"
}

# says out|err PATTERN: the last command has printed this, perhaps over several lines.
says() {
  tr -s ' \n' ' ' <"$scratch/$1" | grep -q -e "$2" || fail "\"$2\" is missing in: $(tail -n 20 "$scratch/$1")"
}

# is FILTER: jq finds that true of the last command's output.
is() { jq -e "$1" "$scratch/out" >/dev/null || fail "not $1 in: $(cut -c1-3000 "$scratch/out")"; }

# file_has FILE PATTERN, file_lacks FILE PATTERN
file_has() { grep -q -e "$2" "$1" || fail "\"$2\" is missing in: $(cat "$1")"; }
file_lacks() { ! grep -q -e "$2" "$1" || fail "\"$2\" is in: $(cat "$1")"; }
