/**
 * The steps of every protocol in its stored cases, which reach rare branches and limits. Both backends must agree with each
 * other and with the snapshot. After a change on purpose: `npx vitest run test/cases -u`.
 */
import { expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { watchedBackend } from "../../src/shared/kernels/ts.js";
import { compileWasm, wasmBackend } from "../../src/shared/kernels/wasm.js";
import { prepareTrial } from "../../src/simulator/engine/prepare.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { MessageSum, outcomeOf, readCases, scenarioOf } from "./run-case.js";

/** Cases of each protocol that are run in a used memory. */
const USED_CASES = 4;

const release = compileWasm();

async function runWatched(settings: Scenario): Promise<{ outcome: string; messages: string }> {
  const { plan, memory } = prepareTrial(settings);
  const { backend, bundle } = await watchedBackend(memory);
  const messages = new MessageSum(memory);
  bundle.listen(messages);
  const outcome = outcomeOf({ settings, plan, memory, backend }, settings.seed);
  return { outcome, messages: messages.toString() };
}

/** @param isUsed true: another trial uses the memory before, which must change nothing */
function runOnWasm(settings: Scenario, isUsed: boolean): string {
  const { plan, memory } = prepareTrial(settings);
  const stage = { settings, plan, memory, backend: wasmBackend(release, memory) };
  if (isUsed) outcomeOf(stage, settings.seed + 1);
  return outcomeOf(stage, settings.seed);
}

it.each(protocols.map(({ id }) => id))("%s", async (protocol) => {
  const lines: string[] = [];
  for (const [index, each] of readCases(protocol).entries()) {
    const scenario = await scenarioOf(protocol, each);
    const { outcome, messages } = await runWatched(scenario);
    expect(runOnWasm(scenario, index < USED_CASES), `WASM, line ${index + 1}`).toBe(outcome);
    lines.push(`${index + 1}: ${outcome}; ${messages}`);
  }
  expect(lines, `no cases: npm run cases -- ${protocol}`).not.toEqual([]);
  expect(lines.join("\n")).toMatchSnapshot();
});
