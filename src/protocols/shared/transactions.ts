/**
 * Shared declarations of the relays of Bitcoin transactions ("items"). Their steps are in steps/transactions.ts.
 *
 * A node announces transactions to a peer when a "clock" fires, after a random delay. Each outbound ("dialled") peer
 * has its own clock, and the inbound peers ("callers") share one.
 */
import type { FieldSpec } from "../../shared/memory/layout.js";
import { sum } from "../../shared/statistics/sum.js";
import type { Answers } from "../measure-text.js";
import type { Model } from "../model.js";
import type { Measures, Protocol, ProtocolSettings } from "../protocol.js";
import {
  deliveryTimes,
  ITEM_COUNTERS,
  itemFields,
  itemMeasures,
  itemDefaults,
  itemModel,
  itemSets,
  withItems,
  withSource,
  itemParameters,
  itemRelay,
  lastValues,
} from "./items.js";
import { whole, share } from "./parameters.js";
import { Counters } from "./counters.js";
import { measure, parameterIn } from "./measure.js";
import { diskParameter, keepsDisk, KEPT, LOST } from "./disk.js";
import { modelField } from "./fields.js";
import { REACH, TIMES, type Limitation, type LimitedRun } from "../limitations.js";
import { largeUnderLoss } from "./large-messages.js";

/** The overhead of a message under BIP 324: length (3 bytes), header (1), type (1) and authentication tag (16). */
const FRAME_BYTES = 21;
/** GETDATA_TX_INTERVAL of node/txdownloadman.h. */
const REQUEST_TIMEOUT_MS = 60_000;

/** The leading parameters of every protocol in this family. The lists are [default, minimum, maximum]. */
export const transactionParameters = {
  ...itemParameters,
  dialledMs: whole(
    "mean delay before announcing a transaction to an outbound peer",
    [2000, 1, 60_000],
    "ms",
  ),
  callersMs: whole(
    "mean delay before announcing a transaction to all inbound peers",
    [5000, 1, 60_000],
    "ms",
  ),
  callerWaitMs: whole(
    "delay before requesting a transaction from an inbound peer",
    [2000, 0, 60_000],
    "ms",
  ),
  checkMs: whole("time to validate a transaction", [0, 0, 60_000], "ms"),
  txBytes: whole("size of a transaction", [400, 60, 400_000], "bytes"),
  hostile: share("share of nodes that announce transactions and never deliver them"),
  disk: diskParameter("mempool; by default not after a crash"),
};
type Name = keyof typeof transactionParameters;

export const transactionKinds = {
  inv: "transaction id announcements",
  getdata: "requests",
  tx: "transactions",
};

export const transactionModel: Model<Name> = {
  extends: itemModel,
  // Counts of messages, and of what they carry: ids, transactions, and elements of Erlay's reconciliation sketches.
  types: { Traffic: { messages: "f64", ids: "f64", txs: "f64", sketched: "f64" } },
  // One record per node: the number of dialled links whose clock runs, a bit for whether the clock of the inbound peers
  // runs, and the sets of transactions that the node has, has requested, and will request (`itemSets`).
  node: { rows: { dialledClocks: "u16", hasCallersClock: "bool:1", ...itemSets } },
  shard: {
    // Traffic is counted separately for "reachable" nodes, which have inbound peers, and for the others.
    relayed: {
      atOthers: "Traffic",
      atReachable: "Traffic",
      // The shard's numbers of reachable nodes and of outbound links, and the time of its first announcement.
      reachable: "f64",
      links: "f64",
      firstInvMs: "f64",
    },
  },
  // `withItems` gives a message or timer a set of transactions. `withSource` adds the link that they came from.
  messages: { inv: withItems, getdata: withItems, tx: withItems },
  timers: {
    // One timer stands for the `clocks` dialled clocks that started together.
    dialledClock: { clocks: "u32" },
    callersClock: {},
    // Ends the wait before announced transactions are requested from an inbound peer.
    due: withSource,
    // Ends the validation of received transactions.
    checked: withItems,
  },
  // Timers that also expire while their node is down.
  whileDown: ["dialledClock", "callersClock"],
  // The messages that carry the transactions themselves.
  copies: ["tx"],
};

/** The members of `Traffic`. Each message is counted at both its sender and its receiver. */
const TRAFFIC_MEMBERS = ["messages", "ids", "txs", "sketched"] as const;
const counters = new Counters({
  names: [
    ...ITEM_COUNTERS,
    ...TRAFFIC_MEMBERS.map((member) => `${member}AtOthers` as const),
    ...TRAFFIC_MEMBERS.map((member) => `${member}AtReachable` as const),
    "reachable",
    "links",
    "firstInvMs",
  ],
  // Combined as a minimum. All other counters are summed.
  minima: ["firstInvMs"],
});
export const transactionCells: Measures["cells"] = counters.cells;

/** The leading fields of every protocol in this family. */
export function transactionFields(settings: ProtocolSettings): FieldSpec[] {
  return [...itemFields(settings), modelField("relayed", { digest: false })];
}

