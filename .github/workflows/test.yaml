# Runs .ci/run for each change, and all tests each night and before a release. This workflow has not run on GitHub yet.
name: test

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
    inputs:
      all:
        type: boolean
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ${{ (inputs.all || github.event_name == 'schedule') && vars.FULL_RUN_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # The parts of a full run, or 0 for .ci/run. No part sees the others, so they skip the test that each right is used.
        part: ${{ fromJSON((inputs.all || github.event_name == 'schedule') && '[1, 2, 3, 4, 5, 6]' || '[0]') }}
    # As in `npm run suite -- fresh`: Debian 12 with its own Node and npm, micromamba, and root. A full run also needs Go.
    container:
      image: docker.io/library/golang:1.26-bookworm
      options: --privileged --cgroupns=host --init
      volumes:
        # The nodes need a file system that is no overlay.
        - /var/lib/redis-ha-cluster
        # The runner's conda installs micromamba.
        - /usr/share/miniconda:/usr/share/miniconda
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          # The upgrade test builds earlier releases.
          fetch-depth: 0
      - run: |
          git config --global --add safe.directory '*'
          apt-get update
          apt-get install --yes --no-install-recommends nodejs npm
          /usr/share/miniconda/bin/conda create --yes --prefix /opt/micromamba --override-channels --channel conda-forge micromamba=2.9.0
          ln -s /opt/micromamba/bin/micromamba /usr/local/bin/
      - run: ${{ matrix.part == 0 && '.ci/run' || format('npm test -- --all --shard {0}/6', matrix.part) }}
  # The demo with the official images of Redis and Node, as an ordinary user. The runner has Docker, kind, kubectl and Node.
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: npm run demo -- --way kind --down
      - run: kind create cluster --wait 120s && npm run deploy
