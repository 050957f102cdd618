#!/bin/sh
# Routes whose backends have the weight 0, and the names by which an entry of `images` means an image.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

digest=sha256:1111111111111111111111111111111111111111111111111111111111111111
cat >api.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      containers:
        - name: api
          image: example.com:5000/api:2.1@$digest
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}}
          livenessProbe: {httpGet: {path: /live, port: 8080}}
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec: {selector: {app: api}, ports: [{name: http, port: 80, targetPort: 8080}]}
END

# served RULES: prints whether all requests succeed under these rules of an HTTPRoute, or none.
served() {
  cat >route.yaml <<END
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{group: "", kind: Service, name: api, port: 80}]
  rules: $1
END
  exits 0 "$SIMULATE" run api.yaml route.yaml --json --set load=2
  jq -r '.measures["kubernetes.services"].api | if .requests < 10 then "too few" elif .failed == 0 then "all"
    elif .by_workload == {} and .failed == .requests then "none" else "some" end' out
}
succeed() { [ "$(served "$2")" = "$1" ] || fail "$2: expected that $1 succeed, found $(served "$2")"; }
zero='backendRefs: [{name: api, port: 80, weight: 0}]'
one='backendRefs: [{name: api, port: 80}]'
succeed all "[{$one}]"
succeed none "[{$zero}]"
succeed none "[{matches: [{path: {value: /}}]}]"
succeed all "[{backendRefs: [{name: other, port: 80, weight: 0}, {name: api, port: 80, weight: 1}]}]"
succeed all "[{matches: [{headers: [{name: user, value: jason}]}], $zero}, {$one}]"
succeed all "[{matches: [{path: {value: /old}}], $zero}, {matches: [{path: {value: /new}}], $one}]"
succeed all "[{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}, {$one}]"
says out 'requestRedirect'

# istio DESTINATIONS
istio() {
  printf 'apiVersion: networking.istio.io/v1\nkind: VirtualService\nmetadata: {name: api}\nspec:\n  hosts: [api]\n  http:\n    - route: %s\n' \
    "$1" >istio.yaml
}
for weights in ', weight: 0' ''; do
  istio "[{destination: {host: api}$weights}, {destination: {host: api}$weights}]"
  exits 2 "$SIMULATE" run api.yaml istio.yaml
  says err 'istio.yaml: line 7: spec.http\[0\].route: the weights of its destinations add up to 0'
done
istio '[{destination: {host: api}, weight: 0}]' # Istio gives a single destination all requests
exits 0 "$SIMULATE" validate istio.yaml

# The entry makes the start take 70 s. Both the length of the trial and the pod must follow it.
api=example.com:5000/api
for image in $api $api:2.1 "$api@$digest" "$api:2.1@$digest" '*/api:2.1'; do
  exits 1 "$SIMULATE" drill api.yaml --trial start --jobs 1 --set "images=[{\"image\": \"$image\", \"start\": \"70s\"}]"
  says out 'The liveness probe kills the container before it has started'
done
for image in example.com $api:2; do
  exits 0 "$SIMULATE" drill api.yaml --trial start --jobs 1 --set "images=[{\"image\": \"$image\", \"start\": \"70s\"}]"
  says out 'matches no container'
done
