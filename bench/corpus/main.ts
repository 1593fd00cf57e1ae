/**
 * `npm run corpus -- [NAME...]` runs the gate on pairs of commits whose truth is known, with and without `--count`. It
 * prints verdict and seconds for each, and exits with 1 when a verdict is wrong.
 *   --truth    times each pair in a plain loop instead, and compares that with its file
 */
import { execSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { temporaryFolder } from "../built.ts";
import { readPairs, writeRepository, type Pair } from "./pair.ts";
import { plainRatio, runGate, type Outcome } from "./verdict.ts";

/** A plain loop on a shared machine cannot prove smaller changes. */
const CLEAR = 1.1;

const { values, positionals } = parseArgs({
  options: { truth: { type: "boolean" } },
  allowPositionals: true,
});
const all = readPairs();
const unknown = positionals.find((name) => !all.some((pair) => pair.name === name));
if (unknown !== undefined) throw new Error(`there is no pair "${unknown}"`);
const pairs = all.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const top = temporaryFolder("corpus");

function folderOf(pair: Pair, side: "base" | "head"): string {
  const folder = join(top, `${pair.name}-${side}`);
  writeRepository(pair, folder, side);
  return folder;
}

function printLine(name: string, time: string, ratio: string, ...cells: string[]): void {
  const rest = cells.map((cell) => cell.padEnd(20)).join("");
  console.log(`${name.padEnd(18)}${time.padEnd(7)}${ratio.padStart(6)}  ${rest}`.trimEnd());
}

/** @returns whether the plain loop agrees with the file */
function printTruth(pair: Pair): boolean {
  const folders = [folderOf(pair, "base"), folderOf(pair, "head")];
  for (const cwd of folders) if (pair.build !== undefined) execSync(pair.build, { cwd });
  const ratio = plainRatio(folders);
  const found = ratio > CLEAR ? "slower" : ratio < 1 / CLEAR ? "faster" : "same";
  const agrees = pair.time === "any" || pair.time === found;
  printLine(
    pair.name,
    pair.time,
    String(Number(ratio.toPrecision(3))),
    agrees ? "" : `WRONG: ${found}`,
  );
  return agrees;
}

/** @returns whether both verdicts are right */
function printVerdicts(pair: Pair): boolean {
  const folder = folderOf(pair, "head");
  const outcomes = [runGate(pair, folder, []), runGate(pair, folder, ["--count"])];
  const cell = ({ verdict, seconds }: Outcome): string => `${verdict} ${seconds.toFixed(0)} s`;
  printLine(
    pair.name,
    pair.time,
    String(pair.plain),
    ...outcomes.map(cell),
    outcomes[0]!.rises.join(" "),
  );
  const faults = outcomes.flatMap((outcome, at) =>
    outcome.faults.map((fault) => `${at === 0 ? "gate" : "gate --count"}: ${fault}`),
  );
  for (const fault of faults) console.log(`  WRONG, ${fault}`);
  return faults.length === 0;
}

printLine("pair", "truth", "ratio", ...(values.truth ? [] : ["gate", "gate --count", "rose"]));
const wrong = pairs.filter((pair) => !(values.truth ? printTruth(pair) : printVerdicts(pair)));
console.log(`${pairs.length} pairs, ${wrong.length} wrong`);
process.exitCode = wrong.length === 0 ? 0 : 1;