/** The kinds of message that announce transactions: inv, and Erlay's. The series `bytesInv` etc. count their bytes. */
const ANNOUNCING_KINDS = ["Inv", "Reqrecon", "Sketch", "Reqsketchext", "Reconcildiff"];

const named: NonNullable<Measures["named"]> = {
  ...itemMeasures,
  messagesPerReachable: measure("number", "messages sent or received per reachable node", "lower"),
  messagesPerOther: measure("number", "messages sent or received per unreachable node", "lower"),
  idsPerLink: measure(
    "number",
    "times a transaction id crosses a link, including requests",
    "lower",
  ),
  firstInvMs: measure("ms", "until the first node announces a transaction"),
  announcementBytes: measure("bytes", "sent by a node in invs and reconciliations", "lower", {
    label: "announcement bytes per node",
    says: "# of announcements",
    total: true,
  }),
};

export const transactionMeasures: Measures = {
  named,
  cells: transactionCells,
  // The histogram of delivery times, which `deliveryTimes` reads.
  histograms: 1,
  derive(cells, _, settings) {
    const { nodes } = settings;
    const items = parameterIn(settings, itemParameters, "items");
    const counterValue = counters.read(cells);
    const reachable = counterValue("reachable");
    const trafficPerNode = TRAFFIC_MEMBERS.flatMap((member) => [
      [`${member}PerReachable`, counterValue(`${member}AtReachable`) / reachable],
      [`${member}PerOther`, counterValue(`${member}AtOthers`) / (nodes - reachable)],
    ]);
    return {
      ...deliveryTimes(settings),
      ...(Object.fromEntries(trafficPerNode) as Record<string, number>),
      // The sum of the two counters is halved, because both ends of a link count each id.
      idsPerLink: counterValue("idsAtReachable", "idsAtOthers") / 2 / counterValue("links") / items,
      firstInvMs: counterValue("firstInvMs"),
    };
  },
  summary(series) {
    const bytes = ANNOUNCING_KINDS.map((kind) => series[`bytes${kind}`]?.at(-1) ?? 0);
    const lastValueOfEach = lastValues(named);
    return { ...lastValueOfEach(series), announcementBytes: sum(bytes) };
  },
};

/**
 * The preset stands for the real network, whose slowest deliveries have causes outside the protocol. Half of the nodes
 * have a transaction after 7 s, and 90 % after 17 s (KIT's monitor, in Bitcoin Optech 347); the rules give only the
 * first. Blocks have a longer tail still. A time that waits for a hostile node is kept.
 * @param others the model's own measures that depend on the tail
 */
export function missingTail(
  { preset, parameters, measured }: LimitedRun,
  others: readonly string[] = [],
): Limitation | undefined {
  const unknownMs = (parameters["hostile"] ?? 0) > 0 ? Infinity : 0;
  const measures = ["90", "99", "99_9", "100"]
    .filter((share) => (measured[`timeTo${share}`] ?? unknownMs) < REQUEST_TIMEOUT_MS)
    .flatMap((share) => [`timeTo${share}`, `deliveredMsTo${share}`]);
  if (preset !== "bitcoin" || measures.length === 0) return undefined;
  const why =
    "in the real network, load, slow nodes and their relay policies delay the last tenth of the deliveries; the model has none of these";
  return { measures: [...measures, ...others], why };
}

/** Leads with the median (see `missingTail`), except under faults that stall some deliveries, which a median would hide. */
export function bitcoinAnswers(...others: string[]): Answers {
  return {
    calm: ["deliveredMsTo50", ...others],
    pause: ["deliveredMsTo99", ...others],
    spreads: true,
  };
}

/** Declaration entries shared by all protocols in this family. */
export const transactionRelay = {
  ...itemRelay,
  // Bitcoin Core saves its mempool only at a clean shutdown (init.cpp).
  defaultsAt: (nodes, given, isFaultless, returnsFromCrash) => ({
    ...itemDefaults(nodes, given, isFaultless),
    disk: returnsFromCrash ? LOST : KEPT,
  }),
  // The engine hands an unanswered getdata back to its sender, which then asks another peer.
  returns: { kind: "getdata", ms: REQUEST_TIMEOUT_MS },
  fields: transactionFields,
  answer: bitcoinAnswers("residue", "bytesPerNode"),
  limitations: (run) => [
    missingTail(run),
    largeUnderLoss(run.parameters.txBytes, run.lossRatio, [TIMES]),
    // A larger residue consists mostly of the transactions that nodes missed while they were down, as real ones do.
    // With lost disks, it consists of those that they had.
    run.restartMs > 0 &&
      keepsDisk(run) &&
      run.measured.residue! > 0 &&
      run.measured.residue! < 0.01 && {
        measures: [REACH, "timeTo99_9", "timeTo100"],
        why: "a real node requests a transaction again if its link is replaced while it is in transit; a node in the model does not; use a pause instead of a restart",
      },
  ],
  // The longest delay of a timer.
  timerTicks: ({ ticksPerMs }) => 60_000 * ticksPerMs,
  wireBytes: () => ({ rumor: FRAME_BYTES, control: FRAME_BYTES }),
} satisfies Partial<Protocol<Name>>;
