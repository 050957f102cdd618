#!/bin/sh
# Each shell offers what the program knows: commands, options, systems, scenario files, and what --set can change. The scripts run
# in the shells themselves; without zsh or fish the test counts as skipped.
set -eu
# shellcheck source=tests/support/skip.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/skip.sh"

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
raft=scenarios/raft/partition.json
for shell in bash zsh fish; do "$SIMULATE" completion "$shell" >"$scratch/$shell"; done
# The scripts are for `simulate` on the PATH.
mkdir "$scratch/bin"
ln -s "$(readlink -f "$SIMULATE")" "$scratch/bin/simulate"
PATH=$scratch/bin:$PATH

# What each shell offers where the words end, one line each.
in_bash() {
  bash -c '. "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); compopt() { :; }; _simulate_complete; printf "%s\n" "${COMPREPLY[@]}"' \
    "$scratch/bash" "$@"
}
in_zsh() {
  zsh -f -c 'compdef() { :; }; compadd() { while [ "$1" != -- ]; do shift; done; shift; [ $# = 0 ] || print -l -- "$@"; }
    file=$1; shift; words=("$@"); CURRENT=$#; . "$file"; _simulate_complete' zsh "$scratch/zsh" "$@"
}
in_fish() { fish --no-config -c "source $scratch/fish; complete -C '$*'"; }

# offered EXPECTED WORDS...: every shell offers that for the last of the words, maybe among others.
offered() {
  expected=$1
  shift
  for shell in $shells; do
    "in_$shell" "$@" >"$scratch/offered"
    grep -qxF -e "$expected" "$scratch/offered" || {
      echo "completion: $shell does not offer $expected for: $*"
      cat "$scratch/offered"
      exit 1
    }
  done
}

shells=bash
for shell in zsh fish; do
  if available "$shell"; then shells="$shells $shell"; fi
done

offered sweep simulate sw
offered raft simulate describe ra
offered --seeds simulate sweep "$raft" --se
offered "$raft" simulate run scenarios/raft/part
offered scenarios/raft/ simulate run scenarios/ra
offered always simulate --color al
offered systems.0.mutant=votes-not-voters simulate run "$raft" --set systems.0.mutant=votes-not
offered systems.0.config.pre_vote= simulate run "$raft" --set systems.0.config.pre

offered grade simulate lab gra
offered --json simulate lab grade --js
offered --color=always simulate --color=al
offered raft/ simulate run raf
offered raft/partition simulate sweep raft/parti
offered systems.0.config.pre_vote= simulate run raft/partition --set systems.0.config.pre
# bash makes a word of each '='.
[ "$(in_bash simulate --color = al)" = always ] || { echo "completion: bash, --color=al"; exit 1; }
[ "$(in_bash simulate run "$raft" --set = systems.0.mutant = votes-not)" = votes-not-voters ] || { echo "completion: bash, --set="; exit 1; }

# What the shell would run after Tab. It runs on a terminal, with a program that prints its last argument unless it completes.
mkdir -p "$scratch/home/plans" "$scratch/echo"
touch "$scratch/home/my file.json" "$scratch/home/plans/it's.json"
cat >"$scratch/echo/simulate" <<END
#!/bin/sh
[ "\$1" != completion ] || exec "$scratch/bin/simulate" "\$@"
for last; do :; done
echo "\$last" >>"$scratch/ran"
END
chmod +x "$scratch/echo/simulate"
printf '%s\n' "my file.json" "my file.json" "my file.json" "$scratch/home/plans/it's.json" --color=always grade >"$scratch/meant"
for shell in $shells; do
  available script || break
  case $shell in
    bash) start='bash --norc -i' setup=: ;;
    zsh) start='zsh -f -i' setup='autoload compinit; compinit -u -D' ;;
    fish) start='fish --no-config -i' setup=true ;;
  esac
  : >"$scratch/ran"
  printf '%s\nsource %s\nsimulate run my\t\nsimulate run my\\ f\t\nsimulate run "my f\t\nsimulate run ~/pla\ti\t\nsimulate --color=al\t\nsimulate lab gra\t\nexit\n' \
    "$setup" "$scratch/$shell" >"$scratch/keys"
  (cd "$scratch/home" && HOME=$PWD PATH=$scratch/echo:$PATH TERM=xterm timeout 120 script -q -c "$start" /dev/null <"$scratch/keys" >"$scratch/terminal")
  diff "$scratch/meant" "$scratch/ran" || { echo "completion: $shell on a terminal"; exit 1; }
done

# A mistyped option is answered with the nearest.
status=0
"$SIMULATE" run "$raft" --sede 3 2>"$scratch/said" || status=$?
[ "$status" = 2 ] && grep -q 'did you mean --seed?' "$scratch/said" || { echo "completion: --sede: exit $status"; cat "$scratch/said"; exit 1; }
echo "completion: $shells"
finish
