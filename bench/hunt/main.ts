/**
 * `npm run hunt -- [NAME ...] [--seed N] [--cases N]`: how many cases `hearsay hunt` needs for each known bug, and whether
 * the same nodes pass without one. A name is a bug, or `bugs`, `libraries`, `fixed` or `sound`. Exit code 1: an aim was
 * missed. The aims count cases, so they are the same on every machine. docs/optional/hunt.md has a summary.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import type { Failure, HuntResult } from "../../src/optional/hunt/records/record.js";
import { root, runHearsay, temporaryFolder } from "../built.ts";
import { BUGS, FIXED_BUGS, FIXED_FOLDER, LIBRARY_BUGS, type Bug, type FixedBug } from "./bugs.ts";

const WORKERS = 2;
/** The cases within which a bug must be found: about a minute's worth on two cores. Real libraries are slower. */
const BUDGET = { own: 1000, library: 100 } as const;
const MISSES_MAX = 1;
const PARTS = ["bugs", "libraries", "fixed", "sound"];
/** The cases that code without a bug must pass. Real libraries take longer for each. */
const CASES = { sound: "1000", fixed: "300" } as const;

const { values: flags, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    cases: { type: "string" },
  },
});
const out = temporaryFolder("hunt");
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function hunt(file: string, ...more: string[]): HuntResult {
  const common = ["--json", "--seed", flags.seed, "--workers", WORKERS, "--out", out];
  return JSON.parse(
    runHearsay(["hunt", join(root, file), ...common, ...more]).stdout,
  ) as HuntResult;
}

function printRow(...cells: readonly (string | number)[]): void {
  const [name, ...others] = cells.map(String);
  console.log(name!.padEnd(26) + others.map((cell) => cell.padStart(11)).join(""));
}

const caseText = ({ repeat }: Failure): string => repeat.slice(2).join(" ");

function printFailure(failure: Failure): void {
  console.log(`  ${failure.kind}: ${failure.law}\n  ${caseText(failure)}`);
}

/** Hunts until the first failure, and prints it. */
function find(
  { file, name }: Pick<Bug, "file" | "name">,
  cases: number,
  ...more: string[]
): HuntResult {
  const result = hunt(file, "--cases", String(cases), "--fail-fast", ...more);
  const time = seconds(result.elapsedMs);
  const [failure] = result.failures;
  if (failure === undefined) printRow(name, `> ${cases}`, "", "", time);
  else {
    printRow(name, failure.found.number, failure.case.nodes, failure.case.faults.length, time);
    printFailure(failure);
  }
  return result;
}

function printAim(text: string, isMet: boolean): void {
  console.log(`${text}: ${isMet ? "target met" : "TARGET MISSED"}\n`);
  if (!isMet) process.exitCode = 1;
}

const HEAD = ["bug", "cases", "nodes", "faults", "time"];

function measureBugs(bugs: readonly Bug[]): void {
  printRow(...HEAD);
  // A node that throws, or a trial that hangs, is not the bug.
  const found = bugs.filter((bug) =>
    find(bug, BUDGET.own, "--set", `${bug.name}=1`).failures.some(({ kind }) =>
      ["always", "stuck"].includes(kind),
    ),
  );
  const allowed = bugs.length === BUGS.length ? MISSES_MAX : 0;
  const text = `${found.length} of ${bugs.length} found within ${BUDGET.own} cases`;
  printAim(text, found.length + allowed >= bugs.length);
}

function hasPackages(folder: string): boolean {
  if (existsSync(join(root, folder, "node_modules"))) return true;
  printAim(`First run npm ci --ignore-scripts --prefix ${folder}`, false);
  return false;
}

function measureLibraries(bugs: readonly Bug[]): void {
  if (!hasPackages("docs/nodes")) return;
  printRow(...HEAD);
  const found = bugs.filter((bug) =>
    find(bug, BUDGET.library).failures.some(({ law }) => law === bug.law),
  );
  const text = `${found.length} of ${bugs.length} found within ${BUDGET.library} cases`;
  printAim(text, found.length === bugs.length);
}

function versionOf(alias: string): string {
  const file = join(root, FIXED_FOLDER, "node_modules", alias, "package.json");
  const { name, version } = JSON.parse(readFileSync(file, "utf8")) as Record<string, string>;
  return `${name} ${version}`;
}

function measureFixed(bugs: readonly FixedBug[]): void {
  if (!hasPackages(FIXED_FOLDER)) return;
  const fileOf = (name: string): string => `${FIXED_FOLDER}/${name}.node.ts`;
  printRow(...HEAD);
  const found = bugs.filter(({ name, alias = name, symptom }) =>
    find({ name: versionOf(`${alias}-bug`), file: fileOf(name) }, BUDGET.library).failures.some(
      ({ kind, law }) => kind !== "slow" && symptom.test(law),
    ),
  );
  const text = `${found.length} of ${bugs.length} found within ${BUDGET.library} cases`;
  printAim(text, found.length === bugs.length);
  const cases = ["--set", "fixed=1", "--cases", flags.cases ?? CASES.fixed];
  const nodes = bugs.map(({ name, alias = name }) => ({
    name: versionOf(`${alias}-fixed`),
    file: fileOf(name),
  }));
  measurePasses("with the fix", nodes, cases);
}

function measureSound(): void {
  const files = [...new Set(BUGS.map(({ file }) => file))];
  const nodes = files.map((file) => ({ name: basename(file), file }));
  measurePasses("without a bug", nodes, ["--cases", flags.cases ?? CASES.sound]);
}

function measurePasses(
  title: string,
  nodes: readonly Pick<Bug, "file" | "name">[],
  more: readonly string[],
): void {
  printRow(title, "cases", "simulated", "time");
  const passed = nodes.filter(({ name, file }) => {
    const { verdict, failures, tried, elapsedMs } = hunt(file, ...more);
    const hours = `${(tried.simulated / 3.6e6).toFixed(1)} h`;
    printRow(name, tried.cases, hours, seconds(elapsedMs));
    console.log(`  ${verdict}`);
    failures.forEach(printFailure);
    return verdict === "passed";
  });
  printAim(`${passed.length} of ${nodes.length} passed`, passed.length === nodes.length);
}

const known = [...PARTS, ...[...BUGS, ...LIBRARY_BUGS, ...FIXED_BUGS].map(({ name }) => name)];
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`unknown group or bug ${unknown}; choose from ${known.join(", ")}`);
  process.exit(2);
}
const isChosen = (...any: string[]): boolean =>
  names.length === 0 || any.some((name) => names.includes(name));
const own = BUGS.filter(({ name }) => isChosen("bugs", name));
const ofLibraries = LIBRARY_BUGS.filter(({ name }) => isChosen("libraries", name));
const fixed = FIXED_BUGS.filter(({ name }) => isChosen("fixed", name));

console.log(`Seed ${flags.seed}, Node ${process.version}\n`);
if (own.length > 0) measureBugs(own);
if (ofLibraries.length > 0) measureLibraries(ofLibraries);
if (fixed.length > 0) measureFixed(fixed);
if (isChosen("sound")) measureSound();
