/**
 * A simulated cluster of a user's nodes as a benchmark: its messages, bytes, simulated times and executed code. No value
 * depends on the speed of the machine. A workload adds clients, and checks the history of their operations.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import {
  checkTrials,
  noteRow,
  trialPairs,
  withSeeds,
  type Comparison,
  type FilePlan,
} from "./compare.js";
import type { Opened } from "./messages.js";
import { openRun, runPair, type RunPair } from "./processes.js";
import type { Pair } from "./seed-verdict.js";

export const CLUSTER_PREFIX = "cluster/";

/** The second round runs only if a measure is inconclusive and none has regressed. */
const SEEDS_PER_ROUND = [8, 16];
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

/** @param flags those of `hearsay run` for both sides, such as a workload's */
export async function clusterComparison(
  plan: FilePlan & { readonly file: string },
  flags: readonly string[],
): Promise<Comparison> {
  const { roots, file, signal } = plan;
  const plain = [`./${file}`, ...flags];
  const faults = faultFlags(await openRun({ root: roots.head, args: plain }, signal));
  const settings = [...plain, ...LATENCY, ...faults];
  // The base runs at the size and length of the head, whatever its own file asks for.
  const { nodes, stop } = (await openRun({ root: roots.head, args: settings }, signal)).scenario;
  const size = ["--nodes", String(nodes), "--max-rounds", String(stop!.maxRounds)];
  return {
    run: (index, order) => {
      const seed = (plan.seed + sum(SEEDS_PER_ROUND.slice(0, index))) >>> 0;
      const args = [
        ...settings,
        "--seed",
        String(seed),
        "--trials",
        String(SEEDS_PER_ROUND[index]),
      ];
      // `--count` makes the run measure `workPerNode`.
      const base = { root: roots.base, args: [...args, "--count", ...size] };
      const head = { root: roots.head, args: [...args, "--count"] };
      return runPair({ base, head }, order, (trials) => checkTrials(trials, args), signal);
    },
    rowsOf: (rounds) => rowsOf(rounds, plan),
    next: (rows, roundCount) => {
      const has = (state: string): boolean =>
        rows.some(({ status, verdict }) => status === "measured" && verdict.state === state);
      const isOpen = has("inconclusive") && !has("regressed");
      return isOpen && roundCount < SEEDS_PER_ROUND.length ? "measure" : "stop";
    },
  };
}

/** The flags of `hearsay run` for the faults that suit the cluster. */
function faultFlags({ measures = {} }: Opened): readonly string[] {
  // Few workload programs survive a crash, and many cannot handle packet loss. Faults are left to `hearsay hunt`.
  if (runsWorkload(measures)) return [];
  const hasFailureDetector = "falseAlarmsPerNodeHour" in measures;
  const crash = hasFailureDetector ? CRASH.withDetector : CRASH.withoutDetector;
  return [...LOSS, "--crash", crash];
}

function runsWorkload(measures: object): boolean {
  return "messagesPerOperation" in measures;
}

/** The names of the costs and times to compare. The times are chosen from the scenario's headline measures. */
function measuresIn({ scenario, measures = {} }: Opened): string[] {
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
function rowsOf(rounds: readonly RunPair[], plan: FilePlan): TimingRow[] {
  const { opened } = rounds[0]!;
  const trials = trialPairs(rounds);
  const lacksProbes = trials.some(({ base, head }) =>
    [base, head].some(({ metrics }) => metrics["withoutProbes"] === 1),
  );
  const names = [opened.head, opened.base]
    .flatMap(measuresIn)
    .map((name) => (lacksProbes ? name.replace(/^spreadMs/, "stableMs") : name));
  return [...new Set(names)].map((metric) => {
    const fields = { metric, unit: UNITS[metric] ?? "ms", size: opened.head.scenario.nodes };
    if (trials.some(({ head }) => head.metrics[metric] === undefined))
      return { ...noteRow(plan, "missing-head", "only the base has it"), ...fields };
    if (trials.some(({ base }) => base.metrics[metric] === undefined))
      return { ...noteRow(plan, "missing-base", "only the head has it"), ...fields };
    const pairs = trials.map(({ base, head }): Pair => [
      base.metrics[metric] ?? null,
      head.metrics[metric] ?? null,
    ]);
    const note = lacksProbes && metric.startsWith("stableMs") ? WITHOUT_PROBES : null;
    return withSeeds({ ...noteRow(plan, "measured", note), ...fields }, pairs);
  });
}
