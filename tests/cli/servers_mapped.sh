#!/bin/sh
# A power loss takes the same bytes of a mapped file, whether the kernel tracks the written pages or all of them are compared.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc
needs_namespaces
cc "$FAULTLINE_SOURCE_DIR/tests/support/without.c" -o without
cc -O1 "$FAULTLINE_SOURCE_DIR/tests/servers/mapper.c" -o mapper
cat >s.json <<'END'
{"name": "mapped", "duration": "60s", "quiet": "2s",
 "systems": [{"protocol": "servers", "nodes": 1, "config": {"files": ["mapper"], "command": "./mapper"}}],
 "faults": [{"at": "1s", "every": "400ms", "until": "55s", "for": "10ms", "crash": "n1"}]}
END

ran 0
mv log tracked
exits 0 ./without userfaultfd "$SIMULATE" run s.json --allow /bin/sh --trace trace.jsonl
sed -n 's/.*"kind":"note".*"text":"\(.*\)".*/\1/p' trace.jsonl >compared
diff compared tracked >differences || fail "the runs differ: $(head differences)"
[ "$(grep -c 'found ' tracked)" -gt 100 ] || fail "there were too few starts: $(tail tracked)"
[ "$(grep -c 'writes within bytes' tracked)" -gt 50 ] || fail "too few writes were lost: $(tail tracked)"
finish
