/** `npm run check`: types on both sides, lint, format, architecture. Every gate runs; any failure fails. */
import { execFile } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

// What the types need is written first.
await (await import("./generate.ts")).generate();

const require = createRequire(import.meta.url);
const binary = (name, path) => join(dirname(require.resolve(`${name}/package.json`)), path);

const GATES = [
  [
    "lint",
    binary("eslint", "bin/eslint.js"),
    "src",
    "test",
    "bench/kernels",
    "bench/published",
    "bench/inline-trial.ts",
    "bench/workers.ts",
    "tools/cases",
    "tools/mutants",
    "--max-warnings",
    "0",
  ],
  ["types of src, test, tools", binary("typescript-7", "bin/tsc"), "-p", ".", "--noEmit"],
  ["types of assembly", binary("typescript-7", "bin/tsc"), "-p", "assembly", "--noEmit"],
  [
    "format",
    binary("prettier", "bin/prettier.cjs"),
    "--check",
    "src",
    "test",
    "bench",
    "tools/cases",
    "tools/mutants",
    "--log-level",
    "warn",
  ],
  [
    "architecture",
    binary("vitest", "vitest.mjs"),
    "run",
    "test/architecture.test.ts",
    "--reporter=dot",
  ],
];

/** Two at a time: the slowest takes as long as all others. What each says is printed when it ends. */
const waiting = [...GATES];
let failed = 0;
async function work() {
  for (let gate = waiting.shift(); gate !== undefined; gate = waiting.shift()) {
    const [name, ...command] = gate;
    const start = Date.now();
    const { isOk, said } = await run(command);
    if (!isOk) failed++;
    const seconds = ((Date.now() - start) / 1000).toFixed(1);
    process.stdout.write(`${said}check: ${name}: ${isOk ? "ok" : "FAILED"} (${seconds} s)\n`);
  }
}
function run(command) {
  return new Promise((resolve) => {
    const options = { maxBuffer: 2 ** 28 };
    execFile(process.execPath, command, options, (error, stdout, stderr) =>
      resolve({ isOk: error === null, said: stdout + stderr }),
    );
  });
}
await Promise.all([work(), work()]);
console.log(failed === 0 ? "check: all gates passed" : `check: ${failed} gates failed`);
process.exit(failed === 0 ? 0 : 1);
