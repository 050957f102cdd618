# shellcheck shell=sh
# What test scripts share. Read it with `.`: it makes the folder $scratch, which goes when the script ends.
#
# No helper passes on nothing: an empty pattern, a missing or empty file, no result of jq, and an error of grep, jq or cmp all fail the
# test. script_test.sh has the controls. The helpers set $status, $wanted, and variables whose names begin with an underscore.
# shellcheck source=tests/support/skip.sh
. "${FAULTLINE_SOURCE_DIR:-${root:-.}}/tests/support/skip.sh"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'exit 1' USR1

# fail MESSAGE: ends the test. In $(...) or a pipeline `exit` ends only a subshell, so a signal tells the script itself.
fail() {
  printf '%s\n' "$(basename "$0" .sh): $*" >&2
  kill -s USR1 $$
  exit 1
}

# ---- Commands

# exits CODE COMMAND...: runs it, with its output in $scratch/out and $scratch/err.
exits() { exits_reading "$@" </dev/null; }

# exits_reading CODE COMMAND...: the same, with the caller's standard input.
exits_reading() {
  [ $# -ge 2 ] && [ -n "$2" ] || fail "no command that should exit with ${1:-}"
  wanted=$1
  shift
  status=0
  "$@" >"$scratch/out" 2>"$scratch/err" || status=$?
  [ "$status" -eq "$wanted" ] || fail "$*: exit $status, should be $wanted: $(tail -n 20 "$scratch/out" "$scratch/err")"
}

# ---- Assertions. A PATTERN is a basic regular expression, and a TEXT is taken as it is.

# says out|err PATTERN: the last command has printed this, perhaps over several lines.
says() {
  _searchable "$scratch/$1" "$2"
  _as_one_line "$1" | grep -q -e "$2" || fail "\"$2\" is missing in: $(tail -n 20 "$scratch/$1")"
}

# says_text out|err TEXT: the same for a text.
says_text() {
  _searchable "$scratch/$1" "$2"
  _as_one_line "$1" | grep -q -F -e "$2" || fail "\"$2\" is missing in: $(tail -n 20 "$scratch/$1")"
}

# says_line out|err PATTERN: one line matches, with its spaces as they are.
says_line() { file_has "$scratch/$1" "$2"; }

# never_says out|err PATTERN: the opposite of `says`. Only err may be empty.
never_says() {
  _is_pattern "$2"
  _has_content "$scratch/$1"
  _found=0
  _as_one_line "$1" | grep -q -e "$2" || _found=$?
  [ "$_found" -eq 1 ] || fail "\"$2\" should not be in: $(tail -n 20 "$scratch/$1")"
}

# file_has FILE PATTERN, file_lacks FILE PATTERN, contains FILE TEXT
file_has() {
  _searchable "$1" "$2"
  grep -q -e "$2" "$1" || fail "\"$2\" is missing in $1: $(head -c 10000 "$1")"
}
file_lacks() { no_match -e "$2" "$1" || fail "\"$2\" is in $1"; }
contains() {
  _searchable "$1" "$2"
  grep -q -F -e "$2" "$1" || fail "\"$2\" is missing in $1: $(head -c 10000 "$1")"
}

# is FILTER: jq finds that true of the last command's output.
is() { file_is "$scratch/out" "$1"; }

# file_is FILE FILTER [OPTION OF JQ...]: the same for a file.
file_is() { json_holds "$@" || fail "not $2 in $1: $(head -c 10000 "$1")"; }

# ---- Questions, for `QUESTION || fail "what it means"`. Where there is nothing to judge, they end the test themselves.

# no_match [--or-empty] ARGUMENT OF GREP...: grep finds nothing in these files, else it shows what it has found. One of the files must
# have content, unless the caller says --or-empty or it is the standard error of a command, a file `err`.
no_match() {
  _content=''
  if [ "${1:-}" = --or-empty ]; then _content=excused && shift; fi
  _next='' _pattern='' _file=''
  for _word; do
    case $_next:$_word in
      -f:*) _has_content "$_word" && _pattern=$_word _next='' ;;
      -e:*) _is_pattern "$_word" && _pattern=$_word _next='' ;;
      :-e | :-f) _next=$_word ;;
      :-*) ;;
      *)
        if [ -z "$_pattern" ]; then
          _is_pattern "$_word" && _pattern=$_word
        else
          _file=$_word
          if _has_text "$_file" || [ "${_file##*/}" = err ]; then _content=yes; fi
        fi
        ;;
    esac
  done
  [ -n "$_file" ] || fail "grep $*: no file to search"
  [ -n "$_content" ] || fail "grep $*: there is nothing to search"
  _found=0
  _lines=$(grep "$@") || _found=$?
  [ "$_found" -le 1 ] || fail "grep $*: exit $_found"
  [ "$_found" -eq 0 ] || return 0
  printf '%s\n' "$_lines" | head -n 20 | cut -c 1-300 >&2
  return 1
}

