# shellcheck shell=sh
# What the tests with the protocol of buggy.cpp share. Read it after script.sh, in the folder in which they work.
needs jq
cp "$FAULTLINE_BUILD_DIR/tests/buggy.so" .
echo '{"name": "two", "systems": [{"protocol": "buggy", "nodes": 1, "config": {}}], "duration": "1s"}' >two.json

# swept CODE [OPTION...]
swept() {
  code=$1
  shift
  exits "$code" "$SIMULATE" sweep two.json --load ./buggy.so "$@"
}
