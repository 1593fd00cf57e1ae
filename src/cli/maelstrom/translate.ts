/** Turns the flags of `maelstrom test` into the arguments of `hearsay run`. */
import { basename } from "node:path";
import { whoText } from "../../shared/fault-kinds.js";
import { checkChoice, checkNumber } from "../../shared/check.js";
import { seededStream } from "../../shared/seeded.js";
import { RUN } from "../../simulator/settings/table.js";
import type { RecordFlags } from "../frame/command.js";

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
  "The goal is missed if any test falls below --availability. An undecided goal means that no test fell below it.";
const COUNT = { min: 1, max: 1e6, integer: true };
const SECONDS = { min: 0.1, max: 86_400 };

/** All trials of one run share their faults. So with a nemesis, each test becomes a separate run with its own seed. */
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
 * Maelstrom counts from n0 with --node-count. Otherwise it takes the names in --node (one each) and --nodes (a
 * comma-separated list), or n1 to n5.
 * @returns the number of nodes (`nodes`), the number in the first node's name (`first`), and notes for the user
 */
function nodesOf({ nodeCount, node = [], nodes }: MaelstromFlags) {
  if (nodeCount !== undefined)
    return { nodes: checkNumber("--node-count", nodeCount, COUNT), first: 0, notes: [] };
  const names = [...node, ...(nodes?.split(/,\s*/) ?? [])];
  const count = names.length || DEFAULT_NODES;
  const first = Number(/^n(\d{1,6})$/.exec(names[0] ?? "")?.[1] ?? 1);
  const isAsGiven = names.every((name, index) => name === `n${first + index}`);
  const notes = [
    ...(isAsGiven
      ? []
      : [
          `hearsay numbers nodes consecutively, so they are named n${first} to n${first + count - 1}.`,
        ]),
    ...(first === 0 ? [] : [`hearsay counts nodes from 0, so "node 0" is n${first}.`]),
  ];
  return { nodes: count, first, notes };
}

/**
 * @returns the arguments of the equivalent hearsay command, and notes for the user
 * @throws InputError that names Maelstrom's flag
 */
export function translate(flags: MaelstromFlags, programArgs: readonly string[]) {
  const { bin, workload, rate, topology, concurrency, availability, seed } = flags;
  const { nodes, first, notes } = nodesOf(flags);
  const seconds = checkNumber("--time-limit", flags.timeLimit, SECONDS);
  const latency = checkNumber("--latency", flags.latency, { min: 0, max: 30_000 });
  // With `--bin node script.js`, the program is the first argument.
  const isInterpreter = basename(bin) === "node" && programArgs.length > 0;
  const [file, ...args] = isInterpreter ? programArgs : [bin, ...programArgs];
  // --concurrency 3 means three clients in all, and 3n means three per node.
  const [, clientsText, perNode] = /^(.*?)(n?)$/s.exec(concurrency ?? "")!;
  // The parameters for --set. Here and in `pairs`, `condition && value` means "pass `value` only if `condition` holds":
  // a flag whose value is false, undefined, 0 or "" is left out of `args`, and so keeps its default.
  const parameters = {
    // A simulation needs two nodes. If the user asks for one, only one serves clients and the other stays idle.
    servers: nodes === 1 && 1,
    concurrency:
      concurrency !== undefined &&
      checkNumber("--concurrency", clientsText, COUNT) * (perNode ? nodes : 1),
    // In seconds: ten times the latency, and at least one second.
    clientTimeout: workload === "lin-kv" && Math.max(1, latency / 100),
    firstNodeName: first,
    strictReplies: "on",
  };
  const availabilityMin =
    availability === "total"
      ? 1
      : availability && checkNumber("--availability", availability, { min: 0, max: 1 });
  const pairs: (readonly [string, string | number | false | undefined])[] = [
    ["--workload", workload],
    ["--nodes", Math.max(2, nodes)],
    ["--rate", rate],
    ["--time-limit", seconds],
    ["--latency", latencyText(latency, flags.latencyDist)],
    ["--topology", workload === "broadcast" && topology],
    ...Object.entries(parameters).map(
      ([name, value]) => ["--set", value && `${name}=${value}`] as const,
    ),
    ...partitions(flags, nodes, seconds).map((text) => ["--partition", text] as const),
    ["--goal", availabilityMin && `min(availability) >= ${availabilityMin}`],
    ["--trials", checkNumber("--test-count", flags.testCount, RUN.trials.range)],
    ["--seed", seed !== "1" && seed],
  ];
  const logsNet = flags.logNetSend ?? flags.logNetRecv;
  return {
    args: [
      "run",
      file!.startsWith("-") ? `./${file}` : file!,
      ...pairs.flatMap(([flag, value]) => (value ? [flag, String(value)] : [])),
      ...args.map((each) => `--arg=${each}`),
      ...(flags.logStderr ? ["--log"] : []),
    ],
    notes: [
      ...notes,
      ...(availabilityMin ? [AVAILABILITY_NOTE] : []),
      ...(logsNet
        ? ["Messages are not logged. To see them, add --microscope to the command above."]
        : []),
    ],
  };
}

/** The value for `hearsay run --latency`. A message takes at least one tick, which is 1 ms. */
function latencyText(ms: number, distribution: string): string {
  const kind = checkChoice("--latency-dist", distribution, ["constant", "uniform", "exponential"]);
  if (kind === "constant" || ms === 0) return String(Math.max(1, ms));
  return kind === "uniform" ? `uniform:0:${2 * ms}` : `exponential:${ms}`;
}

/**
 * The --partition values that imitate Jepsen's partition nemesis. It starts with the load, and partitions or heals the
 * network after uniformly random delays. Each partition cuts off one node, less than a third of the nodes, or up to
 * half. Jepsen's ring of overlapping majorities is left out.
 */
function partitions(flags: MaelstromFlags, nodes: number, seconds: number): string[] {
  if (flags.nemesis === undefined) return [];
  for (const name of flags.nemesis.split(",")) checkChoice("--nemesis", name.trim(), ["partition"]);
  const meanMs = 1000 * checkNumber("--nemesis-interval", flags.nemesisInterval, SECONDS);
  const stream = seededStream(checkNumber("--seed", flags.seed, RUN.seed.range), 0);
  // A uniform delay of up to twice the mean, rounded up to a multiple of 100 ms.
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
