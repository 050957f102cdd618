#!/bin/sh
# What the faults of disks, processes and clocks do to real servers, and what is named as not simulated.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules ctypes
needs_namespaces

all='found: renamed=1 synced=5000 unsynced=5000'
probed 1 files '{"at": "2s", "for": "1s", "kill": "n1"}' 4s
logged "$all"
probed 1 files '{"at": "32s", "for": "1s", "crash": "n1"}' 34s
logged "$all"
probed 12 files '{"at": "2s", "for": "1s", "crash": "s"}' 4s
[ "$(grep -c ' synced=5000' log)" -eq 12 ] || fail "a synced file was lost: $(cat log)"
logged 'found: old=1 synced=5000$'
probed 1 files '{"at": "2s", "for": "1s", "crash": "n1", "wipe": true}' 4s
no_match --or-empty found log || fail "a wiped disk has files"
probed 6 refused_truncation '{"at": "2s", "for": "1s", "crash": "s"}' 4s
logged 'errors: EACCES ETXTBSY ETXTBSY'
[ "$(grep -c 'whole: True' log)" -eq 6 ] || fail "a truncation that failed has cost data: $(cat log)"

probed 1 full_disk '{"at": "1s", "for": "2s", "disk": "n1", "effect": "full"}, {"at": "3500ms", "for": "2s", "disk": "n1", "effect": "slow", "delay": "400ms"}'
[ "$(tr '\n' ';' <log)" = 'write: ENOSPC slow: False;write: None slow: True;write: None slow: False;' ] || fail "$(cat log)"

probed 12 mapped '{"at": "2s", "for": "1s", "crash": "s"}' 4s
[ "$(grep -c 'found: synced=n' log)" -eq 12 ] || fail "a write was lost after msync: $(cat log)"
logged 'unsynced=o'
probed 12 'synced_file_system .' '{"at": "2s", "for": "1s", "crash": "s"}' 4s
[ "$(grep -c 'kept: True' log)" -eq 12 ] || fail "a write was lost after syncfs: $(cat log)"
probed 12 'synced_file_system /dev/shm' '{"at": "2s", "for": "1s", "crash": "s"}' 4s
logged 'kept: False'
probed 1 unknown_call '' 1s
logged 'io_uring: -1 ENOSYS'
says out 'refused the system call io_uring_setup'

probed 1 clocks '{"at": "1500ms", "clock": "n1", "offset": "60s"}, {"at": "3500ms", "for": "4500ms", "pause": "n1"}' 12s
logged 'took 61 by the wall and 1$'
logged 'took 5 by the wall and 5$'
probed 1 wall_deadline '{"at": "2s", "clock": "n1", "offset": "2h"}' 4s
logged 'an hour took 2$'
scenario 1 '"command": "date -u +%F; sleep 9", "date": "2031-02-03"'
ran 0
logged '^2031-02-03$'
# A server has its grace period of a second, and no more, although its shell dies at once.
probed 1 'terminated 0.5' '{"at": "1s", "for": "2s", "stop": "n1"}' 4s
logged 'asked to stop'
probed 1 'terminated 1.5' '{"at": "1s", "for": "2s", "stop": "n1"}' 4s
[ "$(tr '\n' ';' <log)" = 'started;started;' ] || fail "$(cat log)"

# Files may lie where the host has its own, which stay in sight.
scenario 1 '"folders": ["/usr/local/share/new"], "command": "echo x >/usr/local/share/new/x && ls /usr/bin/env && sleep 9"'
ran 0
logged /usr/bin/env
[ ! -e /usr/local/share/new ] || fail "a node has written to the real host"
