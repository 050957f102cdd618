# shellcheck shell=bash
# Runs gates and counts their results. A gate is a function that exits 0, or 77 if it cannot run here, or anything else if it failed.
# Whatever is skipped counts as failed, unless .ci/allowed-skips.txt allows it.
logs=$PWD/build/logs
allowed_skips=$(realpath -m "${BASH_SOURCE[0]%/*}/allowed-skips.txt")
words=()
background=''
deadline='' # in seconds since the start, for in_time
# Folders that go when the script ends.
temporary=()

# open_gates [WORD...]: with words, only the gates that have one of them in their names run.
open_gates() {
  words=("$@")
  mkdir -p "$logs"
  # In a file, because gates in the background are other processes.
  results=$(mktemp)
  temporary+=("$results")
  trap clean_up EXIT
}

clean_up() {
  [[ -z $background ]] || kill -- "-$background" 2>/dev/null || true
  rm -rf "${temporary[@]}"
}

wanted() { # NAME
  local word
  [[ ${#words[@]} -gt 0 ]] || return 0
  for word in "${words[@]}"; do [[ $1 != *"$word"* ]] || return 0; done
  return 1
}

# skip REASON: ends a gate that cannot run here.
skip() {
  echo "skipped: $gate_name: $*"
  exit 77
}

# needs PROGRAM...: skips the gate if one is missing.
needs() {
  local program
  for program in "$@"; do command -v "$program" >/dev/null || skip "no $program here"; done
}

# allowed_in LOG: how many of its lines "skipped: NAME: REASON" are allowed.
allowed_in() {
  { grep -a '^skipped: ' "$1" || true; } | { grep -c -E -f <(sed -n 's/^\([^#].*\) # .*/^skipped: (\1)$/p' "$allowed_skips") || true; }
}

# count STATUS LOG: prints how many passed, failed and were skipped. A gate that runs tests closes with its own counts. Any other is one.
count() {
  local status=$1 passed=0 failed=0 skipped=0 allowed
  local closing='^([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$'
  if [[ $(grep -a -E "$closing" "$2" | tail -n 1) =~ $closing ]]; then
    passed=${BASH_REMATCH[1]}
    failed=${BASH_REMATCH[2]}
    skipped=${BASH_REMATCH[4]:-0}
  fi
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

# gate NAME COMMAND...
gate() {
  local name=$1 began=$SECONDS log status passed failed skipped verdict=ok shown=14 line
  shift
  wanted "$name" || return 0
  log=$logs/ci-${name//[^a-zA-Z0-9]/-}.log
  echo "== $name"
  # Not `... || status=$?`: bash would then overlook every failure inside the gate but its last command's.
  set +e
  (
    set -e
    shopt -s inherit_errexit
    gate_name=$name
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
  echo "$passed $failed $skipped $line" >>"$results"
}

# in_time COMMAND...: for a gate whose work grows with the change. At the deadline it ends as skipped, and so records no pass.
in_time() {
  local job
  if [[ -z $deadline ]]; then
    "$@"
    return
  fi
  # A process group of its own, so that all that it has started can be ended.
  set -m
  "$@" &
  job=$!
  set +m
  # shellcheck disable=SC2064 # $job is gone when the trap runs
  trap "kill -- -$job 2>/dev/null || true" EXIT
  while kill -0 "$job" 2>/dev/null; do
    [[ $SECONDS -lt $deadline ]] || skip "the first tier's time is up; the full tier checks the rest"
    sleep 1
  done
  wait "$job"
}

# start_in_background FUNCTION: its gates run beside the following ones, with the lowest priority.
start_in_background() {
  # A process group of its own, so that clean_up can end all that it started.
  set -m
  (
    renice -n 19 -p "$BASHPID" >/dev/null || true # it only saves time
    "$1"
  ) </dev/null &
  background=$!
  set +m
}

wait_for_background() {
  local status=0
  wait "$background" || status=$?
  background=''
  [[ $status -eq 0 ]] || echo "0 1 0 the gates in the background ended early, with exit $status" >>"$results"
}

close_gates() {
  local passed failed skipped
  if [[ ! -s $results ]]; then
    echo "no gate of this tier has one of these words in its name: ${words[*]}" >&2
    exit 2
  fi
  echo
  cut -d ' ' -f 4- "$results"
  echo "total $((SECONDS / 60)) min $((SECONDS % 60)) s"
  read -r passed failed skipped < <(awk '{ passed += $1; failed += $2; skipped += $3 } END { print passed, failed, skipped }' "$results")
  closing_line "$passed" "$failed" "$skipped"
  [[ $failed -eq 0 ]]
}
