/**
 * Tests results that need many runs: sweeps, growth with its line, the Pareto front, reliability,
 * loss.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { makeRecord, suiteRecords, type RunSettings } from "../../../../test/report/fixture.js";
import type { RunRecord } from "../../../records/run/record.js";
import { growthChart, slopeTable } from "./charts/growth.js";
import { lossCharts } from "./charts/loss.js";
import { reliabilityChart } from "./charts/reliability.js";
import { growthOf } from "./lines/growth.js";
import { renderMarkdown } from "../../formats/markdown.js";
import { answerOf } from "./answer/answer.js";
import { costCharts } from "./charts/trade-offs.js";
import { runContent } from "./document.js";
import { partsText, prepareRuns } from "./runs.js";
import { sweepsOf } from "./lines/sweeps.js";

const suite = suiteRecords();
const small: RunSettings = { name: "x", mode: "push", nodes: 64, trials: 3, observe: false };

/** The record with other values of some metrics, the same in every trial. */
function withMetrics(record: RunRecord, metrics: Record<string, number | null>): RunRecord {
  const variants = record.arms.map((variant) => ({
    ...variant,
    trials: variant.trials.map((trial) => ({
      ...trial,
      metrics: { ...trial.metrics, ...metrics },
    })),
    summary: {
      ...variant.summary,
      ...Object.fromEntries(
        Object.entries(metrics).map(([name, value]) => [
          name,
          { ...variant.summary["coverage"]!, count: value === null ? 0 : 3, mean: value },
        ]),
      ),
    },
  }));
  return { ...record, arms: variants };
}

/** A run on each size whose every trial takes rounds(nodes). */
function grown(
  name: string,
  mode: RunSettings["mode"],
  rounds: (nodes: number) => number | null,
): RunRecord[] {
  return [1, 2, 3, 4].map((power) => {
    const record = makeRecord({ ...small, name: `${name}-1e${power}`, mode });
    const nodes = 10 ** power;
    const changed = withMetrics(record, { timeTo100: rounds(nodes), timeTo99_9: 3 });
    return { ...changed, scenario: { ...changed.scenario, nodes } };
  });
}

describe("sweeps", () => {
  it("finds each setting that takes four values while all others stay, and names what the runs share", () => {
    const found = sweepsOf(prepareRuns(suite)).map(({ field, label, runs }) => [
      field,
      label,
      runs.map(({ settings }) => settings.get(field)),
    ]);
    expect(found).toEqual([
      ["nodes", "push", [64, 128, 256, 512]],
      ["nodes", "push-pull", [64, 128, 256, 512]],
      ["network.lossRatio", "push", [0, 0.01, 0.05, 0.2]],
      ["parameters.patience", "cut", [6, 8, 10, 12]],
    ]);
  });

  it("does not depend on the order of runs, and needs four different values", () => {
    const reversed = sweepsOf(prepareRuns(suite.toReversed()));
    expect(
      reversed.map(({ field, runs }) => runs.map(({ settings }) => settings.get(field))),
    ).toContainEqual([0, 0.01, 0.05, 0.2]);
    const three = [64, 128, 256, 256].map((nodes, seed) => makeRecord({ ...small, nodes, seed }));
    expect(sweepsOf(prepareRuns(three))).toEqual([]);
  });
});

