#!/bin/sh
# Modules say the same as the static libraries and the index; stock scenarios have names; a damaged installation is named.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

linked=$FAULTLINE_BUILD_DIR/bin/simulate_linked

# `simulate` lists from the index.tsv of each system, and the linked program from the specs.
"$linked" list >"$scratch/specs"
"$SIMULATE" list | diff "$scratch/specs" - || fail "an index.tsv (>) differs from the specs of its system (<)"
exits 2 "$linked" run --load x.so scenarios/raft/partition.json
says err 'linked with its protocols'

mkdir "$scratch/empty"
cd "$scratch/empty"
for name in raft/partition raft/partition.json scenarios/raft/partition.json; do
  exits 0 "$SIMULATE" run "$name" --seed 7
  says out 'digest 46d7276974eed871'
done
exits 0 "$SIMULATE" list --scenarios
grep -qx raft/partition "$scratch/out" || fail "list --scenarios lacks raft/partition"
exits 2 "$SIMULATE" run raft/partiton
says err 'did you mean the stock scenario raft/partition?'
exits 0 "$SIMULATE" export raft/partition --until 1s --to mermaid
mkdir raft
echo '{"name": "my-own", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "1s"}' >raft/partition
exits 0 "$SIMULATE" run raft/partition
says out my-own

# A copy that is no build tree cannot build what it lacks.
mkdir -p "$scratch/copy/bin" "$scratch/copy/lib/faultline"
cp "$SIMULATE" "$scratch/copy/bin"
cd "$FAULTLINE_BUILD_DIR/lib/faultline"
cp index.tsv host.so part_*.so raft.so "$scratch/copy/lib/faultline"
cd "$FAULTLINE_SOURCE_DIR"
exits 0 "$scratch/copy/bin/simulate" run scenarios/raft/partition.json
exits 2 "$scratch/copy/bin/simulate" run scenarios/paxos/nemesis.json
says err 'the module paxos is missing'
LC_ALL=C sed -i 's/faultline-stamp:[0-9a-f]/faultline-stamp:x/' "$scratch/copy/lib/faultline/raft.so"
exits 2 "$scratch/copy/bin/simulate" run scenarios/raft/partition.json
says err 'raft.so is stale'

# A build tree makes it, and says so. A shell that asks for completions starts no build.
printf 'cp "%s/lib/faultline/raft.so" "%s/copy/lib/faultline"\n' "$FAULTLINE_BUILD_DIR" "$scratch" >"$scratch/copy/build-on-demand.sh"
exits 0 "$scratch/copy/bin/simulate" completion --words run scenarios/raft/partition.json --set systems.0.config.
exits 0 "$scratch/copy/bin/simulate" describe raft --verbose
says err 'building the module raft on demand'
exits 0 "$scratch/copy/bin/simulate" describe raft --verbose
[ ! -s "$scratch/err" ] || fail "it is built twice"
says out 'claims (what a client.*raft.election-safety.*conformance checks.*raft.messages-are-small'

# A lab's judge has limits that no compiler could work in. So what it lacks is built outside of them.
cd "$scratch"
cp "$FAULTLINE_BUILD_DIR"/lib/faultline/tool_lab.so "$FAULTLINE_BUILD_DIR"/lib/faultline/tool_s*.so copy/lib/faultline
ln -s "$FAULTLINE_BUILD_DIR/share" copy/share
cat >copy/build-on-demand.sh <<END
[ "\$(ulimit -f)" = "$(ulimit -f)" ] && cp "$FAULTLINE_BUILD_DIR/lib/faultline/\${1#module_}.so" "$scratch/copy/lib/faultline"
END
exits 0 copy/bin/simulate lab start the-storm
cd the-storm
rm -f ../copy/lib/faultline/service.so
exits 1 ../copy/bin/simulate lab check
says out 'not yet'
says err 'service on demand'
