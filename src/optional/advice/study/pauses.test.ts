import { describe, expect, it } from "vitest";
import { effortOf } from "./effort.js";
import { usualName } from "./file-names.js";
import { clearMs, firstAlarms, pointOf, riskAlong, withRise, type PauseTrials } from "./pauses.js";

describe("the bounds of a share", () => {
  it("are those of the binomial distribution", () => {
    // Without an alarm the bound p has (1 - p)^n = 0.05.
    expect(pointOf(1, 0, 300)).toMatchObject({
      low: 0,
      high: expect.closeTo(1 - 0.05 ** (1 / 300), 5),
    });
    expect(pointOf(1, 8, 8)).toMatchObject({ low: expect.closeTo(0.05 ** (1 / 8), 3), high: 1 });
    // At the lower bound, one alarm or more has the chance 0.05. At the upper one, one or none has.
    const { low, high } = pointOf(1, 1, 12);
    expect(1 - (1 - low) ** 12).toBeCloseTo(0.05, 2);
    expect((1 - high) ** 12 + 12 * high * (1 - high) ** 11).toBeCloseTo(0.05, 3);
  });
});

describe("the curve", () => {
  /** Trial i has an alarm from 2000 to 3000 ms on. Only a late trial has one at 1500 ms. */
  const limitOf = (trial: number): number =>
    trial === 250 ? 1500 : 2000 + ((trial * 37) % 100) * 10;
  const trials: PauseTrials = {
    safeMs: 1000,
    counts: { first: 30, rise: 100, most: 300 },
    alarmsAt: (ms, count) =>
      Promise.resolve(
        Array.from({ length: count }, (_, trial) => limitOf(trial)).filter((limit) => limit <= ms)
          .length,
      ),
  };

  it("may end early, with the same risks up to that length", async () => {
    const start = await firstAlarms(trials, 2000);
    const curveTo = async (untilMs?: number) => {
      return { safeMs: 1000, points: await withRise(trials, start, 3000, untilMs), asked: null };
    };
    const whole = await curveTo();
    const part = await curveTo(2100);
    expect(part.points.length).toBeLessThan(whole.points.length);
    for (let ms = 1000; ms <= 2100; ms += 50)
      expect(riskAlong(part)(ms)).toEqual(riskAlong(whole)(ms));
  });

  it("begins below the rarest alarm, and rises to all trials", async () => {
    const points = await withRise(trials, await firstAlarms(trials, 2000), 3000);
    expect(points[0]).toMatchObject({ alarms: 0, trials: 300 });
    expect(clearMs({ safeMs: 1000, points })).toBeGreaterThan(1440);
    expect(clearMs({ safeMs: 1000, points })).toBeLessThan(1500);
    const riskAt = riskAlong({ safeMs: 1000, points, asked: null });
    expect(riskAt(1000)).toEqual({ share: 0, low: 0, high: 0 });
    expect(riskAt(1400)).toMatchObject({ share: 0, high: expect.closeTo(0.01, 3) });
    expect(riskAt(2500).share).toBeCloseTo(0.5, 1);
    expect(riskAt(9000)).toMatchObject({ share: 1, high: 1 });
    for (let ms = 1000; ms < 3200; ms += 37) {
      const truth = (await trials.alarmsAt(ms, 300)) / 300;
      expect(riskAt(ms).low).toBeLessThanOrEqual(truth);
      expect(riskAt(ms).high).toBeGreaterThanOrEqual(truth);
    }
  });

  it("has no length without an alarm above the safe one when alarms begin there", async () => {
    const steep = {
      ...trials,
      alarmsAt: (ms: number, count: number) => Promise.resolve(ms > 1000 ? count : 0),
    };
    expect(clearMs({ safeMs: 1000, points: await firstAlarms(steep, 5000) })).toBe(1000);
  });
});

it("gives a large cluster fewer trials, and --trials more", () => {
  const small = { nodes: 3, trialMs: 4, lossMs: 8, isDecidedByCrash: false, searchesPauses: false };
  expect(effortOf(small, "answer", undefined)).toMatchObject({
    crashes: 30,
    start: 300,
    goal: 300,
    losses: 30,
  });
  const large = {
    nodes: 2000,
    trialMs: 6000,
    lossMs: 30_000,
    isDecidedByCrash: true,
    searchesPauses: false,
  };
  expect(effortOf(large, "answer", undefined)).toMatchObject({ crashes: 4, goal: 5, losses: 0 });
  expect(effortOf(large, "answer", 60)).toMatchObject({ crashes: 60, goal: 60, losses: 1 });
});

it("keeps only usual names of files", () => {
  const paths = ["/srv/acme/etcd.yaml", "docker-compose.yml", "redis-db7.acme.conf", "stdin"];
  expect(paths.map(usualName)).toEqual(["etcd.yaml", "docker-compose.yml", null, null]);
});

it("leaves time for a search for pauses, and keeps the trials that decide its goal", () => {
  const cost = { nodes: 100, trialMs: 100, lossMs: 500, isDecidedByCrash: false };
  const effort = (searchesPauses: boolean) =>
    effortOf({ ...cost, searchesPauses }, "answer", undefined);
  expect(effort(false)).toMatchObject({ crashes: 30, goal: 72 });
  expect(effort(true)).toMatchObject({ crashes: 18, goal: 72 });
});