describe("growth", () => {
  it("recovers the generated line, and shows it beside the published result", () => {
    const records = grown("push", "push", (nodes) => 2 + 1.5 * Math.log2(nodes));
    const [growth, ...others] = growthOf(sweepsOf(prepareRuns(records)), "round");
    expect(others).toEqual([]);
    expect(growth).toMatchObject({ label: "push", percent: 100 });
    expect(growth!.line.slope).toBeCloseTo(1.5, 12);
    expect(growth!.line.intercept).toBeCloseTo(2, 10);
    expect(growth!.line.points).toBe(12);
    // log2 n + ln n + 1.18 is itself a line over log2 n.
    expect(growth!.known!.slope).toBeCloseTo(1.6931, 4);
    expect(growth!.known!.line.slope).toBeCloseTo(1.6931, 4);
    expect(slopeTable([growth!])!.rows[0]!.slice(0, 5)).toEqual([
      "push",
      "1.500",
      "1.500",
      "1.500",
      "1 + ln 2 = 1.693",
    ]);
    const chart = growthChart([growth!])!;
    expect(chart.model.summary).toContain(
      "1.500 rounds per doubling (95 % interval 1.500 to 1.500)",
    );
    expect(answerOf(prepareRuns(records)).sentence).toMatch(
      /^Push: each doubling of the node count adds 1\.5 rounds to the time until all know/,
    );
  });

  it("knows push-pull's smaller slope, and has no formula for lossy or unknown runs", () => {
    const known = (records: RunRecord[]): string | undefined =>
      growthOf(sweepsOf(prepareRuns(records)), "round")[0]?.known?.slopeText;
    expect(known(grown("a", "push-pull", Math.log2))).toBe("1 / log₂ 3");
    expect(known(grown("a", "push", Math.log2).map((record) => lossy(record)))).toBeUndefined();
  });

  it("draws one line through networks of many sizes, whatever their numbers of edges", () => {
    const records = grown("ring", "push", Math.log2).map((record) => {
      const { scenario } = record;
      const network = { topology: "k-out", edges: 7 * scenario.nodes, meanNeighbours: 14 };
      return { ...record, scenario: { ...scenario, network } };
    });
    expect(sweepsOf(prepareRuns(records))).toHaveLength(1);
  });

  it("takes a smaller share where some trials never reached all", () => {
    const records = grown("push", "push", (nodes) => (nodes > 100 ? null : 7));
    const [growth] = growthOf(sweepsOf(prepareRuns(records)), "round");
    expect(growth).toMatchObject({ percent: 99.9, line: { slope: 0 } });
    expect(growth!.known).toBeUndefined();
  });
});

function lossy(record: RunRecord): RunRecord {
  const { scenario } = record;
  return { ...record, scenario: { ...scenario, network: { ...scenario.network, lossRatio: 0.1 } } };
}

/** Runs with given times and costs. */
function priced(costs: readonly (readonly [time: number | null, bytes: number])[]): RunRecord[] {
  const base = makeRecord(small);
  return costs.map(([timeTo99, messagesPerNode], index) => {
    const record = withMetrics(base, { timeTo99, messagesPerNode, residue: 0 });
    return {
      ...record,
      scenario: { ...record.scenario, name: `run-${index}`, title: `run-${index}` },
    };
  });
}

describe("a network in several parts", () => {
  it("is named, with the share of the largest; 100 % is never claimed", () => {
    const text = (nodes: number, parts: number, largestComponent: number): string | undefined =>
      partsText({ nodes, network: { parts, largestComponent } });
    expect(text(62_586, 12, 62_561)).toBe("in 12 parts, the largest with 99.96 % of the nodes");
    expect(text(1e6, 2, 999_999)).toBe("in 2 parts, the largest with 99.99 % of the nodes");
    expect(text(5, 1, 5)).toBeUndefined();
    expect(partsText({ nodes: 5, network: { topology: "complete" } })).toBeUndefined();
  });
});

const chartsOf = (records: RunRecord[]) => costCharts(prepareRuns(records));
const isOnFront = (records: RunRecord[]): boolean[] =>
  chartsOf(records)[0]!.table.rows.map((row) => row.at(-1) === "yes");

