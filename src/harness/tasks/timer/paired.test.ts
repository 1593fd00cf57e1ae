/** Paired timing on a simulated clock: no time from before a side is optimised may count. */
import { expect, it } from "vitest";
import { loopTimer, mirrored, timePaired } from "./paired.js";
import { uniform } from "../../verdicts/random.js";
import { runningMs } from "../../../shared/running-clock.js";

/** Times a side of 0.01 ms per call against one whose cost depends on how long it has run. */
async function timeAgainstSteady(callMs: (ranMs: number) => number, coldSides: number[] = []) {
  let clockMs = 0;
  let ranMs = 0;
  const now = (): number => clockMs;
  const changing = (): void => {
    clockMs += callMs(ranMs);
    ranMs += callMs(ranMs);
  };
  const blocks = [loopTimer(() => (clockMs += 0.01), now), loopTimer(changing, now)];
  const [steady, other] = await timePaired(blocks, {
    rounds: 3,
    passes: 4,
    seed: 1,
    now,
    coldSides,
  });
  const ratios = other!.ns.map((ns, round) => Math.round(ns / steady!.ns[round]!));
  return { ratios, isSettled: other!.isSettled };
}

it.each([5, 60, 140, 170])(
  "times only the fast code of a side that is optimised after %i ms",
  async (afterMs) => {
    const found = await timeAgainstSteady((ranMs) => (ranMs < afterMs ? 1 : 0.03));
    expect(found).toEqual({ ratios: [3, 3, 3], isSettled: true });
  },
);

it("keeps warming up while the compiler's thread is at work", async () => {
  let clockMs = 0;
  const now = (): number => clockMs;
  const block = loopTimer(() => (clockMs += clockMs < 800 ? 2 : 1), now);
  const processCpuMs = (): number => clockMs + Math.min(clockMs, 800);
  const [side] = await timePaired([block], { rounds: 2, passes: 1, seed: 1, now, processCpuMs });
  expect(side!.ns).toEqual([1e6, 1e6]);
});

it("outlasts several plateaus of cold JavaScript", async () => {
  const found = await timeAgainstSteady(
    (ranMs) => (ranMs < 500 ? 1 : ranMs < 1000 ? 0.1 : 0.03),
    [1],
  );
  expect(found).toEqual({ ratios: [3, 3, 3], isSettled: true });
});

it("marks a side that keeps getting faster", async () => {
  let ns = 1e30;
  let clockMs = 0;
  const plan = { rounds: 3, passes: 1, seed: 1, now: () => (clockMs += 100) };
  const found = await timePaired([() => 1e7, () => (ns *= 0.9)], plan);
  expect(found.map(({ isSettled }) => isSettled)).toEqual([true, false]);
});

it("runs two sides as ABBA or BAAB", () => {
  const random = uniform(1);
  const orders = Array.from({ length: 20 }, () => mirrored(["A", "B"], random).join(""));
  expect(new Set(orders)).toEqual(new Set(["ABBA", "BAAB"]));
});

it("has a clock that leaves out waits for a core", () => {
  expect(runningMs({ ms: 10, waitedNs: 4e6 })).toBe(6);
});
