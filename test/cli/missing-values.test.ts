/** A measure without a value is null. One that has a sign keeps it. */
import { expect, it } from "vitest";
import { recordSchema } from "../../src/records/run/record.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const NOBODY = "--nodes 30 --crash 100%@3 --max-rounds 10";

it.each([
  [`quantile ${NOBODY}`, { estimateMean: null, errorRms: null, coverage: null }],
  [`push-sum ${NOBODY}`, { errorRelativeRms: null, sumDrift: -1 }],
  [`sketch ${NOBODY}`, { errorRelative: null }],
  [`push-pull-average ${NOBODY}`, { coverage: null }],
  ["hyparview-plumtree --nodes 50 --max-rounds 1", { redundancy: null }],
])("run %s has %j", async (line, metrics) => {
  const args = `run ${line} --trials 1 --backend ts --no-report --json --quiet`.split(" ");
  const { code, stdout, stderr } = await hearsayHere(args, emptyFolder());
  expect(code, stderr).toBe(0);
  expect(recordSchema.parse(JSON.parse(stdout)).arms[0]!.trials[0]!.metrics).toMatchObject(metrics);
});
