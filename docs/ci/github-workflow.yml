# Copy to .github/workflows/hearsay.yml. What each part is for: docs/ci/README.md.
#
# Pull requests are measured against what they would be merged into, on two runners, and judged as one run:
# "judge" is the check to require. Pushes to main are measured against a pinned reference and kept as history.
name: hearsay

on:
  pull_request:
  push:
    branches: [main]

# Jobs that need more say so.
permissions:
  contents: read

# A newer push cancels the measurement of the same pull request. Each push to main has a group of its own: GitHub keeps
# only one waiting run in a group.
concurrency:
  group: hearsay-${{ github.event_name == 'pull_request' && github.ref || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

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
      - uses: actions/checkout@v6
        with:
          # Base and head are both built from this clone, and accepted slowdowns name commits.
          fetch-depth: 0
          # Code of the pull request runs here: it finds no token in the clone.
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22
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
    permissions:
      contents: read
      # The comment. A pull request from a fork has a token that reads only: its verdict is in the summary.
      pull-requests: write
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22
          cache: npm
      - uses: actions/download-artifact@v7
        with:
          pattern: hearsay-*-of-2
          path: shards
      - uses: ./
        with:
          parts: shards
          # strict: "true" also fails a run that could not decide.

  history:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      # Records are kept in a branch of their own.
      contents: write
    env:
      # A tag. Every commit is measured against the same build, in the same session, so the trend outlives
      # changes of runner and CPU. It moves only by a run that measures the old and the new reference.
      REFERENCE: hearsay-reference
      BRANCH: hearsay-history
      STORE: reports/history
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 22
          cache: npm
      - name: Fetch the records that there are
        run: |
          if git fetch origin "$BRANCH"; then
            git worktree add -B "$BRANCH" "$STORE" FETCH_HEAD
          else
            # The first time: the branch begins with a commit of nothing.
            nothing=$(git hash-object -t tree -w --stdin < /dev/null)
            first=$(git -c user.name=hearsay -c user.email=hearsay@users.noreply.github.com \
              commit-tree -m "history: begins" "$nothing")
            git worktree add -b "$BRANCH" "$STORE" "$first"
          fi
      - uses: ./
        id: gate
        with:
          base: ${{ env.REFERENCE }}
          budget: 20m
          # A trend needs a time for every row.
          count: "false"
          comment: "false"
          # Main is history already: a slowdown is recorded, a fault fails.
          fail: "false"
      - name: Add the record and show the trend
        env:
          RECORD: ${{ steps.gate.outputs.record }}
        run: |
          # Counts each recent commit that has no record. The first time, this pins the reference.
          npx --no-install hearsay history measure --reference="$REFERENCE" --last=10 --count --no-report
          npx --no-install hearsay history add "$RECORD"
          {
            echo '```'
            npx --no-install hearsay history trend
            echo '```'
          } >> "$GITHUB_STEP_SUMMARY"
      - name: Keep them
        run: |
          cd "$STORE"
          # Each record is a file of its own, so the commits of two runs never conflict.
          git add records
          # A job that is run again may bring nothing new.
          if git diff --cached --quiet; then exit 0; fi
          author=(-c user.name=hearsay -c user.email=hearsay@users.noreply.github.com)
          git "${author[@]}" commit --quiet -m "history: ${GITHUB_SHA::12}"
          for _ in $(seq 20); do
            if git push origin "HEAD:refs/heads/$BRANCH"; then exit 0; fi
            git "${author[@]}" pull --rebase --autostash origin "$BRANCH"
          done
          exit 1
