/**
 * The detector alone: heartbeats at a fixed interval make silence exact, so that detection times and false
 * alarms under loss follow from arithmetic. Seeds of trials are fixed.
 */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { sum } from "../../shared/statistics/sum.js";
import phiAccrual from "./protocol.js";

const STEPS = 10;
const NODES = 150;

interface Settings {
  readonly parameters: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
  readonly maxRounds?: number;
}

type Series = Readonly<Record<string, readonly number[]>>;

async function runTrial(settings: Settings, seed = 1): Promise<Series> {
  const executor = await eventExecutor({
    protocol: "phi-accrual",
    nodes: NODES,
    maxRounds: 120,
    latencyMs: 1,
    tickMs: 5,
    periodMs: 1000,
    ...settings,
  });
  return executor.runTrial(seed).series.measures;
}

/** Mean periods from the crash of node 0 until an observer notices. */
function meanDetection({ subjectsDown = [], awareShare = [] }: Series): number {
  expect(awareShare.at(-1), "all noticed").toBe(1);
  return sum(subjectsDown.map((down, step) => down * (1 - awareShare[step]!))) / STEPS;
}

const crash = { outages: [{ from: 60, first: 0 }] };

describe("direct heartbeats", () => {
  const parameters = { subjects: 8, spreading: 1 };

  it("lead to a verdict after 18.4 intervals, on average", async () => {
    const times = await Promise.all(
      [1, 2, 3, 4].map(async (seed) =>
        meanDetection(await runTrial({ parameters, environment: crash }, seed)),
      ),
    );
    // The window still holds its first sample of 2 s among 60: the mean is 61/60.
    const expected = 8 * Math.LN10 * (61 / 60);
    expect(sum(times) / times.length).toBeGreaterThan(expected - 0.6);
    expect(sum(times) / times.length).toBeLessThan(expected + 0.6);
  });

  it("raise no alarm without loss, and under loss as often as enough consecutive heartbeats are lost", async () => {
    const quiet = await runTrial({ parameters: { ...parameters, threshold: 1 } });
    expect(quiet.falseAlarms!.at(-1)).toBe(0);
    // Phi above 1.37 is more than 3.15 mean intervals of 1 / (1 - loss) periods: more than 4.5 periods.
    const lossRatio = 0.3;
    const lossy = await runTrial({
      parameters: { ...parameters, threshold: 1.37, longest: 8 },
      lossRatio,
      maxRounds: 400,
    });
    const rate = lossy.falseAlarms!.at(-1)! / lossy.arrivals!.at(-1)!;
    // A gap of five periods or more: at least four were lost after the one that came.
    expect(rate / lossRatio ** 4).toBeGreaterThan(0.8);
    expect(rate / lossRatio ** 4).toBeLessThan(1.2);
  });

  it("without any variance let the normal law notice a crash much sooner", async () => {
    const exponential = meanDetection(await runTrial({ parameters, environment: crash }));
    const normal = meanDetection(
      await runTrial({ parameters: { ...parameters, law: 1 }, environment: crash }),
    );
    // phi 8 lies 5.6 deviations above the mean; those are near 0.13 with a first sample of 2 among 60.
    expect(normal).toBeLessThan(3);
    expect(normal).toBeGreaterThan(0.9);
    expect(exponential).toBeGreaterThan(6 * normal);
  });

  it("of a subject that returns mark it as up at once", async () => {
    const series = await runTrial({
      parameters,
      environment: { outages: [{ from: 40, until: 70, first: 0, state: "lost" }] },
    });
    const { falseBeliefs = [], retractions = [] } = series;
    expect(falseBeliefs[72 * STEPS]).toBe(0);
    // The subject represents only itself.
    expect(retractions.at(-1)).toBeCloseTo(((NODES - 1) * parameters.subjects) / NODES, 9);
  });
});

describe("an accepted pause", () => {
  const akka = { subjects: 8, spreading: 1, law: 2, longest: 8, acceptedPause: 3000 };

  it.each([0, 1, 2])("delays the verdicts of law %i by its length", async (law) => {
    const time = async (acceptedPause: number) =>
      meanDetection(
        await runTrial({ parameters: { ...akka, law, acceptedPause }, environment: crash }),
      );
    expect((await time(3000)) - (await time(0))).toBeCloseTo(3, 6);
  });

  it("of 3 s lets Akka notice a crash after 4.52 s of silence, at its next check", async () => {
    // y (1.5976 + 0.070566 y^2) = 8 ln 10 at y = 5.23 deviations of 0.1 s. The last heartbeat came half a second
    // before the crash, and the check comes half a second after the limit.
    const environment = { outages: [{ from: 20, first: 0, share: 0.5 }] };
    const settings = { parameters: { ...akka, subjects: 64 }, environment, maxRounds: 30 };
    const series = await runTrial(settings);
    expect(Math.abs(meanDetection(series) / series.subjectsDown!.at(-1)! - 4.52)).toBeLessThan(0.2);
  });

  it("of 3 s hides a pause of 3 s, but not one of 6 s", async () => {
    const alarms = async (seconds: number, acceptedPause: number) => {
      const outages = [{ from: 20, until: 20 + seconds, first: 0, effect: "pause" } as const];
      const parameters = { ...akka, acceptedPause };
      const series = await runTrial({ parameters, environment: { outages }, maxRounds: 30 });
      return series.falseAlarms!.at(-1)!;
    };
    expect(await alarms(3, 3000)).toBe(0);
    expect(await alarms(3, 0)).toBeGreaterThan(0);
    expect(await alarms(6, 3000)).toBeGreaterThan(0);
  });
});

describe("heartbeats by gossip", () => {
  it("reach all nodes, and lead to a later verdict, because their intervals are longer and vary", async () => {
    // By default a window leaves out the intervals above 2 periods.
    const parameters = { subjects: 8, fanout: 2, longest: 8 };
    const series = await runTrial({ parameters, environment: crash });
    const { meanInterval } = phiAccrual.measures!.summary(series);
    expect(meanInterval).toBeGreaterThan(1);
    expect(meanDetection(series)).toBeGreaterThan(18.4);
    expect(series.falseAlarms!.at(-1)).toBe(0);
  });

  it("raise fewer false alarms the higher the threshold", async () => {
    const alarms: number[] = [];
    for (const threshold of [1, 1.5, 2, 3]) {
      const { falseAlarms } = await runTrial({
        parameters: { subjects: 8, threshold },
        lossRatio: 0.1,
      });
      alarms.push(falseAlarms!.at(-1)!);
    }
    expect(alarms[0]).toBeGreaterThan(1000);
    for (const [index, count] of alarms.slice(1).entries()) {
      expect(count).toBeLessThan(0.7 * alarms[index]!);
    }
  });
});
