import { expect, it } from "vitest";
import type { TimingRecord } from "../../records/timing/record.js";
import { whyNoResults } from "./past.js";

const id = "scenario/round.bench.yaml";
const outcome = { id, exact: { base: 1, head: 2 }, verdict: { delta: 0.7 } };
const time = { id, exact: null, isTrial: true, isCutShort: true, verdict: { delta: null } };

function reasonFor(...rows: object[]): string | null {
  return whyNoResults({ header: { status: "complete" }, rows } as unknown as TimingRecord);
}

it("does not record a commit whose budget ended before its scenario was timed", () => {
  expect(reasonFor(time, outcome)).toBe(`${id} needs a larger --budget to be timed`);
});

it("names the budget, and not a note about the machine", () => {
  const verdict = { delta: null, note: "unstable: a canary moved" };
  const row = { id: "parse", exact: null, isCutShort: true, verdict };
  expect(reasonFor(row)).toBe("parse needs a larger --budget to be timed");
});

it("records a commit that has a time, or a result of another benchmark", () => {
  expect(reasonFor({ ...time, verdict: { delta: 0.1 } }, outcome)).toBeNull();
  expect(reasonFor(time, outcome, { ...outcome, id: "parse" })).toBeNull();
});
