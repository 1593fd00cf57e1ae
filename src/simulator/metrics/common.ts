/** Declares the measures that all models share, and the names under which records store them. */
import type { Protocol } from "../../protocols/protocol.js";
import type { MeasureText, MeasureUnit } from "../../protocols/measure-text.js";
import { isRumorModel } from "../../protocols/shared/kinds.js";
import { COVERAGE_PERCENTS, timeToName } from "./coverage.js";
import type { Effect } from "../settings/faults.js";

export interface Measure extends MeasureText {
  readonly name: string;
  /** Replaces `says` at the start of a sentence. */
  readonly leads?: string;
  /** The total that this rate is made from; see rates.ts. */
  readonly rateOf?: string;
}

export type FaultTime = { readonly ms: number } | { readonly rounds: number };

/** An outage or a partition. */
export interface Fault {
  readonly from?: FaultTime;
  readonly until?: unknown;
  readonly every?: FaultTime | null;
  readonly batches?: number;
  readonly partOf?: Fault;
}

/** The settings that decide which measures a run has. A Scenario fits this type. */
export interface MeasuredRun {
  readonly protocol: Pick<Protocol, "id" | "measures" | "kinds" | "endless" | "program">;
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

/**
 * Returns the reason why a run lacks a measure, or undefined if it has it. Each check below is named for the runs that
 * have the measure: `inZones` gives a reason for a run without zones.
 */
type Absence = (run: MeasuredRun) => string | undefined;

export const onEventClock: Absence = ({ clock }) =>
  clock.kind === "event" ? undefined : "requires an event clock (--clock event, or a latency)";
const inZones: Absence = ({ network }) =>
  network.zones === undefined ? "requires a network with data centres (dcs)" : undefined;
const withBattery: Absence = ({ network }) =>
  network.environment?.energy === undefined
    ? "requires the nodes' power draw (environment.awakeMilliwatts)"
    : undefined;
const amongViews: Absence = ({ network }) =>
  network.topology?.views === undefined
    ? "requires a network whose nodes exchange views (--network cyclon)"
    : undefined;
/** A rumor model is one that is not a program and declares no measures of its own. */
const ofRumors: Absence = ({ protocol }) =>
  isRumorModel(protocol) ? undefined : `does not apply: ${protocol.id} spreads no single rumor`;
/** Coverage needs a model that spreads something. One that only monitors nodes counts all as covered from the start. */
const ofSpread: Absence = ({ protocol }) => {
  if (protocol.measures?.spreadsNothing === true) return `is not a measure of ${protocol.id}`;
  // `covered` is the index of the cell (accumulator) that counts the covered nodes.
  const coverageCell = protocol.measures?.cells[protocol.measures.covered ?? 0]?.name;
  const onlyMonitorsNodes = coverageCell === "observers";
  if (!onlyMonitorsNodes) return undefined;
  return protocol.measures?.named?.["agreement"] === undefined
    ? `does not apply: ${protocol.id} monitors nodes and spreads no news`
    : `is not a measure of ${protocol.id}; use agreement, the time until a change reaches all nodes`;
};
const ofSpreadWithEnd: Absence = (run) =>
  ofSpread(run) ??
  (run.protocol.endless === true
    ? `does not apply: ${run.protocol.id} runs continuously`
    : undefined);

/** The name of a time-to-coverage measure, such as "timeTo99_9". */
function timeToMeasure(percent: number): string {
  return `timeTo${String(percent).replace(".", "_")}`;
}

/**
 * The measures of coverage.
 * @param reached what covered nodes do: "know", "have all entries"
 */
export function spreadMeasures(reached = "know"): Measure[] {
  // Rumor models keep the default verb, and get shorter texts.
  const isRumor = reached === "know";
  const times = COVERAGE_PERCENTS.toReversed().map((percent): Measure => {
    const share = percent === 100 ? "all" : `${percent} %`;
    const nodes = percent === 100 ? "all nodes" : `${percent} % of the nodes`;
    return {
      name: timeToMeasure(percent),
      unit: "time",
      better: "lower",
      meaning: `until ${nodes} ${reached}`,
      label: `time until ${share} ${reached}`,
      says: `${isRumor && percent < 100 ? share : nodes} ${reached} after #`,
      never: `${percent === 100 ? "not" : "fewer than"} ${nodes} ${isRumor ? "are reached" : reached}`,
    };
  });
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

interface CommonMeasure extends Measure {
  /** Default: every run has the measure. */
  readonly absence?: Absence;
}

/** A cost: it accumulates over a trial, and lower is better. */
const COST = { better: "lower", total: true } as const;

/** In the texts, `#` stands for the value. The fields are described in MeasureText. */
export const COMMON: readonly CommonMeasure[] = [
  ...spreadMeasures().map((measure) => ({
    ...measure,
    absence: measure.unit === "time" ? ofSpreadWithEnd : ofSpread,
  })),
  {
    name: "diedOut",
    unit: "share",
    better: "lower",
    meaning: "trials in which the rumor stops before half of the nodes know it",
    label: "share of trials in which the rumor dies out",
    says: "the rumor dies out in # of the trials",
    absence: ofRumors,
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
    absence: ofRumors,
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
    absence: onEventClock,
  },
  {
    name: "crossDcBytes",
    unit: "bytes",
    ...COST,
    meaning: "between data centres",
    label: "traffic between data centres",
    says: "# cross between data centres",
    absence: inZones,
  },
  {
    name: "crossDcShare",
    unit: "share",
    better: "lower",
    meaning: "bytes between data centres, as a share of all bytes",
    label: "share of traffic between data centres",
    says: "# of the bytes cross between data centres",
    absence: inZones,
  },
  {
    name: "crossRackBytes",
    unit: "bytes",
    ...COST,
    meaning: "between racks of a data centre",
    label: "traffic between racks",
    absence: inZones,
  },
  {
    name: "crossRackShare",
    unit: "share",
    better: "lower",
    meaning: "bytes between racks of a data centre, as a share of all bytes",
    label: "share of traffic between racks",
    absence: inZones,
  },
  {
    name: "joulesPerNode",
    unit: "joules",
    ...COST,
    meaning: "that a node consumes in a trial",
    label: "energy per node",
    says: "# per node",
    leads: "a node uses #",
    absence: withBattery,
  },
  {
    name: "joulesPerReached",
    unit: "joules",
    ...COST,
    meaning: "consumed by all nodes, per informed node",
    label: "energy per node that knows",
    says: "# per informed node",
    absence: withBattery,
  },
  {
    name: "viewBytesPerNode",
    unit: "bytes",
    ...COST,
    meaning: "that a node sends for peer discovery, on top of the protocol's traffic",
    label: "traffic for views per node",
    says: "# per node for views",
    absence: amongViews,
  },
  {
    name: "viewMessagesPerNode",
    unit: "number",
    total: true,
    meaning: "messages in which a node exchanges views",
    absence: amongViews,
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
];

/** Records store each time such as timeTo99 also under a name with its unit: roundsTo99 or latencyMsTo99. */
export const STORED_TIMES: readonly (Measure & { readonly standsFor: string })[] = (
  [
    ["round", "rounds"],
    ["event", "ms"],
  ] as const satisfies [string, MeasureUnit][]
).flatMap(([clock, unit]) =>
  COVERAGE_PERCENTS.map((percent) => {
    const standsFor = timeToMeasure(percent);
    const measure = spreadMeasures().find(({ name }) => name === standsFor)!;
    return { ...measure, name: timeToName(clock, percent), unit, standsFor };
  }),
);

/** The measures of how long the machine took. Only these differ between backends and between numbers of workers. */
export const MACHINE_TIMES: readonly string[] = ["elapsedMs", "nsPerNodeRound"];
