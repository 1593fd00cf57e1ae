/** Compares compact blocks with sizes and times from worked examples, and forks with their probability. Seeds are fixed. */
import { describe, expect, it } from "vitest";
import { inlineExecutor, type InlineExecutor } from "../../../bench/inline-trial.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import { buildNetwork, type NetworkSpec } from "../../simulator/network/build.js";

const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

async function executor(
  nodes: number,
  topology: Partial<NetworkSpec>,
  parameters: Readonly<Record<string, number>>,
): Promise<InlineExecutor> {
  const spec = {
    latency: "constant",
    latencyMs: 50,
    lossRatio: 0,
    topology: "ring",
    ...topology,
  } as const;
  const network = await buildNetwork(spec, nodes, 1);
  const options = { protocol: "bitcoin-block-compact", nodes, network, clock, parameters };
  return inlineExecutor("wasm", { ...options, maxRounds: 10_000 });
}
const last = (result: TrialResult, name: string): number => result.series.measures[name]!.at(-1)!;

describe("a pair of nodes", () => {
  it.each([
    // One latency when the peer sends at once.
    ["at once", { missShare: 0 }, 50],
    ["with missing transactions", { missShare: 1 }, 150],
    // The block is checked first. Then come header, request and block.
    ["on request", { highBandwidth: 0, missShare: 0 }, 150],
    ["whole", { compact: 0 }, 150],
  ])("has a block %s", async (_, parameters, ms) => {
    const { runTrial } = await executor(2, {}, { blocks: 1, validationMs: 0, ...parameters });
    // The origin dialled the other, or was dialled: the link has high bandwidth in one direction only.
    const delays = [0, 1].map((origin) => last(runTrial(1, origin), "deliveredMsMean"));
    expect(Math.min(...delays)).toBe(ms);
  });
});

describe("an overlay", () => {
  it("sends no header to a peer that wants blocks at once, also for a second block of a height", async () => {
    // All peers of a triangle want blocks at once, after the first block. Slow checks make forks.
    const forks = { blocks: 200, interval: 500, miners: 3, validationMs: 400, missShare: 0 };
    const result = (await executor(3, { degree: 1 }, forks)).runTrial(1);
    expect(last(result, "staleShare")).toBeGreaterThan(0.1);
    expect(last(result, "messagesHeaders")).toBeLessThan(10);
  });

  it("brings each block to all nodes, with as many stale blocks as its delays predict", async () => {
    const overlay = { topology: "reachable", reachable: 0.2 } as const;
    const { runTrial } = await executor(300, overlay, { blocks: 400, interval: 4000, miners: 50 });
    const result = runTrial(1);
    expect(result.series.informed.at(-1)).toBeGreaterThan(0.99 * 300);
    const stale = last(result, "staleShare");
    const expected = last(result, "staleExpected");
    // With 400 blocks, the relative error of the share is about a sixth.
    expect(expected).toBeGreaterThan(0.04);
    expect(Math.abs(stale - expected)).toBeLessThan(0.6 * expected);
  });
});
