import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runInThisContext } from "node:vm";
import { expect, it, onTestFinished } from "vitest";
import { runNodes } from "../../../../bench/nodes/trial.js";
import { bundleNode } from "./node-bundle.js";

type Files = Readonly<Record<string, string>>;

/** @returns the path of a.node.ts */
function project(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-bundle-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, "a.node.ts");
}

/** The default export, with a host that has only the module "os". */
async function exportOf(files: Files): Promise<unknown> {
  const { code } = await bundleNode(project(files));
  const need = (name: string): unknown => {
    if (/^(node:)?os$/.test(name)) return { EOL: "of the host" };
    throw new Error(`no ${name}`);
  };
  const evaluate = runInThisContext(`(async (require, __need, __loaded) => {${code}\n})`) as (
    ...values: unknown[]
  ) => Promise<void>;
  let exported: unknown;
  await evaluate(need, need, (value: unknown) => (exported = value));
  return exported;
}

it("bundles CommonJS and ES modules as Node resolves them", async () => {
  const exported = await exportOf({
    "a.node.ts": `#!/usr/bin/env node
      import { defineNode } from "hearsay/node";
      import old from "old";
      import { chosen } from "dual";
      import { near } from "./near.node";
      const { later } = await import("./later.js");
      export default defineNode([old, chosen, near, later, import.meta.url]);`,
    "near.node.ts": "export const near: number = 1;",
    "later.ts": "export const later = 2;",
    "node_modules/old/index.js": 'module.exports = require("os").EOL;',
    "node_modules/dual/package.json": JSON.stringify({
      exports: { module: "./no.js", browser: "./no.js", import: "./yes.mjs" },
    }),
    "node_modules/dual/yes.mjs": 'export const chosen = "import";',
  });
  expect(exported).toEqual(["of the host", "import", 1, 2, "file:///node.js"]);
});

it("lets a package catch the failure of one that is missing, or is an optional add-on", async () => {
  const attempt = (name: string): string =>
    `try { require("${name}"); } catch (error) { exports.errors.push(error.message); }`;
  const exported = await exportOf({
    "a.node.ts": 'import { errors } from "library"; export default errors;',
    "node_modules/library/package.json": '{ "optionalDependencies": { "fast": "1" } }',
    "node_modules/library/index.js": `exports.errors = []; ${["gone", "./gone", "fast"].map(attempt).join("")}`,
    "node_modules/fast/binding.gyp": "",
    "node_modules/fast/fast.node": "\0",
    "node_modules/fast/index.js": 'require("./fast.node");',
  });
  expect(exported).toEqual(["no gone", "no ./gone", "no fast.node"]);
});

it("loads a native package, and refuses only a call", async () => {
  const [hash, plain] = (await exportOf({
    "a.node.ts":
      'import { hash } from "native"; import both from "both"; export default [hash, both];',
    "node_modules/native/binding.gyp": "",
    "node_modules/native/index.js": 'module.exports = require("./build/Release/native.node");',
    "node_modules/both/binding.gyp": "",
    "node_modules/both/index.js":
      'try { require("./both.node"); } catch { module.exports = "plain"; }',
  })) as [() => void, string];
  expect(plain).toBe("plain");
  expect(hash).toThrow("native is a native add-on, which a node cannot call");
});

it("uses the replacement that a package names for an add-on, or names it", async () => {
  const files = {
    "a.node.ts": 'import both from "both"; export default both.hash;',
    "node_modules/both/package.json": '{ "browser": { "native": "plain" } }',
    "node_modules/both/index.js": 'module.exports = require("native");',
    "node_modules/native/binding.gyp": "",
    "node_modules/native/index.js": 'module.exports = require("./native.node");',
  };
  expect(await exportOf(files)).toThrow("install plain to use in its place");
  const plain = { "node_modules/plain/index.js": "exports.hash = 7;" };
  expect(await exportOf({ ...files, ...plain })).toBe(7);
});

