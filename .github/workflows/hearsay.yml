# Written by `hearsay new ci github`. Benchmarks each pull request against its target branch.
name: hearsay
on:
  pull_request:
  # Required checks must also run in the merge queue.
  merge_group:

permissions:
  contents: read

# A new push cancels the previous run for the same change. A re-run cancels nothing.
concurrency:
  group: hearsay-${{ github.run_attempt == '1' && github.ref || github.run_id }}
  cancel-in-progress: true

jobs:
  hearsay:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          # Both commits are built from this clone.
          fetch-depth: 0
          # The pull request's code runs here, so it must not have access to a token.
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
          BASE: ${{ github.event.merge_group.base_sha || 'HEAD^1' }}
        run: |
          # The runner must not read this step's output as workflow commands.
          resume="hearsay-$RANDOM-$RANDOM-$RANDOM"
          echo "::stop-commands::$resume"
          trap 'echo "::$resume::"' EXIT
          npx --no-install hearsay gate --base="$BASE" --budget=10m --profile --fail-on-suspect \
            --out=hearsay --markdown=hearsay/comment.md
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: hearsay
          path: "hearsay"
          if-no-files-found: ignore
          overwrite: true

  comment:
    # Pull requests from forks get a read-only token: see `hearsay new ci github --forks`.
    # It also runs after a timeout, so that the verdict of an earlier commit does not stay.
    if: >-
      ${{ always() && github.event_name == 'pull_request'
      && github.event.pull_request.head.repo.full_name == github.repository }}
    needs: hearsay
    runs-on: ubuntu-latest
    # This job has write access, so it runs no code from the pull request.
    permissions:
      pull-requests: write
    env:
      GH_TOKEN: ${{ github.token }}
      NUMBER: ${{ github.event.pull_request.number }}
      HEAD_SHA: ${{ github.event.pull_request.head.sha }}
    steps:
      - uses: actions/download-artifact@v8
        # There is no artifact when nothing was measured.
        continue-on-error: true
        with:
          name: hearsay
      - name: Create or update the comment
        run: |
          set -o pipefail
          export GH_HOST="${GITHUB_SERVER_URL#*://}"
          # A pull request with a newer commit is left alone.
          head=$(gh api "repos/$GITHUB_REPOSITORY/pulls/$NUMBER" --jq .head.sha)
          if [ "$head" != "$HEAD_SHA" ]; then exit 0; fi
          {
            echo '<!-- hearsay: paired measuring -->'
            if [ -s comment.md ]; then
              tail -n +2 comment.md
            else
              printf '\n%s\n' '### ✗ Nothing was measured: see the job log'
            fi
          } > post.md
          MARKER=$(head -n 1 post.md)
          export MARKER
          issues="repos/$GITHUB_REPOSITORY/issues"
          mine='.[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARKER))) | .id'
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$mine" | sed -n 1p)
          if [ -n "$id" ]; then
            gh api --silent --method PATCH "$issues/comments/$id" --field body=@post.md
          else
            gh api --silent "$issues/$NUMBER/comments" --field body=@post.md
          fi
