#!/bin/sh
# Of manifests, a scenario keeps only what is simulated: a marker in each string of the samples shows what comes out.
# With --update, it writes tests/stored/kept.txt anew. Each line that this adds must be a field that the simulation reads.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq zstd
samples=$FAULTLINE_SOURCE_DIR/tests/stored
cd "$scratch"

# stored_files MANIFESTS OPTION...: writes all that is stored or reported of them into `all`.
stored_files() {
  exits 0 "$SIMULATE" import "$@" --out imported.json
  cat out imported.json >all
  exits 0 "$SIMULATE" run "$@" --json --trace trace.jsonl --bundle bundle.json
  cp out report.json
  jq -r .run.trace bundle.json | base64 -d | zstd -dc | cat - report.json trace.jsonl bundle.json >>all
}

# ---- One marker at a time. A text that can have none is refused: it is a word of a list, or must equal another field.
for sample in kubernetes knative compose; do
  # Each line: the field, and the object with the marker in it.
  jq -r '(.items // [.])[] | . as $object | paths(strings) as $path | select($path != ["kind"] and $path != ["apiVersion"])
    | "\(.kind // "compose") \($path | map(tostring) | join(".")) \($object | setpath($path; getpath($path) + "-zq9") | tojson)"' \
    "$samples/$sample.json" >planted
  while read -r kind field object; do
    printf '%s\n' "$object" >one.json
    status=0
    "$SIMULATE" import one.json --json </dev/null >out 2>err || status=$?
    case $status in
      0) if grep -q zq9 out; then echo "$sample $kind $field" >>kept; else echo "$sample $kind $field" >>removed; fi ;;
      2) ;;
      *) fail "$kind $field: exit $status: $(cat err)" ;;
    esac
  done <planted
done
[ "${1:-}" != --update ] || cp kept "$samples/kept.txt"
diff "$samples/kept.txt" kept || fail "other fields (>) are kept than those that are simulated (<)"
[ "$(wc -l <removed)" -ge 180 ] || fail "only $(wc -l <removed) markers were accepted and removed"

# ---- The others all at once: in no file, also if an action applies the objects, or --set adds the field.
plant() { # SAMPLE: a marker in each field that was removed in all objects of its kind
  sort -u kept >kept.sorted
  sort -u removed | comm -23 - kept.sorted | jq -R -s --arg sample "$1" --slurpfile file "$samples/$1.json" '
    split("\n") as $removed
    | def plant: . as $object | reduce paths(strings) as $path (.;
        if $removed | index("\($sample) \($object.kind // "compose") \($path | map(tostring) | join("."))")
        then setpath($path; getpath($path) + "-zq9") else . end);
    $file[0] | if .items then .items |= map(plant) else plant end' >"$1.json"
  grep -q zq9 "$1.json" || fail "no marker in $1.json"
}
has_no() { no_match -F -e "$1" all || fail "a field that is not simulated is stored: $(grep -o "[^,]*$1" all | head -n 5)"; }
for sample in kubernetes knative compose; do plant "$sample"; done
stored_files kubernetes.json --set load=1
has_no -zq9
stored_files knative.json --set clients.0.interval=10s
has_no -zq9
stored_files compose.json
has_no -zq9
echo '{"manifests": "first.json", "load": 1, "actions": [{"at": "20s", "apply": "kubernetes.json"}]}' >later.json
cp "$samples/kubernetes.json" first.json
pod=systems.0.config.objects.0.spec.template.spec
stored_files later.json --set manifests=kubernetes.json --set "$pod.containers.0.readinessProbe.httpGet.path=/a-zq9"
has_no -zq9
grep -q '"apply"' imported.json || fail "the action is missing"
stored_files "$samples/probe-password.yaml"
has_no SWORDFISH
json_holds imported.json '.systems[0].config.objects[0].spec.containers[0].lifecycle.preStop.exec.command == ["sleep", "5"]' ||
  fail "the hook has lost its sleep"

# ---- The run and the remarks are those of the whole objects, which a scenario of one's own can hold.
facts() { "$SIMULATE" run "$@" --json | jq -c '[.digest, .measures["kubernetes.remarks"]]'; }
# A template with arguments, variables or annotations has its digest made in two steps, so these are left out here.
jq '.items |= map(select(.kind != "ConfigMap"))
  | (.. | objects | select(.image)) |= del(.env, .envFrom, .command, .args)
  | (.items[0].spec.template.metadata) |= {labels}
  | (.items[] | select(.kind == "Pod").metadata) |= {name}' "$samples/kubernetes.json" >plain.json
exits 0 "$SIMULATE" import plain.json --out imported.json
jq --slurpfile plain plain.json '.systems[0].config.objects = $plain[0].items' imported.json >whole.json
whole=$(facts whole.json)
case $whole in *'lifecycle.postStart of Deployment web'*) ;; *) fail "no remarks in $whole" ;; esac
same_text "$(facts plain.json)" "$whole" || fail "the run of the manifests is $(facts plain.json), and of the whole objects $whole"
same_text "$(facts imported.json)" "$whole" || fail "the imported scenario has another run"
jq '{apiVersion: "v1", kind: "List", items: .systems[0].config.objects}' imported.json >again.json
same_text "$(facts again.json)" "$whole" || fail "its objects, read as manifests, have another run"
change=$pod.terminationGracePeriodSeconds=25
same_text "$(facts plain.json --set "$change")" "$(facts whole.json --set "$change")" || fail "--set gives another run"
# Commit 924bd083 gives this digest.
[ "$(facts "$samples/kubernetes.json" | jq -r '.[0]')" = 5efdd2f746a13801 ] || fail "the sample has lost its digest"

# ---- A change of a removed field still rolls out.
pods_after() { # MANIFESTS: the names of the pods of web, after an action has applied them
  "$SIMULATE" replay later.json --set "actions.0.apply=$1" --until 60s --show pods | grep -o '\bweb-[a-z0-9]*-' | sort -u
}
jq '.items[0].spec.template.spec.containers[0].readinessProbe.httpGet.path = "/other"' first.json >changed.json
other_text "$(pods_after first.json)" "$(pods_after changed.json)" || fail "a new path of a probe starts no rollout"
