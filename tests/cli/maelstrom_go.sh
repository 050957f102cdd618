#!/bin/sh
# Nodes in Go follow the seed.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs go
needs_ptrace

go build -o probe "$nodes/probe.go"
probes ./probe
go build -o node "$examples/broadcast.go"
broadcasts ./node
# The limits of the challenge "Efficient Broadcast" are about these two figures. `check` computes the second one by itself.
tested 0 -w broadcast --bin ./node --node-count 25 --time-limit 3 --rate 100 --latency 100 --topology tree4
median=$(sed -n 's/^stable-latencies *median \([0-9]*\) ms.*/\1/p' out)
[ "$median" -ge 400 ] || fail "a median of $median ms is too short for these links"
exits 0 "$SIMULATE" check t/history.edn
says out "stable after: median \\($median\\.[0-9]*ms\\|${median%???}\\.${median#"${median%???}"}[0-9]*s\\)"
