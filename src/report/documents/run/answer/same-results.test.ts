/** Two runs with identical trials: the answer says so, names them by what differs, and compares their speed. */
import { expect, it } from "vitest";
import { makeRecord } from "../../../../../test/report/fixture.js";
import { timedRecord, variants } from "../../../../../test/report/kernel-fixture.js";
import type { RunRecord, TrialRecord } from "../../../../records/run/record.js";
import { runContent } from "../document.js";

const push = makeRecord({ name: "push", mode: "push", nodes: 64, trials: 4, observe: false });

function repeated(
  record: RunRecord,
  environment: Partial<RunRecord["environment"]>,
  change = (trial: TrialRecord): TrialRecord => trial,
): RunRecord {
  const arms = record.arms.map((arm) => ({ ...arm, trials: arm.trials.map(change) }));
  return { ...record, arms, environment: { ...record.environment, ...environment } };
}

const taking = (ms: number) => (trial: TrialRecord) => ({ ...trial, elapsedMs: ms + trial.seed });
const isSame = (records: RunRecord[]): boolean => /same results/.test(runContent(records).answer);

const timed = timedRecord("sync", variants, ["elapsedMs", "timeTo99"]);

it.each([push, timed])("compares the speed of $scenario.name across versions of Node", (record) => {
  const { answer, facts, data } = runContent([
    repeated(record, { node: "24.1.0", class: "a" }, taking(2000)),
    repeated(record, { node: "26.2.0", class: "b" }, taking(1000)),
  ]);
  expect(answer).toMatch(/Node 24\.1\.0.*Node 26\.2\.0.*same results/);
  expect(data["labels"]).toEqual([
    expect.stringMatching(/24\.1\.0$/),
    expect.stringMatching(/26\.2\.0$/),
  ]);
  expect(facts!.map(({ verdict, note }) => [verdict, note]).slice(1)).toEqual([
    ["changed", "unpaired"],
    ["changed", "unpaired"],
  ]);
  expect(facts![0]).toMatchObject({ verdict: "same", unit: "rounds" });
  expect(Number(facts![1]!.value) / Number(facts![1]!.before!.value)).toBeCloseTo(0.5, 2);
});

it("names runs by commit, and leaves equal times undecided", () => {
  const { answer, facts } = runContent([
    repeated(push, { commit: "a".repeat(40), dirty: false }, taking(50)),
    repeated(push, { commit: "a".repeat(40), dirty: true }, taking(50.1)),
  ]);
  expect(answer).toMatch(/ aaaaaaa and commit aaaaaaa with changes/);
  expect(facts![1]!.verdict).toBe("undecided");
});

it("names runs by commit if a later version added a parameter, unless the results differ", () => {
  const before = repeated(push, { commit: "a".repeat(40), dirty: false }, taking(50));
  const parameters = { ...push.scenario.parameters, added: 1 };
  const after = { ...push, scenario: { ...push.scenario, parameters } };
  const later = { commit: "b".repeat(40), dirty: false };
  const { answer, facts } = runContent([before, repeated(after, later, taking(50))]);
  expect(answer).toMatch(/ aaaaaaa and commit bbbbbbb .*same results/);
  expect(facts![1]!.note).toBe("unpaired");
  const changed = repeated(after, later, (trial) => ({ ...trial, digest: "0".repeat(16) }));
  expect(runContent([before, changed]).answer).toContain("added 1");
});

it("needs equal digests and equal measures in every shared trial", () => {
  const { seed } = push.arms[0]!.trials[2]!;
  const inOne = (change: (trial: TrialRecord) => Partial<TrialRecord>): RunRecord =>
    repeated(push, {}, (trial) => (trial.seed === seed ? { ...trial, ...change(trial) } : trial));
  const arms = push.arms.map((arm) => ({ ...arm, trials: arm.trials.slice(0, 2) }));
  expect(isSame([push, { ...push, arms }])).toBe(true);
  expect(isSame([push, inOne(() => ({ digest: "0".repeat(16) }))])).toBe(false);
  expect(isSame([push, inOne(({ metrics }) => ({ metrics: { ...metrics, bytes: 1 } }))])).toBe(
    false,
  );
  expect(isSame([push, inOne(() => ({ seed: 999 }))])).toBe(false);
  expect(isSame([push, { ...push, agreement: { digestsEqual: false } }])).toBe(false);
});
