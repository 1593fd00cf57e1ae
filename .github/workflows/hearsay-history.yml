# Written by `hearsay new ci github --history`. Measures each push against a reference commit, and adds
# the record to a branch. There is no concurrency group: GitHub would cancel queued runs.
name: hearsay-history
on:
  push:
    branches: ["main"]

permissions:
  contents: write

jobs:
  history:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    env:
      BRANCH: hearsay-history
      GIT_AUTHOR_NAME: github-actions[bot]
      GIT_AUTHOR_EMAIL: 41898282+github-actions[bot]@users.noreply.github.com
      GIT_COMMITTER_NAME: github-actions[bot]
      GIT_COMMITTER_EMAIL: 41898282+github-actions[bot]@users.noreply.github.com
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm ci
      - name: Measure, and add the records to the history
        run: |
          # The runner must not read this step's output as workflow commands.
          resume="hearsay-$RANDOM-$RANDOM-$RANDOM"
          echo "::stop-commands::$resume"
          trap 'echo "::$resume::"' EXIT
          store="$RUNNER_TEMP/history"
          if git fetch origin "$BRANCH"; then
            start=FETCH_HEAD
          else
            start=$(git commit-tree -m "history: begins" "$(git hash-object -t tree -w --stdin < /dev/null)")
          fi
          git worktree add --detach "$store" "$start"
          pinned=$(npx --no-install hearsay history trend --store="$store" --json |
            node -p 'JSON.parse(fs.readFileSync(0)).references.at(-1)?.commit ?? ""')
          reference=$(git rev-parse --verify --quiet 'hearsay-reference^{commit}' || echo "${pinned:-HEAD}")
          if [ -n "$pinned" ] && [ "$pinned" != "$reference" ]; then
            # The tag has moved, often because results have changed (exit code 4).
            npx --no-install hearsay history anchor --store="$store" "$reference" --budget=25m --out="$RUNNER_TEMP/hearsay" || [ $? = 4 ]
          fi
          # Records are stored before a failure ends the job. A slowdown (exit code 1) is not a failure.
          worst=0
          failed() { if [ "$1" -gt 1 ] && [ "$1" -gt "$worst" ]; then worst=$1; fi; }
          npx --no-install hearsay history measure --store="$store" --reference="$reference" \
            --budget=25m --out="$RUNNER_TEMP/hearsay" || failed $?
          {
            echo '```'
            npx --no-install hearsay history trend --store="$store"
            echo '```'
          } >> "$GITHUB_STEP_SUMMARY"
          if [ "$worst" = 4 ]; then
            echo "A benchmark failed, or its result differs from the reference. If that is intended, run" \
              "'git tag -f hearsay-reference $GITHUB_SHA && git push -f origin hearsay-reference'." | tee -a "$GITHUB_STEP_SUMMARY"
          fi
          cd "$store"
          mkdir -p records
          # Each record is a separate file, so concurrent runs never conflict. Skip the project's git hooks.
          git add --force records
          git -c core.hooksPath=/dev/null commit --quiet --allow-empty -m "history: ${GITHUB_SHA::12}"
          for _ in $(seq 20); do
            if git push --no-verify origin "HEAD:refs/heads/$BRANCH"; then exit "$worst"; fi
            git pull --rebase --autostash origin "$BRANCH"
          done
          exit 1
