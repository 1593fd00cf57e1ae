/**
 * State and messages of a Redis Cluster's bus, and the sizes that follow from the settings.
 *
 * Each node has a table of the cluster. A "column" is its entry about one node: the last pong, the flags PFAIL
 * (suspected) and FAIL (confirmed by a majority of masters), and the masters' reports that the node is failing.
 *
 * A full table has a column for every node. A large cluster uses a "reduced" table, with columns for only a sample.
 * That sample includes the "tracked" nodes, on which failure detection is measured. `subjects` is their number.
 */
import type { Model, SizeSettings } from "../model.js";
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
/** How many messages all nodes together may send in one run of the "cron", each node's periodic task. */
export const BURST_TOTAL = 262_144;
/** A node's share of BURST_TOTAL is at least this. */
const BURST_MIN = 4;
const GOSSIP_ENTRIES_MIN = 3;
/** From this many masters on, reports are counted in units of several, so that a count fits in 16 bits. */
const COUNT_MAX = 32_768;
/**
 * How a column stores its failure reports, from the most to the least detailed (steps/reports.ts). "times" has the time
 * of each master's report. "marks" has a bit per master for each of the last two time windows. "counts" has only the
 * number of reports in each of these windows.
 */
const REPORT_FORMS = ["times", "marks", "counts"] as const;
type ReportForm = (typeof REPORT_FORMS)[number];
/** Running totals. An "adoption" is a node learning of a new master, and a "mention" is a received gossip entry. */
export const TALLIES = ["falsePfails", "elections", "promotions", "adoptions", "mentions"] as const;

/** The number of groups. A "group" is an initial master with its replicas. */
export function groupsOf({ nodes, parameters }: Cluster): number {
  return Math.ceil(nodes / (1 + parameters.replicas));
}

/** The size of one column's failure reports in each form: that of the types Times, Marks and Counts below. */
function reportBytesPerColumn(cluster: Cluster): Record<ReportForm, number> {
  const masters = groupsOf(cluster);
  const bitSetBytes = 4 * Math.ceil(masters / 32);
  return { times: 2 * masters, marks: 2 * bitSetBytes, counts: 4 };
}
/** The size of all failure reports of one node. */
function reportBytesPerNode(cluster: Cluster, form: ReportForm): number {
  return columnsOf(cluster) * reportBytesPerColumn(cluster)[form];
}
/** The bytes that each node has for failure reports. */
function reportCapacity({ nodes, parameters }: Cluster): number {
  return (parameters.reportMegabytes * 2 ** 20) / nodes;
}
/** The most detailed form that fits in memory. */
function reportFormOf(cluster: Cluster): ReportForm {
  if (reportBytesPerNode(cluster, "times") <= reportCapacity(cluster)) return "times";
  if (reportBytesPerNode(cluster, "marks") <= reportCapacity(cluster)) return "marks";
  return "counts";
}

/**
 * The number of columns in a node's table: one per node, if the parameter `columns` allows that. A reduced table is
 * also limited by the memory for reports in the "marks" form, and its size is a multiple of the tracked nodes' number.
 */
export function columnsOf(cluster: Cluster): number {
  const { columns, subjects } = cluster.parameters;
  if (cluster.nodes <= columns) return cluster.nodes;
  const columnsThatFit = Math.floor(reportCapacity(cluster) / reportBytesPerColumn(cluster).marks);
  const columnsPerTracked = Math.max(1, Math.floor(Math.min(columnsThatFit, columns) / subjects));
  return subjects * columnsPerTracked;
}
const isReduced = (cluster: Cluster): boolean => columnsOf(cluster) < cluster.nodes;
const columnWords = (cluster: Cluster): number => Math.ceil(columnsOf(cluster) / 32);

/**
 * The number of random nodes that a ping or pong gossips about, besides the PFAIL nodes. It never gossips about its
 * sender or receiver.
 */
