/** An upgrade must leave today's records alone, or `report` would differ from the page that `run` wrote. */
import { expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { recordSchema } from "../../src/records/run/record.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { hearsayHere } from "../cli/in-process.js";
import { sample } from "../sample.js";

async function recordOf(line: string): Promise<unknown> {
  const flags = "--nodes 64 --trials 1 --max-rounds 10 --workers 1 --no-report --quiet --json";
  const { stdout, stderr } = await hearsayHere(`run ${line} ${flags}`.split(" "));
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

const models = sample(
  protocols.map(({ id }) => id),
  6,
);

it.each([...models, "push --crash 1@0", "push --crash 1@2..4"])(
  "leaves a run of %s alone",
  async (line) => {
    const record = recordSchema.parse(await recordOf(line));
    expect(upgradeRun(record)).toEqual(record);
  },
);

it("leaves a sweep alone", async () => {
  const record = sweepRecordSchema.parse(await recordOf("push --set fanout=1,2 --crash 1@2..4"));
  expect(upgradeSweep(record)).toEqual(record);
});