it("lets each module read the data files that it names, and no others", async () => {
  const files = {
    "a.node.ts": `import old from "old"; import modern from "modern"; import { readFileSync } from "node:fs";
      export default { async start() {
        console.log(...old, ...(await modern));
        try { readFileSync(import.meta.dirname + "/secret.pem"); } catch ({ code }) { console.log(code); }
      } };`,
    "secret.pem": "",
    "node_modules/old/package.json": '{ "main": "lib/a.js", "version": "1.2.3" }',
    "node_modules/old/lib/a.wasm": "old",
    "node_modules/old/lib/snippet.js": 'module.exports = require("fs");',
    "node_modules/old/lib/a.js": `// A comment.
      "use strict";
      const { readFileSync } = require(String.raw\`./snippet.js\`);
      const { version } = JSON.parse(readFileSync(require("path").join(__dirname, "..", "package.json"), "utf8"));
      module.exports = [version, readFileSync(\`\${__dirname}/a.wasm\`).buffer.byteLength, (function () { return this; })()];`,
    "node_modules/modern/package.json": '{ "type": "module", "version": "4.5.6" }',
    "node_modules/modern/a.wasm": "modern",
    "node_modules/modern/index.js": `import { createRequire } from "node:module"; import { readFile } from "node:fs/promises";
      const require = createRequire(import.meta.url);
      export default Promise.all([require("./package.json").version, readFile(new URL("a.wasm", import.meta.url), "utf8")]);`,
  };
  const bundle = await bundleNode(project(files));
  const { printed, refusals } = await runNodes(bundle, { seconds: 1 });
  expect(printed(0)).toEqual(["1.2.3 3 undefined 4.5.6 modern", "ENOENT"]);
  expect(refusals).toEqual([expect.stringMatching(/^reading \/secret\.pem, which no node has/)]);
  const other = await bundleNode(project({ ...files, "node_modules/old/lib/a.wasm": "new" }));
  expect(other.key).not.toBe(bundle.key);
});

it("runs an application's entry file with its arguments, variables and standard streams", async () => {
  const files = {
    "a.node.ts": `import "./early.js";
      export default { argv: ({ id }) => ["--id", id], env: { MODE: 7 }, async start({ id, stdin, onStdout }) {
        onStdout((line) => console.error("got", line));
        await (id === 0 ? import("./app/main.cjs") : import("./app/main.mjs"));
        stdin.write("one\\ntw");
        setTimeout(() => (stdin.write("o\\n"), stdin.end()), 10);
      } };`,
    "early.js": "globalThis.mode = process.env.MODE;",
    "app/part.cjs": 'if (require.main === module) console.log("never");',
    "app/main.cjs": `require("./part.cjs");
      if (require.main === module) console.log(process.argv.slice(1).join(" "), typeof process.env.MODE);
      require("readline").createInterface({ input: process.stdin })
        .on("line", (line) => require("fs").writeSync(1, line + "\\n")).on("close", () => console.error("end"));`,
    "app/main.mjs": `import fs from "node:fs";
      console.log(import.meta.main, import.meta.url === "file://" + fs.realpathSync(process.argv[1]));
      fs.createReadStream("/dev/stdin").pipe(process.stdout);`,
  };
  const { printed, refusals } = await runNodes(await bundleNode(project(files)), { seconds: 2 });
  const lines = ["got one", "got two"];
  expect(printed(0).slice(1)).toEqual(["got /project/app/main.cjs --id 0 string", ...lines, "end"]);
  expect(printed(1)).toEqual(["got true true", ...lines]);
  expect(refusals).toEqual([
    "a module read process.env.MODE before the node's environment was set; load it with import() in start()",
  ]);
});

it("gives copies of a project one key, and names their own files in the map", async () => {
  const files = {
    "a.node.ts": 'import x from "x"; export default x;',
    "node_modules/x/index.js": "module.exports = 1;",
  };
  const [first, second] = await Promise.all([1, 2].map(() => bundleNode(project(files))));
  expect(first!.key).toBe(second!.key);
  expect(first!.map).toMatch(/hearsay-bundle-\w+\/a\.node\.ts/);
});

