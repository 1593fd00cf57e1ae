/** The result of a hunt (a fault-injection search) as text for a terminal. The sentences come from words.ts. */
import type { Failure, HuntResult } from "../../../records/hunt/record.js";
import { commandText } from "../../command-text.js";
import { printable } from "../../escape.js";
import { TERMINAL_COLUMNS, wrapLines } from "../../formats/text-table.js";
import {
  violationLines,
  caveatLines,
  doneLines,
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
const STATES = { count: 8, chars: 200 } as const;

/** Wraps text after the prefix `mark`. No-break spaces keep words together, and then become ordinary spaces. */
const wrap = (text: string, mark = ""): string[] =>
  wrapLines(printable(text), TERMINAL_COLUMNS, mark).map((line) => line.replaceAll("\u00a0", " "));

export function huntText(result: HuntResult): string {
  const paragraphs = [
    [
      ...wrap(headline(result)),
      ...doubtLines(result).flatMap((line) => wrap(line, "- ")),
      ...caveatLines(result).flatMap((line) => wrap(line)),
    ],
    // A property that keeps becoming false ("lost again") is not a failure, but has a case to repeat.
    ...result.doubts.flatMap((doubt) =>
      doubt.kind === "lost again" ? [[`repeat: ${printable(commandText(doubt.repeat))}`]] : [],
    ),
    ...result.failures.map(failureLines),
    [...triedLines(result), ...keptLines(result), ...nextLines(result)].flatMap((line) =>
      wrap(line),
    ),
  ];
  return paragraphs.map((lines) => lines.join("\n")).join("\n\n");
}

/** Suggests the next debugging step after a failed hunt, but not after a replay. */
function nextLines({ failures, keptIn }: HuntResult): string[] {
  const isHunt = keptIn !== undefined && keptIn.isReplay !== true;
  return isHunt && failures.length > 0
    ? ["To see what the nodes did, add --log or --trace to the repeat command."]
    : [];
}

function failureLines(failure: Failure, index: number): string[] {
  const indented = (lines: readonly string[]): string[] =>
    lines.flatMap((line) => wrap(line, INDENT));
  const [violation = [], ...details] = violationLines(failure);
  return [
    ...wrap(failureTitle(failure), `${index + 1}. `),
    ...indented(doneLines(failure).concat(violation)),
    // Not wrapped, because whitespace is significant in a diff.
    ...details.map((line) => `${INDENT}${printable(line)}`.trimEnd()),
    ...stateLines(failure),
    ...indented(foundLines(failure)),
    // One line, so that it can be copied.
    `${INDENT}repeat: ${printable(commandText(failure.repeat))}`,
  ];
}

function stateLines(failure: Failure): string[] {
  const states = stateTexts(failure);
  const lines = states.slice(0, STATES.count).flatMap((text, node) => {
    const short = text.length > STATES.chars ? `${text.slice(0, STATES.chars)}…` : text;
    return wrap(short, `${INDENT}  node ${node}: `);
  });
  const more = states.length - STATES.count;
  return more > 0 ? [...lines, `${INDENT}  and ${more} more`] : lines;
}
