#!/bin/sh
# Faults that fall within a step of a real server: crashes at calls, preemptions, and calls that fail.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs jq
needs_modules threading
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/faulty.py" probe.py

probed 1 save '{"at": "0s", "kill": "n1", "at_call": "rename", "for": "300ms"}' 2s
logged 'found: new=8$'
says out 'kill n1 before rename of /node/new to /node/data'
probed 1 save '{"at": "0s", "kill": "n1", "at_call": "unlink"}' 2s
says out 'no program has reached a call with "unlink"'
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2
says out 'a fault at "unlink".*no such call'
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2 --set faults.0.at_call=rename
no_match 'a fault at' out || fail "a fault that has struck is listed: $(cat out)"
# Six seeds take the six places, however they are spread.
probed 1 save '{"at": "0s", "kill": "n1", "at_call": true}' 2s
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..6 --jobs 2 --json
[ "$(jq -c '[.places[].hit]' out)" = '[1,1,1,1,1,1]' ] || fail "$(jq .places out)"
digest=$(jq -r .digest out)
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..6 --jobs 1
says out "crashes hit 6 of 6 places.*$digest"
ran 0 --seed 3 --set faults.0.for=100ms
logged 'found: new=4$'

disk='"at": "500ms", "for": "1s", "disk": "n1"'
probed 1 failed_sync "{$disk, \"effect\": \"eio\"}, {\"at\": \"3s\", \"for\": \"1s\", \"crash\": \"n1\"}" 5s
logged 'syncs: EIO None EIO None cache: nnn'
logged 'found: ono'
says out 'the power loss took writes within bytes 0 to 12288 of /node/data'
probed 1 abort_on_error "{$disk, \"effect\": \"eio\"}" 4s
logged 'size: 6$'
says out 'a failed sync took bytes 6 to 12 of /node/log'
probed 1 short_write "{$disk, \"effect\": \"full\"}" 2s
logged 'writes: 96 1000 ENOSPC at 4096'

probed 6 synchronous_write '{"at": "1s", "for": "1s", "crash": "s"}' 3s
[ "$(grep -c 'found: .n$' log)" -eq 6 ] || fail "a write with O_DSYNC was lost: $(cat log)"
logged 'found: on'

probed 6 folders '{"at": "1s", "for": "1s", "crash": "s"}' 3s
[ "$(grep -c 'found: synced unsynced$' log)" -eq 6 ] || fail "ext4 has lost a name: $(cat log)"
ran 0 --set systems.0.config.file_system=posix
[ "$(grep -c 'found: synced' log)" -eq 6 ] || fail "a synced name was lost: $(cat log)"
logged 'found: synced$'
logged 'took the creation of /node/moved/unsynced'

probed 2 talk '{"at": "0s", "segment": "n1"}' 2s
logged 'reads: 1448 1448 104'
probed 2 talk '{"at": "0s", "reset": "n1"}' 2s
logged 'reads: ECONNRESET'
logged 'sender: ECONNRESET'

probed 1 threads '{"at": "500ms", "preempt": "n1", "at_call": "close", "for": "400ms"}' 2s
[ "$(tr '\n' ';' <log)" = 'other took 0.1;held took 0.4;' ] || fail "$(cat log)"
ran 0 --set faults.0.instructions=20
logged 'held took 0.4'
says out 'preempt n1 at the address'

scenario 2 '"command": "python3 -S probe.py abort_on_error"' '"nemesis": "default", "duration": "20s", "quiet": "10s"'
exits 0 "$SIMULATE" run s.json --allow /bin/sh --seed 2 --verify
ran 0 --set nemesis=none --json
[ "$(jq '.faults | length' out)" -eq 0 ] || fail "$(jq .faults out)"
exits 2 "$SIMULATE" run s.json --allow /bin/sh --set nemesis=strong
says err 'expected "default"'
exits 2 "$SIMULATE" run s.json --allow /bin/sh --set 'faults=[{"at": "1s", "kill": "n1", "at_call": 3}]'
says err 'expected true, or a part of a call'
exits 2 "$SIMULATE" run raft/partition --set 'faults=[{"at": "1s", "preempt": "n1"}]'
says err 'for real servers'
