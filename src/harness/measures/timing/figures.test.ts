/**
 * Tests figures other than time: a stall shows in the tails, an exponent is found, and each makes a
 * row that is judged.
 */
import { describe, expect, it } from "vitest";
import type { MeasuredRound } from "../../../records/timing/record.js";
import { LatencyHistogram } from "../../../shared/statistics/latency-histogram.js";
import type { FigureReply, FigureRequest } from "../../tasks/timer/figure-messages.js";
import { growthSizes } from "../../tasks/timer/figure-side.js";
import { exponentOf, figureRows, measureFigures, streamOf, withFigures } from "./figures.js";
import { growthLines } from "../../../records/timing/figure-values.js";
import { serveStream } from "../../tasks/timer/open-loop.js";
import { emptyRow } from "./row.js";
import { withVerdicts } from "../../verdicts/verdicts.js";

/** Serves 2000 messages, one a millisecond, half a millisecond each; one of them takes 200 ms. */
function served(stallAt: number | null): LatencyHistogram {
  const histogram = new LatencyHistogram();
  let clock = 0;
  let message = 0;
  const serve = (): void => {
    clock += message++ === stallAt ? 200 : 0.5;
  };
  // Waiting also advances the clock.
  const now = (): number => (clock += 0.001);
  serveStream(serve, { messages: 2000, gapNs: 1e6 }, histogram, now);
  return histogram;
}

describe("tails under load", () => {
  it("a stall of 200 ms delays all messages that were due meanwhile, and each shows it", () => {
    const calm = served(null);
    const stalled = served(1000);
    expect(calm.percentile(1) / 1e6).toBeCloseTo(0.5, 1);
    expect(stalled.percentile(0.5) / 1e6).toBeCloseTo(0.5, 1);
    // 400 messages wait: the first for 200 ms, the last hardly at all. So 1 % of all 2000 wait 190
    // ms or more.
    expect(stalled.percentile(0.99) / 1e6).toBeCloseTo(190, -1);
    expect(stalled.percentile(0.9) / 1e6).toBeCloseTo(100, -1);
    // One of 2000 would be beyond the 99th percentile of a closed loop.
    expect(stalled.count).toBe(2000);
  });

  it("streams run at half the rate that the slower side can serve, and end in time", () => {
    expect(streamOf(4000)).toEqual({ gapNs: 8000, messages: 12_500 });
    expect(streamOf(200_000)).toEqual({ gapNs: 400_000, messages: 1000 });
    expect(streamOf(5e6)).toEqual({ gapNs: 1e7, messages: 100 });
    expect(streamOf(5e9).messages).toBe(1);
  });
});

describe("growth", () => {
  it("takes five sizes with a constant factor, if the bench's sizes span enough", () => {
    expect(growthSizes({ sizes: [4096, 65536], headlineSize: 65536 })).toEqual([
      4096, 8192, 16384, 32768, 65536,
    ]);
    expect(growthSizes({ sizes: [100, 1000, 30_000], headlineSize: 100 })).toEqual([
      100, 400, 1600, 6400, 25_600,
    ]);
    expect(growthSizes({ sizes: [100, 1000], headlineSize: 100 })).toEqual([]);
  });

  it("is the exponent of the size", () => {
    const times = [1, 2, 4, 8, 16].map((size) => ({ size, ns: 7 * size ** 1.5 }));
    expect(exponentOf(times)).toBeCloseTo(1.5, 12);
  });
});

/** A side whose figures the test generates. */
function side(
  factor: number,
  exponent: number,
  digest = "d",
): (request: FigureRequest) => Promise<FigureReply> {
  return (request) => {
    const ns = 1000 * factor;
    if (request.figure === "usage") {
      return Promise.resolve({ usage: { cpuNs: ns, heapBytes: 1e6 * factor } });
    }
    if (request.figure === "growth") {
      const growth = [1, 2, 4, 8, 16].map((size) => ({ size, digest, ns: ns * size ** exponent }));
      return Promise.resolve({ growth });
    }
    const { messages } = request.stream;
    return Promise.resolve({ latencies: { messages, p50: ns, p90: 2 * ns, p99: 3 * ns } });
  };
}

function round(seed: number): MeasuredRound {
  const flat = { state: "flat" as const, ns: [] };
  const warmUp = { base: flat, head: flat };
  return {
    seed,
    confirms: seed >= 8,
    quads: [{ order: "ABBA", ns: [1, 1, 1, 1] }],
    warmUp,
    costMs: 1,
  };
}

describe("rows of figures", () => {
  const source = { root: null, bench: "b", variant: "ts", smallest: false };
  const main = emptyRow({ id: "b/ts", scope: "call", floor: 0.02, base: source, head: source });
  const names = ["usage", "tails", "growth"] as const;
  const context = { calls: 500, callNs: 4000 };

  it("are judged by the rule of times", async () => {
    let rows = figureRows(main, names, (_, least) => least);
    const ask = { base: side(1, 1), head: side(1.2, 1.1) };
    for (let seed = 0; seed < 16; seed++) {
      const values = await measureFigures(names, ask, context, () => seed / 16);
      rows = withFigures(rows, { ...main, rounds: [round(seed)] }, values);
    }
    const judged = withVerdicts(rows, { looks: [8], seed: 1 });
    const verdicts = judged.map(({ metric, verdict }) => [metric, verdict.state, verdict.delta!]);
    expect(verdicts.map(([metric, state]) => `${metric} ${state}`)).toEqual(
      ["cpu", "heap", "p50", "p90", "p99", "growth"].map((metric) => `${metric} regressed`),
    );
    expect(verdicts[0]![2]).toBeCloseTo(Math.log(1.2), 12);
    expect(verdicts.at(-1)![2]).toBeCloseTo(0.1 * Math.LN2, 12);
    expect(growthLines(judged.at(-1)!)).toEqual([
      "base time grows as size^1.000 (1.000 to 1.000)",
      "head time grows as size^1.100 (1.100 to 1.100)",
    ]);
  });

  it("have no value, and report why, where too few messages lie above a percentile", async () => {
    const slow = { calls: 1, callNs: 5e6 };
    const values = await measureFigures(
      ["tails"],
      { base: side(1, 1), head: side(1, 1) },
      slow,
      () => 0,
    );
    expect(Object.keys(values)).toEqual(["p50"]);
    const rows = withFigures(
      figureRows(main, ["tails"], (_, least) => least),
      { ...main, rounds: [round(1)] },
      values,
    );
    expect(rows.map(({ rounds }) => rounds.length)).toEqual([1, 0, 0]);
    expect(rows[2]!.note).toBe("a round has too few messages for an estimate");
  });

  it("need equal results at every size", async () => {
    const ask = { base: side(1, 1), head: side(1, 1, "e") };
    await expect(measureFigures(["growth"], ask, context, () => 0)).rejects.toThrow(
      "results differ at size 1: d and e",
    );
  });
});
