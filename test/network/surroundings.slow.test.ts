/**
 * Tests the rule that loss, faults and rates must have an effect or a note: for built-in protocols,
 * and for runs that ignore a setting.
 */
import { expect, it } from "vitest";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { watchDeliveries } from "../../src/optional/microscope/recorder/deliveries.js";
import {
  brokenSurrounding,
  type RunFirst,
} from "../../src/optional/hunt/metamorphic/surroundings.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { sample } from "../sample.js";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const module = compileWasm();
/** Narrow links and pauses keep many messages in flight. */
const CAPACITY = 8;

const run: RunFirst = (scenario) => {
  const settings = { ...scenario, capacity: CAPACITY };
  const { plan, memory } = prepareTrial(settings);
  return Promise.resolve(
    runInline({ settings, plan, backend: wasmBackend(module, memory), memory }, scenario.seed),
  );
};

it.each(
  sample(
    protocols.map(({ id }) => id),
    6,
  ),
)("%s passes", async (id) => {
  expect(await brokenSurrounding(findProtocol(id)!, 1, run)).toBeUndefined();
});

const withLoss =
  (factor: number) =>
  (scenario: Scenario): Scenario["network"] => ({
    ...scenario.network,
    lossRatio: factor * scenario.network.lossRatio,
  });
const withWideLinks = ({ network }: Scenario): Scenario["network"] => {
  const { environment } = network;
  if (environment?.bandwidth === undefined) return network;
  const bandwidth = {
    ...environment.bandwidth,
    downlinkKbps: 10 * environment.bandwidth.downlinkKbps,
  };
  return { ...network, environment: { ...environment, bandwidth } };
};

const withoutDuplicates = ({ network }: Scenario): Scenario["network"] =>
  network.environment === undefined
    ? network
    : { ...network, environment: { ...network.environment, duplicateRatio: 0 } };

it.each([
  ["push-pull", "ignores the loss", withLoss(0), /^the result with loss is the same/],
  [
    "swim-basic",
    "ignores duplicates",
    withoutDuplicates,
    /^none of the \d+ messages arrives twice/,
  ],
  ["push-pull", "loses twice", withLoss(2), /^\d+ % of the datagrams are lost, not 30 %/],
  ["swim-basic", "loses twice", withLoss(2), /^\d+ % of the datagrams are lost, not 30 %/],
  ["push-pull", "ignores sizes", withWideLinks, /^a message of \d+ bytes arrives after/],
  ["raft-gossip", "ignores sizes", withWideLinks, /^a message of \d+ bytes arrives after/],
])("finds a run of %s that %s", async (id, _, networkOf, difference) => {
  const wrong = (scenario: Scenario): Scenario => ({ ...scenario, network: networkOf(scenario) });
  const broken = await brokenSurrounding(
    findProtocol(id)!,
    1,
    (scenario) => run(wrong(scenario)),
    (scenario, neededMs) => watchDeliveries(wrong(scenario), neededMs),
  );
  expect(broken?.difference).toMatch(difference);
});

it("finds a wrong loss of steps that count more messages than they send", async () => {
  const differenceWith = async (factor: number) => {
    const wrong = (scenario: Scenario) => ({ ...scenario, network: withLoss(factor)(scenario) });
    const counting: RunFirst = async (scenario) => {
      const result = await run(wrong(scenario));
      const requests = result.series.requests.map((count) => count + 1);
      return { ...result, series: { ...result.series, requests } };
    };
    const watch: typeof watchDeliveries = (scenario, ms) => watchDeliveries(wrong(scenario), ms);
    return (await brokenSurrounding(findProtocol("swim-basic")!, 1, counting, watch))?.difference;
  };
  expect(await differenceWith(1)).toBeUndefined();
  expect(await differenceWith(2)).toMatch(/^\d+ % of the datagrams are lost, not 30 %/);
});

it.each([
  ["round", true],
  ["round", [2]],
  ["event", [2]],
] as const)("watches as many datagrams as leave: %s clock, overTcp %j", async (kind, overTcp) => {
  const usual = await scenarioOf({
    protocol: "push-pull-3msg",
    nodes: 24,
    clock: { kind },
    network: { lossRatio: 0.3 },
    environment: { partitions: [{ from: 0, share: 0 }] },
  });
  const scenario = { ...usual, protocol: { ...usual.protocol, overTcp } };
  const { datagrams, connected } = (await run(scenario)).departures!;
  expect(connected).toBeGreaterThan(0);
  expect((await watchDeliveries(scenario, () => 0)).datagrams).toBe(datagrams);
});

const NARROW = `{ name: narrow, protocol: push, nodes: 20, parameters: { fanout: 9 }, network: { latency: constant, latencyMs: 5 },
  environment: { uplinkKbps: 10, queueMs: 500, connections: idle } }`;
const CONNECTED = `{ name: connected, protocol: raft-gossip, nodes: 5, network: { lossRatio: 0.2 }, stop: { maxRounds: 20 },
  environment: { duplicateRatio: 0.1, keptConnections: 1 } }`;

it.each([
  [
    ["raft-gossip", "--nodes", "3", "--partition", "1:datagrams@1s"],
    "the datagram partition has no effect",
  ],
  [["raft-gossip", "--nodes", "3", "--crash", "leader@0s"], "no node had the role leader"],
  [["push", "--nodes", "9", "--crash", "100%@1"], "with 100 % down:"],
  [["push", "--nodes", "9", "--partition", "100%@1"], "a partition of all nodes has no effect"],
  [
    ["push", "--nodes", "90", "--restart", "all@1..2", "--max-rounds", "20"],
    "ends before the rolling restart has",
  ],
  [["connected.yaml"], "environment.duplicateratio has no effect"],
  [["connected.yaml"], "environment.keptconnections"],
  [
    "redis-cluster --nodes 40 --set subjects=1 --crash 0@0s --crash masters:1@1s --max-rounds 2".split(
      " ",
    ),
    "hit only nodes that the model does not track",
  ],
  [["narrow.yaml"], "full queues dropped"],
  [["narrow.yaml"], "environment.connections has no effect"],
])("run %j prints a note", async (args, note) => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-notes-"));
  try {
    writeFileSync(join(folder, "narrow.yaml"), NARROW);
    writeFileSync(join(folder, "connected.yaml"), CONNECTED);
    const { stdout } = await hearsayHere(
      ["run", ...args, "--trials", "1", "--backend", "wasm", "--no-report"],
      folder,
    );
    expect(stdout.replaceAll("\n", " ").toLowerCase()).toContain(note);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it.each(["raft-gossip --nodes 3", "swim-basic --nodes 5 --partition 1:datagrams@1s"])(
  "run %s has no note about a cut of datagrams",
  async (line) => {
    const flags = "--trials 1 --max-rounds 20 --backend wasm --json --quiet --no-report";
    const { code, stdout } = await hearsayHere(`run ${line} ${flags}`.split(" "), emptyFolder());
    expect(code).toBe(0);
    expect(stdout).not.toContain("the datagram partition");
  },
);
