/** Faults in clusters whose true answers are known from a system's source, or from a calculation. */
import { describe, expect, it } from "vitest";
import { recordOf, scenarioOf, type Settings } from "../answers/inline.js";
import { CUT_UNTIL, FAULT_FROM, plainSwim, type PlainSwim } from "./plain-swim.js";
import { sample } from "../sample.js";

const COARSE = { network: { latency: "constant", latencyMs: 20 }, clock: { tickMs: 20 } } as const;

async function trialOf(settings: Settings) {
  return (await recordOf({ trials: 1, ...settings })).arms[0]!.trials[0]!;
}
async function valueOf(name: string, settings: Settings): Promise<number> {
  return (await trialOf(settings)).metrics[name]!;
}
function expectBetween(value: number | null | undefined, least: number, most: number): void {
  expect(value).toBeGreaterThanOrEqual(least);
  expect(value).toBeLessThanOrEqual(most);
}

describe("Kubernetes", () => {
  const kubernetes = { preset: "kubernetes", nodes: 20, ...COARSE };

  it("times a late change that waits for the end of a partition", async () => {
    const cut = { ...kubernetes, partition: ["0@20s..110s"] };
    expectBetween(await valueOf("knownByAllMax", cut), 87_000, 94_000);
  });

  // A grace period of 50 s from the last renewal, which is up to 10 s old, and a check every 5 s.
  it("keeps the grace periods through an outage of its server of 2 s", async () => {
    const crash = ["7@30s", "0@70s..72s"];
    expectBetween(await valueOf("crashKnownByAll", { ...kubernetes, crash }), 40_000, 56_000);
  });

  it.each<Settings>([{ pause: ["20..39@5s..30s"] }, { partition: ["20..39@5s..30s"] }])(
    "sends the news of all nodes whose leases expire in %j, despite a later restart",
    async (fault) => {
      const parameters = { changes: 1, services: 1, leaseDuration: 15_000, subjects: 8 };
      const bytes = (more: Settings) =>
        valueOf("hubBytes", { ...kubernetes, nodes: 100, parameters, ...fault, ...more });
      const alone = await bytes({});
      // The restart adds a list of 3000 endpoints for each node.
      const restarted = await bytes({ restart: ["1..99:20@40s..41s"] });
      expectBetween((restarted - 99 * 3000 * 100) / alone, 0.9, 1.1);
    },
  );
});

describe("Consul's catalog", () => {
  const catalog = { preset: "consul-catalog", ...COARSE };

  it("has the traffic of Serf", async () => {
    const size = { nodes: 200, stop: { maxRounds: 120 }, ...COARSE };
    const idle = { ...catalog, ...size, parameters: { changes: 1 } };
    const serf = await valueOf("bytesPerNode", { preset: "consul-lan", ...size });
    expectBetween((await valueOf("bytesPerNode", idle)) / serf, 0.97, 1.05);
  });

  it("registers the changes of a partition soon after it", async () => {
    const cut = { ...catalog, nodes: 60, trials: 4, partition: ["30..59@5s..35s"] };
    const { trials } = (await recordOf(cut)).arms[0]!;
    // 30 s of partition, and 3 s until an agent retries.
    for (const { metrics } of trials) expectBetween(metrics["knownByAllMax"], 25_000, 36_000);
  });

  it("drops and restores the endpoints of nodes that are cut off for longer than Serf waits", async () => {
    const messages = (until: number) =>
      valueOf("hubMessages", {
        ...catalog,
        nodes: 10,
        parameters: { changes: 1, changeInterval: 1 },
        partition: [`9@5s..${until}s`],
      });
    // Six watchers hear of the death, and the seventh catches up. All hear of the return.
    expect((await messages(20)) - (await messages(10))).toBe(14);
  });
});

describe("Dynamo", () => {
  const network = { dcs: 3, latency: "zones", latencyMs: 0.5, latencyMsAcross: 40 } as const;
  const zoned = { protocol: "dynamo-kv", network, stop: { maxRounds: 10 } };

  it.each([30, 299])("with %i nodes in three data centres waits for another one", async (nodes) => {
    expectBetween(await valueOf("write", { ...zoned, nodes }), 68, 88);
  });

  it("outlives a data centre without hints", async () => {
    const lost = { ...zoned, nodes: 30, parameters: { hints: 0 }, crash: ["dc:1@2s"] };
    expect(await valueOf("failedReadShare", lost)).toBe(0);
  });

  it("finds healthy substitutes on both sides of a partition", async () => {
    const cut = { ...zoned, ...COARSE, nodes: 30, partition: ["30%@2s"] };
    expect(await valueOf("failedWriteShare", cut)).toBe(0);
  });
});

