#!/bin/sh
# page.sh PAGE...: the commands of a page do what it says, and print what it shows.
#
# A ```sh block holds commands, one on each line; `# exit N` behind a command is the exit code that it should have, if not 0. The
# next block without a language is their output. Each of its lines must be printed, in this order; `(...)` stands for any number
# of lines. Wall-clock times may differ. The commands of one page run in one folder, so that one can use another's files.
#
#   page.sh --update PAGE...              rewrites the outputs that no longer match from real runs (renew.awk); read the diff
#   page.sh --update-into ORIGINAL PAGE   the same for a page that tests/install/readme.sh has derived from ORIGINAL
#
# A wrong exit code is never updated: it still fails.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
root=${FAULTLINE_SOURCE_DIR:-$(cd "$here/../.." && pwd)}
update=''
program=${SIMULATE:-$(command -v simulate || echo "$root/build/release/bin/simulate")}
# shellcheck source=tests/support/script.sh
. "$root/tests/support/script.sh"

mkdir "$scratch/bin"
ln -s "$program" "$scratch/bin/simulate"
PATH=$scratch/bin:$PATH
export PATH FAULTLINE_FILES="$root"
export FAULTLINE_ENGINE=none  # no page depends on the images of this machine

# A window cannot be opened here: it is drawn into a file. Without the viewer's libraries there is nothing to draw. The same holds
# for the program of a lab.
cat >"$scratch/view" <<END
. "$root/tests/support/skip.sh"
simulate() {
  if [ "\${1:-}" = view ]; then
    has_viewer "$program" || { : >"$scratch/no-viewer" && return 0; }
    case " \$* " in *" --screenshot "* | *" --diagram "* | *" --help "*) ;; *) set -- "\$@" --size 320x320 --screenshot "$scratch/window.png" ;; esac
  fi
  command simulate "\$@"
}
lab() {
  if [ "\${1:-}" = view ]; then set -- "\$@" --size 320x320 --screenshot "$scratch/window.png"; fi
  command build/lab "\$@"
}
END

# Figures and lines of progress that depend on the machine, in what is shown and in what is printed.
steady() {
  sed -E -e 's/[0-9.,]+ of wall clock(: [0-9.,]+x)?/TIME/' -e 's/in [0-9.,]+ (s|ms)\>/in TIME/g' -e 's/[0-9.,]+ seeds a second/SPEED/' \
    -e 's/[[:space:]]+$//' -e '/^still running: /d' "$1"
}

# What is shown comes in pieces, parted by (...). Each must be printed as it is, somewhere behind the one before.
compare() { # SHOWN PRINTED
  steady "$1" >"$scratch/shown"
  steady "$2" >"$scratch/printed"
  awk '
    FILENAME == ARGV[1] { printed[++n] = $0; next }
    { shown[++m] = $0 }
    END {
      at = 1
      for (i = 1; i <= m; i = last + 1) {
        if (shown[i] == "(...)") { last = i; continue }
        for (last = i; last < m && shown[last + 1] != "(...)"; ++last) {}
        best = 0; found = 0
        for (from = at; from <= n && !found; ++from) {
          for (k = 0; i + k <= last && printed[from + k] == shown[i + k] && from + k <= n; ++k) {}
          if (i + k > last) { found = 1; at = from + k }
          else if (k > best) { best = k; instead = printed[from + k] }
        }
        if (!found) {
          print "  shown:   " shown[i + best]
          print best ? "  printed: " instead : "  which is not printed" (i > 1 ? " behind the lines before it" : "")
          exit 1
        }
      }
    }' "$scratch/printed" "$scratch/shown"
}

# Holds the block that was just read against the output of its commands. With --update, a block that differs is renewed instead.
judge_output() { # NUMBER
  [ -n "$update" ] || { compare "$scratch/block" "$scratch/out"; return; }
  compare "$scratch/block" "$scratch/out" >/dev/null && return
  sed -E -e 's/[[:space:]]+$//' -e '/^still running: /d' "$scratch/out" >"$scratch/trimmed"
  awk -f "$here/renew.awk" "$scratch/trimmed" "$scratch/block" "$scratch/printed" "$scratch/shown" >"$scratch/new" &&
    mv "$scratch/new" "$scratch/renewed.$1"
}

