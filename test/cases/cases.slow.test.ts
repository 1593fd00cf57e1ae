/**
 * The steps of every protocol in its stored cases, which reach rare branches and limits. Both
 * backends must agree with each other and with the snapshot. After an intended change: `npx vitest
 * run test/cases -u`.
 */
import { expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { runOnWasm, runWatched } from "./backends.js";
import { readCases, scenarioOf } from "./run-case.js";

/** Cases of each protocol that are run in a used memory. */
const USED_CASES = 4;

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
