#!/bin/sh
# A run of a program can be swept, replayed, shrunk, explained and exported, within a budget, and only if the program is allowed.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs_ptrace

# Each start leaves a line in a file. In some seeds, a node gives the same id twice.
cat >node <<END
#!/bin/sh
echo >>"$scratch/starts"
exec "$nodes/shell_node.sh" 'echo "request \$number" >&2; [ \$((\$\$ % 3)) != 0 ] || [ "\$number" -lt 3 ] || id=0'
END
chmod +x node
starts_at_most() {
  [ "$(wc -l <starts)" -le "$1" ] || fail "$2 has started $(wc -l <starts) processes"
  : >starts
}

: >starts
exits 1 "$SIMULATE" maelstrom test -w unique-ids --bin ./node --node-count 2 --time-limit 3 --seeds 1..10
says out 'seeds [1-9] of 10 are invalid'
says out 'assumed ./node opens .*/starts for writing'
says out 'shrink store/unique-ids/1/bundle.json --allow ./node'
starts_at_most 22 "a test of ten seeds"
grep -q 'request 1' store/latest/node-logs/n0.log || fail "the log is missing"
exits 0 "$SIMULATE" maelstrom serve
says out 'store/unique-ids/1 invalid'
bundle=store/latest/bundle.json

# Nothing starts without --allow, and the stored run needs no program.
for command in "replay $bundle" "shrink $bundle" "why $bundle" "run store/latest/scenario.json" "sweep store/latest/scenario.json"; do
  # shellcheck disable=SC2086 # words
  exits 2 "$SIMULATE" $command
  says err 'name it with --allow'
done
exits 2 "$SIMULATE" replay "$bundle" --allow "$nodes/shell_node.sh"
exits 0 "$SIMULATE" validate store/latest/scenario.json
exits 0 "$SIMULATE" export "$bundle" --to jsonl
says out '"type":"generate_ok"'
says err 'without --allow its program is not started'
says out '"kind":"note","node":"n[01]","text":"request 1"'
starts_at_most 0 "opening files"

exits 1 "$SIMULATE" sweep store/latest/scenario.json --seeds 1..20 --allow ./node
starts_at_most 100 "a sweep of 20 seeds"
exits 0 "$SIMULATE" export "$bundle" --to html --out run.html --allow ./node
starts_at_most 160 "an export"
exits 1 "$SIMULATE" replay "$bundle" --allow ./node
says out 'confirmed'
exits 0 "$SIMULATE" replay "$bundle" --until violation --show n0 --show n1 --allow ./node
says out 'stderr.*request 2'
exits 0 "$SIMULATE" shrink "$bundle" --allow ./node --runs 150 --out small.json
says out 'nodes .*services has [0-3] nodes*, not 4. --keep-nodes forbids that'
[ "$(sed 's/.*"events":\([0-9]*\),.*/\1/' small.json)" -lt 25 ] || fail "the shrunk run is long: $(cat out)"
exits 0 "$SIMULATE" why small.json --allow ./node
says out 'unique-ids'

# A program beside a stock system.
cat >both.json <<'END'
{"name": "both", "duration": "6s",
 "systems": [{"name": "ids", "protocol": "maelstrom", "nodes": 2, "config": {"bin": "./shell_node.sh"}}, {"protocol": "raft", "nodes": 3}],
 "clients": [{"target": "ids", "workload": "unique-ids", "think": "200ms"}, {"target": "raft", "think": "100ms"}]}
END
cp "$nodes/shell_node.sh" .
exits 0 "$SIMULATE" run both.json --allow shell_node.sh --verbose
says out 'maelstrom.unique-ids'
says out 'raft.election-safety'
exits 0 "$SIMULATE" run both.json --allow shell_node.sh --verify

# From its third request on, n1 answers with a file that changes.
# shellcheck disable=SC2016 # the node expands it
changing='[ "${dest%%,*}" != \"n1\" ] || [ "$number" -lt 3 ] || { read -r id <count; echo "$((id + 1))" >count; }'
echo 1 >count
tested 0 -w unique-ids --bin ./shell_node.sh --node-count 2 --time-limit 3 "$changing"
exits 4 "$SIMULATE" replay t/bundle.json --allow shell_node.sh
says err 'the first difference is at n1, in its step 5 '
no_match 'environment variable' err || fail "a variable is blamed: $(cat err)"

# A replay names the inherited variable that has changed, and the bundle does not have its value.
export NODE_STEP=first-value
# shellcheck disable=SC2016 # the node expands it
tested 0 -w unique-ids --bin ./shell_node.sh --node-count 2 --time-limit 3 'id="\"${#NODE_STEP} ${id#\"}"'
exits 0 "$SIMULATE" replay t/bundle.json --allow shell_node.sh
no_match first-value t/bundle.json || fail "the bundle has the value of a variable"
unset NODE_STEP
exits 4 "$SIMULATE" replay t/bundle.json --allow shell_node.sh
says err 'the environment variable NODE_STEP is not as it was then'
no_match 'the code has changed' err || fail "the program is blamed: $(cat err)"
