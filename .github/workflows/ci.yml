# A landing, or on request a gate, in the image of the Dockerfile. docs/project/testing.md describes them.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      gate:
        description: A gate of .ci/gates.tsv. Without one, a landing runs
        type: string

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}-${{ inputs.gate }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/cache@v6
        with:
          path: ${{ runner.temp }}/cache
          key: cache-${{ github.sha }}
          restore-keys: cache-
      # Real servers need user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: docker build --target ci --tag faultline-ci .
      # The tests trace programs, switch address randomisation off, and mount in namespaces. Docker forbids that by default.
      - name: Run the landing or the gate
        env:
          GATE: ${{ inputs.gate }}
          FAULTLINE_BASE: ${{ github.event.pull_request.base.sha || (!github.event.forced && !github.event.created && github.event.before) || '' }}
        run: >
          docker run --rm --init --security-opt seccomp=unconfined
          --security-opt apparmor=unconfined --security-opt systempaths=unconfined
          --env FAULTLINE_BASE --env CCACHE_MAXSIZE=5G
          --volume "$RUNNER_TEMP/cache:/root/.cache" --volume "$PWD:/faultline" faultline-ci
          bash .ci/run ${GATE:+"$GATE"}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: build/logs
