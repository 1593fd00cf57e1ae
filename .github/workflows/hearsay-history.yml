# Written by `hearsay new ci github --history`. Measures each push against a reference commit, and adds
# the record to a branch. Runs may overlap.
name: hearsay-history
on:
  push:
    branches: ["main"]

permissions:
  contents: read

jobs:
  history:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
        with:
          # This also fetches the branch with the records.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          # The cache would need a lockfile of npm in the root.
          package-manager-cache: false
      - run: npm ci
      - name: Enable user namespaces, which isolate the benchmarks
        if: runner.environment == 'github-hosted' && runner.os == 'Linux'
        # Without them, hearsay uses Node's permission model.
        continue-on-error: true
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Measure
        env:
          BEFORE: ${{ github.event.before }}
        run: |
          # The runner must not read this step's output as workflow commands.
          resume="hearsay-$RANDOM-$RANDOM-$RANDOM"
          echo "::stop-commands::$resume"
          trap 'echo "::$resume::"' EXIT
          store="$(mktemp -d)/history"
          mkdir -p "$store/records"
          if start=$(git rev-parse --verify --quiet refs/remotes/origin/hearsay-history); then
            git archive --output="$store.tar" "$start"
            tar -xf "$store.tar" -C "$store"
          fi
          cp -Rl "$store" "$store.before"
          finish() {
            echo "::$resume::"
            cat "$RUNNER_TEMP/hearsay/annotation.txt" 2> /dev/null || true
            mkdir -p "$RUNNER_TEMP/hearsay/records"
            for file in "$store"/records/*.jsonl; do
              if [ -f "$file" ] && [ ! -e "$store.before/records/${file##*/}" ]; then cp "$file" "$RUNNER_TEMP/hearsay/records"; fi
            done
          }
          # A job that fails or is stopped keeps its records. Only "wait" lets the shell react to a signal at once.
          trap finish EXIT
          npx --no-install hearsay history measure --store="$store" --budget=50m \
            --push="$BEFORE" --out="$RUNNER_TEMP/hearsay" &
          wait $!
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: hearsay-trend
          path: ${{ runner.temp }}/hearsay/trend.html
          if-no-files-found: ignore
          overwrite: true
      - uses: actions/upload-artifact@v7
        if: ${{ always() }}
        with:
          name: hearsay-records
          path: ${{ runner.temp }}/hearsay/records
          if-no-files-found: ignore
          overwrite: true

  push:
    if: ${{ always() }}
    needs: history
    runs-on: ubuntu-latest
    # This job has write access, so it runs no code of the project or of its dependencies.
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          # Unlike a name, a pattern may match nothing.
          pattern: hearsay-records
          merge-multiple: true
          path: records
      - name: Add the records to the history
        env:
          TOKEN: ${{ github.token }}
          GIT_AUTHOR_NAME: github-actions[bot]
          GIT_AUTHOR_EMAIL: 41898282+github-actions[bot]@users.noreply.github.com
          GIT_COMMITTER_NAME: github-actions[bot]
          GIT_COMMITTER_EMAIL: 41898282+github-actions[bot]@users.noreply.github.com
        run: |
          cd "$(mktemp -d)"
          mkdir records
          # The project's code made this folder, so links are left out.
          if [ -d "$GITHUB_WORKSPACE/records" ]; then find "$GITHUB_WORKSPACE/records" -maxdepth 1 -type f -name '*.jsonl' -exec cp {} records \; ; fi
          if [ -z "$(ls records)" ]; then exit 0; fi
          git init --quiet --initial-branch=history
          login=$(printf 'x-access-token:%s' "$TOKEN" | base64 | tr -d '\n')
          remote() { git -c "http.extraheader=Authorization: Basic $login" "$@"; }
          # Each record is a separate file, so concurrent runs never conflict. The first run finds no branch.
          for attempt in $(seq 20); do
            if remote fetch --quiet --depth=1 "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" refs/heads/hearsay-history; then
              git reset --quiet FETCH_HEAD
            elif [ "$attempt" -gt 1 ]; then
              break
            fi
            git add --force --ignore-removal records
            git commit --quiet --allow-empty -m "history: $GITHUB_SHA [skip ci]"
            if remote push --quiet "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" HEAD:refs/heads/hearsay-history; then exit 0; fi
          done
          echo "The records could not be pushed to the branch hearsay-history."
          exit 2
