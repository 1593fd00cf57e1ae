/**
 * Tests sizes of built files: which files count together, the verdict of a change, and that a merge
 * keeps them.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { endingOf } from "../../../records/timing/ending.js";
import {
  timingRowSchema,
  type TimingRecord,
  type TimingRow,
} from "../../../records/timing/record.js";
import { sizeRows } from "./sizes.js";
import { withVerdicts } from "../../verdicts/verdicts.js";
import { skipOnWindows } from "../../../../test/windows.js";

function built(files: Readonly<Record<string, string | Uint8Array>>): string {
  const root = mkdtempSync(join(tmpdir(), "hearsay-sizes-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

/** A module that is nothing but a custom section "x" with this many bytes. */
function module(bytes: number): Uint8Array {
  const preamble = [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00];
  return Uint8Array.of(...preamble, 0, bytes + 2, 1, 0x78, ...new Uint8Array(bytes));
}

const plan = { limit: null };
const linesOf = (rows: readonly TimingRow[]): unknown[][] =>
  rows.map(({ metric, exact, verdict }) => [metric, exact?.base, exact?.head, verdict.state]);

it("counts a bundle with the chunks that it imports, whatever they are called", async () => {
  const base = built({
    "dist/index.js": 'import { a } from "./chunks/a-1.js";\nexport { a };\n',
    "dist/chunks/a-1.js": `import "../b-1.js"; export const a = "${"x".repeat(100)}";`,
    "dist/b-1.js": "0;",
    "dist/other.js": "not loaded",
  });
  const head = built({
    "dist/index.js": 'import { a } from "./chunks/a-2.js";\nexport { a };\n',
    "dist/chunks/a-2.js": `import "../b-2.js"; export const a = "${"x".repeat(100)}";`,
    "dist/b-2.js": "0;",
  });
  const rows = await sizeRows(base, head, { ...plan, files: ["dist/index.js"] });
  expect(rows.map(({ metric }) => metric)).toEqual(["raw", "gzip", "brotli"]);
  // No time was measured, and no block of calls.
  expect(rows[0]).toMatchObject({
    id: "size/dist/index.js",
    blockCalls: 0,
    rounds: [],
    verdict: { state: "same", delta: 0 },
  });
  expect(rows[0]!.exact!.base).toBeGreaterThan(100);
  for (const row of rows) expect(timingRowSchema.parse(row)).toEqual(row);
});

it("reports growth and its sections, and fails only beyond a limit", async () => {
  const base = built({ "a.wasm": module(90) });
  const head = built({ "a.wasm": module(110) });
  const rows = await sizeRows(base, head, { ...plan, files: ["*.wasm"] });
  expect(linesOf(rows).filter(([metric]) => metric !== "gzip" && metric !== "brotli")).toEqual([
    ["raw", 102, 122, "advisory"],
    ['section custom "x"', 94, 114, "advisory"],
  ]);
  const raw = async (limit: number): Promise<TimingRow> =>
    (await sizeRows(base, head, { ...plan, limit, files: ["*.wasm"] }))[0]!;
  expect((await raw(0.2)).verdict).toMatchObject({
    state: "advisory",
    note: "within the limit of 20 %",
  });
  const over = await raw(0.19);
  expect(over.verdict).toMatchObject({ state: "regressed", note: "over the limit of 19 %" });
  const large = built({ "a.js": "x".repeat(999) });
  const larger = built({ "a.js": "x".repeat(1000) });
  const states = [null, 0].map(async (limit) => {
    const [row] = await sizeRows(large, larger, { ...plan, limit, files: ["a.js"] });
    return row!.verdict.state;
  });
  expect(await Promise.all(states)).toEqual(["equivalent", "regressed"]);
  // Judging again, as merge and explain do, keeps the verdict. It decides the exit code.
  expect(withVerdicts([over], { looks: [8], seed: 1 })).toEqual([over]);
  const record = { header: { status: "complete", rows: 1, canaries: [] }, rows: [over] };
  expect(endingOf(record as unknown as TimingRecord)).toBe("regressed");
  expect(linesOf(await sizeRows(head, base, { ...plan, files: ["*.wasm"] }))[0]).toEqual([
    "raw",
    122,
    102,
    "improved",
  ]);
});

it("counts a component as plain bytes, and ignores broken links", async (context) => {
  skipOnWindows(context, "links");
  const root = built({ "a.wasm": Uint8Array.of(0x00, 0x61, 0x73, 0x6d, 0x0d, 0x00, 0x01, 0x00) });
  symlinkSync(join(root, "gone"), join(root, "b.wasm"));
  // A record with a row twice could not be read again.
  const rows = await sizeRows(root, root, { ...plan, files: ["*.wasm", "*.wasm"] });
  expect(rows).toHaveLength(3);
  expect(linesOf(rows)[0]).toEqual(["raw", 8, 8, "same"]);
  const whole = sizeRows(root, root, { ...plan, files: [join(root, "a.wasm")] });
  await expect(whole).rejects.toThrow("--size must be a relative path");
});

it("reports a file that only one side has, and refuses a name that neither has", async () => {
  const base = built({ "a.js": "1" });
  const head = built({ "b.js": "1" });
  const rows = await sizeRows(base, head, { ...plan, files: ["a.js", "b.js"], only: ["b.js"] });
  expect(rows.map(({ id, status }) => `${id} ${status}`)).toEqual([
    "size/b.js missing-base",
    "size/b.js missing-base",
    "size/b.js missing-base",
  ]);
  await expect(sizeRows(base, head, { ...plan, files: ["c.js"] })).rejects.toThrow(
    '--size "c.js" matches no built file',
  );
});
