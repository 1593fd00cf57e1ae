/**
 * State and messages of a Redis Cluster's bus, and the sizes that follow from the settings.
 * - Each node has a table of the cluster. A *column* is its entry about one node: pong time, flags and failure reports.
 * - A full table has a column for every node. A large cluster uses a *reduced* table, which has columns only for the
 *   tracked nodes and a sample of the others (steps/table.ts).
 * - A *group* is an initial master with its replicas. A node's *seat* is `group * groupSize + position in the group`
 *   (steps/seats.ts).
 */
import type { Model } from "../model.js";
import { sizeOf } from "../model-layout.js";
import type { Parameters, Protocol, ProtocolSettings } from "../protocol.js";
import { believerField } from "../shared/detector.js";
import { modelField } from "../shared/fields.js";
import { f64s } from "../shared/measure.js";

/** The parameters on which the sizes depend. */
export type ParameterName =
  | "subjects"
  | "columns"
  | "replicas"
  | "nodeTimeout"
  | "gossipDivisor"
  | "reportValidity"
  | "reportMegabytes";
interface Cluster {
  readonly nodes: number;
  readonly parameters: Parameters<ParameterName>;
}

/** The 32-bit words in a cache line. Each node's row is padded to a multiple of this. */
const LINE_WORDS = 16;
/** The cluster-wide message budget per cron run, and the minimum budget per node. */
export const BURST_TOTAL = 262_144;
const BURST_MIN = 4;
const ENTRIES_MIN = 3;
/** A count of reports has 16 bits. Larger clusters count in units of several reports. */
const COUNT_MAX = 32_768;
/**
 * How a column stores its failure reports, from the most to the least detailed (steps/reports.ts). "times" has the time
 * of each master's report. "marks" has a bit per master for each of the last two time windows. "counts" has only the
 * number of reports in each of these windows.
 */
const REPORT_FORMS = ["times", "marks", "counts"];
export const TALLIES = ["falsePfails", "elections", "promotions", "adoptions", "mentions"] as const;

/** The number of groups: the initial masters, each with its replicas. */
export function groupsOf({ nodes, parameters }: Cluster): number {
  return Math.ceil(nodes / (1 + parameters.replicas));
}

/** Bytes of a column's failure reports, for each of REPORT_FORMS. */
function reportBytes(cluster: Cluster): readonly [number, number, number] {
  return [2 * groupsOf(cluster), 8 * Math.ceil(groupsOf(cluster) / 32), 4];
}
/** The bytes that each node has for failure reports. */
function reportCapacity({ nodes, parameters }: Cluster): number {
  return (parameters.reportMegabytes * 2 ** 20) / nodes;
}
/** The index in REPORT_FORMS of the most detailed form that fits in memory. */
function reportForm(cluster: Cluster): 0 | 1 | 2 {
  const [timesFit, marksFit] = reportBytes(cluster).map(
    (bytes) => bytes * columnsOf(cluster) <= reportCapacity(cluster),
  );
  return timesFit ? 0 : marksFit ? 1 : 2;
}

/**
 * The number of columns in a node's table: one per node in a small cluster. Otherwise each tracked node gets the same
 * number of columns, limited by the memory for failure reports. Fewer columns cause larger ping waves.
 */
export function columnsOf(cluster: Cluster): number {
  const { columns, subjects } = cluster.parameters;
  if (cluster.nodes <= columns) return cluster.nodes;
  const [, marksBytes] = reportBytes(cluster);
  const capacity = Math.floor(reportCapacity(cluster) / marksBytes);
  return subjects * Math.max(1, Math.floor(Math.min(capacity, columns) / subjects));
}
const columnWords = (cluster: Cluster): number => Math.ceil(columnsOf(cluster) / 32);

/** The entries of a gossip section, besides those about PFAIL nodes. */
function entriesOf({ nodes, parameters }: Cluster): number {
  const wanted = Math.max(ENTRIES_MIN, Math.floor(nodes / parameters.gossipDivisor));
  return Math.min(wanted, Math.max(0, nodes - 2));
}
/** The node timeout in tenths of a second. */
const timeoutOf = ({ parameters }: Cluster): number => Math.floor(parameters.nodeTimeout / 100);

/** A node's frequently used state: its epochs, its election, its pending broadcasts, and its flags for each column. */
const row = {
  currentEpoch: "u32",
  lastVoteEpoch: "u32",
  // The tick of a replica's election, the epoch that it asks votes for, and its votes.
  electionAt: "u32?",
  electionEpoch: "u32",
  votes: "u32",
  // The broadcast that the node is sending, and its next receiver.
  announcedFail: "u32?:16",
  isAsking: "bool:1",
  hasWon: "bool:1",
  nextReceiver: "u32",
  // The number of the time window to which the `recent` marks or counts of reports belong.
  window: "u32",
  // With a reduced table, the pings that did not fit into earlier cron runs and are still to be sent.
  owedPings: "u32",
  // The columns of the nodes that this node has flagged as PFAIL, and as FAIL.
  pfails: "Columns",
  fails: "Columns",
  // Sets of columns: FAIL is still to be broadcast; a ping has no pong yet; there may be failure reports.
  unannounced: "Columns",
  awaited: "Columns",
  reported: "Columns",
  // For each block of 32 columns, the earliest time at which a new ping can be due, in tenths of a second.
  nextWatch: "u32[columnWords]",
};

