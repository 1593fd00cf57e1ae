/**
 * `npm run bench -- --against DIR --models`: each model on WASM, in this build and in another. Both run at the same time
 * on one core and are timed by CPU time, so a change in the machine's speed affects both (duet benchmarking; Bulej et
 * al., ICPE 2020).
 */
import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { RunRecord } from "../../src/records/run/record.js";
import type * as Intervals from "../../src/shared/statistics/interval.js";
import { loadBuilt, root, THREAD_CLOCK } from "../built.ts";
import { chosenModels, modelFile } from "./models.ts";
import { runArguments } from "./sides.ts";
import { figure, inTurn, type Sizes } from "./table.ts";

/** The first trial warms up the compilers and the memory; the other two are timed. */
const TRIAL_FLAGS = "--backend wasm --workers 1 --trials 3";

/** The command that starts Node on one core: the first that this process may use. Plain Node without `taskset`. */
function pinnedNode(): string[] {
  const { stdout, status } = spawnSync("taskset", ["-cp", `${process.pid}`], { encoding: "utf8" });
  const core = status === 0 ? /: (\d+)/.exec(stdout)?.[1] : undefined;
  if (core !== undefined) return ["taskset", "-c", core, process.execPath];
  console.error("Without taskset the builds do not share a core, so expect wider intervals.");
  return [process.execPath];
}

/** Mean CPU time of the timed trials, in ms. */
async function trialMs(node: string[], copy: string, args: string[]): Promise<number> {
  const [program, ...words] = [...node, ...THREAD_CLOCK, join(copy, "dist/cli/main.js"), ...args];
  const { stdout } = await promisify(execFile)(program!, words, { maxBuffer: 2 ** 30 });
  const [, second, third] = (JSON.parse(stdout) as RunRecord).arms[0]!.trials;
  return (second!.elapsedMs + third!.elapsedMs) / 2;
}

/** The cells of one model: both times, and their ratio with its interval. */
async function compare(node: string[], other: string, args: string[], pairs: number) {
  const { pairedRatio } = await loadBuilt<typeof Intervals>("statistics/interval.js");
  const oursMs: number[] = [];
  const otherMs: number[] = [];
  for (let turn = 0; turn < pairs; turn++) {
    const started = inTurn(turn, {
      ours: () => trialMs(node, root, args).then((ms) => oursMs.push(ms)),
      other: () => trialMs(node, other, args).then((ms) => otherMs.push(ms)),
    });
    await Promise.all(Object.values(started));
  }
  const { ratio, ci95 } = pairedRatio(oursMs, otherMs)!;
  const interval = ci95[0] === null ? "-" : ci95.map((end) => end!.toFixed(3)).join(" to ");
  return [figure(oursMs), figure(otherMs), ratio.toFixed(3), interval];
}

function printLine(name: string, cells: readonly string[]): void {
  console.log(name.padEnd(22) + cells.map((cell) => ` ${cell.padStart(13)}`).join(""));
}

/**
 * Prints each row as soon as it is measured. A model that fails in either build gets no row, and the exit code is 1.
 * @param names models to run; none = all
 */
export async function printModelsAgainst(
  other: string,
  names: readonly string[],
  { nodes = 1e6, pairs }: Sizes,
): Promise<void> {
  const node = pinnedNode();
  printLine("model", ["this ms", "other ms", "this / other", "95 % interval"]);
  for (const name of await chosenModels(names)) {
    const args = runArguments(modelFile(name, nodes), TRIAL_FLAGS);
    try {
      printLine(name, await compare(node, other, args, pairs));
    } catch (error) {
      console.error(`${name}: ${(error as Error).message}`);
      process.exitCode = 1;
    }
  }
}
