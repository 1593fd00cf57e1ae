/** Erlay against flooding on the same overlay, and the length of a sketch. Seeds are fixed. */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../bench/inline-trial.js";
import { buildNetwork } from "../../simulator/network/build.js";
import { workspace } from "../../../test/engine/workspace.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";

const NODES = 1100;
const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

async function runTrial(
  protocol: string,
  parameters: Readonly<Record<string, number>>,
  degree = 8,
): Promise<TrialResult> {
  const spec = { topology: "reachable", degree, latency: "constant", lossRatio: 0 } as const;
  const network = await buildNetwork({ ...spec, latencyMs: 10 }, NODES, 1);
  const options = { protocol, nodes: NODES, network, clock, parameters, maxRounds: 400 };
  return (await inlineExecutor("wasm", options)).runTrial(1);
}
const last = (result: TrialResult, name: string): number => result.series.measures[name]!.at(-1)!;
const STREAM = { items: 64, interval: 143 };

describe("bitcoin-erlay", () => {
  it("reaches all with fewer announcements than a flood, and later", async () => {
    const flood = await runTrial("bitcoin-tx-trickle", STREAM);
    const erlay = await runTrial("bitcoin-erlay", STREAM);
    expect(erlay.series.informed.at(-1)).toBeCloseTo(NODES, 6);
    // Nodes whose clocks have not fired yet announce ids that both ends have, so over half of the ids remain.
    expect(last(erlay, "bytesInv")).toBeLessThan(0.7 * last(flood, "bytesInv"));
    expect(last(erlay, "deliveredMsTo50")).toBeGreaterThan(last(flood, "deliveredMsTo50"));
  });

  it("announces a transaction once to each node when sets fill at once and no link floods", async () => {
    const sets = { ...STREAM, invToDialled: 0, invToCallers: 0, callerWaitMs: 0, settleMs: 10_000 };
    const idsOf = (result: TrialResult): number =>
      (last(result, "bytesInv") - 22 * last(result, "messagesInv")) / 36 / STREAM.items;
    const atOnce = await runTrial("bitcoin-erlay", { ...sets, setsAtOnce: 1 });
    expect(idsOf(atOnce)).toBeGreaterThan(0.99);
    expect(idsOf(atOnce)).toBeLessThan(1.2);
    expect(idsOf(await runTrial("bitcoin-erlay", sets))).toBeGreaterThan(2);
  });

  it("floods only from reachable nodes to their dialled peers, in the paper's variant", async () => {
    // Without rounds only the flood is left. It starts only at a reachable node.
    const flood = { variant: 2, items: 64, interval: 1, roundMs: 600_000, settleMs: 0 };
    const result = await runTrial("bitcoin-erlay", flood);
    expect(last(result, "txsPerOther")).toBe(0);
    expect(last(result, "txsPerReachable")).toBeGreaterThan(2);
  });

  it("is a flood when no node supports it", async () => {
    const flood = await runTrial("bitcoin-tx-trickle", {});
    const erlay = await runTrial("bitcoin-erlay", { adoption: 0 });
    expect(erlay.spread).toEqual(flood.spread);
    expect(last(erlay, "messagesInv")).toBe(last(flood, "messagesInv"));
  });

  it("floods over eight of twelve links as backup", async () => {
    const erlay = await runTrial("bitcoin-erlay", { variant: 1, roundMs: 30_000 }, 12);
    expect(erlay.series.informed.at(-1)).toBe(NODES);
    expect(last(erlay, "messagesInv")).toBeGreaterThan(8);
    expect(last(erlay, "messagesInv")).toBeLessThan(9);
  });

  it("has sketches of the length in BIP 330", () => {
    const { kernels } = workspace("wasm");
    const share = kernels.nextShare(30, 20, 12);
    expect(share).toBeCloseTo(0.1, 9);
    expect(kernels.sketchCapacity(30, 20, share)).toBe(13);
    expect(kernels.sketchCapacity(20, 30, 0)).toBe(11);
  });
});
