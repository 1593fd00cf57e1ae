/** Sizing a Bloom filter from the command line. */
import { expect, it } from "vitest";
import { shapeFor } from "../../src/library/filters/sizing.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const hearsay = (line: string) => hearsayHere(line.split(" "), emptyFolder());

it("tune picks the smallest filter that the formula allows", async () => {
  const { code, stdout, stderr } = await hearsay(
    "tune replica-sync --nodes 100 --set updates=100 --set updatesPerRound=10 --set fanout=8 --set filterBits=512,768,1024,1280,1536 " +
      "--goal falsePositiveRate<=1% --least filterBytesPerNode --json --no-report",
  );
  expect(code, stderr).toBe(0);
  const { tune, runs } = sweepRecordSchema.parse(JSON.parse(stdout));
  const { values } = runs.find(({ key }) => key === tune!.choice)!;
  expect(values).toEqual([shapeFor("split-block", 256, 100, 0.01).bits]);
});

it.each(["replica-sync", "rumor-stream"])("a goal on %s's mean names the rate", async (model) => {
  const run = `run ${model} --nodes 50 --trials 2 --backend wasm --no-report --goal`;
  const isNamed = async (goal: string): Promise<boolean> => {
    const { stdout, stderr } = await hearsay(`${run} ${goal}`);
    return (stdout + stderr).includes("falsePositiveRate");
  };
  expect([await isNamed("falsePositiveShare<=50%"), await isNamed("rounds<=999")]).toEqual([
    true,
    false,
  ]);
});
