#!/bin/sh
# What `simulate drill` prints and writes: the text, the patch, accepted findings, baselines and SARIF.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

# drill CODE ARGUMENT...
drill() {
  code=$1
  shift
  exits "$code" "$SIMULATE" drill --runs 1 --jobs 1 "$@"
}

# app NAME [ANNOTATIONS]: a Deployment without a preStop hook.
app() {
  cat <<END
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $1, annotations: {${2:-}}}
spec:
  replicas: 2
  selector: {matchLabels: {app: $1}}
  template:
    metadata: {labels: {app: $1}}
    spec:
      containers:
        - {name: main, image: "example.com/$1:1", ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}}}
END
}
# service NAME [APP]
service() {
  printf -- '---\n{apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {selector: {app: %s}, ports: [{port: 80}]}}\n' "$1" "${2:-$1}"
}

# ---- The patch fits the file as it is written, with all that a scenario leaves out.
cat >shop.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: till, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: till}}
  template:
    metadata: {labels: {app: till}}
    spec:
      containers:
        - {name: logs, image: "example.com/logs:1"}
        - name: "on"
          image: example.com/till:1
          env: [{name: PASSWORD, value: hunter2}]
          ports: [{name: http, containerPort: 80}]
          lifecycle: {postStart: {exec: {command: [warm-up]}}}
          readinessProbe: {httpGet: {path: /ready, port: http}}
          livenessProbe:
            httpGet: {path: "/live?deep=no", port: http, httpHeaders: [{name: X-Probe, value: "1"}]}
            failureThreshold: 6
---
{apiVersion: v1, kind: Service, metadata: {name: till, namespace: shop}, spec: {selector: {app: till}, ports: [{port: 80}]}}
END
slow='images=[{"image": "example.com/till", "start": "70s"}]'
drill 1 shop.yaml --set "$slow" --set load=5 --patch fixes.yaml
says out 'fixes.yaml: list it under .patches.'
file_has fixes.yaml '^  namespace: shop$'
file_has fixes.yaml '- name: logs$'
file_has fixes.yaml '- name: "on"$'
file_has fixes.yaml 'path: "/live?deep=no"$'
file_has fixes.yaml 'value: "1"$'
file_lacks fixes.yaml 'hunter2\|removed\|postStart\|successThreshold'

cp "$FAULTLINE_SOURCE_DIR/scenarios/manifests/web.yaml" .
drill 1 web.yaml --patch web-fixes.yaml --sarif web.sarif --json
cp out web.json
file_has web-fixes.yaml 'maxUnavailable: 1$'
file_has web-fixes.resources.yaml '^kind: PodDisruptionBudget$'
# The Deployment goes to whichever namespace it is applied in.
file_lacks web-fixes.resources.yaml 'namespace'

kustomized() { # FILE PATCH [RESOURCES]
  printf 'resources: [%s]\npatches: [{path: %s}]\n' "$1${3:+, $3}" "$2" >kustomization.yaml
  if command -v kustomize >/dev/null; then kustomize build . >patched.yaml; else kubectl kustomize . >patched.yaml; fi
}
if command -v kustomize >/dev/null || command -v kubectl >/dev/null; then
  kustomized web.yaml web-fixes.yaml web-fixes.resources.yaml
  drill 0 patched.yaml --strict
  kustomized shop.yaml fixes.yaml
  [ "$(grep -o 'example.com/[a-z]*' patched.yaml | tr '\n' ' ')" = 'example.com/logs example.com/till ' ] || fail "$(cat patched.yaml)"
  file_has patched.yaml 'warm-up'
  drill 0 patched.yaml --set "$slow" --trial start --strict
else
  leave_out "no kustomize here"
fi

# A scenario has lost the path of the probe, so no patch may be made of it.
exits 0 "$SIMULATE" import shop.yaml --set "$slow" --out stored.json
drill 1 stored.json --trial start --patch stored.yaml
says err 'left out liveness-kills-starting of Deployment shop/till'
file_lacks stored.yaml 'startupProbe:'

