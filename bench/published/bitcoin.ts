/** Relay of Bitcoin transactions and blocks: what simulators of the same rules published, closed forms, measurements. */
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { createMemory } from "../../src/shared/memory/memory.js";
import { buildNetwork, type NetworkSpec } from "../../src/simulator/network/build.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import { paretoLatency } from "../../src/simulator/network/latency.js";
import { inlineExecutor, type InlineExecutor } from "../inline-trial.js";
import { chosen, oneOf } from "./settings.js";
import {
  exactly,
  meanOf,
  type Effort,
  type Estimate,
  type Outcome,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

type Settings = Readonly<Record<string, number>>;

const SECOND = 1000;
/** A mean of 10 ms with a coefficient of variation of 0.2, as a median and the deviation of the logarithm. */
const RELAY_LATENCY = { latency: "lognormal", latencyMs: 9.806, latencySigma: 0.198 } as const;
const FRAME_BYTES = 21;
/** What simulators count for an id in an inv or a request, a transaction, and an element of a sketch. */
const ID_BYTES = 36;
const TX_BYTES = 192;
const SKETCH_BYTES = 4;

interface Overlay {
  readonly reachable: number;
  readonly nodes: number;
  readonly degree: number;
  readonly latency: Pick<NetworkSpec, "latency"> & Partial<NetworkSpec>;
}

async function executorOf(
  protocol: string,
  { reachable, nodes, degree, latency }: Overlay,
  parameters: Settings,
): Promise<InlineExecutor> {
  const spec = {
    topology: "reachable",
    degree,
    reachable: reachable / nodes,
    lossRatio: 0,
  } as const;
  const network = await buildNetwork({ ...spec, ...latency }, nodes, 1);
  const clock = { kind: "event", tickMs: 1, periodTicks: SECOND, timer: "periodic" } as const;
  return inlineExecutor("wasm", { protocol, nodes, network, clock, parameters, maxRounds: 2000 });
}
const last = ({ series }: TrialResult, name: string): number => series.measures[name]!.at(-1)!;

/**
 * Seconds until a share of the nodes has the only transaction.
 * @param fromMs by default from the first inv on
 */
function secondsTo(
  result: TrialResult,
  share: number,
  nodes: number,
  fromMs = last(result, "firstInvMs"),
): number {
  const { ticks, informed } = result.spread;
  const at = ticks[informed.findIndex((count) => count >= share * nodes - 1e-9)]!;
  return (at - fromMs) / SECOND;
}

// --- A simulator of the author of Erlay's newer code

async function hyperion(given: Parameters, effort: Effort): Promise<Outcome> {
  const reachable = Number(given.reachable);
  const nodes = reachable + Number(given.unreachable);
  const isErlay = chosen(given, "relay", { flood: false, "erlay, hybrid": true });
  const clocks = {
    dialledMs: Number(given.clock_dialled_s ?? 2) * SECOND,
    callersMs: Number(given.clock_callers_s ?? 5) * SECOND,
    callerWaitMs: Number(given.wait_for_callers_announcements_s ?? 2) * SECOND,
  };
  const rounds = isErlay && {
    roundMs: Number(given.round_s) * SECOND,
    invToDialled: Number(given.inv_to_dialled),
    invToCallers: Number(given.inv_to_callers_share),
    settleMs: 40 * SECOND,
  };
  // Hyperion counts from its first event. With Erlay this is a reconciliation, when the transaction is created.
  const fromMs = isErlay ? 0 : undefined;
  const degree = Number(given.links_dialled);
  const { runTrial } = await executorOf(
    isErlay ? "bitcoin-erlay" : "bitcoin-tx-trickle",
    { reachable, nodes, degree, latency: RELAY_LATENCY },
    { ...clocks, ...rounds },
  );
  // Rounds of 110,000 nodes take ten times as long as a flood; a count of messages hardly varies.
  const few = isErlay || given.figure !== undefined;
  const most = { quick: few ? 1 : 3, normal: few ? 6 : 30, full: few ? 30 : 340 }[effort];
  const runs = nodes < 50_000 ? 5 * most : most;
  const results = Array.from({ length: runs }, (_, index) => runTrial(index + 1));
  const mean = (value: (result: TrialResult) => number): Estimate => meanOf(results.map(value));
  if (given.figure !== undefined) {
    const least = nodes * degree + 2 * (nodes - 1);
    const messages = ({ series }: TrialResult): number => sum(series.sent) + sum(series.requests);
    return {
      measures: { messages_over_links_plus_2_N_minus_1: mean((r) => messages(r) / least) },
    };
  }
  const bytes = (where: string) =>
    mean(
      (result) =>
        last(result, `idsPer${where}`) * ID_BYTES +
        last(result, `txsPer${where}`) * TX_BYTES +
        last(result, `sketchedPer${where}`) * SKETCH_BYTES,
    );
  return {
    measures: {
      t50_s: mean((result) => secondsTo(result, 0.5, nodes, fromMs)),
      t90_s: mean((result) => secondsTo(result, 0.9, nodes, fromMs)),
      t100_s: mean((result) => secondsTo(result, 1, nodes, fromMs)),
      messages_per_reachable: mean((result) => last(result, "messagesPerReachable")),
      messages_per_unreachable: mean((result) => last(result, "messagesPerOther")),
      bytes_per_reachable: bytes("Reachable"),
      bytes_per_unreachable: bytes("Other"),
    },
  };
}

// --- Closed forms

async function closedForms(given: Parameters, effort: Effort): Promise<Outcome> {
  const message = oneOf(given, "message", ["cmpctblock", "inv"]);
  if (message === "cmpctblock") return { measures: { payload_bytes: await blockBytes(given) } };
  if (message === "inv") return invBytes(Number(given.entries));
  if (given.rule !== undefined) return loadLimit(given, effort);
  const latency = { latency: "constant", latencyMs: Number(given.latency_s) * SECOND } as const;
  const { runTrial } = await pairOf("bitcoin-tx-trickle", {}, latency);
  const origin = chosen(given, "origin", { dialler: 1, dialled: 0 });
  const runs = { quick: 300, normal: 2000, full: 50_000 }[effort];
  const samples = Array.from(
    { length: runs },
    (_, seed) => runTrial(seed, origin).lastInformedTick / SECOND,
  );
  return { measures: { mean_time_s: meanOf(samples) } };
}

/** Two nodes, where the second dialled the first. Both list the other; see buildCsr. */
async function pairOf(
  protocol: string,
  parameters: Settings,
  latency: Overlay["latency"] = { latency: "constant", latencyMs: 10 },
): Promise<InlineExecutor> {
  const network = await buildNetwork(
    { topology: "ring", degree: 1, lossRatio: 0, ...latency },
    2,
    1,
  );
  const clock = { kind: "event", tickMs: 1, periodTicks: SECOND, timer: "periodic" } as const;
  return inlineExecutor("wasm", {
    protocol,
    nodes: 2,
    network,
    clock,
    parameters,
    maxRounds: 2000,
  });
}

async function blockBytes(given: Parameters): Promise<Estimate> {
  const transactions = Number(given.transactions);
  const coinbaseBytes = Number(given.coinbase_bytes);
  const parameters = { blocks: 1, missShare: 0, transactions, coinbaseBytes };
  const result = (await pairOf("bitcoin-block-compact", parameters)).runTrial(1);
  const bytes = last(result, "bytesCmpctblock") / last(result, "messagesCmpctblock");
  return exactly(bytes - FRAME_BYTES);
}

/** Of this many transactions, created at almost the same time, half begin at each of two nodes. */
const BACKLOG = 128;
const BUCKET = 420;

/**
 * A node has a backlog and a full bucket. The model follows fewer transactions at once, so backlog,
 * bucket and time are smaller by one factor. The timers of links add a short delay.
 */
async function loadLimit(given: Parameters, effort: Effort): Promise<Outcome> {
  const scale = BACKLOG / Number(given.backlog);
  const limitBurst = Math.round(BUCKET * scale);
  if (limitBurst < 4 || scale > 0.2) return { skipped: "measured for backlogs of 640 to 15,000" };
  const perSecond = Number(given.tx_per_s);
  const runs = { quick: 20, normal: 60, full: 1000 }[effort];
  const secondsWith = async (limits: Settings): Promise<Estimate> => {
    const clocks = { dialledMs: 20, callersMs: 20, callerWaitMs: 0 };
    const stream = { items: 2 * BACKLOG, activeItems: 2 * BACKLOG, interval: 1 };
    const parameters = { ...stream, ...clocks, ...limits, limitBurst };
    const { runTrial } = await pairOf("bitcoin-tx-trickle", parameters);
    const seconds = Array.from({ length: runs }, (_, seed) => {
      const { informed, time } = runTrial(seed + 1).series;
      return time[informed.findIndex((count) => count > 2 - 1e-9)]! / SECOND / scale;
    });
    return meanOf(seconds);
  };
  return {
    measures: {
      seconds_until_all_announced_to_callers: await secondsWith({
        limitCallers: perSecond,
        limitDialled: 0,
      }),
      // Core sends 2.5 times as many to peers that it dialled.
      seconds_until_all_announced_to_dialled: await secondsWith({
        limitCallers: 0,
        limitDialled: 2.5 * perSecond,
      }),
    },
  };
}

/** The size of one inv with all entries. The trial sends several, so extra headers are removed. */
async function invBytes(entries: number): Promise<Outcome> {
  if (entries > 250) return { skipped: "measured for invs of up to 250 entries" };
  const parameters = {
    items: entries,
    activeItems: 256,
    interval: 1,
    dialledMs: 60_000,
    callersMs: 60_000,
  };
  const result = (await pairOf("bitcoin-tx-trickle", parameters)).runTrial(1);
  const invs = last(result, "messagesInv") * 2;
  const bytes = last(result, "bytesInv") * 2;
  return {
    measures: {
      payload_bytes: exactly(bytes - invs * FRAME_BYTES - (invs - 1)),
      frame_encrypted_bytes: exactly(FRAME_BYTES),
    },
  };
}

// --- Erlay's paper, and the simulator of its first code

/** Long enough that links reconcile many transactions at once, as they do in an endless stream. */
const STREAM = { items: 512, activeItems: 256, interval: 143 };
/** What a node sends hardly depends on the number of nodes. */
const STREAM_NODES = 700;
/** The simulator of Erlay's author counts 32 bytes for an id, and no frames. */
const PLAIN_ID_BYTES = 32;
/** With this size announcements are half of all bytes of a flood over 8 links, as in the paper's abstract. */
const PAPER_TX_BYTES = 250;

/** Bytes with which a node announces one transaction of a stream of 7 a second: ids, short ids and sketches. */
async function announced(protocol: string, overlay: Overlay, more: Settings): Promise<number> {
  const parameters = { ...STREAM, ...more };
  const { measures } = (await executorOf(protocol, overlay, parameters)).runTrial(1).series;
  const payload = (kind: string, headerBytes: number): number =>
    (measures[`bytes${kind}`]?.at(-1) ?? 0) -
    (measures[`messages${kind}`]?.at(-1) ?? 0) * (FRAME_BYTES + headerBytes);
  const ids = payload("Inv", 1) / ID_BYTES;
  const bytes = ids * PLAIN_ID_BYTES + payload("Sketch", 0) + payload("Reconcildiff", 2);
  return bytes / parameters.items;
}

/**
 * The paper's rule: a reachable node floods to 8 dialled peers, and each node reconciles with one dialled peer a
 * second. In 2019 a node asked callers without a wait.
 */
function announcedInPaper(relay: "flood" | "erlay", degree: number): Promise<number> {
  const key = `${relay} ${degree}`;
  return paperTrials.getOrInsertComputed(key, () => runPaperRule(relay, degree));
}

/** The cases share their trials. */
const paperTrials = new Map<string, Promise<number>>();

function runPaperRule(relay: "flood" | "erlay", degree: number): Promise<number> {
  const nodes = STREAM_NODES;
  const overlay = { reachable: Math.round(nodes / 7), nodes, degree, latency: RELAY_LATENCY };
  if (relay === "flood") return announced("bitcoin-tx-trickle", overlay, { callerWaitMs: 0 });
  const paper = { variant: 2, setsAtOnce: 1, floodLinks: 8, roundMs: degree * SECOND };
  return announced("bitcoin-erlay", overlay, { ...paper, callerWaitMs: 0 });
}

async function naumenko(given: Parameters): Promise<Outcome> {
  if (given.a !== undefined) {
    const { kernels } = wasmBackend(compileWasm(), createMemory(0));
    const a = Number(given.a);
    const b = Number(given.b);
    const q = kernels.nextShare(a, b, Number(given.actual_difference));
    return {
      measures: { q: exactly(q), sketch_capacity: exactly(kernels.sketchCapacity(a, b, q)) },
    };
  }
  if (typeof given.connections === "number") {
    const flood = await announcedInPaper("flood", given.connections);
    const erlay = await announcedInPaper("erlay", given.connections);
    // Each node also asks for the transaction, and receives it.
    const all = flood + PLAIN_ID_BYTES + PAPER_TX_BYTES;
    return { measures: { bandwidth_saving: exactly((flood - erlay) / all) } };
  }
  oneOf(given, "connections", ["8 -> 32", "8 vs 32"]);
  const ratio = async (relay: "flood" | "erlay"): Promise<number> =>
    (await announcedInPaper(relay, 32)) / (await announcedInPaper(relay, 8));
  return {
    measures: {
      announcement_bytes_flood_ratio: exactly(await ratio("flood")),
      announcement_bytes_erlay_ratio: exactly(await ratio("erlay")),
    },
  };
}

/**
 * The rules of commit 937696f, which added the table. An inv counts as the delivery, so callers are not made to wait.
 * Sets fill at once. The interval lies between two reconciliations of a node, which takes its dialled links in turn.
 */
async function txRelaySim(given: Parameters, effort: Effort): Promise<Outcome> {
  const reachable = Number(given.reachable);
  const nodes = reachable + Number(given.unreachable);
  const degree = Number(given.links_dialled);
  const latency = { latency: "uniform", latencyMsMin: 5, latencyMsMax: 100 } as const;
  const overlay = { reachable, nodes, degree, latency };
  const clocks = {
    dialledMs: Number(given.clock_dialled_s) * SECOND,
    callersMs: Number(given.clock_callers_s) * SECOND,
    callerWaitMs: 0,
  };
  const isErlay = given.reconciliation_every_s !== undefined;
  const flooded = isErlay ? Number(given.inv_to_dialled_and_callers) : 0;
  const rounds = isErlay && {
    roundMs: Number(given.reconciliation_every_s) * SECOND * degree,
    setsAtOnce: 1,
    invToDialled: flooded,
    invToCallers: flooded / ((degree * nodes) / reachable),
    firstQ: Number(given.q),
    settleMs: 20 * SECOND,
  };
  const protocol = isErlay ? "bitcoin-erlay" : "bitcoin-tx-trickle";
  const parameters = { ...clocks, ...rounds };
  const { runTrial } = await executorOf(protocol, overlay, parameters);
  const runs = { quick: isErlay ? 1 : 5, normal: isErlay ? 6 : 20, full: 200 }[effort];
  const results = Array.from({ length: runs }, (_, index) => runTrial(index + 1));
  const t95 = meanOf(results.map((result) => secondsTo(result, 0.95, nodes)));
  // Each node needs one id. Sketches have their usual length only in a stream.
  const few = { ...overlay, nodes: STREAM_NODES, reachable: (STREAM_NODES * reachable) / nodes };
  const extra = isErlay
    ? exactly((await announced(protocol, few, { ...parameters, items: 256 })) - PLAIN_ID_BYTES)
    : meanOf(results.map((r) => PLAIN_ID_BYTES * (last(r, "messagesInv") - 1)));
  return { measures: { t95_s: t95, extra_bytes_per_node_and_tx: extra } };
}

// --- Measurements, and the latencies of SimBlock

async function field(given: Parameters, effort: Effort): Promise<Outcome> {
  oneOf(given, "object", ["transaction"]);
  const flood = { relay: "flood", links_dialled: 8, reachable: 10_000, unreachable: 100_000 };
  return hyperion(flood, effort);
}

/** Means of SimBlock's regions, each by its share of the nodes. */
const INTERNETS = {
  2015: { latencyMs: 104, uplinkKbps: 6400 },
  2019: { latencyMs: 113, uplinkKbps: 19_100 },
} as const;

/** Whole blocks on the Internet of two years. The model's nodes have one rate, and no regions. */
async function sharesSaved(effort: Effort): Promise<Outcome> {
  const nodes = 1000;
  const degree = 8;
  const times = async ({ latencyMs, uplinkKbps }: { latencyMs: number; uplinkKbps: number }) => {
    const spec = { topology: "k-out", degree, lossRatio: 0, latency: "pareto", latencyMs } as const;
    const place = { nodes, zones: undefined, clock: "event" } as const;
    const { environment } = buildEnvironment({ uplinkKbps }, place);
    const network = { ...(await buildNetwork(spec, nodes, 1)), environment };
    const clock = { kind: "event", tickMs: 10, periodTicks: 6000, timer: "periodic" } as const;
    const parameters = { blocks: 1, compact: 0, transactions: 890 };
    const options = { protocol: "bitcoin-block-compact", nodes, network, clock, parameters };
    const { runTrial } = await inlineExecutor("wasm", { ...options, maxRounds: 2000 });
    const runs = { quick: 3, normal: 20, full: 200 }[effort];
    const results = Array.from({ length: runs }, (_, index) => runTrial(index + 1));
    const mean = (name: string) => meanOf(results.map((result) => last(result, name))).value;
    return [mean("deliveredMsTo50"), mean("deliveredMsTo90")] as const;
  };
  const before = await times(INTERNETS[2015]);
  const after = await times(INTERNETS[2019]);
  return {
    measures: {
      t50_reduced_by: exactly(1 - after[0] / before[0]),
      t90_reduced_by: exactly(1 - after[1] / before[1]),
    },
  };
}

function simBlock(given: Parameters, effort: Effort): Promise<Outcome> {
  if (given.change !== undefined) return sharesSaved(effort);
  if (given.latency_model === undefined) {
    return Promise.resolve({ skipped: "for reference: nothing to reproduce" });
  }
  const means = [10, 32, 124, 301];
  const ratios = means.map((mean) => sum([...paretoLatency(mean).quantilesMs]) / 1024 / mean);
  return Promise.resolve({
    formulas: [{ name: "mean_ms", expected: 1, estimate: exactly(Math.max(...ratios)) }],
  });
}

export const bitcoinFigures: readonly PublishedSource[] = [
  { id: "hyperion-bitcoin-flood", measure: hyperion },
  { id: "bitcoin-closed-forms", measure: closedForms },
  { id: "naumenko-2019-erlay", measure: naumenko },
  { id: "txrelaysim-2022-erlay", measure: txRelaySim },
  { id: "bitcoin-field-measurements", measure: field },
  { id: "simblock-2019", measure: simBlock },
  {
    id: "decker-wattenhofer-2013",
    measure: () => Promise.resolve({ skipped: "for reference: nothing to reproduce" }),
  },
];
