/**
 * Declares the measures that all models share, and the names under which records store them. Each measure has texts for
 * reports, in which # stands for its value:
 * - `meaning` explains it. For a time, bytes or joules it continues the unit's word: "bytes" + "that a node sends".
 * - `label` is the head of its column.
 * - `says` states it in a headline. `one` replaces that for the value 1, `none` for 0, and `never` for no value.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { MeasureText } from "../../protocols/measure-text.js";
import { isRumorModel } from "../../protocols/shared/kinds.js";
import { COVERAGE_PERCENTS, timeToMeasure } from "./coverage.js";
import { KERNEL_TIME_TEXTS } from "./kernel-times.js";
import type { Effect } from "../settings/faults.js";

export interface Measure extends MeasureText {
  readonly name: string;
  /** Replaces `says` at the start of a sentence. */
  readonly leads?: string;
  /** For a rate: the name of the measure that is divided by the trial's length to give it. */
  readonly rateOf?: string;
}

/** The measures that need a count of the choices of peers. */
export const LOAD_MEASURES: readonly string[] = ["busiestLoad", "neverChosenShare"];

export type FaultTime = { readonly ms: number } | { readonly rounds: number };

/** An outage or a partition. */
export interface Fault {
  readonly from?: FaultTime;
  readonly until?: unknown;
  /** The interval at which the fault repeats. */
  readonly every?: FaultTime | null;
  /** For a rolling restart: how many groups of nodes go down in turn. */
  readonly batches?: number;
  /** For the outage of one such group: the whole rolling restart. */
  readonly partOf?: Fault;
}

/** The settings that decide which measures a run has. A Scenario fits this type. */
export interface MeasuredRun {
  readonly protocol: Pick<Protocol, "id" | "measures" | "kinds" | "endless" | "program">;
  readonly countsLoad?: boolean;
  readonly clock: {
    readonly kind: "round" | "event";
    readonly tickMs?: number;
    readonly periodTicks?: number;
  };
  readonly network: {
    readonly zones?: unknown;
    readonly topology?: { readonly kind?: string; readonly views?: unknown };
    readonly environment?: {
      readonly outages: readonly (Fault & { readonly effect: Effect })[];
      readonly partitions?: readonly Fault[];
      readonly churn?: unknown;
      readonly energy?: unknown;
    };
  };
}

/** Checks one requirement of a measure. Returns why the run does not meet it, or undefined if it does. */
type Absence = (run: MeasuredRun) => string | undefined;

export const needsEventClock: Absence = ({ clock }) =>
  clock.kind === "event" ? undefined : "requires an event clock (--clock event, or a latency)";
const needsZones: Absence = ({ network }) =>
  network.zones === undefined ? "requires a network with data centres (dcs)" : undefined;
const needsCountedLoad: Absence = ({ countsLoad }) =>
  countsLoad === true ? undefined : "requires a model that takes a peer selection (--selection)";
const needsPowerDraw: Absence = ({ network }) =>
  network.environment?.energy === undefined
    ? "requires the nodes' power draw (environment.awakeMilliwatts)"
    : undefined;
const needsViews: Absence = ({ network }) =>
  network.topology?.views === undefined
    ? "requires a network whose nodes exchange views (--network cyclon)"
    : undefined;
const needsKernelTimes: Absence = ({ protocol }) =>
  protocol.measures?.timesKernels === true
    ? undefined
    : "requires a model that times its kernels (replica-sync)";
/** A rumor model is one that is not a program and declares no measures of its own. */
const needsRumor: Absence = ({ protocol }) =>
  isRumorModel(protocol)
    ? undefined
    : `does not apply: ${protocol.id} is not a single-rumor protocol`;