# For a compose file it is an override file.
printf 'services:\n  web: {image: web, ports: ["80:80"]}\n' >compose.yaml
drill 1 compose.yaml --trial host-restart --strict --patch override.yaml
[ "$(grep -v '^#' override.yaml | tr -s ' \n' ' ')" = 'services: web: restart: unless-stopped ' ] || fail "$(cat override.yaml)"

# ---- JSON keeps its former names and values beside the new ones. Errors come first.
file_is web.json '.findings | any(.trial == "roll-out" and .trial_name == "rollout" and .fix != null and .cure == .fix)'
file_is web.json '[.findings[] | [.number, .level]] | unique | map(.[1]) | . == sort and (unique | length) == 2'

# ---- SARIF
# shellcheck disable=SC2016 # a variable of jq
file_is web.sarif '.version == "2.1.0" and (.runs[0] | .tool.driver.rules as $rules | .results | all($rules[.ruleIndex].id == .ruleId))'
file_is web.sarif '.runs[0].results | map(select(.ruleId == "liveness-kills-busy"))[0] | .level == "warning" and
    .locations[0].physicalLocation == {artifactLocation: {uri: "web.yaml"}, region: {startLine: 29}}'
for rule in $(jq -r '.runs[0].tool.driver.rules[].id' web.sarif); do
  grep -q "^| .$rule. |" "$FAULTLINE_SOURCE_DIR/docs/reference/commands/drill.md" || fail "drill.md lacks the rule $rule"
done

# ---- One cause in two workloads is one finding. A warning fails only with --strict.
{ app one && app two; } >bare.yaml
drill 0 bare.yaml --trial rollout --junit bare.xml
says out '1\. warning no-pre-stop.* Deployment [a-z]* (bare.* Deployment [a-z]* (bare.*no errors and 1 warning in'
file_lacks bare.xml '<failure'
drill 1 bare.yaml --trial rollout --strict --junit bare.xml
file_has bare.xml '<failure message="warning no-pre-stop'

# ---- Annotations
accept=faultline.dev/accept
{ app one "$accept: 'no-pre-stop, single-replica,no-prestop'" && app two; } >'one {x}.yaml'
drill 1 'one {x}.yaml' --trial rollout --strict --json --patch one.yaml --sarif one.sarif
is '(.findings | map(.object)) == ["Deployment two"] and (.accepted | map([.object, .by])) == [["Deployment one", "annotation"]]'
is '.accepted_without_effect | map([.rule, .is_rule]) == [["no-prestop", false], ["single-replica", true]]'
file_has one.yaml 'name: two'
file_lacks one.yaml 'name: one'
file_is one.sarif '.runs[0].results | map(.suppressions | map(.kind)) == [[], ["inSource"]] and
    all(.locations[0].physicalLocation.artifactLocation.uri == "one%20%7Bx%7D.yaml")'
# On the pod template, and through a pipe.
app one "$accept: no-prestop" | sed "s,{labels:,{annotations: {$accept: no-pre-stop}\\, labels:," >template.yaml
# shellcheck disable=SC2016 # the inner shell expands it
exits 0 sh -c 'cat template.yaml | "$SIMULATE" drill - --runs 1 --jobs 1 --trial rollout --strict'
says out 'no-pre-stop: Deployment one .*did you mean "no-pre-stop".*no new findings and 1 accepted'

# ---- A baseline accepts what was known, wherever its lines have gone, and nothing else.
{ app one && service lost nobody; } >known.yaml
drill 0 known.yaml --trial rollout --write-baseline known.json
file_is known.json '.accepted == [{rule: "no-pre-stop", object: "Deployment one", level: "warning"}, {rule: "service-without-pods", object: "Service lost"}]'
drill 0 known.yaml --trial rollout --strict --baseline known.json --sarif before.sarif
{ app two && cat known.yaml; } >more.yaml
drill 1 more.yaml --trial rollout --strict --baseline known.json --json --sarif after.sarif
is '(.findings | map(.object)) == ["Deployment two"] and (.accepted | length) == 2'
suppressed='[.runs[0].results[] | select(.suppressions[0].kind == "external") | .partialFingerprints] | sort'
same_text "$(jq -c "$suppressed" before.sarif)" "$(jq -c "$suppressed" after.sarif)" || fail "the fingerprints have moved"
file_is after.sarif "$suppressed | length == 2"
# A known warning that has become an error is new.
sed 's/"Service lost"/&, "level": "warning"/' known.json >milder.json
drill 1 known.yaml --trial rollout --baseline milder.json
# An entry that has had its day is reported. A renewed baseline keeps its reasons, and what other trials may need.
app one >mended.yaml
sed -i 's/"Deployment one"/&, "reason": "it retries"/' known.json
drill 0 mended.yaml --trial rollout --baseline known.json --write-baseline known.json
says out 'the baseline accepts service-without-pods of Service lost, which matches no finding in these trials'
file_is known.json '.accepted | map(.reason) == ["it retries", null]'
drill 0 mended.yaml --baseline known.json --write-baseline known.json
file_is known.json '.accepted | all(.object == "Deployment one") and any(.reason == "it retries")'

