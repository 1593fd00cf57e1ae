/**
 * Tests that batches of messages, and the bits that mark awake nodes, change no result. Each is
 * compared with the plain path.
 */
import { describe, expect, it } from "vitest";
import { HAS_SHORT_TABLES, STEADY_UNTIL } from "../../assembly/runtime/layout/context.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { tsBackend } from "../../src/kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { environmentWords } from "../../src/simulator/engine/environment/environment-memory.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import type { TrialPlan } from "../../src/simulator/engine/plan/plan.js";
import { prepareGraph, prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import { runScenario } from "../../src/runs/run-scenario.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { readCases, scenarioOf } from "../cases/run-case.js";
import { smallScenario } from "./small-trial.js";
import { sample } from "../sample.js";

const module = compileWasm();

/** Each message is sent at once, and each look at a node reads its tables. */
function plainly(plan: TrialPlan): TrialPlan {
  const fields = Object.entries(plan.fields).filter(([name]) => name !== "awakeBits");
  const posts = { ...plan.posts, isStaged: false, stagesReplies: false, stagedSlots: 0 };
  return { ...plan, posts, fields: Object.fromEntries(fields) };
}

async function run(settings: Scenario, way: "wasm" | "ts" | "plain"): Promise<TrialResult> {
  const prepared = prepareGraph(prepareTrial(settings), 7);
  const { plan, memory } = prepared;
  const backend = way === "ts" ? await tsBackend(memory) : wasmBackend(module, memory);
  return runInline({ ...prepared, plan: way === "plain" ? plainly(plan) : plan, backend }, 7);
}

const outcome = ({ digest, series, departures, queueDrops, fullTableMessages }: TrialResult) => [
  digest,
  series.inFlight,
  departures,
  queueDrops,
  fullTableMessages,
];
const UNIFORM = { latency: "uniform", latencyMsMin: 10, latencyMsMax: 100 } as const;
const CRASH = { outages: [{ from: 2, until: 5, share: 0.3 }] };
const POISSON = { kind: "event", periodMs: 40, tickMs: 10, timer: "poisson" };
const RATES = { uplinkKbps: 2000, downlinkKbps: 1500 };
const SLOW = { from: 2, until: 9, share: 0.3, effect: "slow", delay: "70 ms" };
const CUTS = [
  { from: 1, until: 6, share: 0.4 },
  { from: 3, until: 9, first: 600, count: 900, direction: "in" },
];
const LINKS: [name: string, environment: object, parameters: object][] = [
  ["with both rates and an outage", { ...RATES, ...CRASH }, { payloadBytes: 700, fanout: 2 }],
  [
    "with large datagrams and full queues",
    { ...RATES, ...CRASH, queueMs: 30 },
    { payloadBytes: 4000, fanout: 4 },
  ],
  [
    "with slow nodes, a downlink and duplicates",
    { outages: [SLOW], downlinkKbps: 900, duplicateRatio: 0.1 },
    {},
  ],
  ["with partitions that overlap", { partitions: CUTS }, {}],
];
const CONNECTIONS: [name: string, lossRatio: number, environment: object, parameters: object][] = [
  ["with loss and full tables", 0.2, { keptConnections: 2 }, {}],
  [
    "with rates and crashes",
    0.05,
    { uplinkKbps: 300, downlinkKbps: 400, queueMs: 30, ...CRASH },
    {},
  ],
  ["in short tables", 0.02, { keptConnections: 4 }, {}],
  [
    "in short tables, with slow uplinks and churn",
    0.01,
    { keptConnections: 3, uplinkKbps: 100, downlinkKbps: 400, churn: { session: 30, downtime: 2 } },
    {},
  ],
  ["with some large messages", 0, RATES, { payloadBytes: 4000 }],
  ["with handshakes and slow nodes", 0.05, { connections: "new", outages: [SLOW] }, {}],
];
const BY_ZONE = { dcs: 3, racks: 100, selection: "zones", lossRatio: 0.1 };

describe("batches of hundreds of messages give what single messages give", () => {
  it.each<[string, string, object]>([
    ["with loss", "push-pull", { network: { ...UNIFORM, lossRatio: 0.3 } }],
    ["with several peers", "pull", { network: UNIFORM, parameters: { fanout: 5 } }],
    ["between cities", "push-pull-3msg", { network: { latency: "cities", lossRatio: 0.1 } }],
    [
      "with delays beyond the near lists",
      "pull",
      { network: { ...UNIFORM, latencyMsMax: 9000, lossRatio: 0.01 } },
    ],
    [
      "with fewer neighbours than peers",
      "push-pull",
      {
        network: { ...UNIFORM, topology: "scale-free", degree: 2, lossRatio: 0.1 },
        parameters: { fanout: 3 },
      },
    ],
    [
      "with one peer on a graph, between cities",
      "push-pull",
      { network: { latency: "cities", topology: "k-out", degree: 3 }, environment: CRASH },
    ],
    [
      "with one peer among few neighbours",
      "push-pull",
      { network: { ...UNIFORM, topology: "small-world", degree: 1 } },
    ],
    ["with zones", "push-pull", { network: { ...UNIFORM, dcs: 3, racks: 2, lossRatio: 0.2 } }],
    ["with an outage", "push-pull", { network: UNIFORM, environment: CRASH }],
    [
      "with churn and a pause",
      "push-pull",
      {
        network: UNIFORM,
        environment: {
          churn: { session: 4, downtime: 1, state: "lost" },
          outages: [{ from: 3, until: 4, share: 0.2, effect: "pause" }],
        },
      },
    ],
    [
      "with a partition",
      "push-pull",
      {
        network: { ...UNIFORM, lossRatio: 0.1 },
        environment: { partitions: [{ from: 1, until: 6, share: 0.4 }] },
      },
    ],
    [
      "with an uplink",
      "push-pull",
      { network: UNIFORM, environment: { uplinkKbps: 40 }, parameters: { fanout: 3 } },
    ],
    ...LINKS.map(([name, environment, parameters]): [string, string, object] => [
      name,
      "push-pull",
      { network: { ...UNIFORM, dcs: 2, lossRatio: 0.1 }, environment, parameters },
    ]),
    ...CONNECTIONS.map(([name, lossRatio, environment, parameters]): [string, string, object] => [
      `over connections ${name}`,
      "replica-sync",
      {
        network: { ...UNIFORM, latencyMsMax: 30, lossRatio },
        environment,
        parameters: { compareEvery: 1, ...parameters },
      },
    ]),
    [
      "with peers by zone",
      "push-pull",
      { network: { ...UNIFORM, ...BY_ZONE }, parameters: { fanout: 3 } },
    ],
    ["in rounds with peers by zone", "push-pull", { clock: { kind: "round" }, network: BY_ZONE }],
    [
      "with a rack of fewer nodes than peers",
      "pull",
      {
        nodes: 2102,
        network: { ...UNIFORM, ...BY_ZONE, dcs: 1, racks: 301, outsideRack: 0 },
        parameters: { fanout: 3 },
      },
    ],
    ["with Poisson timers", "push-pull", { network: UNIFORM, clock: POISSON }],
    [
      "with Poisson timers, few neighbours and a slow downlink",
      "push-pull",
      {
        network: { ...UNIFORM, topology: "scale-free", degree: 2 },
        clock: POISSON,
        environment: { downlinkKbps: 500 },
        parameters: { fanout: 3, payloadBytes: 700 },
      },
    ],
    [
      "with a new phase in each period, both rates and loss",
      "push-pull",
      {
        network: { ...UNIFORM, lossRatio: 0.1 },
        clock: { ...POISSON, timer: "fresh" },
        environment: { uplinkKbps: 300, downlinkKbps: 300 },
      },
    ],
    [
      "in rounds with fewer neighbours than peers",
      "push-pull-3msg",
      {
        clock: { kind: "round" },
        network: { topology: "scale-free", degree: 2, lossRatio: 0.1 },
        parameters: { fanout: 3 },
      },
    ],
    ["in rounds", "push-pull-3msg", { clock: { kind: "round" }, network: { lossRatio: 0.2 } }],
    [
      "in rounds with an outage",
      "push-pull-3msg",
      { clock: { kind: "round" }, environment: CRASH },
    ],
  ])("%s", async (_, id, settings) => {
    const clock = { kind: "event", periodMs: 40, tickMs: 10 } as const;
    const common = { nodes: 2100, clock, observe: false, stop: { maxRounds: 14 } };
    const scenario = await smallScenario(findProtocol(id)!, { ...common, ...settings });
    expect(prepareTrial(scenario).plan).toMatchObject({
      path: "mailbox",
      posts: { isStaged: true },
    });
    const plain = await run(scenario, "plain");
    expect(sum(plain.series.sent) + sum(plain.series.requests)).toBeGreaterThan(2100);
    expect(outcome(await run(scenario, "wasm"))).toEqual(outcome(plain));
    expect(outcome(await run(scenario, "ts"))).toEqual(outcome(plain));
  });
});

describe("short tables and steady nodes", () => {
  const settings = {
    nodes: 5000,
    clock: { kind: "event", periodMs: 40, tickMs: 10 },
    // On a graph the same nodes meet again, so the state of their connection matters.
    network: { ...UNIFORM, latencyMsMax: 30, lossRatio: 0.02, topology: "k-out", degree: 3 },
    environment: {
      keptConnections: 4,
      uplinkKbps: 60,
      downlinkKbps: 400,
      churn: { session: 10, downtime: 1 },
    },
    parameters: { compareEvery: 1 },
    observe: false,
    stop: { maxRounds: 20 },
  } as const;
  const scenarioWith = (more: object = {}): Promise<Scenario> =>
    smallScenario(findProtocol("replica-sync")!, { ...settings, ...more });

  it("are used with these settings", async () => {
    const words = new Map(environmentWords(prepareTrial(await scenarioWith()).plan, () => 0));
    expect([words.get(HAS_SHORT_TABLES), words.get(STEADY_UNTIL)]).toEqual([1, 80]);
  });

  it("change nothing in a trial that goes on beyond its limit", async () => {
    const given = await scenarioWith();
    const goesOn = { patienceRounds: 20, mostRounds: 20 };
    const scenario = { ...given, stop: { ...given.stop, maxRounds: 5, goesOn } };
    const plain = await run(scenario, "plain");
    expect(plain.series.sent.length).toBeGreaterThan(15);
    expect(outcome(await run(scenario, "ts"))).toEqual(outcome(plain));
    expect(outcome(await run(scenario, "wasm"))).toEqual(outcome(plain));
  });

  it("change nothing with several workers", async () => {
    const scenario = await scenarioWith({ workers: 3, trials: 2, backend: "wasm" });
    expect(prepareTrial(scenario).plan.workers).toBe(3);
    const digestsOf = async (workers: number): Promise<string[]> =>
      (await runScenario({ ...scenario, workers })).arms[0]!.trials.map(({ digest }) => digest);
    expect(await digestsOf(3)).toEqual(await digestsOf(1));
  });
});

// Steps that write the words of a message after their next message would differ here.
it.each(
  sample(
    protocols.map(({ id }) => id),
    12,
  ),
)("%s gives the same in batches", async (id) => {
  for (const each of readCases(id).slice(0, 2)) {
    const scenario = { ...(await scenarioOf(id, each)), observe: true };
    expect(outcome(await run(scenario, "wasm"))).toEqual(outcome(await run(scenario, "plain")));
  }
});

it.each(["pull", "push-pull", "push-pull-3msg"])("%s loses its requests too", async (id) => {
  const settings = { nodes: 4000, network: { ...UNIFORM, lossRatio: 0.4 }, stop: { maxRounds: 1 } };
  const clock = { kind: "event", periodMs: 10, tickMs: 1 } as const;
  const { series } = await run(
    await smallScenario(findProtocol(id)!, { ...settings, clock }),
    "wasm",
  );
  // Nothing has arrived yet, so every message that is not in flight is lost.
  const share = 1 - series.inFlight.at(-1)! / (sum(series.sent) + sum(series.requests));
  expect(share).toBeCloseTo(0.4, 1);
});
