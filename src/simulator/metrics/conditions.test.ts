import { describe, expect, it } from "vitest";
import { withConditions } from "../../protocols/shared/conditions.js";
import { COVERAGE_MEASURES } from "../../protocols/shared/offered.js";
import type { Fault } from "./common.js";
import { conditionMetrics } from "./conditions.js";
import { measuresOf, whyAbsent } from "./measures.js";

const measures = withConditions(COVERAGE_MEASURES, { done: { meaning: "all are red" } });

function runWith(faults: readonly Fault[], kind: "round" | "event" = "round") {
  const outages = faults.map((fault) => ({ until: null, ...fault, effect: "crash" as const }));
  return {
    protocol: { id: "test", measures },
    clock: { kind, tickMs: 1, periodTicks: 100 },
    network: { environment: { outages } },
  };
}

/** @param course a 1 for each step at which the condition holds. A step is a round, or 10 ms. */
function metricsOf(
  course: string,
  faults: readonly Fault[] = [],
  kind: "round" | "event" = "round",
) {
  const doneHolds = course.split("").map(Number);
  const time = doneHolds.map((_, step) => (kind === "round" ? step : 10 * step));
  return conditionMetrics(runWith(faults, kind), { time, measures: { doneHolds } });
}

const at = (rounds: number) => ({ rounds });

describe("the times of a condition", () => {
  it("counts faults at the same time as one", () => {
    expect(metricsOf("0110001", [{ from: at(3) }, { from: at(3) }])).toEqual(
      metricsOf("0110001", [{ from: at(3) }]),
    );
  });

  it.each([
    ["0000", null, null, 0],
    ["1111", 0, 0, 0],
    ["0011", 2, 2, 0],
    ["0100", 1, null, 1],
    ["101011", 0, 4, 2],
  ])("in the course %s", (course, done, doneLasting, doneLost) => {
    expect(metricsOf(course)).toEqual({ done, doneLasting, doneLost });
  });

  it.each<[string, string, Fault, number | null]>([
    ["breaks it at once", "0110001", { from: at(3) }, 3],
    ["breaks it late", "0111101", { from: at(3) }, 3],
    ["does not break it", "0111111", { from: at(3) }, 0],
    ["breaks it for good", "0110000", { from: at(3) }, null],
    ["comes after the trial", "0111111", { from: at(9) }, null],
    ["has an end", "0100001", { from: at(2), until: at(4) }, 2],
    ["is a rolling restart", "010000001", { from: at(2), until: at(4), batches: 2 }, 2],
    ["repeats", "01011100110111", { from: at(2), until: at(3), every: at(4) }, 1],
    ["repeats up to the end", "010111000110", { from: at(2), until: at(3), every: at(4) }, 2],
  ])("after a fault that %s", (_, course, fault, time) => {
    expect(metricsOf(course, [fault])["doneAfterFault"]).toBe(time);
  });

  it("are measured after each of several faults, and the longest counts", () => {
    const faults = [{ from: at(6) }, { from: at(2) }];
    expect(metricsOf("0101110001", faults)).toMatchObject({
      doneAfterFault: 3,
      doneAfterFault1: 1,
      doneAfterFault2: 3,
    });
    const second = measuresOf(runWith(faults)).find(({ name }) => name === "doneAfterFault2");
    expect(second?.label).toBe("time after the fault at round 6 until all are red");
  });

  it("do not take the step before a fault as proof that it was survived", () => {
    // The step that ends at 30 ms is measured in the tick before the fault.
    expect(metricsOf("0111", [{ from: { ms: 30 } }], "event")["doneAfterFault"]).toBeNull();
    expect(metricsOf("011101", [{ from: { ms: 30 } }], "event")["doneAfterFault"]).toBe(20);
  });

  it("have no time after a fault that lasts for the whole trial", () => {
    expect(whyAbsent("doneAfterFault", runWith([{ from: at(0) }]))).toMatch(/^requires a fault/);
    expect(whyAbsent("doneAfterFault", runWith([{ from: at(1) }]))).toBeUndefined();
  });
});
