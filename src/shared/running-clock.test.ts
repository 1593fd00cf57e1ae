import { expect, it } from "vitest";
import { clockOfTrial, countsWaits, runningClock } from "./running-clock.js";

function thread() {
  const state = { ms: 0, waitedMs: 0, reads: 0 };
  const readWaitedNs = (): number => {
    state.reads++;
    return state.waitedMs * 1e6;
  };
  const clock = runningClock(readWaitedNs, () => state.ms);
  const after = (ms: number, waitedMs = 0): number => {
    state.ms += ms + waitedMs;
    state.waitedMs += waitedMs;
    return clock();
  };
  return { state, after };
}

it("takes each wait out of the interval in which it fell", () => {
  const { after } = thread();
  expect([after(0.125), after(0.125, 4), after(2), after(1, 30)]).toEqual([
    0.125, 0.25, 2.25, 3.25,
  ]);
});

it("seldom asks the system, and never runs backwards after a short wait", () => {
  const { state, after } = thread();
  const readsAtStart = state.reads;
  expect([after(0.125, 0.25), state.reads]).toEqual([0.375, readsAtStart]);
  expect([after(0.125), after(1)]).toEqual([0.375, 1.25]);
});

it("counts the time in which the thread sleeps", () => {
  const { now } = clockOfTrial(1);
  const startMs = now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  expect(now() - startMs).toBeGreaterThan(15);
});

it("gives several workers the wall clock, which shows what they lose to each other", () => {
  const clocks = [1, 2].map((workers) => clockOfTrial(workers).clock);
  expect(clocks).toEqual([countsWaits ? "running" : undefined, undefined]);
});
