/**
 * Simulates the features of a GitHub Actions runner that our files use: jobs in the order of their
 * needs, matrices, conditions, expressions, files for outputs, environment and summaries, composite
 * actions, artifacts. Each job has a fresh clone. Steps run in bash as the runner calls it.
 * `setup-node` provides the Node that runs the tests. "Docs" is docs.github.com/actions/reference/workflows-and-actions.
 */
import { spawn } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join, matchesGlob, resolve } from "node:path";
import {
  isOurAction,
  readYaml,
  type Action,
  type Job,
  type Step,
  type Workflow,
} from "./documents.js";
import { holds, interpolate, type Scope, type Value } from "./expressions.js";
import { gitVariables } from "../git-environment.js";

export interface Event {
  readonly name: string;
  readonly payload: { readonly [key: string]: Value };
  /** The ref to check out: "refs/pull/1/merge". */
  readonly ref: string;
}

export interface World {
  /** The folder that contains all files of a run. */
  readonly folder: string;
  /** Repository that is cloned. */
  readonly origin: string;
  readonly event: Event;
  /** The variables for the comment service, and all others that a runner sets itself. */
  readonly env: Readonly<Record<string, string>>;
  readonly token: string;
  /** Whether GitHub hosts the runner. A job then calls `sudo`, which needs a stub. */
  readonly isHosted?: boolean;
  /** After a checkout: puts packages in place. */
  readonly prepare?: (workspace: string) => void;
}

export interface JobRun {
  readonly name: string;
  readonly result: "success" | "failure" | "skipped";
  readonly log: string;
  readonly summary: string;
  readonly outputs: Readonly<Record<string, string>>;
}

type Outputs = Record<string, string>;
type Status = "success" | "failure";

/** One job's machine. */
interface Machine {
  readonly world: World;
  readonly workspace: string;
  readonly temp: string;
  readonly summaryFile: string;
  /** The GITHUB_ENV of earlier steps. */
  readonly env: Record<string, string>;
  log: string;
  count: number;
}

/** The contexts for the expressions of a list of steps. An action's list has its own. */
interface Frame {
  readonly contexts: Record<string, Value>;
  readonly env: Readonly<Record<string, string>>;
  readonly actionPath: string;
  readonly steps: Record<string, Value>;
  status: Status;
}

export async function runWorkflow(world: World, workflow: Workflow): Promise<readonly JobRun[]> {
  const runs: JobRun[] = [];
  const results: Record<string, Value> = {};
  const waiting = new Map(Object.entries(workflow.jobs));
  while (waiting.size > 0) {
    const [id, job] = [...waiting].find(([, { needs = [] }]) =>
      [needs].flat().every((need) => need in results),
    )!;
    waiting.delete(id);
    const needs = [job.needs ?? []].flat();
    const failed = needs.some((need) => results[need] !== "success");
    const own = await runJob(world, { id, job, workflow, failed });
    runs.push(...own);
    const all = new Set(own.map(({ result }) => result));
    results[id] = all.has("failure") ? "failure" : all.has("skipped") ? "skipped" : "success";
  }
  return runs;
}

type Matrix = Readonly<Record<string, string | number>>;

interface JobPlan {
  readonly id: string;
  readonly job: Job;
  readonly workflow: Workflow;
  /** true: a job that it needs did not succeed. */
  readonly failed: boolean;
}

/** Docs, workflow-syntax, `needs`: a job is skipped after one that did not succeed, unless its `if` names a status. */
async function runJob(world: World, { id, job, workflow, failed }: JobPlan): Promise<JobRun[]> {
  const scope: Scope = {
    contexts: { github: githubOf(world) },
    status: failed ? "failure" : "success",
  };
  if (!holds(job.if, scope)) {
    return [{ name: id, result: "skipped", log: "", summary: "", outputs: {} }];
  }
  // As on GitHub, all combinations run at once, each on its own machine.
  const plans = combinations(job.strategy?.matrix ?? {});
  return Promise.all(plans.map((matrix) => runMachine(world, { id, job, workflow, matrix })));
}

async function runMachine(
  world: World,
  { id, job, workflow, matrix }: Omit<JobPlan, "failed"> & { readonly matrix: Matrix },
): Promise<JobRun> {
  const machine = makeMachine(world);
  const contexts: Record<string, Value> = { ...baseContexts(machine), matrix };
  const env = filled({ ...workflow.env, ...job.env }, { contexts, status: "success" });
  contexts["env"] = env;
  const frame: Frame = { contexts, env, actionPath: "", steps: {}, status: "success" };
  await runSteps(machine, frame, job.steps);
  const outputs = Object.values(frame.steps).map((step) => (step as { outputs: Outputs }).outputs);
  return {
    name: [id, ...Object.values(matrix).map(String)].join("-"),
    result: frame.status,
    log: machine.log,
    summary: readIfThere(machine.summaryFile),
    outputs: Object.assign({}, ...outputs) as Outputs,
  };
}

