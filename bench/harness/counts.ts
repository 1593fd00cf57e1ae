/**
 * Shows what the gate decides on a busy machine, and how soon:
 * `node bench/harness/counts.ts [--runs 10] [--load 2] [--rows 200] [PART...]`.
 * Parts: docs, count, comment, time, blind, and the cost of verdicts: twice, harmless, percent, equal, equal-count. The
 * name `cost` stands for these five. It builds its repositories in a temporary folder, and exits with 1 when a goal is
 * missed. On two cores one run of `equal` takes up to an hour, and ten runs of the other parts take as long.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempDisposableSync, symlinkSync } from "node:fs";
import { readFileSync, writeFileSync } from "node:fs";
import { cpus, loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { TimingRow } from "../../src/records/timing/record.js";
import { isolatedEnv } from "../../src/shared/git-env.ts";

const PACKAGE = join(import.meta.dirname, "../..");
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "10" },
    load: { type: "string", default: "2" },
    rows: { type: "string", default: "200" },
  },
});

/** Bodies of the library's loops. Each is used four times, with another constant. */
const BODIES = [
  "sum = (Math.imul(sum, 31 + K) + list[i & 1023]) | 0;",
  "if (list[i & 1023] > sum % (900 + K)) sum += 3; else sum += 1;",
  "sum = (sum + text.charCodeAt((i + K) & 1023) * i) | 0;",
  "sum = (sum + table.get(list[(i + K) & 1023])) | 0;",
  "sum = Math.sqrt(sum + list[i & 1023] + K);",
];
const BENCHES = 20;
const STEPS = 4000;

const DATA = `export const list = Array.from({ length: 1024 }, (_, at) => (at * 7919) % 1000);
export const text = list.join("");
export const table = new Map(list.map((value) => [value, value + 1]));
`;
/** Their time depends on numbers in a data file, and their counts do not. */
const BLIND = `import { readFileSync } from "node:fs";
const { keys, stride } = JSON.parse(readFileSync(new URL("settings.json", import.meta.url), "utf8"));
const values = Float64Array.from({ length: 4096 }, (_, at) => (at * 7919) % 4099);
const words = new Int32Array(2 ** 24).fill(1);
let next = 0;
export const sorted = () => values.slice(0, keys).sort()[0];
export function walk() {
  let sum = 0;
  for (let i = 0; i < 4000; i++) sum += words[(next = (next + stride) & (words.length - 1))];
  return sum;
}
`;

/** @param slower the function with more work, and its share of additional steps */
function library(
  slower: readonly [index: number, share: number] = [-1, 0],
  benches = BENCHES,
): string {
  const functions = Array.from({ length: benches }, (_, index) => {
    const steps = Math.round(STEPS * (1 + (index === slower[0] ? slower[1] : 0)));
    const body = BODIES[index % BODIES.length]!.replace("K", String(index));
    return `export function job${index}() {\n  let sum = 0;\n  for (let i = 0; i < ${steps}; i++) { ${body} }\n  return sum;\n}\n`;
  });
  return `import { list, table, text } from "./data.js";\n${functions.join("")}`;
}

function benchFile(module: string): string {
  return `import { Bench } from "tinybench";
import * as library from "./${module}";
const bench = new Bench();
for (const [name, run] of Object.entries(library)) bench.add(name, run);
`;
}

function git(folder: string, ...args: string[]): void {
  const author = ["-c", "user.name=study", "-c", "user.email=study@example.invalid"];
  execFileSync("git", [...author, ...args], { cwd: folder, env: isolatedEnv(), stdio: "ignore" });
}

function commit(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  git(folder, "add", "--", ...Object.keys(files));
  git(folder, "commit", "--no-gpg-sign", "-m", "change");
}

function repository(folder: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(join(folder, "node_modules"));
  const tinybench = join("node_modules", "tinybench");
  symlinkSync(join(PACKAGE, tinybench), join(folder, tinybench), "junction");
  git(folder, "init");
  commit(folder, { "package.json": '{ "type": "module" }\n', ...files });
}

interface Gated {
  readonly code: number | null;
  readonly rows: readonly TimingRow[];
  /** Wall time, including the builds. */
  readonly seconds: number;
}

