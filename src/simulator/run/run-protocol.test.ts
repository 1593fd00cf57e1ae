/** Scenarios that a program builds by itself. */
import { expect, it } from "vitest";
import { resolveScenario } from "../scenario/resolve.js";
import { runScenario } from "./run-protocol.js";

it("parameters that a whole scenario leaves out have their defaults", async () => {
  const parameters = { subjects: 3 };
  const given = { protocol: "swim-basic", nodes: 40, trials: 1, backend: "wasm" } as const;
  const settings = { ...given, parameters, stop: { maxRounds: 5 } };
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const whole = await runScenario(scenario);
  const short = await runScenario({ ...scenario, parameters });
  expect(short.scenario.parameters).toEqual(whole.scenario.parameters);
  expect(short.scenario.parameters["subjects"]).toBe(3);
  expect(short.arms[0]!.trials[0]!.digest).toBe(whole.arms[0]!.trials[0]!.digest);
});
