/** A timeout counts as a noticed error only when it comes again. */
import { expect, it, onTestFinished, vi } from "vitest";
import { failureOf } from "./judge.ts";
import type { Outcome, TestRun } from "./sandbox.ts";

const RUN = { files: ["a.test.ts"], names: ["a", "b"], isForBoth: false, bails: true, msMax: 1 };

/** A sandbox whose runs have these ends, one after the other. Each takes `ms`, and ends in the test "a". */
function sandbox(ms: number, ends: readonly Outcome["end"][]) {
  const runs: TestRun[] = [];
  const test = (run: TestRun): Promise<Outcome> => {
    const end = ends[runs.push(run) - 1]!;
    const state = ({ passed: "pass", failed: "fail", endless: "begins" } as const)[end];
    return Promise.resolve({ end, ms, log: [{ state, file: "a.test.ts", name: "a", at: 0 }] });
  };
  return { runs, test };
}

it.each([
  [1000, ["failed"], ["passed"], "a"],
  [1000, ["failed"], ["failed", "failed"], undefined],
  [30_000, ["failed", "passed", "passed"], ["passed", "passed"], undefined],
  [70_000, ["endless", "passed", "passed"], ["passed", "passed"], undefined],
  [70_000, ["endless", "passed", "failed"], ["passed", "passed"], "a"],
  [70_000, ["endless", "endless"], ["passed"], "a (endless)"],
] as const)("runs of %i ms, %j with the error and %j without, give %s", async (...row) => {
  const [ms, withError, without, failure] = row;
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const changed = sandbox(ms, withError);
  expect(await failureOf(RUN, changed, sandbox(20_000, without))).toBe(failure);
  const limits = withError.map((_, index) => (index === 0 ? RUN.msMax : 160_000));
  expect(changed.runs.map(({ msMax }) => msMax)).toEqual(limits);
});
