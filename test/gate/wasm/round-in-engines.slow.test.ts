/** The whole round in real engines, at small sizes. No time is asserted. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { ROUND_FILES } from "../../../src/cli/wasm/round/job.js";
import {
  jobOf,
  measureRoundInEngines,
  roundFiles,
  scenarioWith,
} from "../../../src/cli/wasm/round/measure.js";
import type { Engine } from "../../../src/harness/wasm/engines/find.js";
import { runInEngine } from "../../../src/harness/wasm/engines/process.js";
import type { RunRecord } from "../../../src/records/run/record.js";
import { wasmRecordSchema } from "../../../src/records/wasm/record.js";
import { emptyFolder, hearsay } from "../../cli/hearsay.js";
import { ENGINES } from "../engines.js";
import { onlyInFull } from "../../sample.js";

const NODE = ENGINES[0]!;
const NODES = 5000;

function planFor(engines: readonly Engine[], signal: AbortSignal) {
  return { engines, rounds: 1, seed: 1, signal, onStep: () => undefined };
}

it("gives the digest of hearsay run in every engine", async ({ signal }) => {
  const { rows } = await measureRoundInEngines(NODES, planFor(ENGINES, signal));
  const flags = `--nodes ${NODES} --set updates=32 --max-rounds 32 --loss 0.1 --trials 1 --no-observe --no-report --json`;
  const { stdout } = hearsay(["run", "replica-sync", ...flags.split(" ")], { cwd: emptyFolder() });
  const { digest } = (JSON.parse(stdout) as RunRecord).arms[0]!.trials[0]!;
  const timed = { status: "timed", digest, points: [{ size: NODES }] };
  expect(rows).toMatchObject(ENGINES.map(({ engine }) => ({ engine, ...timed })));
});

it("--run times that load, with its graph and its faults", (context) => {
  onlyInFull(context);
  const load =
    "replica-sync --nodes 300 --set updates=30 --network k-out --degree 8 --crash 10%@3..6 --seed 5 --backend ts";
  const printed = (...args: string[]): unknown =>
    JSON.parse(hearsay([...args, "--no-report", "--json"], { cwd: emptyFolder() }).stdout);
  const { arms } = printed("run", ...load.split(" "), "--trials", "1") as RunRecord;
  expect(printed("wasm", "--engine", "node", "--rounds", "1", "--run", load)).toMatchObject({
    wholeRound: { run: load, rows: [{ workers: 1, digest: arms[0]!.trials[0]!.digest }] },
    engines: [],
  });
});

it.each<[RegExp, ...string[]]>([
  [/needs --engine/, "--run", "push"],
  [/in --run.*several values/, "--engine", "node", "--run", "push --nodes 10,20"],
  [/your own code/, "--engine", "node", "--run", "replica-sync --set filter=./a.js"],
])("refuses with %s", (message, ...args) => {
  const { code, stderr } = hearsay(["wasm", ...args], { cwd: emptyFolder() });
  expect([code, stderr]).toEqual([2, expect.stringMatching(message)]);
});

it("starts a process for each round", async (context) => {
  onlyInFull(context);
  const { signal } = context;
  const program = join(emptyFolder(), "counted-node");
  writeFileSync(program, `#!/bin/sh\necho >> "$0.starts"\nexec "${NODE.program}" "$@"`, {
    mode: 0o755,
  });
  const plan = { ...planFor([{ ...NODE, program }], signal), rounds: 2 };
  const [row] = (await measureRoundInEngines(1000, plan)).rows;
  expect([row!.processes, row!.points[0]!.ts.ns.length]).toEqual([2, 2]);
  expect(readFileSync(`${program}.starts`, "utf8")).toBe("\n\n");
});

it("keeps the processes that had finished before an interrupt", async (context) => {
  onlyInFull(context);
  const program = join(emptyFolder(), "third-hangs");
  const script = `#!/bin/sh
    echo >> "$0.starts"
    [ "$(wc -l < "$0.starts")" -eq 3 ] && touch "$0.hangs" && sleep 600
    exec "${NODE.program}" "$@"`;
  writeFileSync(program, script, { mode: 0o755 });
  const stop = new AbortController();
  const plan = { ...planFor([{ ...NODE, program }, NODE], stop.signal), rounds: 6 };
  const measured = measureRoundInEngines(1000, plan);
  await vi.waitUntil(() => existsSync(`${program}.hangs`), { timeout: 120_000 });
  stop.abort();
  expect((await measured).rows).toMatchObject([{ status: "timed", processes: 2 }]);
});

it("finds a backend whose digest differs", async ({ signal }) => {
  const scenario = await scenarioWith(1000);
  const job = await jobOf(scenario, { signal });
  const files = roundFiles(scenario);
  // Another key gives other hashes in the trees.
  const ts = files[ROUND_FILES.ts]!.replaceAll(String(0x27d4eb2f), "3");
  const work = { bundles: [ROUND_FILES.script], job };
  const options = { cwd: ".", signal };
  expect(await runInEngine(NODE, { ...files, [ROUND_FILES.ts]: ts }, work, options)).toEqual([
    { status: "differs", reason: expect.stringContaining("ts gives the digest") as string },
  ]);
});

it("takes fewer nodes in an engine that cannot allocate the memory", async (context) => {
  onlyInFull(context);
  const { signal } = context;
  // The memory of a trial depends on the cores, so only the first start gets a limit, of 100 pages.
  const program = join(emptyFolder(), "small-node");
  const script = `#!/bin/sh
    mkdir "$0.started" && limit=--wasm-max-mem-pages=100
    exec "${NODE.program}" $limit "$@"`;
  writeFileSync(program, script, { mode: 0o755 });
  const { rows } = await measureRoundInEngines(40_000, planFor([{ ...NODE, program }], signal));
  expect(rows).toMatchObject([{ status: "timed", points: [{ size: 30_000 }] }]);
  expect(rows[0]!.shrunkBecause).toMatch(/memory/i);
});

it("starts no engine when too little memory is free", async ({ signal }) => {
  const { rows } = await measureRoundInEngines(
    1e6,
    planFor([{ ...NODE, program: "none" }], signal),
    1e8,
  );
  expect(rows).toMatchObject([
    { status: "failed", reason: expect.stringContaining("is free") as string },
  ]);
});

it("--quick has the round with 100,000 nodes, and the three kernels", (context) => {
  onlyInFull(context);
  const args = "wasm --engine node --quick --rounds 1 --no-report --json".split(" ");
  const { code, stdout } = hearsay(args, { cwd: emptyFolder() });
  const { wholeRound, engines } = wasmRecordSchema.parse(JSON.parse(stdout));
  expect(wholeRound).toMatchObject({ sizes: [1e5], rows: [{ status: "timed" }] });
  expect(engines!.map(({ rows }) => rows[0]!.status)).toEqual(["timed", "timed", "timed"]);
  expect(code).toBe(0);
});
