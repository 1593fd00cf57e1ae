import { expect, it } from "vitest";
import { scenarioOf, trialsOf, type Settings } from "../../test/trials.js";
import { steadyRounds, withSteadyLoad } from "./steady-load.js";

const trialOf = async (settings: Settings) => (await trialsOf(settings))[0]!;

/** 100 updates a second. */
const stream = (updates: number): Settings => ({
  protocol: "replica-sync",
  nodes: 300,
  parameters: { keys: 500, updates, updatesPerRound: 20, filterBits: 16_384 },
  network: { latency: "constant", latencyMs: 40, lossRatio: 0.02 },
});

it("gives a stream the rate that its bytes per update predict, however long it lasts", async () => {
  for (const updates of [400, 1200]) {
    const { metrics, loaded } = await trialOf(stream(updates));
    const predicted = (100 * metrics["bytesPerNode"]!) / updates;
    expect(metrics["bytesPerNodeSecond"]! / predicted).toBeCloseTo(1, 1);
    expect(Math.ceil(loaded!.until)).toBe(updates / 20);
  }
});

it("gives a burst its total, and no rate", async () => {
  const { metrics, loaded } = await trialOf(stream(40));
  expect(loaded).toBeNull();
  expect(metrics["bytesPerNodeSecond"]).toBeNull();
  expect(metrics["bytesPerNode"]).toBeGreaterThan(40 * 3 * 256);
});

it("begins when the first update has spread, and needs five rounds", async () => {
  const loadedWith = async (updates: number) =>
    (
      await trialOf({
        protocol: "replica-sync",
        nodes: 1000,
        parameters: { updates, updatesPerRound: 1 },
      })
    ).loaded;
  const { from } = (await loadedWith(30))!;
  // A fanout of 3 needs at least log4(990) rounds.
  expect(from).toBeGreaterThanOrEqual(5);
  expect(await loadedWith(from + 6)).toMatchObject({ from, until: from + 5 });
  expect(await loadedWith(from + 5)).toBeNull();
});

const swim = (rounds: number, more: Settings): Settings => ({
  protocol: "swim-basic",
  nodes: 40,
  stop: { minRounds: rounds, maxRounds: rounds },
  ...more,
});

it("counts the false alarms of one partition per node, in a trial of any length", async () => {
  const partition = ["0..4@10s..30s"];
  const { metrics: short } = await trialOf(swim(60, { partition }));
  const { metrics: long } = await trialOf(swim(600, { partition }));
  expect(short["falseAlarmsPerNodeHour"]).toBeNull();
  expect(short["falseAlarmsPerNode"]).toBe(short["falseAlarms"]! / 40);
  expect(long["falseAlarmsPerNode"]).toBe(short["falseAlarmsPerNode"]);
});

it("counts the false alarms of the nodes that are up", async () => {
  // Each of 10 and of 20 live nodes holds all on the other side dead.
  const faults = { crash: ["30..39@5s"], partition: ["0..9@60s..120s"] };
  const { metrics } = await trialOf(swim(130, faults));
  expect(metrics["falseAlarmsPerNode"]).toBeCloseTo((2 * 10 * 20) / 30);
});

it.each([700, 1300])(
  "counts the false alarms of a pair from the first pause, in %i s",
  async (s) => {
    // 7 of the 8 × 7 pairs raise an alarm in each of 30 pauses an hour.
    const outages = [
      { from: "5 s", first: 8, count: 8 },
      { from: "100 s", until: "150 s", every: "120 s", first: 3, effect: "pause" as const },
    ];
    const cluster = { protocol: "cassandra-gossip", nodes: 16, environment: { outages } };
    const { metrics } = await trialOf(swim(s, cluster));
    expect(metrics["falseDownsPerPairHour"]).toBeCloseTo((30 * 7) / (8 * 7), 1);
  },
);

it("stores who was up while a burst flowed, whatever happens after it", async () => {
  const shareWith = async (crash: string) =>
    (await trialOf({ ...stream(40), crash: [crash], stop: { minRounds: 200 } })).liveShare ?? 1;
  expect(await shareWith("50%@0")).toBeCloseTo(0.5);
  expect(await shareWith("50%@199")).toBeCloseTo(1);
});

it("gives the total of a node that is up throughout, if others crash on the way", async () => {
  const totalWith = async (crash: string[]) => {
    const { metrics, liveShare = 1 } = await trialOf(swim(40, { protocol: "push-sum", crash }));
    return metrics["bytesPerNode"]! / liveShare;
  };
  for (const crash of ["90%@0", "90%@1", "90%@20", "50%@10..30"])
    expect((await totalWith([crash])) / (await totalWith([]))).toBeCloseTo(1);
});

it("keeps the rates of periodic traffic and steady loss, also after a crash", async () => {
  const trial = await trialOf(swim(60, { network: { lossRatio: 0.2 }, crash: ["3@5s"] }));
  expect(trial).not.toHaveProperty("loaded");
  expect(trial.metrics["falseAlarmsPerNodeHour"]).toBeGreaterThan(0);
  const nodeSeconds = 40 * 5 + 39 * 55;
  expect(trial.metrics["bytesPerNodeSecond"]).toBeCloseTo(trial.metrics["bytes"]! / nodeSeconds, 0);
});

it.each<[string, Settings]>([
  ["the defaults", {}],
  ["20 updates a round", { parameters: { updatesPerRound: 20 } }],
  ["an update in every tenth round", { parameters: { updatesPerRound: 0.1 } }],
  ["a fanout of 1", { parameters: { fanout: 1 } }],
  ["loss and latency", { network: { latency: "constant", latencyMs: 300, lossRatio: 0.3 } }],
  ["a partition", { partition: ["0..99@1..20"] }],
])("plans a steady load for %s, whose filter does not fill", async (_, more) => {
  const settings = { protocol: "replica-sync", nodes: 500, ...more };
  const scenario = await scenarioOf(settings);
  const { updates, filterBits } = withSteadyLoad(scenario).parameters;
  const parameters = { ...more.parameters, updates: updates!, filterBits: filterBits! };
  const { loaded, metrics } = await trialOf({ ...settings, parameters });
  expect(loaded!.until).toBeGreaterThanOrEqual(steadyRounds(scenario) - 1);
  expect(metrics["falsePositiveRate"]).toBeLessThan(0.01);
});

it("keeps a filter that the user has set", async () => {
  const parameters = { updatesPerRound: 20, filterBits: 512 };
  const scenario = await scenarioOf({ protocol: "replica-sync", nodes: 500, parameters });
  expect(withSteadyLoad(scenario).parameters["filterBits"]).toBe(512);
});
