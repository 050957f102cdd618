#!/bin/sh
# --set nemesis.KEY=VALUE changes what "nemesis": "default" stands for.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

echo '{"name": "t", "systems": [{"protocol": "raft", "nodes": 3}], "clients": [{}], "duration": "6s", "nemesis": "default"}' >t.json
# digest OPTION...
digest() {
  exits 0 "$SIMULATE" run t.json --bundle bundle.json "$@"
  jq -r .digest bundle.json
}

usual=$(digest)
at=$(jq -r '.scenario.nemesis.at // "0s"' bundle.json)
same_text "$(digest --set "nemesis.at=$at")" "$usual" || fail "the member's own value changes the run"
same_text "$(digest --set nemesis.at=2s --set nemesis=default)" "$usual" || fail "a later name does not replace the change"
other_text "$(digest --set /nemesis/at=2s)" "$usual" || fail "the change has no effect"
json_holds bundle.json '.scenario.nemesis | .at == "2s" and (.mix | length) > 3' || fail "the bundle lacks the nemesis"
exits 0 "$SIMULATE" replay bundle.json
says out confirmed

# The name stands for the faults of the finished scenario, whatever the order of the options.
same_text "$(digest --set nemesis.at=2s --set duration=8s)" "$(digest --set duration=8s --set nemesis.at=2s)" || fail "the order counts"

exits 1 "$SIMULATE" run t.json --set nemesis.at=2s --set systems.0.mutant=heartbeat-race
grep -o 'digest [0-9a-f]*' out >first
exits 1 sh -c "$(sed -n 's/^reproduce  //p' out)"
says out "$(cat first)"

exits 2 "$SIMULATE" run t.json --set nemesis.evrey=1s
says err 'did you mean "every"'
exits 2 "$SIMULATE" run t.json --set nemesis=defualt --set nemesis.at=2s
says err 't.json: /nemesis: found "defualt", expected "default"'
