# shellcheck shell=sh disable=SC2154 # the test sets $source
# Programs that show all that they can learn of their machine.

# write_scenario NAME FILE COMMAND [MEMBERS]
write_scenario() {
  cat >"$1.json" <<END
{"name": "$1", "duration": "5s", "systems": [{"protocol": "servers", "nodes": 1, "config": {${4:-}
  "files": ["show.sh", "$2"], "on_exit": "done", "cpu_seconds": 60, "command": "sh show.sh $3"}}]}
END
}

# write_programs: builds them in the current folder. Each has a scenario, whose name is in $programs.
write_programs() {
  from=$source/tests/machines/programs
  cp "$from/show.sh" "$from/machine.py" "$from/machine.mjs" .
  cc -O1 -pthread "$from/machine.c" -o in-c
  cc -O1 -pthread -s -static-pie "$from/machine.c" -o static
  # conda-forge's gcc adds an RPATH, with which glibc starts no static PIE, in a node or on Linux.
  ./static >/dev/null 2>&1 || cc -O1 -pthread -s -static "$from/machine.c" -o static
  CGO_ENABLED=0 GOCACHE=${GOCACHE:-$PWD/go-cache} go build -ldflags '-s -w' -o in-go "$from/machine.go"
  python3 -B "$source/tests/images/pack.py" image.tar --config '{"WorkingDir": "/node"}' --dir /node --busybox \
    --copy static=/bin/static >/dev/null
  write_scenario c in-c './in-c count'
  write_scenario go in-go ./in-go
  write_scenario python machine.py 'python3 machine.py'
  write_scenario node machine.mjs 'node machine.mjs'
  write_scenario image static static '"image": "image.tar",'
  # shellcheck disable=SC2034 # for the test
  programs='c go python node image'
}
