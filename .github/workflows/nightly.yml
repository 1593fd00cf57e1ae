# Runs every case of the sampled tests with a new seed, and checks the generated docs. It blocks no change.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # Without user namespaces, the tests of isolation and of unasked builds are skipped.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/full
        env:
          HEARSAY_SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}

  # Finds tests that depend on the machine's speed or cores. Each night takes the next quarter of the test files.
  other-machine:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # Without user namespaces, the tests of isolation and of unasked builds are skipped.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: HEARSAY_SHARD=$((GITHUB_RUN_NUMBER % 4 + 1))/4 .ci/run
        env:
          HEARSAY_OTHER_MACHINE: 1
