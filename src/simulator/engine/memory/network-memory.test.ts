/** A small graph in the memory of a trial: its links as records, and the rounds of an overlay that changes. */
import { expect, it } from "vitest";
import { completeGraph, inlineExecutor, settingsOf } from "../../../../bench/inline-trial.js";
import { hashOf } from "../../../../test/outcomes.js";
import { buildNetwork } from "../../network/build.js";
import type { Environment, Network } from "../../network/network.js";
import { prepareTrial } from "../plan/prepare.js";

const clock = { kind: "event", tickMs: 1, periodTicks: 100, timer: "periodic" } as const;
const calm: Environment = { duplicateRatio: 0, partitions: [], outages: [] };

it("has the links that a node dialled before those of its callers, each with its delay", () => {
  // Node 0 dialled node 2, node 1 dialled node 0, and node 2 dialled node 1.
  const csr = {
    offsets: Uint32Array.of(0, 2, 4, 6),
    targets: Uint32Array.of(1, 2, 0, 2, 0, 1),
    latencyMs: Float32Array.of(10, 20, 10, 30, 20, 30),
    callers: Uint8Array.of(0b011001),
  };
  const churn = {
    kind: "sessions",
    up: { rounds: 9 },
    down: null,
    shape: 1,
    stateLost: true,
  } as const;
  const network: Network = {
    ...completeGraph(3),
    topology: { kind: "graph", nodes: 3, csr },
    latency: { kind: "edge" },
    environment: { ...calm, churn },
  };
  const given = { protocol: "eth-tx-sqrt", nodes: 3, network, clock };
  const { plan, memory } = prepareTrial(settingsOf(given));
  const read = (name: string): string => {
    const { at, count, type } = plan.fields[name]!;
    return new (type === "u16" ? Uint16Array : Uint32Array)(memory.buffer, at, count).join(" ");
  };
  expect(["ends", "links", "firstLinks", "delays"].map(read)).toEqual([
    "0 1 2 3 4 5 6 6",
    "2 5 0 1 2 0 0 1 0 2 4 0 1 3 0 0 0 0",
    "2 5 1 2 0 1 2 4 1 3 0 0",
    "20 10 10 30 30 20",
  ]);
});

it("runs a round of an overlay between two rounds, from the same views in each trial", async () => {
  const nodes = 70;
  const partitions = [{ from: { rounds: 2 }, until: { rounds: 4 }, first: 10, end: 30 }];
  const lines: string[] = [];
  for (const topology of ["cyclon", "newscast"] as const) {
    const built = await buildNetwork({ topology, latency: "round", lossRatio: 0 }, nodes, 1);
    const network = { ...built, environment: { ...calm, partitions } };
    const { runTrial } = await inlineExecutor("wasm", {
      protocol: "push",
      nodes,
      network,
      maxRounds: 6,
    });
    const first = runTrial(1);
    runTrial(2);
    const again = runTrial(1);
    expect(again).toEqual(first);
    const { viewMessagesPerNode = [], viewBytesPerNode } = first.series.measures;
    const messages = viewMessagesPerNode.map((count) => Math.round(count * nodes));
    lines.push(`${topology}: ${messages.join(" ")}; ${hashOf(viewBytesPerNode)} ${first.digest}`);
  }
  expect(lines).toMatchInlineSnapshot(`
    [
      "cyclon: 0 0 110 226 366 506 646; 41f88851ea 4c0b33bd93c1d32f",
      "newscast: 0 0 107 225 365 505 645; 33d738db3b 8ed642c1a197a151",
    ]
  `);
});
