/** Generates the GitLab CI jobs for `hearsay new ci`. They join a project's existing pipelines, and never start one. */
import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import type { CiFile, Project } from "./project.js";
import {
  commentScript,
  gateCommand,
  HISTORY_MINUTES,
  historyRef,
  historyScript,
  huntMinutes,
  huntScript,
  indented,
  pushScript,
  word,
} from "./script.js";
import { NODE_MAJOR } from "./node-version.js";

/** Runs a job for each change: a merge request, or a push to an unprotected branch other than the default one. */
const CHANGE_RULES = `  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # For a project that has only branch pipelines.
    - if: >-
        $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
        && $CI_COMMIT_REF_PROTECTED != "true"`;

/** The environment scope of each token. GitLab passes such a variable only to jobs that name the environment. */
const ENVIRONMENTS = {
  HEARSAY_GITLAB_TOKEN: "hearsay-comment",
  HEARSAY_HISTORY_TOKEN: "hearsay-history",
} as const;

/**
 * Stops a job that runs untrusted code if it can see a token. Unsetting the variable would not help, because child
 * processes can read their parent's original environment.
 */
const REFUSE_TOKENS = Object.entries(ENVIRONMENTS)
  .map(
    ([token, environment]) => `if [ -n "\${${token}:-}" ]; then
  echo "This job runs the project's code, which could read the token. Limit ${token} to the environment ${environment}."
  exit 2
fi`,
  )
  .join("\n");

/** The settings of a job that has a token. It must not inherit a checkout, a cache or scripts. */
function withToken(token: keyof typeof ENVIRONMENTS): string {
  return `  environment: { name: ${ENVIRONMENTS[token]}, action: prepare }
  cache: []
  before_script: []
  after_script: []
  variables:
    GIT_STRATEGY: empty`;
}

/** The history job's exit code for a slower push. `allow_failure` covers the whole job, and a failed install gives 1. */
const SLOWER_CODE = 113;

const INSTALL_LFS = "git lfs version || { apt-get update -qq && apt-get install -y -qq git-lfs; }";
/** The runner fetches only the head's files, and in another container. */
const FETCH_LFS = `${INSTALL_LFS}
git lfs fetch origin HEAD "$base"
`;

export function gitlabFile(project: Project): CiFile {
  return includedFile(
    project,
    `.gitlab/${project.name}.yml`,
    `${gateJob(project)}\n${commentJob(project)}`,
  );
}

export function gitlabHuntFile(project: Project): CiFile {
  const { name, folder, top } = project;
  const text = `# Written by \`hearsay new ci gitlab --hunt\`. Hunts for bugs: briefly in each change, and longer in a scheduled pipeline.
${name}-hunt:
  # GitLab creates no pipeline for this stage alone, so the job never takes the place of your tests.
  stage: .post
  needs: []
  image: node:${project.node}
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" || $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH
  interruptible: true
  timeout: ${huntMinutes(project)} minutes
  variables:
    GIT_DEPTH: "1"${submodules(top)}
  before_script:
${beforeScript(project)}
  script:
    - |
      ${indented(6, huntScript(project, "$CI_PIPELINE_SOURCE"))}
  artifacts:
    when: always
    expire_in: 30 days
    paths: [${JSON.stringify(posix.join(folder, "hearsay-hunt/"))}]
`;
  return includedFile(project, `.gitlab/${name}-hunt.yml`, text);
}