export const model: Model<ParameterName> = {
  sizes: {
    columns: columnsOf,
    columnWords,
    rowPadding: (cluster) =>
      (LINE_WORDS - ((sizeOf(model, "Row", cluster) / 4) % LINE_WORDS)) % LINE_WORDS,
    // Reduced tables only: the column count, the id distance between tracked nodes, and the columns per tracked node.
    listedColumns: (cluster) => (columnsOf(cluster) < cluster.nodes ? columnsOf(cluster) : 0),
    stride: ({ nodes, parameters }) => Math.floor(nodes / parameters.subjects),
    subjectColumns: (cluster) => Math.floor(columnsOf(cluster) / cluster.parameters.subjects),
    groupSize: ({ parameters }) => parameters.replicas + 1,
    groups: groupsOf,
    seats: (cluster) => (columnsOf(cluster) < cluster.nodes ? 0 : cluster.nodes),
    quorum: (cluster) => Math.floor(groupsOf(cluster) / 2) + 1,
    // The next three are in tenths of a second.
    timeout: timeoutOf,
    halfTimeout: (cluster) => Math.floor(timeoutOf(cluster) / 2),
    validity: (cluster) => Math.floor(cluster.parameters.reportValidity * timeoutOf(cluster)),
    burst: ({ nodes }) => Math.max(BURST_MIN, Math.floor(BURST_TOTAL / nodes)),
    entries: entriesOf,
    // Room for a gossip section. A reduced table stores only the entries that fall on its columns. One slot is spare.
    entryCapacity: (cluster) =>
      Math.ceil(columnsOf(cluster) * (entriesOf(cluster) / Math.max(1, cluster.nodes - 2))) + 1,
    reportForm,
    reportBytes: (cluster) => columnsOf(cluster) * reportBytes(cluster)[reportForm(cluster)],
    countUnit: (cluster) => Math.floor(groupsOf(cluster) / COUNT_MAX) + 1,
  },
  enums: { ReportForm: REPORT_FORMS },
  types: {
    Columns: "bits[columns]",
    Row: row,
    // A time per column, in tenths of a second.
    Stamps: "u16[columns]",
    // Who owns a group's slots: a position in the group, and its configEpoch. Kept in the initial master's column.
    Owner: { member: "u32:4", epoch: "u32:12" },
    Times: "u16[groups]",
    Marks: { recent: "bits[groups]", older: "bits[groups]" },
    Counts: { recent: "u16", older: "u16" },
    ReportTimes: "Times[columns]",
    ReportMarks: "Marks[columns]",
    ReportCounts: "Counts[columns]",
    // A gossip entry about one node. `wellColumn` overlays `column` and `isFail`. If the node is well (not FAIL), it
    // therefore equals `column`, and is faster to read because it needs no masking.
    Entry: { column: "u32:15", isFail: "bool:1", pong: "u16", wellColumn: "u16 @0" },
    // The body of a ping or pong: the sender's claim to its slots, and a gossip section.
    Beat: {
      isMaster: "bool:1",
      configEpoch: "u32:31",
      length: "u16",
      hasPfails: "bool:1",
      hasFails: "bool:1",
      pfails: "Columns",
      entries: "Entry[entryCapacity]",
    },
  },
  node: {
    rows: { ...row, _padding: "u32[rowPadding]" },
    pongs: "Stamps",
    pings: "Stamps",
    failTimes: "Stamps",
    voteTimes: "Stamps",
    owners: "Owner[columns]",
    reports: "u8[reportBytes]",
    // When a replica lost the link to its master, in tenths of a second; 0 while it has one.
    unlinkedAt: "u32",
  },
  world: {
    // For the "counts" form: the masters that report each column as failing, per engine shard, in the last two ticks.
    reporters: "u32[2][shards][columns] scratch",
    columnNodes: "Node[listedColumns] scratch",
    // The seat of each node, and the node in each seat. With a reduced table both are empty, and a seat equals the id.
    seats: "u32[seats] scratch",
    seated: "Node[seats] scratch",
  },
  tallies: { tallies: f64s(TALLIES) },
  scratch: { taken: "Columns" },
  messages: {
    ping: { epoch: "u32", beat: "Beat" },
    pong: "ping",
    fail: { epoch: "u32", column: "u32" },
    update: { epoch: "u32", slots: "u32", configEpoch: "u32", member: "u32" },
    authRequest: { epoch: "u32", configEpoch: "u32" },
    authAck: { epoch: "u32" },
  },
  copies: ["pong", "fail", "update", "authRequest", "authAck"],
};

/** The fields of the nodes. Some of their flags depend on the settings, which a model cannot express. */
export function fields(settings: ProtocolSettings<ParameterName>): ReturnType<Protocol["fields"]> {
  // Prefetch only the short rows of a reduced table. A message touches little of a full table's row.
  const ahead = columnsOf(settings) < settings.nodes;
  return [
    believerField(settings),
    ...["rows", "pongs"].map((name) => modelField(name, { ahead })),
    ...["pings", "failTimes", "voteTimes", "owners"].map((name) => modelField(name)),
    modelField("reports", { digest: REPORT_FORMS[reportForm(settings)] === "counts" }),
    modelField("unlinkedAt", { digest: false }),
  ];
}
