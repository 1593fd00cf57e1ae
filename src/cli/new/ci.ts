/** The file that `hearsay new ci` writes: a job that measures each change with the project's own `hearsay gate`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";

export const SERVICES = ["github", "gitlab"] as const;
export type Service = (typeof SERVICES)[number];

/** By lockfile: what a job runs to have the packages. */
const INSTALLS: readonly (readonly [lockfile: string, lines: readonly string[]])[] = [
  ["pnpm-lock.yaml", ["corepack enable", "pnpm install --frozen-lockfile"]],
  ["yarn.lock", ["corepack enable", "yarn install --frozen-lockfile"]],
  ["package-lock.json", ["npm ci"]],
];

interface Lines {
  readonly install: readonly string[];
  /** `--build "npm run build"`, where the project has such a script. */
  readonly build: string;
  readonly action: string | undefined;
}

const FILES: Readonly<
  Record<
    Service,
    { readonly path: string; readonly text: (lines: Lines) => string; readonly next: string }
  >
> = {
  github: {
    path: ".github/workflows/hearsay.yml",
    text: githubText,
    next: 'Commit it. To let it decide, require the check "hearsay" in the branch\'s rules.',
  },
  gitlab: {
    path: ".gitlab/hearsay.yml",
    text: gitlabText,
    next: `Add to .gitlab-ci.yml:
include:
  - local: .gitlab/hearsay.yml`,
  },
};

/** @returns what to do next. @throws InputError where the file exists */
export function writeCi(service: Service, action: string | undefined): string {
  const { path, text, next } = FILES[service];
  if (action !== undefined && service !== "github") {
    throw new InputError("--action can only be used with github");
  }
  if (action !== undefined && !/^[\w.-]+\/[\w./-]+@[\w./-]+$/.test(action)) {
    throw new InputError(`--action must be OWNER/REPO@REF, got ${shown(action)}`);
  }
  if (!existsSync("package.json")) {
    throw new InputError("new ci needs a project: this folder has no package.json");
  }
  if (existsSync(path)) throw new InputError(`${path} exists: it was not changed`);
  const { scripts = {} } = JSON.parse(readFileSync("package.json", "utf8")) as {
    scripts?: Record<string, string>;
  };
  const install = INSTALLS.find(([lockfile]) => existsSync(lockfile))?.[1] ?? ["npm install"];
  const build = scripts["build"] === undefined ? "" : ' --build "npm run build"';
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text({ install, build, action }));
  return `wrote ${path}\n${next}\n`;
}

/** Keeps the results, and puts the verdict under the pull request. */
const COMMENT_JOB = `      - uses: actions/upload-artifact@v6
        if: \${{ !cancelled() }}
        with:
          name: hearsay
          path: hearsay
          if-no-files-found: ignore

  comment:
    # The token of a pull request from a fork only reads: its verdict is in the summary of the job above.
    if: >-
      \${{ !cancelled() && github.event_name == 'pull_request'
      && github.event.pull_request.head.repo.full_name == github.repository }}
    needs: hearsay
    runs-on: ubuntu-latest
    # It may write, so it runs nothing of the pull request.
    permissions:
      pull-requests: write
    env:
      GH_TOKEN: \${{ github.token }}
      COMMENTS: repos/\${{ github.repository }}/issues
      NUMBER: \${{ github.event.pull_request.number }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: hearsay
      - name: Keep one comment
        run: |
          mine='.[] | select(.user.login == "github-actions[bot]" and (.body | startswith("<!-- hearsay"))) | .id'
          id=$(gh api --paginate "$COMMENTS/$NUMBER/comments" --jq "$mine" | head -n 1)
          if [ -n "$id" ]; then
            gh api --silent --method PATCH "$COMMENTS/comments/$id" --field body=@comment.md
          else
            gh api --silent "$COMMENTS/$NUMBER/comments" --field body=@comment.md
          fi
`;

function githubText({ install, build, action }: Lines): string {
  const gate = `      - run: ${install.join(" && ")}
      - name: Measure
        env:
          # What the change would be merged into: the first parent of GitHub's merge, or the end of the queue.
          BASE: \${{ github.event.merge_group.base_sha || 'HEAD^1' }}
        run: >-
          npx --no-install hearsay gate --base "$BASE" --budget 10m${build}
          --out hearsay --markdown hearsay/comment.md`;
  const used = `      - uses: ${action}
        with:
          base: \${{ github.event.merge_group.base_sha || 'HEAD^1' }}
          budget: 10m
          comment: "false"`;
  return `# Written by \`hearsay new ci github\`. Measures each pull request against what it would be merged into.
name: hearsay
on:
  pull_request:
  # A merge queue waits for required checks of its own.
  merge_group:

permissions:
  contents: read

# A newer push makes an older measurement of the same change pointless.
concurrency:
  group: hearsay-\${{ github.ref }}
  cancel-in-progress: true

jobs:
  hearsay:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          # Both commits are built from this clone.
          fetch-depth: 0
          # Code of the pull request runs here: it finds no token.
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
${action === undefined ? gate : used}
${action === undefined ? COMMENT_JOB : ""}`;
}

function gitlabText({ install, build }: Lines): string {
  return `# Written by \`hearsay new ci gitlab\`. Measures each merge request against what it would be merged into.
hearsay:
  image: node:24
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  interruptible: true
  timeout: 30 minutes
  variables:
    # Both commits are built from this clone.
    GIT_DEPTH: "0"
  script:
${install.map((line) => `    - ${line}`).join("\n")}
    - |
      # With merged results HEAD holds newer commits of the target too: they are no part of the change.
      base="\${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
      code=0
      npx --no-install hearsay gate --base "$base" --budget 10m${build} \\
        --out hearsay --markdown hearsay/comment.md --junit hearsay/junit.xml || code=$?
      # A project access token with the scope api, as a masked variable that is not protected: merge requests
      # of other branches do not get protected ones.
      if [ -z "\${HEARSAY_GITLAB_TOKEN:-}" ]; then
        echo "No note on the merge request: HEARSAY_GITLAB_TOKEN is not set, or is protected."
      elif [ -f hearsay/comment.md ]; then
        node node_modules/hearsay/tools/ci/comment.mjs hearsay/comment.md
      fi
      exit "$code"
  artifacts:
    when: always
    expire_in: 30 days
    paths: [hearsay/]
    reports:
      junit: hearsay/junit.xml
`;
}
