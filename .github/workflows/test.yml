# Builds and tests hearsay on Linux, macOS and Windows, and publishes a tagged version.
# docs/installing.md says what is known of each system.
name: test

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

# A newer push cancels the tests of the same pull request.
concurrency:
  group: test-${{ github.event_name == 'pull_request' && github.ref || github.sha }}
  cancel-in-progress: true

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    runs-on: ubuntu-latest
    timeout-minutes: 30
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
      - run: .ci/run
        env:
          HEARSAY_SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}

  other:
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run smoke
      # These tests have never run on Windows, and some expect "/" in printed paths. Until they pass there, they block no tag.
      - run: npm test
        continue-on-error: ${{ runner.os == 'Windows' }}

  # Publishes the site. The source of Pages in the repository's settings must be "GitHub Actions".
  pages:
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    needs: linux
    runs-on: ubuntu-latest
    timeout-minutes: 15
    concurrency: pages
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The trend needs the branch hearsay-history, and the order of the commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - id: pages
        uses: actions/configure-pages@v6
      - run: npm ci && npm run site
        env:
          HEARSAY_SITE_BASE: ${{ steps.pages.outputs.base_path }}/
          HEARSAY_SITE_SOURCES: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: reports/site
      - id: deploy
        uses: actions/deploy-pages@v5

  # Publishes the package for a tag such as v1.1.0. npm must know this workflow as a trusted publisher of the package.
  # That needs a published version, so the first one needs a token in the secret NPM_TOKEN.
  publish:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [linux, other]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci
      - name: Publish
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: .ci/publish
