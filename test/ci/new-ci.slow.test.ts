/** The files of `hearsay new ci`, run step by step in fresh clones. hearsay, package managers and `gh` are stubs. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { load } from "js-yaml";
import { writeCi, type CiFlags } from "../../src/cli/new/ci.js";
import { COMMENT_MARKER } from "../../src/report/documents/timing/comment.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import {
  gitlabFaults,
  readYaml,
  workflowFaults,
  type Action,
  type GitlabJob,
  type Workflow,
} from "./documents.js";
import { runGitlab, runGitlabPipeline } from "./gitlab.js";
import { runWorkflow, type Event, type World } from "./runner.js";
import { startService, TOKEN } from "./services.js";
import { installStub, makeWorld, writeProgram, type WorldSettings } from "./worlds.js";
import { sample } from "../sample.js";

type Files = Readonly<Record<string, string | object>>;

const USES = { devDependencies: { hearsay: "0.1.0" } };
const NPM: Files = { "package.json": USES, "package-lock.json": "{}" };
const WORKSPACE: Files = {
  "package.json": { ...USES, packageManager: "pnpm@10.0.0" },
  "package-lock.json": "{}",
  "pnpm-lock.yaml": "",
  "packages/my lib/package.json": { scripts: { build: "tsc" } },
  "packages/my lib/app/[id]/it's.js": "",
};
const PACKAGE = "packages/my lib";
const SUITES = ["app/[id]/it's.js", "app/*/*.js"];

function write(folder: string, files: Files): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(
      join(folder, name),
      typeof content === "string" ? content : JSON.stringify(content),
    );
  }
}

function generate(service: "github" | "gitlab", files: Files, flags: CiFlags = {}, folder = "") {
  const top = emptyFolder();
  execFileSync("git", ["init", "--quiet", "--initial-branch=trunk", top]);
  write(top, files);
  const text = writeCi(service, flags, join(top, folder));
  const read = (path: string): string => readFileSync(join(top, path), "utf8");
  const workflow = (name: string) => load(read(`.github/workflows/${name}.yml`)) as Workflow;
  return { top, text, read, workflow };
}

/** A world whose clones contain `files`. Packages exist only after a package manager has run. */
async function worldOf(files: Files, settings: WorldSettings) {
  const service = await startService();
  const made = makeWorld(settings);
  const { folder } = made.world;
  const log = join(folder, "calls");
  writeFileSync(log, "");
  installStub(join(folder, "packages"));
  const note = `echo "$(basename "$0") $* in /$(git rev-parse --show-prefix)" >> "${log}"`;
  for (const name of ["npm", "pnpm"]) {
    const exec = `if [ "$1" = exec ]; then exec npx "$@"; fi`;
    const install = `${note}; [ "$2" = --global ] || cp -R "${folder}/packages/node_modules" .`;
    writeProgram(join(folder, "bin"), name, `${exec}; ${install}`);
  }
  // A runner may refuse it.
  writeProgram(join(folder, "bin"), "sudo", `${note}; exit 1`);
  // Node 26 has no corepack.
  writeProgram(join(folder, "bin"), "corepack", "exit 127");
  // gh asks the host in GH_HOST (cli/go-gh, pkg/auth/auth.go).
  const gh = `echo "gh $*" >> "${log}"
    [ "$GH_HOST" = "\${GITHUB_SERVER_URL#*://}" ] || exit 4
    case "$*" in
      *@post.md) cat post.md >> "${log}" ;;
      */pulls/*) echo "\${NEWER:-$HEAD_SHA}" ;;
      */pulls*) echo 7 ;;
      *--paginate*) echo "$OLD"; exit "\${LIST_CODE:-0}" ;;
    esac`;
  writeProgram(join(folder, "bin"), "gh", gh);
  // The jobs that push find the origin under their service's address.
  mkdirSync(join(folder, "o"));
  for (const name of ["r", "r.git"]) symlinkSync(made.world.origin, join(folder, "o", name));
  const env = { ...made.world.env, GITHUB_SERVER_URL: `file://${folder}` };
  const world: World = { ...made.world, env, prepare: (workspace) => write(workspace, files) };
  const args = (): string[] => readFileSync(made.argsFile, "utf8").split("\0");
  return { ...made, world, service, args, calls: () => readFileSync(log, "utf8") };
}

