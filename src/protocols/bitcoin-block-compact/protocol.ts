/** Relay of Bitcoin blocks by compact blocks (BIP 152); its steps are in steps.ts. */
import { Counters } from "../shared/counters.js";
import { f64s, measure, parameterIn, ratio } from "../shared/measure.js";
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Measures } from "../protocol.js";
import {
  deliveryTimes,
  ITEM_COUNTERS,
  itemMeasures,
  itemRelay,
  lastValues,
  withoutCatchUp,
} from "../shared/items.js";
import { onOff, share, whole } from "../shared/parameters.js";
import { diskParameter, onDisk } from "../shared/disk.js";
import { modelField } from "../shared/fields.js";
import { evenWork } from "../shared/work.js";
import { largeUnderLoss } from "../shared/large-messages.js";
import { bitcoinAnswers, missingTail } from "../shared/transactions.js";
import { TIMES } from "../limitations.js";

/** The framing of each message, from BIP 324: length 3, header 1, type 1, tag 16. */
const FRAME_BYTES = 21;
/** The size of a transaction's id in a compact block. */
const SHORT_ID_BYTES = 6;
/**
 * The real network has 1 stale block in 1784 (fork.observer, July 2025), so its miners get a block about 0.2 s sooner
 * than the model's. From this validation time on, that is less than a fifth of their wait.
 */
const SLOW_VALIDATION_MS = 1000;

// The three numbers of a whole-number parameter are [default, min, max].
const parameters = {
  blocks: whole("blocks mined per trial", [10, 1, 100_000], "blocks"),
  interval: whole("mean time between blocks", [600_000, 100, 86_400_000], "ms"),
  miners: whole("number of miners, all with the same hash rate", [20, 1, 10_000], "nodes"),
  compact: onOff("whether blocks are sent as lists of transaction ids", 1),
  highBandwidth: whole("peers that push blocks without a request", [3, 0, 8], "peers"),
  transactions: whole("transactions per block", [2500, 1, 20_000], ""),
  txBytes: whole("size of a transaction", [600, 60, 400_000], "bytes"),
  coinbaseBytes: whole("size of the coinbase transaction", [250, 60, 100_000], "bytes"),
  missShare: share("share of compact blocks whose receiver lacks some transactions", 0.1),
  missing: whole("transactions missing from an incomplete compact block", [10, 1, 20_000], ""),
  validationMs: whole("time to validate a block", [200, 0, 60_000], "ms"),
  disk: diskParameter("blocks"),
};

/** The running totals that each shard keeps. Delays count from the mining of the block. */
const TALLIES = [
  "deliveries", // Times that a node received a block.
  "delayMs", // The sum of their delays.
  "minerChecks", // Times that a miner validated another miner's block.
  "minerDelayMs", // The sum of their delays.
] as const;
/** The body of a message about one block. `@4` stores the record from the message's 32-bit word 4 on. */
const withBlock = { found: "Found @4" };
const model: Model<keyof typeof parameters> = {
  caps: {
    blocks: {
      meaning: "the model dropped messages about blocks older than the latest 32",
      remedy: "use a longer interval",
    },
  },
  types: {
    // A subset of the last 32 blocks, one bit each.
    Blocks: "bits[32]",
    // A mined ("found") block: its serial number, its height in the chain, and the tick at which it was mined.
    Found: { number: "u32", height: "u32", born: "u32" },
  },
  node: {
    rows: {
      have: "Blocks", // The blocks that the node has in full.
      asked: "Blocks", // The blocks that it has requested.
      height: "u32", // The height of its highest validated block.
      fastHeight: "u32", // The height of the highest block that it pushed to peers before validation.
      // The peers that it asked to push blocks without a request (high-bandwidth mode). Free entries are null.
      fastPeers: "Link?[highBandwidth]",
    },
  },
  shard: {
    // `covered` counts the pairs of a node and a block that it has.
    tallies: f64s(["covered", ...TALLIES]),
    mining: { blocksFound: "u32", nextBlockAt: "u32" },
  },
  // `known`: the blocks that the peer is known to have. `wantsAtOnce`: the peer asked for high-bandwidth mode.
  link: { known: "Blocks", wantsAtOnce: "bool" },
  scratch: { found: "Found" },
  messages: {
    cmpctblock: withBlock,
    block: withBlock,
    headers: withBlock,
    getdata: withBlock,
    getblocktxn: withBlock,
    blocktxn: withBlock,
    sendcmpct: { isWanted: "bool" },
  },
  // Fires when a node has finished validating a block.
  timers: { checked: withBlock },
  copies: ["cmpctblock", "block"],
};

/**
 * The counters ("cells") that the steps fill for each sample. `height` is the length of the longest chain, and `found`
 * the number of mined blocks. Those two are maxima over the shards, and the others are sums.
 */
const counters = new Counters({
  names: [...ITEM_COUNTERS, ...TALLIES, "height", "found"],
  maxima: ["height", "found"],
});