/** Coverage needs a model that spreads something. One that only monitors nodes counts all as covered from the start. */
const needsSpread: Absence = ({ protocol }) => {
  if (protocol.measures?.spreadsNothing === true) return `is not a measure of ${protocol.id}`;
  // A model counts nodes in named accumulators ("cells"), and `covered` is the index of the one that gives coverage.
  // In a failure detector, that cell is "observers": it counts the nodes that monitor others.
  const coverageCell = protocol.measures?.cells[protocol.measures.covered ?? 0]?.name;
  const onlyMonitorsNodes = coverageCell === "observers";
  if (!onlyMonitorsNodes) return undefined;
  return protocol.measures?.named?.["agreement"] === undefined
    ? `does not apply: ${protocol.id} monitors nodes and spreads no news`
    : `is not a measure of ${protocol.id}; use agreement, the time until news reaches all nodes`;
};
const needsSpreadWithEnd: Absence = (run) =>
  needsSpread(run) ??
  (run.protocol.endless === true
    ? `does not apply: ${run.protocol.id} runs continuously`
    : undefined);

/** What the covered nodes of a rumor model do. Measures with this verb get shorter texts. */
const RUMOR_VERB = "know";

/**
 * The measures of coverage: the time to each share of the nodes, and the shares reached and not reached at the end.
 * @param reached what covered nodes do: "know", "have all entries"
 */
export function spreadMeasures(reached: string = RUMOR_VERB): Measure[] {
  const isRumor = reached === RUMOR_VERB;
  const times = COVERAGE_PERCENTS.toReversed().map((percent): Measure => ({
    name: timeToMeasure(percent),
    unit: "time",
    better: "lower",
    ...timeTexts(percent, reached),
  }));
  const coverage: Measure = {
    name: "coverage",
    unit: "share",
    better: "higher",
    meaning: `nodes that ${reached} at the end, of all that are up or will return`,
    label: `share of nodes that ${reached}`,
    says: `# of the nodes ${reached}`,
  };
  const residue: Measure = {
    name: "residue",
    unit: "share",
    better: "lower",
    meaning: `nodes that do not ${reached} at the end, of all that are up or will return`,
    label: isRumor ? "share of nodes not reached" : `share of nodes that do not ${reached}`,
    says: isRumor ? "# of the nodes are not reached" : `# of the nodes do not ${reached}`,
    none: isRumor ? "without a missed node" : `in which all nodes ${reached}`,
  };
  return [...times, coverage, residue];
}

function timeTexts(percent: number, reached: string) {
  const isRumor = reached === RUMOR_VERB;
  const areReached = isRumor ? "are reached" : reached;
  if (percent === 100) {
    return {
      meaning: `until all nodes ${reached}`,
      label: `time until all ${reached}`,
      says: `all nodes ${reached} after #`,
      never: `not all nodes ${areReached}`,
    };
  }
  const share = `${percent} %`;
  const nodes = `${percent} % of the nodes`;
  return {
    meaning: `until ${nodes} ${reached}`,
    label: `time until ${share} ${reached}`,
    says: `${isRumor ? share : nodes} ${reached} after #`,
    never: `fewer than ${nodes} ${areReached}`,
  };
}

interface CommonMeasure extends Measure {
  /** Default: every run has the measure. */
  readonly absence?: Absence;
}

/** A cost: it accumulates over a trial, and lower is better. */
const COST = { better: "lower", total: true } as const;

