/** Times quads until their median ratio is precise enough. The quads of one call of `runQuads` make up a round. */
import type { Quad } from "../../../records/timing/record.js";
import { quadLogRatio } from "../../../shared/statistics/quads.js";
import { medianError } from "../../../shared/statistics/quantile.js";
import type { Block } from "../../tasks/processes/messages.js";
import type { Children } from "../../tasks/processes/pair.js";
import { mayBecomeClear } from "../../verdicts/clear.js";
import type { SideCalls } from "../../verdicts/block-size.js";
import { mirrored } from "../../tasks/timer/paired.js";

/**
 * A round ends early once the standard error of its median is below this: a quarter of 2 %, the smallest change that
 * counts by default. More quads barely help: over 276 rounds of identical code, the median error was 0.41 % with about
 * 12 quads, and 0.38 % with 18.
 */
export const ERROR_MAX = 0.005;
/** A round normally runs at least this many quads, even if they exceed its time limit. */
export const QUADS_MIN = 8;
/** Past the time limit, this many quads are enough if each shows a large change. */
const LARGE_QUADS_MIN = 3;
/**
 * The usual time limit of a round's quads. The caller raises it to the round's setup time if that is longer: when
 * processes start slowly, as on a busy machine, extra quads are cheaper than extra rounds.
 */
export const QUADS_MS_MAX = 1000;

interface QuadsPlan {
  /** The maximum number of quads. */
  readonly quads: number;
  /** The time limit. */
  readonly msMax: number;
  /** Whether garbage is collected before each quad. */
  readonly collects: boolean;
  onBlock?(side: "A" | "B", block: Block): void;
}

/**
 * Runs one round. It ends at the maximum number of quads, `plan.quads`, or earlier by one of two rules:
 * - With QUADS_MIN quads or more: the time is up, or the median is precise enough.
 * - With fewer, but at least LARGE_QUADS_MIN: the time is up, and all quads show a large change in the same direction.
 * @param sides the child processes of base and head
 * @param calls the calls per block of each side
 * @param log each block is appended to this array
 */
export async function runQuads(
  sides: Children,
  calls: SideCalls,
  plan: QuadsPlan,
  random: () => number,
  log: Block[],
): Promise<Quad[]> {
  const quads: Quad[] = [];
  const logRatios: number[] = [];
  const start = sides.machine.now();
  const isOver = (): boolean => {
    const isTimeUp = sides.machine.now() - start > plan.msMax;
    if (logRatios.length >= QUADS_MIN) return isTimeUp || medianError(logRatios) < ERROR_MAX;
    // A change "may become clear" if the head is much slower in every quad so far, or much faster in every one.
    return isTimeUp && logRatios.length >= LARGE_QUADS_MIN && mayBecomeClear(logRatios);
  };
  // Except for large changes, stopping depends only on variance and time, so it does not bias the result.
  while (quads.length < plan.quads && !isOver()) {
    const order = mirrored(["B", "A"], random).join("") as Quad["order"];
    const ns: number[] = [];
    for (const [place, letter] of [...order].entries()) {
      const side = letter === "A" ? "base" : "head";
      const isSidesFirstBlock = place < 2;
      const collects = plan.collects && isSidesFirstBlock;
      const { block } = await sides[side].ask({ ask: "block", calls: calls[side], collects });
      plan.onBlock?.(letter as "A" | "B", block!);
      log.push(block!);
      ns.push(block!.ns);
    }
    const quad: Quad = { order, ns: ns as Quad["ns"] };
    quads.push(quad);
    logRatios.push(quadLogRatio(quad));
  }
  return quads;
}