async function results(world: World, workflow: Workflow): Promise<Record<string, string>> {
  expect(workflowFaults(workflow, readYaml("action.yml") as Action)).toEqual([]);
  const runs = await runWorkflow(world, workflow);
  return Object.fromEntries(runs.map(({ name, result }) => [name, result]));
}

describe("GitHub", () => {
  it.each(sample([{}, { action: "owner/hearsay@v1" }], 1))(
    "installs, builds and comments in a pnpm workspace: %j",
    async (flags) => {
      const name = "hearsay-packages-my-lib";
      const { text, workflow } = generate(
        "github",
        WORKSPACE,
        { ...flags, suite: SUITES },
        PACKAGE,
      );
      expect(text).not.toContain("warning");
      const { world, args, calls } = await worldOf(WORKSPACE, { stubCode: 1 });
      expect(await results(world, workflow(name))).toEqual({
        [name]: "failure",
        comment: "success",
      });
      expect(args()).toEqual(
        expect.arrayContaining([
          "--build=pnpm run build",
          ...SUITES.map((each) => `--suite=${each}`),
        ]),
      );
      expect(calls()).toMatch(
        /^npm install .* corepack in \/\npnpm install --frozen-lockfile in \/\ngh /,
      );
      expect(calls()).toContain(`<!-- ${name}: paired measuring -->\n\n**${PACKAGE}**\n\nstub 1\n`);
    },
  );

  it.each(sample([{}, { action: "owner/hearsay@v1" }], 1))(
    "passes --run and --no-isolate on as text: %j",
    async (flags) => {
      const run = ["replica-sync --nodes 1e5", `./a --set name="it's: #$(touch pwned)" \\ \`x\``];
      const { workflow } = generate("github", NPM, {
        ...flags,
        run,
        isolate: false,
        history: true,
      });
      for (const name of ["hearsay", "hearsay-history"]) {
        const event = name === "hearsay" ? "pull_request" : "push";
        const { world, args, calls } = await worldOf(NPM, { stubCode: 0, event });
        await results({ ...world, isHosted: true }, workflow(name));
        const passed = args().filter((arg) => /^--(run|no-isolate)/.test(arg));
        expect(passed).toEqual([...run.map((text) => `--run=${text}`), "--no-isolate"]);
        expect(calls()).not.toContain("sudo");
      }
    },
  );

  it.each([true, false])(
    "enables namespaces only if GitHub hosts the runner: %s",
    async (isHosted) => {
      const { workflow } = generate("github", NPM);
      const { world, calls } = await worldOf(NPM, { stubCode: 0 });
      expect(await results({ ...world, isHosted }, workflow("hearsay"))).toMatchObject({
        hearsay: "success",
      });
      expect(calls().includes("sudo sysctl -w kernel.apparmor")).toBe(isHosted);
    },
  );

  it("fetches the Git LFS files of both commits before the project's code runs", async () => {
    const files = { ...NPM, "data/.gitattributes": "*.txt filter=lfs" };
    const workflow = generate("github", files).workflow("hearsay");
    expect(workflow.jobs["hearsay"]!.steps[0]!.with).toMatchObject({ lfs: true });
    expect(generate("github", NPM).read(".github/workflows/hearsay.yml")).not.toContain("lfs");
    const { world, calls } = await worldOf(files, { stubCode: 0 });
    const note = `echo "lfs $* with $(git config --get-regexp extraheader)" >> "${world.folder}/calls"`;
    writeProgram(join(world.folder, "bin"), "git-lfs", note);
    expect(await results(world, workflow)).toMatchObject({ hearsay: "success" });
    expect(calls()).toMatch(/^lfs fetch origin \w{40} with http.*Authorization: basic \S+\nnpm ci/);
    expect(generate("gitlab", files).read(".gitlab/hearsay.yml")).toContain(
      'lfs fetch origin HEAD "$base"',
    );
  });

  it("replaces an old verdict when nothing was measured", async () => {
    const { world, calls } = await worldOf(NPM, { stubCode: 2 });
    const withComment = { ...world, env: { ...world.env, OLD: "41" } };
    const jobs = await results(withComment, generate("github", NPM).workflow("hearsay"));
    expect(jobs).toEqual({ hearsay: "failure", comment: "success" });
    expect(calls()).toContain(
      `PATCH repos/o/r/issues/comments/41 --field body=@post.md\n${COMMENT_MARKER}\n\n### ✗ Nothing was measured`,
    );
  });

  it.each([
    ["the pull request has a newer commit", { NEWER: "abc" }, "success"],
    ["the comments cannot be listed", { LIST_CODE: "1" }, "failure"],
  ])("writes no comment if %s", async (_, env, comment) => {
    const { world, calls } = await worldOf(NPM, { stubCode: 0 });
    const workflow = generate("github", NPM).workflow("hearsay");
    const jobs = await results({ ...world, env: { ...world.env, ...env } }, workflow);
    expect(jobs).toEqual({ hearsay: "success", comment });
    expect(calls()).not.toContain("post.md");
  });

  it("comments on the pull request of a fork from a workflow without its code", async () => {
    const { top, workflow } = generate("github", NPM);
    expect(writeCi("github", { forks: true }, top)).toMatch(
      /hearsay.yml already exists and was not changed\n\nwrote .*forks/,
    );
    expect(JSON.stringify(workflow("hearsay-forks"))).not.toContain("actions/checkout");
    const { world, calls } = await worldOf(NPM, { stubCode: 0 });
    const repo = { full_name: "fork/r", owner: { login: "fork" } };
    const pull = { ...world.event, payload: { pull_request: { number: 7, head: { repo } } } };
    expect(await results({ ...world, event: pull }, workflow("hearsay"))).toEqual({
      hearsay: "success",
      comment: "skipped",
    });
    const run = {
      event: "pull_request",
      // As after a timeout.
      conclusion: "cancelled",
      head_repository: repo,
      head_branch: "$(x)",
    };
    const event: Event = { name: "workflow_run", ref: "", payload: { workflow_run: run } };
    expect(await results({ ...world, event }, workflow("hearsay-forks"))).toEqual({
      comment: "success",
    });
    expect(calls()).toContain("--raw-field head=fork:$(x) ");
    expect(calls()).toContain(
      `issues/7/comments --field body=@post.md\n${COMMENT_MARKER}\n\nstub 0\n`,
    );
  });

  it("keeps a record of each of three pushes that are measured at once", async () => {
    const history = generate("github", NPM, { history: true }).workflow("hearsay-history");
    expect(history.on).toEqual({ push: { branches: ["trunk"] } });
    expect(JSON.stringify(history)).not.toContain("concurrency");
    expect(history.jobs["history"]!.steps[0]!.with).toMatchObject({ "persist-credentials": false });
    const { world, argsFile } = await worldOf(NPM, { stubCode: 0, event: "push" });
    // Each run has its own artifacts.
    const push = () => results({ ...world, folder: emptyFolder() }, history);
    const jobs = await Promise.all([1, 2, 3].map(push));
    expect(jobs).toEqual(Array(3).fill({ history: "success", push: "success" }));
    const files = execFileSync("git", ["ls-tree", "-r", "--name-only", "hearsay-history"], {
      cwd: world.origin,
    });
    expect(String(files)).toMatch(/^(records\/\S+\.jsonl\n){3}$/);
    // The next run reads these, and passes on only its own.
    await results(world, history);
    expect(readFileSync(`${argsFile}.records`, "utf8")).toMatch(/^(\S+\n){4}$/);
    expect(readdirSync(join(world.folder, "artifacts", "hearsay-records"))).toHaveLength(1);
  });

  it.each([
    ["fails", { STUB_CODE: "4" }],
    ["is stopped", { STUB_STOPS: "1" }],
  ])("keeps the records of a job that %s", async (_, env) => {
    const history = generate("github", NPM, { history: true }).workflow("hearsay-history");
    const { world } = await worldOf(NPM, { stubCode: 0, event: "push" });
    const [run] = await runWorkflow({ ...world, env: { ...world.env, ...env } }, history);
    expect(run!.result).toBe("failure");
    if ("STUB_CODE" in env)
      expect(run!.log).toMatch(/::stop-commands::(\S+)\n.*::error::name of a bench\n.*::\1::\n/s);
    const files = execFileSync("git", ["ls-tree", "-r", "--name-only", "hearsay-history"], {
      cwd: world.origin,
    });
    expect(String(files)).toMatch(/^records\/\S+\n$/);
  });
});