/** The shared measures, the most important first. */
export const COMMON: readonly CommonMeasure[] = [
  ...spreadMeasures().map((measure) => ({
    ...measure,
    absence: measure.unit === "time" ? needsSpreadWithEnd : needsSpread,
  })),
  {
    name: "diedOut",
    unit: "share",
    better: "lower",
    meaning: "trials in which the rumor stops before half of the nodes know it",
    label: "share of trials in which the rumor dies out",
    says: "the rumor dies out in # of the trials",
    absence: needsRumor,
  },
  {
    name: "messagesPerNode",
    unit: "number",
    ...COST,
    meaning: "rumor messages sent per node",
    label: "rumor messages per node",
    says: "# rumor messages per node",
    leads: "a node sends # rumor messages",
    one: "# rumor message per node",
  },
  {
    name: "redundancy",
    unit: "number",
    better: "lower",
    meaning: "rumor messages that a node receives beyond the first",
    label: "redundant messages per node",
    says: "a node receives # redundant messages",
    absence: needsRumor,
  },
  {
    name: "bytesPerNode",
    unit: "bytes",
    ...COST,
    meaning: "that a node sends in a trial",
    label: "traffic per node",
    says: "# per node",
    leads: "a node sends #",
  },
  {
    name: "bytesPerNodeSecond",
    unit: "bytes/s",
    better: "lower",
    meaning: "that a node sends",
    label: "send rate per node",
    says: "# per node",
    leads: "a node sends #",
    absence: needsEventClock,
  },
  {
    name: "busiestLoad",
    unit: "number",
    better: "lower",
    meaning: "how often the busiest node is chosen as a peer, as a multiple of the mean",
    label: "busiest node's load",
    says: "the busiest node has # times the mean load",
    absence: needsCountedLoad,
  },
  {
    name: "neverChosenShare",
    unit: "share",
    better: "lower",
    meaning: "nodes that are never chosen as a peer",
    label: "nodes never chosen",
    says: "# of the nodes are never chosen",
    absence: needsCountedLoad,
  },
  {
    name: "crossDcBytes",
    unit: "bytes",
    ...COST,
    meaning: "between data centres",
    label: "traffic between data centres",
    says: "# cross between data centres",
    absence: needsZones,
  },
  {
    name: "crossDcShare",
    unit: "share",
    better: "lower",
    meaning: "bytes between data centres, as a share of all bytes",
    label: "share of traffic between data centres",
    says: "# of the bytes cross between data centres",
    absence: needsZones,
  },
  {
    name: "crossRackBytes",
    unit: "bytes",
    ...COST,
    meaning: "between racks of a data centre",
    label: "traffic between racks",
    absence: needsZones,
  },
  {
    name: "crossRackShare",
    unit: "share",
    better: "lower",
    meaning: "bytes between racks of a data centre, as a share of all bytes",
    label: "share of traffic between racks",
    absence: needsZones,
  },
  {
    name: "joulesPerNode",
    unit: "joules",
    ...COST,
    meaning: "that a node consumes in a trial",
    label: "energy per node",
    says: "# per node",
    leads: "a node uses #",
    absence: needsPowerDraw,
  },
  {
    name: "joulesPerReached",
    unit: "joules",
    ...COST,
    meaning: "consumed by all nodes, per informed node",
    label: "energy per node that knows",
    says: "# per informed node",
    absence: needsPowerDraw,
  },
  {
    name: "viewBytesPerNode",
    unit: "bytes",
    ...COST,
    meaning: "that a node sends for peer discovery, on top of the protocol's traffic",
    label: "traffic for views per node",
    says: "# per node for views",
    absence: needsViews,
  },
  {
    name: "viewMessagesPerNode",
    unit: "number",
    total: true,
    meaning: "messages in which a node exchanges views",
    absence: needsViews,
  },
  { name: "messages", unit: "number", total: true, meaning: "total rumor messages sent" },
  {
    name: "requests",
    unit: "number",
    total: true,
    meaning: "total messages sent without the rumor",
  },
  { name: "lost", unit: "number", total: true, meaning: "total rumor messages lost" },
  { name: "bytes", unit: "bytes", total: true, meaning: "that all nodes send" },
  {
    name: "rounds",
    unit: "rounds",
    meaning: "that a trial lasted",
    label: "length of a trial",
    says: "a trial lasts #",
  },
  {
    name: "elapsedMs",
    unit: "ms",
    better: "lower",
    meaning: "that this machine took to simulate a trial",
  },
  {
    name: "nsPerNodeRound",
    unit: "ns",
    better: "lower",
    meaning: "that this machine took per node per round",
  },
  ...Object.entries(KERNEL_TIME_TEXTS).map(([name, text]) => {
    return { name, ...text, absence: needsKernelTimes };
  }),
];

/** The measures of how long the machine took. Only these differ between backends and between numbers of workers. */
export const MACHINE_TIMES: readonly string[] = [
  "elapsedMs",
  "nsPerNodeRound",
  ...Object.keys(KERNEL_TIME_TEXTS),
];
