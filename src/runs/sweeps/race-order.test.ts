/** The order in which a race, a search and a sweep ask for trials, with made-up results. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../test/random.js";
import { hashOf } from "../../../test/outcomes.js";
import { findProtocol } from "../../protocols/registry.js";
import type { TrialRecord } from "../../records/run/record.js";
import type { SweptRun } from "../../records/sweep/record.js";
import type { Goal } from "../../simulator/metrics/goal-statistics.js";
import { smallScenario } from "../own-protocol.js";
import { Race, type RaceOptions } from "./race.js";
import type { RunTrials } from "../side-by-side.js";
import { runSweepTasks, type SweepTask } from "./sweep.js";
import { runSearch } from "./tune.js";

const goalOf = (
  of: Goal["of"],
  comparison: Goal["comparison"],
  limit: number,
  unit = "number",
): Goal => {
  return { text: "", measure: "value", of, comparison, limit, unit };
};
const raceOf = (more: Partial<RaceOptions>): Race =>
  new Race({ settings: 2, goals: [], direction: 1, trialsMin: 3, trialsMax: 5, ...more });

describe("a race", () => {
  it("asks for the same trials, whatever its goals and however many trials run at once", () => {
    const samples = new Random("race");
    const histories = Array.from({ length: 60 }, (_, index) => {
      const goals = [
        goalOf(samples.oneOf(["mean", "max", "min", "p90"]), samples.oneOf(["<=", ">"]), 10),
      ];
      const direction = samples.oneOf([1, -1]);
      const race = raceOf({ settings: 6, goals, direction, trialsMin: 4, trialsMax: 9 });
      const means = Array.from({ length: 6 }, () => [
        samples.oneOf([0, 20, 20, 21, 22, 30]),
        5 + samples.below(9),
      ]);
      const noise = samples.oneOf([1, 2, 8]);
      const running: number[] = [];
      let order = "";
      for (let next = race.next(); next !== undefined || running.length > 0; next = race.next()) {
        if (next !== undefined) order += `${next.setting}.${next.trial} `;
        if (next !== undefined && running.push(next.setting) <= index % 4) continue;
        const setting = running.shift()!;
        const [cost = 0, value = 0] = means[setting]!;
        const sampled = samples.below(80) === 0 ? null : cost * (1 + samples.below(noise) / 20);
        race.keep(setting, { cost: sampled, values: [value + samples.below(4)], hours: 1 });
        order += `(${race.rivals().length}) `;
      }
      return { order, trials: race.trials, standings: race.standings() };
    });
    const trials = histories.reduce((sum, history) => sum + history.trials, 0);
    expect(`${trials} trials, ${hashOf(histories)}`).toMatchInlineSnapshot(
      `"1683 trials, e70e72981a"`,
    );
  });

  it("has a rival within two standard errors of its choice", () => {
    const rivalsAt = (costs: readonly number[], choice: readonly number[]): number => {
      const race = raceOf({ goals: [goalOf("min", "<=", 1)], trialsMin: choice.length });
      for (const cost of choice) race.keep(0, { cost, values: [0], hours: 0 });
      for (const cost of costs) race.keep(1, { cost, values: [0], hours: 0 });
      return race.rivals().length;
    };
    // The costs of the choice differ by 10 % of their mean. Setting 1 is a rival below 100 / 0.8.
    const choice = [90, 100, 110];
    expect([124.9, 125.1].map((cost) => rivalsAt([cost], choice))).toEqual([1, 0]);
    // A setting with the same cost is not a rival. A setting without a trial is always a rival.
    expect([-0.001, 0.001, 0].map((cost) => rivalsAt([cost], [0, 0]))).toEqual([1, 0, 0]);
    expect(rivalsAt([], choice)).toBe(1);
  });

  it("counts the trials without an event for the strictest limit on a rare event", () => {
    const rare = (comparison: Goal["comparison"], limit: number): Goal =>
      goalOf("mean", comparison, limit, "per hour");
    const others = [rare("<=", 0), rare(">", 0.1), goalOf("mean", "<", 0.1)];
    const race = raceOf({ goals: [rare("<", 2), ...others, rare("<", 0.5), rare("<=", 3)] });
    for (const hours of [0.5, 1.5, 1]) race.keep(0, { cost: 1, values: [], hours });
    expect(race.unseenTrials()).toEqual({ goal: rare("<", 0.5), trials: 10 });
    expect(
      raceOf({})
        .standings()
        .map(({ state, cost }) => [state, cost]),
    ).toEqual([
      ["undecided", null],
      ["undecided", null],
    ]);
  });
});

const push = findProtocol("push")!;

function taskOf(key: string, nodes: number, trials: number, goals?: Goal[]): SweepTask {
  const scenario = { ...smallScenario(push, nodes), name: key, trials, ...(goals && { goals }) };
  return { key, values: [nodes], settings: {}, scenario };
}

/** Runs made-up trials in two slots, in turn. */
function twoLanes(log: string[]): RunTrials {
  return (workers, { next, keep, nodesMax, ahead }) => {
    log.push(`${workers} worker, ${nodesMax} nodes, ${ahead} ahead`);
    let slots = [next(undefined), next(undefined)];
    while (slots.some(Boolean)) {
      slots = slots.map((wanted) => {
        if (wanted === undefined) return undefined;
        const { scenario, trial } = wanted;
        log.push(`${scenario.name}${trial}`);
        const stopped = trial === 1 ? "round-limit" : "coverage";
        const metrics = {
          value: scenario.nodes + trial,
          never: null,
          once: trial === 0 ? 1 : null,
        };
        const record = { digest: `${trial}`, rounds: 2, elapsedMs: 3 + trial, stopped, metrics };
        keep(wanted, { ...record, series: { time: [] } } as unknown as TrialRecord);
        return next(wanted);
      });
    }
    return Promise.resolve();
  };
}

