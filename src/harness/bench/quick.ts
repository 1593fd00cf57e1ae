/** Creates the rows of a timing record for a user's tasks. A row compares two tasks: the base and the head. */
import type { MeasuredRound, TimingRow } from "../../records/timing/record.js";
import { storedCalls } from "../verdicts/block-size.js";
import { deadReason, inspectionOf } from "../measures/timing/dead-code.js";
import { emptyRow } from "../measures/timing/row.js";
import { quadsOf } from "./one-process.js";
import type { TimedTask } from "../tasks/suites/timed.js";

/** The smallest relative change in time that a verdict reports: 2 %. */
const CHANGE_FLOOR = 0.02;
/** A row states the problem size of its benchmark. A user's task has no size parameter, so it is always 1. */
const TASK_SIZE = 1;

/** A row without measurements. */
export function emptyTaskRow(id: string): TimingRow {
  return emptyRow({ id, scope: "end-to-end", floor: CHANGE_FLOOR });
}

/**
 * Makes a row from two tasks that were timed in the same process. The row has a single round, which is an ordinary one:
 * it does not confirm an earlier verdict. To describe one task alone, pass it as both `base` and `head`.
 */
export function rowOfPair(
  id: string,
  base: TimedTask,
  head: TimedTask,
  round: Pick<MeasuredRound, "seed" | "costMs">,
): TimingRow {
  // The checks show whether V8 has removed the work of either task as dead code.
  const { allocated, ...deadCodeChecks } = inspectionOf(base.inspected, head.inspected);
  const deadCodeNote = deadReason(deadCodeChecks);
  // Nothing has probed which of V8's compiler tiers ran the tasks.
  const tiers = { base: null, head: null };
  const warmUp = { base: base.warmUp, head: head.warmUp };
  return {
    ...emptyTaskRow(id),
    ...(deadCodeNote !== null && { status: "dead-code", note: deadCodeNote }),
    digests: { base: base.digests[0] ?? null, head: head.digests[0] ?? null },
    size: TASK_SIZE,
    ...storedCalls({ base: base.calls, head: head.calls }),
    ...deadCodeChecks,
    evidence: { allocated, tiers },
    rounds: [{ ...round, confirms: false, quads: [...quadsOf(base, head)], warmUp }],
  };
}
