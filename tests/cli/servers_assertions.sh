#!/bin/sh
# What programs report in the format of Antithesis's SDKs becomes claims, and test commands run by their prefixes.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc jq
needs_namespaces
cc -w -o failing "$FAULTLINE_SOURCE_DIR/tests/servers/failing.c" -ldl

drawn() { # SEED
  ran 1 --seed "$1" --set 'systems.0.config.files=["failing"]'
  grep drawn log
}
scenario 1 '"command": "./failing library"'
same_text "$(drawn 1)" "$(drawn 1)" && other_text "$(drawn 1)" "$(drawn 2)" || fail "random numbers do not follow the seed"
says out 'violation of assert.never here.*at a.c:7; details: {"n":3}'

cat >probe.py <<'END'
say() { printf '{"antithesis_assert": {"message": "%s", "assert_type": "%s", "hit": %s, "condition": %s, "must_hit": true}}\n' "$@"; }
say sum always true true >"$ANTITHESIS_SDK_LOCAL_OUTPUT"
say unused always false false >"$ANTITHESIS_SDK_LOCAL_OUTPUT"
say retry sometimes true false >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
say split sometimes true true >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
say sum always true "$1" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
sleep 99
END
scenario 1 '"command": "sh probe.py true"'
ran 0 --json
statuses=$(jq -r '[.claims[] | select(.name | startswith("assert.")) | .status] | join(" ")' out)
[ "$statuses" = 'holds not-judged not-reached reached' ] || fail "$statuses"
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2 --verbose --set 'requires=["assert.split"]'
says out 'NOT REACHED assert.retry'
exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2 --set 'requires=["assert.misspelt"]'
scenario 1 '"command": "sh probe.py false"'
exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2
says out 'VIOLATED assert.sum'
ran 0 --set 'skip=["assert.sum"]'
scenario 1 '"command": "sh probe.py 0"'
ran 3
says out 'without a boolean "condition"'
scenario 1 '"command": "cat probe.py >$ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 9"'
printf '{"antithesis_assert": {"message": "no line break", "assert_type": "always", "hit": true, "condition": false}}' >probe.py
ran 1
printf '{"antithesis_assert": {"message": "%s", "assert_type": "always", "hit": true, "condition": false}}\r' a b >probe.py
ran 3
echo '{"antithesis_assert": {"message": "NaN", "assert_type": "always", "hit": true, "condition": true, "details": [NaN]}}' >probe.py
ran 0

add_command() { # NAME LINES
  printf '#!/bin/sh\nset -e\n%s\necho did %s\n' "$2" "$1" >"commands/$1"
  chmod +x "commands/$1"
}
mkdir commands
add_command first_load 'sleep 2; mkdir busy'
add_command parallel_driver_a '[ ! -e alone ]; : >busy/$$; sleep 1; echo "$(ls busy | wc -l) at once"; rm busy/$$'
add_command serial_driver_b 'mkdir alone; sleep 0.3; [ -z "$(ls busy)" ]; rmdir alone'
add_command anytime_c '[ -d busy ]'
add_command finally_d '[ -z "$(ls busy)" ]'
add_command helper_e false
add_command paralel_driver_f false
scenario 1 '"command": "sleep 99"' \
  '"clients": [{"workload": "test-commands"}], "duration": "20s", "faults": [{"at": "1s", "for": "3s", "kill": "n1"}]'
files='systems.0.config.files=["commands:/opt/antithesis/test/v1/main"]'
ran 3
says out 'has no test commands'
ran 0 --set "$files" --set 'clients=[]'
says out 'no client has the workload test-commands'
ran 0 --set "$files"
for line in '[23] at once' 'did serial_driver_b' 'did anytime_c' 'did finally_d'; do logged "$line"; done
says out ' 2\.[0-9]*s kill n1.*has not run /opt/antithesis/test/v1/main/paralel_driver_f'

rm commands/*_driver_* commands/finally_d
add_command singleton_driver_g 'mkdir once; echo $$ >pid; sleep 99'
add_command eventually_h '[ ! -e "/proc/$(cat pid)" ]; exit 5'
ran 1 --set "$files"
says out 'ran main/eventually_h, which exited with code 5'

echo 'services: {app: {image: app, command: sleep 999, volumes: ["./commands:/opt/antithesis/test/v1/main"]}}' >compose.yaml
exits 1 "$SIMULATE" test compose.yaml --seeds 1..1
says out 'eventually_h, which exited with code 5'