function entriesOf({ nodes, parameters }: Cluster): number {
  const wanted = Math.max(GOSSIP_ENTRIES_MIN, Math.floor(nodes / parameters.gossipDivisor));
  return Math.min(wanted, Math.max(0, nodes - 2));
}
/** The node timeout in tenths of a second. */
const timeoutOf = ({ parameters }: Cluster): number => Math.floor(parameters.nodeTimeout / 100);

/** The 32-bit words that fill up a node's row to whole cache lines. */
function rowPadding(cluster: SizeSettings<ParameterName>): number {
  const rowWords = sizeOf(model, "Row", cluster) / 4;
  return (LINE_WORDS - (rowWords % LINE_WORDS)) % LINE_WORDS;
}

/**
 * A node's frequently used state. In a type, `?` allows null, `:16` is a width in bits, and `[n]` makes a list whose
 * length is one of the model's `sizes`.
 */
const row = {
  // An epoch is Redis's logical clock. Each election starts a new one.
  currentEpoch: "u32",
  lastVoteEpoch: "u32",
  // The tick of a replica's election, the epoch that it asks votes for, and its votes.
  electionAt: "u32?",
  electionEpoch: "u32",
  votes: "u32",
  // The broadcasts in progress: that this column is FAIL, a request for votes, or a won election. They take several
  // cron runs, and go on at `nextReceiver`.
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
  unannounced: "Columns", // FAIL is still to be broadcast.
  awaited: "Columns", // A ping has no pong yet.
  reported: "Columns", // There may be failure reports.
  // For each block of 32 columns, the earliest time at which a new ping can be due, in tenths of a second.
  nextWatch: "u32[columnWords]",
};