# It keeps its comments too, each with its entry. If an entry goes, its comment is printed.
file_is known.json '.format == 1'
commented=$FAULTLINE_SOURCE_DIR/tests/fuzz/baselines/comments.json
sed 's/$/\r/' "$commented" >commented.json
drill 0 known.yaml --trial rollout --baseline commented.json --write-baseline commented.json
diff "$commented" commented.json || fail "a renewed baseline is another one"
drill 0 mended.yaml --baseline commented.json --write-baseline commented.json
says err 'dropped service-without-pods of Service lost, with its comment: // It moves to another cluster.*# until May'
file_has commented.json '"no-pre-stop", .* // agreed$'
file_lacks commented.json 'It moves'

refused() { # TEXT PATTERN
  printf '%s\n' "$1" >bad.json
  drill 2 mended.yaml --baseline bad.json
  says err "$2"
}
refused '{"accepted": [{"rule": "no-prestop", "object": "Deployment one"}]}' 'bad.json: /accepted/0/rule: .*did you mean "no-pre-stop"'
refused '{"accepted": [{"rule": "no-pre-stop"}]}' '/accepted/0: expected an entry'
refused '{"accepted": [{"rule": "no-pre-stop", "object": "x", "line": 3}]}' 'found the member "line"'
refused '{"accepted": [' 'bad.json: line '
refused '{"format": 2, "entries": []}' 'this baseline has format 2, and this Faultline reads format 1'
refused '[]' 'expected a baseline'
head -c 16777217 /dev/zero | tr '\0' ' ' >bad.json
drill 2 mended.yaml --baseline bad.json
says err 'at most 16 MiB'

# ---- No output replaces an input or another output.
for option in --patch --sarif --write-baseline; do
  drill 2 mended.yaml "$option" mended.yaml
  says err 'which this command reads'
done
drill 2 mended.yaml --baseline known.json --sarif known.json
drill 2 mended.yaml --patch x.yaml --sarif x.resources.yaml
drill 2 mended.yaml --json --sarif -
says err 'both write to standard output'

# ---- The text fits the terminal, and its folded commands still run.
long=a-name-that-is-as-long-as-kubernetes-lets-the-name-of-a-service
sed "s/name: web$/name: $long/; s/^metadata:/&\n  namespace: $long/" web.yaml >long.yaml
COLUMNS=80 drill 1 long.yaml --set 'images=[{"start": "3s"}]'
says out 'a change of endpoints reaches the nodes after up to 1s'
[ -s out ] && [ "$(awk 'length > 80' out)" = '' ] || fail "too wide: $(awk 'length > 80' out)"
file_lacks out 'roll-out\|cure\|machine'
awk '/^   see /{ sub(/^   see/, ""); on = 1 } on { print } on && !/\\$/ { exit }' out >see.sh
file_has see.sh '\\$'
exits 0 sh see.sh

# Comments in a baseline that is replaced unread are not lost in silence.
printf '// mine\n{"accepted": []}' >unread.json
exits 0 "$SIMULATE" drill web.yaml --trial start --write-baseline unread.json
says err 'its comments are replaced too'
echo '{"format": 2, "accepted": []}' >newer.json
exits 2 "$SIMULATE" drill web.yaml --trial start --write-baseline newer.json
says err 'newer.json: not replaced: this baseline has format 2'
file_has newer.json '"format": 2'
finish