# Puts the renewed blocks into a page. In the original of a derived page, an output is a ```text block behind a ```console block.
rewrite() { # PAGE COMMANDS OUTPUT: how the two kinds of blocks begin
  awk -v renewed="$scratch/renewed." -v commands="$2" -v output="$3" '
    !inside && /^```/ {
      print
      inside = 1
      if ($0 == output && ran) { file = renewed (++n); while ((getline line <file) > 0) { print line; replaced = 1 } }
      ran = $0 == commands || (ran && commands == "```sh" && $0 != output)
      next
    }
    $0 == "```" { inside = replaced = 0 }
    !replaced { print }' "$1" >"$scratch/page"
  cmp -s "$scratch/page" "$1" || { cat "$scratch/page" >"$1" && echo "$1: updated"; }
  rm -f "$scratch"/renewed.*
}

# A page with a wrong exit code keeps its outputs: they would be those of the failure.
update_page() { # PAGE ORIGINAL COMMANDS OUTPUT
  update=yes
  rm -f "$scratch"/renewed.*
  run_page "$1" && rewrite "$2" "$3" "$4"
}

run_page() { # PAGE
  folder=$(mktemp -d "$scratch/page.XXXXXX")
  echo "$folder" >"$scratch/where"  # `cd` holds for the following lines too
  solution=$root/tests/labs/$(basename "$(dirname "$1")")
  case $1 in
    *docs/start/*) ;; # a tutorial also works from a package, in an empty folder
    *) ln -s "$root/scenarios" "$root/docs" "$root/examples" "$folder" ;;
  esac
  if [ "$(basename "$1")" = README.md ]; then # its reader is in a clone, and compiles against the headers of that and of its build
    mkdir "$folder/build"
    ln -s "$root/sim" "$root/tools" "$root/protocols" "$folder"
    ln -s "$(dirname "$(dirname "$(readlink -f "$program")")")" "$folder/build/release"
  fi
  commands=0 outputs=0 wrong=0 block='' number=0 begun=0 ran=0
  while IFS= read -r line || [ -n "$line" ]; do
    number=$((number + 1))
    case $block:$line in
      :'<!-- solve -->') find "$solution" -maxdepth 1 -type f -exec cp {} "$(cat "$scratch/where")" \; ;;
      :'```sh')
        block=commands
        : >"$scratch/out"
        ran=1
        ;;
      :'```')
        block=output begun=$number
        : >"$scratch/block"
        ;;
      :'```'*) block=other ;;
      commands:'```' | other:'```') block='' ;;
      output:'```')
        block=''
        if [ "${ran:-0}" -eq 1 ]; then
          outputs=$((outputs + 1))
          judge_output "$outputs" || { wrong=1 && echo "$1:$begun: this is not what the commands print"; }
        else
          wrong=1 && echo "$1:$begun: an output without commands before it (other text needs a language, as \`\`\`text)"
        fi
        ran=0
        ;;
      commands:*)
        [ -n "$line" ] || continue
        expected=$(printf '%s\n' "$line" | sed -n 's/.*# exit \([0-9]*\).*/\1/p')
        status=0
        case $line in "build/lab "*) line=${line#build/} ;; esac
        (cd "$(cat "$scratch/where")" && sh -c ". '$scratch/view'
trap 'pwd >\"$scratch/where\"' EXIT
$line") >"$scratch/last" 2>&1 </dev/null || status=$?
        grep -a -v '^simulate: still running: ' "$scratch/last" >>"$scratch/out" || true # only a slow machine prints these
        commands=$((commands + 1))
        if [ "$status" -ne "${expected:-0}" ]; then
          tail -n 5 "$scratch/last"
          echo "$1:$number: exit $status, should be ${expected:-0}: $line"
          wrong=1
        fi
        ;;
      output:*) printf '%s\n' "$line" >>"$scratch/block" ;;
    esac
  done <"$1"
  [ -z "$block" ] || { wrong=1 && echo "$1: a block has no end"; }
  echo "$1: $commands commands, $outputs outputs"
  return "$wrong"
}

