#!/bin/sh
# Nodes in Python follow the seed, also behind a start script.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace

probes "$nodes/probe.py"
broadcasts "$examples/broadcast_retry.py"
cat >start.sh <<END
#!/bin/sh
echo "started as \$\$ at \$(date +%s%N)" >&2
(sleep 1; echo "a second later" >&2) &
cat | python3 "$examples/broadcast_retry.py" | cat
END
chmod +x start.sh
repeats -w broadcast --bin start.sh --node-count 2 --time-limit 2
grep -q 'a second later' t/node-logs/n1.log || fail "the log of a child is missing"