describe("GitLab", () => {
  it.each([
    [{}, { exit_codes: 113 }],
    [{ failOnSlowdown: true } as const, undefined],
  ])("has a history job that warns of a slowdown, or fails: %j", (flags, allowed) => {
    const { read } = generate("gitlab", NPM, { history: true, ...flags });
    const file = load(read(".gitlab/hearsay-history.yml")) as Record<string, Files>;
    expect(gitlabFaults(file)).toEqual([]);
    expect(file["hearsay-history"]!["allow_failure"]).toEqual(allowed);
  });

  it("pushes only to its own branch, without hooks, and tells a slowdown from a broken job", async () => {
    const { read } = generate("gitlab", NPM, { history: true });
    const jobs = Object.values(
      load(read(".gitlab/hearsay-history.yml")) as Record<string, GitlabJob>,
    );
    const { world, argsFile } = await worldOf(NPM, { stubCode: 1, event: "push" });
    const prepare = (workspace: string): void => {
      write(workspace, NPM);
      for (const hook of ["post-checkout", "reference-transaction"])
        writeProgram(join(workspace, ".git", "hooks"), hook, "exit 1");
    };
    const git = (...args: string[]) => String(execFileSync("git", args, { cwd: world.origin }));
    const topic = git("rev-parse", "topic");
    const variables = {
      BRANCH: "topic",
      CI_PROJECT_URL: `file://${world.folder}/o/r`,
      HEARSAY_HISTORY_TOKEN: TOKEN,
    };
    const codeWith = async (more: object) =>
      (await runGitlabPipeline({ ...world, prepare }, jobs, { ...variables, ...more })).code;
    expect([await codeWith({ STUB_PAGE: "1" }), await codeWith({})]).toEqual([113, 1]);
    expect(git("rev-parse", "topic")).toBe(topic);
    expect(git("ls-tree", "-r", "--name-only", "hearsay-history")).toMatch(/^(records\/\S+\n){2}$/);
    expect(readFileSync(`${argsFile}.records`, "utf8")).toMatch(/^(\S+\n){2}$/);
    const exposed = await runGitlab(world, jobs[0]!, variables);
    expect([exposed.code, exposed.log]).toEqual([2, expect.stringContaining("Limit HEARSAY_HIST")]);
  });

  it("writes no note if the merge request has a newer commit", async () => {
    const jobs = load(generate("gitlab", NPM).read(".gitlab/hearsay.yml")) as Record<
      string,
      GitlabJob
    >;
    const { world, commits, service } = await worldOf(NPM, { stubCode: 0 });
    service.head = "newer";
    const notesOf = async (commit: string) => {
      await runGitlabPipeline(world, Object.values(jobs), {
        CI_API_V4_URL: service.url,
        CI_PROJECT_ID: "42",
        CI_MERGE_REQUEST_IID: "1",
        CI_MERGE_REQUEST_DIFF_BASE_SHA: commits.base,
        CI_COMMIT_SHA: commit,
        HEARSAY_GITLAB_TOKEN: TOKEN,
      });
      return service.comments.length;
    };
    expect([await notesOf("older"), await notesOf("newer")]).toEqual([0, 1]);
  });

  it("gets the job of the docs, which cannot be the only job of a pipeline", async () => {
    const { read, text } = generate("gitlab", NPM);
    await expect(read(".gitlab/hearsay.yml")).toMatchFileSnapshot("../../docs/ci/gitlab-ci.yml");
    expect(load(read(".gitlab/hearsay.yml"))).toEqual({
      hearsay: expect.objectContaining({ stage: ".post", needs: [] }) as unknown,
      "hearsay-comment": expect.objectContaining({
        stage: ".post",
        variables: { GIT_STRATEGY: "empty" },
        before_script: [],
      }) as unknown,
    });
    expect(text).toContain("never starts a pipeline by itself");
  });

  it("measures a package in a branch pipeline against the default branch", async () => {
    const name = "hearsay-packages-my-lib";
    const { read } = generate("gitlab", WORKSPACE, { suite: SUITES }, PACKAGE);
    const file = load(read(`.gitlab/${name}.yml`)) as Record<string, GitlabJob>;
    expect(gitlabFaults(file)).toEqual([]);
    const { world, commits, service, args } = await worldOf(WORKSPACE, { stubCode: 1 });
    const run = await runGitlabPipeline(world, Object.values(file), {
      CI_API_V4_URL: service.url,
      CI_PROJECT_ID: "42",
      CI_PROJECT_PATH: "o/r",
      CI_DEFAULT_BRANCH: "main",
      CI_OPEN_MERGE_REQUESTS: "o/r!1,o/r!9",
      HEARSAY_GITLAB_TOKEN: TOKEN,
    });
    expect(run.code, run.log).toBe(1);
    expect(args()).toEqual(
      expect.arrayContaining([`--base=${commits.base}`, `--suite=${SUITES[0]!}`]),
    );
    expect(run.reports).toEqual([`${PACKAGE}/hearsay/junit.xml`, `${PACKAGE}/hearsay/metrics.txt`]);
    expect(service.comments.map(({ body }) => body.split("\n")[0])).toEqual([
      `<!-- ${name}: paired measuring -->`,
    ]);
  });
});

