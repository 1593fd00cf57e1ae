/** Every protocol on both backends, in a sample of its stored cases. cases.slow.test.ts runs all, and has their snapshot. */
import { expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { sample } from "../sample.js";
import { runOnWasm, runWatched } from "./backends.js";
import { readCases, scenarioOf } from "./run-case.js";

it.each(protocols.map(({ id }) => id))(
  "%s gives the same result on both backends",
  async (protocol) => {
    const cases = sample([...readCases(protocol).entries()], 1);
    expect(cases, `no cases: npm run cases -- ${protocol}`).not.toEqual([]);
    for (const [index, each] of cases) {
      const scenario = await scenarioOf(protocol, each);
      const { outcome } = await runWatched(scenario);
      expect(runOnWasm(scenario, false), `WASM, line ${index + 1}`).toBe(outcome);
    }
  },
);
