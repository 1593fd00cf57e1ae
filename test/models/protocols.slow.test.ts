/**
 * The digest of every protocol in eight fixed, random settings. After an intended change, run this
 * test with -u.
 */
import { describe, expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { randomSettings } from "../engine/random-settings.js";
import { executorOf, smallScenario } from "../engine/small-trial.js";
import { isFull } from "../sample.js";

/** Each environment on each clock. */
const SAMPLED = 8;
/** TypeScript takes several times as long, and test/cases compares the backends of every protocol. */
const backend = isFull ? "ts" : "wasm";

describe.each(protocols)("$id in random settings", (protocol) => {
  it("has the stored digests", async () => {
    const lines: string[] = [];
    for (let index = 0; index < SAMPLED; index++) {
      const settings = randomSettings(protocol, index);
      const executor = await executorOf(await smallScenario(protocol, settings), backend);
      const { stopped, rounds, digest } = executor.runTrial(1);
      lines.push(`${index}: ${stopped} after ${rounds} rounds, ${digest}`);
    }
    expect(lines.join("\n")).toMatchSnapshot();
  });
});
