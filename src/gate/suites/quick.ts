/** Creates record rows for tasks that are timed in a single process. */
import type { MeasuredRound, TimingRow } from "../../records/timing/record.js";
import { storedCalls } from "../timing/block-size.js";
import { deadReason, inspectionOf } from "../timing/dead-code.js";
import { emptyRow } from "../timing/row.js";
import { quadsOf } from "./one-process.js";
import type { TimedTask } from "./timed.js";

export function emptyTaskRow(id: string): TimingRow {
  return emptyRow({ id, scope: "end-to-end", floor: 0.02 });
}

/** Makes a row with one round from a pair of tasks. A single task is its own base. */
export function rowOfPair(
  id: string,
  base: TimedTask,
  head: TimedTask,
  round: Pick<MeasuredRound, "seed" | "costMs">,
): TimingRow {
  const { allocated, ...inspection } = inspectionOf(base.inspected, head.inspected);
  const dead = deadReason(inspection);
  const warmUp = { base: base.warmUp, head: head.warmUp };
  return {
    ...emptyTaskRow(id),
    ...(dead !== null && { status: "dead-code", note: dead }),
    digests: { base: base.digests[0] ?? null, head: head.digests[0] ?? null },
    size: 1,
    ...storedCalls({ base: base.calls, head: head.calls }),
    ...inspection,
    evidence: { allocated, tiers: { base: null, head: null } },
    rounds: [{ ...round, confirms: false, quads: [...quadsOf(base, head)], warmUp }],
  };
}
