/** Loads a benchmark in both processes of a round, and checks that their results are equal. */
import type { TimingRow } from "../../records/timing/record.js";
import { findDifference, type SideResults } from "../suites/difference.js";
import { preparedTasks, withPortAdvice, type Reply } from "./messages.js";
import { onBoth, type Child, type Children, type Pair } from "./pair.js";

interface Mismatch {
  readonly status: "incorrect" | "missing-base" | "missing-head";
  readonly note: string;
}

export interface Compared extends Pick<TimingRow, "digests" | "size" | "tasks"> {
  /** Why the times of the two sides cannot be compared, or null if they can. */
  readonly mismatch: Mismatch | null;
  /** Number of calls whose results were compared. */
  readonly calls: number;
}

/** @param compares whether to compare in depth: the results of many calls of a task, or the states of kernels */
export async function prepareBoth(
  sides: Children,
  pair: Pair,
  compares: boolean,
): Promise<Compared> {
  // Both answer before an error is thrown, so that both can clean up.
  const replies = await Promise.allSettled([
    sides.base.ask({ ask: "prepare", source: pair.base, compares }),
    sides.head.ask({ ask: "prepare", source: pair.head, compares }),
  ]);
  const [base, head] = replies.map((reply) => {
    if (reply.status === "fulfilled") return reply.value;
    const error = reply.reason as Error;
    throw Object.assign(error, { message: withPortAdvice(error.message) });
  }) as [Reply, Reply];
  const digests = { base: base.digest ?? null, head: head.digest ?? null };
  const tasks = preparedTasks(base, head);
  const calls = Math.min(base.digests?.length ?? 0, head.digests?.length ?? 0);
  const found = { digests, tasks, calls, size: head.size ?? base.size ?? 0 };
  const mismatched = (status: Mismatch["status"], note: string): Compared => {
    return { ...found, mismatch: { status, note } };
  };
  if (base.missing) return mismatched("missing-base", "the base does not declare it");
  if (head.missing) return mismatched("missing-head", "the head does not declare it");
  // A kernel, canary or node program has a single digest.
  if (tasks === undefined) {
    if (digests.base !== digests.head || base.size !== head.size)
      return mismatched("incorrect", `results differ: ${digests.base} and ${digests.head}`);
    // Two backends must leave the same bytes. Two commits may lay out their state differently.
    if (compares && base.hasState && head.hasState && pair.base.root === pair.head.root) {
      const [one, other] = await onBoth(sides, (side) => side.ask({ ask: "state" }));
      if (one.digest !== other.digest) return mismatched("incorrect", "the kernels' states differ");
    }
    return { ...found, mismatch: null };
  }
  // A task of a user's suite has one digest per call.
  const isSameVariant = pair.base.variant === pair.head.variant;
  const resultsOf = (side: Child, name: string, reply: Reply): SideResults => ({
    name,
    digests: reply.digests ?? [],
    show: async (call) => (await side.ask({ ask: "result", call })).result!,
  });
  const difference = await findDifference(
    resultsOf(sides.base, isSameVariant ? "the base" : pair.base.variant, base),
    resultsOf(sides.head, isSameVariant ? "the head" : pair.head.variant, head),
  );
  if (difference === null) return { ...found, mismatch: null };
  return { ...mismatched("incorrect", difference.note), digests: difference.digests };
}
