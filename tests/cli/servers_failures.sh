#!/bin/sh
# A crash of a real server is a violation that explains itself, and `replay` looks into the node.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc
needs_namespaces
cc -g -w -o failing "$FAULTLINE_SOURCE_DIR/tests/servers/failing.c" -ldl
# A node would not see the shared libraries of a compiler outside of /usr.
cc -g -w -fsanitize=address,undefined -static-libasan -static-libubsan -o sanitized "$FAULTLINE_SOURCE_DIR/tests/servers/failing.c" -ldl
files='systems.0.config.files=["failing", "sanitized"]'

scenario 1 '"command": "echo kept >data; exec ./failing child"'
ran 0 --set "$files" --set systems.0.config.assertions=false
ran 1 --set "$files" --bundle crash.json
says out 'signal 6 (Aborted) in withdraw at failing.c:11.*main at failing.c:26.*amount <= balance'

exits 0 "$SIMULATE" replay crash.json --allow /bin/sh --until 500ms --files early --core --exec 'cat data; echo "in $NODE"; exit 3'
says out 'kept in n1 (the command exited with code 3)'
exits 0 "$SIMULATE" replay crash.json --allow /bin/sh --until violation --files late --core
if available gdb; then
  exits 0 gdb -nx -batch -ex 'print balance' -ex bt early/n1/core.failing.2.exe early/n1/core.failing.2
  says out '= 41 .*failing.c:24'
  exits 0 gdb -nx -batch -ex bt late/n1/core.failing.3.exe late/n1/core.failing.3
  says out 'SIGABRT.*withdraw (amount=50)'
fi
exits 2 "$SIMULATE" replay crash.json --allow /bin/sh --until 1s --core --node n7
says err 'unknown node "n7"'

scenario 1 '"command": "./sanitized overflow"'
ran 1 --set "$files"
says out "sanitizer's report: .*signed integer overflow"
scenario 1 '"command": "./sanitized heap", "on_exit": "restart"'
ran 1 --set "$files"
says out "sanitizer's report: .*heap-buffer-overflow.*failing.c:29"
scenario 1 '"command": "echo panic: no leader; echo goroutine 1; exit 2", "on_exit": "restart"'
ran 1
says out 'has panicked: panic: no leader'
scenario 1 '"command": "echo 12:00 http: panic serving c1: nil map; echo goroutine 7; sleep 9"'
ran 1
# An error of the disk excuses only a crash that follows soon.
full='"duration": "30s", "faults": [{"at": "0s", "for": "1s", "disk": "n1", "effect": "full"}]'
scenario 1 '"command": "touch x; ./failing child"' "$full"
ran 0 --set "$files"
says out 'has crashed just after an error of its disk'
scenario 1 '"command": "touch x; sleep 15; ./failing child"' "$full"
ran 1 --set "$files"
scenario 1 '"command": "echo panic: only a word; sleep 9"'
ran 0

scenario 1 '"command": "seq 100 130; echo ERROR bad checksum; seq 200 260; exit 1"'
ran 1
says out 'from the first error on: \[ ERROR bad checksum 200 .* more \.\.\. .* 260 \]'

# With either kill alone it ends too, but for another reason.
cat >probe.py <<'END'
echo >>lives
sleep 2
case $(wc -l <lives) in 1) sleep 99 ;; 2) echo error: two lives ;; *) echo error: three lives ;; esac
exit 1
END
scenario 1 '"command": "sh probe.py"' \
  '"duration": "20s", "faults": [{"at": "1s", "for": "1ms", "kill": "n1"}, {"at": "2s", "for": "1ms", "kill": "n1"}]'
ran 1 --bundle lives.json
exits 0 "$SIMULATE" shrink lives.json --allow /bin/sh --out small.json
exits 1 "$SIMULATE" replay small.json --allow /bin/sh
says out 'three lives'
finish
