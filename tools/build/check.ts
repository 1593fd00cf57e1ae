/** `npm run check`: lint, types of both languages, format, unused code and architecture. Every check runs, also after a failure. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { generate } from "./generate.ts";

const CACHE = "node_modules/.cache";
const FOLDERS = "src test bench tools";

/** The command is a script in the package `tool`, or in this repository where that is "". */
type Check = readonly [name: string, tool: string, command: string];

/**
 * Two checks run at a time, so each gets one core. More checkers of types would repeat each other's work. Fewer
 * collections of garbage save time in Go and in Node, for more memory.
 */
const env = { ...process.env, GOMAXPROCS: "1", GOGC: "400" };
const NODE_FLAGS = ["--initial-old-space-size=1024", "--min-semi-space-size=32"];

const typesOf = (project: string, name: string): string =>
  `bin/tsc -p ${project} --noEmit --checkers 1 --incremental --tsBuildInfoFile ${CACHE}/${name}.tsbuildinfo`;

/** The slowest checks come first. */
const CHECKS: readonly Check[] = [
  ["lint", "oxlint", `bin/oxlint ${FOLDERS} --deny-warnings`],
  ["types of TypeScript", "typescript", typesOf(".", "tsc")],
  ["types of AssemblyScript", "typescript", typesOf("assembly", "assembly")],
  ["layers", "", "tools/build/check-layers.ts"],
  ["unused code", "knip", "bin/knip.js -c tools/build/knip.config.ts --no-gitignore --no-progress"],
  ["architecture", "vitest", "vitest.mjs run --project architecture --reporter=dot"],
  ["format", "oxfmt", "bin/oxfmt --check"],
];

/**
 * Prints the output of a check when it ends.
 * @returns whether it passed
 */
function run([name, tool, command]: Check): Promise<boolean> {
  const [script, ...args] = command.split(" ");
  const start = performance.now();
  return new Promise((resolve) => {
    const file = tool === "" ? script! : join("node_modules", tool, script!);
    const options = { env, maxBuffer: 2 ** 28 };
    execFile(process.execPath, [...NODE_FLAGS, file, ...args], options, (error, stdout, stderr) => {
      const seconds = ((performance.now() - start) / 1000).toFixed(1);
      const outcome = error === null ? "ok" : "FAILED";
      process.stdout.write(`${stdout}${stderr}check: ${name}: ${outcome} (${seconds} s)\n`);
      resolve(error === null);
    });
  });
}

await generate();
const waiting = [...CHECKS];
let failed = 0;
async function work(): Promise<void> {
  for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) {
    if (!(await run(check))) failed++;
  }
}
// Two at a time.
await Promise.all([work(), work()]);
console.log(failed === 0 ? "check: all passed" : `check: ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