# --control: pages that are wrong must be found wrong.
control() {
  refused() { # TEXT...
    printf '%s\n' "$@" >"$scratch/wrong.md"
    if run_page "$scratch/wrong.md" >"$scratch/said"; then
      cat "$scratch/wrong.md"
      echo "page.sh: this wrong page passed"
      exit 1
    fi
  }
  refused '```sh' 'simulate list  # exit 1' '```'
  refused '```sh' 'simulate nothing' '```'
  refused '```sh' 'simulate list' '```' '```' 'no-such-protocol' '```'
  refused '```sh' 'echo a; echo b; echo c' '```' '```' 'a' 'c' '```'
  refused '```sh' 'echo a; echo b; echo c' '```' '```' 'c' '(...)' 'a' '```'
  refused '```' 'an output of nothing' '```'
  printf '%s\n' '```sh' 'echo a; echo b; echo b; echo c; false  # exit 1' '```' 'and' '```' 'a' '(...)' 'b' 'c' '```' >"$scratch/right.md"
  run_page "$scratch/right.md"
}

# --control: an update changes what is outdated and nothing else, and the page then passes.
control_update() {
  page() { # COMMANDS OUTPUT LINE...
    opening=$1 output=$2
    shift 2
    printf '%s\n' 'Text.' "$opening" 'printf "%s\n" title other "p50 12ms, p99 20ms" added "verdict holds" 1 2 3 end' '```' \
      "$output" "$@" '```' "$opening" 'echo a' '```' "$output" 'a' '```'
  }
  old() { page "$1" "$2" title '(...)' 'no longer printed' '(...)' 'p50 9ms, p99 17ms' 'verdict holds' end; }
  new() { page "$1" "$2" title '(...)' 'p50 12ms, p99 20ms' added 'verdict holds' '(...)' end; }
  old '```sh' '```' >"$scratch/old.md"
  old '```console' '```text' >"$scratch/original.md"
  sh "$0" --update-into "$scratch/original.md" "$scratch/old.md"
  new '```console' '```text' | diff - "$scratch/original.md"
  sh "$0" --update "$scratch/old.md"
  new '```sh' '```' | diff - "$scratch/old.md"
  run_page "$scratch/old.md"
  for commands in 'echo nothing alike' 'echo p50 12ms; false'; do
    printf '%s\n' '```sh' "$commands" '```' '```' 'p50 9ms' '```' | tee "$scratch/kept.md" >"$scratch/wrong.md"
    if sh "$0" --update "$scratch/wrong.md"; then echo "page.sh: --update hid a failure of: $commands" && exit 1; fi
    diff "$scratch/kept.md" "$scratch/wrong.md"
  done
}

if [ $# -eq 1 ] && grep -qs -e '^<!-- needs python3 and ptrace -->$' -- "$1"; then
  (
    FAULTLINE_SOURCE_DIR=$root SIMULATE=$program
    # shellcheck source=tests/maelstrom/common.sh
    . "$root/tests/maelstrom/common.sh"
    needs python3
    needs_ptrace
  )
  # A version manager's script in front of it would make each start of a node ten times dearer.
  [ ! -x /usr/bin/python3 ] || PATH=$scratch/bin:/usr/bin:$PATH
fi

# needs_servers PROGRAMS MODULES: skips the page unless real servers can run with these programs and modules of Python.
# shellcheck disable=SC2086 # both are lists
needs_servers() (
  FAULTLINE_SOURCE_DIR=$root SIMULATE=$program
  # shellcheck source=tests/servers/common.sh
  . "$root/tests/servers/common.sh"
  needs $1
  needs_modules $2
  needs_namespaces
)

if [ $# -eq 1 ] && grep -qs -e '^<!-- needs Redis and namespaces -->$' -- "$1"; then
  needs_servers redis-server redis
fi
if [ $# -eq 1 ] && grep -qs -e '^<!-- needs PostgreSQL, Flask and pytest -->$' -- "$1"; then
  needs_servers 'pg_ctlcluster patch' 'flask psycopg2 pytest'
fi

failed=0
case ${1:-} in
  --control) control; control_update ;;
  --update-into) update_page "$3" "$2" '```console' '```text' || failed=1 ;;
  --update)
    shift
    for page in "$@"; do update_page "$page" "$page" '```sh' '```' || failed=1; done
    ;;
  *) for page in "$@"; do run_page "$page" || failed=1; done ;;
esac
[ "$failed" -eq 0 ] || exit 1
[ ! -e "$scratch/no-viewer" ] || { echo "SKIPPED: the commands that need the viewer" && exit 77; }
