/**
 * Every bench of a kernel at its smallest size: all variants run, results agree between WASM,
 * TypeScript, C (if a compiler is installed) and peers. No time is asserted.
 */
import { afterAll, describe, expect, it } from "vitest";
import { benchRowSchema } from "../../src/records/bench/record.js";
import { listTargets } from "../../src/cli/gate/targets.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { chosenIds } from "../../src/cli/bench/benches.js";
import { KERNELS } from "../../src/cli/list.js";
import { computeBench, results } from "../../bench/kernels/filter-batch.js";
import { packageOf, runOrMiss } from "../../bench/kernels/absent.js";
import { measure } from "../../bench/kernels/measure.js";
import { NativeVersions } from "../../bench/kernels/native.js";
import { rowOf } from "../../bench/kernels/row.js";
import { kernelBenches } from "../../bench/kernels/suite.js";
import { workspace } from "../../src/kernels/backend/workspace.js";
import { addGuards } from "../models/transcript.js";
import { sample } from "../sample.js";

/** The minimum number of distinct inputs in a call. An id, a key or a leaf has at most 16 bytes. */
const INPUTS_MIN = 64;
const BYTES_PER_INPUT = 16;
const ROUND_FAMILIES = /^(peers|bloom|merkle)\//;

const UNTIMED = { rounds: 0, blockMs: 1, seed: 1, natives: undefined };

const measureRow = async (...args: Parameters<typeof measure>) => rowOf([await measure(...args)]);

const natives = new NativeVersions();
afterAll(() => natives.dispose());

describe("benches of kernels", () => {
  it("have unique ids, and a headline among their sizes", () => {
    const ids = kernelBenches.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    for (const { sizes, headlineSize } of kernelBenches) expect(sizes).toContain(headlineSize);
  });

  it.each(kernelBenches.filter(({ id, scope }) => scope === "compute" && ROUND_FAMILIES.test(id)))(
    "$id writes only into the memory that it has allocated",
    async (bench) => {
      using guards = addGuards(workspace("wasm"));
      const { arms } = await bench.prepare(bench.headlineSize);
      arms.find(({ name }) => name === "wasm")!.run();
      for (const arm of arms) arm.dispose?.();
      expect(guards.check().sizes).not.toEqual([]);
    },
  );

  it("exist for every kernel that is listed", () => {
    const ids = kernelBenches.map(({ id }) => id);
    for (const { name } of KERNELS) expect(chosenIds(name, ids)).not.toEqual([]);
  });

  it.each([
    ["peer-sampling", "peers/hashed"],
    ["bloom-dedup", "bloom/hashed"],
    ["merkle-diff", "merkle/summed-diff"],
  ])("of %s include the round's %s, in bench and gate", async (only, id) => {
    const ids = chosenIds(
      only,
      kernelBenches.map((bench) => bench.id),
    );
    expect(ids).toEqual(expect.arrayContaining([id, `scopes/${only}/call`]));
    const side = { root: packageRoot, variant: null, commit: "" };
    const targets = await listTargets({ base: side, head: side }, { only: [only], floor: 2 }, null);
    expect([...new Set(targets.map(({ bench }) => bench))]).toEqual(ids);
  });

  it("reject a backend whose filter differs only after duplicate keys", async () => {
    const bench = computeBench("test", "", {
      id: "duplicates",
      title: "",
      operation: "key",
      run({ space, keysAt, size, filterAt }) {
        const distinct = new Set(space.u32.subarray(keysAt / 4, keysAt / 4 + size)).size;
        if (space.backend === "ts" && distinct < size) space.u8[filterAt] = 1;
      },
      result: results,
    });
    const { arms } = await measureRow(bench, 100, UNTIMED);
    expect(arms.map(({ status }) => status)).toEqual(["wrong", "wrong"]);
  });

  it.each([
    { digests: ["1", "1", "1"], wrong: [] },
    { digests: ["2", "1", "1"], wrong: ["wasm"] },
    { digests: ["1", "2", "1"], wrong: ["ts"] },
    { digests: ["1", "1", "2"], wrong: ["c"] },
    { digests: ["1", "2", "3"], wrong: ["wasm", "ts", "c"] },
  ])("reject $wrong if WASM, TypeScript and C give $digests", async ({ digests, wrong }) => {
    // The state is the same as the result. C has none, so a rejected backend must not drag down the other.
    const variants = ["wasm", "ts"].map((name, index) => {
      const digest = (): string => digests[index]!;
      return { name, run: () => undefined, digest, state: digest };
    });
    const bench = {
      ...kernelBenches.find(({ native }) => native !== undefined)!,
      prepare: () => Promise.resolve({ arms: variants, operations: 1, workingSetBytes: 1 }),
    };
    const fakeC = new NativeVersions(natives.folder);
    fakeC.time = () => ({ nsPerOperation: 1, digest: digests[2]! });
    const { arms } = await measureRow(bench, 1, { ...UNTIMED, natives: fakeC });
    expect(arms.filter(({ status }) => status === "wrong").map(({ name }) => name)).toEqual(wrong);
    expect(arms).toHaveLength(3);
  });

  it.each(
    sample(
      kernelBenches.map((bench) => [bench.id, bench] as const),
      30,
    ),
  )("%s", async (_, bench) => {
    const row = await measureRow(bench, bench.sizes[0]!, { ...UNTIMED, natives });
    expect(benchRowSchema.parse(row)).toEqual(row);
    // The branch predictor would learn a repeated input. A batch is one operation over many inputs.
    expect(Math.max(row.operations, row.workingSetBytes / BYTES_PER_INPUT)).toBeGreaterThanOrEqual(
      INPUTS_MIN,
    );
    expect(row.arms.slice(0, 2).map(({ name }) => name)).toEqual(["wasm", "ts"]);
    for (const { name, status, note } of row.arms) {
      if (status === "missing") console.log(`${bench.id}: ${name} left out: ${note}`);
      else expect([name, status, note]).toEqual([name, "timed", null]);
    }
  });
});

describe("a package that is not installed", () => {
  it("leaves its variant out, and not the others", async () => {
    const failure = Object.assign(new Error(), { code: "ERR_MODULE_NOT_FOUND" });
    const load = (): Promise<{ hash: (text: string) => number }> => Promise.reject(failure);
    const { hash } = await packageOf("fast-hash", load);
    expect(runOrMiss({ run: () => hash("a") })).toBe("fast-hash");
    expect(runOrMiss({ run: () => "a".length })).toBeUndefined();
  });
});
