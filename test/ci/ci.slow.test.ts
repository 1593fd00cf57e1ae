/**
 * action.yml and docs/ci/gitlab-ci.yml, run as their runners would: checked,
 * then run step by step in fresh clones, with the comment's service on this machine.
 * HEARSAY_FULL=1 also runs a pull request of this repository itself: npm ci, two builds, real benches.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { COMMENT_MARKER } from "../../src/report/documents/timing/comment.js";
import { parseTimingRecord } from "../../src/records/timing/record.js";
import { emptyFolder } from "../cli/hearsay.js";
import {
  actionFaults,
  gitlabFaults,
  readYaml,
  workflowFaults,
  type Action,
  type GitlabJob,
  type Step,
  type Workflow,
} from "./documents.js";
import { evaluate, holds } from "./expressions.js";
import { runGitlab, runGitlabPipeline } from "./gitlab.js";
import { runAction, runWorkflow, type JobRun, type World } from "./runner.js";
import { startService, TOKEN, type Service } from "./services.js";
import { installStub, makeWorld, pullRequestEvent } from "./worlds.js";
import { isFull, onlyInFull, sample } from "../sample.js";

const action = readYaml("action.yml") as Action;
const workflow = readYaml("test/ci/shards.yml") as Workflow;
const gitlab = readYaml("docs/ci/gitlab-ci.yml") as Record<string, unknown>;
const CHEAP = { rounds: "2", quads: "1", floor: "10", budget: "5m" };

/** The workflow with other inputs for the steps that measure. */
function withInputs(inputs: Readonly<Record<string, string>>): Workflow {
  const jobs = Object.entries(workflow.jobs).map(([id, job]) => {
    const steps = job.steps.map((step): Step => {
      const isMeasuring = step.uses === "./" && step.with?.["parts"] === undefined;
      return isMeasuring ? { ...step, with: { ...step.with, ...inputs } } : step;
    });
    return [id, { ...job, steps }];
  });
  return { ...workflow, jobs: Object.fromEntries(jobs) as Workflow["jobs"] };
}

function resultsOf(runs: readonly JobRun[]): Record<string, string> {
  return Object.fromEntries(runs.map(({ name, result }) => [name, result]));
}

function logsOf(runs: readonly JobRun[]): string {
  return runs.map(({ name, log }) => `# ${name}\n${log}`).join("\n");
}

const commentOf = ({ outputs }: JobRun): string =>
  readFileSync(join(outputs["folder"]!, "comment.md"), "utf8");

describe("the files", () => {
  it("have no fault that can be seen without running them", () => {
    expect(actionFaults(action)).toEqual([]);
    expect(workflowFaults(workflow, action)).toEqual([]);
    expect(gitlabFaults(gitlab)).toEqual([]);
    const text = readFileSync(join(packageRoot, "action.yml"), "utf8");
    expect(text).toContain(`'${COMMENT_MARKER}'`);
    expect(JSON.stringify(gitlab)).toContain(`'${COMMENT_MARKER}'`);
  });

  it("are reported when they have a fault", () => {
    const steps = (...list: Step[]): Action => ({
      ...action,
      runs: { using: "composite", steps: [...action.runs.steps, ...list] },
    });
    const faults = (step: Step): string[] => actionFaults(steps(step));
    expect(faults({ run: "echo ${{ inputs.base }}", shell: "bash" })).toEqual([
      "a step: an expression is in the text of a script",
    ]);
    expect(faults({ run: "if", shell: "bash" })[0]).toContain("bash does not read it");
    expect(faults({ run: "true" })).toEqual(["a step: shell must be bash"]);
    expect(faults({ uses: "someone/action@v1" })[0]).toContain("not one of the actions we take");
    expect(faults({ uses: "actions/checkout@main" })[0]).toContain("not one of the actions");
    expect(
      faults({ name: "x", if: "steps.later.outputs.a == ''", run: "true", shell: "bash" }),
    ).toEqual(["x: no step later is before it"]);
    expect(faults({ run: "true", shell: "bash", env: { A: "${{ inputs.gone }}" } })).toEqual([
      "a step: there is no input gone",
    ]);
    expect(faults({ run: "true", shell: "bash", evn: {} } as Step)).toEqual([
      "a step: unknown key evn",
    ]);
    const unused = { ...action.inputs, idle: { description: "x" } };
    expect(actionFaults({ ...action, inputs: unused })).toEqual(["input idle is not used"]);
    const job = { needs: "gone", steps: [{ uses: "./", with: { bugdet: "1m" } }] };
    expect(workflowFaults({ ...workflow, jobs: { job } }, action)).toEqual([
      "job job needs gone, which is no job",
      "job job: the action has no input bugdet",
    ]);
    expect(gitlabFaults({ job: { ...(gitlab["hearsay"] as object), stage: "test" } })).toEqual([
      "job: in the stage test it could start a pipeline",
    ]);
  });
});

