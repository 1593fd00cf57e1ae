/** No built-in model leaves its lists and fields, also when many of its messages are lost; and the checks would notice. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { InlineOptions } from "../../bench/inline-trial.js";
import { protocols } from "../../src/protocols/registry.js";
import { withCapacity } from "../../src/simulator/engine/plan/prepare.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";
import { checkedBackend } from "./checked-backend.js";
import { sample } from "../sample.js";

const runChecked = await checkedBackend();

async function harsh(protocol: string): Promise<InlineOptions> {
  const { parameters, nodes, network, clock } = await scenarioOf({
    protocol,
    nodes: 50,
    network: { lossRatio: 0.3 },
    environment: {
      partitions: [{ from: 1, until: 12, share: 0.4 }],
      outages: [{ from: 3, until: 8, share: 0.2, state: "lost" }],
    },
  });
  const { graphs: _, ...shared } = network;
  return {
    protocol,
    parameters,
    nodes,
    network: shared,
    // Some models would simulate many minutes.
    clock: { ...clock, periodTicks: Math.min(clock.periodTicks, 500) },
    maxRounds: 20,
    minRounds: 20,
    observe: true,
  };
}

it.each(
  sample(
    protocols.map(({ id }) => id),
    12,
  ),
)("%s stays within its memory under loss, a partition and crashes", async (id) => {
  const options = await harsh(id);
  const { rounds } = await withCapacity((capacity) =>
    Promise.resolve(runChecked({ ...options, capacity }, 1)),
  );
  expect(rounds).toBeGreaterThan(0);
});

it("finds a list whose length is left over from an earlier message", async () => {
  const entries = "assembly/runtime/stages/entries.ts";
  const rule = "const row = wordsOfPost(c, index);\n  setU32(row, MESSAGE_PAYLOAD, payload);";
  const [before, unsent] = readFileSync(entries, "utf8").split("function unsentRow");
  const text = `${before}function unsentRow${unsent!.replace(rule, "const row = wordsOfPost(c, index);")}`;
  const runBroken = await checkedBackend((file) => (file === entries ? text : undefined));
  const options = await harsh("dht-gossip-lookup");
  expect(() => runBroken(options, 1)).toThrow(/swap\.ts:\d+: the index of out\.entries/);
});
