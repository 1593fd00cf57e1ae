import { expect, it } from "vitest";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import { isTimed, timedIfShown } from "./timing.js";

it.each([
  [{}, false],
  [{ backend: "both" }, true],
  [{ backend: "ts" }, false],
  [{ workers: 2 }, false],
  [{ backend: "wasm", answer: ["rounds", "elapsedMs"] }, true],
  [{ goals: ["elapsedMs < 1 s"] }, true],
  [{ protocol: "replica-sync" }, true],
  [{ protocol: "replica-sync", backend: "wasm" }, false],
  [{ protocol: "replica-sync", trials: 1 }, false],
])("times %j: %s", async (settings: object, expected) => {
  expect(isTimed(await scenarioOf({ protocol: "push", nodes: 20, ...settings }))).toBe(expected);
});

it.each([
  ["replica-sync", true],
  ["push", false],
])("times a printed run of %s on one backend: %s", async (protocol, expected) => {
  const scenario = await scenarioOf({ protocol, nodes: 20, backend: "ts" });
  expect(isTimed(timedIfShown(scenario))).toBe(expected);
});