describe("expressions", () => {
  const contexts = { inputs: { a: "x", "b-c": "" }, github: { event: { n: 1 } } };
  const scope = { contexts, status: "success" } as const;

  it.each([
    ["inputs.a == 'X' && inputs.b-c == ''", true],
    ["inputs.b-c || 'other'", "other"],
    ["!(inputs.a != 'x') && github.event.n", 1],
    ["github.event.gone.deeper", null],
    ["'it''s'", "it's"],
  ])("%s", (text, value) => {
    expect(evaluate(text, scope)).toEqual(value);
  });

  it("require success unless they name a status, and refuse invalid text", () => {
    const failed = { contexts, status: "failure" } as const;
    expect(holds("inputs.a == 'x'", failed)).toBe(false);
    expect(holds("${{ always() && inputs.a == 'x' }}", failed)).toBe(true);
    expect(holds(undefined, scope)).toBe(true);
    for (const bad of ["inputs.a ==", "gone.a", "(inputs.a", "inputs.a ?", "nothing()"]) {
      expect(() => evaluate(bad, scope)).toThrow();
    }
  });
});

describe("a pull request on GitHub", () => {
  it("is measured in two shards, is judged as one, and leaves the text of one comment", async () => {
    const { world, commits } = makeWorld();
    const runs = await runWorkflow(world, withInputs(CHEAP));
    const log = logsOf(runs);
    expect(resultsOf(runs), log).toEqual({
      "measure-1": "success",
      "measure-2": "success",
      judge: "success",
    });
    // The base is the current target branch, not the commit where the branch started.
    expect(log).toContain(`base: ${commits.base}\n`);
    expect(readdirSync(join(world.folder, "artifacts")).sort()).toEqual([
      "hearsay",
      "hearsay-1-of-2",
      "hearsay-2-of-2",
    ]);
    const kept = join(world.folder, "artifacts", "hearsay");
    expect(readdirSync(kept).sort()).toEqual([
      "comment.md",
      "junit.xml",
      "merged.jsonl",
      "metrics.txt",
      "rows.csv",
    ]);
    const record = parseTimingRecord("merged", readFileSync(join(kept, "merged.jsonl"), "utf8"));
    expect(record.header.commits).toEqual({ base: commits.base, head: commits.merge });
    const ids = record.rows.filter(({ scope }) => scope !== "canary").map(({ id }) => id);
    expect(ids.sort()).toEqual(["b/one/ts", "b/one/wasm", "b/two/ts", "b/two/wasm"]);
    // Two rounds rarely decide a row.
    const isDecided = record.rows.some(
      ({ scope, verdict }) =>
        scope !== "canary" && (verdict.state === "improved" || verdict.state === "equivalent"),
    );
    const heading = isDecided ? "### ✓ No regression found" : "### ? Nothing decided";
    const comment = readFileSync(join(kept, "comment.md"), "utf8");
    expect(comment.split("\n")[0]).toBe(COMMENT_MARKER);
    expect(comment).toContain(heading);
    expect(runs.find(({ name }) => name === "judge")!.summary).toContain("| b/two/wasm |");
    expect(log).not.toContain(TOKEN);
  });

  it("fails where results differ, and reports it", async (context) => {
    onlyInFull(context);
    const { world } = makeWorld({ head: { digest: "other" } });
    const run = await runAction(world, { ...CHEAP, only: "one" });
    expect(run.result, run.log).toBe("failure");
    expect(run.outputs).toMatchObject({ verdict: "wrong", "exit-code": "4" });
    expect(commentOf(run)).toContain("### ✗");
    expect(run.summary).toContain("### ✗");
  });

  it("whose shards left no record fails, and its comment reports that nothing was measured", async () => {
    const { world } = makeWorld({ stubCode: 2 });
    const runs = await runWorkflow(world, workflow);
    expect(resultsOf(runs), logsOf(runs)).toMatchObject({
      "measure-1": "failure",
      judge: "failure",
    });
    const comment = readFileSync(join(world.folder, "artifacts/hearsay/comment.md"), "utf8");
    expect(comment).toContain("### ✗ Nothing was measured (exit 2)");
    expect(runs.at(-2)!.summary + runs.at(-1)!.summary).toContain("Nothing was measured");
  });
});

