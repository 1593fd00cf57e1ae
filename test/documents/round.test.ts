/** The answers and figures of `hearsay bench --run`, for times that are easy to check by hand. */
import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { RECORD_SCHEMA } from "../../src/records/head.js";
import type { RoundRecord } from "../../src/records/round/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { roundText } from "../../src/report/documents/round/bench/document.js";
import { withMeasures } from "../report/fixture.js";
import { timedRecord, variants } from "../report/kernel-fixture.js";

/**
 * The fixture's round takes 1, 2, 4, 3 and 10 ms by part on WASM, and 50 ms on TypeScript.
 * @param factor multiplies all times
 * @param dedup multiplies that of dedup once more
 */
function runOf({ nodes = 1e5, workers = 1, factor = 1, dedup = 1 }): RunRecord {
  const arms = variants.map((arm) => ({
    ...arm,
    workers,
    trials: arm.trials.map((trial) => {
      const parts = trial.kernelMs!;
      const kernelMs = {
        sampling: factor * parts.sampling,
        dedup: factor * dedup * parts.dedup,
        merkleDiff: factor * parts.merkleDiff,
        merkleUpdate: factor * parts.merkleUpdate,
      };
      const elapsedMs = factor * (trial.elapsedMs + (dedup - 1) * parts.dedup);
      return { ...trial, kernelMs, elapsedMs };
    }),
  }));
  const run = timedRecord("sync", arms);
  return { ...run, scenario: { ...run.scenario, nodes } };
}

function recordOf(field: string, runs: readonly [string | number, RunRecord][]): RoundRecord {
  const { environment, createdAt } = runs[0]![1];
  const isSwept = runs.length > 1;
  const values = runs.map(([value]) => value);
  return {
    schema: RECORD_SCHEMA,
    kind: "round",
    id: "1",
    createdAt,
    status: "complete",
    command: "hearsay bench --run sync",
    environment,
    title: "Sync",
    load: "sync",
    loadKey: "key",
    settings: isSwept ? [{ field, name: field.replace(/.*\./, ""), unit: "", values }] : [],
    combinations: runs.map(([value, run]) => ({
      key: String(value),
      values: isSwept ? [value] : [],
      text: `sync --${field} ${value}`,
      run,
    })),
  };
}

const textOf = (record: RoundRecord): string =>
  roundText(record, new PassThrough()).replaceAll(/\s+/g, " ");

const withBaseline = (now: RoundRecord, before: RoundRecord): RoundRecord => ({
  ...now,
  baseline: { ...before, name: "monday", environment: { ...before.environment, commit: "abc" } },
});

it("opens a record from before 4.0 with the round's time and the speed-up", () => {
  expect(textOf(recordOf("nodes", [[1e5, runOf({ dedup: 11 })]]))).toMatch(
    /^Simulating a round takes 40 ms on WASM, 3.2× as fast as TypeScript. .*Time of a round .* Peer sampling 1 ms.* Bloom dedup 22 ms 55 %/,
  );
});

it("gives the time per node of each size, and the part that grows most", () => {
  const text = textOf(
    recordOf("nodes", [
      [1e6, runOf({ nodes: 1e6, factor: 10, dedup: 3 })],
      [1e5, runOf({})],
    ]),
  );
  expect(text).toMatch(
    /^10 times the nodes cost 12 times as much per round. Bloom dedup grows most/,
  );
  expect(text).toContain("1,000,000 10.0 60.0 40.0 30.0 100.0 240.0");
  expect(text).toContain("100,000 10.0 20.0 40.0 30.0 100.0 200.0");
  expect(text).toMatch(/growth (1.00?× )3.0× (1.00?× ){3}1.20×/);
});

it("gives the speed-up and efficiency of the workers that ran, unless the machine was busy", () => {
  const textWith = (run: RunRecord): string =>
    textOf(
      recordOf("workers", [
        [1, runOf({})],
        [8, run],
      ]),
    );
  const faster = runOf({ workers: 4, factor: 1 / 3 });
  expect(textWith(faster)).toMatch(
    /^4 workers run a round 3.0× as fast as 1, an efficiency of 75 %/,
  );
  expect(textWith(runOf({}))).toMatch(/^These trials can use only 1 worker/);
  const comparison = { ...faster.comparison, waitedShare: 0.5 };
  expect(textWith({ ...faster, comparison })).toMatch(/^On this busy machine, the trials cannot/);
});

it("names the fastest design and the part that differs, but only if the difference is clear", () => {
  const textWith = (dedup: number): string =>
    textOf(
      recordOf("parameters.filter", [
        ["exact", runOf({ dedup })],
        ["rotating", runOf({})],
      ]),
    );
  expect(textWith(6)).toMatch(
    /^A round is fastest with filter rotating: 20 ms on WASM. With filter exact, it takes 30 ms. They differ most in Bloom dedup: 2 ms against 12 ms/,
  );
  expect(textWith(6)).toContain("rotating 20 ms −33 %");
  expect(textWith(1)).toMatch(/^No setting is clearly fastest/);
});

it("gives the change since a baseline, and the gate's command for the size that changed", () => {
  const one = (dedup: number) => recordOf("nodes", [[1e5, runOf({ dedup })]]);
  const text = textOf(withBaseline(one(3), one(1)));
  expect(text).toContain(
    "Since baseline monday, the time on WASM has changed by +20 % (+17 to +23)",
  );
  expect(text).toMatch(/Peer sampling 1 ms 0 % \(.*Bloom dedup 2 ms \+200 % \(/);
  expect(textOf(withBaseline(one(1), one(1)))).toContain("has not clearly changed");

  const sizes = (factor: number) =>
    recordOf("nodes", [
      [1e3, runOf({ nodes: 1e3, factor })],
      [1e5, runOf({})],
    ]);
  expect(textOf(withBaseline(sizes(0.5), sizes(1))).replaceAll('"', "'")).toMatch(
    /with 1,000 nodes has changed by −50 %.*hearsay gate --base abc --run 'sync --nodes 1000'/,
  );
});

it("prints no command if no flag can select a combination", () => {
  const record = recordOf("nodes", [[1e5, runOf({})]]);
  const combinations = record.combinations.map((each) => ({ ...each, text: null }));
  const text = textOf(withBaseline({ ...record, combinations }, record));
  expect(text).toContain("give each setting of the file one value");
  expect(text).not.toContain("--base");
});

it("names what the fastest design loses", () => {
  const missing = (run: RunRecord, residue: number): RunRecord =>
    withMeasures(run, { residue }, { answer: ["residue"] });
  const record = recordOf("parameters.filterBits", [
    [512, missing(runOf({}), 0.69)],
    [8192, missing(runOf({ factor: 2 }), 0.01)],
  ]);
  expect(textOf(record)).toMatch(/^A round is fastest with filterBits 512: [^.]*, but [^.]*69 %/);
});
