/** Implements plain `hearsay check`: tests the invariants common to all protocols under mild faults. */
import type { Protocol } from "../../protocols/protocol.js";
import { commandText } from "../../report/command-text.js";
import { printable } from "../../report/escape.js";
import { plural } from "../../report/format.js";
import { wrapped } from "../../report/formats/text-table.js";
import { TrialFailure, inLines } from "../../shared/errors.js";
import { mergeNotes, nodeNoteLines, type NodeNotes } from "../../shared/node-notes.js";
import { FailedCase } from "../../simulator/hunt/mild.js";
import type { MetamorphicWarning } from "../../simulator/run/metamorphic/warnings.js";
import { openProtocol } from "../../simulator/run/suite.js";
import type { Context } from "../frame/context.js";
import { jsonText, type Result } from "../frame/result.js";
import { casesOf, MILD_CASES, seedOf, type CheckFlags } from "./flags.js";

export async function runMild(name: string, flags: CheckFlags, context: Context): Promise<Result> {
  const cases = casesOf(flags) ?? MILD_CASES;
  const seed = seedOf(flags, context);
  const { checkProtocol } = await context.checker();
  const protocol = await openProtocol(name);
  let notes: NodeNotes = {};
  const onNotes = (more: NodeNotes): void => void (notes = mergeNotes([notes, more]));
  try {
    // `faulty` counts the cases with faults. `faster` is a built-in model whose fast path this protocol could use.
    const {
      faulty,
      faster,
      warnings = [],
    } = await checkProtocol(protocol, { seed, cases, onNotes });
    const caseCounts = `${cases} ${cases === 1 ? "case" : "cases"}, ${faulty} with faults`;
    const warningCount =
      warnings.length === 0 ? "" : `, with ${plural(warnings.length, "warning")}`;
    const headline = `${protocol.id} passed ${caseCounts} (--seed ${seed})${warningCount}`;
    const lines = [
      headline,
      ...nodeNoteLines(notes).map((line) => wrapped(printable(line))),
      ...warnings.flatMap(warningLines),
      ...(faster ? fastPathHintLines(faster) : []),
    ];
    const facts = { subject: name, seed, verdict: "passed", cases, faulty, warnings, ...notes };
    return { summary: () => lines.join("\n"), json: () => jsonText(facts) };
  } catch (error) {
    if (!(error instanceof FailedCase)) throw error;
    const checkArgs = ["check", name, "--seed", String(error.seed), "--cases", "1"];
    // Repeat the failure with a replay command if the error has one, or else by checking only that case.
    const repeatArgs = error.replay ?? checkArgs;
    const suggestsMicroscope = flags.microscope !== true && repeatArgs === checkArgs;
    const exit = inLines(TrialFailure, [
      `${protocol.id} ${error.isError ? "fails" : "violates an invariant"}: ${error.law}`,
      ...nodeNoteLines(notes),
      `with: ${error.given}`,
      `repeat: ${commandText(repeatArgs)}`,
      ...(suggestsMicroscope ? ["add --microscope to see every message"] : []),
    ]);
    const failure = { message: error.law, settings: error.settings, repeat: repeatArgs };
    const json = (): string =>
      jsonText({ subject: name, seed, verdict: "failed", failure, ...notes });
    if (flags.microscope !== true) return { json, exit };
    // Add the microscope page, which shows every message of the failed case.
    const { caseResult } = await import("../run/microscope.js");
    const command = commandText([...checkArgs, "--microscope"]);
    return { ...(await caseResult(error.settings, flags.out, command, context)), json, exit };
  }
}

/** A warning that a harmless change of the settings affected the measures. */
function warningLines({ claim, difference, settings }: MetamorphicWarning): string[] {
  const { protocol: _, ...given } = settings;
  return [
    wrapped(`warning: expected that ${claim}, but ${difference}`),
    `  with: ${JSON.stringify(given)}`,
  ];
}

function fastPathHintLines({ id, bitRounds }: Protocol): string[] {
  const { push, pull } = bitRounds!;
  return [
    `In one trial it sent the same messages as ${id}. If it always does,`,
    "this line in protocol.ts makes it up to 15 times as fast:",
    `  bitRounds: { push: ${push}, pull: ${pull} },`,
  ];
}
