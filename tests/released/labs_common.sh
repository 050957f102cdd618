# shellcheck shell=sh
# What the tests of the labs of releases share. They work in $scratch, which gets a folder with the labs.tar.zst of each release.
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs jq zstd

releases=''
for archive in "$FAULTLINE_SOURCE_DIR"/tests/released/*/labs.tar.zst; do
  release=$(basename "$(dirname "$archive")")
  mkdir "$release"
  zstd -dc "$archive" | tar -x -C "$release"
  releases="$releases $release"
done

# labs_of RELEASE: their names.
labs_of() {
  for description in "$1"/labs/*/lab.json; do basename "$(dirname "$description")"; done
}

# judged FOLDER: the name of a file with all that decides the points in the lab of that folder, a line for each part, and a line for
# its edition. A later version may have more lines, for a new language or an optional stage. It may also compile by a later standard
# of C++: labs_solutions.sh shows that the points stay.
judged() {
  parts=$scratch/judged/$1/parts
  echo "$parts"
  [ ! -f "$parts" ] || return 0
  mkdir -p "$scratch/judged/$1"
  jq -r '
    def judging: del(.title, .task, .minutes, .hints, .explained, .claims, .first_digest, .trials[]?.about, .goals[]?.promise)
                 | .rules |= length;
    "edition \(.edition // 1)",
    "lab.json \({kind, edit, may_change, continues} | tojson)",
    "lab.json \([.stages[] | select(.optional | not) | judging] | tojson)",
    "lab.json \(.stages[] | select(.optional) | judging | tojson)",
    "lab.json \(.languages[]? | tojson | sub("-std=c[+][+][0-9]+"; "-std=c++"))",
    "skeleton \(select(.kind == "build") | .edit[]?, (.languages[]? | "\(.name)/\(.edit[])"))"' "$1/lab.json" >"$parts"
  file_has "$parts" '^edition '
  # A student's program replaces its skeleton.
  skeletons=$(sed -n 's/^skeleton //p' "$parts")
  (cd "$1" && find . -name editions -prune -o -name __pycache__ -prune -o -type f -print | cut -c 3- |
    grep -vxF -e lab.json -e lesson.md -e "$skeletons" | xargs cksum) | awk '{ print $3, $1 }' >>"$parts"
}

# number_of FOLDER: that of the edition in it.
number_of() {
  sed -n 's/^edition //p' "$(judged "$1")"
}

# lacking RELEASE LAB FOLDER: the parts of the release's lab that the edition in FOLDER judges differently.
lacking() {
  present=$(judged "$3")
  awk -F '\t' -v lab="$2" 'NR == FNR { has[$0]; next } $1 == lab && ($2 " " $4) in has { print $2, $3 }' \
    "$present" "$FAULTLINE_SOURCE_DIR/tests/released/labs_harmless.tsv" >harmless
  grep -v '^edition ' "$(judged "$1/labs/$2")" | grep -vxF -f "$present" -f harmless || true
}

# edition_of RELEASE LAB LABS: the number of the edition in the folder LABS that judges as the release did, or nothing.
edition_of() {
  for edition in "$3/$2" "$3/$2"/editions/*; do
    [ -f "$edition/lab.json" ] || continue
    [ -z "$(lacking "$1" "$2" "$edition")" ] || continue
    number_of "$edition"
    return
  done
}
