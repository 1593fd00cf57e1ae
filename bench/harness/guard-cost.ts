/**
 * What the checks of reads add to a timed call of node:fs: node dist/bench/guard-cost.js
 * Blocks of calls take turns with and without them in one process. The ratio is the median over the pairs of blocks.
 */
import fs from "node:fs";
import { join } from "node:path";
import { getHeapStatistics } from "node:v8";
import { pauseChecks } from "../../src/harness/sides/copies/reads.js";
import { installGuard } from "../../src/harness/tasks/processes/guard.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { median, printRow, temporaryFolder } from "../built.js";

const PAIRS = 400;
const BLOCK_CALLS = 300;
const CALLS = {
  existsSync: 'fs.existsSync("a")',
  accessSync: 'fs.accessSync("a")',
  statSync: 'fs.statSync("a")',
  "openSync, closeSync": 'fs.closeSync(fs.openSync("a", "r"))',
  "the same to write": 'fs.closeSync(fs.openSync("a", "r+"))',
  readFileSync: 'fs.readFileSync("a", "utf8")',
  readdirSync: 'fs.readdirSync(".")',
};

const mirror = fs.realpathSync(temporaryFolder("guard"));
const copy = join(mirror, "copy");
fs.mkdirSync(copy);
fs.writeFileSync(join(copy, "a"), "text");
const trees = [{ original: packageRoot, copy }];
const guard = {
  mirror,
  trees,
  variables: {},
  leftOut: [],
  ignored: [join(packageRoot, "dist")],
};

const functionsOfFs = () =>
  Object.fromEntries(Object.entries(fs).filter(([name]) => name.endsWith("Sync")));
const unwatched = functionsOfFs();
process.chdir(copy);
installGuard(() => "a.bench.js", { guard, isGuarded: true });
pauseChecks(true);
const watched = functionsOfFs();

/** Each side gets a loop of its own, which V8 optimises for its functions. */
function blockTimer(call: string, functions: object, name: string) {
  const source = `/* ${name} */ for (let i = 0; i < ${BLOCK_CALLS}; i++) ${call};`;
  // oxlint-disable-next-line typescript/no-implied-eval
  const loop = new Function("fs", source) as (functions: object) => void;
  return () => {
    // Functions of node:fs call each other.
    Object.assign(fs, functions);
    const before = getHeapStatistics().used_heap_size;
    const start = performance.now();
    loop(functions);
    const ns = ((performance.now() - start) * 1e6) / BLOCK_CALLS;
    return { ns, bytes: (getHeapStatistics().used_heap_size - before) / BLOCK_CALLS };
  };
}

printRow("call", "ns", "watched", "bytes", "watched");
for (const [name, call] of Object.entries(CALLS)) {
  const plain = blockTimer(call, unwatched, "A");
  const guarded = blockTimer(call, watched, "B");
  const pairs = Array.from({ length: PAIRS }, (_, at) =>
    at % 2 === 0 ? { a: plain(), b: guarded() } : { b: guarded(), a: plain() },
  );
  printRow(
    name,
    median(pairs.map(({ a }) => a.ns)).toFixed(0),
    `${median(pairs.map(({ a, b }) => b.ns / a.ns)).toFixed(3)}×`,
    median(pairs.map(({ a }) => a.bytes)).toFixed(0),
    median(pairs.map(({ b }) => b.bytes)).toFixed(0),
  );
}