describe("speed against cost", () => {
  it("finds the front of a known set, without runs that never reached the share", () => {
    const records = priced([
      [5, 900],
      [9, 100],
      [7, 400],
      [7, 500],
      [9, 100],
      [8, 400],
      [null, 10],
    ]);
    expect(isOnFront(records)).toEqual([true, true, true, false, true, false, false]);
    expect(chartsOf(records)[0]!.table.rows.at(-1)!.slice(0, 2)).toEqual(["run-6", "never"]);
  });

  it("has exactly the runs on the front that no other run beats", async () => {
    const cost = fc.tuple(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 9 }));
    const check = fc.property(fc.array(cost, { minLength: 4, maxLength: 12 }), (costs) => {
      isOnFront(priced(costs)).forEach((onFront, index) => {
        const [time, bytes] = costs[index]!;
        const isBeaten = costs.some(([t, b]) => t <= time && b <= bytes && (t < time || b < bytes));
        expect(onFront).toBe(!isBeaten);
      });
    });
    await fc.assert(check, { numRuns: 40 });
  });

  it("compares only four or more runs with the same nodes, clock and loss", () => {
    expect(
      costCharts(
        prepareRuns(
          priced([
            [1, 1],
            [2, 2],
            [3, 3],
          ]),
        ),
      ),
    ).toEqual([]);
    const sizes = [64, 65, 66, 67].map((nodes) => makeRecord({ ...small, nodes }));
    expect(costCharts(prepareRuns(sizes))).toEqual([]);
    const [first, ...others] = priced([
      [1, 4],
      [2, 3],
      [3, 2],
      [4, 1],
    ]);
    expect(costCharts(prepareRuns([lossy(first!), ...others]))).toEqual([]);
    const [whole] = chartsOf([first!, ...others].map(lossy));
    expect(whole!.model.title).toBe(
      "Time until 99 % know against rumor messages per node, with 64 nodes and 10\u00a0% loss",
    );
  });

  it("gives the wider ring to the larger residue, and none to a run that missed nobody", () => {
    const records = priced([
      [1, 4],
      [2, 3],
      [3, 2],
      [4, 1],
    ]).map((record, index) => withMetrics(record, { residue: [0, 1e-5, 1e-3, 0.1][index]! }));
    const { model } = chartsOf(records)[0]!;
    const rings = model.kind === "scatter" ? model.series[0]!.points.map(({ ring }) => ring) : [];
    expect(rings[0]).toBeUndefined();
    expect(rings[1]!).toBeLessThan(rings[2]!);
    expect(rings[2]!).toBeLessThan(rings[3]!);
    expect(rings[3]!).toBeLessThanOrEqual(1);
  });
});

describe("reliability and loss", () => {
  it("computes the messages per 9 from runs whose residue falls tenfold for two messages", () => {
    const records = [1, 2, 3, 4].map((k) => {
      const record = makeRecord({ ...small, name: `rm-k${k}`, parameters: { k } });
      return withMetrics(record, { messagesPerNode: 1 + 2 * k, residue: 10 ** -k });
    });
    const { model, table } = reliabilityChart(sweepsOf(prepareRuns(records)))!;
    expect(model.summary).toMatch(/: 2 \(2 to 2\) in rm\.$/);
    expect(table.rows[3]).toEqual(["rm", "k 4", "9", "99.99\u00a0%", "0.01\u00a0%", "0", "3"]);
  });

  it("reports time and copies beyond those without loss", () => {
    const records = [0, 0.1, 0.2, 0.3].map((lossRatio) => {
      const record = makeRecord({ ...small, name: `push-${lossRatio}`, lossRatio });
      const timeTo100 = lossRatio === 0.3 ? null : 10 + 100 * lossRatio;
      return withMetrics(record, { timeTo100, messagesPerNode: 4 + lossRatio, residue: 0 });
    });
    const [time, copies, ...missed] = lossCharts(sweepsOf(prepareRuns(records)), "round");
    expect(time!.model.summary).toMatch(
      /relative to the value at the lowest: push misses nodes\.$/,
    );
    expect(missed, "nobody was missed").toEqual([]);
    expect(copies!.model.summary).toMatch(/: push 1\.07×\.$/);
    const values = [time!, copies!].map(({ table }) => table.rows.map((row) => row[1]));
    expect(values).toEqual([
      ["10", "20", "30"],
      ["4", "4.1", "4.2", "4.3"],
    ]);
  });

  it("appears in Markdown too, and only with enough runs", () => {
    const headings = (records: RunRecord[]): string[] =>
      [...renderMarkdown(runContent(records)).matchAll(/^## (.*)$/gm)].map(([, text]) => text!);
    expect(headings(suite).slice(0, 5)).toEqual([
      "Results",
      "Growth",
      "Reliability",
      "Loss",
      "Speed against cost",
    ]);
    expect(headings([makeRecord(small)])[2]).toBe("Spread, by rounds");
  });
});
