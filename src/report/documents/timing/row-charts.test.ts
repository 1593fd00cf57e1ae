/** The axes of a row's detail charts show only values that can occur. */
import { expect, it } from "vitest";
import { timingRecord } from "../../../../test/report/timing-fixture.js";
import type { ScatterModel } from "../../chart.js";
import { formatValue } from "../../format.js";
import { differencesChart, distributionChart } from "./row-charts.js";

it("ends an axis of changes at −100 %", () => {
  const [faster, slower] = timingRecord({
    names: ["a", "b"],
    rounds: 4,
    quads: 4,
    changes: [-0.99, 3],
  }).rows;
  const row = { ...faster!, rounds: [...faster!.rounds, ...slower!.rounds] };
  expect(distributionChart(row).model.x.min).toBe(-1);
  expect((differencesChart(row).model as ScatterModel).y.min).toBe(-1);
});

it("takes the median of a halving and a doubling as no change, like the verdict", () => {
  const [row] = timingRecord({ names: ["a"], rounds: 2, quads: 1, changes: [0] }).rows;
  const rounds = row!.rounds.map((round, at) => {
    const headNs = [50, 200][at]!;
    const ns: [number, number, number, number] = [100, headNs, headNs, 100];
    return { ...round, quads: [{ order: "ABBA" as const, ns }] };
  });
  const { rows } = distributionChart({ ...row!, rounds }).table;
  expect(rows.map((cells) => cells[3])).toEqual([0, 0].map((at) => formatValue(at, "change")));
});