/** Runs only an action, on a machine that already has a checkout. */
export async function runAction(
  world: World,
  inputs: Readonly<Record<string, string>>,
): Promise<JobRun> {
  const machine = makeMachine(world);
  const contexts = { ...baseContexts(machine), env: {} };
  const frame: Frame = { contexts, env: {}, actionPath: "", steps: {}, status: "success" };
  const steps: Step[] = [{ uses: "actions/checkout@v7", with: { "fetch-depth": 0 } }];
  await runSteps(machine, frame, [...steps, { id: "action", uses: "./", with: inputs }]);
  const { outputs } = frame.steps["action"] as { outputs: Outputs };
  const summary = readIfThere(machine.summaryFile);
  return { name: "action", result: frame.status, log: machine.log, summary, outputs };
}

function makeMachine(world: World): Machine {
  const folder = mkdtempSync(join(world.folder, "machine-"));
  const temp = join(folder, "temp");
  mkdirSync(temp);
  mkdirSync(join(folder, "workspace"));
  return {
    world,
    temp,
    workspace: join(folder, "workspace"),
    summaryFile: join(folder, "summary.md"),
    env: {},
    log: "",
    count: 0,
  };
}

function baseContexts(machine: Machine): Record<string, Value> {
  const environment = machine.world.isHosted ? "github-hosted" : "self-hosted";
  return {
    github: githubOf(machine.world),
    runner: { temp: machine.temp, os: "Linux", environment },
  };
}

function githubOf({ event, token }: World): Value {
  const { name, payload, ref } = event;
  return { event_name: name, event: payload, ref, token, repository: "o/r" };
}

function combinations(matrix: Readonly<Record<string, readonly (string | number)[]>>): Matrix[] {
  return Object.entries(matrix).reduce<Matrix[]>(
    (all, [key, values]) => all.flatMap((one) => values.map((value) => ({ ...one, [key]: value }))),
    [{}],
  );
}

function filled(
  texts: Readonly<Record<string, string | number | boolean>>,
  scope: Scope,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, interpolate(String(text), scope)]),
  );
}

async function runSteps(machine: Machine, frame: Frame, steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    const scope = (): Scope => ({
      contexts: { ...frame.contexts, steps: frame.steps },
      status: frame.status,
    });
    if (!holds(step.if, scope())) continue;
    machine.log += `\n## ${step.name ?? step.uses ?? step.run?.split("\n")[0]}\n`;
    const outputs: Outputs = {};
    const isFine =
      step.run === undefined
        ? await runUses(machine, frame, { step, outputs, scope: scope() })
        : await runShell(machine, frame, { step, outputs, scope: scope() });
    if (!isFine && step["continue-on-error"] !== true) frame.status = "failure";
    if (step.id !== undefined) frame.steps[step.id] = { outputs };
  }
}

interface StepRun {
  readonly step: Step;
  /** Filled by the step. */
  readonly outputs: Outputs;
  readonly scope: Scope;
}

async function runShell(
  machine: Machine,
  frame: Frame,
  { step, outputs, scope }: StepRun,
): Promise<boolean> {
  const { world, workspace, temp, summaryFile } = machine;
  const number = machine.count++;
  const file = (name: string): string => join(temp, `${name}-${number}`);
  writeFileSync(file("script"), step.run ?? "");
  const files = { GITHUB_OUTPUT: file("output"), GITHUB_ENV: file("env") };
  for (const path of Object.values(files)) writeFileSync(path, "");
  const { PATH = "", HOME = "", NODE_COMPILE_CACHE = "" } = process.env;
  const { code, text } = await execute(
    // Docs, workflow-syntax, `shell`: with pipefail where `shell: bash` is written, else without.
    [
      "--noprofile",
      "--norc",
      ...(step.shell === "bash" ? ["-eo", "pipefail"] : ["-e"]),
      file("script"),
    ],
    join(workspace, interpolate(step["working-directory"] ?? ".", scope)),
    {
      PATH,
      HOME,
      ...gitVariables(),
      NODE_COMPILE_CACHE,
      CI: "true",
      GITHUB_ACTIONS: "true",
      GITHUB_EVENT_NAME: world.event.name,
      RUNNER_TEMP: temp,
      GITHUB_REPOSITORY: "o/r",
      GITHUB_WORKSPACE: workspace,
      GITHUB_STEP_SUMMARY: summaryFile,

      GITHUB_SHA: "0".repeat(40),
      GITHUB_RUN_ID: "1",
      GITHUB_SERVER_URL: "https://github.example",
      ...(frame.actionPath === "" ? {} : { GITHUB_ACTION_PATH: frame.actionPath }),
      ...world.env,
      ...files,
      ...frame.env,
      ...machine.env,
      ...filled(step.env ?? {}, scope),
    },
  );
  machine.log += text;
  Object.assign(outputs, assignments(files.GITHUB_OUTPUT));
  Object.assign(machine.env, assignments(files.GITHUB_ENV));
  return code === 0;
}

/** Parses NAME=VALUE lines (docs, workflow-commands, "Environment files"). We do not use the form with a delimiter, so it is refused. */
function assignments(file: string): Record<string, string> {
  const lines = readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line !== "");
  return Object.fromEntries(
    lines.map((line) => {
      const [, name, value] = /^([A-Za-z_][\w-]*)=(.*)$/.exec(line) ?? [];
      if (name === undefined) throw new Error(`no assignment: ${line}`);
      return [name, value!];
    }),
  );
}

