/** `g-counter` and `pn-counter`: clients add to a counter, and read it. Only the final reads are judged, as in Maelstrom. */
import { sum } from "../../shared/statistics/sum.js";
import type { Operation, Violation, Workload } from "./workload.js";

/** Maelstrom draws deltas from -5 to 4, and its g-counter skips the negative ones. */
const DELTAS = { least: -5, count: 10 } as const;

export const pnCounter = counter(DELTAS.least);
export const gCounter = counter(0);

function counter(least: number): Workload {
  return {
    replies: { add: {}, read: { value: "integer" } },
    generator:
      ({ random }) =>
      () => {
        for (;;) {
          if (random(2) === 0) return { type: "read" };
          const delta = DELTAS.least + random(DELTAS.count);
          if (delta >= least) return { type: "add", delta };
        }
      },
    final: { type: "read" },
    eventually: { "final reads are the sum of the additions": wrongSum },
  };
}

function wrongSum(history: readonly Operation[]): Violation | undefined {
  const deltas = (outcome: Operation["outcome"]): number[] =>
    history.flatMap((op) =>
      op.request.type === "add" && op.outcome === outcome ? (op.request["delta"] as number) : [],
    );
  const certain = deltas("ok");
  const unknown = deltas("unknown");
  // Subset sum: bit k of `sums` is set if the additions with unknown outcomes can produce `lowest + k`.
  // `lowest` applies all negative ones, so each unknown addition can then only raise the sum, by its absolute value.
  const lowest = sum(certain) + sum(unknown, (delta) => Math.min(0, delta));
  const sums = unknown.reduce((bits, delta) => bits | (bits << BigInt(Math.abs(delta))), 1n);
  const isPossible = (value: number): boolean =>
    value >= lowest && ((sums >> BigInt(value - lowest)) & 1n) === 1n;
  const read = history.find(
    (op) => op.isFinal && op.outcome === "ok" && !isPossible(op.reply!["value"] as number),
  );
  if (read === undefined) return undefined;
  const unknownNote =
    unknown.length === 0
      ? ""
      : `, and no subset of the ${unknown.length} with an unknown outcome makes up the difference`;
  return {
    message: `node ${read.node} reads ${String(read.reply!["value"])} at the end, but the ${certain.length} acknowledged additions sum to ${sum(certain)}${unknownNote}`,
    proof: [read],
  };
}
