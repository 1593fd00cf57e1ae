/**
 * Compares a simulated cluster of a user's nodes between two folders, the base and the head: its messages, bytes,
 * simulated times and executed code. Each side runs its own node file with its own packages, through the command line
 * of this hearsay. No value depends on the speed of the machine.
 * A cluster may run under a workload, which adds clients and checks the history of their operations.
 */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { isAbsolute, join, posix } from "node:path";
import { promisify } from "node:util";
import { artifact } from "../../shared/artifacts.js";
import { isolatedEnv } from "../../shared/git-env.js";
import { isNodeFile } from "../../shared/node-files.js";
import type { RunRecord } from "../../records/run/record.js";
import type { TimingRow } from "../../records/timing/record.js";
import { emptyRow } from "../timing/row.js";
import { compareSeeds, type Pair } from "./cluster-verdict.js";

export const CLUSTER_PREFIX = "cluster/";

/**
 * Seeds run in stages, and each stage is judged together with the earlier one. The second stage runs only if a measure
 * is inconclusive and none has regressed.
 */
const SEEDS_PER_STAGE = [8, 16] as const;
/** A smaller change of a cluster's cost is seldom intended, or worth a failed job. */
const FLOOR_MIN = 0.05;
const OUTPUT_BYTES_MAX = 2 ** 28;
/**
 * Some changes show only with loss and a crash. Node 1 crashes: for good if the cluster has a failure detector,
 * otherwise for five seconds. Node 0 stays up, because the others often join through it.
 */
const CRASH = { withDetector: "1@20s", withoutDetector: "1@10s..15s" } as const;
const LOSS = ["--loss", "0.01"];
const LATENCY = ["--latency", "uniform:5:50"];
/** The cost measures to compare without a workload. `workPerNode` counts the blocks of code that a node executes. */
const COSTS = [
  "messagesPerNode",
  "bytesPerNode",
  "payloadBytesPerNode",
  "writesPerNode",
  "workPerNode",
];
/** With a workload, these and `workPerNode` are compared instead. */
const WORKLOAD_COSTS = ["messagesPerOperation", "bytesPerOperation"];
/** The exit code of a run whose workload check can neither pass nor fail the history. */
const EXIT_UNDECIDED = 3;
const WITHOUT_PROBES = "only a lower bound on the spread time: probe reads were not possible";
/** The units of the costs. All other measures are times, in ms. */
const UNITS: Readonly<Record<string, string>> = {
  messagesPerOperation: "messages",
  bytesPerOperation: "bytes",
  messagesPerNode: "messages",
  bytesPerNode: "bytes",
  payloadBytesPerNode: "bytes",
  writesPerNode: "writes",
  workPerNode: "blocks",
};

type Roots = Readonly<Record<"base" | "head", string>>;

