/** An event that some trials of an advice did not see is no result. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { adviceRecordSchema } from "../records/record.js";
import { packageRoot } from "../../../shared/artifacts.js";
import { answersTable } from "./tables.js";

const STORED = readFileSync(join(packageRoot, "test/promises/stored/advise-2.json"), "utf8");

it.each([
  [8, "2 s", "3 s"],
  [5, "at least 2 s (5 of 8)", "at least 3 s (5 of 8)"],
  [0, "not in the trial", "not in the trial"],
])("%i of 8 trials see the event: the mean is %s", (count, ...cells) => {
  const record = adviceRecordSchema.parse(JSON.parse(STORED));
  Object.assign(record.answers, { trials: 8, causes: [] });
  Object.assign(record.answers.times[0]!.ms, { count, mean: 2000, max: 3000 });
  const rows = answersTable(record).rows.slice(0, 2);
  expect(rows.map((row) => row[1])).toEqual(cells);
});
