/** When a trial fails, prints its log and adds the command that reproduces it to the error. */
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { inLines, TrialFailure } from "../../shared/errors.js";
import { nodeNoteLines } from "../../shared/node-notes.js";
import { trialArguments } from "../../simulator/hunt/repeat.js";
import { failedTrialOf } from "../../simulator/run/trials.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { logLines } from "./program-notes.js";

/**
 * @param run a command that may throw the failure, or have it as its `exit`
 * @param isLogged whether to print the nodes' log (--log)
 */
export async function withRepeatLine(
  run: Promise<Result>,
  isLogged: boolean,
  { note }: Context,
): Promise<Result> {
  const explainFailure = (error: Error): Error => {
    const trial = failedTrialOf(error);
    if (trial === undefined) return error;
    const { scenario, seed, log, at } = trial;
    if (isLogged) for (const line of logLines(seed, log, scenario.nodes)) note(printable(line));
    for (const line of nodeNoteLines(trial)) note(printable(line));
    const args = trialArguments(scenario, seed, at);
    // An error that `inLines` made keeps its message as separate lines.
    const { lines = [error.message] } = error as { readonly lines?: readonly string[] };
    return args === undefined
      ? error
      : inLines(TrialFailure, [...lines, `repeat: ${commandText(args)}`]);
  };
  const result = await run.catch((error: unknown) => {
    throw error instanceof Error ? explainFailure(error) : error;
  });
  return result.exit instanceof Error ? { ...result, exit: explainFailure(result.exit) } : result;
}
