/**
 * Tests the chart of detectors: times and rates from the measures, and events that never happened.
 */
import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../../records/run/record.js";
import { upgradeRun } from "../../../records/upgrade/run.js";
import { makeRecord, withMeasures } from "../../../../test/report/fixture.js";
import { detectorsChart } from "./charts/trade-offs.js";
import { prepareRuns, spreadsNothing } from "./runs.js";
import { missingText } from "./values.js";

/** A run of 36 simulated seconds in windows of 100 ms with the given figures of a detector of 25 subjects. */
function detecting(name: string, figures: Readonly<Record<string, number | null>>): RunRecord {
  const settings = { name, mode: "push", nodes: 100, trials: 2, clock: "event" } as const;
  const record = withMeasures(makeRecord({ ...settings, observe: false }), figures, {
    parameters: { subjects: 25 },
  });
  const time = Array.from({ length: 361 }, (_, step) => step * 100);
  const variants = record.arms.map((variant) => ({
    ...variant,
    trials: variant.trials.map((trial) => ({ ...trial, series: { ...trial.series, time } })),
  }));
  return upgradeRun({ ...record, arms: variants });
}

describe("detectors", () => {
  const quick = { firstDetectionSteps: 20, allKnowSteps: 35, falseAlarms: 8 };
  const blind = { firstDetectionSteps: 50, allKnowSteps: null, falseAlarms: 0 };
  const runs = prepareRuns([detecting("quick", quick), detecting("blind", blind)]);
  const { model, table } = detectorsChart(runs)!;
  if (model.kind !== "scatter") throw new Error("not a scatter chart");

  it("are plotted at their time and rate; a missing detection is beyond the axis", () => {
    const [all] = model.series.map(({ points }) => points.map(({ x, y }) => [x, y]));
    const never = model.x.gutter!.at;
    // A detector without a false alarm lies below all rates.
    const none = model.y.gutter!.at;
    expect(none).toBeLessThan(32);
    // 8 alarms about 25 nodes in a hundredth of an hour.
    expect(all).toEqual([
      [3500, 32],
      [never, none],
    ]);
    expect(never).toBeGreaterThan(3500);
    expect(table.rows.map((row) => row.slice(0, 4))).toEqual([
      ["quick", "3.5 s", "32", "2 s"],
      ["blind", "never", "0", "5 s"],
    ]);
  });

  it("count a crash if any trial had one, even if another tracked no crashed node", () => {
    const record = detecting("some", quick);
    const down = (values: readonly number[][]) => {
      const variants = record.arms.map((variant) => ({
        ...variant,
        trials: variant.trials.map((trial, index) => ({
          ...trial,
          series: { ...trial.series, measures: { subjectsDown: [...values[index]!] } },
        })),
      }));
      return prepareRuns([{ ...record, arms: variants }])[0]!;
    };
    expect(down([[0], [0, 2]]).outage).toBe("lasting");
    expect(missingText(down([[0], [0, 0]]), "allKnow")).toBe("no crash");
    expect(missingText(down([[0], [2, 0]]), "allKnow")).toBe("returned");
  });

  it("and stores spread no rumor: all their nodes are covered from the start", () => {
    const [run] = prepareRuns([detecting("some", quick)]);
    const starting = (coverage: number[]): boolean => {
      const trials = run!.trials.map((trial) => ({
        ...trial,
        series: { ...trial.series, coverage },
      }));
      return spreadsNothing({ ...run!, trials });
    };
    expect(starting([1, 1, 0.9])).toBe(true);
    expect(starting([0, 1, 0.4])).toBe(true);
    expect(starting([0.5, 1])).toBe(false);
    expect(starting([0, 0, 1])).toBe(false);
  });

  it("have no chart for rumors, or for models on a round clock", () => {
    expect(detectorsChart(prepareRuns([detecting("rumor", {})]))).toBeUndefined();
    const round = detecting("round", quick);
    const clock = { ...round.scenario.clock, kind: "round" } as const;
    const scenario = { ...round.scenario, clock };
    expect(detectorsChart(prepareRuns([{ ...round, scenario }]))).toBeUndefined();
  });
});