describe("the action", () => {
  const others: [number, string, string][] = [
    [2, "error", "failure"],
    [3, "undecided", "failure"],
    [4, "wrong", "failure"],
    [5, "missing", "failure"],
    [130, "interrupted", "failure"],
    [77, "error", "failure"],
  ];

  it.each([[0, "passed", "success"], [1, "regressed", "failure"], ...sample(others, 1)])(
    "has the result of the gate: %i is %s",
    async (stubCode, verdict, result) => {
      const { world } = makeWorld({ stubCode });
      const run = await runAction(world, {});
      expect(run.result, run.log).toBe(result);
      expect(run.outputs).toMatchObject({ verdict, "exit-code": String(stubCode) });
      expect(existsSync(run.outputs["record"]!)).toBe(stubCode !== 2);
      if (stubCode === 1 || stubCode === 4) {
        const lenient = await runAction(world, { fail: "false" });
        expect(lenient.result).toBe(stubCode === 1 ? "success" : "failure");
      }
      // Its output is between the marks that turn off the runner's workflow commands.
      expect(run.log).toMatch(
        /::stop-commands::(\S+)\n(?:.*\n)*::error::name of a bench\n::\1::\n/,
      );
      expect(commentOf(run)).toContain(COMMENT_MARKER);
    },
  );

  it("reports an error, and no regression, if hearsay cannot start", async () => {
    const { world } = makeWorld({ stubCode: 0 });
    const prepare = (workspace: string): void => installStub(workspace, "exit 1");
    const run = await runAction({ ...world, prepare }, { fail: "false" });
    expect([run.result, run.outputs["verdict"]]).toEqual(["failure", "error"]);
  });

  it("passes its inputs unchanged, and the shell runs none of them", async () => {
    const { world, argsFile } = makeWorld({ stubCode: 0 });
    const evil = "$(touch pwned)`touch pwned`'; touch pwned; \"\n--json";
    const run = await runAction(world, {
      only: evil,
      accept: "--json",
      seed: "7",
      strict: "true",
      "fail-on-suspect": "true",
      "require-all": "true",
      artifact: `a/b:${evil}`,
      shard: "1/2",
      smallest: "true",
    });
    expect(run.result, run.log).toBe("success");
    const args = readFileSync(argsFile, "utf8").split("\0");
    expect(args).toEqual(
      expect.arrayContaining([
        "gate",
        `--only=${evil}`,
        "--accept=--json",
        "--seed=7",
        "--shard=1/2",
        "--strict",
        "--fail-on-suspect",
        "--require-all",
        "--smallest",
        "--budget=10m",
      ]),
    );
    expect(args.some((arg) => arg.startsWith("--rounds"))).toBe(false);
    expect(execFileSync("find", [world.folder, "-name", "pwned*"], { encoding: "utf8" })).toBe("");
    const wrong = await runAction(world, { strict: "yes" });
    expect(wrong.result).toBe("failure");
    expect(wrong.log).toContain("::error title=hearsay::strict must be true or false");
    expect(wrong.outputs).toMatchObject({ verdict: "error", "exit-code": "2" });
  });

  it("compares a merge group with the base of the queue", async () => {
    const { world, commits } = makeWorld({ stubCode: 0 });
    const payload = { merge_group: { base_sha: commits.head } };
    const event = { ...world.event, name: "merge_group", payload };
    expect((await runAction({ ...world, event }, {})).log).toContain(`base: ${commits.head}\n`);
  });

  it("takes a named base, and reports what to do if it is not in the clone", async () => {
    const { world, commits, argsFile } = makeWorld({ stubCode: 0 });
    expect((await runAction(world, { base: "main" })).log).toContain(`base: ${commits.base}\n`);
    expect(readFileSync(argsFile, "utf8")).toContain(`--base=${commits.base}\0`);
    const gone = await runAction(world, { base: "--gone\n::error::x" });
    expect(gone.result).toBe("failure");
    expect(gone.log).toMatch(
      /^::error title=hearsay::The base is not here: .* for --gone\?::error::x|\?/m,
    );
    expect(gone.log).not.toMatch(/^::error::x/m);
    const shallow: Workflow = {
      on: {},
      jobs: { job: { steps: [{ uses: "actions/checkout@v7" }, { id: "gate", uses: "./" }] } },
    };
    const [run] = await runWorkflow(world, shallow);
    expect(run!.log).toMatch(/::error title=hearsay::.*The clone is shallow: set fetch-depth: 0/);
    expect(run!.result).toBe("failure");
    expect(run!.outputs).toMatchObject({ verdict: "error", "exit-code": "2" });
    expect(commentOf(run!)).toContain("### ✗ Nothing was measured (exit 2)");
  });
});