describe("SWIM with a sample of tracked nodes, and with all of them", () => {
  const nodes = 1000;
  const calm = { nodes, periods: 60, suspicionPeriods: 12, lossRatio: 0, crashed: 0, cutOff: 0 };
  const BYTES = "bytesPerNodeSecond";
  const ALARMS = "falseAlarmsPerNodeHour";

  // The figures that must be printed. Any other may be withheld.
  it.each(
    sample<[Partial<PlainSwim>, string[]]>(
      [
        [{ crashed: 100 }, [BYTES, ALARMS]],
        [{ lossRatio: 0.01 }, [BYTES, ALARMS]],
        [{ lossRatio: 0.05 }, [ALARMS]],
        [{ lossRatio: 0.1 }, [BYTES]],
        [{ cutOff: 333 }, [BYTES]],
        [{ cutOff: 3 }, [BYTES]],
      ],
      2,
    ),
  )("agree within a fifth for %j", async (faults, printed) => {
    const cluster = { ...calm, ...faults };
    const { periods, suspicionPeriods, lossRatio, crashed, cutOff } = cluster;
    const { metrics } = await trialOf({
      protocol: "swim-basic",
      nodes,
      parameters: { suspicionPeriods },
      network: { ...COARSE.network, lossRatio },
      clock: COARSE.clock,
      stop: { minRounds: periods, maxRounds: periods },
      environment: { outages: crashed > 0 ? [{ from: FAULT_FROM, first: 0, count: crashed }] : [] },
      partition: cutOff > 0 ? [`0..${cutOff - 1}@${FAULT_FROM}..${CUT_UNTIL}`] : [],
    });
    for (const [name, value] of Object.entries(plainSwim(cluster))) {
      if (metrics[name] !== null || printed.includes(name))
        expectBetween(metrics[name], 0.8 * value, 1.2 * value);
    }
  });
});

// A plain simulation of memberlist's rules, with all nodes tracked, gave 16,000 to 16,300 bytes per second.
it("memberlist sends the refutations of a short partition after its end", async () => {
  const cut = { preset: "consul-lan", nodes: 800, partition: ["30%@10s..15s"], ...COARSE };
  const stop = { minRounds: 90, maxRounds: 90 };
  expectBetween(await valueOf("bytesPerNodeSecond", { ...cut, stop }), 13_000, 19_000);
});

// Means of memberlist 0.2.2 itself with its LAN defaults: all nodes in one process on Go's fake clock, with a transport in memory.
// A verdict is one node's mark of a living node as dead.
it.each(
  sample<[Settings & { nodes: number }, number, number]>(
    [
      [{ nodes: 300, pause: ["0..149@10s..20s"] }, 1921, 7185],
      [{ nodes: 300, pause: ["0..59@10s..21s"] }, 2586, 4215],
      [{ nodes: 120, partition: ["0..4@10s..25s"] }, 761, 1340],
      [{ nodes: 120, partition: ["0..39@10s..20s"] }, 5828, 5513],
    ],
    1,
  ),
)("a minute of %j has the verdicts and traffic of memberlist", async (fault, verdicts, bytes) => {
  const { arms } = await recordOf({
    protocol: "swim-lifeguard",
    preset: "consul-lan",
    parameters: { reconnectInterval: 0 },
    stop: { minRounds: 60, maxRounds: 60 },
    // A single trial's verdicts have a standard deviation of up to a third of the mean.
    trials: 40,
    ...fault,
  });
  const { trials } = arms[0]!;
  const mean = (name: string): number =>
    trials.reduce((sum, { metrics }) => sum + metrics[name]!, 0) / trials.length;
  expectBetween(mean("falseAlarmsPerNode") * fault.nodes, 0.8 * verdicts, 1.2 * verdicts);
  expectBetween(mean("bytesPerNodeSecond"), 0.8 * bytes, 1.2 * bytes);
});

it("a Cassandra node that restarts does not wait to detect an earlier crash", async () => {
  const crash = ["1@60s", "2@65s..70s"];
  const settings = { protocol: "cassandra-gossip", preset: "cassandra", nodes: 6, crash };
  // 8 ln 10 mean intervals of a little more than a second.
  expectBetween(await valueOf("allKnow", settings), 18_000, 27_000);
});

