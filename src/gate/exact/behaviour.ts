/**
 * Compares the behaviour of protocols, apart from their speed: rounds, messages, bytes and the digest of one small
 * trial of each, with a fixed seed. These values are exact, so any difference between base and head is a change of
 * behaviour. Changed protocols are then run with many seeds, to estimate the size of the change.
 * A hearsay checkout is run through its own command line, so base and head need not share code. A user's protocols are
 * run by this package.
 */
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { existsSync, globSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { packageRoot } from "../../shared/artifacts.js";
import { isolatedEnv } from "../../shared/git-env.js";
import type { MeasuredRound, TimingRow } from "../../records/timing/record.js";
import { valueRound } from "../figures/figures.js";
import { isProgram } from "../processes/messages.js";
import { plainVerdict } from "../verdicts/verdicts.js";

const run = promisify(execFile);

/**
 * With these sizes all protocols together take seconds, and each protocol still sends messages in all of its phases.
 */
const NODES = 128;
const ROUNDS_MAX = 200;
const SEED = 1;
const OUTPUT_BYTES_MAX = 2 ** 28;
/**
 * The trial includes packet loss and faults, because some changes show only then. A tenth of the nodes goes down briefly,
 * and early because rumors spread fast. A temporary partition overlaps that outage.
 */
const FAULTS = {
  network: { lossRatio: 0.05 },
  environment: {
    outages: [{ from: 2, until: 6, share: 0.1 }],
    partitions: [{ from: 3, until: 9, share: 0.3 }],
  },
} as const;
/** The faults for node programs (WASM modules). They add a later crash that a failure detector has to notice. */
const PROGRAM_FAULTS = { ...FAULTS, crash: ["17@30s"], stop: { maxRounds: 90 } } as const;
/**
 * One seed shows whether a protocol changed. Estimating the mean change takes SEEDS seeds and about two CPU seconds per
 * protocol and side, so it is done for at most AVERAGED_MAX changed protocols.
 */
const SEEDS = 30;
const AVERAGED_MAX = 8;

export const BEHAVIOUR_PREFIX = "protocol/";

interface Behaviour {
  readonly digest: string;
  /** What the digest covers. Undefined in older commits, whose digests cover only the final state. */
  readonly digestKind: string | undefined;
  /** The values by metric. A value is null if its event never happened. */
  readonly values: Readonly<Record<string, number | null>>;
}

/**
 * The metrics; each is a row. A digest is represented by its first 32 bits, which fit into a number; see digestUnit.
 */
const UNITS = {
  rounds: "rounds",
  messages: "messages",
  bytes: "bytes",
  digest: "32 bits",
} as const;
/**
 * Metrics of programs. `latencyMsTo99` is for those that spread a rumor. The others are for failure detectors:
 * `firstKnows` and `allKnow` are the times until the first node, and all nodes, know of a crash.
 */
const PROGRAM_UNITS = {
  latencyMsTo99: "ms",
  firstKnows: "ms",
  allKnow: "ms",
  falseAlarmsPerNodeHour: "an hour",
} as const;
const ALL_UNITS: Readonly<Record<string, string>> = { ...UNITS, ...PROGRAM_UNITS };
export const BEHAVIOUR_METRICS: readonly string[] = Object.keys(ALL_UNITS);

interface Side {
  /** Each protocol's results: one for each seed, in order. */
  readonly found: ReadonlyMap<string, readonly Behaviour[]>;
  /** Why some of its protocols are missing, or null if none is. */
  readonly failure: string | null;
}

/** The part of a command's output that is read here. Other versions may print more. */
interface ListOutput {
  readonly protocols?: readonly { readonly name: string }[];
}
interface RunOutput {
  readonly scenario: { readonly name: string };
  readonly digestKind?: string;
  readonly arms: readonly {
    readonly trials: readonly {
      readonly digest: string;
      readonly rounds: number;
      readonly metrics: Readonly<Record<string, number | null>>;
    }[];
  }[];
}

/** Whose protocols are compared. "ours" are built into a hearsay checkout. In this file, "own" means a user's. */
type Owner = "ours" | "a user's";

/**
 * Runs a command line of hearsay.
 * @returns its output
 */
export type Ask = (main: string, args: readonly string[]) => Promise<string>;

/** Finds a user's protocols and programs below `root`. */
export function ownProtocols(root: string): readonly string[] {
  const found = (pattern: string): string[] =>
    // Cargo keeps second copies of what it builds in "deps".
    globSync(pattern, { cwd: root, exclude: ["**/node_modules/**", "**/deps/**"] })
      .map((file) => file.replaceAll("\\", "/"))
      .sort();
  const folders = found("**/protocol.ts")
    .map((file) => dirname(file))
    .filter((folder) => existsSync(join(root, folder, "steps.ts")));
  return [...folders, ...found("**/*.wasm").filter((file) => isNodeProgram(join(root, file)))];
}

/** Whether a WASM module is a node program, which is the case if it imports hearsay's host functions. */
function isNodeProgram(file: string): boolean {
  try {
    const module = new WebAssembly.Module(readFileSync(file));
    return WebAssembly.Module.imports(module).some(({ module: from }) => /^hearsay_\d/.test(from));
  } catch {
    // The file is not a module, or needs a later version of WebAssembly.
    return false;
  }
}

/**
 * One row for each protocol and metric of either side.
 * @param base root of a built folder, or of a user's repository, whose protocols this package runs
 * @param part only rows with this in their id
 */
export async function behaviourRows(
  base: string,
  head: string,
  part: string,
  owner: Owner = "ours",
  runCli: Ask = runCommand,
): Promise<readonly TimingRow[]> {
  const isSelected = (name: string): boolean => `${BEHAVIOUR_PREFIX}${name}`.includes(part);
  const runOneSeed = (root: string): Promise<Side> =>
    runBehaviours({ root, owner, runCli }, 1, async (main) =>
      (owner === "ours" ? await listProtocols(main, runCli) : ownProtocols(root)).filter(
        isSelected,
      ),
    );
  const [baseSide, headSide] = await Promise.all([runOneSeed(base), runOneSeed(head)]);
  const names = new Set([...baseSide.found.keys(), ...headSide.found.keys()]);
  const changed = [...names].filter((name) => {
    const [before, after] = [baseSide, headSide].map(({ found }) => found.get(name)?.[0]);
    return before && after && hasChanged(before, after);
  });
  const runAllSeeds = (root: string): Promise<Side> =>
    runBehaviours({ root, owner, runCli }, SEEDS, () =>
      Promise.resolve(changed.slice(0, AVERAGED_MAX)),
    );
  const [baseSeeds, headSeeds] = await Promise.all([runAllSeeds(base), runAllSeeds(head)]);
  // A head whose command line fails must not look like an unchanged head.
  // The placeholder name gives its failure a row.
  if (headSide.failure !== null && names.size === 0) names.add("none");
  return [...names].flatMap((name) => {
    const baseTrials = baseSeeds.found.get(name) ?? [];
    const headTrials = headSeeds.found.get(name) ?? [];
    return rowsOf(name, baseSide, headSide, baseTrials, headTrials);
  });
}

/**
 * Runs protocols of one side, with one seed per trial.
 * @param choose returns the protocols to run, given the path of the command line's entry
 */
async function runBehaviours(
  { root, owner, runCli }: { readonly root: string; readonly owner: Owner; readonly runCli: Ask },
  trials: number,
  choose: (main: string) => Promise<readonly string[]>,
): Promise<Side> {
  const main = join(owner === "ours" ? root : packageRoot, "dist", "cli", "main.js");
  if (!existsSync(main)) return { found: new Map(), failure: null };
  const folder = await mkdtemp(join(tmpdir(), "hearsay-behaviour-"));
  try {
    const names = await choose(main);
    if (names.length === 0) return { found: new Map(), failure: null };
    const suite = join(folder, "behaviour.json");
    // A path cannot be the name of a scenario.
    const idOf = (index: number): string => (owner === "ours" ? names[index]! : `own-${index}`);
    const scenarios = names.map((name, index) =>
      scenarioOf(idOf(index), owner === "ours" ? name : join(root, name), trials),
    );
    await writeFile(suite, JSON.stringify({ title: "Behaviour", scenarios }));
    const flags = ["--json", "--quiet", "--no-report", "--out", folder];
    const output = await runCli(main, ["run", suite, ...flags]);
    const records = JSON.parse(output) as RunOutput | readonly RunOutput[];
    const all = Array.isArray(records) ? (records as readonly RunOutput[]) : [records as RunOutput];
    const found = names.flatMap((name, index) => {
      const record = all.find(({ scenario }) => scenario.name === idOf(index));
      const behaviours = record === undefined ? [] : behavioursIn(record, isProgram(name));
      return behaviours.length === 0 ? [] : [[name, behaviours] as const];
    });
    return { found: new Map(found), failure: null };
  } catch (error) {
    const { stderr = "", message } = error as Error & { stderr?: string };
    const line = (stderr.trim() === "" ? message : stderr.trim()).split("\n").at(-1) ?? "";
    return { found: new Map(), failure: `its command line failed: ${line}` };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function listProtocols(main: string, runCli: Ask): Promise<readonly string[]> {
  const { protocols = [] } = JSON.parse(
    await runCli(main, ["list", "protocols", "--json"]),
  ) as ListOutput;
  return protocols.map(({ name }) => name);
}

function scenarioOf(name: string, protocol: string, trials: number): object {
  return {
    name,
    protocol,
    nodes: NODES,
    seed: SEED,
    trials,
    // One thread per side, with both sides running in parallel, is fastest.
    backend: "wasm",
    workers: 1,
    observe: false,
    ...(isProgram(protocol) ? PROGRAM_FAULTS : { stop: { maxRounds: ROUNDS_MAX }, ...FAULTS }),
  };
}

async function runCommand(main: string, args: readonly string[]): Promise<string> {
  const { stdout } = await run(process.execPath, [main, ...args], {
    env: isolatedEnv(),
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return stdout;
}

/** One for each trial. */
function behavioursIn(
  { digestKind, arms: variants }: RunOutput,
  isOfProgram: boolean,
): Behaviour[] {
  return (variants[0]?.trials ?? []).map(({ digest, rounds, metrics }) => {
    const { messages = 0, bytes = 0 } = metrics;
    const digestPrefix = Number.parseInt(digest.slice(0, 8), 16);
    const extraValues = isOfProgram ? programValues(metrics) : {};
    return {
      digest,
      digestKind,
      values: { rounds, messages, bytes, digest: digestPrefix, ...extraValues },
    };
  });
}

function programValues(metrics: Behaviour["values"]): Behaviour["values"] {
  const { latencyMsTo99 = null, firstKnows = null, allKnow = null } = metrics;
  const alarms = metrics["falseAlarmsPerNodeHour"];
  const isFailureDetector = alarms !== undefined;
  if (!isFailureDetector) return { latencyMsTo99 };
  // A rate is not a whole number, so only four digits are compared.
  const roundedAlarms = alarms ? Number(alarms.toPrecision(4)) : alarms;
  return { firstKnows, allKnow, falseAlarmsPerNodeHour: roundedAlarms };
}

function hasChanged(before: Behaviour, after: Behaviour): boolean {
  if (before.digestKind === after.digestKind) return !isDeepStrictEqual(before, after);
  // The digests cover different data, so compare everything else.
  const [baseValues, headValues] = [before, after].map(({ values }) => ({ ...values, digest: 0 }));
  return !isDeepStrictEqual(baseValues, headValues);
}

function rowsOf(
  name: string,
  baseSide: Side,
  headSide: Side,
  baseSeeds: readonly Behaviour[],
  headSeeds: readonly Behaviour[],
): readonly TimingRow[] {
  const base = baseSide.found.get(name)?.[0];
  const head = headSide.found.get(name)?.[0];
  const hasSameDigestKind = !base || !head || base.digestKind === head.digestKind;
  const metrics = Object.keys(base?.values ?? head?.values ?? UNITS);
  return metrics.map((metric): TimingRow => {
    const isDigest = metric === "digest";
    // When the digests of base and head cover different data, they are not compared.
    const comparableBase = isDigest && !hasSameDigestKind ? undefined : base;
    const status = statusOf(comparableBase, head, headSide.failure);
    const baseValue = comparableBase?.values[metric] ?? null;
    const headValue = head?.values[metric] ?? null;
    const valuesNote = status === "measured" ? unreachedNote(baseValue, headValue) : null;
    const baseDigest = hasSameDigestKind ? base?.digest : undefined;
    const rowWithoutVerdict = {
      id: `${BEHAVIOUR_PREFIX}${name}`,
      metric,
      size: NODES,
      status,
      unit: isDigest ? digestUnit(head ?? comparableBase) : ALL_UNITS[metric]!,
      note: status === "failed" ? headSide.failure : valuesNote,
      scope: "end-to-end" as const,
      kind: "exact" as const,
      digests: { base: baseDigest || null, head: head?.digest ?? null },
      // These three fields apply only to timed rows.
      blockCalls: 0,
      overhead: null,
      halving: null,
      rounds: isDigest ? [] : measuredRoundsOf(baseSeeds, headSeeds, metric),
      exact: baseValue === null || headValue === null ? null : { base: baseValue, head: headValue },
    };
    // A placeholder for `plainVerdict`. The floor is 0, because any change of an exact value counts.
    const verdict = { floor: 0 } as TimingRow["verdict"];
    return { ...rowWithoutVerdict, verdict: plainVerdict({ ...rowWithoutVerdict, verdict }) };
  });
}

/** @param failure why the head's protocols could not be run, or null if they could */
function statusOf(
  base: Behaviour | undefined,
  head: Behaviour | undefined,
  failure: string | null,
): TimingRow["status"] {
  // Only the head can fail. The base may simply be too old for these flags, so it counts as missing.
  if (head === undefined) return failure === null ? "missing-head" : "failed";
  return base === undefined ? "missing-base" : "measured";
}

/** Reason why two sides cannot be compared although both were run. */
function unreachedNote(base: number | null, head: number | null): string | null {
  if (base !== null && head !== null) return null;
  if (base === null && head === null) return "never reached in the base or the head";
  return `never reached in the ${base === null ? "base" : "head"}`;
}

/** Digests that cover different data have different units, so that no trend compares them. */
function digestUnit(behaviour: Behaviour | undefined): string {
  const kind = behaviour?.digestKind;
  return kind === undefined ? UNITS.digest : `${UNITS.digest} of ${kind}`;
}

/**
 * One round of measurement (not of the protocol) per seed. Empty if either side lacks a trial or has a value that is
 * not positive.
 */
function measuredRoundsOf(
  baseSeeds: readonly Behaviour[],
  headSeeds: readonly Behaviour[],
  metric: string,
): MeasuredRound[] {
  const pairs = baseSeeds.flatMap(({ values }, trial) => {
    const base = values[metric] ?? 0;
    const head = headSeeds[trial]?.values[metric] ?? 0;
    return base > 0 && head > 0 ? [{ base, head }] : [];
  });
  return pairs.length < SEEDS
    ? []
    : pairs.map((pair, seed) => valueRound({ seed, confirms: false }, pair));
}
