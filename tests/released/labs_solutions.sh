#!/bin/sh
# labs_solutions.sh only|except LAB...: each release's own solutions of these labs, or of all others, keep all points and stages.
#
# A solution runs once for each edition. Those that tests/labs has for the newest edition run in the tests `lab.*`, and not here.
set -eu
# shellcheck source=tests/released/labs_common.sh
. "$FAULTLINE_SOURCE_DIR/tests/released/labs_common.sh"
choice=$1
shift
named=" $* "
if command -v ccache >/dev/null; then
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR="${TMPDIR:-/tmp}" CCACHE_NOHASHDIR=1
fi

is_chosen() { # LAB
  case $named in
    *" $1 "*) [ "$choice" = only ] ;;
    *) [ "$choice" = except ] ;;
  esac
}

# write_solution TREE LAB LANGUAGE: fills the folder `solution` from TREE/tests/labs. False: there is none in that language.
write_solution() {
  rm -rf solution
  mkdir solution
  case $2.$3 in
    project-*.default) ;;
    project-*)
      part=$(printf 'project-%s\n' election log store snapshots shards | grep -nx "$2" | cut -d : -f 1)
      sh "$1/tests/labs/project/solution.sh" "$3" "$part" solution || fail "$1 has no solution of $2 in $3"
      ;;
    *.default) find "$1/tests/labs/$2" -maxdepth 1 -type f -exec cp {} solution \; ;;
    *)
      for top in "$1/tests/labs/$2/$3"/*.top; do
        [ -f "$top" ] || continue
        file=$(basename "$top" .top)
        { cat "$top" && sed -n '/You need not change anything below/,$p' "$1/labs/$2/$3/$file"; } >"solution/$file"
        chmod +x "solution/$file"
      done
      ;;
  esac
  [ -n "$(ls solution)" ]
}

# identity LAB EDITION: one line that tells the folder `solution` in that edition from all others.
identity() {
  echo "$1 $2 $(cd solution && cksum -- * | cksum)"
}

# write_folders RELEASE LAB LANGUAGE: the solution as a student has it, in `whole`, and with only its progress.json, in `least`.
write_folders() {
  rm -rf least whole
  cp -R solution least
  [ -f least/progress.json ] || jq -n --arg lab "$2" '{$lab}' >least/progress.json
  jq --slurpfile lab "$1/labs/$2/lab.json" --arg language "$3" \
    '.solved = [$lab[0].stages[] | select(.optional | not) | .name] | if $language == "default" then . else . + {$language} end' \
    least/progress.json >progress.json
  mv progress.json least
  mkdir whole
  find "$1/labs/$2" -maxdepth 1 -type f ! -name lab.json ! -name '*-run.json' -exec cp {} whole \;
  # As `lab start` gives it: without links to other folders.
  # shellcheck disable=SC2016 # Markdown
  sed -i -E -e 's,\[([^]]*)\]\(\.\./([a-z-]*)/lesson\.md\),\1 (`simulate lab start \2`),g' -e 's,\[([^]]*)\]\(\.\./[^)]*\),\1,g' whole/lesson.md
  cp least/* whole
}

can_run() { # LAB LANGUAGE
  case $1.$2 in
    *.go) available go ;;
    *.python) available python3 ;;
    all-reduce.*) available cc ;;
  esac
}

keeps_points() { # RELEASE LAB LANGUAGE
  write_folders "$@"
  exits 0 "$SIMULATE" lab grade whole --allow-programs --json marks.json --lab "$2" --edition "$number"
  json_holds marks.json '.[0] | .points == .of' || fail "$*: it has lost points: $(cat out)"
  # A check is minutes for a part of the project. labs.sh makes one for its stored folder.
  case $2 in project-*) return 0 ;; esac
  (cd whole && exits 0 "$SIMULATE" lab check)
  json_holds whole/progress.json '$before[0].solved - .solved == []' --slurpfile before least/progress.json ||
    fail "$*: it has lost a stage: $(cat whole/progress.json)"
}

: >tested
for release in $releases; do
  for lab in $(labs_of "$release"); do
    is_chosen "$lab" || continue
    newest=$(number_of "$FAULTLINE_SOURCE_DIR/labs/$lab")
    number=$(edition_of "$release" "$lab" "$FAULTLINE_SOURCE_DIR/labs")
    for language in default python go; do
      if write_solution "$FAULTLINE_SOURCE_DIR" "$lab" "$language"; then identity "$lab" "$newest" >>tested; fi
      write_solution "$release" "$lab" "$language" || continue
      if grep -qxF "$(identity "$lab" "$number")" tested; then
        echo "$release $lab $language: tested elsewhere"
      elif can_run "$lab" "$language"; then
        keeps_points "$release" "$lab" "$language"
        identity "$lab" "$number" >>tested
        echo "$release $lab $language: all points"
      fi
    done
  done
done
[ -s tested ] || fail "no release has such a lab"
finish