it.each([
  [
    'import x from "@some/where/deep"; export default x;',
    /a\.node\.ts:1:15: Could not resolve .*npm install @some\/where$/,
  ],
  [
    'import x from "./gone.js"; export default x;',
    /a\.node\.ts:1:15: Could not resolve "\.\/gone\.js"$/,
  ],
  ["\nexport default {", /a\.node\.ts:2:17: Expected/],
])("names the place of the error in %s", async (text, message) => {
  await expect(bundleNode(project({ "a.node.ts": text }))).rejects.toThrow(message);
});

it("keeps the names of classes and functions, also in code that is rebuilt from its text", async () => {
  const file = project({
    "other.js": "export class Ping {}",
    "a.node.ts": `import { Ping as Other } from "./other.js";
      class Ping { static make() { return new Ping(); } }
      function outer() { const inner = () => 1; return inner.name; }
      export default { start() { console.log(Ping.make().constructor.name, Other.name, Function("return " + outer)()()); } };`,
  });
  expect((await runNodes(await bundleNode(file))).printed(0)).toEqual(["Ping Ping inner"]);
});

it.each([
  ["main", "require.main === module"],
  ["MAIN.JS", "require.main === module"],
  [
    "main #1.mjs",
    'import.meta.url === process.getBuiltinModule("url").pathToFileURL(process.argv[1], { windows: false }).href',
  ],
])("lets the entry file %s find that it is the program", async (name, test) => {
  const file = project({
    [name]: `console.log(${test});`,
    "a.node.ts": `export default { async start() { await import("./${name}"); } };`,
  });
  expect((await runNodes(await bundleNode(file))).printed(0)).toEqual(["true"]);
});

it("gives a node the listed files of its project, already while its modules load", async () => {
  const root = dirname(
    project({
      "package.json": "{}",
      ".env": "PORT=80",
      "config/a/b.ini": "",
      "unlisted.ini": "",
      "src/key.pem": "key",
      "src/key.js": 'module.exports = require("fs").readFileSync(__dirname + "/key.pem", "utf8");',
      "test/a.node.ts": `import fs from "node:fs"; import key from "../src/key.js"; import { defineNode } from "hearsay/node";
      process.loadEnvFile();
      const options = { files: ["no list of the node"] };
      export default defineNode({ files: [".env", "config", "src/key.pem"] as const, start() {
        console.log(key, process.env.PORT, ...fs.readdirSync("config/a"), fs.existsSync("unlisted.ini"));
      } });`,
    }),
  );
  const { printed, refusals } = await runNodes(await bundleNode(join(root, "test/a.node.ts")));
  expect(printed(1)).toEqual(["key 80 b.ini false"]);
  expect(refusals).toEqual([
    expect.stringMatching(/^reading \/unlisted.ini.*`files`.*a\.node\.ts:5\)$/),
  ]);
});

it("creates a listed folder that is empty", async () => {
  const file = project({
    "package.json": "{}",
    "a.node.ts": `import fs from "node:fs";
      export default { files: ["data"], start() { console.log(fs.readdirSync("data").length); } };`,
  });
  mkdirSync(join(dirname(file), "data"));
  expect((await runNodes(await bundleNode(file))).printed(0)).toEqual(["0"]);
});

it.each([
  ["gone.pem", /gone\.pem/],
  ["../other", /\.\.\/other is outside the project/],
])("refuses %s in the list of files", async (name, message) => {
  const file = project({
    "package.json": "{}",
    "a.node.ts": `export default { files: ["${name}"], start() {} };`,
  });
  await expect(bundleNode(file)).rejects.toThrow(message);
});

it("notes ignored decorator metadata, and the package and line of a refused call", async () => {
  const file = project({
    "tsconfig.json":
      '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
    "node_modules/@acme/find/index.js":
      'Error.stackTraceLimit = 0;\ntry { require("dns").resolve4("a"); } catch {}',
    "a.node.ts": `import "@acme/find"; const injectable = () => {};
      @injectable class Service {}
      export default { start() {} };`,
  });
  expect((await runNodes(await bundleNode(file))).refusals).toEqual([
    expect.stringMatching(/^emitDecoratorMetadata .* import its output$/),
    "resolve4 of node:dns is not simulated; use dns.lookup (called by package @acme/find, index.js:2)",
  ]);
});
