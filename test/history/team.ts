/**
 * A team with a local remote, whose pushes run the generated history job. Git, the job's script, the builds and the
 * counts are real. Only the times and the digests of results are simulated, so that a busy machine changes no outcome.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { load } from "js-yaml";
import type { Host } from "../../src/cli/frame/host.js";
import { historyFile } from "../../src/cli/new/ci/github.js";
import { gitlabHistoryFile } from "../../src/cli/new/ci/gitlab.js";
import { readProject } from "../../src/cli/new/ci/project.js";
import { SAMPLER, type Sampler } from "../../src/harness/measures/sampler.js";
import { emptyRow, type Target } from "../../src/harness/measures/timing/row.js";
import { canaryTargets } from "../../src/harness/measures/timing/session.js";
import { withVerdicts } from "../../src/harness/verdicts/verdicts.js";
import type { TimingRow } from "../../src/records/timing/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import type { GitlabJob, Workflow } from "../ci/documents.js";
import { runGitlabPipeline } from "../ci/gitlab.js";
import { runWorkflow, type World } from "../ci/runner.js";
import { writeProgram } from "../ci/worlds.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { randomRecord, randomRow } from "../cli/measured.js";
import { benchOf, Repository, type Files } from "../gate/repository.js";
import { lcg } from "../report/fixture.js";

/** A function of the team's library. */
export interface Code {
  readonly turns: number;
  readonly result?: number;
}

/** A task's name begins with that of the function that it calls. */
export function filesOf(code: Record<string, Code>, tasks = Object.keys(code)): Files {
  const functions = Object.entries(code).map(
    ([name, { turns, result = 1 }]) =>
      `export function ${name}() { let s = 1; for (let i = 0; i < ${turns}; i++) s ^= i; globalThis.sink = s; return ${result}; }`,
  );
  const calls = tasks.map((task) => [task, `() => lib.${task.split(" ")[0]!}()`] as const);
  return { "lib.js": functions.join("\n"), "a.bench.js": benchOf(Object.fromEntries(calls)) };
}

/** What a side's task calls. */
function codeOf({ root, variant }: Target["base"]): { turns: number; result: string } | undefined {
  const pattern = `function ${variant.split(" ")[0]!}\\(.*i < (\\d+).*return (\\d+)`;
  const found = new RegExp(pattern).exec(readFileSync(join(root!, "lib.js"), "utf8"));
  return found ? { turns: Number(found[1]), result: found[2]! } : undefined;
}

/** Hands the command to the test's process, and waits for its output and exit code. */
const NPX = `shift 2
call=$(mktemp -d "$CALLS/call-XXXXXX")
mkfifo "$call/code"
printf '%s\\0' "$PWD" "$GITHUB_STEP_SUMMARY" "$@" > "$call/new" && mv "$call/new" "$call/args"
read -r code < "$call/code"
cat "$call/text"
exit "$code"`;

export interface Job {
  readonly isFine: boolean;
  readonly log: string;
  readonly summary: string;
}

export class Team {
  readonly repository: Repository;
  readonly folder = emptyFolder();
  readonly origin = join(this.folder, "o", "r.git");
  /** The folder of the latest push's jobs. Each run has its own artifacts. */
  latestRun = "";
  /** The share of timings that are 15 % too slow. */
  outliers = 0;
  readonly #random = lcg(1);
  #pushed = "0".repeat(40);
  #pushes = 0;

  constructor(files: Files) {
    this.repository = new Repository(files);
    this.repository.git("init", "--quiet", "--bare", this.origin);
    writeProgram(join(this.folder, "bin"), "npx", NPX);
    writeProgram(join(this.folder, "bin"), "npm", "");
    mkdirSync(join(this.folder, "calls"));
  }