export function gitlabHistoryFile(project: Project, failsOnSlowdown = false): CiFile {
  const { name, folder, top } = project;
  const warning = `
  # A slowdown marks the job with a warning, and does not fail the pipeline.
  allow_failure:
    exit_codes: ${SLOWER_CODE}`;
  const records = posix.join(folder, "hearsay-records");
  const push = pushScript(project, {
    folder: `"$CI_PROJECT_DIR"/${word(records)}`,
    url: '"$CI_PROJECT_URL.git"',
    token: '"$HEARSAY_HISTORY_TOKEN"',
    commit: "$CI_COMMIT_SHA",
  });
  const rules = `  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH`;
  const advice = `Set HEARSAY_HISTORY_TOKEN to an access token with the scope write_repository, and limit it to the environment ${ENVIRONMENTS.HEARSAY_HISTORY_TOKEN}.`;
  const text = `# Written by \`hearsay new ci gitlab --history\`. Measures each push against a reference commit, and adds
# the record to a branch. Runs may overlap.
${name}-history:
  # GitLab creates no pipeline for this stage alone, so the job never takes the place of your tests.
  stage: .post
  needs: []
  image: node:${project.node}
${rules}
  timeout: ${HISTORY_MINUTES} minutes${failsOnSlowdown ? "" : warning}
  variables:
    GIT_DEPTH: "0"${submodules(top)}
    # A job that reaches its own timeout uploads no artifacts.
    RUNNER_SCRIPT_TIMEOUT: ${HISTORY_MINUTES - 5}m
  before_script:
${beforeScript(project)}
  script:
    - |
      ${indented(6, measureScript(project))}
  artifacts:
    when: always
    expire_in: 30 days
    paths: [${JSON.stringify(posix.join(folder, "hearsay-trend/trend.html"))}, ${JSON.stringify(`${records}/`)}]

# This job has a token with write access, so it checks out and installs nothing.
${name}-history-push:
  stage: .post
  needs: [${name}-history]
  when: always
  image: node:${NODE_MAJOR}
${rules}
${withToken("HEARSAY_HISTORY_TOKEN")}
    GIT_AUTHOR_NAME: hearsay
    GIT_AUTHOR_EMAIL: hearsay@noreply.invalid
    GIT_COMMITTER_NAME: hearsay
    GIT_COMMITTER_EMAIL: hearsay@noreply.invalid
  script:
    - |
      if [ -z "\${HEARSAY_HISTORY_TOKEN:-}" ]; then
        echo "${advice}"
        exit 2
      fi
      ${indented(6, push)}
`;
  const file = includedFile(project, `.gitlab/${name}-history.yml`, text);
  return { ...file, next: `${file.next}\nThe records go to the branch ${name}-history. ${advice}` };
}

function measureScript(project: Project): string {
  const flags = '--push="$CI_COMMIT_BEFORE_SHA" --out=hearsay-trend --fail-on-slowdown';
  const git = "git -c core.hooksPath=/dev/null";
  const lfs = project.usesLfs ? `${INSTALL_LFS}\ngit lfs fetch origin HEAD\n` : "";
  return `${lfs}# The first run finds no branch.
${git} fetch origin +${historyRef(project, "heads")}:${historyRef(project, "remotes/origin")} || true
${historyScript(project, flags, "hearsay-records")} || {
  code=$?
  # Only a run that has written its page can have found a slowdown.
  if [ "$code" = 1 ] && [ -f hearsay-trend/trend.html ]; then code=${SLOWER_CODE}; fi
  exit "$code"
}`;
}

/** Pairs a file's text with the advice to print: how to include the file in .gitlab-ci.yml. */
function includedFile(project: Project, path: string, text: string): CiFile {
  const include = `Add to .gitlab-ci.yml:\ninclude:\n  - local: ${path}`;
  const addJobAdvice = `
The job never starts a pipeline by itself, so it runs only alongside another job. Add one, such as:
test:
  image: node:${project.node}
  script: [${[...project.install, "npm test"].join(", ")}]`;
  const hasJobs = existsSync(join(project.top, ".gitlab-ci.yml"));
  return { path, text, next: hasJobs ? include : include + addJobAdvice };
}

function submodules(top: string): string {
  return existsSync(join(top, ".gitmodules")) ? "\n    GIT_SUBMODULE_STRATEGY: recursive" : "";
}

/** The YAML items of `before_script`. They run REFUSE_TOKENS, install dependencies, and enter the package's folder. */
function beforeScript({ folder, installFolder, install }: Project): string {
  const cd = (to: string): string[] => (to === "" ? [] : [`cd ${word(`./${to}`)}`]);
  const commands = [
    ...cd(installFolder),
    ...install,
    ...cd(posix.relative(`/${installFolder}`, `/${folder}`)),
  ];
  // Quote a command if it has characters that YAML might interpret.
  const items = commands.map((line) => (/^[\w ./-]+$/.test(line) ? line : JSON.stringify(line)));
  return [indented(6, `|\n${REFUSE_TOKENS}`), ...items].map((item) => `    - ${item}`).join("\n");
}

function gateJob(project: Project): string {
  const { name, folder } = project;
  const resultPath = (file: string): string => JSON.stringify(posix.join(folder, "hearsay", file));
  return `# Written by \`hearsay new ci gitlab\`. Benchmarks each change against its target branch.
${name}:
  # Every project has this stage, and GitLab creates no pipeline for it alone. In another stage the job could become
  # the only job of a merge request pipeline, and "Pipelines must succeed" would then ignore your tests.
  stage: .post
  # It does not wait for other jobs.
  needs: []
  image: node:${project.node}
${CHANGE_RULES}
  interruptible: true
  timeout: 30 minutes
  variables:
    # Both commits are built from this clone.
    GIT_DEPTH: "0"${submodules(project.top)}
    HEARSAY_BUDGET: 10m
  before_script:
${beforeScript(project)}
  script:
    - |
      ${indented(6, gateScript(project))}
  artifacts:
    when: always
    expire_in: 30 days
    paths: [${resultPath("/")}]
    reports:
      junit: ${resultPath("junit.xml")}
      # Shown in merge requests by GitLab Premium.
      metrics: ${resultPath("metrics.txt")}
`;
}

