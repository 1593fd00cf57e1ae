/** Whole models over connections: results that were wrong when connections reordered and lost messages, and real TCP. */
import { describe, expect, it } from "vitest";
import { meansOf } from "../../bench/fidelity/compare.js";
import { Fleet } from "../../bench/fidelity/fleet.js";
import { hostAddress, Lab, LAB_LINES, labRefusal } from "../../bench/fidelity/lab.js";
import { modelStream } from "../../bench/fidelity/tcp-model.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { sample } from "../sample.js";

type Settings = NonNullable<Parameters<typeof runProtocol>[1]>;

async function run(protocol: string, settings: Settings) {
  const { summary, trials, workers } = (
    await runProtocol(protocol, {
      trials: 3,
      seed: 1,
      backend: "wasm",
      observe: false,
      ...settings,
    })
  ).arms[0]!;
  return { mean: (name: string): number => summary[name]!.mean!, trials, workers };
}
const constant = (latencyMs: number) => ({ latency: "constant", latencyMs }) as const;
const uniform = (latencyMsMin: number, latencyMsMax: number) =>
  ({ latency: "uniform", latencyMsMin, latencyMsMax }) as const;

it.each([
  ["etcd", { preset: "etcd" }, {}],
  ["plain Raft", {}, { relay: "off", electionTimeoutMin: 1000, electionTimeoutMax: 2000 }],
])("gives %s the same bytes and times with slight jitter as without", async (_, preset, given) => {
  const settings = {
    ...preset,
    nodes: 5,
    parameters: { ...given, entries: 1000, entryInterval: 5 },
  };
  const calm = await run("raft-gossip", { ...settings, network: constant(40) });
  const jitter = await run("raft-gossip", { ...settings, network: uniform(35, 45) });
  for (const name of ["leaderBytesPerEntry", "decisionMs"]) {
    expect(Math.abs(jitter.mean(name) / calm.mean(name) - 1), name).toBeLessThan(0.04);
  }
});

it("brings all transactions through a partition of one second", async () => {
  const settings = { nodes: 200, network: constant(30), parameters: { items: 20, interval: 100 } };
  const { mean } = await run("eth-tx-sqrt", { ...settings, partition: ["30%@500ms..1500ms"] });
  expect(mean("residue")).toBe(0);
});

it("makes etcd slow at 20 % loss, and has a note only above 5 %", async () => {
  const withLoss = (lossRatio: number) =>
    run("raft-gossip", {
      preset: "etcd",
      nodes: 3,
      trials: 5,
      network: { lossRatio },
      parameters: { entries: 600, entryInterval: 100 },
    });
  const light = await withLoss(0.05);
  const heavy = await withLoss(0.2);
  // One run of real etcd had a 99th percentile of 83 ms at 5 %, and of 6.2 s at 20 %.
  expect(light.mean("decisionMsP99")).toBeLessThan(200);
  expect(heavy.mean("decisionMsP99")).toBeGreaterThan(1000);
  expect([light, heavy].map(({ trials }) => trials[0]!.idleSettings?.[0])).toEqual([
    undefined,
    expect.stringContaining("above 5 % loss"),
  ]);
});

describe("100 bytes every 100 ms, over 30 ms", () => {
  const meanDelay = (lossRatio: number): number =>
    meansOf(
      modelStream(
        { bytes: 100, everyMs: 100, latencyMs: 30, lossRatio },
        lossRatio === 0.1 ? 400 : 40,
      ),
    )["mean_delay_ms"]!.value;

  // Measured with Linux and CUBIC.
  it.each([
    [0, 32],
    [0.01, 34],
    [0.05, 51],
    [0.1, 122],
  ])("at a loss of %d take about the real %i ms", (lossRatio, ms) => {
    expect(Math.abs(meanDelay(lossRatio) / ms - 1)).toBeLessThan(0.3);
  });

  it("at a loss of 0.2 take more than the 1678 ms that were the least for Linux", () => {
    expect(meanDelay(0.2)).toBeGreaterThan(1678);
  });
});

const CUTS = ["30%@1s..3s", "700:in@2s..4s"];
it.each(
  sample<[string, Settings]>(
    [
      [
        "cassandra-gossip",
        {
          network: { ...uniform(5, 80), lossRatio: 0.05 },
          partition: CUTS,
          crash: ["10%@2s..2500ms"],
          environment: { keptConnections: 2 },
        },
      ],
      [
        "eth-tx-sqrt",
        {
          network: uniform(20, 80),
          parameters: { items: 4 },
          partition: CUTS,
          restart: ["all:100@1500ms..1550ms"],
          environment: { breakAfter: "2 s", churn: { session: "20 s", downtime: "1 s" } },
        },
      ],
    ],
    1,
  ),
)(
  "gives %s one digest with any workers and both backends, through cuts and crashes",
  async (protocol, settings) => {
    const digestOf = async (more: Settings) => {
      const given = { ...settings, nodes: 4000, trials: 1, stop: { maxRounds: 8 }, ...more };
      const { trials, workers } = await run(protocol, given);
      // A trial has at most one worker for each shard.
      expect(workers).toBe(more.workers);
      return trials[0]!.digest;
    };
    const alone = await digestOf({ workers: 1 });
    expect([await digestOf({ workers: 3 }), await digestOf({ workers: 2, backend: "ts" })]).toEqual(
      [alone, alone],
    );
  },
);

it("delays and cuts real packets in a lab", async ({ skip }) => {
  const refusal = labRefusal();
  if (refusal !== undefined) skip(refusal);
  const fleet = new Fleet(new RegExp(`${LAB_LINES.source}|^test `), new AbortController().signal);
  const printed = async (member: string): Promise<string> => {
    const find = () => fleet.lines.find((line) => line.member === member);
    await fleet.until(member, 30_000, () => find() !== undefined);
    return find()!.text.slice("test ".length);
  };
  const dial = `const start = Date.now(); net.connect(80, "${hostAddress(1)}", () => console.log("test", Date.now() - start))`;
  try {
    const lab = await Lab.open(fleet, 2, 50);
    lab.start(1, "server", process.execPath, [
      "-e",
      'net.createServer().listen(80, () => console.log("test up"))',
    ]);
    await printed("server");
    lab.start(0, "open", process.execPath, ["-e", dial]);
    expect(Number(await printed("open"))).toBeGreaterThan(90);
    const cutAt = performance.now();
    await lab.cutPort(1, 80, 2000);
    lab.start(0, "cut", process.execPath, ["-e", dial]);
    await printed("cut");
    expect(performance.now() - cutAt).toBeGreaterThan(2000);
  } finally {
    fleet[Symbol.dispose]();
  }
});