describe("a merge request on GitLab", () => {
  const job = gitlab["hearsay"] as GitlabJob;
  const variables = (service: Service, base: string): Record<string, string> => ({
    CI_API_V4_URL: service.url,
    // The pipeline runs in a fork.
    CI_PROJECT_ID: "43",
    CI_MERGE_REQUEST_PROJECT_ID: "42",
    CI_MERGE_REQUEST_IID: "1",

    CI_MERGE_REQUEST_DIFF_BASE_SHA: base,
    CI_JOB_URL: "https://gitlab.example/job/1",
    HEARSAY_GITLAB_TOKEN: TOKEN,
  });
  /** Skip the install: the packages are in place, and the fixture has none to install. */
  const installed = [{ ...job, before_script: [] }, gitlab["hearsay-comment"] as GitlabJob];

  it("runs none of its code if the token is visible", async () => {
    const service = await startService();
    const { world, commits, argsFile } = makeWorld({ stubCode: 0 });
    const run = await runGitlab(world, job, variables(service, commits.base));
    expect(run.log).toMatch(
      /^This job .* Limit HEARSAY_GITLAB_TOKEN to the environment hearsay-comment.\n$/,
    );
    expect([run.code, existsSync(argsFile)]).toEqual([2, false]);
  });

  it("has its reports, one note that is updated, and the gate's exit code", async () => {
    expect(job.before_script.slice(1)).toEqual(["npm ci"]);
    const service = await startService();
    service.add("stranger", `${COMMENT_MARKER}\nnot ours`);
    for (const stubCode of [1, 0]) {
      const { world, commits, argsFile } = makeWorld({ stubCode });
      const run = await runGitlabPipeline(world, installed, variables(service, commits.base));
      expect(run.code, run.log).toBe(stubCode);
      expect(run.reports).toEqual(["hearsay/junit.xml", "hearsay/metrics.txt"]);
      expect(readFileSync(argsFile, "utf8")).toContain(
        `gate\0--base=${commits.base}\0--budget=10m\0`,
      );
      expect(service.comments).toHaveLength(2);
      expect(service.comments[1]!.body).toContain(`stub ${stubCode}\n`);
    }
    expect(service.requests.filter((each) => !each.startsWith("GET"))).toEqual([
      "POST /projects/42/merge_requests/1/notes",
      "PUT /projects/42/merge_requests/1/notes/101",
    ]);
    const { world, commits } = makeWorld({ stubCode: 2 });
    const failed = await runGitlabPipeline(world, installed, variables(service, commits.base));
    expect(failed.code).toBe(2);
    expect(service.comments[1]!.body).toContain("### ✗ Nothing was measured");
  });

  it("reports what to do if the base is not in the clone, and needs no token", async () => {
    const service = await startService();
    const { world, commits } = makeWorld({ stubCode: 0 });
    const all = variables(service, commits.base);
    const shallow = await runGitlabPipeline(world, installed, { ...all, GIT_DEPTH: "1" });
    expect(shallow.code).toBe(2);
    expect(shallow.log).toContain(
      `The base ${commits.base} is not in this clone: set GIT_DEPTH to 0.`,
    );
    expect(service.comments[0]!.body).toContain("### ✗ Nothing was measured");
    service.requests.length = 0;
    const silent = await runGitlabPipeline(world, installed, { ...all, HEARSAY_GITLAB_TOKEN: "" });
    expect(silent.code, silent.log).toBe(0);
    expect(service.requests).toEqual([]);
  });
});

