/**
 * `npm run hunt -- [NAME ...] [--seed N] [--cases N] [--write]`: how long `hearsay check --hunt` needs for each known bug, and
 * whether the same nodes pass without one. A name is a bug, or `bugs`, `libraries` or `sound`. `--write` puts the
 * results into docs/hunt-results.md. Exit code 1: an aim was missed.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import type { Failure, HuntResult } from "../../src/records/hunt/record.js";
import { root, runHearsay, temporaryFolder } from "../built.ts";
import { withPart } from "../../tools/docs/generated.ts";
import { BUGS, LIBRARY_BUGS, type Bug } from "./bugs.ts";

/** The aims hold for two cores. */
const WORKERS = 2;
const BUDGET_S = 60;
const MISSES_MAX = 1;
const PARTS = ["bugs", "libraries", "sound"];

const { values: flags, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    cases: { type: "string", default: "1000" },
    write: { type: "boolean" },
  },
});
/** The lines of the page's tables. */
const page: string[] = [];
const out = temporaryFolder("hunt");
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function hunt(file: string, ...more: string[]): HuntResult {
  const common = ["--hunt", "--json", "--seed", flags.seed, "--workers", WORKERS, "--out", out];
  return JSON.parse(
    runHearsay(["check", join(root, file), ...common, ...more]).stdout,
  ) as HuntResult;
}

function printRow(cells: readonly (string | number)[], note = ""): void {
  const [name, ...others] = cells.map(String);
  console.log(name!.padEnd(22) + others.map((cell) => cell.padStart(11)).join(""));
  page.push(`| ${[...cells, note].join(" | ")} |`);
}

function printHead(cells: readonly string[], note: string): void {
  page.push("");
  printRow(cells, note);
  page.push(`|---|${"--:|".repeat(cells.length - 1)}---|`);
}

const caseText = ({ repeat }: Failure): string => repeat.slice(2).join(" ");

function printFailure(failure: Failure): void {
  console.log(`  ${failure.kind}: ${failure.law}\n  ${caseText(failure)}`);
}

/** Hunts until the first failure, and prints it. */
function find({ file, name }: Bug, ...more: string[]): HuntResult {
  const result = hunt(file, "--budget", `${BUDGET_S}s`, "--fail-fast", ...more);
  const [failure] = result.failures;
  if (failure === undefined) printRow([name, "not found", result.tried.cases, "", "", ""]);
  else {
    const { elapsedMs, number } = failure.found;
    const shrunk = [failure.case.nodes, failure.case.faults.length];
    const faults = caseText(failure).match(/--\S+ \S+@\S+/g) ?? [];
    const cells = [name, seconds(elapsedMs), number, seconds(result.elapsedMs), ...shrunk];
    printRow(cells, faults.map((fault) => `\`${fault}\``).join(" "));
    printFailure(failure);
  }
  return result;
}

function printAim(text: string, isMet: boolean): void {
  console.log(`${text}: ${isMet ? "aim met" : "AIM MISSED"}\n`);
  if (!isMet) process.exitCode = 1;
}

const HEAD = ["bug", "found in", "cases", "shrunk by", "nodes", "faults"];

function measureBugs(bugs: readonly Bug[]): void {
  printHead(HEAD, "smallest schedule");
  // A node that throws, or a trial that hangs, is not the bug.
  const found = bugs.filter((bug) =>
    find(bug, "--set", `${bug.name}=1`).failures.some(({ kind }) =>
      ["always", "stuck"].includes(kind),
    ),
  );
  const allowed = bugs.length === BUGS.length ? MISSES_MAX : 0;
  const text = `${found.length} of ${bugs.length} found within ${BUDGET_S} s`;
  printAim(text, found.length + allowed >= bugs.length);
}

function measureLibraries(bugs: readonly Bug[]): void {
  if (!existsSync(join(root, "docs", "nodes", "node_modules")))
    return printAim("First run npm ci --ignore-scripts --prefix docs/nodes", false);
  printHead(HEAD, "smallest schedule");
  const found = bugs.filter((bug) => {
    const { failures, elapsedMs } = find(bug);
    const isIt = failures.some(({ law, case: one }) => law === bug.law && one.faults.length === 1);
    return isIt && elapsedMs <= 1000 * BUDGET_S;
  });
  const text = `${found.length} of ${bugs.length} shrunk to one fault within ${BUDGET_S} s`;
  printAim(text, found.length === bugs.length);
}

function measureSound(): void {
  printHead(["without a bug", "time", "cases", "simulated"], "verdict");
  const files = [...new Set(BUGS.map(({ file }) => file))];
  const passed = files.filter((file) => {
    const { verdict, failures, tried, elapsedMs } = hunt(file, "--cases", flags.cases);
    const hours = `${(tried.simulated / 3.6e6).toFixed(1)} h`;
    printRow([basename(file), seconds(elapsedMs), tried.cases, hours], verdict);
    console.log(`  ${verdict}`);
    failures.forEach(printFailure);
    return verdict === "passed";
  });
  printAim(`${passed.length} of ${files.length} passed`, passed.length === files.length);
}

const known = [...PARTS, ...[...BUGS, ...LIBRARY_BUGS].map(({ name }) => name)];
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`no part or bug ${unknown}; there are ${known.join(", ")}`);
  process.exit(2);
}
const isChosen = (...any: string[]): boolean =>
  names.length === 0 || any.some((name) => names.includes(name));
const own = BUGS.filter(({ name }) => isChosen("bugs", name));
const ofLibraries = LIBRARY_BUGS.filter(({ name }) => isChosen("libraries", name));

const machine = `${availableParallelism()} cores of ${cpus()[0]?.model.trim()}, Node ${process.version}`;
const setting = `Seed ${flags.seed}, ${WORKERS} workers, ${machine}.`;
console.log(`${setting}\n`);
if (own.length > 0) measureBugs(own);
if (ofLibraries.length > 0) measureLibraries(ofLibraries);
if (isChosen("sound")) measureSound();
if (flags.write === true) {
  const file = join(root, "docs", "hunt-results.md");
  const results = `${setting}\n${page.join("\n")}`;
  writeFileSync(file, withPart(readFileSync(file, "utf8"), "npm run hunt -- --write", results));
}
