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
/** On TypeScript, these take as long as all others. test/cases compares the backends of their steps. */
const COSTLY = ["k8s-endpoint-churn", "kad-dht", "paxos-semantic-gossip", "pbft-gossip"];

describe.each(protocols)("$id in random settings", (protocol) => {
  it("has the stored digests", async () => {
    const backend = !isFull && COSTLY.includes(protocol.id) ? "wasm" : "ts";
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
