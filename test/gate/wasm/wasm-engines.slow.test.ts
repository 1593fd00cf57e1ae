/** `hearsay wasm --engine` in real engines. No time is asserted. */
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { globSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { sweepKilled } from "../../../src/harness/sides/commits/checkout.js";
import { CopyStore } from "../../../src/harness/sides/copies/store.js";
import { bundleFunction } from "../../../src/harness/wasm/engines/bundle.js";
import { isBrowser } from "../../../src/harness/wasm/engines/find.js";
import { runInEngine } from "../../../src/harness/wasm/engines/process.js";
import type { Environment } from "../../../src/records/head.js";
import { wasmRecordSchema } from "../../../src/records/wasm/record.js";
import { machineLine } from "../../../src/report/heading.js";
import { artifact } from "../../../src/shared/artifacts.js";
import {
  emptyFolder,
  hearsay,
  leftProcesses,
  pressCtrlC,
  startHearsay,
} from "../../cli/hearsay.js";
import { onlyInFull, sample } from "../../sample.js";
import { ENGINES } from "../engines.js";
import { projectWith } from "../project.js";
import { FORMS, functionProject, PACKAGES } from "./wasm-forms.js";

const ONCE = "--quick --rounds 1 --no-report --quiet --json".split(" ");
const BROWSERS = ENGINES.filter(({ engine }) => isBrowser(engine));
const WORK = { bundles: ["a.mjs"], job: { seed: 1, comparesAll: true } };

function measured(cwd: string, engines = ENGINES, folder = "f", env = {}) {
  const list = engines.map(({ program }) => program).join();
  const { code, stdout, stderr } = hearsay(["wasm", folder, "--engine", list, ...ONCE], {
    cwd,
    env,
  });
  expect(stdout, stderr).not.toBe("");
  const record = wasmRecordSchema.parse(JSON.parse(stdout));
  const { rows } = record.engines![0]!;
  expect(rows.map(({ version }) => version)).toEqual(engines.map(({ version }) => version));
  return { code, rows, record, stderr };
}

it.each(sample(["bloom-dedup", "merkle-diff"], 1))("times %s", (kernel) => {
  const { code, rows } = measured(emptyFolder(), ENGINES, kernel);
  for (const row of rows) {
    expect(row, row.reason).toMatchObject({ status: "timed", inputs: 64 });
  }
  expect(code).toBe(0);
});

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

it.for(PACKAGES)("takes a package with %s in every engine", ([, wasm, files], context) => {
  onlyInFull(context);
  for (const row of measured(functionProject(wasm, { files })).rows)
    expect(row, row.reason).toMatchObject({ status: "timed", inputs: 64 });
});

it.skipIf(BROWSERS.length === 0)("names the request that has failed in a browser", () => {
  const glue = `const bytes = await (await fetch("first.wasm")).arrayBuffer();
    export const { first } = (await WebAssembly.instantiate(bytes)).instance.exports;`;
  const cwd = functionProject("./glue.js", { files: { "f/glue.js": glue } });
  const { rows, stderr } = measured(cwd, BROWSERS);
  for (const { status } of rows) expect(status).toBe("failed");
  expect(stderr).toMatch(/it requests first\.wasm.*-sEXPORT_ES6/);
});

it("loses only the row of an engine that crashes, or that lacks a Node module", (context) => {
  onlyInFull(context);
  const [, wasm, files] = FORMS[3]!;
  const ts = 'if (globalThis.Bun) process.kill(process.pid, "SIGKILL")';
  const { code, rows, stderr } = measured(functionProject(wasm, { files, ts }));
  const skipped = { status: "skipped", reason: "it needs node:fs" };
  const bun = { status: "failed" };
  expect(stderr.includes("its process ended (SIGKILL)")).toBe(
    ENGINES.some(({ engine }) => engine === "bun"),
  );
  const expected = { node: { status: "timed" }, bun, chromium: skipped, firefox: skipped };
  expect(rows).toMatchObject(ENGINES.map(({ engine }) => expected[engine]));
  expect(code).toBe(0);
});

it("compares results in each engine, modified arguments included", () => {
  const { code, rows, stderr } = measured(
    functionProject("./first.wasm", { ts: "if (bytes[1] === 3) bytes[5] = 0" }),
  );
  for (const row of rows) expect(row).toMatchObject({ status: "differs", points: [] });
  expect(stderr).toContain("changedArguments[0][5]: ts gives 0, wasm gives 3");
  expect(code).toBe(4);
});

it("names the likely cause of a difference, and the error of an import", (context) => {
  onlyInFull(context);
  const inputs = `export const name = "f", sizes = [1], input = (size: number, seed: number) => [seed];
    export const ts = () => 0.3`;
  const cwd = projectWith([], {
    "digits/wasm-inputs.ts": `${inputs}, wasm = () => 0.1 + 0.2;`,
    "throws/wasm-inputs.ts": `${inputs}, wasm = "./glue.js";`,
    "throws/glue.js": 'await null; throw new Error("no module"); export const f = () => 0.3;',
  });
  const [digits] = measured(cwd, ENGINES.slice(0, 1), "digits").rows;
  expect(digits!.reason).toMatch(/64 of 64 inputs.*round the result in digest/);
  const { rows, stderr } = measured(cwd, ENGINES, "throws");
  for (const row of rows)
    expect(row).toMatchObject({ status: "failed", reason: "see the run's log" });
  expect(stderr).toContain("it cannot be loaded: no module");
});

it("keeps a function's writes away from the project's large data", () => {
  const cwd = projectWith([], {
    "data/large": "",
    "f/wasm-inputs.ts": `import { writeFileSync } from "node:fs";
      export const name = "f", sizes = [1], input = () => [];
      export const ts = () => (writeFileSync("data/large", ""), 1), wasm = () => 2;`,
  });
  const bytes = 33 * 2 ** 20;
  truncateSync(join(cwd, "data/large"), bytes);
  expect(measured(cwd, ENGINES.slice(0, 1)).rows).toMatchObject([{ status: "differs" }]);
  expect(statSync(join(cwd, "data/large")).size).toBe(bytes);
});

it.for([undefined, "production"])("gives all engines NODE_ENV=%s", (NODE_ENV, context) => {
  onlyInFull(context);
  const cwd = projectWith([], {
    ".env": "NODE_ENV=dotenv",
    "f/wasm-inputs.ts": `export const name = "f", sizes = [1], input = () => [];
      export const ts = () => Number(process.env.NODE_ENV === ${JSON.stringify(NODE_ENV)}), wasm = () => 1;`,
  });
  const { rows, record } = measured(cwd, ENGINES, "f", { NODE_ENV });
  for (const row of rows) expect(row, row.reason).toMatchObject({ status: "timed" });
  expect(record.nodeEnv).toBe(NODE_ENV ?? null);
});

it("keeps the outcomes of the bundles before a crash", async ({ signal }) => {
  const files = {
    "a.mjs": 'export const measure = async () => ({ status: "skipped", reason: "a" });',
    "b.mjs": 'throw new Error("b");',
    "c.mjs": "process.exit(3);",
    "d.mjs": "",
  };
  const work = { bundles: Object.keys(files), job: {} };
  const outcomes = await runInEngine(ENGINES[0]!, files, work, { cwd: ".", signal });
  const ended = { reason: "its process ended (exit 3)" };
  expect(outcomes).toMatchObject([
    { reason: "a" },
    { reason: "it cannot be loaded: b" },
    ended,
    ended,
  ]);
});

it("finds an element that WASM does not write to a buffer that both sides share", () => {
  const cwd = projectWith([], {
    "f/wasm-inputs.ts": `const out = new Float64Array(9);
      export const name = "fill", sizes = [9], input = (size: number, seed: number) => [seed];
      export const ts = (value: number) => out.fill(value), wasm = (value: number) => out.fill(value, 0, 8);`,
  });
  const { code, stderr } = measured(cwd, ENGINES.slice(0, 1));
  expect(stderr).toContain("at result[8]");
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
  const outcome = await runInEngine(ENGINES[0]!, { "a.mjs": "for (;;);" }, WORK, {
    cwd: ".",
    signal,
    silenceMs: 300,
  });
  expect(outcome).toEqual([{ status: "failed", reason: "it did not respond for 0.3 s" }]);
});

it.for(BROWSERS)("keeps $engine from reaching another server", async (browser, { signal }) => {
  let connections = 0;
  const other = createServer((_, response) => response.end()).on("connection", () => connections++);
  onTestFinished(() => other.close().closeAllConnections());
  await once(other.listen(0, "127.0.0.1"), "listening");
  const bundle = `await fetch("http://127.0.0.1:${(other.address() as AddressInfo).port}/").catch(() => {})
    .then(() => fetch("/bundle.js"))
    .then(({ status }) => fetch("message", { method: "POST", body: JSON.stringify({ status }) }));`;
  expect(await runInEngine(browser, { "a.mjs": bundle }, WORK, { cwd: ".", signal })).toEqual([
    { status: 404 },
  ]);
  expect(connections).toBe(0);
});

/** What is in a temporary folder, except for the working copies that are kept on purpose. */
function leftFolders(cwd: string): string[] {
  return globSync(["*", "hearsay-copies-*/*"], { cwd }).filter(
    (path) => !/^hearsay-copies-\d+($|.kept-)/.test(path),
  );
}

it.each(BROWSERS)("leaves no process or folder of $engine after Ctrl-C", async ({ program }) => {
  const TMPDIR = emptyFolder();
  const cwd = functionProject("./first.wasm", { ts: "for (;;);" });
  const child = startHearsay(["wasm", "f", "--engine", program], cwd, { TMPDIR });
  await expect.poll(() => globSync("hearsay-engine-*/*/*", { cwd: TMPDIR })).not.toEqual([]);
  pressCtrlC(child);
  expect(await once(child, "exit")).toEqual([130, null]);
  await expect.poll(leftProcesses).toEqual([]);
  expect(leftFolders(TMPDIR)).toEqual([]);
});

it.each(BROWSERS)("ends $engine after kill -9, and sweeps its folder later", async (browser) => {
  const TMPDIR = emptyFolder();
  const cwd = functionProject("./first.wasm", { ts: "for (;;);" });
  const child = startHearsay(["wasm", "f", "--engine", browser.program], cwd, { TMPDIR });
  await expect.poll(() => globSync("hearsay-engine-*/*/*", { cwd: TMPDIR })).not.toEqual([]);
  child.kill("SIGKILL");
  await once(child, "exit");
  await expect.poll(leftProcesses).toEqual([]);
  vi.stubEnv("TMPDIR", TMPDIR);
  onTestFinished(() => void vi.unstubAllEnvs());
  await sweepKilled();
  new CopyStore().evict();
  expect(leftFolders(TMPDIR)).toEqual([]);
});

it.for(ENGINES.filter(({ engine }) => engine === "bun"))(
  "records Bun as the runtime",
  (bun, context) => {
    onlyInFull(context);
    const cwd = emptyFolder();
    writeFileSync(
      join(cwd, "a.ts"),
      'enum P { a = "push" }\nexport default { name: "a", protocol: P.a };',
    );
    const args = [
      artifact("cli/main.js"),
      ..."run a.ts --nodes 99 --trials 1 --no-report --json".split(" "),
    ];
    const printed = execFileSync(bun.program, args, { cwd, stdio: "pipe" });
    const { environment } = JSON.parse(String(printed)) as { environment: Environment };
    expect(environment).toMatchObject({ node: "", v8: "", bun: bun.version });
    expect(machineLine(environment)).toMatch(/^Bun \d/);
    // Bun lacks module hooks, which the commands that time a user's code need.
    const options = { cwd: emptyFolder(), encoding: "utf8" } as const;
    const refused = spawnSync(bun.program, [args[0]!, "bench", "nothing"], options);
    expect(refused.stderr).toMatch(/^hearsay: this command needs Node.*\n$/);
    expect(refused.status).toBe(2);
  },
);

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
