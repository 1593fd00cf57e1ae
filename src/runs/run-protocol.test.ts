/** Scenarios that a program builds by itself. */
import { expect, it } from "vitest";
import { resolveScenario } from "../simulator/scenario/resolve.js";
import { runProtocol, runScenario } from "./run-protocol.js";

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

it.each([
  [{ environment: { churn: { uptime: "1 h" } } }, /environment\.churn.*uptime/],
  [{ network: { loss: 0.1 } }, /network.*loss/],
  [{ node: 10 }, /did you mean nodes/],
])("settings with an unknown key are refused: %j", async (settings, message) => {
  await expect(runProtocol("push", settings as never)).rejects.toThrow(message);
});
