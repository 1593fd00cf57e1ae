/**
 * Loads action.yml, the workflow and the GitLab job as data, and checks them without running them.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { load } from "js-yaml";
import { packageRoot } from "../../src/shared/artifacts.js";

export interface Step {
  readonly name?: string;
  readonly id?: string;
  readonly if?: string;
  readonly run?: string;
  readonly shell?: string;
  readonly uses?: string;
  readonly "working-directory"?: string;
  readonly "continue-on-error"?: boolean;
  readonly with?: Readonly<Record<string, string | number | boolean>>;
  readonly env?: Readonly<Record<string, string>>;
}

export interface Action {
  readonly inputs: Readonly<
    Record<string, { readonly description: string; readonly default?: string }>
  >;
  readonly outputs: Readonly<
    Record<string, { readonly description: string; readonly value: string }>
  >;
  readonly runs: { readonly using: string; readonly steps: readonly Step[] };
}

export interface Job {
  readonly permissions?: Readonly<Record<string, string>>;
  readonly if?: string;
  readonly needs?: string | readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly strategy?: { readonly matrix: Readonly<Record<string, readonly (string | number)[]>> };
  readonly steps: readonly Step[];
}

export interface Workflow {
  readonly permissions?: Job["permissions"];
  readonly on: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly jobs: Readonly<Record<string, Job>>;
}

export interface GitlabJob {
  readonly variables: Readonly<Record<string, string>>;
  readonly before_script: readonly string[];
  readonly script: readonly string[];
  readonly artifacts?: {
    readonly paths: readonly string[];
    readonly reports?: Readonly<Record<string, string>>;
  };
}

export function readYaml(path: string): unknown {
  return load(readFileSync(join(packageRoot, path), "utf8"));
}

/** The keys in GitHub's documentation of actions and workflows. Any other key is a typo. */
const KEYS = {
  action: ["name", "author", "description", "branding", "inputs", "outputs", "runs"],
  input: ["description", "required", "default", "deprecationMessage"],
  output: ["description", "value"],
  compositeStep: [
    "name",
    "id",
    "if",
    "run",
    "shell",
    "working-directory",
    "env",
    "uses",
    "with",
    "continue-on-error",
  ],
  workflow: ["name", "run-name", "on", "permissions", "env", "defaults", "concurrency", "jobs"],
  job: [
    "name",
    "needs",
    "if",
    "runs-on",
    "permissions",
    "environment",
    "concurrency",
    "outputs",
    "env",
    "defaults",
    "strategy",
    "steps",
    "timeout-minutes",
    "continue-on-error",
    "container",
    "services",
  ],
  step: [
    "name",
    "id",
    "if",
    "run",
    "shell",
    "working-directory",
    "env",
    "uses",
    "with",
    "continue-on-error",
    "timeout-minutes",
  ],
  gitlabJob: [
    "stage",
    "image",
    "rules",
    "interruptible",
    "timeout",
    "variables",
    "before_script",
    "script",
    "after_script",
    "artifacts",
    "needs",
    "cache",
    "retry",
    "tags",
    "allow_failure",
    "when",
    "environment",
  ],
  gitlabArtifacts: ["when", "expire_in", "paths", "reports", "name", "exclude", "untracked"],
  gitlabReports: ["junit", "metrics", "dotenv", "coverage_report"],
} as const;

/** The only actions that may run with the job's token, each with a version. */
const ACTIONS = /^actions\/(?:checkout|setup-node|upload-artifact|download-artifact)@v\d+$/;

export function isOurAction({ uses }: Step): boolean {
  return uses === "./" || uses === "owner/hearsay@v1";
}

export function actionFaults(action: Action): string[] {
  const faults = unknownKeys("action", action, KEYS.action);
  for (const [name, input] of Object.entries(action.inputs)) {
    faults.push(...unknownKeys(`input ${name}`, input, KEYS.input));
    if (input.description.length === 0) faults.push(`input ${name} has no description`);
    if (!JSON.stringify(action.runs.steps).includes(`inputs.${name} `))
      faults.push(`input ${name} is not used`);
  }
  for (const [name, output] of Object.entries(action.outputs)) {
    faults.push(...unknownKeys(`output ${name}`, output, KEYS.output));
    faults.push(...referenceFaults(output.value, `output ${name}`, action.runs.steps, action));
  }
  if (action.runs.using !== "composite") faults.push("runs.using must be composite");
  action.runs.steps.forEach((step, index) => {
    const before = action.runs.steps.slice(0, index);
    faults.push(...stepFaults(step, before, KEYS.compositeStep, action));
    if (step.run !== undefined && step.shell !== "bash")
      faults.push(`${nameOf(step)}: shell must be bash`);
  });
  return faults;
}

