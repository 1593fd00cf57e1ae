/**
 * A sliding window of heartbeat intervals, packed into one word: the count in the high bits, the sum in the low bits.
 * In a full window a new interval replaces the mean instead of the oldest sample. ../arrivals.test.ts compares this
 * with a real ring buffer.
 */
import { div32, mul32 } from "../../../../assembly/internal";

/** 1000 samples of 16 periods fit. */
const SUM_BITS: u32 = 22;
const SUM_MASK: u32 = 0x3fffff;

/** Adds a sample to a window. The evicted mean is rounded stochastically to avoid bias. */
export function withSample(window: u32, sample: u32, size: u32, now: u32): u32 {
  const count = window >>> SUM_BITS;
  const sum = window & SUM_MASK;
  if (count < size) return (((count + 1) << SUM_BITS) | (sum + sample)) >>> 0;
  const dither = (mul32(now + sample, 0x9e3779b1) >>> 8) % size;
  return ((count << SUM_BITS) | (sum + sample - div32(sum + dither, size))) >>> 0;
}
