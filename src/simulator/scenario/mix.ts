/**
 * Parses the programs that some nodes run. "old.wasm:30%" is for a share of the nodes. "new.wasm@60s" is for all nodes
 * that start from that time on. "new.wasm@60s..10min" is a rolling upgrade: each node restarts once in that span, at its
 * own time.
 */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { NODE_ENDING, PACKED_NODE_ENDING } from "../../shared/node-files.js";
import type { MixPart } from "../../protocols/program.js";
import { parseDuration } from "../network/duration.js";
import { sum } from "../../shared/statistics/sum.js";

const PERCENT = { min: 0, max: 100, unit: "%" } as const;
const FILE = String.raw`.+(?:\.wasm|${NODE_ENDING}(?:${PACKED_NODE_ENDING})?)`;
/** FILE:PERCENT% or FILE@FROM[..UNTIL]. */
const FORM = new RegExp(String.raw`^(${FILE})(?::([\d.]+)%|@(.+?)(?:\.\.(.+))?)$`, "i");

/** @param field name of the setting in messages: "--mix" */
export function parseMix(field: string, text: string): readonly [file: string, part: MixPart] {
  const [, file = "", percent, from, until] = FORM.exec(text) ?? [];
  if (percent !== undefined) {
    return [file, { share: checkNumber(`${field} ${file}`, percent, PERCENT) / 100 }];
  }
  // NaN marks a time that is missing or not in ms. It fails both comparisons below, and so leads to the error.
  const msOf = (time: string): number => {
    const span = parseDuration(`${field} ${file}`, time, "event");
    return "ms" in span ? span.ms : NaN;
  };
  const fromMs = from === undefined ? NaN : msOf(from);
  if (until === undefined && fromMs >= 0) return [file, { fromMs }];
  const untilMs = until === undefined ? NaN : msOf(until);
  if (untilMs > fromMs) return [file, { fromMs, untilMs }];
  throw new InputError(
    `${field} must be a program with a share of the nodes (old.wasm:30%), a start time (new.wasm@60s), ` +
      `or a rolling-upgrade period (new.wasm@60s..10min), got ${shown(text)}`,
  );
}

/** @throws InputError when the shares are more than 100 % together */
export function checkShares(field: string, parts: readonly MixPart[]): void {
  const percent = sum(parts, (part) => ("share" in part ? 100 * part.share : 0));
  if (Math.round(percent) > 100)
    throw new InputError(`${field}: the shares must add up to at most 100 %, got ${percent} %`);
}
