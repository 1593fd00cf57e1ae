/** Relay of Bitcoin transactions against closed forms and the law of its messages. Seeds are fixed. */
import { describe, expect, it } from "vitest";
import {
  completeGraph,
  inlineExecutor,
  type InlineOptions,
  type InlineExecutor,
} from "../../../bench/inline-trial.js";
import { buildCsr } from "../../simulator/network/csr.js";
import { buildEnvironment } from "../../simulator/network/environment.js";
import type { Csr, Network } from "../../simulator/network/network.js";
import { reachableOverlay } from "../../simulator/network/topology.js";
import { onlyInFull } from "../../../test/sample.js";

const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

function executor(
  csr: Csr,
  ms: number,
  {
    backend = "wasm",
    ...options
  }: Partial<InlineOptions> & { backend?: "wasm" | "ts"; more?: Partial<Network> } = {},
): Promise<InlineExecutor> {
  const nodes = csr.offsets.length - 1;
  const network: Network = {
    ...completeGraph(nodes),
    topology: { kind: "graph", nodes, csr },
    latency: { kind: "constant", ms },
    ...options.more,
  };
  return inlineExecutor(backend, {
    protocol: "bitcoin-tx-trickle",
    nodes,
    network,
    clock,
    maxRounds: 200,
    ...options,
  });
}
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;

describe("two nodes", () => {
  const edge = { nodes: 2, sources: Uint32Array.of(0), targets: Uint32Array.of(1) };
  const pair = buildCsr(edge, { symmetric: true });

  it.for([
    ["dialler", 0, 2000, 2150],
    ["dialled", 1, 5000, 150],
  ] as const)(
    "from the %s node, a transaction takes one clock interval, the wait and three latencies",
    async ([, origin, clockMs, rest], context) => {
      onlyInFull(context);
      const { runTrial } = await executor(pair, 50);
      const times = Array.from(
        { length: 600 },
        (_, seed) => runTrial(seed, origin).lastInformedTick,
      );
      const mean = times.reduce((sum, time) => sum + time, 0) / times.length;
      // The mean of this many exponential times has a standard error of 4.1 %.
      expect(Math.abs(mean - rest - clockMs)).toBeLessThan(4 * clockMs * 0.041);
      expect(Math.min(...times)).toBeGreaterThanOrEqual(rest);
    },
  );
});

it("releases no more than the load limit allows, on both backends", async () => {
  const pair = buildCsr(
    { nodes: 2, sources: Uint32Array.of(0), targets: Uint32Array.of(1) },
    { symmetric: true },
  );
  const stream = { items: 256, activeItems: 256, interval: 1, dialledMs: 20, callersMs: 20 };
  const limits = { limitCallers: 20, limitDialled: 40, limitBurst: 28 };
  const parameters = { ...stream, ...limits, callerWaitMs: 0 };
  const [wasm, ts] = await Promise.all(
    (["wasm", "ts"] as const).map((backend) => executor(pair, 1, { backend, parameters })),
  );
  const { series, digest } = wasm!.runTrial(1);
  expect(ts!.runTrial(1).digest).toBe(digest);
  // Each node creates half of the transactions. Those of the dialled node take (128 - 28) / 20 s.
  const all = series.time[series.informed.findIndex((count) => count > 2 - 1e-9)]!;
  expect(Math.abs(all - 5000)).toBeLessThan(1500);
});

describe("an overlay", () => {
  const csr = reachableOverlay(2200, 8, 200, 1);

  it("has an inv on each link, and a request and an answer for each node", async () => {
    const { series } = (await executor(csr, 1)).runTrial(3);
    const { messagesInv, messagesGetdata, messagesTx } = series.measures;
    expect(last(series.informed)).toBe(2200);
    // On a few links, two invs cross each other.
    expect(last(messagesInv)).toBeGreaterThanOrEqual(8);
    expect(last(messagesInv)).toBeLessThan(8.02);
    expect(last(messagesGetdata) * 2200).toBeCloseTo(2199, 6);
    expect(last(messagesTx) * 2200).toBeCloseTo(2199, 6);
  });

  it("spreads a stream whose slots are reused", async () => {
    const parameters = { items: 100, activeItems: 64, interval: 700 };
    const { series } = (await executor(csr, 1, { parameters })).runTrial(3);
    expect(last(series.informed)).toBeCloseTo(2200, 6);
  });

  it("dials other nodes when peers go down", async () => {
    const where = { nodes: 2200, zones: undefined, clock: "event" } as const;
    const isDown = (node: number): boolean => node >= 150 && node < 1150;
    const outages = [{ from: "1 s", first: 150, count: 1000 }];
    const { environment } = buildEnvironment({ outages }, where);
    const { runTrial, plan, memory } = await executor(csr, 20, { more: { environment } });
    const { links, ends } = plan.fields;
    const words = new Uint32Array(memory.buffer);
    for (const seed of [1, 2]) {
      runTrial(seed, 0);
      let dialled = 0;
      let broken = 0;
      for (let node = 0; node < 2200; node++) {
        if (isDown(node)) continue;
        const [first, callers] = words.subarray(ends!.at / 4 + 2 * node);
        for (let link = first!; link < callers!; link++) {
          dialled++;
          if (isDown(words[links!.at / 4 + link * plan.linkWords]!)) broken++;
        }
      }
      expect(dialled).toBe(1200 * 8);
      expect(broken / dialled).toBeLessThan(0.02);
    }
  });

  it("asks another peer when a peer does not answer", async () => {
    // A third of the nodes go down while most invs are in flight.
    const where = { nodes: 2200, zones: undefined, clock: "event" } as const;
    const { environment } = buildEnvironment({ outages: [{ from: "6 s", share: 0.33 }] }, where);
    // Half of the transactions are created later, at nodes that are up.
    const parameters = { items: 8, interval: 1500 };
    const { runTrial } = await executor(csr, 300, { more: { environment }, parameters });
    const ends = Array.from({ length: 6 }, (_, seed) => runTrial(seed + 1));
    for (const { series, stopped } of ends) {
      expect(last(series.informed)).toBe(last(series.live));
      // Clocks and requests of nodes that are down do not keep the trial running.
      expect(stopped).toBe("coverage");
    }
    // A node that waited a minute for an answer got the transaction after that.
    expect(ends.some(({ series }) => last(series.time) > 60_000)).toBe(true);
  });
});
