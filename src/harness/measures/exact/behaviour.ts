/**
 * Compares the behaviour of protocols, apart from their speed, between base and head. Each protocol runs one small
 * trial with a fixed seed, which gives its rounds, messages, bytes and digest (a hash of the trial). These values are
 * exact, so any difference is a change of behaviour. Changed protocols are then run with many seeds, to estimate the
 * size of the change.
 */
import { execFile } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { existsSync, globSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { packageRoot } from "../../../shared/artifacts.js";
import { isolatedEnv } from "../../../shared/git-env.js";
import { DIGEST_KIND } from "../../../records/run/record.js";
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { valueRound } from "../timing/figures.js";
import { runAlone } from "../runs/processes.js";
import { isProgram } from "../../tasks/processes/messages.js";
import { isHearsayRepository } from "../../tasks/suites/find.js";
import { plainVerdict } from "../../verdicts/verdicts.js";
import { isSelected } from "../../project/names.js";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { shownMessage } from "../../sides/copies/origins.js";

const execFileAsync = promisify(execFile);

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
/**
 * The faults for a program: a protocol that a user has compiled to a WASM module. In addition, node 17 crashes after
 * 30 seconds, which a failure detector has to notice.
 */
const PROGRAM_FAULTS = { ...FAULTS, crash: ["17@30s"], stop: { maxRounds: 90 } } as const;
/**
 * One seed shows whether a protocol changed. Estimating the mean change takes SEEDS seeds and about two CPU seconds per
 * protocol and side, so it is done for at most AVERAGED_MAX changed protocols.
 */
const SEEDS = 30;
const AVERAGED_MAX = 8;

export const BEHAVIOUR_PREFIX = "protocol/";

/** The outcome of one trial. */
interface Behaviour {
  readonly digest: string;
  /** The values by metric. A time is null if its event, such as reaching 99 % of the nodes, never happened. */
  readonly values: Readonly<Record<string, number | null>>;
}

/** The unit of each metric of a protocol. The value of `digest` is its first 32 bits, which fit into a number. */
const UNITS = {
  rounds: "rounds",
  messages: "messages",
  bytes: "bytes",
  // Digests that cover different data have different units, so that no trend compares them.
  digest: `32 bits of ${DIGEST_KIND}`,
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

interface SideResults {
  /** Each protocol's results: one for each seed, in order. */
  readonly byProtocol: ReadonlyMap<string, readonly Behaviour[]>;
  /** Why some of its protocols are missing, or null if none is. */
  readonly failure: string | null;
}

/** The part of a command's output that is read here. Other versions may print more. */
interface ListOutput {
  readonly protocols?: readonly { readonly name: string }[];
}
export interface RunOutput {
  readonly scenario: { readonly name: string };
  /** One entry per variant of the scenario. The scenarios of this file have a single variant. */
  readonly arms: readonly {
    readonly trials: readonly {
      readonly digest: string;
      readonly rounds: number;
      readonly kernelMs?: Readonly<Record<string, number>> | undefined;
      readonly metrics: Readonly<Record<string, number | null>>;
    }[];
  }[];
}

/**
 * A function that runs hearsay's command line, whose entry file is at `cliPath`.
 * @returns its output
 */
export type Ask = (cliPath: string, args: readonly string[]) => Promise<string>;

/** The base or the head, and how to run its protocols. */
interface Side {
  readonly root: string;
  /** If false, `root` is a built checkout of hearsay, whose own command line runs its models. */
  readonly isUsersProject: boolean;
  /** Replaces the processes, in tests. */
  readonly runCli: Ask | undefined;
}

/**
 * The paths, relative to `root`, of a user's own protocols: folders with protocol.ts and steps.ts, and programs.
 */
export function ownProtocols(root: string): readonly string[] {
  const found = (pattern: string): string[] =>
    // Cargo keeps second copies of what it builds in "deps".
    globSync(pattern, { cwd: root, exclude: ["**/node_modules/**", "**/deps/**"] })
      .map((file) => file.replaceAll("\\", "/"))
      .sort();
  const isBuiltIn = (file: string) =>
    file.startsWith("src/protocols/") && isHearsayRepository(root);
  const folders = found("**/protocol.ts")
    .filter((file) => !isBuiltIn(file))
    .map((file) => dirname(file))
    .filter((folder) => existsSync(join(root, folder, "steps.ts")));
  return [...folders, ...found("**/*.wasm").filter((file) => isNodeProgram(join(root, file)))];
}

/** Whether a WASM module is a program, which is the case if it imports hearsay's host functions. */
function isNodeProgram(file: string): boolean {
  try {
    const module = new WebAssembly.Module(readFileSync(file));
    return WebAssembly.Module.imports(module).some(({ module: from }) => /^hearsay_\d/.test(from));
  } catch {
    // The file is not a module, or needs a later version of WebAssembly.
    return false;
  }
}

export interface BehaviourOptions extends Partial<Pick<Side, "isUsersProject" | "runCli">> {
  /** Selects the rows whose id contains one of these texts. */
  readonly only?: readonly string[] | undefined;
  /** Protocols to leave out. */
  readonly unchanged?: readonly string[] | undefined;
}

/** One row for each protocol and metric of either side. */
export async function behaviourRows(
  roots: Readonly<Record<"base" | "head", string>>,
  { only, unchanged = [], isUsersProject = false, runCli }: BehaviourOptions = {},
): Promise<readonly TimingRow[]> {
  const baseSide: Side = { root: roots.base, isUsersProject, runCli };
  const headSide: Side = { root: roots.head, isUsersProject, runCli };
  const isChosen = (name: string): boolean =>
    isSelected(`${BEHAVIOUR_PREFIX}${name}`, only) && !unchanged.includes(name);
  const [baseOneSeed, headOneSeed] = await Promise.all([
    runWithOneSeed(baseSide, isChosen),
    runWithOneSeed(headSide, isChosen),
  ]);
  const names = new Set([...baseOneSeed.byProtocol.keys(), ...headOneSeed.byProtocol.keys()]);
  const changed = [...names].filter((name) => {
    const before = firstTrialOf(baseOneSeed, name);
    const after = firstTrialOf(headOneSeed, name);
    return before && after && !isDeepStrictEqual(before, after);
  });
  const averaged = changed.slice(0, AVERAGED_MAX);
  const [baseAllSeeds, headAllSeeds] = await Promise.all([
    runWithAllSeeds(baseSide, averaged),
    runWithAllSeeds(headSide, averaged),
  ]);
  // A head whose command line fails must not look like an unchanged head.
  // The placeholder name gives its failure a row.
  if (headOneSeed.failure !== null && names.size === 0) names.add("none");
  return [...names].flatMap((name) => {
    const baseTrials = baseAllSeeds.byProtocol.get(name) ?? [];
    const headTrials = headAllSeeds.byProtocol.get(name) ?? [];
    return rowsOf(name, baseOneSeed, headOneSeed, baseTrials, headTrials);
  });
}

function firstTrialOf({ byProtocol }: SideResults, protocol: string): Behaviour | undefined {
  return byProtocol.get(protocol)?.[0];
}

function runWithOneSeed(side: Side, isChosen: (name: string) => boolean): Promise<SideResults> {
  const { root, isUsersProject, runCli = runCommand } = side;
  return runProtocols(side, 1, async (cliPath) => {
    const names = isUsersProject ? ownProtocols(root) : await listProtocols(cliPath, runCli);
    return names.filter(isChosen);
  });
}

function runWithAllSeeds(side: Side, protocols: readonly string[]): Promise<SideResults> {
  return runProtocols(side, SEEDS, () => Promise.resolve(protocols));
}

/**
 * Writes a suite file with one scenario per protocol, and passes it to `hearsay run`. Each trial has its own seed.
 * @param chooseProtocols returns the protocols to run. If it throws, that is reported as the side's `failure`.
 */
async function runProtocols(
  { root, isUsersProject, runCli }: Side,
  trials: number,
  chooseProtocols: (cliPath: string) => Promise<readonly string[]>,
): Promise<SideResults> {
  const cliPath = join(isUsersProject ? packageRoot : root, "dist", "cli", "main.js");
  if (!existsSync(cliPath)) return { byProtocol: new Map(), failure: null };
  await using folder = await mkdtempDisposable(join(tmpdir(), "hearsay-behaviour-"));
  try {
    const names = await chooseProtocols(cliPath);
    if (names.length === 0) return { byProtocol: new Map(), failure: null };
    const suite = join(folder.path, "behaviour.json");
    // The name of a user's protocol is a path, which cannot be the name of a scenario.
    const scenarioNames = isUsersProject ? names.map((_, index) => `own-${index}`) : names;
    const scenarios = names.map((name, index) =>
      scenarioOf(scenarioNames[index]!, isUsersProject ? join(root, name) : name, trials),
    );
    const records: RunOutput[] = [];
    if (!isUsersProject || runCli !== undefined) {
      await writeFile(suite, JSON.stringify({ title: "Behaviour", scenarios }));
      const args = ["run", suite, "--json", "--quiet", "--no-report", "--out", folder.path];
      records.push(...parseRecords(await (runCli ?? runCommand)(cliPath, args)));
    } else {
      for (const [index, name] of names.entries()) {
        await writeFile(suite, JSON.stringify(scenarios[index]));
        const arm = { trials: await runAlone({ root, args: [suite], name }) };
        records.push({ scenario: { name: scenarioNames[index]! }, arms: [arm] });
      }
    }
    const byProtocol = new Map<string, readonly Behaviour[]>();
    for (const [index, name] of names.entries()) {
      const record = records.find(({ scenario }) => scenario.name === scenarioNames[index]);
      const behaviours = record === undefined ? [] : behavioursIn(record, isProgram(name));
      if (behaviours.length > 0) byProtocol.set(name, behaviours);
    }
    return { byProtocol, failure: null };
  } catch (error) {
    const { stderr = "", message } = error as Error & { stderr?: string };
    const lastLine =
      shownMessage(stderr.trim() || message)
        .split("\n")
        .at(-1) ?? "";
    return { byProtocol: new Map(), failure: `its command line failed: ${terminalOnly(lastLine)}` };
  }
}

/** Parses the output of `hearsay run --json`, which is one record or an array of records. */
function parseRecords(output: string): readonly RunOutput[] {
  const parsed = JSON.parse(output) as RunOutput | RunOutput[];
  return Array.isArray(parsed) ? parsed : [parsed];
}

async function listProtocols(cliPath: string, runCli: Ask): Promise<readonly string[]> {
  const { protocols = [] } = JSON.parse(
    await runCli(cliPath, ["list", "protocols", "--json"]),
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

export async function runCommand(cliPath: string, args: readonly string[]): Promise<string> {
  const { stdout } = await execFileAsync(process.execPath, [cliPath, ...args], {
    env: isolatedEnv(),
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return stdout;
}

/** One for each trial. */
function behavioursIn({ arms: variants }: RunOutput, isOfProgram: boolean): Behaviour[] {
  return (variants[0]?.trials ?? []).map(({ digest, rounds, metrics }) => {
    const { messages = 0, bytes = 0 } = metrics;
    const digestPrefix = Number.parseInt(digest.slice(0, 8), 16);
    const extraValues = isOfProgram ? programValues(metrics) : {};
    return {
      digest,
      values: { rounds, messages, bytes, digest: digestPrefix, ...extraValues },
    };
  });
}

function programValues(metrics: Behaviour["values"]): Behaviour["values"] {
  const { timeTo99 = null, firstKnows = null, allKnow = null } = metrics;
  const alarms = metrics["falseAlarmsPerNodeHour"];
  const isFailureDetector = alarms !== undefined;
  // Histories know the row by this name.
  if (!isFailureDetector) return { latencyMsTo99: timeTo99 };
  // A rate is not a whole number, so only four digits are compared.
  const roundedAlarms = alarms ? Number(alarms.toPrecision(4)) : alarms;
  return { firstKnows, allKnow, falseAlarmsPerNodeHour: roundedAlarms };
}

/**
 * One row for each metric of a protocol. A row's `exact` has the values with one seed, and its `rounds` have those with
 * all seeds. `baseTrials` and `headTrials` are empty unless the protocol was run with all seeds.
 */
function rowsOf(
  name: string,
  baseOneSeed: SideResults,
  headOneSeed: SideResults,
  baseTrials: readonly Behaviour[],
  headTrials: readonly Behaviour[],
): readonly TimingRow[] {
  const base = firstTrialOf(baseOneSeed, name);
  const head = firstTrialOf(headOneSeed, name);
  const metrics = Object.keys(base?.values ?? head?.values ?? UNITS);
  return metrics.map((metric): TimingRow => {
    const isDigest = metric === "digest";
    const status = statusOf(base, head, headOneSeed.failure);
    const baseValue = base?.values[metric] ?? null;
    const headValue = head?.values[metric] ?? null;
    const valuesNote = status === "measured" ? unreachedNote(baseValue, headValue) : null;
    const rowWithoutVerdict = {
      id: `${BEHAVIOUR_PREFIX}${name}`,
      metric,
      size: NODES,
      status,
      unit: ALL_UNITS[metric]!,
      note: status === "failed" ? headOneSeed.failure : valuesNote,
      scope: "end-to-end" as const,
      kind: "exact" as const,
      digests: { base: base?.digest ?? null, head: head?.digest ?? null },
      // These three fields apply only to timed rows.
      blockCalls: 0,
      overhead: null,
      halving: null,
      rounds: isDigest ? [] : measuredRoundsOf(baseTrials, headTrials, metric),
      exact: baseValue === null || headValue === null ? null : { base: baseValue, head: headValue },
    };
    // `plainVerdict` builds the verdict, and needs only the floor from this stub. The floor is the smallest change that
    // counts, and any change of an exact value counts.
    const stub = { floor: 0 } as TimingRow["verdict"];
    return { ...rowWithoutVerdict, verdict: plainVerdict({ ...rowWithoutVerdict, verdict: stub }) };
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

/**
 * Stores the two values of each seed as one of a row's `rounds`, which are repeated measurements and not the rounds of
 * a protocol. The verdict averages their ratios, so the result is empty if any value is missing or not positive.
 */
function measuredRoundsOf(
  baseTrials: readonly Behaviour[],
  headTrials: readonly Behaviour[],
  metric: string,
): MeasuredRound[] {
  const pairs = baseTrials.flatMap(({ values }, trial) => {
    const base = values[metric] ?? 0;
    const head = headTrials[trial]?.values[metric] ?? 0;
    return base > 0 && head > 0 ? [{ base, head }] : [];
  });
  return pairs.length < SEEDS
    ? []
    : pairs.map((pair, seed) => valueRound({ seed, confirms: false }, pair));
}
