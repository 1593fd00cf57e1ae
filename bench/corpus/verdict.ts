/** Runs the gate on a pair, and holds its verdict against the truth. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import type { TimingRow } from "../../src/records/timing/record.js";
import { root } from "../built.ts";
import type { Pair } from "./pair.ts";

export interface Outcome {
  /** The state of the row, or its status if it was not measured. */
  readonly verdict: string;
  /** The figures of usage that rose. */
  readonly rises: readonly string[];
  readonly seconds: number;
  /** What contradicts the truth; empty: nothing. */
  readonly faults: readonly string[];
}

/** "inconclusive" contradicts nothing. */
const WRONG: Readonly<Record<Pair["time"], readonly string[]>> = {
  slower: ["improved", "equivalent"],
  faster: ["regressed", "equivalent"],
  same: ["regressed", "improved"],
  any: [],
};

/** The head's time divided by the base's, in a plain loop that uses nothing of hearsay. */
export function plainRatio(folders: readonly string[]): number {
  const loop = join(import.meta.dirname, "plain-loop.ts");
  return Number(execFileSync(process.execPath, [loop, ...folders], { encoding: "utf8" }));
}

/** Runs the gate on the last commit of a repository, and gives its rows without the canaries. */
export function gateRows(folder: string, flags: readonly string[]) {
  const args = ["gate", "--base", "HEAD~1", "--json", "--no-report", ...flags];
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, "dist/cli/main.js"), ...args],
    { cwd: folder, encoding: "utf8", env: { ...process.env, GITHUB_STEP_SUMMARY: "" } },
  );
  const rows = stdout
    .trimEnd()
    .split("\n")
    .slice(1)
    .map((line) => JSON.parse(line) as TimingRow)
    .filter(({ scope }) => scope !== "canary");
  return { rows, status, stderr };
}

/** @param folder a repository with both commits of the pair */
export function runGate(pair: Pair, folder: string, flags: readonly string[]): Outcome {
  const build = pair.build === undefined ? [] : ["--build", pair.build];
  const start = performance.now();
  const { rows, status, stderr } = gateRows(folder, [...build, ...flags]);
  const seconds = (performance.now() - start) / 1000;
  if (rows.length === 0)
    return { verdict: `exit ${status}`, rises: [], seconds, faults: [stderr.trim()] };
  const row = rows.find(({ kind }) => kind !== "usage")!;
  const verdict = row.status === "measured" ? row.verdict.state : row.status;
  const rises = rows
    .filter(({ kind, verdict: { state } }) => kind === "usage" && state === "advisory")
    .map(({ metric }) => metric);
  const flaws: readonly string[] = row.flaws?.map(({ kind }) => kind) ?? [];
  // The short timing of --count may end before calls are seen to get slower.
  const wanted = pair.flaws.filter((kind) => kind !== "slowing" || !flags.includes("--count"));
  const faults = [
    ...wanted.filter((kind) => !flaws.includes(kind)).map((kind) => `no warning "${kind}"`),
    ...flaws.filter((kind) => !pair.flaws.includes(kind)).map((kind) => `warning "${kind}"`),
    ...(row.status !== "measured" || WRONG[pair.time].includes(verdict) ? [verdict] : []),
    ...(status === (verdict === "regressed" ? 1 : 0) ? [] : [`exit ${status}`]),
    ...pair.rises.filter((name) => !rises.includes(name)).map((name) => `no rise of ${name}`),
    // Slower code may need more memory too. Equal code must not.
    ...(pair.time === "same" ? rises.filter((name) => !pair.rises.includes(name)) : []),
  ];
  return { verdict, rises, seconds, faults };
}
