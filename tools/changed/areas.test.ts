/** A change in the gate or the simulator selects the tests of the other only where they use it. */
import { expect, it } from "vitest";
import { affectedInArea } from "./areas.ts";
import { affectedBy, readUsers } from "./graph.ts";

const GATE = "src/harness/measures/sampler.ts";
const SIMULATOR = "src/runs/run-scenario.ts";
const OF_GATE = "test/gate/measures/usage.slow.test.ts";
const OF_SIMULATOR = "test/models/own-questions.slow.test.ts";
const OF_BOTH = [
  "test/gate/measures/scenarios.slow.test.ts",
  "test/gate/sides/builds.slow.test.ts",
  "test/nodes/gate.slow.test.ts",
  "test/workloads/workloads.slow.test.ts",
  "test/cli/examples.slow.test.ts",
];
const TESTS = [OF_GATE, OF_SIMULATOR, ...OF_BOTH];
const users = readUsers(TESTS);
const missingFrom = (affected: Set<string>) => TESTS.filter((test) => !affected.has(test));

it.each([
  [[GATE], [OF_SIMULATOR]],
  [[SIMULATOR], [OF_GATE]],
  [[GATE, SIMULATOR], []],
  [[GATE, OF_SIMULATOR], []],
  [["src/shared/errors.ts"], []],
])("%j skips %j", (changed, skipped) => {
  expect(missingFrom(affectedBy(changed, users))).toEqual([]);
  expect(missingFrom(affectedInArea(changed, users))).toEqual(skipped);
});