/** Whether a file defines a cluster node. Benchmark files may have the same suffix, so a default export is required too. */
export function holdsNode(path: string): boolean {
  if (!isNodeFile(path) || !existsSync(path)) return false;
  return /\bexport\s+default\b|\bas\s+default\b|\bexport\s*\{\s*default\b|\bmodule\.exports\s*=/.test(
    readFileSync(path, "utf8"),
  );
}

/**
 * Splits the values of --suite into files of cluster nodes and patterns of benchmarks. With a workload, any existing
 * file or folder counts as a cluster.
 */
export function splitSuites(
  { base, head }: Roots,
  suites: readonly string[],
  workload?: string,
): { readonly clusters: readonly string[]; readonly benches: readonly string[] } {
  const isClusterPath = workload === undefined ? holdsNode : existsSync;
  const isCluster = (file: string): boolean =>
    !isAbsolute(file) && [base, head].some((root) => isClusterPath(join(root, file)));
  const named = suites.filter(isCluster).map((file) => posix.normalize(file.replaceAll("\\", "/")));
  return { clusters: [...new Set(named)], benches: suites.filter((file) => !isCluster(file)) };
}

export interface ClusterPlan {
  /** The node's file, relative to each side's root. */
  readonly file: string;
  /** Flags of `run` for both sides, such as those of a workload. */
  readonly flags?: readonly string[];
  readonly seed: number;
  /** The smallest change that counts: 0.02 is 2 %. */
  readonly floor: number;
  /** Aborts at an interrupt, and when the time budget ends. */
  readonly signal: AbortSignal;
}

/**
 * Runs `hearsay run` on the file of a side.
 * @throws Error whose message is the cause
 */
type Run = (side: keyof Roots, flags: readonly string[]) => Promise<RunRecord>;

/** Returns a row for each measure. If a side lacks the file or fails, it returns a single row that says so. */
export async function clusterRows(roots: Roots, plan: ClusterPlan): Promise<readonly TimingRow[]> {
  const sideWithoutFile = (["head", "base"] as const).find(
    (side) => !existsSync(join(roots[side], plan.file)),
  );
  if (sideWithoutFile === "head")
    return [emptyClusterRow(plan, "missing-head", "only the base has it")];
  const out = await mkdtemp(join(tmpdir(), `hearsay-cluster-${process.pid}-`));
  const run: Run = (side, flags) => runFile(roots[side], plan, [...flags, "--out", out]);
  // If only the base lacks the file, the head still runs, so that its failures are reported.
  const hasBase = sideWithoutFile !== "base";
  // An abort makes `compareSides` throw. The rows of its last finished stage are then still the result.
  let rowsIfAborted = [outOfBudgetRow(plan)];
  try {
    return await compareSides(run, plan, hasBase, (rows) => {
      rowsIfAborted = rows;
    });
  } catch (error) {
    if (plan.signal.aborted) return rowsIfAborted;
    return [emptyClusterRow(plan, "failed", (error as Error).message)];
  } finally {
    await rm(out, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** @param onStage gets the rows after each stage of seeds */
async function compareSides(
  run: Run,
  plan: ClusterPlan,
  hasBase: boolean,
  onStage: (rows: TimingRow[]) => void,
): Promise<TimingRow[]> {
  const faults = await chooseFaultFlags(run);
  const runs: Record<keyof Roots, RunRecord[]> = { base: [], head: [] };
  let rows: TimingRow[] = [];
  let seedsDone = 0;
  for (const seeds of SEEDS_PER_STAGE) {
    const firstSeed = (plan.seed + seedsDone) >>> 0;
    seedsDone += seeds;
    const trials = ["--seed", String(firstSeed), "--trials", String(seeds)];
    // `--count` makes the run measure `workPerNode`.
    const flags = [...LATENCY, ...faults, "--count", ...trials];
    const head = await run("head", flags);
    assertComparable(head, plan, flags);
    if (!hasBase) return [emptyClusterRow(plan, "missing-base", "only the head has it")];
    // The base runs at the size and length of the head, whatever its own file asks for.
    const { nodes, stop } = head.scenario;
    const size = ["--nodes", String(nodes), "--max-rounds", String(stop!.maxRounds)];
    const base = await run("base", [...flags, ...size]).catch((error: Error) => error);
    if (base instanceof Error && plan.signal.aborted) throw base;
    if (base instanceof Error)
      return [emptyClusterRow(plan, "missing-base", `the base fails: ${base.message}`)];
    runs.head.push(head);
    runs.base.push(base);
    rows = rowsOf(runs, plan);
    onStage(rows);
    const hasVerdict = (state: string): boolean =>
      rows.some(({ status, verdict }) => status === "measured" && verdict.state === state);
    if (hasVerdict("regressed") || !hasVerdict("inconclusive")) break;
  }
  return rows;
}

/** The flags of `hearsay run` for the faults that suit the cluster. */
async function chooseFaultFlags(run: Run): Promise<readonly string[]> {
  // A run of one round, only to learn which measures the cluster has.
  const { measures = {} } = await run("head", ["--trials", "1", "--max-rounds", "1"]);
  // Few workload programs survive a crash, and many cannot handle packet loss. Faults are left to `hearsay hunt`.
  if (runsWorkload(measures)) return [];
  const hasFailureDetector = "falseAlarmsPerNodeHour" in measures;
  const crash = hasFailureDetector ? CRASH.withDetector : CRASH.withoutDetector;
  return [...LOSS, "--crash", crash];
}

/** @throws Error if a node's own code failed in a trial, or a workload's check was undecided */
function assertComparable(head: RunRecord, plan: ClusterPlan, flags: readonly string[]): void {
  const seedsWithDeaths = valuesOf([head], "diedNodes").filter((count) => count !== 0).length;
  if (seedsWithDeaths > 0)
    throw new Error(
      `nodes crash from errors in their own code in ${seedsWithDeaths} of the trials; to reproduce: ${repeatCommand(plan, flags)}`,
    );
  // A trial's `verdict` is the result of the workload's check. Its `undecided` is a text that gives the reason.
  const reason = head.arms[0]!.trials.map(({ verdict }) => verdict?.undecided).find(Boolean);
  if (reason) throw new Error(`${reason}: ${repeatCommand(plan, flags)}`);
}

/** The command with which a user can repeat a run. It leaves out `--count`. */
function repeatCommand(
  { file, flags: planFlags = [] }: ClusterPlan,
  flags: readonly string[],
): string {
  return [
    "hearsay run",
    `./${file}`,
    ...planFlags,
    ...flags.filter((flag) => flag !== "--count"),
  ].join(" ");
}

async function runFile(
  root: string,
  { file, signal, flags: planFlags = [] }: ClusterPlan,
  flags: readonly string[],
): Promise<RunRecord> {
  const args = [
    "run",
    `./${file}`,
    ...planFlags,
    ...flags,
    "--json",
    "--quiet",
    "--no-report",
    "--no-observe",
  ];
  const options = { cwd: root, env: isolatedEnv(), maxBuffer: OUTPUT_BYTES_MAX, signal };
  try {
    const main = artifact("cli/main.js");
    const { stdout } = await promisify(execFile)(process.execPath, [main, ...args], options);
    return JSON.parse(stdout) as RunRecord;
  } catch (error) {
    const { stderr = "", stdout, message, code } = error as Error & Record<string, string>;
    // An undecided run still prints its record, unless hearsay reached a limit.
    if (Number(code) === EXIT_UNDECIDED && stdout?.startsWith("{"))
      return JSON.parse(stdout) as RunRecord;
    const lines = (stderr.trim() || message).split("\n");
    const line = lines.findLast((each) => each.startsWith("hearsay: ")) ?? lines.at(-1)!;
    throw new Error(line.replace(/^hearsay: /, ""), { cause: error });
  }
}

/**
 * One value per trial: null if the timed event never happened, undefined if the trial lacks this measure. A record has
 * one entry in `arms` per variant of its scenario, and these runs have a single variant.
 */
function valuesOf(records: readonly RunRecord[], name: string): (number | null | undefined)[] {
  return records.flatMap(({ arms }) => arms[0]!.trials.map(({ metrics }) => metrics[name]));
}

function runsWorkload(measures: object): boolean {
  return "messagesPerOperation" in measures;
}

/** The names of the costs and times to compare. The times are chosen from the scenario's headline measures. */
function measuresIn({ scenario, measures = {} }: RunRecord): string[] {
  const { answer: headlineMeasures = [] } = scenario;
  const hasWorkload = runsWorkload(measures);
  const costs = hasWorkload ? [...WORKLOAD_COSTS, "workPerNode"] : COSTS;
  const times = headlineMeasures.filter((name) => {
    const unit = measures[name]?.unit;
    return name.startsWith("timeTo") || unit === "time" || (hasWorkload && unit === "ms");
  });
  return [...costs, ...times];
}

/**
 * One row for each measure of either side.
 *
 * A workload measures the time that a write needs to reach all nodes (`spreadMs…`) with probe reads, which poll the
 * nodes. A trial that cannot make them sets `withoutProbes` to 1. Both sides are then compared by `stableMs…` instead:
 * the time until the last client read that misses the write, which is only a lower bound.
 */
function rowsOf({ base, head }: Record<keyof Roots, RunRecord[]>, plan: ClusterPlan): TimingRow[] {
  const lacksProbes = valuesOf([...base, ...head], "withoutProbes").includes(1);
  const namesIn = (record: RunRecord): string[] =>
    measuresIn(record).map((name) => (lacksProbes ? name.replace(/^spreadMs/, "stableMs") : name));
  const baseMeasures = namesIn(base[0]!);
  const headMeasures = namesIn(head[0]!);
  return [...new Set([...headMeasures, ...baseMeasures])].map((metric) => {
    const baseValues = valuesOf(base, metric);
    const headValues = valuesOf(head, metric);
    const fields = { metric, unit: UNITS[metric] ?? "ms", size: head[0]!.scenario.nodes };
    if (headValues.includes(undefined))
      return { ...emptyClusterRow(plan, "missing-head", "only the base has it"), ...fields };
    if (baseValues.includes(undefined))
      return { ...emptyClusterRow(plan, "missing-base", "only the head has it"), ...fields };
    const pairs = baseValues.map((value, trial): Pair => [
      value ?? null,
      headValues[trial] ?? null,
    ]);
    const isLowerBound = lacksProbes && metric.startsWith("stableMs");
    const row = emptyClusterRow(plan, "measured", isLowerBound ? WITHOUT_PROBES : null);
    const { exact, verdict } = compareSeeds(pairs, row.verdict.floor);
    return { ...row, ...fields, exact, verdict: { ...row.verdict, ...verdict } };
  });
}

function outOfBudgetRow(plan: ClusterPlan): TimingRow {
  const row = emptyClusterRow(plan, "measured", "the budget ran out before it was compared");
  return { ...row, verdict: { ...row.verdict, state: "inconclusive" } };
}

/** A row without values. */
function emptyClusterRow(
  { file, floor }: ClusterPlan,
  status: TimingRow["status"],
  note: string | null,
): TimingRow {
  const id = `${CLUSTER_PREFIX}${file}`;
  const empty = emptyRow({ id, scope: "end-to-end", floor: Math.max(floor, FLOOR_MIN) });
  const verdict = { ...empty.verdict, note };
  return { ...empty, kind: "cluster", metric: "trials", unit: "", status, note, verdict };
}
