/** Tests how a session schedules rounds. Their results are random, and no process runs. */
import { expect, it, vi } from "vitest";
import type { Target } from "../../../src/harness/measures/timing/row.js";
import { measureSession } from "../../../src/harness/measures/timing/session.js";
import type { SessionWorld } from "../../../src/harness/measures/timing/session-plan.js";

const measureRound = vi.fn<SessionWorld["measureRound"]>();
const probePair = vi.fn<SessionWorld["probePair"]>();
const clock = { ms: 0 };
const world: SessionWorld = {
  now: () => clock.ms,
  backendsAgree: () => Promise.resolve(true),
  timeout: () => new AbortController().signal,
  measureRound,
  probePair,
};

const source = { root: "gone", bench: "b", variant: "ts", smallest: false };
const target: Target = { id: "b/ts", scope: "call", floor: 0.02, base: source, head: source };

/** A round whose head takes `ratio` times as long. */
function randomRoundOf(
  ratio: number,
  seed: number,
  confirms: boolean,
): Awaited<ReturnType<typeof measureRound>> {
  const head = ratio * (1 + (seed % 5) / 1000);
  const flat = { state: "flat" as const, ns: [1] };
  return {
    status: "measured",
    note: null,
    digests: { base: "d", head: "d" },
    size: 1,
    blockCalls: 1,
    halving: 0.5,
    overhead: 0,
    allocated: { base: 0, head: 0 },
    round: {
      seed,
      confirms,
      warmUp: { base: flat, head: flat },
      costMs: 1,
      quads: [{ order: "ABBA", ns: [1, head, head, 1] }],
    },
  };
}

it("finds the one slow row of many within a budget that decides few of the others", async () => {
  const tiers = { run: true, loop: true, exports: null, deopts: 0, blocks: 3 };
  probePair.mockResolvedValue({ base: tiers, head: tiers });
  measureRound.mockImplementation((pair, { seed, confirms }) => {
    clock.ms += 10;
    const round = randomRoundOf(pair.base.bench === "b13" ? 1.05 : 1, seed, confirms);
    return Promise.resolve({ ...round, round: { ...round.round!, costMs: 10 } });
  });
  const targets = Array.from({ length: 20 }, (_, index): Target => {
    const own = { ...source, bench: `b${index}` };
    return { ...target, id: own.bench, base: own, head: own };
  });
  const signal = new AbortController().signal;
  const plan = { targets, looks: [4, 8, 14, 20], quads: 2, seed: 3, signal };
  const rows = await measureSession(
    { ...plan, budgetMs: 700 },
    { onRound: () => undefined },
    world,
  );
  const states = rows.slice(-20).map(({ verdict }) => verdict.state);
  expect(states[13]).toBe("regressed");
  expect(states.filter((state) => state === "inconclusive").length).toBeGreaterThan(5);
  // Only rows that may be slow get time for a probe.
  expect(probePair.mock.calls.map(([{ base }]) => base.bench)).toEqual(["b13"]);
});

it("stops a confirmation at the round that fails, and reports it", async () => {
  let confirmations = 0;
  measureRound.mockImplementation((pair, { seed, confirms }) => {
    const isCanary = pair.base.root === null;
    if (confirms && ++confirmations === 3)
      return Promise.reject(new Error("its process ended (exit 9)"));
    return Promise.resolve(randomRoundOf(isCanary ? 1 : 1.5, seed, confirms));
  });
  const signal = new AbortController().signal;
  const plan = {
    targets: [target],
    looks: [8],
    quads: 2,
    seed: 3,
    budgetMs: null,
    signal,
    probes: false,
  };
  const rows = await measureSession(plan, { onRound: () => undefined }, world);
  expect(confirmations).toBe(3);
  expect(rows.at(-1)).toMatchObject({
    status: "failed",
    note: "failed during the confirmation: its process ended (exit 9)",
  });
});

it.each([
  ["by chance in its first rounds", 4, "regressed"],
  ["in every round", Infinity, "inconclusive"],
])("a canary that moves %s gets more rounds before it counts", async (_, until, state) => {
  let count = 0;
  // The number of earlier canary rounds depends on the time.
  measureRound.mockImplementation((pair, { seed, confirms }) => {
    clock.ms += 1;
    if (pair.base.bench !== "canary/js-allocation") {
      return Promise.resolve(randomRoundOf(pair.base.root === null ? 1 : 1.1, seed, confirms));
    }
    const ratio = ++count <= until ? 0.85 : count % 2 === 0 ? 1.1 : 0.95;
    return Promise.resolve(randomRoundOf(ratio, seed, confirms));
  });
  const { signal } = new AbortController();
  const plan = { targets: [target], looks: [8], quads: 2, seed: 3, budgetMs: null, signal };
  const rows = await measureSession(
    { ...plan, probes: false },
    { onRound: () => undefined },
    world,
  );
  expect(count).toBe(12);
  expect(rows.at(-1)!.verdict.state).toBe(state);
});
