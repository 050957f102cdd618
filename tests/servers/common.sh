# shellcheck shell=sh
# What the tests of real servers share. They work in $scratch.
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
export FAULTLINE_ENGINE=none  # a test that needs a container engine chooses one, with a store of its own
cd "$scratch" || exit 1
cp "$FAULTLINE_SOURCE_DIR/tests/servers/probe.py" .

# scenario NODES CONFIG [MEMBERS]: writes s.json, with one system whose nodes have probe.py.
scenario() {
  printf '{"name": "s", "systems": [{"name": "s", "protocol": "servers", "nodes": %s, "config": {"files": ["probe.py"], %s}}], %s}' \
    "$1" "$2" "${3:-\"duration\": \"2s\"}" >s.json
}

# ran CODE [OPTION...]: runs s.json. The lines that its programs have logged are in the file `log`.
ran() {
  code=$1
  shift
  exits "$code" "$SIMULATE" run s.json --allow /bin/sh --trace trace.jsonl "$@"
  sed -n 's/.*"kind":"note".*"text":"\(.*\)".*/\1/p' trace.jsonl >log
}

# probed NODES PROBE FAULTS [DURATION]: each node runs that function of probe.py.
probed() {
  scenario "$1" "\"command\": \"python3 -S probe.py $2\"" "\"duration\": \"${4:-10s}\", \"quiet\": \"0s\", \"faults\": [$3]"
  ran 0
}

logged() { file_has log "$1"; }

# needs_modules MODULE...: of the Python that nodes find.
needs_modules() {
  for module; do
    PATH=/usr/local/bin:/usr/bin:/bin python3 -c "import $module" 2>/dev/null || skip "no module $module of Python here"
  done
}

# image FILE CONFIG [OPTION...]: packs an image (tests/images/pack.py), which is unpacked into a cache of this test.
image() {
  export XDG_CACHE_HOME="$scratch/cache"
  archive=$1 configuration=$2
  shift 2
  python3 -B "$FAULTLINE_SOURCE_DIR/tests/images/pack.py" "$archive" --config "$configuration" "$@" >/dev/null
}

# tested_with_image CODE [OPTION...]: in a fresh folder of results. Each service of compose.yaml gets the image i.tar.
tested_with_image() {
  code=$1
  shift
  rm -rf faultline-test
  services=$(sed -n 's/^  \([a-z]*\):.*/\1/p' compose.yaml)
  for service in $services; do set -- "$@" --image "$service=$scratch/i.tar"; done
  exits "$code" "$SIMULATE" test --jobs 1 "$@"
}