it("only models that announce a leave accept a notice", async () => {
  const leave = { nodes: 6, environment: { outages: [{ from: 10, first: 1, notice: 3 }] } };
  await expect(scenarioOf({ protocol: "cassandra-gossip", ...leave })).rejects.toThrow(/notice/);
  await expect(scenarioOf({ protocol: "metallb-memberlist", ...leave })).resolves.toBeDefined();
});

it("chitchat refuses a cluster whose digest does not fit into a datagram", async () => {
  await expect(scenarioOf({ preset: "chitchat", nodes: 520 })).rejects.toThrow(/503 entries/);
  await expect(scenarioOf({ protocol: "chitchat-scuttlebutt" })).resolves.toBeDefined();
});

const few = { stop: { maxRounds: 40 } };
const catalog = {
  preset: "consul-catalog",
  nodes: 20,
  parameters: { changes: 1, changeInterval: 1 },
  ...few,
};
const ring = { protocol: "ring-kv", nodes: 3, clock: { tickMs: 20 } };
const serf = {
  protocol: "serf-event",
  nodes: 20,
  parameters: { events: 2, eventInterval: 60_000 },
};
const churn = {
  environment: { churn: { law: "exponential", session: "60 s", downtime: "5 s" } },
} as const;

// The settings, what makes the measure wrong, and a change that leaves it right.
it.each<[string, Settings, Settings, Settings]>([
  ["crashKnownByAll", catalog, { crash: ["0@5s", "10@10s"] }, { crash: ["0@5s..6s", "10@10s"] }],
  [
    "deadRequestShare",
    { ...catalog, ...COARSE },
    { partition: ["2@0s..9s"] },
    { partition: ["9@0s..9s"] },
  ],
  ["deadRequestShare", catalog, churn, {}],
  [
    "knownByAllMax",
    { ...catalog, parameters: { changes: 65, changeInterval: 50 } },
    { pause: ["9@2s..9s"] },
    { crash: ["9@2s"] },
  ],
  [
    "unownedMax",
    { protocol: "metallb-memberlist", nodes: 4 },
    { crash: ["1@30s", "2@60s..65s"] },
    { crash: ["1@30s"] },
  ],
  ["allKnow", { preset: "akka", crash: ["3@5s"], ...few }, { nodes: 11 }, { nodes: 10 }],
  ["bytesPerNodeSecond", { protocol: "phi-accrual", nodes: 5, ...few }, { preset: "akka" }, {}],
  [
    "falseAlarmsPerNodeHour",
    { preset: "akka", nodes: 5, ...few },
    { network: { lossRatio: 0.1 } },
    {},
  ],
  ["write", { protocol: "dynamo-kv", network: { dcs: 3 }, ...few }, { nodes: 10 }, { nodes: 11 }],
  [
    "bytesPerNode",
    { protocol: "dynamo-kv", nodes: 10, ...few },
    { crash: ["1..3@1s"] },
    { crash: ["1..2@1s"] },
  ],
  [
    "hintsHeldMax",
    { protocol: "dynamo-kv", nodes: 10, ...few },
    { crash: ["1@1s..11s"] },
    { crash: ["1@1s..31s"] },
  ],
  [
    "bytesPerNodeSecond",
    { preset: "consul-lan", nodes: 1000, ...COARSE, ...few },
    { network: { ...COARSE.network, lossRatio: 0.2 } },
    { network: { ...COARSE.network, lossRatio: 0.05 } },
  ],
  [
    "rejoin",
    { preset: "consul-lan", nodes: 100, partition: ["30%@5s..15s"], ...COARSE },
    { parameters: { subjects: 32 } },
    {},
  ],
  [
    "falseAlarmsPerNode",
    { preset: "consul-lan", nodes: 120, ...few },
    { partition: ["0..39@10s..18s"] },
    { partition: ["0..39@10s..20s"] },
  ],
  ["falseBeliefsAtEnd", ring, { partition: ["0@5s..75s"] }, { partition: ["0@5s..125s"] }],
  ["healthyAccused", { preset: "consul-lan", nodes: 5, ...few }, { pause: ["1@5s..9s"] }, {}],
  ["spreadMsTo99", serf, { crash: ["10..19@1s"] }, { crash: ["10..19@30s"] }],
  [
    "learnMsP99",
    { preset: "weave", nodes: 12 },
    { partition: ["0@1s..70s"] },
    { partition: ["0@1s..9s"] },
  ],
])("withholds %s of %j with %j", async (name, settings, wrong, right) => {
  const { metrics, unsure } = await trialOf({ ...settings, ...wrong });
  expect([metrics[name], unsure?.measures.includes(name)]).toEqual([null, true]);
  expect(await valueOf(name, { ...settings, ...right })).toBeTypeOf("number");
});
