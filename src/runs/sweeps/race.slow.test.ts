/**
 * Compares the race with the full grid. All trials of every setting run once, and the race reads their results. It must
 * find the grid's choice with a fraction of the trials.
 */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../bench/inline-trial.js";
import { judgeGoal, parseGoal, worstState } from "../../simulator/metrics/goals.js";
import { findProtocol } from "../../protocols/registry.js";
import { resolveVariants } from "../../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../simulator/scenario/schema.js";
import { Race, type RaceTrial } from "./race.js";
import { trialRecord } from "../trial-record.js";
import { raceTrial } from "./tune.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { sample } from "../../../test/sample.js";
import { mean } from "../../shared/statistics/sum.js";

const TRIALS = 40;

const numbers = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index);

interface Question {
  readonly settings: Partial<ScenarioSettings>;
  readonly least: string;
}

const QUESTIONS: Readonly<Record<string, Question>> = {
  "how long and to how many to push": {
    settings: {
      protocol: "push",
      nodes: 200,
      parameters: { fanout: numbers(1, 10), activeRounds: numbers(1, 10) },
      goals: ["coverage >= 99%"],
    },
    least: "messagesPerNode",
  },
  "the fewest bytes within a number of rounds": {
    settings: {
      protocol: "push-pull",
      nodes: 500,
      parameters: { fanout: numbers(1, 10), payloadBytes: numbers(1, 10).map((step) => 50 * step) },
      goals: ["timeTo100 <= 6 rounds"],
    },
    least: "bytesPerNode",
  },
  "the fastest at a limit of copies": {
    settings: {
      protocol: "push",
      nodes: 200,
      parameters: { fanout: numbers(1, 12), activeRounds: numbers(1, 9) },
      goals: ["messagesPerNode <= 20"],
    },
    least: "timeTo99",
  },
};

/** Runs all trials of every setting in this thread. Such a small trial takes less time than sending it to a worker. */
async function gridOf({ settings, least }: Question) {
  const below = { backend: "wasm" as const, trials: TRIALS, observe: false };
  const layer = { settings: { ...below, ...settings }, label: (field: string) => field };
  const trials: RaceTrial[][] = [];
  let goals: Scenario["goals"];
  for (const variant of resolveVariants([layer]).variants) {
    const scenario = await variant.scenario.build();
    const { protocol, seed, stop } = scenario;
    const executor = await inlineExecutor("wasm", { ...scenario, ...stop, protocol: protocol.id });
    trials.push(
      Array.from({ length: TRIALS }, (_, trial) =>
        raceTrial(scenario, least, trialRecord(scenario, executor.runTrial(seed + trial))),
      ),
    );
    goals ??= scenario.goals;
  }
  return { trials, goals: goals ?? [] };
}

describe("the race finds the choice of the full grid", () => {
  it.each(sample(Object.keys(QUESTIONS), 1))("%s", async (name) => {
    const { trials, goals } = await gridOf(QUESTIONS[name]!);
    expect(trials.length).toBeGreaterThanOrEqual(100);
    const costs = trials.map((each) => mean(each.map(({ cost }) => cost ?? Infinity)));
    const states = trials.map((each) =>
      worstState(
        goals.map((goal, index) =>
          judgeGoal(goal, { values: each.map(({ values }) => values[index]!), hours: 0 }, 0.99),
        ),
      ),
    );
    const best = Math.min(...costs.filter((_, setting) => states[setting] === "met"));

    const race = new Race({
      settings: trials.length,
      goals,
      direction: 1,
      trialsMin: 30,
      trialsMax: TRIALS,
    });
    for (let next = race.next(); next !== undefined; next = race.next()) {
      race.keep(next.setting, trials[next.setting]![next.trial]!);
    }
    const choice = race.choice()!;
    // Equal within the noise of the grid's own means.
    expect(costs[choice.setting]! / best).toBeLessThan(1.02);
    expect(states[choice.setting]).not.toBe("missed");
    expect(race.trials).toBeLessThan((trials.length * TRIALS) / 4);
  });

  it("does not choose a setting that fails in 1 of 12 trials", () => {
    const goal = parseGoal("--goal", "coverage >= 1", {
      protocol: findProtocol("push")!,
      clock: { kind: "round" },
      network: {},
    });
    const race = new Race({
      settings: 2,
      goals: [goal],
      direction: 1,
      trialsMin: 30,
      trialsMax: 60,
    });
    for (let next = race.next(); next !== undefined; next = race.next()) {
      const isFailure = next.setting === 0 && next.trial % 12 === 11;
      race.keep(next.setting, { cost: 1 + next.setting, values: [isFailure ? 0.5 : 1], hours: 0 });
    }
    expect(race.choice()).toMatchObject({ setting: 1, trials: 30 });
  });

  it("has no choice before the first trial, and never chooses a setting with a trial that has no cost", () => {
    const race = new Race({ settings: 2, goals: [], direction: 1, trialsMin: 2, trialsMax: 4 });
    expect(race.choice()).toBeUndefined();
    race.keep(0, { cost: null, values: [], hours: 0 });
    expect(race.choice()).toBeUndefined();
    race.keep(1, { cost: 5, values: [], hours: 0 });
    expect(race.choice()?.setting).toBe(1);
  });

  it("prints how many trials without an event a goal on a rare event needs", () => {
    const goal = parseGoal("--goal", "falseAlarmsPerNodeHour <= 1", {
      protocol: findProtocol("swim-basic")!,
      clock: { kind: "event" },
      network: {},
    });
    const race = new Race({
      settings: 1,
      goals: [goal],
      direction: 1,
      trialsMin: 2,
      trialsMax: 200,
    });
    expect(race.unseenTrials()).toBeUndefined();
    race.keep(0, { cost: 1, values: [0], hours: 0.1 });
    // ln 100 = 4.6 hours of 0.1 each.
    expect(race.unseenTrials()?.trials).toBe(47);
    for (let trial = 1; trial < 46; trial++) race.keep(0, { cost: 1, values: [0], hours: 0.1 });
    expect(race.choice()).toBeUndefined();
    race.keep(0, { cost: 1, values: [0], hours: 0.1 });
    expect(race.choice()?.trials).toBe(47);
  });
});
