/**
 * Tests `hearsay wasm FOLDER` in real processes: the template, plain modules, glue, and each kind
 * of failure. No time is asserted.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listedBenches } from "../../src/gate/tasks/suites/list.js";
import { wasmRecordSchema } from "../../src/records/wasm/record.js";
import { wasmContent } from "../../src/report/documents/wasm/document.js";
import { hearsay } from "../cli/hearsay.js";
import { sample } from "../sample.js";
import { terminalText } from "../terminal.js";
import { projectWith } from "./project.js";
import { FORMS, functionProject, MODULE } from "./wasm-forms.js";

const ONCE = "--quick --rounds 1 --samples 1 --no-report --quiet --json".split(" ");

it("the folder of `new wasm` runs as it is, and is a suite for the gate", async () => {
  const cwd = projectWith([], { "package.json": '{"type":"commonjs"}' });
  const env = { XDG_CACHE_HOME: join(cwd, "cache") };
  expect(hearsay(["new", "wasm", "bits"], { cwd }).stdout).toContain("hearsay wasm ./bits");
  const inputs = join(cwd, "bits", "wasm-inputs.ts");
  writeFileSync(inputs, readFileSync(inputs, "utf8").replace("64, 1024, 16_384", "64"));
  const run = hearsay(["wasm", "./bits", ...ONCE], { cwd, env });
  expect(run.code, run.stderr).toBe(0);
  const record = wasmRecordSchema.parse(JSON.parse(run.stdout));
  expect(record.boundary[0]!.points.map(({ bytes }) => bytes)).toEqual([4, 64]);
  const { sizes, starts, memory, kind } = record.function!;
  expect([kind, starts.length, memory!.startBytes]).toEqual(["AssemblyScript", 2, 2 ** 16]);
  expect(sizes.map(({ inputs: count, shares }) => [count, shares === null])).toEqual([
    [64, false],
    [64, false],
  ]);
  expect(record.size!.module.functions.map(({ name }) => name)).toContain("countBits");
  expect([memory!.growthBytes, record.function!.plain?.ratio]).toEqual([0, expect.any(Number)]);
  const benches = await listedBenches(cwd, ["bits"]);
  expect(benches.map(({ id, batches }) => `${id} ${batches.join()}`)).toEqual([
    "bits/4 ts,wasm",
    "bits/64 ts,wasm",
  ]);
});

function compared(...given: Parameters<typeof functionProject>) {
  const cwd = functionProject(...given);
  return hearsay(["wasm", "f", "--only", "size", ...ONCE], { cwd });
}

it.each(sample(FORMS, 1))("takes %s", (_, wasm, files) => {
  const { code, stdout, stderr } = compared(wasm, { files });
  expect(code, stderr).toBe(0);
  expect(wasmRecordSchema.parse(JSON.parse(stdout)).size!.module.rawBytes).toBe(MODULE.length);
});

const FAILURES: [string, Parameters<typeof compared>, number, RegExp][] = [
  [
    "a missing export",
    ["./a.js", { files: { "f/a.js": "export const other = () => 1;" } }],
    2,
    /\.\/a\.js has no function first; it exports other/,
  ],
  [
    "a trap",
    ["./first.wasm", { ts: "if (!bytes[1]) return 0", second: "seed % 5" }],
    4,
    /wasm traps in first\(\[0, 0, .*\]\) from input\(8, \d+\): divide by zero/,
  ],
  [
    "another result",
    ["./first.wasm", { ts: "if (bytes[1] === 3) return 9" }],
    4,
    /differ for \d+ of 64 inputs, first in first\(\[0, 3, .* at result\.returned: ts gives 9, wasm gives 2/,
  ],
  [
    "another output",
    ["./first.wasm", { ts: "bytes[5] = 0" }],
    4,
    /changedArguments\[0\]\[5\]: ts gives 0, wasm gives \d/,
  ],
];

it.each(sample(FAILURES, 2))("%s gives an error of one line", (_, args, exit, message) => {
  const { code, stderr } = compared(...args);
  expect(stderr).toMatch(/^hearsay: [^\n]+\n$/);
  expect([code, stderr]).toEqual([exit, expect.stringMatching(message)]);
});

it("compares a stateful function from the same state, and times the first call at the largest size", () => {
  const cwd = projectWith([], {
    "f/wasm-inputs.ts": `export const name = "next", sizes = [1, 2];
      const counter = (firstMs, calls = 0) => (size) => {
        if (size === 2 && calls === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, firstMs);
        return calls++;
      };
      export const ts = counter(150), wasm = counter(0), input = (size) => [size];`,
  });
  const { code, stdout, stderr } = hearsay(["wasm", "f", "--only", "phases", ...ONCE], { cwd });
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    function: { firstCallSize: 2, sizes: [{ inputs: 64 }, { inputs: 64 }] },
  });
  // No size was timed, so there is no table of sizes.
  const text = terminalText(wasmContent([wasmRecordSchema.parse(JSON.parse(stdout))]));
  expect(text).toContain("first call");
  expect(text).not.toMatch(/^size$/m);
});