describe("a hunt", () => {
  const name = "hearsay-packages-my-lib-hunt";
  const files = { ...WORKSPACE, [`${PACKAGE}/a.wasm`]: "", [`${PACKAGE}/it's $b.node.ts`]: "" };
  const flags = { hunt: ["a.wasm", "./it's $b.node.ts"] };
  const last = ["hunt", "./it's $b.node.ts"];

  it("on GitHub goes on after a failure, with one seed for a pull request", async () => {
    const { text, workflow } = generate("github", files, flags, PACKAGE);
    expect(text.match(/wrote/g)).toHaveLength(1);
    expect(text).not.toContain("esbuild");
    const { world, args, calls } = await worldOf(files, { stubCode: 4 });
    expect(await results(world, workflow(name))).toEqual({ [name]: "failure" });
    expect(args().slice(0, 4)).toEqual([...last, "--seed=1", "--cases=300"]);
    expect(calls()).toContain(`pnpm run build in /${PACKAGE}/`);
  });

  it.each([0, 3])("on GitLab has a new seed on a schedule, and exit code %i", async (stubCode) => {
    const { read } = generate("gitlab", files, flags, PACKAGE);
    const file = load(read(`.gitlab/${name}.yml`)) as Record<string, GitlabJob>;
    expect(gitlabFaults(file)).toEqual([]);
    const { world, args } = await worldOf(files, { stubCode });
    const run = await runGitlab(world, file[name]!, { CI_PIPELINE_SOURCE: "schedule" });
    expect(run.code, run.log).toBe(stubCode);
    expect(args()).toEqual([...last, "--budget=15m", "--out=hearsay-hunt", ""]);
  });

  it("is written beside the gate's job if that has a flag, and needs its subject", () => {
    const { text } = generate("github", files, { ...flags, count: true }, PACKAGE);
    expect(text.match(/wrote/g)).toHaveLength(2);
    for (const subject of ["none.node.ts", "..", ""])
      expect(() => generate("github", NPM, { hunt: [subject] })).toThrow("--hunt must be a node");
  });
});

