import { expect, it } from "vitest";
import { stageOf } from "../../../../test/trials.js";
import { runInline } from "../../../simulator/engine/inline.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import { brokenCounts } from "./counts.js";

it("lets a cut hold messages on a round clock, but not beyond its end", async () => {
  const scenario = await scenarioOf({
    protocol: "replica-sync",
    nodes: 40,
    environment: { partitions: [{ from: 2, until: 5, share: 0.3 }] },
  });
  const trial = runInline(stageOf(scenario), 1);
  expect(trial.series.inFlight[4]).toBeGreaterThan(0);
  expect(brokenCounts(scenario, trial)).toBeUndefined();
  const inFlight = trial.series.inFlight.with(5, 1);
  expect(brokenCounts(scenario, { ...trial, series: { ...trial.series, inFlight } })).toMatch(
    /nor counted as lost in round 6$/,
  );
});
