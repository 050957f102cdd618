# shellcheck shell=bash
# Runs the steps of a landing, or gates, and counts their results. A step is a command that exits 0, or 77 if it cannot run here, or
# anything else if it failed. Whatever is skipped counts as failed, unless .ci/allowed-skips.txt allows it.
logs=$PWD/build/logs
allowed_skips=$(realpath -m "${BASH_SOURCE[0]%/*}/allowed-skips.txt")
results=() # "PASSED FAILED SKIPPED LINE" for each step

open_steps() {
  mkdir -p "$logs"
}

# skip REASON: ends a step that cannot run here.
skip() {
  echo "skipped: $step_name: $*"
  exit 77
}

# needs PROGRAM...: skips the step if one is missing.
needs() {
  local program
  for program in "$@"; do command -v "$program" >/dev/null || skip "no $program here"; done
}

# allowed_in LOG: how many of its lines "skipped: NAME: REASON" are allowed.
allowed_in() {
  { grep -a '^skipped: ' "$1" || true; } | { grep -c -E -f <(sed -n 's/^\([^#].*\) # .*/^skipped: (\1)$/p' "$allowed_skips") || true; }
}

# count STATUS LOG: prints how many passed, failed and were skipped. A step that runs tests has their counts. Any other is one.
count() {
  local status=$1 passed failed skipped allowed
  read -r passed failed skipped < <(awk '/^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$/ { p += $1; f += $3; s += $5 }
                                         END { print p + 0, f + 0, s + 0 }' "$2")
  case $status in
    0) [[ $((passed + failed + skipped)) -gt 0 ]] || passed=1 ;;
    77) skipped=$((skipped + 1)) ;;
    *) [[ $failed -gt 0 ]] || failed=1 ;;
  esac
  allowed=$(allowed_in "$2")
  if [[ $skipped -gt $allowed ]]; then
    echo "skipped without a line in .ci/allowed-skips.txt, and so failed: $((skipped - allowed))" >>"$2"
    failed=$((failed + skipped - allowed))
    skipped=$allowed
  fi
  echo "$passed $failed $skipped"
}

closing_line() { # PASSED FAILED SKIPPED
  local line="$1 passed, $2 failed"
  [[ $3 -eq 0 ]] || line+=", $3 skipped"
  echo "$line"
}

# step NAME COMMAND...
step() {
  local name=$1 began=$SECONDS log status passed failed skipped verdict=ok shown=14 line
  shift
  log=$logs/ci-${name//[^a-zA-Z0-9]/-}.log
  echo "== $name (${log#"$PWD"/})"
  # Not `... || status=$?`: bash would then overlook every failure inside the step but its last command's.
  set +e
  (
    set -e
    shopt -s inherit_errexit
    step_name=$name
    "$@"
  ) >"$log" 2>&1 </dev/null
  status=$?
  set -e
  read -r passed failed skipped < <(count "$status" "$log")
  if [[ $failed -gt 0 ]]; then
    verdict=FAILED
    shown=60
  elif [[ $passed -eq 0 ]]; then
    verdict=skipped
  fi
  line=$(printf '%-28s %-7s %5d s  %s' "$name" "$verdict" $((SECONDS - began)) "$(closing_line "$passed" "$failed" "$skipped")")
  printf '%s\n-- %s\n' "$(tail -n "$shown" "$log")" "$line"
  results+=("$passed $failed $skipped $line")
}

close_steps() {
  local passed failed skipped
  echo
  printf '%s\n' "${results[@]}" | cut -d ' ' -f 4-
  echo "total $((SECONDS / 60)) min $((SECONDS % 60)) s"
  read -r passed failed skipped < <(printf '%s\n' "${results[@]}" | awk '{ p += $1; f += $2; s += $3 } END { print p, f, s }')
  closing_line "$passed" "$failed" "$skipped"
  [[ $failed -eq 0 ]]
}
