/**
 * Loads a benchmark in the child processes of the base and the head, and checks that both compute the same results.
 * Results are compared by their digests (hashes).
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { findDifference, type SideResults } from "../suites/difference.js";
import type { Sides } from "../../project/names.js";
import type { Reply } from "./messages.js";
import { onBoth, type Children, type Pair } from "./pair.js";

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

/**
 * @param sources where each side finds its variant, which is the function to time
 * @param inDepth whether to compare more than one result: the results of many calls of a task (a function in a user's
 * benchmark file), or the state that one of hearsay's own kernels leaves in memory
 * @param allowsOtherResults whether the results may differ
 */
export async function prepareBoth(
  children: Children,
  sources: Pair,
  inDepth: boolean,
  allowsOtherResults = false,
): Promise<Compared> {
  const replies = await loadVariants(children, sources, inDepth);
  const { base, head } = replies;
  const digests = { base: base.digest ?? null, head: head.digest ?? null };
  const tasks = base.task && head.task && { base: base.task, head: head.task };
  const calls = Math.min(base.digests?.length ?? 0, head.digests?.length ?? 0);
  const size = head.size ?? base.size ?? 0;
  const matched: Compared = {
    digests,
    tasks,
    calls,
    size,
    mismatch: null,
  };
  const mismatched = (status: Mismatch["status"], note: string): Compared => {
    return { ...matched, mismatch: { status, note } };
  };
  if (base.missing) return mismatched("missing-base", "the base does not declare it");
  if (head.missing) return mismatched("missing-head", "the head does not declare it");

  // A task has one digest per call.
  if (tasks !== undefined) {
    const difference = allowsOtherResults
      ? null
      : await findTaskDifference(children, sources, replies);
    if (difference === null) return matched;
    return { ...mismatched("incorrect", difference.note), digests: difference.digests };
  }

  // Any other variant has a single digest.
  if ((digests.base !== digests.head && !allowsOtherResults) || base.size !== head.size)
    return mismatched("incorrect", `results differ: ${digests.base} and ${digests.head}`);
  // Two backends of one build must leave the same bytes, but two commits may lay out their state differently.
  const isSameBuild = sources.base.root === sources.head.root;
  if (inDepth && base.hasState && head.hasState && isSameBuild) {
    const [baseState, headState] = await onBoth(children, (child) => child.ask({ ask: "state" }));
    if (baseState.digest !== headState.digest)
      return mismatched("incorrect", "the kernels' states differ");
  }
  return matched;
}

/** Asks both children to load their variants. Both answer before an error is thrown, so that both can clean up. */
async function loadVariants(
  children: Children,
  sources: Pair,
  inDepth: boolean,
): Promise<Sides<Reply>> {
  const [base, head] = await Promise.allSettled([
    children.base.ask({ ask: "prepare", source: sources.base, compares: inDepth }),
    children.head.ask({ ask: "prepare", source: sources.head, compares: inDepth }),
  ]);
  return { base: replyOrThrow(base), head: replyOrThrow(head) };
}

function replyOrThrow(outcome: PromiseSettledResult<Reply>): Reply {
  if (outcome.status === "fulfilled") return outcome.value;
  throw outcome.reason;
}

/** Compares the results of two tasks call by call. Null if all are equal. */
function findTaskDifference(
  children: Children,
  sources: Pair,
  replies: Sides<Reply>,
): ReturnType<typeof findDifference> {
  const isSameVariant = sources.base.variant === sources.head.variant;
  const resultsOf = (side: keyof Pair, sideName: string): SideResults => ({
    name: isSameVariant ? sideName : sources[side].variant,
    digests: replies[side].digests ?? [],
    show: async (call) => (await children[side].ask({ ask: "result", call })).result!,
  });
  return findDifference(resultsOf("base", "the base"), resultsOf("head", "the head"));
}
