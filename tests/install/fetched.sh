#!/bin/sh
# A project that takes Faultline by FetchContent builds only the systems and tools that it names, with asserts on, and runs a scenario.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs git

# A repository of the files as they are now.
mkdir "$scratch/faultline"
tar -C "$FAULTLINE_SOURCE_DIR" -cf - CMakeLists.txt cmake labs sim tools viz protocols tests/linked.cpp | tar -C "$scratch/faultline" -xf -
cd "$scratch/faultline"
git init -q -b main
git add .
git -c user.name=test -c user.email=test@example.invalid commit -q -m Faultline

# A release build, whose NDEBUG would switch asserts off. -O0 and the missing viewer only save time.
builds() { # OPTION...
  exits 0 cmake -S "$FAULTLINE_SOURCE_DIR/tests/install/fetched" -B "$scratch/build" -G Ninja -DFAULTLINE_URL="file://$scratch/faultline" \
    -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE='-O0 -DNDEBUG' -DFAULTLINE_VIEWER=OFF "$@"
  exits 0 cmake --build "$scratch/build" -j "$(nproc)"
}
tools_built() { find "$scratch/build" -name 'libtools_*.a' ! -name '*_host_*' ! -name '*_cli*' -exec basename {} .a \; | sort | xargs; }

builds -DFAULTLINE_TOOLS=none
[ -z "$(tools_built)" ] || fail "these tools were built: $(tools_built)"
built=$(find "$scratch/build" -name 'libprotocols_*.a' ! -name '*_parts_*' ! -name '*_catalog.a' ! -name '*_settings.a' -exec basename {} \;)
[ "$built" = libprotocols_consensus_synod.a ] || fail "these systems were built: $built"
nm -u "$(find "$scratch/build" -name libsim_engine.a)" | grep -q __assert_fail || fail "the engine has no asserts"
exits 0 "$scratch/build/fetched" list
[ "$(grep -c '^[a-z][a-z-]*  ' "$scratch/out")" -eq 1 ] || fail "it has other protocols: $(cat "$scratch/out")"
scenario=$(find "$FAULTLINE_SOURCE_DIR/scenarios/synod" -name '*.json' | sort | head -n 1)
exits 0 "$SIMULATE" run "$scenario"
digest=$(grep -o 'digest [0-9a-f]*' "$scratch/out")
exits 0 "$scratch/build/fetched" run "$scenario"
says out "$digest"
exits 2 "$scratch/build/fetched" sweep "$scenario" --seeds 1..2
says err 'add search to FAULTLINE_TOOLS'

exits 0 "$SIMULATE" run raft/partition --history history.jsonl
builds -DFAULTLINE_TOOLS=check
[ "$(tools_built)" = libtools_check ] || fail "these tools were built: $(tools_built)"
exits 0 "$scratch/build/fetched" check history.jsonl --model kv

# A project that does not choose has every command, as with earlier releases.
builds -UFAULTLINE_TOOLS
exits 0 "$scratch/build/fetched" sweep "$scenario" --seeds 1..2
exits 0 "$scratch/build/fetched" export "$scenario" --to csv
