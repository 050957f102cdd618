# shellcheck shell=bash disable=SC2154 # gates.sh sets the variables
# Which sources a gate has to check: those that differ from a base commit. changes.py chooses it.

# Lists them once for all gates, so that a file that is edited meanwhile is not recorded as passed.
note_changes() {
  local check base
  changes=$(mktemp -d)
  temporary+=("$changes")
  command -v python3 >/dev/null || return 0
  base=$(python3 .ci/changes.py base ${full:+--full})
  echo "changes since ${base:0:8}: ${base#* }"
  for check in shellcheck python javascript tidy commands scenarios fuzzers; do
    python3 .ci/changes.py list "$check" "${base%% *}" ${full:+--full} >"$changes/$check"
  done
}

changed() { # CHECK...
  local check
  for check in "$@"; do cut -d ' ' -f 2- "$changes/$check"; done | sort -u
}

# The last step of a gate.
record_passed() { # CHECK
  python3 .ci/changes.py record "$1" <"$changes/$1"
  echo "$(wc -l <"$changes/$1") files have changed, and pass"
}

# rows_of TABLE CHECK...: the rows whose first column has "always", or the beginning of a changed path. In the full tier, all rows.
rows_of() {
  local table=$1 paths
  shift
  paths=$(changed "$@")
  CHANGED=$paths awk -F ' *: *' -v full="$full" '
    function applies(places,    count, place, i) {
      count = split(places, place, " ")
      for (i = 1; i <= count; ++i) if (place[i] == "always" || index("\n" ENVIRON["CHANGED"], "\n" place[i])) return 1
      return 0
    }
    /^[a-z]/ && (full || applies($1))' "$table"
}

# column NUMBER: the words in that column of the rows on standard input, each once.
column() {
  awk -F ' *: *' -v number="$1" '{ print $number }' | xargs -r -n 1 | sort -u
}
