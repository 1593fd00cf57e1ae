/** Sweeps over backends and workers, which keep time, speed-up and memory. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { summarize } from "../../src/simulator/metrics/summary.js";
import { PairedTrials } from "../../src/runs/paired-trials.js";
import { terminalText } from "../terminal.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { onlyInFull } from "../sample.js";

const hearsay = (line: string) => hearsayHere(line.split(" "), emptyFolder());

it("times each number of workers on both backends, and reports what it measured", async () => {
  const { code, stdout, stderr } = await hearsay(
    "run push --nodes 5000 --workers 1,2 --backend wasm,ts --trials 3 --json --no-report",
  );
  expect(code, stderr).toBe(0);
  const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  const { digest } = record.runs[0]!;
  const timing = { elapsedMs: { wasm: { count: 3 }, ts: { count: 3 } }, speedup: { rounds: 3 } };
  expect(record.runs).toMatchObject(
    [1, 2].map((workers) => ({ digest, timing: { ...timing, workers } })),
  );

  const contentWith = (...wasmMs: number[][]) => {
    for (const [at, run] of record.runs.entries()) {
      const elapsedMs = { wasm: summarize(wasmMs[at]!), ts: summarize([300, 300]) };
      const speedup = { ratio: 3 + at, ci95: [2, 5] as [number, number], rounds: 3 };
      run.timing = { workers: at + 1, memoryBytes: 2 ** 20, elapsedMs, speedup };
      run.trialValues!["elapsedMs"] = wasmMs[at]!;
    }
    return sweepContent([record]);
  };
  const text = terminalText(contentWith([100, 100], [75, 75]));
  expect(text).toMatch(/2 +75 ms +300 ms +4\.0× \(2\.0 to 5\.0\) +1 MiB/);
  expect(text).toContain("More workers are faster");
  expect(text).toContain("WASM is 2.0× to 5.0× as fast as TypeScript.");
  expect(contentWith([75, 75], [100, 100]).answer).toContain("More workers are slower");
  expect(contentWith([80, 120], [75, 75]).answer).toContain("cannot tell");

  contentWith([75, 75], [100, 100]);
  record.runs[1]!.timing!.waitedShare = 0.4;
  const busy = terminalText(sweepContent([record]));
  expect(busy).toMatch(/cannot tell.*The machine was busy.* 40\s%/s);
});

it("resumes within a pass, and ends with the results of an uninterrupted sweep", async () => {
  const line = "run replica-sync --nodes 100 --set fanout=2,3 --trials 3 --json --no-report -o o";
  const cwd = emptyFolder();
  const journals = () =>
    readdirSync(cwd, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".part.jsonl"))
      .map((name) => join(cwd, name));
  const journalText = () =>
    journals()
      .map((file) => readFileSync(file, "utf8"))
      .join("");
  const run = async (stopAfterTurns = Infinity) => {
    const controller = new AbortController();
    const { signal } = controller;
    // Each turn begins with this call.
    signal.throwIfAborted = () => {
      if (journalText().split("\n").length > stopAfterTurns) controller.abort();
      AbortSignal.prototype.throwIfAborted.call(signal);
    };
    const catchInterrupt = () => ({ signal, release: () => undefined });
    const ran = await hearsayHere(line.split(" "), cwd, {}, undefined, { catchInterrupt });
    const { runs, status } = upgradeSweep(sweepRecordSchema.parse(JSON.parse(ran.stdout)));
    const times = runs.map(({ trialValues }) => trialValues!["elapsedMs"]!);
    return { code: ran.code, status, times, digests: runs.map(({ digest }) => digest) };
  };

  const stopped = await run(3);
  expect(stopped).toMatchObject({ code: 130, status: "partial" });
  expect(stopped.times.map(({ length }) => length)).toEqual([1, 2]);
  const [journal] = journals();
  const turns = journalText();
  // Every turn twice, and a line that was cut off.
  writeFileSync(journal!, `${turns}${turns}{"key":"ab`);
  const resumed = await run();
  expect([resumed.code, resumed.status, journals()]).toEqual([0, "complete", []]);
  expect([resumed.times[0]!.slice(0, 1), resumed.times[1]!.slice(0, 2)]).toEqual(stopped.times);

  writeFileSync(journal!, turns.replaceAll('"machineClass":"', "$&other"));
  const fresh = await run();
  expect(fresh.times[0]![0]).not.toBe(stopped.times[0]![0]);
  expect(resumed.digests).toEqual(fresh.digests);
});

it.each([
  [
    "tune push --nodes 100 --workers 1,2 --least rounds --goal rounds<9",
    "tune takes a single --workers value",
  ],
  [
    "run push --nodes 100 --workers 1,2 --queue postgres://127.0.0.1:1/none",
    "cannot be used with --queue",
  ],
  ["run push --nodes 100 --backend wasm,c", "--backend"],
])("refuses %s", async (line, message) => {
  const { code, stderr } = await hearsay(line);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

it("runs a suite's different sweeps, each with the time of its kernel beside the outcome", async (context) => {
  onlyInFull(context);
  const { code, stdout, stderr } = await hearsay(
    "run kernel-designs --nodes 200 --trials 3 --json --no-report",
  );
  expect(code, stderr).toBe(0);
  const records = (JSON.parse(stdout) as unknown[]).map((each) =>
    upgradeSweep(sweepRecordSchema.parse(each)),
  );
  expect(records.map(({ tradeOff }) => [tradeOff!.times, tradeOff!.outcomes[0]])).toEqual([
    [["kernelMsDedup"], "falsePositiveRate"],
    [["kernelMsMerkleDiff", "kernelMsMerkleUpdate"], "bytesPerNode"],
    [["kernelMsSampling"], "timeToEqual"],
  ]);
  for (const record of records) {
    const { times, outcomes } = record.tradeOff!;
    const { facts = [], chart, csv } = sweepContent([record]);
    expect(facts.slice(0, 2).map(({ measure }) => measure)).toEqual([outcomes[0], times[0]]);
    expect(chart!.model).toMatchObject({ kind: "scatter", id: "answer" });
    expect(csv().columns).toEqual(expect.arrayContaining(["elapsedMs", ...times]));
    for (const { trialValues } of record.runs) {
      expect(Math.min(...(trialValues![times[0]!] as number[]))).toBeGreaterThan(0);
    }
  }

  const filters = records[0]!;
  const verdictWith = (exactMs: number[], otherMs: number[]) => {
    for (const { values, trialValues, summary } of filters.runs) {
      trialValues!["kernelMsDedup"] = values[0] === "exact" ? exactMs : otherMs;
      summary["kernelMsDedup"] = summarize(trialValues!["kernelMsDedup"]);
    }
    return sweepContent([filters]).facts![1]!.verdict;
  };
  // The machine slows down from pass to pass, so only pairs show a difference.
  // The exact set is faster, but not "better", because it takes more memory.
  expect(verdictWith([5, 10.1, 20], [10, 20, 40])).toBe("changed");
  expect(verdictWith([10.1, 19, 40], [10, 20, 40])).toBe("undecided");
});

it("judges goals on kernel times, and tunes by them", async () => {
  const goal = await hearsay(
    "run replica-sync --nodes 100 --trials 3 --backend wasm --no-report --goal kernelMsDedup>10s",
  );
  expect(goal.code, goal.stderr).toBe(1);
  const { code, stdout, stderr } = await hearsay(
    "tune replica-sync --nodes 500 --set compareEvery=0,1 --least kernelMsMerkleDiff --trials 5 --json --no-report",
  );
  expect(code, stderr).toBe(0);
  const { tune, runs } = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  expect([tune!.choice, tune!.undecided]).toEqual([runs[0]!.key, []]);
});

it.each([0.05, 0.4])("tune reports a busy machine above a tenth of waiting: %d", async (share) => {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its `this` below
  const { run } = PairedTrials.prototype;
  const spy = vi.spyOn(PairedTrials.prototype, "run").mockImplementation(function (
    this: PairedTrials,
    trial,
    onResult,
  ) {
    return run.call(this, trial, (backend, result, executor) => {
      // Running time is what the wait leaves of the whole.
      const waitedMs = (result.elapsedMs * share) / (1 - share);
      onResult(backend, { ...result, waitedMs, clock: "running" }, executor);
    });
  });
  onTestFinished(() => spy.mockRestore());
  const { stdout } = await hearsay(
    "tune push --nodes 100 --set fanout=1,8 --least elapsedMs --trials 5 --json --no-report",
  );
  const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  expect(record.tune!.waitedShare).toEqual(share > 0.1 ? expect.closeTo(share) : undefined);
  expect(/was busy.* 40\s%/s.test(terminalText(sweepContent([record])))).toBe(share > 0.1);
});
