/** `g-counter` and `pn-counter`: clients add to a counter, and read it. Only the final reads are judged, as in Maelstrom. */
import { sum } from "../../../shared/statistics/sum.js";
import type { Operation, Violation, Workload } from "./workload.js";

/** Maelstrom draws deltas from -5 to 4, and its g-counter skips the negative ones. */
const DELTAS = { least: -5, count: 10 } as const;

export const pnCounter = counter(DELTAS.least);
export const gCounter = counter(0);

function counter(leastAllowedDelta: number): Workload {
  return {
    replies: { add: {}, read: { value: "integer" } },
    generator:
      ({ random }) =>
      () => {
        for (;;) {
          if (random(2) === 0) return { type: "read" };
          const delta = DELTAS.least + random(DELTAS.count);
          if (delta >= leastAllowedDelta) return { type: "add", delta };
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
  const acknowledged = deltas("ok");
  const unknown = deltas("unknown");
  const isPossible = possibleSumTest(acknowledged, unknown);
  const read = history.find(
    (op) => op.isFinal && op.outcome === "ok" && !isPossible(op.reply!["value"] as number),
  );
  if (read === undefined) return undefined;
  const unknownNote =
    unknown.length === 0
      ? ""
      : `, and no subset of the ${unknown.length} additions with an unknown outcome makes up the difference`;
  return {
    message: `node ${read.node} reads ${String(read.reply!["value"])} at the end, but the ${acknowledged.length} acknowledged additions sum to ${sum(acknowledged)}${unknownNote}`,
    proof: [read],
  };
}

/**
 * Returns a test of whether a value is the sum of all acknowledged deltas and of any subset of the unknown ones.
 *
 * The lowest such sum includes the negative unknown deltas, and no positive one. From there, each unknown delta can
 * raise the sum by its absolute value: by leaving a negative one out, or by putting a positive one in. For example,
 * with acknowledged [10] and unknown [-1, 3], the lowest sum is 9, and it can rise by 0, 1, 3 or 4.
 */
function possibleSumTest(acknowledged: number[], unknown: number[]): (value: number) => boolean {
  const lowest = sum(acknowledged) + sum(unknown, (delta) => Math.min(0, delta));
  // Bit k is set if the sum can rise by k. In the example, this ends as 0b11011.
  let rises = 1n;
  for (const delta of unknown) rises |= rises << BigInt(Math.abs(delta));
  return (value) => value >= lowest && ((rises >> BigInt(value - lowest)) & 1n) === 1n;
}
