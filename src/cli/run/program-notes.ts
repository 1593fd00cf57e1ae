/** Prints what happened to nodes that run a user's program: which ones died and why, and their logs. */
import { commandText } from "../../report/command-text.js";
import { withNodeNames } from "../../shared/node-names.js";
import { trialArguments } from "../../runs/replay-command.js";
import type { ProgramOutput } from "../../optional/own-code/programs/output.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** The most deaths that are listed for one trial. Further deaths usually have the same causes. */
const DEATHS_MAX = 3;

/** The text for one finished trial. */
interface TrialText {
  readonly lines: readonly string[];
  /** The command that reproduces the trial's first death, if there is one. */
  readonly repeatLine: string | undefined;
}

/**
 * Returns a callback that prints each trial's output. Trials may finish in any order, so it buffers them and prints in
 * seed order. A trial that fails never calls it, so the trials with later seeds are not printed. Only the first death
 * of the run gets a command that reproduces it.
 */
export function programPrinter(
  scenario: Scenario,
  isLogged: boolean,
  print: (line: string) => void,
): (seed: number, output: ProgramOutput) => void {
  const waitingBySeed = new Map<number, TrialText>();
  let nextSeed = scenario.seed;
  let hasPrintedRepeat = false;
  return (seed, output) => {
    const log = isLogged ? logLines(seed, output.log, scenario.nodes) : [];
    waitingBySeed.set(seed, {
      lines: [...log, ...deathLines(seed, output)],
      repeatLine: repeatLineOf(scenario, seed, output),
    });
    while (waitingBySeed.has(nextSeed)) {
      const { lines, repeatLine } = waitingBySeed.get(nextSeed)!;
      for (const line of lines) print(line);
      if (repeatLine !== undefined && !hasPrintedRepeat) {
        print(repeatLine);
        hasPrintedRepeat = true;
      }
      waitingBySeed.delete(nextSeed);
      nextSeed++;
    }
  };
}

export function logLines(seed: number, log: readonly string[], nodes: number): string[] {
  return log.map((line) => `seed ${seed}: ${withNodeNames(line, nodes)}`);
}

function repeatLineOf(
  scenario: Scenario,
  seed: number,
  { crashes: deaths }: ProgramOutput,
): string | undefined {
  const [firstDeath] = deaths;
  if (firstDeath === undefined) return undefined;
  const args = trialArguments(scenario, seed, firstDeath.ms);
  return args === undefined ? undefined : `  repeat: ${commandText(args)}`;
}

function deathLines(seed: number, { crashes: deaths }: ProgramOutput): string[] {
  const lines = deaths.slice(0, DEATHS_MAX).map(({ node, ms, cause }) => {
    return `seed ${seed}: node ${node} died after ${(ms / 1000).toFixed(3)} s: ${cause}`;
  });
  const more = deaths.length - lines.length;
  if (more > 0) lines.push(`seed ${seed}: ${more} more nodes died`);
  return lines;
}
