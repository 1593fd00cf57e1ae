/**
 * Samples the waiting times of random timers (timers.ts), for one node or for a whole batch.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { clear, div32, getU32, loadU32, mul32, storeU32, toF64, toU32 } from "../../memory";
import { roundExponentials } from "../../kernels/batch";
import { drawBelow, threefry, threefryOfNodes } from "../../kernels/random";
import { PERIOD, SEED, TICK, TIMER_KIND } from "../layout/context";
import { WAIT_MAX } from "../layout/message";
import { POST_DELAY, POST_PAYLOAD, POST_RANDOM, POST_ROW, POST_TO } from "../layout/outbox";
import { noteIrregular } from "../messages/wheel";
import { exponentialOf } from "../numbers/math";

const TIMER_STREAM: u32 = 0x35000000;
/** The value of TIMER_KIND for Poisson timers. The other random timers take a fresh phase in each period. */
const POISSON: u32 = 1;

/** Ticks from now to the next action of a node, at least 1. */
export function timerWait(c: u32, node: u32): u32 {
  return getU32(c, TIMER_KIND) == POISSON ? poissonWait(c, node) : freshWait(c, node);
}

/** The wait to a uniformly random tick of the next period. Periods are (0, PERIOD], (PERIOD, 2 PERIOD], … */
function freshWait(c: u32, node: u32): u32 {
  const tick = getU32(c, TICK);
  const period = getU32(c, PERIOD);
  const next: u32 = tick == 0 ? 0 : mul32(div32(tick - 1, period) + 1, period);
  return next - tick + 1 + drawBelow(getU32(c, SEED), TIMER_STREAM, tick, node, period);
}

/** Exponential time with mean PERIOD by inversion, rounded to whole ticks, at least one. */
function poissonWait(c: u32, node: u32): u32 {
  const word = threefry(getU32(c, SEED), TIMER_STREAM, getU32(c, TICK), node);
  const ticks = toU32(0.5 + exponentialOf(word) * toF64(getU32(c, PERIOD)));
  return ticks == 0 ? 1 : ticks;
}

/**
 * A wait longer than a message can store is split into several timers, its "stages" (unrelated to batch stages).
 * @returns the ticks of the first stage; the caller stores the rest in the timer's payload
 */
export function firstStage(ticks: u32): u32 {
  return ticks < WAIT_MAX ? ticks : WAIT_MAX;
}

/**
 * Computes timerWait for the deferred timers (stages/deferred.ts) in [first, end). Poisson waits are first computed in
 * bulk, into the column POST_ROW. A 0 there means that the wait must be computed singly.
 */
export function stageWaits(c: u32, first: u32, end: u32): void {
  // The number of items, rounded up to whole SIMD vectors of four.
  const count = (((end - first) >>> 2) + 3) & ~3;
  if (getU32(c, TIMER_KIND) == POISSON) {
    threefryOfNodes(first + POST_RANDOM, first + POST_ROW, first + POST_TO, count, getU32(c, SEED), TIMER_STREAM, getU32(c, TICK));
    roundExponentials(first, end, getU32(c, PERIOD));
  } else clear(first + POST_ROW, count << 2);
  for (let item = first; item < end; item += 4) {
    // An item that has a delay already is not a random timer.
    if (loadU32(item + POST_DELAY) != 0) continue;
    const rounded = loadU32(item + POST_ROW);
    const ticks = rounded != 0 ? rounded : timerWait(c, loadU32(item + POST_TO));
    storeU32(item + POST_DELAY, firstStage(ticks));
    storeU32(item + POST_PAYLOAD, ticks - firstStage(ticks));
  }
  noteIrregular(c);
}
