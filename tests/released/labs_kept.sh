#!/bin/sh
# Each lab of each release is kept: one of its editions judges as the release did. It compares files, and runs nothing.
set -eu
# shellcheck source=tests/released/labs_common.sh
. "$FAULTLINE_SOURCE_DIR/tests/released/labs_common.sh"
labs=$FAULTLINE_SOURCE_DIR/labs

for release in $releases; do
  for lab in $(labs_of "$release"); do
    [ -f "$labs/$lab/lab.json" ] || fail "the lab $lab of $release is gone"
    [ -n "$(edition_of "$release" "$lab" "$labs")" ] ||
      fail "no edition of $lab judges as $release did. These parts differ in the newest:
$(lacking "$release" "$lab" "$labs/$lab")
Keep the released lab in labs/$lab/editions, as docs/labs/own-lab.md says. If a file's change moves no points, list it in
tests/released/labs_harmless.tsv."
  done
done

# The comparison notices a stricter goal, another scenario and other claims, and lets words change.
# changed LAB FILE SCRIPT: the edition that judges as 40c3eba1 did, after sed has changed that file of its lab.
changed() {
  copy=$(mktemp -d copy.XXXXXX)
  cp -R "40c3eba1/labs/$1" "$copy"
  sed -i "$3" "$copy/$1/$2"
  other_bytes "$copy/$1/$2" "40c3eba1/labs/$1/$2" || echo unchanged
  edition_of 40c3eba1 "$1" "$copy"
}
[ -z "$(changed the-tail lab.json 's/"at_most": 30/"at_most": 29/')" ] || fail "a stricter goal is not noticed"
[ -z "$(changed the-tail 4-stuck.json 's/"workers": 3/"workers": 2/')" ] || fail "another scenario is not noticed"
[ -z "$(changed agree lab.cpp 's/decided.empty()/false/')" ] || fail "another claim is not noticed"
[ "$(changed the-tail lab.json 's/second question/hedge/')" = 1 ] || fail "another hint asks for an edition"
