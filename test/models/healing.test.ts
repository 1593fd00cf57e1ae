/** A failure detector's time to heal after a partition or a pause. */
import { expect, it } from "vitest";
import { answerOfRun, hiddenMeasures } from "../../src/simulator/metrics/answer.js";
import type { Settings } from "../../src/optional/hunt/metamorphic/subject.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";
import { runAll } from "../metamorphic/subjects.js";

const PARTITION = { partition: ["0..1@10s..100s"] };

async function healingOf(settings: Settings) {
  const goals = ["rejoin <= 60 s"];
  const scenario = await scenarioOf({ nodes: 4, trials: 1, observe: false, goals, ...settings });
  const [result] = await runAll(scenario);
  const { rejoin } = trialRecord(scenario, result!).metrics;
  // The sample after the last one in which some live node was considered down.
  const healedAt = result!.series.measures["subjectsDoubted"]!.findLastIndex((count) => count > 0);
  const healedMs = result!.series.time[healedAt]! * scenario.clock.tickMs;
  return { scenario, rejoin, healedMs };
}

it.each([
  ["a partition", PARTITION],
  ["a pause", { pause: ["1@10s..100s"] }],
  ["a partition that follows a restart", { ...PARTITION, crash: ["3@2s..3s"] }],
])("counts from the end of %s", async (_, faults) => {
  const parameters = { reconnectInterval: 30_000 };
  const healing = await healingOf({ protocol: "swim-lifeguard", parameters, ...faults });
  expect(healing.rejoin).toBeGreaterThan(0);
  expect(healing.rejoin).toBeCloseTo(healing.healedMs - 100_000, 6);
  expect(hiddenMeasures(healing.scenario)).not.toContain("rejoin");
});

it("has no value if the sides never contact each other again", async () => {
  const { rejoin, scenario } = await healingOf({ protocol: "swim-basic", ...PARTITION });
  expect(rejoin).toBeNull();
  expect(answerOfRun(scenario)).toContain("rejoin");
});

it("is refused if the partition never ends", () =>
  expect(healingOf({ protocol: "swim-basic", partition: ["0..1@10s"] })).rejects.toThrow(
    "requires a fault that ends",
  ));
