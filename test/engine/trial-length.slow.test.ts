/** A trial lasts until its question is decided, and its record notes when it did not. */
import { describe, expect, it } from "vitest";
import { roundsToTry } from "../../src/records/run/trial-end.js";
import { scenarioRecord } from "../../src/runs/run-scenario.js";
import { meanOf, scenarioOf, trialsOf, valuesOf, type Settings } from "../trials.js";
import { onlyInFull } from "../sample.js";

const SECOND = 1000;
const MINUTE = 60_000;
const HELM = { heartbeatInterval: "2m", heartbeatTimeout: "10m", gossipInterval: "2s" };

describe("a crash is seen, however late it comes and however long the timers are", () => {
  // Each range follows from the timers that are set.
  it.each<[string, Settings, string, number, number]>([
    ["mimir", { parameters: HELM }, "allKnow", 8 * MINUTE, 10.1 * MINUTE],
    ["consul", { parameters: { suspicionMult: 90 } }, "allKnow", 90 * SECOND, 100 * SECOND],
    ["valkey", { parameters: { nodeTimeout: "2m" } }, "promotedFirst", 2 * MINUTE, 3.2 * MINUTE],
    ["quickwit", { parameters: { threshold: 32 } }, "allKnow", 16 * SECOND, 45 * SECOND],
    ["etcd", {}, "leaderlessMs", 0.8 * SECOND, 4 * SECOND],
    ["etcd", { parameters: { entries: 1 } }, "leaderlessMs", 0.8 * SECOND, 4 * SECOND],
    [
      "etcd",
      { parameters: { "election-timeout": 20_000 } },
      "leaderlessMs",
      19 * SECOND,
      80 * SECOND,
    ],
    [
      "cassandra",
      { protocol: "cassandra-gossip", parameters: { threshold: 30 } },
      "allKnow",
      MINUTE,
      2 * MINUTE,
    ],
  ])("%s %j", async (preset, settings, measure, least, most) => {
    const [value] = await valuesOf(measure, { preset, nodes: 6, crash: ["0@5min"], ...settings });
    expect(value).toBeGreaterThan(least);
    expect(value).toBeLessThan(most);
  });

  it.each([
    ["pbft-broadcast", "viewsBegun"],
    ["raft-gossip", "elections"],
  ])("%s still has requests when its leader crashes", async (protocol, series) => {
    const [trial] = await trialsOf({ protocol, nodes: 4, crash: ["0@3s"] });
    const counts = trial!.series.measures![series] ?? trial!.series.measures!["viewChanges"]!;
    expect(counts.at(-1)).toBeGreaterThan(0);
    expect(trial!.stopped).toBe("coverage");
  });

  it("does not change a workload that the user chose, or that outlasts the event", async () => {
    const heights = async (settings: Settings): Promise<number> =>
      (await scenarioOf({ preset: "cometbft", nodes: 4, ...settings })).parameters["heights"]!;
    expect(await heights({ crash: ["3@1s"] })).toBe(20);
    expect(await heights({ crash: ["3@100s"], parameters: { heights: 5 } })).toBe(5);
    // 100 s and 18 s of timeouts, at 1.1 s a height.
    expect(await heights({ crash: ["3@100s"] })).toBe(109);
  });
});

describe("Alertmanager without its first peer", () => {
  const parameters = { peerTimeout: "1m", alerts: 3 };
  const settings = { protocol: "alertmanager-ha", nodes: 3, parameters, crash: ["0@10s"] };

  it("notifies of each alert after the group's wait, since the second peer has moved up", async () => {
    const { metrics } = (await trialsOf(settings))[0]!;
    expect(metrics).toMatchObject({ alertsNeverNotified: 0, notificationsPerAlert: 1 });
    expect(metrics["notificationDelay"]).toBeCloseTo(30.1 * SECOND, -3);
  });

  it("misses no alert whose turn is still to come when a trial ends early", async () => {
    const short = { ...settings, stop: { maxRounds: 700 } };
    const [trial] = await trialsOf(short);
    expect(trial!.metrics).toMatchObject({ alertsNeverNotified: 0, notificationDelay: null });
    const maxRounds = roundsToTry(scenarioRecord(await scenarioOf(short)).stop!);
    const [delay] = await valuesOf("notificationDelay", { ...settings, stop: { maxRounds } });
    expect(delay).toBeCloseTo(30.1 * SECOND, -3);
  });
});

it("gives enough time to a workload that is longer than 1000 rounds", async () => {
  const parameters = { events: 3, eventInterval: "2min" };
  const [trial] = await trialsOf({ preset: "serf-lan", nodes: 5, parameters });
  expect([trial!.stopped, trial!.metrics["coverage"]]).toEqual(["coverage", 1]);
  expect(trial!.rounds).toBeGreaterThan(1200);
});

it("watches a small cluster without faults for an hour, and a large one for a minute", async () => {
  const roundsAt = async (nodes: number): Promise<number> =>
    (await scenarioOf({ preset: "consul", nodes })).stop.maxRounds;
  expect(await Promise.all([5, 100, 5000].map(roundsAt))).toEqual([3600, 1000, 60]);
});

it("keeps no more points of that hour than of a minute", async () => {
  const [trial] = await trialsOf({ preset: "consul", nodes: 2 });
  expect([trial!.series.time.length, trial!.series.time.at(-1)]).toEqual([601, 60 * MINUTE]);
});

it("keeps some points of a long series, and measures all of them", async () => {
  const crashed = { preset: "consul", nodes: 5, crash: ["1@10s"] };
  const [[short], [long]] = await Promise.all([
    trialsOf(crashed),
    trialsOf({ ...crashed, stop: { maxRounds: 3001 } }),
  ]);
  expect(long!.metrics["allKnow"]).toBe(short!.metrics["allKnow"]);
  const { time, messages, measures } = long!.series;
  expect([time.length, time[1], time.at(-1)]).toEqual([1877, 1600, 3001 * SECOND]);
  expect(measures!["subjectsDown"]).toHaveLength(time.length);
  expect(messages.reduce((sum, count) => sum + count)).toBe(long!.metrics["messages"]);
});

it("picks a new phase of the heartbeat in each trial", async (context) => {
  onlyInFull(context);
  const settings = { preset: "mimir", nodes: 3, parameters: HELM, crash: ["1@230s"] };
  const minutes = (await valuesOf("allKnow", settings, 60)).map((ms) => ms / MINUTE);
  // Uniform from 8 to 10 min: the mean of 60 has a standard error of 0.075.
  expect(Math.abs(meanOf(minutes) - 9)).toBeLessThan(0.25);
  expect(Math.min(...minutes)).toBeLessThan(8.2);
  expect(Math.max(...minutes)).toBeGreaterThan(9.8);
});
