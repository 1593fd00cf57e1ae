/** A measure that the model withholds enters no advice. */
import { afterAll, expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { Study } from "../../src/optional/advice/study/study.js";
import { clusterOf, Trials } from "../../src/optional/advice/study/trials.js";
import type { TrialRecord } from "../../src/records/run/record.js";
import { InputError } from "../../src/shared/errors.js";
import { TrialPool } from "../../src/runs/side-by-side.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { read } from "./inputs.js";

/** Runs real trials, and lets the first of each setup withhold a measure. */
class WithholdingPool extends TrialPool {
  measure = "";

  override async run(scenario: Scenario, trial: number): Promise<TrialRecord> {
    const record = await super.run(scenario, trial);
    if (trial > 0) return record;
    const unsure = { measures: [this.measure], why: "the real system differs" };
    return { ...record, unsure, metrics: { ...record.metrics, [this.measure]: null } };
  }
}

const pool = new WithholdingPool();
afterAll(() => pool.close());

function studyWithout(measure: string): Study {
  pool.measure = measure;
  const configuration = read("heartbeat-interval: 100\nelection-timeout: 1000\n", { nodes: 3 });
  const values = valuesOf(configuration);
  const trials = new Trials(pool, configuration, clusterOf(configuration, 3, values), 1);
  const goals = ["leaderlessMs <= 1 min"];
  return new Study(trials, { configuration, goals, seed: 1, trials: 3 }, values, "row");
}

it("has no time and no verdict if one trial withholds the measure", async () => {
  const study = studyWithout("leaderlessMs");
  const time = (await study.times()).find(({ measure }) => measure === "leaderlessMs");
  expect(time!.ms).toMatchObject({ withheld: true, count: 0, mean: null });
  expect(await study.goals()).toMatchObject([{ state: "undecided", unsure: true }]);
  expect(await study.bytes()).toBeGreaterThan(0);
});

it("is refused, with the reason, if it rests on the measure", async () => {
  const study = studyWithout("bytesPerNodeSecond");
  await expect(study.bytes()).rejects.toThrow(InputError);
  await expect(study.bytes()).rejects.toThrow("bytesPerNodeSecond; the real system differs");
  expect((await study.times())[0]!.ms.mean).toBeGreaterThan(0);
});