# json_holds FILE FILTER [OPTION OF JQ...]: each result is true, for each value in the file. `jq -e` would look only at the last result,
# and jq 1.6 passes an empty file.
json_holds() {
  _searchable "$1" "$2"
  _file=$1 _filter=$2
  shift 2
  _results=$(jq -r -s "$@" "map(if . == null then [] else [$_filter
    ] end) | if length == 0 or any(length == 0) then \"none\" else all(all) end" "$_file") || fail "jq cannot judge $_filter in $_file"
  [ "$_results" != none ] || fail "$_filter has no result in $_file: $(head -c 10000 "$_file")"
  [ "$_results" = true ]
}

# same_text A B, other_text A B: neither may be empty, or the `null` that jq prints for what is missing.
same_text() { _are_values "$@" && [ "$1" = "$2" ]; }
other_text() { _are_values "$@" && [ "$1" != "$2" ]; }

# same_bytes FILE FILE, other_bytes FILE FILE: the first file of same_bytes may be `-`, the standard input.
same_bytes() {
  [ "$1" = - ] || _is_file "$1"
  [ -s "$2" ] || fail "$2 is missing or empty"
  _found=0
  cmp -- "$1" "$2" >&2 || _found=$?
  [ "$_found" -le 1 ] || fail "cmp $*: exit $_found"
  return "$_found"
}
other_bytes() {
  [ -s "$1" ] && [ -s "$2" ] || fail "$1 or $2 is missing or empty"
  _found=0
  cmp -s -- "$1" "$2" || _found=$?
  [ "$_found" -le 1 ] || fail "cmp $*: exit $_found"
  [ "$_found" -eq 1 ]
}

# ---- Values

# digest_in [FILE]: the first digest in a report, as text or as JSON. Without a file it reads the standard input.
digest_in() {
  _digest=$(grep -o -E '(digest |"digest": ?")[0-9a-f]{16}' "${1:--}" | sed -n '1s/.*[ "]//p')
  [ -n "$_digest" ] || fail "no digest in ${1:-the report}"
  echo "$_digest"
}

# ---- The guards of the helpers above

_as_one_line() { tr -s ' \n' ' ' <"$scratch/$1"; }
_is_pattern() { [ -n "$1" ] || fail "an empty pattern or filter says nothing"; }
_is_file() { [ -f "$1" ] && [ -r "$1" ] || fail "there is no file $1 to read"; }
_has_text() { grep -r -s -q '[^[:space:]]' -- "$1"; } # of a file or a folder
_has_content() { _is_file "$1" && { _has_text "$1" || [ "${1##*/}" = err ] || fail "$1 is empty"; }; }
_searchable() { _is_pattern "$2" && _is_file "$1" && { [ -s "$1" ] || fail "$1 is empty, so it lacks $2"; }; }
_are_values() {
  [ $# -eq 2 ] && [ "${1:-null}" != null ] && [ "${2:-null}" != null ] || fail "nothing to compare: \"${1:-}\" and \"${2:-}\""
}