it("a sweep keeps a slot on its scenario, and lets free slots help at the end", async () => {
  const log = [] as string[];
  const runs = [] as SweptRun[];
  const tasks = [
    taskOf("a", 10, 1),
    taskOf("b", 30, 5),
    taskOf("c", 20, 1, [goalOf("max", "<", 5)]),
  ];
  await runSweepTasks(tasks, (run) => runs.push(run), undefined, twoLanes(log));
  expect(log.join(" ")).toBe("1 worker, 30 nodes, undefined ahead a0 b0 c0 b1 b2 b3 b4");
  expect(runs.map(({ key, goals }) => `${key} ${goals?.[0]?.state}`)).toEqual([
    "a undefined",
    "c missed",
    "b undefined",
  ]);
  const { summary, trialValues, ...run } = runs[2]!;
  expect(trialValues?.["elapsedMs"]).toEqual([3, 4, 5, 6, 7]);
  const sums = { trials: 5, elapsedMs: 25, atRoundLimit: 1 };
  expect(run).toEqual({ key: "b", values: [30], nodes: 30, ...sums, digest: "6484c68c0c85987f" });
  const means = Object.entries(summary).map(([name, { mean }]) => `${name} ${mean}`);
  expect(means).toEqual(["value 32", "once 1", "rounds 2", "elapsedMs 5"]);
});

it.each([
  ["lower", "a", "a0 b0 b1 a1 a2 a3"],
  ["higher", "b", "a0 b0 b1 b2 b3"],
] as const)("a search finds the setting whose measure is %s", async (better, key, order) => {
  const goals = [goalOf("min", "<", 50)];
  const tasks = [taskOf("a", 10, 1, goals), taskOf("b", 30, 1, goals)];
  const log: string[] = [];
  let reported = 0;
  const { race, runs } = await runSearch({
    tasks,
    least: { name: "value", unit: "number", meaning: "", better },
    trialsMin: 3,
    trialsMax: 4,
    signal: new AbortController().signal,
    onTrial: () => reported++,
    runTrials: twoLanes(log),
  });
  expect(log.join(" ")).toBe(`1 worker, 30 nodes, 32 ahead ${order}`);
  expect([tasks[race.choice()!.setting]!.key, reported]).toEqual([key, race.trials]);
  const states = [...runs].map(([name, run]) => [name === key, run.goals?.[0]?.state]);
  expect(states.sort()).toEqual([
    [false, "undecided"],
    [true, "met"],
  ]);
});
