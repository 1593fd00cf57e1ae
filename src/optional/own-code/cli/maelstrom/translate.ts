/** Turns the flags of `maelstrom test` into the arguments of `hearsay run`. */
import { basename } from "node:path";
import { whoText } from "../../../../shared/fault-kinds.js";
import { checkChoice, checkNumber } from "../../../../shared/check.js";
import { seededStream } from "../../../../shared/seeded.js";
import { RUN } from "../../../../simulator/settings/table.js";
import type { RecordFlags } from "../../../../cli/frame/command.js";

export interface MaelstromFlags extends RecordFlags {
  readonly bin: string;
  readonly workload: string;
  readonly nodeCount?: string;
  readonly node?: readonly string[];
  readonly nodes?: string;
  readonly concurrency?: string;
  readonly timeLimit: string;
  readonly rate: string;
  readonly latency: string;
  readonly latencyDist: string;
  readonly topology?: string;
  readonly nemesis?: string;
  readonly nemesisInterval: string;
  readonly availability?: string;
  readonly testCount: string;
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
  readonly seed: string;
}

const DEFAULT_NODES = 5;
/** The time at which clients start sending requests: the default of the parameter `warmup`. */
const LOAD_FROM_MS = 2000;
const AVAILABILITY_NOTE =
  "The goal is missed if any test falls below --availability. A goal reported as undecided means that every test reached that rate.";
const COUNT = { min: 1, max: 1e6, integer: true };
const SECONDS = { min: 0.1, max: 86_400 };

/**
 * A Maelstrom test is normally one trial of a hearsay run. But all trials of a run share their faults, so with a
 * nemesis (Maelstrom's fault injector), each test becomes a separate run with its own seed.
 */
export function separateTests(flags: MaelstromFlags): MaelstromFlags[] {
  if (flags.nemesis === undefined) return [flags];
  const length = checkNumber("--test-count", flags.testCount, RUN.trials.range);
  const firstSeed = checkNumber("--seed", flags.seed, RUN.seed.range);
  return Array.from({ length }, (_, test) => ({
    ...flags,
    testCount: "1",
    seed: String((firstSeed + test) >>> 0),
  }));
}

/**
 * @returns the arguments of the equivalent hearsay command, and notes for the user
 * @throws InputError that names Maelstrom's flag
 */
export function translate(flags: MaelstromFlags, programArgs: readonly string[]) {
  const { bin, workload, rate, topology, seed } = flags;
  const nodes = nodesOf(flags);
  const seconds = checkNumber("--time-limit", flags.timeLimit, SECONDS);
  const latency = checkNumber("--latency", flags.latency, { min: 0, max: 30_000 });
  const parameters = parametersOf(flags, nodes, latency);
  const availabilityMin = requiredAvailability(flags);
  // With `--bin node script.js`, the program is the first argument.
  const isInterpreter = basename(bin) === "node" && programArgs.length > 0;
  const [file, ...fileArgs] = isInterpreter ? programArgs : [bin, ...programArgs];

  const args = ["run", file!.startsWith("-") ? `./${file}` : file!];
  if (workload) args.push("--workload", workload);
  // A simulation needs at least two nodes.
  args.push("--nodes", String(Math.max(2, nodes.count)));
  if (rate) args.push("--rate", rate);
  args.push("--time-limit", String(seconds));
  args.push("--latency", latencyText(latency, flags.latencyDist));
  if (workload === "broadcast" && topology) args.push("--topology", topology);
  for (const parameter of parameters) args.push("--set", parameter);
  for (const text of partitions(flags, nodes.count, seconds)) args.push("--partition", text);
  if (availabilityMin > 0) args.push("--goal", `min(availability) >= ${availabilityMin}`);
  args.push("--trials", String(checkNumber("--test-count", flags.testCount, RUN.trials.range)));
  if (seed && seed !== "1") args.push("--seed", seed);
  for (const each of fileArgs) args.push(`--arg=${each}`);
  if (flags.logStderr) args.push("--log");

  const notes = [...nodes.notes];
  if (availabilityMin > 0) notes.push(AVAILABILITY_NOTE);
  if (flags.logNetSend ?? flags.logNetRecv) {
    notes.push("Messages are not logged. To see them, add --microscope to the command above.");
  }
  return { args, notes };
}

interface Nodes {
  readonly count: number;
  /** The number in the first node's name: 1 gives n1, n2, and so on. */
  readonly firstNumber: number;
  /** Tell the user where hearsay's numbering differs from Maelstrom's. */
  readonly notes: readonly string[];
}

/**
 * Maelstrom counts from n0 with --node-count. Otherwise it takes the names in --node (one each) and --nodes (a
 * comma-separated list), or n1 to n5.
 */
