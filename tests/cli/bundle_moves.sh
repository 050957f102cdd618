#!/bin/sh
# A bundle of real servers replays in another checkout, and names the files that differ.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces
cases=$FAULTLINE_SOURCE_DIR/tests/stored
replayed() { exits "$1" "$SIMULATE" replay "$2" --allow /bin/sh; }
confirmed() {
  replayed 1 "$1"
  says out 'replay confirmed'
}

for case in job moves; do
  cp -R "$cases/$case" first
  exits 1 "$SIMULATE" run first/job.json --allow /bin/sh --bundle first/bug.json
  # Up to 0.3.0, paths were absolute.
  jq --arg folder "$PWD/first/" 'del(.inputs) | .scenario.systems[0].config.files[0] |= $folder + .' first/bug.json >first/old.json
  mv first "$case"
  for bundle in bug.json old.json; do
    confirmed "$case/$bundle"
    cp "$case/$bundle" .
    (cd "$case" && confirmed "../$bundle")
    replayed 2 "$bundle"
    says err '\.sh: there is no such file'
  done
done
echo 'echo second; exit 1' >job/job.sh
replayed 1 job/bug.json
says out 'replay other files.* job.sh has changed'

# From CI to a laptop: the bundle lies elsewhere, and the checkout has other modes and times, and no log of the build.
mkdir -p ci/.git ci/deploy/lib downloads/artifact
cp moves/clerk.sh ci/deploy/lib
echo 'services: {clerk: {image: example.com/clerk, command: sh /app/lib/clerk.sh, volumes: [".:/app"]}}' >ci/deploy/compose.yaml
mkdir home
(umask 077 && cp -R ci home/laptop)
find home -exec touch -t 200101010000 {} +
cd ci/deploy
: >build.log
exits 1 "$SIMULATE" test --seeds 1..6 --jobs 1 --no-round
bug=$scratch/downloads/artifact/bug.json
cp "$(grep -l '"kind":"bundle"' faultline-test/*.json | head -n 1)" "$bug"
exits 0 "$SIMULATE" export "$bug" --stored --to jsonl
no_match -rlF "$scratch" faultline-test "$scratch/out" || fail "these files have an absolute path"
cd "$scratch/home/laptop"
replayed 1 "$bug"
says out 'files build.log is missing $'
: >deploy/build.log
confirmed "$bug"
cd deploy
exits 0 "$SIMULATE" shrink "$bug" --allow /bin/sh --out "$scratch/downloads/small.json"
(cd / && confirmed "$scratch/downloads/small.json")
echo 'exec sleep 1000' >lib/clerk.sh
: >lib/more.sh
exits 4 "$SIMULATE" replay "$bug" --allow /bin/sh --json
json_holds "$scratch/out" '.verdict == "ok" and .replay.changed_files == ["lib/clerk.sh has changed", "lib/more.sh is new"]' ||
  fail "the fix is not reported: $(cat "$scratch/out")"
cd "$scratch/downloads"
replayed 2 "$bug"

# The script of a stand-in belongs to whichever installation runs it.
cd "$scratch/moves"
if available redis-server; then
  exits 0 "$SIMULATE" test --dry-run
  grep -q '"@faultline/images/redis.sh:' faultline-test/scenario.json || fail "the scenario names an installation"
fi
for folder in @faultline /opt/faultline-0.3.0/lib/faultline; do
  exits 0 "$SIMULATE" run ../job/job.json --allow /bin/sh --set "systems.0.config.files=[\"$folder/images/redis.sh:/.image\"]" \
    --set 'systems.0.config.command=grep redis /.image'
done

# An archive moves with its project, and a replay knows it by its id.
needs busybox
pack() { python3 -B "$FAULTLINE_SOURCE_DIR/tests/images/pack.py" app.tar --busybox --config "{\"Cmd\": [\"$1\"]}" >/dev/null; }
mkdir "$scratch/packed"
cd "$scratch/packed"
pack false
jq '.systems[0].config = {image: "app.tar", on_exit: "done"}' ../job/job.json >job.json
export XDG_CACHE_HOME="$scratch/cache-1"
exits 1 "$SIMULATE" run job.json --allow /bin/sh --bundle "$bug"
mv "$scratch/packed" "$scratch/home"
cd "$scratch/home/packed"
XDG_CACHE_HOME=$scratch/cache-2
confirmed "$bug"
pack true
confirmed "$bug"
exits 0 "$SIMULATE" replay "$bug" --allow /bin/sh --current-images
says out 'every claim holds.*app.tar has changed'
XDG_CACHE_HOME=$scratch/cache-3
replayed 2 "$bug"
says err 'app.tar: the image has changed'
rm app.tar
replayed 2 "$bug"
says err 'app.tar: the image .* is missing'
finish
