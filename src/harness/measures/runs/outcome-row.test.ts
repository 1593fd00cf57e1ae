import { expect, it } from "vitest";
import type { TimingRow } from "../../../records/timing/record.js";
import type { Trial } from "./messages.js";
import { outcomeRow } from "./outcome-row.js";

it.each([
  ["timeTo99", ["timeTo99"], "advisory"],
  ["timeTo99", [], "regressed"],
  ["filterBytesPerNode", ["filterBytesPerNode"], "regressed"],
])("a head without %s that withholds %j is %s", (name, measures, state) => {
  const trial = (value: number | null, unsure?: Trial["unsure"]) =>
    ({ metrics: { [name]: value }, unsure }) as Trial;
  const pair = { base: trial(5), head: trial(null, { measures, why: "no rule" }) };
  const empty = { size: 100, verdict: { floor: 0.05 } } as TimingRow;
  const outcome = { name, label: name, unit: "ms", better: "lower" } as const;
  expect(outcomeRow(empty, outcome, Array(30).fill(pair), 0.05).verdict.state).toBe(state);
});