describe("a project", () => {
  const from = (source: string): Files => ({
    "package.json": { devDependencies: { hearsay: source } },
  });

  it.each<[string, Files]>([
    ["outside the repository", from("file:../hearsay/hearsay-0.1.0.tgz")],
    ["outside the repository", from("link:/opt/hearsay")],
    [
      "git add --force vendor/hearsay.tgz",
      { ...from("file:vendor/hearsay.tgz"), ".gitignore": "*.tgz" },
    ],
    ["git add --force package-lock.json", { ...NPM, ".gitignore": "package-lock.json" }],
    ["package.json does not list it", { "package.json": {} }],
    ["allow-git=root", from("github:owner/hearsay")],
    ["allow-git=root", from("git+https://example.com/hearsay#abc")],
    ["allow-remote=root", from("https://example.com/hearsay.tgz")],
  ])("is warned: %s", (warning, files) => {
    expect(generate("github", files).text).toContain(warning);
  });

  it.each([
    ["", "", true],
    ["pnpm@11.0.0", "allowBuilds:\n  esbuild: set this to true or false", true],
    ["pnpm@10.0.0", "", false],
    ["pnpm@12.0.0", "allowBuilds:\n  esbuild: true", false],
    ["", "allowBuilds: { esbuild: false }", false],
    ["", "dangerouslyAllowAllBuilds: true", false],
  ])("with %j and %j is told to allow esbuild: %s", (packageManager, settings, isTold) => {
    const { text } = generate("github", {
      "package.json": { ...USES, packageManager },
      "pnpm-lock.yaml": "",
      ...(settings !== "" && { "pnpm-workspace.yaml": settings }),
    });
    expect(text.includes("--allow-build=esbuild")).toBe(isTold);
  });

  it.each(["file:vendor/hearsay.tgz", "~0.1.0", "github:owner/hearsay"])(
    "is not warned of %s",
    (source) => {
      const files = { ...from(source), ".npmrc": "allow-git = root" };
      expect(generate("github", files).text).not.toContain("warning");
    },
  );

  it.each<[string, Files]>([
    ["run: npm install\n", { "package.json": `\ufeff${JSON.stringify(USES)}` }],
    ["yarn install --immutable", { "package.json": USES, "yarn.lock": "__metadata:\n" }],
    ["bun install --frozen-lockfile", { "package.json": USES, "bun.lock": "" }],
  ])("is installed with %j", (line, files) => {
    expect(generate("github", files).read(".github/workflows/hearsay.yml")).toContain(line);
  });

  const runtime = (version: string) => ({ devEngines: { runtime: { name: "node", version } } });
  it.each<[object, string, string, boolean]>([
    [runtime("^26"), "20", "26", false],
    [runtime(">=20 <27"), "", "26", false],
    [runtime("20 - 26"), "", "26", false],
    [runtime(">=22 <26.5"), "", "26.0", false],
    [runtime(">26"), "", "27", false],
    [runtime("^20 || ^28"), "", "28", false],
    [runtime(">=28"), "", "28", false],
    [runtime("^20 || ^22 || >=24"), "", "26", false],
    [{ engines: { node: ">=18" } }, "v26.3.0\n", "26.3.0", false],
    [{ engines: { node: "27.x" } }, "", "27", false],
    [{}, "lts/*", "26", false],
    [{ engines: { node: "24.x" } }, "lts/krypton", "26", true],
    [
      { devEngines: { runtime: ["^24", "^26"].map((version) => ({ name: "node", version })) } },
      "",
      "26",
      false,
    ],
    [{}, "22.30.0", "26", true],
    [runtime(">=20 <25"), "", "26", true],
    [runtime("^24"), "", "26", true],
  ])("with %j and the .nvmrc %j gets Node %s", (manifest, nvmrc, node, isWarned) => {
    const files = { "package.json": { ...USES, ...manifest }, ...(nvmrc && { ".nvmrc": nvmrc }) };
    const { text, workflow } = generate("github", files);
    expect(workflow("hearsay").jobs["hearsay"]!.steps[1]!.with).toEqual({
      "node-version": node,
      "package-manager-cache": false,
    });
    expect(text.includes("warning")).toBe(isWarned);
    expect(generate("gitlab", files).read(".gitlab/hearsay.yml")).toContain(
      `image: node:${node}\n`,
    );
  });

  it.each([
    [["replica-sync --nodes 1e5"], 0, ""],
    [["replica-sync --nodez 1e5"], 2, "in --run"],
    [["replica-synk"], 2, "in --run"],
    [["replica-sync --nodes 1e3,1e4"], 2, "sweep"],
    [["./a.node.ts --set a=${{1}}"], 2, "must not contain"],
  ])("gets a job for --run %j only if the gate takes it", async (run, code, message) => {
    const cwd = emptyFolder();
    write(cwd, NPM);
    const result = await hearsayHere(["new", "ci", "gitlab", "--run", ...run, "--no-isolate"], cwd);
    expect(result).toMatchObject({ code, stderr: expect.stringContaining(message) as string });
    expect(result.stdout).not.toContain("warning");
    expect(readdirSync(cwd).includes(".gitlab")).toBe(code === 0);
  });

  it("is refused with a broken package.json, or a suite that a workflow would evaluate", () => {
    expect(() => generate("github", { "package.json": "{" })).toThrow(
      "package.json is not valid JSON",
    );
    expect(() => generate("github", NPM, { suite: ["${{ x }}"] })).toThrow(
      "--suite must not contain",
    );
    expect(() => generate("gitlab", NPM, { forks: true })).toThrow(
      "--forks can only be used with new ci github",
    );
  });
});

it.for([
  ["patch-package", "--build='npm run --if-present postinstall && npm run build'"],
  ["husky", "--build='npm run build'"],
])(
  "gives a job, which may lack namespaces, the install script %s only if it patches",
  ([postinstall, flag]) => {
    const files = { ...NPM, "package.json": { ...USES, scripts: { postinstall, build: "tsc" } } };
    expect(generate("github", files).read(".github/workflows/hearsay.yml")).toContain(flag);
  },
);
