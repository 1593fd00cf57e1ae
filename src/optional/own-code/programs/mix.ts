/**
 * Mixed-version clusters: decides which version of a program each node runs, and when it restarts to upgrade. A
 * program's `module` is its main version, and `mixed` lists the others. Each of those has one of three forms:
 *
 *     { module, share: 0.3 }                    A random 30% of the nodes run it from the beginning.
 *     { module, fromMs: 5000 }                  A rollout: nodes that start or restart from 5 s on run it.
 *     { module, fromMs: 5000, untilMs: 9000 }   A rolling upgrade: each node restarts into it between 5 s and 9 s.
 */
import { threefry } from "../../../kernels/random.js";
import type { MixedProgram, Program } from "../../../protocols/program.js";

/** The id of the random stream that assigns versions. A node's own random numbers use 0x80000000. */
const VERSION_STREAM = 0x80000001;
/** Each node draws two independent numbers from that stream. */
const DRAW = { version: 0, restartTime: 1 } as const;
const U32_RANGE = 2 ** 32;

interface Rollout {
  readonly fromMs: number;
  readonly untilMs?: number;
}

/** The time from which a rollout applies to a node. In a rolling upgrade, each node draws its own time. */
function rolloutMsOf(rollout: Rollout, seed: number, node: number): number {
  if (rollout.untilMs === undefined) return rollout.fromMs;
  const fraction = threefry(seed, VERSION_STREAM, DRAW.restartTime, node) / U32_RANGE;
  return rollout.fromMs + fraction * (rollout.untilMs - rollout.fromMs);
}

/** The versions that are rolled out by restarting running nodes. */
function rollingUpgrades({ mixed = [] }: Program): readonly Rollout[] {
  return mixed.flatMap((each) => ("untilMs" in each && each.untilMs !== undefined ? [each] : []));
}

/** Times at which a node restarts to run another version. */
export function restartsMs(program: Program, seed: number, node: number): number[] {
  return rollingUpgrades(program).map((rollout) => rolloutMsOf(rollout, seed, node));
}

/** The time by which all rolling upgrades are over; 0 without one. */
export function rolloutEndMs(program: Program): number {
  return Math.max(0, ...rollingUpgrades(program).map(({ untilMs }) => untilMs!));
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
    "fromMs" in each && ms >= rolloutMsOf(each, seed, node);
  const latest = mixed.findLast(isRolledOut);
  if (latest !== undefined) return latest.module;
  const fraction = threefry(seed, VERSION_STREAM, DRAW.version, node) / U32_RANGE;
  // The shares lie side by side in [0, 1), and the node's fraction falls into one. The rest is the main version's.
  let cumulativeShare = 0;
  for (const each of mixed) {
    if (!("share" in each)) continue;
    cumulativeShare += each.share;
    if (fraction < cumulativeShare) return each.module;
  }
  return module;
}