function gateScript(project: Project): string {
  const gate = gateCommand(project, [
    '--base="$base" --budget="$HEARSAY_BUDGET" --out=hearsay',
    "--markdown=hearsay/comment.md --junit=hearsay/junit.xml",
    "--openmetrics=hearsay/metrics.txt --csv=hearsay/rows.csv",
  ]);
  return `if [ -n "\${CI_MERGE_REQUEST_IID:-}" ]; then
  # In a merged results pipeline, HEAD includes newer target branch commits that are not part of the change.
  base="\${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
else
  git fetch --quiet origin "$CI_DEFAULT_BRANCH"
  base=$(git merge-base FETCH_HEAD HEAD || git rev-parse FETCH_HEAD)
fi
if ! git rev-parse --verify --quiet --end-of-options "$base^{commit}" > /dev/null; then
  echo "The base $base is not in this clone: set GIT_DEPTH to 0."
  exit 2
fi
${project.usesLfs ? FETCH_LFS : ""}${gate}`;
}

function commentJob(project: Project): string {
  const { name, folder } = project;
  const comment = `"$CI_PROJECT_DIR"/${word(posix.join(folder, "hearsay", "comment.md"))}`;
  return `# This job has a token with write access, so it checks out and installs nothing.
${name}-comment:
  stage: .post
  needs: [${name}]
  when: always
  image: node:${NODE_MAJOR}
${CHANGE_RULES}
  interruptible: true
  allow_failure: true
${withToken("HEARSAY_GITLAB_TOKEN")}
  script:
    - |
      if [ -z "\${HEARSAY_GITLAB_TOKEN:-}" ]; then
        echo "No note on the merge request: HEARSAY_GITLAB_TOKEN is not set, or is protected."
        exit 0
      fi
      cd "$(mktemp -d)"
      file=${comment}
      if [ -f "$file" ] && [ ! -L "$file" ]; then cp "$file" .; fi
      ${indented(6, commentScript(project))}
      node --input-type=module <<'END'
      ${indented(6, POST_NOTE)}
      END
`;
}

/**
 * A Node.js program that creates or updates the comment on the merge request. GitLab calls a comment a "note".
 * `commentScript` has written the text to post.md. Its first line is a marker, by which a later run finds the comment.
 * Anybody can write the marker, so the author must match too.
 */
const POST_NOTE = String.raw`import { readFileSync } from "node:fs";
const { env } = process;
// A branch pipeline lists its merge requests as "group/project!7,group/project!9".
const [openProject, openNumber] = (env.CI_OPEN_MERGE_REQUESTS ?? "").split(",")[0].split("!");
const number = env.CI_MERGE_REQUEST_IID || (openProject === env.CI_PROJECT_PATH && openNumber);
if (!number) process.exit(0);
async function api(path, method = "GET", body) {
  const headers = { "private-token": env.HEARSAY_GITLAB_TOKEN, "content-type": "application/json" };
  const reply = await fetch(env.CI_API_V4_URL + path, { method, headers, body: body && JSON.stringify({ body }) });
  if (!reply.ok) throw new Error(method + " " + path + " answered " + reply.status);
  return reply.json();
}
// GitLab would run a line such as /merge as a quick action.
const text = readFileSync("post.md", "utf8").replace(/^\//gm, "\\/");
const marker = text.split("\n")[0];
const project = env.CI_MERGE_REQUEST_PROJECT_ID || env.CI_PROJECT_ID;
const request = "/projects/" + project + "/merge_requests/" + number;
// A merge request with a newer commit is left alone. In a merged results pipeline, CI_COMMIT_SHA is the merge.
if ((await api(request)).sha !== (env.CI_MERGE_REQUEST_SOURCE_BRANCH_SHA || env.CI_COMMIT_SHA)) process.exit(0);
const notes = request + "/notes";
const user = await api("/user");
let own;
for (let page = 1; !own; page++) {
  const found = await api(notes + "?per_page=100&page=" + page);
  own = found.find(({ author, body }) => author.id === user.id && body.startsWith(marker));
  if (found.length < 100) break;
}
const body = text + "\n[Run and record](" + env.CI_PIPELINE_URL + ")\n";
await (own ? api(notes + "/" + own.id, "PUT", body) : api(notes, "POST", body));`;