  /** Pushes HEAD. @returns a function that starts its job */
  push(service: "github" | "gitlab" = "github", failsOnSlowdown = false): () => Promise<Job> {
    const { repository, folder, origin } = this;
    const before = this.#pushed;
    const ref = `refs/pushes/${++this.#pushes}`;
    this.#pushed = repository.git("rev-parse", "HEAD");
    repository.git("push", "--quiet", "--force", origin, "HEAD:refs/heads/main", `HEAD:${ref}`);
    this.latestRun = emptyFolder();
    const world: World = {
      folder: this.latestRun,
      origin,
      token: "",
      event: { name: "push", payload: { before }, ref },
      env: {
        PATH: `${folder}/bin:${process.env["PATH"]!}`,
        CALLS: `${folder}/calls`,
        TMPDIR: folder,
        GITHUB_SERVER_URL: `file://${folder}`,
      },
      prepare(workspace) {
        const tinybench = join("node_modules", "tinybench");
        mkdirSync(join(workspace, "node_modules"));
        symlinkSync(join(packageRoot, tinybench), join(workspace, tinybench));
      },
    };
    const project = readProject(repository.folder, {}, ["a.bench.js"]);
    if (service === "github") {
      const workflow = load(historyFile(project, failsOnSlowdown).text) as Workflow;
      return async () => {
        const runs = await runWorkflow(world, workflow);
        return { ...runs[0]!, isFine: runs.every(({ result }) => result === "success") };
      };
    }
    const jobs = load(gitlabHistoryFile(project, failsOnSlowdown).text) as Record<
      string,
      GitlabJob
    >;
    return async () => {
      const variables = {
        CI_COMMIT_BEFORE_SHA: before,
        CI_PROJECT_URL: `file://${folder}/o/r`,
        HEARSAY_HISTORY_TOKEN: "token",
      };
      const { code, log } = await runGitlabPipeline(world, Object.values(jobs), variables);
      return { isFine: code === 0, log, summary: "" };
    };
  }

  /** Runs jobs at once: all have fetched the history before the first one measures. */
  async run(...starts: readonly (() => Promise<Job>)[]): Promise<Job[]> {
    const jobs = starts.map((start) => start());
    const state = { hasEnded: false };
    void Promise.race(jobs).finally(() => (state.hasEnded = true));
    const calls = (): string[] =>
      readdirSync(join(this.folder, "calls"))
        .map((name) => join(this.folder, "calls", name))
        .filter((call) => existsSync(join(call, "args")));
    while (calls().length < jobs.length && !state.hasEnded) await delay(20);
    // The order in which they arrive must not decide who gets which noise.
    const depthOf = (call: string): number => {
      const [cwd] = readFileSync(join(call, "args"), "utf8").split("\0");
      return Number(this.repository.git("-C", cwd!, "rev-list", "--count", "HEAD"));
    };
    for (const call of calls().sort((a, b) => depthOf(b) - depthOf(a))) {
      const [cwd, summary, ...args] = readFileSync(join(call, "args"), "utf8").split("\0");
      rmSync(join(call, "args"));
      const env = { GITHUB_STEP_SUMMARY: summary!, CI: "true" };
      const done = await hearsayHere(args.slice(0, -1), cwd, env, undefined, this.#host());
      await writeFile(join(call, "text"), done.stderr + done.stdout);
      await writeFile(join(call, "code"), `${done.code}\n`);
    }
    return Promise.all(jobs);
  }

  /** Runs a command in the team's own checkout. */
  hearsay(...args: string[]): ReturnType<typeof hearsayHere> {
    const { folder, env } = this.repository;
    return hearsayHere(args, folder, env, undefined, this.#host());
  }

  /** One of three CPUs, and a new Node after every ten pushes. */
  #host(): Partial<Host> {
    const cpu = `CPU ${"AABC"[Math.floor(4 * this.#random())]!}`;
    const node = `24.${Math.floor(this.#pushes / 10)}.0`;
    const environment = { ...randomRecord([]).header.environment, cpu, node, class: cpu + node };
    const sampler: Sampler = {
      ...SAMPLER,
      checkTargets: () => Promise.resolve(new Map()),
      timeCounted: ({ rows }) => Promise.resolve(rows),
      async countTargets(plan) {
        const counts = await SAMPLER.countTargets(plan);
        for (const target of plan.targets) {
          const count = counts.get(target.id);
          const digests = { base: codeOf(target.base)?.result, head: codeOf(target.head)?.result };
          if (count && "digests" in count) Object.assign(count, { digests });
        }
        return counts;
      },
      measureSession: (plan) => {
        const canaries = canaryTargets().map(({ id }) =>
          randomRow({ id, percent: 0, scope: "canary" }),
        );
        const rows = plan.targets.map((target) => this.#timed(target));
        return Promise.resolve(withVerdicts([...canaries, ...rows], plan));
      },
    };
    return {
      environment: () => Promise.resolve(environment),
      sampler: () => Promise.resolve(sampler),
    };
  }

  #timed(target: Target): TimingRow {
    const row = emptyRow(target);
    if (row.status !== "measured") return row;
    const base = codeOf(target.base);
    const head = codeOf(target.head)!;
    if (base === undefined) return { ...row, status: "missing-base" };
    if (base.result !== head.result) return { ...row, status: "incorrect", note: "results differ" };
    const luck = (1 + (this.#random() - 0.5) / 50) * (this.#random() < this.outliers ? 1.15 : 1);
    const percent = 100 * ((luck * head.turns) / base.turns - 1);
    const seed = Math.floor(1e6 * this.#random());
    return { ...row, rounds: randomRow({ id: row.id, percent }, seed).rounds };
  }
}
