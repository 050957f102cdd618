#!/bin/sh
# Drills of the three platforms under mpirun. Only rank 0 has the files.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/ranks.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/ranks.sh"

cp "$FAULTLINE_SOURCE_DIR/scenarios/manifests/web.yaml" "$FAULTLINE_SOURCE_DIR/scenarios/container/compose.yaml" .
cat >knative.yaml <<'END'
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: hello}
spec:
  template:
    metadata: {annotations: {autoscaling.knative.dev/min-scale: "1", autoscaling.knative.dev/max-scale: "1"}}
    spec: {containers: [{image: hello}]}
END
agree 1 drill web.yaml --strict --runs 1 --json
agree 1 drill compose.yaml --strict --runs 1
agree 1 drill knative.yaml --strict --runs 1