describe.skipIf(!isFull)("this repository itself", () => {
  it("goes through the workflow and the GitLab job as its pull request would", async () => {
    const service = await startService();
    const folder = emptyFolder();
    const origin = join(emptyFolder(), "origin.git");
    const git = (...args: string[]): string =>
      execFileSync("git", args, { cwd: packageRoot, encoding: "utf8" }).trim();
    git("clone", "--quiet", "--bare", packageRoot, origin);
    const head = git("rev-parse", "HEAD");
    const base = git("rev-parse", "HEAD~1");
    execFileSync("git", ["update-ref", "refs/pull/1/merge", head], { cwd: origin });
    const world: World = {
      folder,
      origin,
      token: TOKEN,
      event: pullRequestEvent(base, head),
      env: { GITHUB_API_URL: service.url },
    };
    const quick = { ...CHEAP, only: "random", smallest: "true" };
    const runs = await runWorkflow(world, withInputs(quick));
    console.log(logsOf(runs));
    console.log(service.comments[0]?.body);
    expect(resultsOf(runs)).toMatchObject({ "measure-1": "success", judge: "success" });
    const job = gitlab["hearsay"] as GitlabJob;
    const cheap = "--only=random --smallest --rounds=2 --quads=2 --floor=10 --out=hearsay";
    const script = job.script.map((line) => line.replace("--out=hearsay", cheap));
    const run = await runGitlabPipeline(
      world,
      [{ ...job, script }, gitlab["hearsay-comment"] as GitlabJob],
      {
        CI_API_V4_URL: service.url,
        CI_PROJECT_ID: "42",
        CI_MERGE_REQUEST_IID: "1",
        CI_MERGE_REQUEST_DIFF_BASE_SHA: base,
        HEARSAY_GITLAB_TOKEN: TOKEN,
      },
    );
    console.log(run.log);
    expect(run.code).toBe(0);
    expect(run.reports).toEqual(["hearsay/junit.xml", "hearsay/metrics.txt"]);
    expect(service.requests.filter((each) => !each.startsWith("GET"))).toEqual([
      "POST /projects/42/merge_requests/1/notes",
    ]);
  });
});
