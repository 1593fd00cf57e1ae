/** `hearsay bench` with simulated kernels: the plan that each flag gives, and how the command ends. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { Host } from "../../src/cli/frame/host.js";
import type { KernelSuite } from "../../src/cli/frame/kernel-suite.js";
import type { BenchRecord, BenchRow, ReconcileRow } from "../../src/records/bench/record.js";
import { moduleHash } from "../../src/records/environment.js";
import { hearsayHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-plans-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Each row has the plan as its title. Seed 7 gives a wrong result, and seed 8 an interrupt. */
const suite: KernelSuite = {
  kernelBenches: ["bloom/add", "bloom/has", "reconcile/tree"].map((id) => ({ id, sizes: [1] })),
  reconciliation: (seed) => [seed as unknown as ReconcileRow],
  runBenches({ ids, sizes, rounds, blockMs, seed, signal }) {
    const variants = [
      {
        name: "ts",
        status: seed === 7 ? "wrong" : "timed",
        note: "another sum",
        nsPerOperation: [] as number[],
        overWasm: null,
        summary: null,
      },
    ];
    const title = [sizes, rounds, blockMs, seed].join(" ");
    const row = { id: ids.join(), size: 1, operation: "key", title, arms: variants } as BenchRow;
    Object.assign(signal, { aborted: seed === 8 });
    return Promise.resolve([row]);
  },
};
const host: Partial<Host> = {
  catchInterrupt: () => ({ signal: {} as AbortSignal, release: () => undefined }),
  kernelSuite: () => Promise.resolve(suite),
};

it.each([
  ["kernels", 0, "bloom/add,bloom/has,reconcile/tree: headline 6 40 1; curve 1"],
  ["kernels/bloom --quick --seed 0", 0, "bloom/add,bloom/has: smallest 1 12 0; curve "],
  ["has --full", 0, "bloom/has: all 6 120 1; curve "],
  ["tree --rounds 1000 --seed 8", 130, "reconcile/tree: headline 1000 40 8; curve "],
  ["add --seed 7", 4, "wrong results: bloom/add at 1: ts: another sum"],
  ["add --rounds 0", 2, '--rounds must be a whole number from 1 to 1000, got "0"'],
  ["add --seed -1", 2, '--seed must be a whole number from 0 to 4294967295, got "-1"'],
  [
    "blom",
    2,
    `FILTER must be kernels, one of bloom, reconcile, or part of a benchmark name, got "blom"; did you mean bloom?`,
  ],
])("bench %s exits with %i", async (line, code, text) => {
  const outcome = await hearsayHere(
    ["bench", ...line.split(" "), "--json", "--quiet", "--no-report"],
    folder,
    {},
    undefined,
    host,
  );
  const planOf = ({ rows: [row], reconciliation }: BenchRecord): string =>
    `${row!.id}: ${row!.title}; curve ${JSON.stringify(reconciliation).slice(1, -1)}`;
  const output =
    outcome.stderr.replace("hearsay: ", "").trimEnd() ||
    planOf(JSON.parse(outcome.stdout) as BenchRecord);
  expect([outcome.code, output]).toEqual([code, text]);
});

it.each([
  ["bloom", 0],
  ["rounds", 2],
  ["batch", 2],
  ["kernels", 2],
  ["overview", 2],
  ["parse.bench.js", 2],
])("bench %s exits with %i when only the library's module is current", async (filter, code) => {
  const rounds = { id: "rounds/replica-sync", sizes: [1], usesSimulator: true } as const;
  const kernelBenches = [...suite.kernelBenches, rounds];
  const outcome = await hearsayHere(
    ["bench", filter, "--json", "--quiet", "--no-report"],
    folder,
    {},
    undefined,
    {
      ...host,
      kernelSuite: () => Promise.resolve({ ...suite, kernelBenches }),
      staleBuildReason: (_, module) => (module === "library" ? undefined : "stale"),
    },
  );
  expect([outcome.code, outcome.stderr]).toEqual([code, code === 0 ? "" : "hearsay: stale\n"]);
  if (code !== 0) return;
  const { environment } = JSON.parse(outcome.stdout) as BenchRecord;
  expect(environment.wasmHash).toBe(moduleHash("library-wasm.js"));
});