function gate(folder: string, ...flags: string[]): Gated {
  const main = join(PACKAGE, "dist/cli/main.js");
  const args = [main, "gate", "--base", "HEAD~1", "--json", "--no-report", ...flags];
  const start = performance.now();
  const ran = spawnSync(process.execPath, args, {
    cwd: folder,
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (ran.stdout === "") throw new Error(ran.stderr);
  const rows = ran.stdout
    .trim()
    .split("\n")
    .slice(1)
    .map((line) => JSON.parse(line) as TimingRow);
  return {
    code: ran.status,
    rows: rows.filter(({ scope, kind }) => scope !== "canary" && ["wall", "count"].includes(kind)),
    seconds: (performance.now() - start) / 1000,
  };
}

type Outcome = readonly [isRight: boolean, seconds: number, detail: string];

function libraryIn(folder: string, benches = BENCHES): void {
  const lib = library(undefined, benches);
  repository(folder, { "data.js": DATA, "lib.js": lib, "lib.bench.js": benchFile("lib.js") });
}

/** An unused export makes every row suspect, so all are timed although their code is equal. */
function equalCode(folder: string, run: number, flags: readonly string[]): Outcome {
  libraryIn(folder, Number(values.rows));
  commit(folder, { "data.js": `${DATA}export const unused = 1;\n` });
  const { code, rows, seconds } = gate(folder, ...flags, "--seed", String(run + 1));
  const states = Map.groupBy(rows, ({ verdict }) => verdict.state);
  const timed = rows.filter(({ rounds }) => rounds.length > 0).length;
  const isRight = code === 0 && !states.has("improved") && timed === Number(values.rows);
  const counts = [...states].map(([state, { length }]) => `${length} ${state}`);
  return [isRight, seconds, `${timed} rows timed: ${counts.join(", ")}`];
}

/** One function of the library gets more work. It must be the only slower row, and be named with its line. */
function slowdown(folder: string, run: number, share: number, flags: readonly string[]): Outcome {
  const index = (7 * run + 3) % BENCHES;
  libraryIn(folder);
  commit(folder, { "lib.js": library([index, share]) });
  const { code, rows, seconds } = gate(folder, ...flags, "--seed", String(run + 1));
  const slower = rows.filter(({ verdict }) => verdict.state === "regressed");
  const { name, file, line } = slower[0]?.work?.functions[0] ?? {};
  const isNamed = name === `job${index}` && file === "lib.js" && line === 2 + 5 * index;
  const change = (100 * Math.expm1(slower[0]?.verdict.delta ?? NaN)).toFixed(2);
  return [
    code === 1 && slower.length === 1 && isNamed,
    seconds,
    `${name} ${file}:${line} ${change} %`,
  ];
}

interface Part {
  readonly goal: string;
  /** The share of runs that must be right, and the time limit of each. */
  readonly share: number;
  readonly seconds: number;
  readonly run: (folder: string, run: number) => Outcome;
}

const COST: Readonly<Record<string, Part>> = {
  twice: {
    goal: "a 2x slowdown is confirmed",
    share: 1,
    seconds: 15,
    run(folder, run) {
      libraryIn(folder, 1);
      commit(folder, { "lib.js": library([0, 1], 1) });
      const { code, rows, seconds } = gate(folder, "--seed", String(run + 1));
      const { rounds, verdict } = rows[0]!;
      const factor = Math.exp(verdict.delta ?? NaN).toFixed(2);
      return [code === 1, seconds, `${factor} times as long, in ${rounds.length} rounds`];
    },
  },
  harmless: {
    goal: "a commit that changes only comments and docs passes, with 20 benchmarks",
    share: 1,
    seconds: 15,
    run(folder, run) {
      libraryIn(folder);
      const commented = library().replaceAll("++) {", `++) { /* note ${run} */\n`);
      commit(folder, { "lib.js": commented, "README.md": "# Jobs\n" });
      const { code, rows, seconds } = gate(folder, "--strict");
      const same = rows.filter(({ verdict }) => verdict.reason === "same-work").length;
      return [code === 0, seconds, `${same} of ${rows.length} benchmarks do the same work`];
    },
  },
  percent: {
    goal: "1 % more work in one of 20 benchmarks is found by --count --floor 0.5",
    share: 1,
    seconds: Infinity,
    run: (folder, run) => slowdown(folder, run, 0.01, ["--count", "--floor", "0.5"]),
  },
  equal: {
    goal: `${values.rows} unchanged benchmarks raise no false alarm`,
    share: 1,
    seconds: Infinity,
    run: (folder, run) => equalCode(folder, run, []),
  },
  "equal-count": {
    goal: `${values.rows} unchanged benchmarks raise no false alarm with --count`,
    share: 1,
    seconds: Infinity,
    run: (folder, run) => equalCode(folder, run, ["--count"]),
  },
};

const PARTS: Readonly<Record<string, Part>> = {
  ...COST,
  docs: {
    goal: "this repository, only docs changed: all benchmarks decided",
    share: 1,
    seconds: 120,
    run(folder) {
      git(folder, "clone", "--shared", PACKAGE, ".");
      symlinkSync(join(PACKAGE, "node_modules"), join(folder, "node_modules"), "junction");
      appendFileSync(join(folder, "README.md"), "\nOne more line.\n");
      commit(folder, { "README.md": readFileSync(join(folder, "README.md"), "utf8") });
      const { code, rows, seconds } = gate(folder, "--strict");
      const same = rows.filter(({ verdict }) => verdict.reason === "same-work").length;
      return [code === 0, seconds, `${same} of ${rows.length} benchmarks do the same work`];
    },
  },
  count: {
    goal: "5 % more work in one of 20 benchmarks: --count names the function",
    share: 1,
    seconds: 60,
    run: (folder, run) => slowdown(folder, run, 0.05, ["--count"]),
  },
  comment: {
    goal: "an edited comment passes --count --strict",
    share: 1,
    seconds: 60,
    run(folder, run) {
      libraryIn(folder);
      commit(folder, { "lib.js": library().replaceAll("++) {", `++) { /* note ${run} */\n`) });
      const { code, rows, seconds } = gate(folder, "--count", "--strict", "--floor", "0");
      return [
        code === 0,
        seconds,
        `${rows.filter(({ work }) => work?.isEqual).length} equal counts`,
      ];
    },
  },
  time: {
    goal: "10 % more work in one of 20 benchmarks is confirmed by time",
    share: 0.9,
    seconds: 180,
    run: (folder, run) => slowdown(folder, run, 0.1, ["--budget", "170s"]),
  },
  blind: {
    goal: "a longer sort and cache misses: found by time or undecided, never the same work",
    share: 1,
    seconds: Infinity,
    run(folder, run) {
      const settings = '{ "keys": 2000, "stride": 1 }';
      repository(folder, {
        "settings.json": settings,
        "lib.js": BLIND,
        "lib.bench.js": benchFile("lib.js"),
      });
      commit(folder, { "settings.json": '{ "keys": 2600, "stride": 4099 }' });
      const { rows, seconds } = gate(folder, "--budget", "2m", "--seed", String(run + 1));
      const states = rows.map(({ verdict }) => verdict.state);
      const isUnseen = rows.every(({ work }) => work?.isEqual === true);
      const isRight = states.every((state) => state === "regressed" || state === "inconclusive");
      return [isRight && isUnseen, seconds, states.join(", ")];
    },
  },
};

function study(name: string, { goal, share, seconds, run }: Part): boolean {
  console.log(`\n${name}: ${goal}`);
  const passed = Array.from({ length: Number(values.runs) }, (_, index) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "hearsay-study-"));
    const [isRight, took, detail] = run(folder.path, index);
    const load = loadavg()[0]!.toFixed(1);
    console.log(
      `  ${isRight ? "right" : "WRONG"} in ${took.toFixed(0)} s at load ${load}: ${detail}`,
    );
    return isRight && took <= seconds;
  }).filter(Boolean).length;
  const isMet = passed >= share * Number(values.runs);
  const limit = seconds === Infinity ? "" : ` within ${seconds} s`;
  console.log(`  ${isMet ? "met" : "MISSED"}: ${passed} of ${values.runs} runs right${limit}`);
  return isMet;
}

const named = positionals.flatMap((name) => (name === "cost" ? Object.keys(COST) : [name]));
const names = named.length > 0 ? named : Object.keys(PARTS);
const unknown = names.find((name) => !(name in PARTS));
if (unknown !== undefined)
  throw new Error(`parts are ${Object.keys(PARTS).join(", ")}, got ${unknown}`);
// Each ends by itself when this process is gone.
const BUSY = `for (const parent = process.ppid; ; process.kill(parent, 0)) for (let i = 0; i < 1e8; i++);`;
const busy = Array.from({ length: Number(values.load) }, () =>
  spawn(process.execPath, ["-e", BUSY], { stdio: "ignore" }),
);
try {
  console.log(
    `${cpus().length} x ${cpus()[0]?.model}, Node ${process.version}, ${busy.length} busy processes`,
  );
  if (names.map((name) => study(name, PARTS[name]!)).includes(false)) process.exitCode = 1;
} finally {
  for (const child of busy) child.kill();
}
