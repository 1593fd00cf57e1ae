/** The whole price of a design: memory per node, which a report adds up from the trials, and traffic per round. */
import type { SweepRecord, SweptRun } from "../../../records/sweep/record.js";
import { summarize } from "../../../simulator/metrics/summary.js";

export const NODE_MEMORY = "memoryBytesPerNode";
export const ROUND_TRAFFIC = "bytesPerNodeRound";

const BYTES = { unit: "bytes", better: "lower" } as const;
const TEXTS = {
  [NODE_MEMORY]: { ...BYTES, meaning: "of a node's filter and tree", label: "memory per node" },
  [ROUND_TRAFFIC]: {
    ...BYTES,
    meaning: "that a node sends in a loaded round, including its views",
    label: "traffic per node per round",
  },
};

/** Adds the two measures to a sweep that has a `tradeOff`. */
export function withPrices(record: SweepRecord): SweepRecord {
  if (record.tradeOff === undefined) return record;
  const { protocol } = record.scenario;
  const measures = { [protocol]: { ...record.measures?.[protocol], ...TEXTS } };
  return { ...record, measures, runs: record.runs.map(withPrice) };
}

function withPrice(run: SweptRun): SweptRun {
  const { rounds = [], ...values } = run.trialValues ?? {};
  // A part that a trial lacks makes its sum unknown.
  const memory = rounds.map(
    (_, at) =>
      (values["filterBytesPerNode"]?.[at] ?? NaN) + (values["treeBytesPerNode"]?.[at] ?? NaN),
  );
  if (memory.length === 0 || !memory.every(Number.isFinite)) return run;
  return { ...run, summary: { ...run.summary, [NODE_MEMORY]: summarize(memory) } };
}
