#!/bin/sh
# Compose files and OCI images that others wrote, with the figures that their README states.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs_data platform/compose platform/oci
data=$real_data/platform
cd "$data"

# starts FILE RUNNING SUMMARY
starts() {
  exits 0 "$SIMULATE" run "compose/$1.yaml"
  says out "$3"
  [ "$(grep -cE '^[a-z0-9-]+ +up' "$scratch/out")" -eq "$2" ] || fail "$1: not $2 containers are up"
}
starts nginx-nodejs-redis 4 '4 services, 2 depends_on, 0 health checks, 4 containers'
starts elk 3 '3 services, 2 depends_on, 1 health check, 3 containers'
starts voting 5 '6 services, 5 depends_on, 3 health checks, 6 containers'
says out 'seed runs only under a profile'
starts voting-stack 7 '5 services, 0 depends_on, 0 health checks, 7 containers'
starts otel-demo 20 '20 services, 46 depends_on, 17 health checks, 20 containers'
says out 'variables without a value.*IMAGE_NAME'
starts patroni 7 '7 services, 0 depends_on, 0 health checks, 7 containers'

chain=sha256:42dc7132beab3b045927d8ffcc9f294ff9f426386b8c2af785df41492e3fecb4
exits 0 "$SIMULATE" run oci/httpd-manifest.json oci/httpd-config.json
says out "5 layers, 71936145 B.*15 history entries, 10 without a layer; chain id $chain"
exits 0 "$SIMULATE" replay oci/httpd-manifest.json oci/httpd-config.json --until 30s --show images
says out "5 71936145 $chain"
exits 0 "$SIMULATE" run oci/index.json
says out '6 manifests: linux/amd64, linux/arm/v7, linux/arm/v6, linux/arm/v6, linux/arm/unrecognized-present, linux/arm'
sed 's/amd64/arm64/' oci/httpd-config.json >"$scratch/config.json"
exits 2 "$SIMULATE" run oci/httpd-manifest.json "$scratch/config.json"
says err 'but the manifest names sha256:9ca4bda0'
