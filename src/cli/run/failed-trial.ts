/** When a trial fails, prints its log and adds the command that reproduces it to the error. */
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { inLines, TrialFailure } from "../../shared/errors.js";
import { nodeNoteLines } from "../../shared/node-notes.js";
import { trialArguments } from "../../runs/replay-command.js";
import { failedTrialOf } from "../../runs/trials.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { logLines } from "./program-notes.js";

/**
 * Awaits a command. If one of its trials failed, the error gets a last line such as "repeat: hearsay run ...".
 * @param run the running command. It either throws its error, or returns it as `exit` if it still has output to write.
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
    const { scenario, seed, log, at: violationTime } = trial;
    if (isLogged) for (const line of logLines(seed, log, scenario.nodes)) note(printable(line));
    // These lines say whether nodes were restarted, or hit a limit of the simulation.
    for (const line of nodeNoteLines(trial)) note(printable(line));
    const repeatArgs = trialArguments(scenario, seed, violationTime);
    if (repeatArgs === undefined) return error;
    // An error that `inLines` made keeps its message as separate lines.
    const { lines = [error.message] } = error as { readonly lines?: readonly string[] };
    return inLines(TrialFailure, [...lines, `repeat: ${commandText(repeatArgs)}`]);
  };
  const result = await run.catch((error: unknown) => {
    throw error instanceof Error ? explainFailure(error) : error;
  });
  return result.exit instanceof Error ? { ...result, exit: explainFailure(result.exit) } : result;
}
