/** Figures that Maelstrom measured for its workload `broadcast`. A program of our own follows the rule of each published one. */
import { createHash } from "node:crypto";
import { runNodes } from "../nodes/trial.js";
import { chosen, oneOf } from "./settings.js";
import { meanOf } from "./source.js";
import type { Effort, Outcome, Parameters, PublishedSource } from "./source.js";
import { TOPOLOGIES } from "../../src/optional/own-code/workloads/topologies.js";
import { sum } from "../../src/shared/statistics/sum.js";

interface Rule {
  /** true: all values pass through one node, whatever topology is offered. */
  readonly isStar: boolean;
  readonly acknowledges: boolean;
  /** 0: each value is sent on at once. */
  readonly batchMs: number;
}

const RULES: Readonly<Record<string, Rule>> = {
  "flood without acknowledgements": { isStar: false, acknowledges: false, batchMs: 0 },
  "star with acknowledgements": { isStar: true, acknowledges: true, batchMs: 0 },
  "star with acknowledged batches of 500 ms": { isStar: true, acknowledges: true, batchMs: 500 },
};

const programOf = ({ isStar, acknowledges, batchMs }: Rule): string => `async () => {
  let self, names, neighbours = [];
  const values = new Set(), batches = new Map();
  const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
  const flush = () => {
    for (const [peer, news] of batches) send(peer, { type: "gossip", news });
    batches.clear();
  };
  if (${batchMs} > 0) setInterval(flush, ${batchMs});
  require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
    const { src, body } = JSON.parse(line);
    if (body.type === "init") [self, names] = [body.node_id, body.node_ids];
    if (body.type === "topology") neighbours = !${isStar} ? body.topology[self] : self === "n0" ? names.slice(1) : ["n0"];
    for (const value of body.type === "broadcast" ? [body.message] : body.news ?? []) {
      if (values.size === values.add(value).size) continue;
      for (const peer of neighbours) if (peer !== src) batches.set(peer, [...(batches.get(peer) ?? []), value]);
    }
    if (${batchMs} === 0) flush();
    const messages = body.type === "read" ? [...values] : undefined;
    if (body.msg_id || (${acknowledges} && body.type === "gossip"))
      send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, messages });
  });
}`;

/** Maelstrom rounds the wait of each message down to whole milliseconds (`recv!` in its net.clj), so it is this much early on average. */
const EARLY_MS = 0.5;

const MEASURES = {
  stable_ms_p50: "stableMsP50",
  stable_ms_p95: "stableMsP95",
  stable_ms_p99: "stableMsP99",
  stable_ms_max: "stableMsMax",
} as const;

async function measure(given: Parameters, effort: Effort): Promise<Outcome> {
  const program = programOf(chosen(given, "program", RULES));
  const code = `__loaded({ workload: "broadcast", start: ({ serve }) => serve(${program}) });`;
  const bundle = { key: createHash("sha256").update(code).digest("hex"), code };
  const topology = oneOf(given, "topology", TOPOLOGIES) ?? "grid";
  const runs =
    topology === "total" && effort === "quick" ? 1 : { quick: 2, normal: 5, full: 20 }[effort];
  const trials: Readonly<Record<string, number | null>>[] = [];
  for (let seed = 1; seed <= runs; seed++) {
    const { clients, result } = await runNodes(bundle, {
      seed,
      seconds: 60,
      workload: "broadcast",
      nodes: given["nodes"],
      parameters: { topology, rate: given["rate"], timeLimit: given["time_limit_s"] },
      network: { latencyMs: Number(given["latency_ms"]) - EARLY_MS },
      clock: { tickMs: EARLY_MS },
    });
    const { metrics } = clients!;
    trials.push({ ...metrics, messages: sum(result.series.sent) / metrics["operations"]! });
  }
  const names = Object.entries({ messages_per_operation: "messages", ...MEASURES });
  const means = names.map(
    ([name, own]) => [name, meanOf(trials.map((each) => each[own]!))] as const,
  );
  return { measures: Object.fromEntries(means) };
}

export const maelstromFigures: PublishedSource = { id: "maelstrom-broadcast", measure };
