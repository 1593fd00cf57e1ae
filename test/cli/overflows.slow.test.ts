/** After a cap of a model has overflowed, no command gives a verdict, and each says why. */
import { expect, it } from "vitest";
import { recordSchema } from "../../src/records/run/record.js";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { makeRecord } from "../report/fixture.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

/** Sending all 500 updates takes 255 kB per node. With 64 slots the model counts only 39 kB. */
const UPDATES =
  "anti-entropy --nodes 2 --set method=merkle --set leafBits=16 --set initialUpdates=500 --set entryBytes=200 --no-report";
const NOTE = /^Model limitation/;

const run = (command: string, ...more: string[]) =>
  hearsayHere([...command.split(" "), ...more], emptyFolder());

it("a run begins with the limitation, and leaves its goals undecided", async () => {
  const goals = ["--goal", "bytesPerNode <= 50 kB", "--goal", "bytesPerNode <= 1 kB"];
  const { code, stdout } = await run(
    `run ${UPDATES} --set slots=64 --trials 30 --strict`,
    ...goals,
  );
  expect(stdout).toMatch(NOTE);
  expect(code).toBe(3);
});

it("both backends count the same overflows, with any number of workers", async () => {
  const command =
    "run anti-entropy --nodes 2100 --set updatesPerRound=4 --set slots=8 --max-rounds 10 --trials 1";
  const countedOn = async (backend: string, workers: number) => {
    const { stdout } = await run(
      `${command} --json --no-report --backend ${backend} --workers ${workers}`,
    );
    const arm = recordSchema.parse(JSON.parse(stdout)).arms[0]!;
    expect(arm.workers).toBe(workers);
    return arm.trials[0]!.overflows;
  };
  const counted = await countedOn("wasm", 1);
  expect(counted).toMatchObject([{ cap: "slots" }]);
  expect(await countedOn("ts", 2)).toEqual(counted);
});

it("a sweep judges only the combinations without an overflow", async () => {
  const command = `run ${UPDATES} --set slots=64,512 --trials 30 --json`;
  const { code, stdout } = await run(command, "--goal", "bytesPerNode <= 50 kB");
  const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  expect(record.runs.map(({ goals }) => goals![0]!.state)).toEqual(["undecided", "missed"]);
  expect(sweepContent([record]).answer).toMatch(NOTE);
  expect(code).toBe(1);
});

it.each([[[]], [["--goal", "bytesPerNode <= 1 MB"]]])(
  "tune does not choose the setting that an overflow makes cheapest, with the goals %j",
  async (goals) => {
    const command = `tune ${UPDATES} --set slots=64,512 --least bytesPerNode --json`;
    const record = upgradeSweep(
      sweepRecordSchema.parse(JSON.parse((await run(command, ...goals)).stdout)),
    );
    const [small, large] = record.runs.map(({ key }) => key);
    expect(record.tune).toMatchObject({ choice: large, undecided: [small] });
    expect(sweepContent([record]).answer).toMatch(NOTE);
  },
);

it("a record from before 1.4 with closed busy connections gets the same note", () => {
  const record = makeRecord({ name: "push", mode: "push", nodes: 2, trials: 1, observe: false });
  expect(runContent([record]).answer).not.toMatch(NOTE);
  record.arms[0]!.trials[0]!.busyClosed = 3;
  expect(runContent([upgradeRun(record)]).answer).toMatch(NOTE);
});
