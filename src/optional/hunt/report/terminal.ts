/**
 * The result of a hunt (a fault-injection search) as text for a terminal. The sentences come from words.ts.
 * "Doubts" are the reasons why a hunt is inconclusive, and "kept" cases are earlier failures, saved with --keep.
 */
import type { Failure, HuntResult } from "../records/record.js";
import { commandText } from "../../../report/command-text.js";
import { printable } from "../../../report/escape.js";
import { TERMINAL_COLUMNS, wrapLines } from "../../../report/formats/text-table.js";
import {
  violationLines,
  caveatLines,
  caseLines,
  doubtLines,
  failureTitle,
  foundLines,
  headline,
  keptLines,
  triedLines,
  stateTexts,
} from "./words.js";

const INDENT = "   ";
/** Limits on the node states printed. The page and --json show them in full. */
const STATES_MAX = { count: 8, chars: 200 } as const;

/** Wraps text that starts after `prefix`. No-break spaces keep words together, and then become ordinary spaces. */
const wrap = (text: string, prefix = ""): string[] =>
  wrapLines(printable(text), TERMINAL_COLUMNS, prefix).map((line) =>
    line.replaceAll("\u00a0", " "),
  );

export function huntText(result: HuntResult): string {
  const verdict = [
    ...wrap(headline(result)),
    ...doubtLines(result).flatMap((line) => wrap(line, "- ")),
    ...caveatLines(result).flatMap((line) => wrap(line)),
  ];
  // A property that keeps becoming false ("lost again") is only a doubt, but has a command that repeats its case.
  const doubtCommands = result.doubts
    .filter((doubt) => doubt.kind === "lost again")
    .map((doubt) => `repeat: ${printable(commandText(doubt.repeat))}`);
  const failures = result.failures.map(failureLines);
  const closing = [...triedLines(result), ...keptLines(result), ...nextStepLines(result)];
  const paragraphs = [
    verdict.join("\n"),
    ...doubtCommands,
    ...failures.map((lines) => lines.join("\n")),
    closing.flatMap((line) => wrap(line)).join("\n"),
  ];
  return paragraphs.join("\n\n");
}

/** Suggests the next debugging step after a failed search, but not after the replay of a single case. */
function nextStepLines({ failures, keptIn }: HuntResult): string[] {
  // `keptIn` describes the file of kept cases. A search has it. A replay lacks it, or marks it with `isReplay`.
  const isSearch = keptIn !== undefined && keptIn.isReplay !== true;
  return isSearch && failures.length > 0
    ? ["To see what the nodes did, add --log or --trace to the repeat command."]
    : [];
}

function failureLines(failure: Failure, index: number): string[] {
  const indented = (lines: readonly string[]): string[] =>
    lines.flatMap((line) => wrap(line, INDENT));
  const clusterAndFaults = caseLines(failure);
  const [whatFailed, ...details] = violationLines(failure);
  const howFound = foundLines(failure);
  return [
    ...wrap(failureTitle(failure), `${index + 1}. `),
    ...indented(clusterAndFaults),
    ...(whatFailed === undefined ? [] : wrap(whatFailed, INDENT)),
    // The details, such as a stack trace or an assertion's diff, are not wrapped, because their whitespace matters.
    ...details.map((line) => `${INDENT}${printable(line)}`.trimEnd()),
    ...stateLines(failure),
    ...indented(howFound),
    // One line, so that it can be copied.
    `${INDENT}repeat: ${printable(commandText(failure.repeat))}`,
  ];
}

function stateLines(failure: Failure): string[] {
  const states = stateTexts(failure);
  const lines = states.slice(0, STATES_MAX.count).flatMap((text, node) => {
    const short = text.length > STATES_MAX.chars ? `${text.slice(0, STATES_MAX.chars)}…` : text;
    return wrap(short, `${INDENT}  node ${node}: `);
  });
  const more = states.length - STATES_MAX.count;
  return more > 0 ? [...lines, `${INDENT}  and ${more} more`] : lines;
}