export function execute(
  args: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>>,
): Promise<{ readonly code: number | null; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn("bash", [...args], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    let text = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
    }
    child.once("error", reject);
    child.once("close", (code) => resolve({ code, text }));
  });
}

async function runUses(machine: Machine, frame: Frame, run: StepRun): Promise<boolean> {
  const { step, scope } = run;
  const given = filled(step.with ?? {}, scope);
  const name = isOurAction(step) ? "./" : step.uses!.replace(/@.*/, "");
  switch (name) {
    case "actions/checkout":
      return checkout(machine, given["fetch-depth"] ?? "1");
    case "actions/setup-node":
      return true;
    case "actions/upload-artifact":
      return upload(machine, given);
    case "actions/download-artifact":
      return download(machine, given);
    case "./":
      return runComposite(machine, frame, { ...run, given });
    default:
      throw new Error(`${step.uses} is not supported here`);
  }
}

/** Checks out only the pushed commits. A depth of 0 also fetches all branches and tags (README of actions/checkout). */
async function checkout(machine: Machine, depth: string): Promise<boolean> {
  const { world, workspace } = machine;
  const limit = depth === "0" ? "" : `--depth ${Number(depth)}`;
  const script = `
    git init --quiet "$WORKSPACE" && cd "$WORKSPACE" && git remote add origin "file://$ORIGIN"
    git fetch --quiet ${limit} origin "+$REF:refs/remotes/origin/checked-out"
    if [ -z "${limit}" ]; then git fetch --quiet --tags origin '+refs/heads/*:refs/remotes/origin/*'; fi
    git checkout --quiet --detach refs/remotes/origin/checked-out`;
  const { PATH = "", HOME = "" } = process.env;
  const env = {
    ...gitVariables(),
    PATH,
    HOME,
    WORKSPACE: workspace,
    ORIGIN: world.origin,
    REF: world.event.ref,
  };
  const { code, text } = await execute(["-ec", script], machine.temp, env);
  machine.log += text;
  if (code === 0) world.prepare?.(workspace);
  return code === 0;
}

function artifactFolder({ world }: Machine, name: string): string {
  return join(world.folder, "artifacts", name);
}

/** README of actions/upload-artifact: a folder is uploaded without its own name, and an empty one counts as no files. */
function upload(machine: Machine, given: Outputs): boolean {
  const { name = "artifact" } = given;
  const path = resolve(machine.workspace, given["path"] ?? "");
  // Characters that the service refuses on all systems.
  if (/["/\\:<>|*?\r\n]/.test(name)) return false;
  const isEmpty =
    !existsSync(path) || (statSync(path).isDirectory() && readdirSync(path).length === 0);
  if (isEmpty) return given["if-no-files-found"] === "ignore";
  const folder = artifactFolder(machine, name);
  const isFile = statSync(path).isFile();
  cpSync(path, isFile ? join(folder, basename(path)) : folder, { recursive: true });
  machine.log += `uploaded ${name}: ${readdirSync(isFile ? folder : path)
    .sort()
    .join(", ")}\n`;
  return true;
}

/**
 * README of actions/download-artifact: a name must exist. Each match of a pattern gets its own folder, unless
 * `merge-multiple` is set.
 */
function download(machine: Machine, given: Outputs): boolean {
  const { name: only, pattern = "*", path = "" } = given;
  if (only !== undefined) {
    if (!existsSync(artifactFolder(machine, only))) return false;
    cpSync(artifactFolder(machine, only), join(machine.workspace, path), { recursive: true });
    return true;
  }
  const all = artifactFolder(machine, "");
  const names = existsSync(all) ? readdirSync(all) : [];
  mkdirSync(join(machine.workspace, path), { recursive: true });
  for (const name of names.filter((each) => matchesGlob(each, pattern))) {
    const own = given["merge-multiple"] === "true" ? "" : name;
    cpSync(join(all, name), join(machine.workspace, path, own), { recursive: true });
  }
  return true;
}

async function runComposite(
  machine: Machine,
  outer: Frame,
  { outputs, given }: StepRun & { readonly given: Outputs },
): Promise<boolean> {
  const action = readYaml("action.yml") as Action;
  const contexts = { ...outer.contexts };
  const base: Scope = { contexts, status: "success" };
  const defaults = Object.fromEntries(
    Object.entries(action.inputs).map(([name, { default: text = "" }]) => [name, text]),
  );
  contexts["inputs"] = { ...filled(defaults, base), ...given };
  const frame: Frame = {
    contexts,
    env: outer.env,
    steps: {},
    status: "success",
    actionPath: join(machine.workspace, "."),
  };
  await runSteps(machine, frame, action.runs.steps);
  const scope: Scope = { contexts: { ...contexts, steps: frame.steps }, status: frame.status };
  for (const [name, { value }] of Object.entries(action.outputs)) {
    outputs[name] = interpolate(value, scope);
  }
  return frame.status === "success";
}

function readIfThere(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
