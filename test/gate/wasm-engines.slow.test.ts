/** `hearsay wasm --engine` in real engines. No time is asserted. */
import { once } from "node:events";
import { globSync, readdirSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { bundleFunction } from "../../src/gate/wasm/engines/bundle.js";
import { isBrowser } from "../../src/gate/wasm/engines/find.js";
import { runInEngine } from "../../src/gate/wasm/engines/process.js";
import { wasmRecordSchema } from "../../src/records/wasm/record.js";
import { emptyFolder, hearsay, leftProcesses, pressCtrlC, startHearsay } from "../cli/hearsay.js";
import { sample } from "../sample.js";
import { ENGINES } from "./engines.js";
import { projectWith } from "./project.js";
import { FORMS, functionProject } from "./wasm-forms.js";

const ONCE = "--quick --rounds 1 --no-report --quiet --json".split(" ");
const BROWSERS = ENGINES.filter(({ engine }) => isBrowser(engine));
const JOB = { seed: 1, comparesAll: true };

function measured(cwd: string, engines = ENGINES, folder = "f") {
  const list = engines.map(({ program }) => program).join();
  const { code, stdout, stderr } = hearsay(["wasm", folder, "--engine", list, ...ONCE], { cwd });
  expect(stdout, stderr).not.toBe("");
  const { rows } = wasmRecordSchema.parse(JSON.parse(stdout)).engines![0]!;
  expect(rows.map(({ version }) => version)).toEqual(engines.map(({ version }) => version));
  return { code, rows };
}

it.each(sample(["bloom-dedup", "merkle-diff"], 1))(
  "times %s, and marks the ratios that measure BigInts",
  (kernel) => {
    const { code, rows } = measured(emptyFolder(), ENGINES, kernel);
    for (const row of rows) {
      expect(row, row.reason).toMatchObject({ status: "timed", inputs: 64 });
      expect("caveat" in row).toBe(["bun", "firefox"].includes(row.engine));
    }
    expect(code).toBe(0);
  },
);

it.skipIf(BROWSERS.length === 0).each(sample(FORMS.slice(0, 3), 1))(
  "takes %s in browsers, and restores a modified argument for each call",
  (_, wasm, files) => {
    const ts =
      'if (bytes[2] === 0) throw new Error("used twice"); if (++globalThis.calls > 64) bytes[2] = 0; globalThis.calls ||= 1';
    for (const row of measured(functionProject(wasm, { files, ts }), BROWSERS).rows) {
      expect(row, row.reason).toMatchObject({ status: "timed", inputs: 64 });
    }
  },
);

it("loses only the row of an engine that crashes, or that lacks a Node module", () => {
  const [, wasm, files] = FORMS[3]!;
  const ts = 'if (globalThis.Bun) process.kill(process.pid, "SIGKILL")';
  const { code, rows } = measured(functionProject(wasm, { files, ts }));
  const skipped = { status: "skipped", reason: "it needs node:fs" };
  const bun = { status: "failed", reason: "its process ended (SIGKILL)" };
  const expected = { node: { status: "timed" }, bun, chromium: skipped, firefox: skipped };
  expect(rows).toMatchObject(ENGINES.map(({ engine }) => expected[engine]));
  expect(code).toBe(0);
});

it("compares results in each engine, modified arguments included", () => {
  const { code, rows } = measured(
    functionProject("./first.wasm", { ts: "if (bytes[1] === 3) bytes[5] = 0" }),
  );
  for (const row of rows) {
    expect(row).toMatchObject({ status: "differs", points: [] });
    expect(row.reason).toContain("changedArguments[0][5]: ts gives 0, wasm gives 3");
  }
  expect(code).toBe(4);
});

it("finds an element that WASM does not write to a buffer that both sides share", () => {
  const cwd = projectWith([], {
    "f/wasm-inputs.ts": `const out = new Float64Array(9);
      export const name = "fill", sizes = [9], input = (size: number, seed: number) => [seed];
      export const ts = (value: number) => out.fill(value), wasm = (value: number) => out.fill(value, 0, 8);`,
  });
  const { code, rows } = measured(cwd, ENGINES.slice(0, 1));
  expect(rows[0]!.reason).toContain("at result[8]");
  expect(code).toBe(4);
});

it.each(["node", "chromium"] as const)(
  "keeps constants constant in the bundle for %s, and changes nothing else",
  async (kind) => {
    const cwd = projectWith([], {
      "a é/f.ts": `export const TABLE: number[] = [1]; export let mutable = 1; export const enum Side { A }
      const LIMIT = TABLE.length; export const quoted = \`\nvar inText = \${LIMIT}\`;`,
    });
    const sides = { wasm: { kind: "given" }, ts: { kind: "given" } } as const;
    const sources = { name: "f", cwd, file: join(cwd, "a é/f.ts"), sizes: [1], unit: "", sides };
    const declarations = (await bundleFunction(sources, kind)).match(
      /^\w+ (TABLE|mutable|Side|LIMIT|inText)\b/gm,
    );
    expect(declarations).toEqual([
      "const TABLE",
      "var mutable",
      "var Side",
      "const LIMIT",
      "var inText",
    ]);
  },
);

it("ends an engine that hangs", async ({ signal }) => {
  const outcome = await runInEngine(ENGINES[0]!, "for (;;);", JOB, {
    cwd: ".",
    signal,
    silenceMs: 300,
  });
  expect(outcome).toEqual({ status: "failed", reason: "it did not respond for 0.3 s" });
});

it.for(BROWSERS)("keeps $engine from reaching another server", async (browser, { signal }) => {
  let connections = 0;
  const other = createServer((_, response) => response.end()).on("connection", () => connections++);
  onTestFinished(() => other.close().closeAllConnections());
  await once(other.listen(0, "127.0.0.1"), "listening");
  const bundle = `fetch("http://127.0.0.1:${(other.address() as AddressInfo).port}/").catch(() => {})
    .then(() => fetch("/bundle.js"))
    .then(({ status }) => fetch("message", { method: "POST", body: JSON.stringify({ status }) }));`;
  expect(await runInEngine(browser, bundle, JOB, { cwd: ".", signal })).toEqual({ status: 404 });
  expect(connections).toBe(0);
});

it.each(BROWSERS)("leaves no process or folder of $engine after Ctrl-C", async ({ program }) => {
  const TMPDIR = emptyFolder();
  const cwd = functionProject("./first.wasm", { ts: "for (;;);" });
  const child = startHearsay(["wasm", "f", "--engine", program], cwd, { TMPDIR });
  await expect.poll(() => globSync("hearsay-engine-*/*/*", { cwd: TMPDIR })).not.toEqual([]);
  pressCtrlC(child);
  expect(await once(child, "exit")).toEqual([130, null]);
  await expect.poll(leftProcesses).toEqual([]);
  expect(readdirSync(TMPDIR)).toEqual([]);
});

it.each([
  [["bun"], "bun was not found: install it, or pass its path to --engine"],
  [["safari"], "--engine takes node, bun, chromium, firefox, all or the path of a program"],
  [["node", "--why"], "--why cannot be used with --engine"],
])("refuses --engine %j in one line", (flags, message) => {
  const cwd = emptyFolder();
  const { code, stderr } = hearsay(["wasm", "--engine", ...flags], {
    cwd,
    env: { PATH: "", HOME: cwd },
  });
  expect(stderr.trim().split("\n")).toEqual([expect.stringContaining(message)]);
  expect(code).toBe(2);
});
