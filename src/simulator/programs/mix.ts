/** Mixed-version clusters: decides which program each node runs, and when it restarts to upgrade. */
import { threefry } from "../../shared/kernels/random.js";
import type { MixedProgram, Program } from "../../protocols/program.js";

/** The id of the random stream that assigns versions. The previous id is `OWN_STREAM` in calls.ts. */
const VERSION_STREAM = 0x80000001;
/** Each node draws two independent numbers from that stream. */
const DRAW = { version: 0, restartTime: 1 } as const;
const U32_RANGE = 2 ** 32;

/**
 * From `fromMs` on, nodes that start run this program. With `untilMs`, each node restarts once between the two times.
 */
interface Rollout {
  readonly fromMs: number;
  readonly untilMs?: number;
}

/** The time from which a node runs the new version. */
function startMs(rollout: Rollout, seed: number, node: number): number {
  if (rollout.untilMs === undefined) return rollout.fromMs;
  const fraction = threefry(seed, VERSION_STREAM, DRAW.restartTime, node) / U32_RANGE;
  return rollout.fromMs + fraction * (rollout.untilMs - rollout.fromMs);
}

/** The versions that are rolled out by restarting running nodes. */
function rollingUpgrades({ mixed = [] }: Program): readonly Rollout[] {
  return mixed.flatMap((each) => ("untilMs" in each && each.untilMs !== undefined ? [each] : []));
}

/** Times at which a node restarts to run another program. */
export function restartsMs(program: Program, seed: number, node: number): number[] {
  return rollingUpgrades(program).map((rollout) => startMs(rollout, seed, node));
}

/** Whether the mix includes a rolling upgrade. */
export function isRolling(program: Program): boolean {
  return rollingUpgrades(program).length > 0;
}

/**
 * The module that a node runs if it starts now: the latest version that has been rolled out to it, or else the one that
 * the seed assigns to it according to the shares.
 * @param ms simulated time
 */
export function moduleOf(
  program: Program,
  seed: number,
  node: number,
  ms: number,
): Program["module"] {
  const { module, mixed = [] } = program;
  const isRolledOut = (each: MixedProgram): boolean =>
    "fromMs" in each && ms >= startMs(each, seed, node);
  const latest = mixed.findLast(isRolledOut);
  if (latest !== undefined) return latest.module;
  const fraction = threefry(seed, VERSION_STREAM, DRAW.version, node) / U32_RANGE;
  let cumulativeShare = 0;
  for (const each of mixed) {
    if (!("share" in each)) continue;
    cumulativeShare += each.share;
    if (fraction < cumulativeShare) return each.module;
  }
  return module;
}
