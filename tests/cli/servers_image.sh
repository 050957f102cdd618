#!/bin/sh
# An image as the root of a node: its configuration, its mounts, and faults.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs busybox redis-server redis-cli setarch
needs_namespaces

job() {
  scenario 1 "\"image\": \"app.tar\", \"on_exit\": \"done\"${2:+, $2}"
  ran "$1"
}
shell() { job 0 "\"entrypoint\": [\"sh\", \"-c\", \"$1\"]${2:+, $2}"; }
not_logged() { file_lacks log "$1"; }

image app.tar '{"Entrypoint": ["echo", "entry"], "Cmd": ["default"], "Env": ["A=image", "B=image"], "User": "nobody",
                "WorkingDir": "/made/here", "Volumes": {"/data": {}}}' \
  --busybox --dir /data:65534 --dir /data/old:65534 --text /app/hidden=1 --text /app/modules/kept:7=2 --link out=/.real"$scratch"

# Entrypoint and Cmd, as in the table of the Dockerfile reference.
job 0
logged '^entry default$'
exits 0 "$SIMULATE" images
says out app.tar
job 0 '"cmd": ["own"]'
logged '^entry own$'
job 0 '"entrypoint": ["echo", "other"]'
logged '^other$'
job 0 '"entrypoint": [""], "cmd": ["env"], "env": ["B=own", "with.dot=1"]'
for line in A=image B=own with.dot=1 HOME=/ HOSTNAME=n1; do logged "^$line\$"; done
not_logged ^NODE=
job 1 '"entrypoint": ["nowhere"]'
logged 'exec nowhere: No such file'
job 3 '"user": "stranger"'
job 2 '"stop_signal": "SIGNONE"'
job 2 '"entrypoint": [""]'
shell 'pwd >/proc/1/fd/1; id -un; mv /data/old /data/new && stat -c %U /data/new'
[ "$(xargs <log)" = "/made/here nobody nobody" ] || fail "$(cat log)"

shell 'nslookup S && ! nslookup stranger.example'
logged 'Address: 10.0.0.1'
logged NXDOMAIN

printf 'DB_PASSWORD=app\nOTHER_PASSWORD=hidden-value\n' >.env
shell 'echo $A $B ${B%ue}... ...${B#hi}' '"variables": ["dotenv:.env"], "env": ["A=${.env:DB_PASSWORD}", "B=${.env:OTHER_PASSWORD}"]'
logged '^app ${OTHER_PASSWORD} ${OTHER_PASSWORD}\.\.\. \.\.\.${OTHER_PASSWORD}$'

# Mounts. Nothing else of the user's is there, and no link of the image leads to it.
mkdir source
echo mine >source/file
cat >s.json <<END
{"name": "s", "duration": "2s", "systems": [{"protocol": "servers", "nodes": 1, "config": {"image": "app.tar", "on_exit": "done",
  "files": ["source:/app", "source:/fixed", "source/file:/out/escaped"], "folders": ["/app/modules"], "read_only": ["/fixed"],
  "command": "echo /app/* /out/*; stat -c owner=%u /app/modules/kept; echo changed >/app/file; touch /fixed/new; ls /usr $scratch; true"}}]}
END
ran 0
for line in '^/app/file /app/modules /out/escaped$' owner=7 'Read-only' '/usr: No such' "$scratch: No such"; do logged "$line"; done
[ "$(cat source/file)" = mine ] || fail "a file of the user has changed"
[ ! -e escaped ] || fail "a link of the image has led outside"

shell '! rmdir /empty && ! ln /app/hidden /empty/link && chroot / true' '"folders": ["/empty"], "user": "0"'
logged 'busy'
logged 'cross-device'
job 3 '"folders": ["/app/hidden"]'
says out 'cannot be mounted over the file'

for mask in 002 077; do
  (umask $mask && rm probe.py && touch probe.py && shell 'stat -c mode=%a /node/probe.py')
  logged mode=644
done

# What a power loss brings back has its owner, whether the root is an overlay or, as on an old kernel, a copy.
scenario 1 '"image": "app.tar", "user": "0", "tmpfs": ["/memory"], "command":
  "if [ ! -e /once ]; then mkdir /once /d; chown 8 /d /app/hidden; sync; rmdir /d; echo new >/app/hidden; rm /app/modules/kept; touch /memory/x; else stat -c %n:%u:%s /d /app/hidden /app/modules/kept /memory/*; fi; sleep 9"' \
  '"duration": "4s", "quiet": "0s", "faults": [{"at": "1s", "crash": "n1", "for": "1s"}]'
for seed in 1 2 3 4 5 6; do
  ran 0 --seed $seed
  cat log >>all
  exits 0 setarch --uname-2.6 "$SIMULATE" run s.json --allow /bin/sh --trace copied.jsonl --seed $seed
  same_bytes trace.jsonl copied.jsonl || fail "a copy of the image gives another run"
done
mv all log
for line in ^/d:8: ^/app/hidden:8:1 ^/app/modules/kept:7:1; do logged $line; done
not_logged '^/[a-z/]*:0:'

# The stop signal reaches the main process alone, and only if that has a handler.
image app.tar '{"StopSignal": "SIGUSR1"}' --busybox
stopped() {
  scenario 1 "\"image\": \"app.tar\", $1" '"duration": "5s", "quiet": "0s", "faults": [{"at": "1s", "stop": "n1"}]'
  ran 0
}
stopped '"command": "child() { echo child; }; main() { echo main; sleep 1; }; (trap child USR1; sleep 9) & trap main USR1; wait"'
logged ^main
not_logged ^child
stopped '"cmd": ["sleep", "9"]'
logged 'no handler'
stopped '"cmd": ["sleep", "9"], "init": true'
no_match --or-empty 'no handler' log || fail "the signal has not passed through init"

# glibc without a shell, and the image's health check.
image app.tar '{"Cmd": ["redis-server"], "Healthcheck": {"Test": ["CMD", "redis-cli", "ping"]}}' --program redis-server --program redis-cli
healthy() {
  scenario 1 "\"image\": \"app.tar\"$2" '"duration": "4s"'
  ran "$1"
}
healthy 0 ''
logged 'healthcheck: PONG'
healthy 1 ', "cmd": ["redis-server", "--port", "1"]'
healthy 0 ', "cmd": ["redis-server", "--port", "1"], "healthcheck_test": ["NONE"]'
