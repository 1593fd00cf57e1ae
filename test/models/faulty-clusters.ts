/**
 * Small clusters with crashes, restarts, partitions, pauses, losses and repeated messages, each
 * generated from its number. They test the laws of consensus protocols.
 */
import { completeGraph, type InlineOptions } from "../../bench/inline-trial.js";
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { logNormalLatency, uniformLatency } from "../../src/simulator/network/latency.js";
import { seededStream } from "../../src/shared/seeded.js";

type Parameters = Readonly<Record<string, number>>;

const PERIOD_MS = 1000;
/** Faults begin this many ms apart, and last for less. */
const FAULT_MS = 900;
const FAULTS = 6;

/** Values of parameters, one of which is picked for each cluster. */
export type Choices = (nodes: number) => Readonly<Record<string, readonly number[]>>;

/** With time to decide all entries. At 20 % loss a connection stalls for minutes, as in Linux (docs/simulate/validation.md). */
export function withTimeToDecide(options: InlineOptions): InlineOptions {
  return { ...options, maxRounds: 600 };
}

export function faultyCluster(
  protocol: string,
  index: number,
  choices: Choices,
): { readonly options: InlineOptions; readonly seed: number } {
  const stream = seededStream(index, 0);
  const pick = <T>(values: readonly T[]): T => values[stream.below(values.length)]!;
  const nodes = pick([3, 4, 5, 7, 10, 13]);
  const spans = Array.from({ length: FAULTS }, (_, fault) => {
    const from = 100 + fault * FAULT_MS + stream.below(500);
    const until = from + 50 + stream.below(300);
    return { from: `${from} ms`, until: `${until} ms`, share: pick([0.2, 0.3, 0.5]) };
  });
  const state = pick(["kept", "lost"] as const);
  const crashes = spans.map((span) => ({ ...span, state }));
  const pauses = spans.map((span) => ({ ...span, effect: "pause" as const }));
  const spec = pick<EnvironmentSpec>([
    { partitions: spans },
    { outages: crashes },
    { partitions: spans, outages: crashes, duplicateRatio: 0.1, duplicated: "all" },
    { partitions: spans, outages: pauses },
    { churn: { law: "exponential", session: "2 s", downtime: "300 ms", state } },
  ]);
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "event" });
  const latency = pick([
    { kind: "constant" as const, ms: 1 },
    uniformLatency({ minMs: 1, maxMs: 60 }),
    logNormalLatency({ medianMs: 10, sigma: 1 }),
  ]);
  const sampled: Parameters = Object.fromEntries(
    Object.entries(choices(nodes)).map(([name, values]) => [name, pick(values)]),
  );
  return {
    options: {
      protocol,
      nodes,
      maxRounds: 60,
      parameters: {
        entries: 200,
        entryInterval: 25,
        fanout: 2,
        pullInterval: PERIOD_MS,
        ...sampled,
      },
      network: { ...completeGraph(nodes, pick([0, 0.05, 0.2])), latency, environment },
      clock: { kind: "event", tickMs: 1, periodTicks: PERIOD_MS, timer: "periodic" },
    },
    seed: index + 1,
  };
}