function nodesOf({ nodeCount, node = [], nodes }: MaelstromFlags): Nodes {
  if (nodeCount !== undefined) {
    return { count: checkNumber("--node-count", nodeCount, COUNT), firstNumber: 0, notes: [] };
  }
  const names = [...node, ...(nodes?.split(/,\s*/) ?? [])];
  const count = names.length || DEFAULT_NODES;
  const digitsOfFirstName = /^n(\d{1,6})$/.exec(names[0] ?? "")?.[1];
  const firstNumber = Number(digitsOfFirstName ?? 1);
  const notes: string[] = [];
  const areConsecutive = names.every((name, index) => name === `n${firstNumber + index}`);
  if (!areConsecutive) {
    notes.push(
      `hearsay numbers nodes consecutively, so they are named n${firstNumber} to n${firstNumber + count - 1}.`,
    );
  }
  if (firstNumber !== 0) notes.push(`hearsay counts nodes from 0, so "node 0" is n${firstNumber}.`);
  return { count, firstNumber, notes };
}

/** The values for `hearsay run --set`, each as NAME=VALUE. */
function parametersOf(
  { concurrency, workload }: MaelstromFlags,
  nodes: Nodes,
  latencyMs: number,
): string[] {
  const parameters: string[] = [];
  // If the user asks for one node, two are simulated: one serves the clients, and the other stays idle.
  if (nodes.count === 1) parameters.push("servers=1");
  if (concurrency !== undefined) {
    // --concurrency 3 means three clients in all, and 3n means three per node.
    const isPerNode = concurrency.endsWith("n");
    const clientsText = isPerNode ? concurrency.slice(0, -1) : concurrency;
    const clients = checkNumber("--concurrency", clientsText, COUNT);
    parameters.push(`concurrency=${isPerNode ? clients * nodes.count : clients}`);
  }
  // The timeout is in seconds: ten times the latency, and at least one second.
  if (workload === "lin-kv") parameters.push(`clientTimeout=${Math.max(1, latencyMs / 100)}`);
  if (nodes.firstNumber !== 0) parameters.push(`firstNodeName=${nodes.firstNumber}`);
  // Like Maelstrom, fail on a malformed reply, such as one with an extra field.
  parameters.push("strictReplies=on");
  return parameters;
}

/** The share of requests that must succeed, from 0 to 1. */
function requiredAvailability({ availability }: MaelstromFlags): number {
  if (!availability) return 0;
  if (availability === "total") return 1;
  return checkNumber("--availability", availability, { min: 0, max: 1 });
}

/** The value for `hearsay run --latency`. A message takes at least one tick, which is 1 ms. */
function latencyText(ms: number, distribution: string): string {
  const kind = checkChoice("--latency-dist", distribution, ["constant", "uniform", "exponential"]);
  if (kind === "constant" || ms === 0) return String(Math.max(1, ms));
  return kind === "uniform" ? `uniform:0:${2 * ms}` : `exponential:${ms}`;
}

/**
 * The --partition values that imitate the partition nemesis of Jepsen, on which Maelstrom is built. It starts when the
 * clients do, and partitions or heals the network after uniformly random delays. Each partition cuts off one node, less
 * than a third of the nodes, or up to half. Jepsen's ring of overlapping majorities is left out.
 */
function partitions(flags: MaelstromFlags, nodes: number, seconds: number): string[] {
  if (flags.nemesis === undefined) return [];
  for (const name of flags.nemesis.split(",")) checkChoice("--nemesis", name.trim(), ["partition"]);
  const meanMs = 1000 * checkNumber("--nemesis-interval", flags.nemesisInterval, SECONDS);
  const stream = seededStream(checkNumber("--seed", flags.seed, RUN.seed.range), 0);
  // A uniform delay of up to twice the mean, rounded up to a multiple of 100 ms. The 1 keeps it above zero.
  const nextChangeAfter = (ms: number): number =>
    ms + 100 * Math.ceil((2 * meanMs * stream.unit() + 1) / 100);
  const endMs = LOAD_FROM_MS + 1000 * seconds;
  const texts: string[] = [];
  // Each pass adds one partition, and advances `from` to the start of the next. A single node cannot be partitioned.
  for (let from = LOAD_FROM_MS; from < endMs && nodes > 1;) {
    const until = Math.min(endMs, nextChangeAfter(from));
    // Cut off `count` consecutive nodes, starting at the index `first`.
    const count = Math.max(1, stream.pick([1, Math.floor((nodes - 1) / 3), Math.floor(nodes / 2)]));
    const first = stream.below(nodes - count + 1);
    texts.push(`${whoText({ first, count })}@${from / 1000}s..${until / 1000}s`);
    from = nextChangeAfter(until);
  }
  return texts;
}
