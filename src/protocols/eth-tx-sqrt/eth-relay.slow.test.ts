/** Relay of Ethereum transactions and blocks: waits, retries, and both backends. Seeds are fixed. */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor, type InlineOptions } from "../../../bench/inline-trial.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import type { Network } from "../../simulator/network/network.js";
import { kOut, ring } from "../../simulator/network/topology.js";

const LATENCY_MS = 50;
const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

async function runTrial(
  protocol: string,
  csr: ReturnType<typeof kOut>,
  parameters: Readonly<Record<string, number>>,
  { backend = "wasm", ...others }: { backend?: "wasm" | "ts" } & Partial<InlineOptions> = {},
): Promise<TrialResult> {
  const nodes = csr.offsets.length - 1;
  const network: Network = {
    ...completeGraph(nodes),
    topology: { kind: "graph", nodes, csr },
    latency: { kind: "constant", ms: LATENCY_MS },
  };
  const options = { protocol, nodes, network, clock, parameters, maxRounds: 100, ...others };
  return (await inlineExecutor(backend, options)).runTrial(5);
}
const last = ({ series }: TrialResult, name: string): number => series.measures[name]!.at(-1)!;

describe("two nodes", () => {
  const pair = ring(2, 1);

  it.each([
    ["whole", {}, LATENCY_MS],
    ["a large one after hash, wait, request", { payloadBytes: 5000 }, 500 + 3 * LATENCY_MS],
    ["without pushes like a large one", { push: 0 }, 500 + 3 * LATENCY_MS],
    ["one with blobs without the wait", { blobs: 1 }, 3 * LATENCY_MS],
  ])("a transaction goes %s", async (_, parameters, ms) => {
    expect((await runTrial("eth-tx-sqrt", pair, parameters)).lastInformedTick).toBe(ms);
  });

  it("a check that is shorter than a tick takes a tick", async () => {
    const coarse = { ...clock, tickMs: 10, periodTicks: 100 };
    const result = await runTrial("eth-tx-sqrt", pair, { checkMs: 1 }, { clock: coarse });
    expect(result.stopped).toBe("coverage");
  });
});

describe.each(["eth-tx-sqrt", "eth-block-legacy"])("%s", (protocol) => {
  const csr = kOut(2500, 8, 1);

  it("reaches all nodes, though a third of them deliver nothing", async () => {
    const result = await runTrial(protocol, csr, { hostile: 0.33 });
    expect(last(result, "messagesRequest")).toBeGreaterThan(0);
    expect(result.series.informed.at(-1)).toBe(2500);
  });

  it("hostile nodes forward no item", async () => {
    const result = await runTrial(protocol, kOut(200, 8, 1), { hostile: 1 });
    // Only the author sends its item, to the square root of about 16 peers.
    expect(result.series.informed.at(-1)).toBeLessThanOrEqual(1 + 5);
    expect(last(result, "messagesHashes")).toBeGreaterThan(0);
  });

  it("keeps all items that wait for their check", async () => {
    const parameters = { items: 20_000, interval: 1, checkMs: 20_000 };
    const result = await runTrial(protocol, ring(20, 2), parameters);
    expect(last(result, "messagesWhole")).toBeGreaterThan(0);
  });

  it("does not depend on the backend", async () => {
    const parameters = { items: 40, interval: 200, activeItems: 32 };
    const { digest } = await runTrial(protocol, csr, parameters);
    expect((await runTrial(protocol, csr, parameters, { backend: "ts" })).digest).toBe(digest);
  });
});
