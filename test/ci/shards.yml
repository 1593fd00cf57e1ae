# Exercises the shards of action.yml.
on:
  pull_request:

permissions:
  contents: read

jobs:
  measure:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      # One shard's fault shows nothing of the other's times.
      fail-fast: false
      matrix:
        shard: [1, 2]
    steps:
      - uses: actions/checkout@v7
        with:
          # Base and head are both built from this clone, and accepted slowdowns name commits.
          fetch-depth: 0
          # Code of the pull request runs here: it finds no token in the clone.
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: ./
        with:
          shard: ${{ matrix.shard }}/2
          budget: 10m
          profile: "true"
          # The job below judges all rows together; a build that breaks or a crash still fails here.
          fail: "false"

  judge:
    # Also when a shard failed: then the comment must report it.
    if: ${{ !cancelled() && github.event_name == 'pull_request' }}
    needs: measure
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/download-artifact@v8
        with:
          pattern: hearsay-*-of-2
          path: shards
      - uses: ./
        with:
          parts: shards
          # strict: "true" also fails a run that could not decide.