export const model: Model<ParameterName> = {
  caps: {
    epochs: {
      meaning: "the model ignored failovers after epoch 4,095",
      remedy: "use more trials instead of longer ones",
    },
    pings: {
      meaning:
        "the model dropped pings, because all nodes together may send only 262,144 messages in 100 ms",
      remedy: "use fewer nodes or a longer nodeTimeout",
    },
  },
  sizes: {
    columns: columnsOf,
    columnWords,
    rowPadding,

    // The length of the list `columnNodes`, which only a reduced table needs.
    listedColumns: (cluster) => (isReduced(cluster) ? columnsOf(cluster) : 0),
    // In a reduced table: the distance between the ids of tracked nodes.
    stride: ({ nodes, parameters }) => Math.floor(nodes / parameters.subjects),
    // In a reduced table: the columns per tracked node.
    subjectColumns: (cluster) => Math.floor(columnsOf(cluster) / cluster.parameters.subjects),

    groupSize: ({ parameters }) => parameters.replicas + 1,
    groups: groupsOf,
    // The length of the lists `seats` and `seated`, which map nodes to their places in the groups and back.
    seats: (cluster) => (isReduced(cluster) ? 0 : cluster.nodes),
    // A majority of the masters, which it takes to confirm a FAIL or to win an election.
    quorum: (cluster) => Math.floor(groupsOf(cluster) / 2) + 1,

    // Times, in tenths of a second. `validity` is how long a failure report counts.
    timeout: timeoutOf,
    halfTimeout: (cluster) => Math.floor(timeoutOf(cluster) / 2),
    validity: (cluster) => Math.floor(cluster.parameters.reportValidity * timeoutOf(cluster)),

    // A node's share of BURST_TOTAL.
    burst: ({ nodes }) => Math.max(BURST_MIN, Math.floor(BURST_TOTAL / nodes)),
    entries: entriesOf,
    // Room for a message's gossip entries, plus one. A message stores only the entries about nodes that have a column.
    entryCapacity: (cluster) =>
      Math.ceil(columnsOf(cluster) * (entriesOf(cluster) / Math.max(1, cluster.nodes - 2))) + 1,

    reportForm: (cluster) => REPORT_FORMS.indexOf(reportFormOf(cluster)),
    reportBytes: (cluster) => reportBytesPerNode(cluster, reportFormOf(cluster)),
    // In the "counts" form: the number of reports that a count of 1 stands for.
    countUnit: (cluster) => Math.floor(groupsOf(cluster) / COUNT_MAX) + 1,
  },
  enums: { ReportForm: REPORT_FORMS },
  types: {
    Columns: "bits[columns]",
    Row: row,
    // A time per column, in tenths of a second.
    Stamps: "u16[columns]",
    // Who owns a group's hash slots, and so is its master: a position in the group, and the epoch in which that node
    // won them (Redis's configEpoch). It is kept in the initial master's column.
    Owner: { member: "u32:4", epoch: "u32:12" },
    // The failure reports of one column in each form, and then those of a whole table.
    Times: "u16[groups]",
    Marks: { recent: "bits[groups]", older: "bits[groups]" },
    Counts: { recent: "u16", older: "u16" },
    ReportTimes: "Times[columns]",
    ReportMarks: "Marks[columns]",
    ReportCounts: "Counts[columns]",
    // A gossip entry about one node. `wellColumn` reads the same 16 bits as `column` and `isFail` together (`@0`).
    // If the node is well (not FAIL), it therefore equals `column`, and is faster because it needs no masking.
    Entry: { column: "u32:15", isFail: "bool:1", pong: "u16", wellColumn: "u16 @0" },
    // The body of a ping or pong: the sender's claim to its hash slots, its PFAIL columns, and `length` gossip entries.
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
    // For each column: the last pong, the unanswered ping, the FAIL flag, and the last vote to replace that master.
    pongs: "Stamps",
    pings: "Stamps",
    failTimes: "Stamps",
    voteTimes: "Stamps",
    owners: "Owner[columns]",
    // Raw bytes, which the steps view as ReportTimes, ReportMarks or ReportCounts.
    reports: "u8[reportBytes]",
    // When a replica lost the link to its master, in tenths of a second; 0 while it has one.
    unlinkedAt: "u32",
  },
  // State that exists once for the whole cluster.
  world: {
    // For the "counts" form: the masters that report each column as failing, per engine shard, in the last two ticks.
    reporters: "u32[2][shards][columns] scratch",
    // The node of each column of a reduced table.
    columnNodes: "Node[listedColumns] scratch",
    // A node's "seat" is `group * groupSize + position in the group`. These list the seat of each node, and the node
    // in each seat. With a reduced table both are empty, and a seat equals the id.
    seats: "u32[seats] scratch",
    seated: "Node[seats] scratch",
  },
  tallies: { tallies: f64s(TALLIES) },
  // The columns that are ruled out while a node chooses the gossip entries of one message.
  scratch: { taken: "Columns" },
  messages: {
    ping: { epoch: "u32", beat: "Beat" },
    pong: "ping",
    fail: { epoch: "u32", column: "u32" },
    // Tells a deposed master who owns its hash slots now. `slots` is the column that holds the group's Owner.
    update: { epoch: "u32", slots: "u32", configEpoch: "u32", member: "u32" },
    // A replica's request for a vote, and a master's vote.
    authRequest: { epoch: "u32", configEpoch: "u32" },
    authAck: { epoch: "u32" },
  },
  // The engine counts these messages as carrying data, and the others as control messages.
  copies: ["pong", "fail", "update", "authRequest", "authAck"],
};

/**
 * Lists the arrays in memory that hold the state above, with options that `model` cannot express. `ahead` prefetches a
 * receiver's part of an array. `digest` says whether the array enters the trial's hash.
 */
export function fields(settings: ProtocolSettings<ParameterName>): ReturnType<Protocol["fields"]> {
  // Prefetch only the short rows of a reduced table. A message touches little of a full table's row.
  const ahead = isReduced(settings);
  return [
    believerField(settings),
    ...["rows", "pongs"].map((name) => modelField(name, { ahead })),
    ...["pings", "failTimes", "voteTimes", "owners"].map((name) => modelField(name)),
    modelField("reports", { digest: reportFormOf(settings) === "counts" }),
    modelField("unlinkedAt", { digest: false }),
  ];
}
