#!/bin/sh
# Small compose projects whose right exit codes rest on Docker, on Compose or on the manual of Antithesis.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox bash
needs_namespaces
needs_data cases/6dc60fee/apps/run.sh
export WORK="$scratch"
cd "$FAULTLINE_SOURCE_DIR"

gives() { # CODE CASE...
  code=$1
  shift
  for name; do exits "$code" bash "$real_data/cases/6dc60fee/apps/run.sh" "$name"; done
}
gives 1 consumer-ends consumer-idles unhealthy-later health-gives-up redirect-after-fault stale-pid-file separate-networks
gives 3 always-502 outside-name
gives 0 process-one hostname container-name replicas-order stopped-name fixed-address unused-port early-health-check
gives 0 override-ending compose-file-variable second-file-paths command-operator
gives 0 command-in-container setup-complete two-containers-template
finish
