/** Implements plain `hearsay check`: tests the invariants common to all protocols under mild faults. */
import type { Protocol } from "../../../protocols/protocol.js";
import { commandText } from "../../../report/command-text.js";
import { printable } from "../../../report/escape.js";
import { plural } from "../../../report/format.js";
import { wrapped } from "../../../report/formats/text-table.js";
import { TrialFailure, inLines } from "../../../shared/errors.js";
import { mergeNotes, nodeNoteLines, type NodeNotes } from "../../../shared/node-notes.js";
import { FailedCase, type ChecksDone } from "../search/mild.js";
import type { MetamorphicWarning } from "../metamorphic/warnings.js";
import { openProtocol } from "../../../runs/suite.js";
import type { Context } from "../../../cli/frame/context.js";
import { jsonText, type Result } from "../../../cli/frame/result.js";
import { casesOf, MILD_CASES, seedOf, type CheckFlags } from "./flags.js";

/** The inputs of a check, and the caveats that it collected. Both verdicts report them. */
interface CheckRun {
  /** The protocol as the user named it. */
  readonly name: string;
  readonly protocolId: string;
  readonly seed: number;
  readonly cases: number;
  /** Caveats about the simulated nodes: they called an unsupported API, or a supervisor restarted them. */
  readonly notes: NodeNotes;
}

export async function runMild(name: string, flags: CheckFlags, context: Context): Promise<Result> {
  const cases = casesOf(flags) ?? MILD_CASES;
  const seed = seedOf(flags, context);
  const { checkProtocol } = await context.checker();
  const protocol = await openProtocol(name);
  const inputs = { name, protocolId: protocol.id, seed, cases };
  let notes: NodeNotes = {};
  const onNotes = (more: NodeNotes): void => {
    notes = mergeNotes([notes, more]);
  };
  try {
    const done = await checkProtocol(protocol, { seed, cases, onNotes });
    return passedResult({ ...inputs, notes }, done);
  } catch (error) {
    if (!(error instanceof FailedCase)) throw error;
    return failedResult({ ...inputs, notes }, error, flags, context);
  }
}

function passedResult(
  { name, protocolId, seed, cases, notes }: CheckRun,
  { faulty, faster: fasterModel, warnings = [] }: ChecksDone,
): Result {
  const caseCounts = `${cases} ${cases === 1 ? "case" : "cases"}, ${faulty} with faults`;
  const warningCount = warnings.length === 0 ? "" : `, with ${plural(warnings.length, "warning")}`;
  const lines = [
    `${protocolId} passed ${caseCounts} (--seed ${seed})${warningCount}`,
    ...nodeNoteLines(notes).map((line) => wrapped(printable(line))),
    ...warnings.flatMap(warningLines),
  ];
  if (fasterModel) lines.push(...fastPathHintLines(fasterModel));
  const facts = { subject: name, seed, verdict: "passed", cases, faulty, warnings, ...notes };
  return { summary: () => lines.join("\n"), json: () => jsonText(facts) };
}

async function failedResult(
  { name, protocolId, seed, notes }: CheckRun,
  failedCase: FailedCase,
  flags: CheckFlags,
  context: Context,
): Promise<Result> {
  const { law: message, settings, given: relevantSettingsJson, replay: replayArgs } = failedCase;
  const singleCheckArgs = ["check", name, "--seed", String(failedCase.seed), "--cases", "1"];
  // A failure that was found by comparing several trials has no replay. Checking its case again repeats it.
  const repeatArgs = replayArgs ?? singleCheckArgs;
  const lines = [
    `${protocolId} ${failedCase.isError ? "fails" : "violates an invariant"}: ${message}`,
    ...nodeNoteLines(notes),
    `with: ${relevantSettingsJson}`,
    `repeat: ${commandText(repeatArgs)}`,
  ];
  if (flags.microscope !== true && replayArgs === undefined)
    lines.push("add --microscope to see every message");
  // An error in a result's `exit` is thrown after everything else is written and printed.
  const exit = inLines(TrialFailure, lines);
  const failure = { message, settings, repeat: repeatArgs };
  const json = (): string =>
    jsonText({ subject: name, seed, verdict: "failed", failure, ...notes });
  if (flags.microscope !== true) return { json, exit };

  // Add the microscope page, which shows every message of the failed case.
  const { caseResult } = await import("../../microscope/cli/microscope.js");
  const command = commandText([...singleCheckArgs, "--microscope"]);
  return { ...(await caseResult(settings, flags.out, command, context)), json, exit };
}

/** A warning that a harmless change of the settings affected the measures. */
function warningLines({ claim, difference, settings }: MetamorphicWarning): string[] {
  const { protocol: _, ...given } = settings;
  return [
    wrapped(`warning: expected that ${claim}, but ${difference}`),
    `  with: ${JSON.stringify(given)}`,
  ];
}

/**
 * Suggests the fast path of a built-in model that behaved like the checked protocol. A protocol that declares
 * `bitRounds` has its rounds computed on bit sets.
 */
function fastPathHintLines({ id, bitRounds }: Protocol): string[] {
  const { push, pull } = bitRounds!;
  return [
    `In one trial, your protocol sent the same messages as ${id}. If it always does,`,
    "add this line to protocol.ts to simulate it up to 15 times as fast:",
    `  bitRounds: { push: ${push}, pull: ${pull} },`,
  ];
}
