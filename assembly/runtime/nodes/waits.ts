/** Samples the waiting times of random timers (timers.ts), for one node or for a whole batch. */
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
/** Stands for a wait that the SIMD code has not computed. A real wait is at least 1. */
const NOT_COMPUTED: u32 = 0;

/** Ticks from now to the next action of a node, at least 1. */
export function timerWait(c: u32, node: u32): u32 {
  return getU32(c, TIMER_KIND) == POISSON ? poissonWait(c, node) : freshWait(c, node);
}

/** The wait to a uniformly random tick of the next period. Periods are (0, PERIOD], (PERIOD, 2 PERIOD], … */
function freshWait(c: u32, node: u32): u32 {
  const tick = getU32(c, TICK);
  const period = getU32(c, PERIOD);
  // The last tick of the current period: `tick` rounded up to a multiple of the period.
  const periodEnd: u32 = tick == 0 ? 0 : mul32(div32(tick - 1, period) + 1, period);
  return periodEnd - tick + 1 + drawBelow(getU32(c, SEED), TIMER_STREAM, tick, node, period);
}

/** Exponential time with mean PERIOD by inversion, rounded to whole ticks, at least one. */
function poissonWait(c: u32, node: u32): u32 {
  const word = threefry(getU32(c, SEED), TIMER_STREAM, getU32(c, TICK), node);
  const ticks = toU32(0.5 + exponentialOf(word) * toF64(getU32(c, PERIOD)));
  return ticks == 0 ? 1 : ticks;
}

/**
 * A timer message can wait at most WAIT_MAX ticks, so a longer wait is split into several timers, its "stages".
 * @returns the ticks of the first stage; the caller stores the rest in the timer's payload
 */
export function firstStage(ticks: u32): u32 {
  return ticks < WAIT_MAX ? ticks : WAIT_MAX;
}

/**
 * Samples the waits of all random timers in a batch, with the same results as timerWait.
 *
 * The batch is a table of unsent messages ("items"), stored as columns of u32. An item is the address of its cell in
 * the first column, and each POST_ constant is a column's byte offset: `item + POST_TO` holds the timer's node.
 * [first, end) are the items.
 */
export function sampleBatchWaits(c: u32, first: u32, end: u32): void {
  // The number of items, rounded up to whole SIMD vectors of four.
  const count = (((end - first) >>> 2) + 3) & ~3;
  // The column POST_ROW serves as scratch space for the waits that SIMD code can compute.
  if (getU32(c, TIMER_KIND) == POISSON) {
    // Draw each node's random word into POST_RANDOM. The generator's second word goes to POST_ROW and is not used.
    threefryOfNodes(first + POST_RANDOM, first + POST_ROW, first + POST_TO, count, getU32(c, SEED), TIMER_STREAM, getU32(c, TICK));
    // Turn the words into waits in POST_ROW. It writes NOT_COMPUTED where an f32 is too coarse to round safely.
    roundExponentials(first, end, getU32(c, PERIOD));
  } else clear(first + POST_ROW, count << 2);
  for (let item = first; item < end; item += 4) {
    // An item that has a delay already is not a random timer.
    if (loadU32(item + POST_DELAY) != 0) continue;
    const simdWait = loadU32(item + POST_ROW);
    const ticks = simdWait != NOT_COMPUTED ? simdWait : timerWait(c, loadU32(item + POST_TO));
    storeU32(item + POST_DELAY, firstStage(ticks));
    storeU32(item + POST_PAYLOAD, ticks - firstStage(ticks));
  }
  // Tell the receiving code that timers are under way, because it must not count them as messages.
  noteIrregular(c);
}
