#!/bin/sh
# Checks the folder of test data against test-data.tsv.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
tab=$(printf '\t')

usage() {
  cat <<END
usage: test-data.sh
Says which data sets are in \$FAULTLINE_DATA (default: ../shared/data), and where each missing file comes from. It fetches nothing.
\$FAULTLINE_HISTORIES replaces the subfolder histories. Relative paths begin at the checkout. Exit 1: a public file is missing.
END
}

rows() { grep -v '^#' "$here/test-data.tsv"; }

place_of() { # FOLDER
  data=${FAULTLINE_DATA:-../shared/data}
  case $1 in
    histories*) printf '%s\n' "${FAULTLINE_HISTORIES:-$data/histories}${1#histories}" ;;
    *) printf '%s\n' "$data/$1" ;;
  esac
}

# lacking FOLDER PLACE: the missing files of a data set, each with its source.
lacking() {
  rows | grep "^$1$tab" | while IFS=$tab read -r _ files repository commit path licence note; do
    absent=''
    for file in $files; do [ -s "$2/$file" ] || absent="$absent $file"; done
    [ -n "$absent" ] || continue
    echo " $absent"
    [ "$commit" = - ] || repository="$repository at $commit"
    [ "$repository" = - ] || echo "    from github.com/$repository: $path ($licence)"
    [ "$note" = - ] || echo "    $note"
  done
}

is_public() { ! rows | grep -q "^$1$tab-$tab"; }

report() { printf '%-11s %s\n' "$1" "$2"; }

case ${1:-} in
  '') ;;
  -h | --help) usage && exit 0 ;;
  *) usage >&2 && exit 2 ;;
esac

cd "$here/../.."
status=0
for folder in $(rows | cut -f 1 | sort -u); do
  place=$(place_of "$folder")
  if ! is_public "$folder"; then
    if [ -d "$place" ]; then report present "$place"; else report unpublished "$place"; fi
    continue
  fi
  sources=$(lacking "$folder" "$place")
  if [ -z "$sources" ]; then
    report present "$place"
    continue
  fi
  if [ -d "$place" ]; then report incomplete "$place"; else report missing "$place"; fi
  printf '%s\n' "$sources"
  status=1
done
exit "$status"
