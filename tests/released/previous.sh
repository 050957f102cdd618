# shellcheck shell=sh
# What a release shares with the one before it is tested with that one. The script that reads this has the release as $1.
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
previous=$FAULTLINE_SOURCE_DIR/tests/released/$(awk -v release="$1" '
  $1 == release { print (NR == 1 ? "none" : before) }
  { before = $1 }' "$FAULTLINE_SOURCE_DIR/tests/released/releases.txt")

# same_file PATH: the release before has the same bytes there.
same_file() { cmp -s "$release/$1" "$previous/$1"; }

# same_entry FILE KEY: the release before has the same member in that JSON file.
same_entry() {
  [ -f "$previous/$1" ] &&
    jq -e --arg key "$2" --slurpfile old "$previous/$1" '.[$key] == $old[0][$key]' "$release/$1" >/dev/null
}

# unpack_scenarios: writes the release's folder `scenarios`, and lists its new and changed files in `changed-scenarios`.
unpack_scenarios() {
  zstd -dc "$release/scenarios.tar.zst" | tar -xf -
  mkdir before
  [ ! -d "$previous" ] || zstd -dc "$previous/scenarios.tar.zst" | tar -xf - -C before
  (cd before && find . -type f -exec sha256sum {} +) | LC_ALL=C sort >hashes-before
  rm -r before
  find ./scenarios -type f -exec sha256sum {} + | LC_ALL=C sort | LC_ALL=C comm -23 - hashes-before | sed 's,.*  \./,,' >changed-scenarios
}
