/** The clock for timing kernels. TypeScript version of assembly/kernels/clock.ts, also imported by WASM. */

/** Kept here, because looking up the global is slow. */
// oxlint-disable-next-line no-restricted-globals -- Steps only add its readings to times, which no digest covers.
const wallClock = performance;

/** The TypeScript backend is a bundle with its own copy of this file, so the thread's clock is kept in a global. */
const SLOT: unique symbol = Symbol.for("hearsay.clock");
const thread = globalThis as { [SLOT]?: { now: () => number } };
const clock = (thread[SLOT] ??= { now: () => wallClock.now() });

/** Sets the clock of this thread's next trial, for both backends. */
export function useClock(now: () => number): void {
  clock.now = now;
}

export function clockMs(): number {
  return clock.now();
}
