import { expect, it } from "vitest";
import { plain, runOf, sweptOf } from "../../../test/answers/inline.js";
import { meanOf, scenarioOf, trialsOf, type Settings } from "../../../test/trials.js";
import { SteadyState } from "./steady-state.js";

const LIVE = 100_000;

/** The round in which a trial levels off, if it does within 1,000. */
function endOf(lagging: (round: number) => number, returnsPerRound: number, neededRounds = 1) {
  const goesOn = { patienceRounds: 500, mostRounds: 10_000, returnsPerRound };
  const state = SteadyState.of({ coverage: 1, maxRounds: 1000, neededRounds, goesOn })!;
  return Array.from({ length: 1000 }, (_, index) => index + 1).find((round) =>
    state.isReachedAfter(round, { informed: LIVE - lagging(round), live: LIVE }),
  );
}

const level = (round: number): number => (round < 20 ? LIVE : 400 + 20 * Math.sin(round));

it("ends when a level has lasted as long again, after all planned events", () => {
  expect([endOf(level, 200), endOf(level, 200, 100)]).toEqual([40, 200]);
});

it.each([
  ["too few nodes return to explain the lag", level, 1],
  ["the coverage grows slowly", (round: number) => LIVE - 50 * round, 1e5],
  ["the coverage falls", (round: number) => 90 * round, 90],
  ["only a few nodes know yet", () => LIVE - 5, 1e5],
])("goes on if %s", (_, lagging, returnsPerRound) => {
  expect(endOf(lagging, returnsPerRound)).toBeUndefined();
});

const churn = { law: "exponential", session: 40, downtime: 10, state: "lost" } as const;
const forgetful = { protocol: "push", nodes: 5000, environment: { churn } };

it.each(["push", "rumor-mongering", "replica-sync"])(
  "%s ends early, at the level of a long trial",
  async (protocol) => {
    // The waves of rumor mongering give one trial's residue a standard deviation of 0.015.
    const count = protocol === "rumor-mongering" ? 6 : 1;
    const early = await trialsOf({ ...forgetful, protocol }, count);
    const long = await trialsOf({ ...forgetful, protocol, stop: { maxRounds: 300 } }, count);
    const residueOf = (trials: typeof long) =>
      meanOf(trials.map(({ metrics }) => metrics["residue"]!));
    expect([early[0]!.stopped, long[0]!.stopped]).toEqual(["levelled-off", "round-limit"]);
    expect(early[0]!.rounds).toBeLessThan(250);
    expect(Math.abs(residueOf(early) - residueOf(long))).toBeLessThan(0.02);
  },
);

it("waits for the rumor to cross a bottleneck", async () => {
  const network = { dcs: 2, selection: "zones", outsideDc: 0.000005 } as const;
  const environment = { churn: { ...churn, session: 20, downtime: 2 } };
  const [trial] = await trialsOf({ protocol: "push", nodes: 1000, network, environment });
  expect(trial!.metrics["residue"]).toBeLessThan(0.1);
});

it.each([
  [{ topology: "k-out" }, false],
  [{ topology: "k-out", degree: 1 }, true],
  [{ topology: "grid" }, true],
  [{ topology: "cyclon" }, true],
] as const)("knows whether %j may stall the coverage", async (network, mayStall) => {
  const { stop } = await scenarioOf({ ...forgetful, nodes: 100, network });
  expect(stop.goesOn?.mayStall).toBe(mayStall);
});

it("does not take the crest of a dying rumor for its level", async () => {
  const [trial] = await trialsOf({ ...forgetful, protocol: "median-counter", nodes: 2000 });
  // 5 % lag in round 20, and 24 % in round 1,000.
  expect(trial!.metrics["residue"]).toBeGreaterThan(0.1);
});

it("a dead rumor does not wait for informed nodes that are away for longer than a trial", async () => {
  const environment = { churn: { law: "exponential", session: 3000, downtime: 2000 } } as const;
  const [trial] = await trialsOf({
    protocol: "rumor-mongering",
    nodes: 5000,
    environment,
    parameters: { k: 4 },
  });
  expect(trial!.stopped).toBe("quiescent");
  expect(trial!.metrics["coverage"]).toBeGreaterThan(0.9);
});

it.each<Settings>([
  { goals: ["timeTo90 <= 50"] },
  { stop: { minRounds: 5 } },
  { stop: { coverage: 0.999 } },
  { environment: { churn: { ...churn, state: "kept" } } },
  { environment: { churn, outages: [{ from: 5, until: 9, every: 200, share: 0.5 }] } },
])("keeps the full length with %j", async (settings) => {
  expect(SteadyState.of((await scenarioOf({ ...forgetful, ...settings })).stop)).toBeUndefined();
});

it("answers with the level, in a run and in a sweep", async () => {
  const run = await runOf(forgetful);
  expect(plain(run.answer)).toMatch(/90 % know after .*; \d[.\d]* % lag at any time/);
  const sweep = await sweptOf({ ...forgetful, parameters: { fanout: [1, 2] } });
  for (const { answer, notes = [] } of [run, sweep]) {
    expect(notes.join()).toContain("levelled off");
    expect([answer, ...notes].join()).not.toContain("round limit");
  }
});
