/**
 * `node bench/harness/overhead.ts`: what the harness itself adds to a block: its loop with empty calls, two readings of
 * each clock, and a turn of messages between blocks, which is outside of what is timed. The goal is less than 0.5 % of a
 * block of 2 ms. For each bench the loop's own share is in the record (`overhead`); this one's call takes some 4 us.
 */
import { median } from "../built.ts";
import { Child } from "./child.ts";

const GOAL = 0.005;
const child = new Child();

/** Nanoseconds between back-to-back readings. */
function costOf(read: () => unknown): number {
  const spans = Array.from({ length: 64 }, () => {
    const start = performance.now();
    for (let i = 0; i < 1024; i++) read();
    return ((performance.now() - start) * 1e6) / 1024;
  });
  return median(spans);
}

try {
  const source = { root: null, bench: "canary/js-integer", variant: "same", smallest: false };
  await child.ask({ ask: "prepare", source });
  const { calls } = await child.ask({ ask: "calibrate" });
  await child.ask({ ask: "warm-up", calls, msMin: 100, blocksMin: 16 });
  const { overhead, halving } = await child.ask({ ask: "inspect", calls });
  const turns: number[] = [];
  let blockMs = 0;
  for (let i = 0; i < 200; i++) {
    const start = performance.now();
    const { block } = await child.ask({ ask: "block", calls, collects: false });
    blockMs = (block.ns * calls) / 1e6;
    turns.push(performance.now() - start - blockMs);
  }
  const clockNs = costOf(() => performance.now());
  const monotonicNs = costOf(() => process.hrtime.bigint());
  // The time of a block includes its loop and one reading of the clock.
  const share = overhead + clockNs / (blockMs * 1e6);
  console.log(
    `block ${blockMs.toFixed(2)} ms of ${calls} calls; half the calls take ${halving.toFixed(3)} of that time`,
  );
  console.log(`empty loop ${(100 * overhead).toFixed(4)} % of a block`);
  console.log(
    `clock ${clockNs.toFixed(0)} ns per read; monotonic clock ${monotonicNs.toFixed(0)} ns, not timed`,
  );
  console.log(`message and reply ${median(turns).toFixed(3)} ms per block, not timed`);
  const verdict = share < GOAL ? "less than" : "NOT less than";
  console.log(
    `total overhead ${(100 * share).toFixed(4)} % of a block: ${verdict} ${100 * GOAL} %`,
  );
  process.exitCode = share < GOAL ? 0 : 1;
} finally {
  child.stop();
}
