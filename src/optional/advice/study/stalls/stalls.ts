/** Reads a file of measured stalls. Only numbers are returned, and error messages never quote the file. */
import { InputError } from "../../../../shared/errors.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { formatDuration } from "../../../../shared/units.js";
import type { Counted } from "./bins.js";
import { readColumn } from "./column.js";
import { isPrometheus, readHistogram } from "./histogram.js";

export interface Stalls extends Counted {
  readonly form: "column" | "histogram";
  /** The time that the file covers. */
  readonly overMs: number;
}

export const STALLS_BYTES_MAX = 2 ** 24;
/** Longer lines belong to another kind of file. */
const LINE_CHARS_MAX = 10_000;
/** Matches comment lines, but not spreadsheet error cells such as #DIV/0!. */
const COMMENT = /^#(?![A-Z/\d]+[!?]|N\/?[AV]\b|#*[,;])/;

/** @throws InputError "FILE:LINE: …" */
export function readStalls(label: string, text: string, overMs: number): Stalls {
  const lines = text
    .split(/\r\n|[\r\n]/)
    .map((line, index) => ({ text: line.trim(), place: `${label}:${index + 1}` }))
    .filter((line) => line.text !== "" && !COMMENT.test(line.text));
  const long = lines.find((line) => line.text.length > LINE_CHARS_MAX);
  if (long !== undefined) {
    throw new InputError(
      `${long.place}: the line is too long; give one duration or bucket per line`,
    );
  }
  const form = lines.some(isPrometheus) ? "histogram" : "column";
  const found = form === "histogram" ? readHistogram(label, lines) : readColumn(lines);
  const bins = found.bins.filter(({ count }) => count > 0);
  if (bins.length === 0) throw new InputError(`${label}: the file contains no stalls`);
  const stalledMs = sum(bins, ({ fromMs, count }) => fromMs * count) / found.nodes;
  if (stalledMs > overMs) {
    throw new InputError(
      `${label}: the stalls add up to ${formatDuration(stalledMs)} per node, which is longer than the --stalls-over period; check the unit`,
    );
  }
  return { form, overMs, nodes: found.nodes, bins };
}
