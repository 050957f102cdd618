#!/bin/sh
# A program that answers differently in a copy of its run ends the command with 4, but only after its report.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs_ptrace

# It never answers a client. What it saves tells how often it has been started.
cat >node <<END
#!/bin/sh
echo >>$scratch/starts
starts=\$(wc -l <$scratch/starts)
read -r init
echo '{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
echo '{"src":"n1","dest":"disk","body":{"type":"save","value":'\$starts'}}'
while read -r request; do :; done
END
chmod +x node
cat >s.json <<'END'
{"name": "s", "systems": [{"protocol": "maelstrom", "nodes": 1, "config": {"bin": "./node"}}],
 "clients": [{"count": 1, "workload": "g-set"}], "duration": "30s", "quiet": "30s", "skip": ["maelstrom.available"]}
END

# A single run has no copy that starts the program again. Those of shrink do.
exits 1 "$SIMULATE" run s.json --allow ./node --bundle b.json
exits 4 "$SIMULATE" shrink b.json --allow ./node
[ "$(grep -c 'n1 is not deterministic: with the same inputs, its step 1 ' err)" -eq 1 ] || fail "not one message: $(cat err)"
says out 'shrunk [0-9]* runs.* maelstrom.converges'
finish
