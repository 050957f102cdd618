# Both tiers of .ci/run, in the image of the Dockerfile. docs/project/testing.md describes them.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      full:
        description: Run the full tier
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.full && 360 || 120 }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/cache
          key: cache-${{ github.sha }}
          restore-keys: cache-
      # The sanitizers of clang 14 crash with more random bits in an address.
      - run: sudo sysctl vm.mmap_rnd_bits=28
      # Real servers need user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: docker build --target ci --tag faultline-ci .
      # The tests trace programs, switch address randomisation off, and mount in namespaces. Docker forbids that by default.
      - name: Run the gates
        env:
          FAULTLINE_CI: ${{ inputs.full && 'full' || '' }}
          FAULTLINE_BASE: ${{ github.event.pull_request.base.sha || (!github.event.forced && !github.event.created && github.event.before) || '' }}
        run: >
          docker run --rm --init --security-opt seccomp=unconfined
          --security-opt apparmor=unconfined --security-opt systempaths=unconfined
          --env FAULTLINE_CI --env FAULTLINE_BASE --env CCACHE_MAXSIZE=5G
          --volume "$RUNNER_TEMP/cache:/root/.cache" --volume "$PWD:/faultline" faultline-ci
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: build/logs