/**
 * The measures' texts, in which # stands for the value. Protocols that relay items, here blocks, share `itemMeasures`.
 * `unfinished: ["residue"]` marks a measure that leaves out the deliveries that never happened.
 */
const named: NonNullable<Measures["named"]> = {
  ...itemMeasures,
  deliveredMsMean: measure("ms", "from the mining of a block until a node has it, mean", "lower", {
    population: "deliveries",
    unfinished: ["residue"],
  }),
  staleShare: measure("share", "blocks that are not part of the longest chain", "lower", {
    label: "share of stale blocks",
    says: "# of the blocks are stale",
    none: "without a stale block",
    population: "blocks",
  }),
  staleExpected: {
    label: "expected share of stale blocks",
    says: "# of the blocks would become stale",
    unit: "share",
    better: "lower",
    meaning: "blocks that would become stale, computed from the delays to the miners",
    population: "deliveries",
    unfinished: ["residue"],
  },
};

const measures: Measures = {
  named,
  cells: counters.cells,
  // The histogram holds the delay of each delivery, and `deliveryTimes` reads its percentiles.
  histograms: 1,
  derive(cells, _, settings) {
    const counter = counters.read(cells);
    const interval = parameterIn(settings, parameters, "interval");
    const miners = parameterIn(settings, parameters, "miners");
    const meanMinerDelayMs = counter("minerDelayMs") / counter("minerChecks");
    // Until they have validated a new block, the other miners keep mining a rival, with their share of the hash rate.
    const rivalMiningMs = meanMinerDelayMs * (1 - 1 / miners);
    // Mining is a Poisson process, with one block per `interval` on average.
    const rivalProbability = 1 - Math.exp(-rivalMiningMs / interval);
    return {
      ...deliveryTimes(settings),
      deliveredMsMean: counter("delayMs") / counter("deliveries"),
      staleShare: 1 - ratio(counter("height"), counter("found")),
      staleExpected: miners === 1 ? 0 : rivalProbability,
    };
  },
  summary: lastValues(named),
};

export default defineProtocol({
  title: "Relay of Bitcoin blocks",
  summary:
    "three peers push each block as a list of transaction ids; the others send it on request",
  answer: bitcoinAnswers("residue", "staleShare", "bytesPerNode"),
  workload: ["txBytes", "transactions", "blocks", "interval", "missShare"],
  source: "BIP 152; Bitcoin Core: net_processing.cpp",
  follows: "BIP 152 version 2 and Bitcoin Core, August 2026",
  parameters,
  ...itemRelay,
  timing: evenWork("blocks", "interval", { spread: "deliveredMsTo99" }),
  // Nothing in the model is periodic, but a trial is usually limited to 1000 periods. A period of a sixtieth of the
  // block interval, in whole seconds, leaves time for ten blocks or more.
  periodMs: ({ interval }) => 1000 * Math.max(1, Math.round(interval / 60_000)),
  model,
  kinds: {
    cmpctblock: "compact blocks",
    block: "whole blocks",
    headers: "headers of validated blocks",
    getdata: "requests for a block",
    getblocktxn: "requests for missing transactions",
    blocktxn: "missing transactions",
    sendcmpct: "requests to start or stop pushing blocks",
  },
  // An unanswered request returns to its sender after ten minutes (BLOCK_DOWNLOAD_TIMEOUT_BASE in net_processing.cpp).
  returns: { kind: "getdata", ms: 600_000 },
  timerTicks: ({ parameters: given, ticksPerMs }) => given.validationMs * ticksPerMs + 1,
  // Storage options for the model's state: `ahead` prefetches it, and `digest: false` omits it from the trial's hash.
  fields: (settings) => [
    modelField("rows", { ahead: true, ...onDisk(settings) }),
    modelField("tallies", { digest: false }),
    modelField("mining", { digest: false }),
  ],
  measures,
  wireBytes: () => ({ rumor: FRAME_BYTES, control: FRAME_BYTES }),
  knows: ({ member }) => ({ height: member("height") }),
  limitations(run) {
    const { compact, transactions, txBytes, validationMs } = run.parameters;
    const blockBytes = transactions * (compact === 1 ? SHORT_ID_BYTES : txBytes);
    const stale = ["staleShare", "staleExpected"];
    return [
      withoutCatchUp(
        run,
        "real nodes fetch the blocks that they missed; nodes in the model do not",
        ["deliveredMsMean", ...stale],
      ),
      largeUnderLoss(blockBytes, run.lossRatio, [TIMES, ...stale]),
      missingTail(run, ["deliveredMsMean"]),
      run.preset === "bitcoin" &&
        compact === 1 &&
        validationMs < SLOW_VALIDATION_MS && {
          // Where the model has no stale block, real miners have none either.
          measures: run.measured["staleShare"]! > 0 ? stale : ["staleExpected"],
          why: "real miners have relay networks and private links, and so make fewer stale blocks",
        },
    ];
  },
});
