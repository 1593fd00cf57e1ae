/** Prints what happened to nodes that run a user's program: which ones died and why, and their logs. */
import { commandText } from "../../report/command-text.js";
import { withNodeNames } from "../../shared/node-names.js";
import { trialArguments } from "../../simulator/hunt/repeat.js";
import type { ProgramOutput } from "../../simulator/programs/output.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** Further deaths in one trial usually have the same causes. */
const DEATHS_MAX = 3;
const REPEAT = "  repeat: ";

/**
 * Returns a callback that prints each trial's output. Trials may finish in any order, so it buffers them and prints in
 * seed order; nothing is then printed after a trial that fails. Only the first death gets a command that reproduces it.
 */
export function programPrinter(
  scenario: Scenario,
  isLogged: boolean,
  print: (line: string) => void,
): (seed: number, output: ProgramOutput) => void {
  const linesBySeed = new Map<number, readonly string[]>();
  let nextSeed = scenario.seed;
  let hasPrintedRepeat = false;
  const repeatLines = (seed: number, { crashes: [first] }: ProgramOutput): string[] => {
    const args = first && trialArguments(scenario, seed, first.ms);
    return args === undefined ? [] : [`${REPEAT}${commandText(args)}`];
  };
  return (seed, output) => {
    const log = isLogged ? logLines(seed, output.log, scenario.nodes) : [];
    linesBySeed.set(seed, [...log, ...deathLines(seed, output), ...repeatLines(seed, output)]);
    while (linesBySeed.has(nextSeed)) {
      for (const line of linesBySeed.get(nextSeed)!) {
        const isRepeatLine = line.startsWith(REPEAT);
        if (isRepeatLine && hasPrintedRepeat) continue;
        print(line);
        if (isRepeatLine) hasPrintedRepeat = true;
      }
      linesBySeed.delete(nextSeed);
      nextSeed++;
    }
  };
}

export function logLines(seed: number, log: readonly string[], nodes: number): string[] {
  return log.map((line) => `seed ${seed}: ${withNodeNames(line, nodes)}`);
}

function deathLines(seed: number, { crashes }: ProgramOutput): string[] {
  const deaths = crashes.slice(0, DEATHS_MAX).map(({ node, ms, cause }) => {
    return `seed ${seed}: node ${node} died after ${(ms / 1000).toFixed(3)} s: ${cause}`;
  });
  const more = crashes.length - deaths.length;
  return [...deaths, ...(more > 0 ? [`seed ${seed}: ${more} more nodes died`] : [])];
}