export function workflowFaults(workflow: Workflow, action: Action): string[] {
  const faults = [...unknownKeys("workflow", workflow, KEYS.workflow), ...tokenFaults(workflow)];
  for (const [id, job] of Object.entries(workflow.jobs)) {
    faults.push(...unknownKeys(`job ${id}`, job, KEYS.job));
    for (const need of [job.needs ?? []].flat()) {
      if (!(need in workflow.jobs)) faults.push(`job ${id} needs ${need}, which is no job`);
    }
    job.steps.forEach((step, index) => {
      faults.push(...stepFaults(step, job.steps.slice(0, index), KEYS.step, null));
      if (!isOurAction(step)) return;
      for (const input of Object.keys(step.with ?? {})) {
        if (!(input in action.inputs)) faults.push(`job ${id}: the action has no input ${input}`);
      }
    });
  }
  return faults;
}

/** A job may have the project's code, with that of its dependencies, or a token that writes to the repository. */
export function tokenFaults({ on, permissions, jobs }: Workflow): string[] {
  const isForChange = Object.keys(on).some((event) =>
    /^(pull_request|merge_group|workflow_run)/.test(event),
  );
  return Object.entries(jobs).flatMap(([id, job]) => {
    const granted = job.permissions ?? permissions;
    const isForPush = !isForChange || job.if?.startsWith("github.event_name == 'push' &&") === true;
    // After a push, a job may build what it publishes.
    const mayWrite =
      granted === undefined ||
      JSON.stringify(isForPush ? [granted["contents"]] : granted).includes("write");
    const hasCode = job.steps.some(({ uses }) => uses?.startsWith("actions/checkout"));
    return mayWrite && hasCode ? [`job ${id} has code and a write token`] : [];
  });
}

export function gitlabFaults(file: Readonly<Record<string, unknown>>): string[] {
  const faults: string[] = [];
  for (const [name, job] of Object.entries(file)) {
    const { stage, artifacts, before_script, script } = job as GitlabJob & {
      readonly stage: string;
    };
    faults.push(...unknownKeys(name, job as object, KEYS.gitlabJob));
    faults.push(...unknownKeys(`${name}: artifacts`, artifacts ?? {}, KEYS.gitlabArtifacts));
    faults.push(...unknownKeys(`${name}: reports`, artifacts?.reports ?? {}, KEYS.gitlabReports));
    // GitLab creates no pipeline for this stage alone, and every project has it.
    if (stage !== ".post") faults.push(`${name}: in the stage ${stage} it could start a pipeline`);
    for (const line of [...before_script, ...script]) faults.push(...shellFaults(name, line));
  }
  return faults;
}

function unknownKeys(where: string, value: object, known: readonly string[]): string[] {
  return Object.keys(value)
    .filter((key) => !known.includes(key))
    .map((key) => `${where}: unknown key ${key}`);
}

function nameOf(step: Step): string {
  return step.name ?? step.id ?? step.uses ?? "a step";
}

function stepFaults(
  step: Step,
  before: readonly Step[],
  known: readonly string[],
  action: Action | null,
): string[] {
  const name = nameOf(step);
  const faults = unknownKeys(name, step, known);
  if ((step.run === undefined) === (step.uses === undefined))
    faults.push(`${name}: run or uses, one of them`);
  if (step.uses !== undefined && !isOurAction(step) && !ACTIONS.test(step.uses)) {
    faults.push(`${name}: ${step.uses} is not one of the actions we take, at a version`);
  }
  const { run, ...rest } = step;
  if (run !== undefined) faults.push(...shellFaults(name, run));
  // The value of `if` is an expression even without ${{ }}.
  const marked = { ...rest, ...(rest.if === undefined ? {} : { if: `\${{ ${rest.if} }}` }) };
  faults.push(...referenceFaults(JSON.stringify(marked), name, before, action));
  return faults;
}

function shellFaults(name: string, run: string): string[] {
  const faults: string[] = [];
  // An expression inside a script allows code injection.
  if (run.includes("${{")) faults.push(`${name}: an expression is in the text of a script`);
  const { status, stderr } = spawnSync("bash", ["-n"], { input: run, encoding: "utf8" });
  if (status !== 0) faults.push(`${name}: bash does not read it: ${stderr.trim()}`);
  return faults;
}

/** Checks that the steps and inputs in an expression exist, and come before it. */
function referenceFaults(
  text: string,
  where: string,
  before: readonly Step[],
  action: Action | null,
): string[] {
  const faults: string[] = [];
  for (const [expression] of text.matchAll(/\$\{\{.*?\}\}/g)) {
    for (const [, id] of expression.matchAll(/\bsteps\.([\w-]+)/g)) {
      if (!before.some((step) => step.id === id))
        faults.push(`${where}: no step ${id} is before it`);
    }
    for (const [, input = ""] of expression.matchAll(/\binputs\.([\w-]+)/g)) {
      if (action !== null && !(input in action.inputs))
        faults.push(`${where}: there is no input ${input}`);
    }
  }
  return faults;
}
