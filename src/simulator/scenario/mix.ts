/**
 * Parses the `mix` setting, which makes some nodes run another program than the rest. An entry has one of three forms:
 *
 *     old.wasm:30%           30 % of the nodes run old.wasm
 *     new.wasm@60s           every node that starts from that time on runs new.wasm
 *     new.wasm@60s..10min    a rolling upgrade: each node also restarts once in that period, at its own time
 */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { NODE_ENDING, PACKED_NODE_ENDING } from "../../shared/node-files.js";
import type { MixPart } from "../../protocols/program.js";
import { parseDuration } from "../network/duration.js";
import { sum } from "../../shared/statistics/sum.js";

const PERCENT = { min: 0, max: 100, unit: "%" } as const;
/** The file of a program: NAME.wasm, a node such as NAME.node.ts, or its bundle NAME.node.ts.bundle. */
const FILE = String.raw`.+(?:\.wasm|${NODE_ENDING}(?:${PACKED_NODE_ENDING})?)`;
/** FILE:PERCENT% or FILE@FROM[..UNTIL]. The four capture groups are FILE, PERCENT, FROM and UNTIL. */
const FORM = new RegExp(String.raw`^(${FILE})(?::([\d.]+)%|@(.+?)(?:\.\.(.+))?)$`, "i");

/**
 * Splits an entry into the program's file and the part of the cluster that runs it.
 * @param field name of the setting in messages: "--mix"
 */
export function parseMix(field: string, text: string): readonly [file: string, part: MixPart] {
  const [, file = "", percent, from, until] = FORM.exec(text) ?? [];
  if (percent !== undefined) {
    return [file, { share: checkNumber(`${field} ${file}`, percent, PERCENT) / 100 }];
  }
  if (from !== undefined) {
    const part = parseTimes(`${field} ${file}`, from, until);
    if (part !== undefined) return [file, part];
  }
  throw new InputError(
    `${field} must be a program with a share of the nodes (old.wasm:30%), a start time (new.wasm@60s), ` +
      `or a rolling-upgrade period (new.wasm@60s..10min), got ${shown(text)}`,
  );
}

/** Parses FROM and UNTIL. Returns undefined if a time is in rounds, or if UNTIL is not after FROM. */
function parseTimes(field: string, from: string, until: string | undefined): MixPart | undefined {
  const fromMs = parseMs(field, from);
  if (until === undefined) return fromMs === undefined ? undefined : { fromMs };
  const untilMs = parseMs(field, until);
  if (fromMs === undefined || untilMs === undefined) return undefined;
  return untilMs > fromMs ? { fromMs, untilMs } : undefined;
}

/** Converts a time such as "60s" to milliseconds. Returns undefined for a number of rounds. */
function parseMs(field: string, time: string): number | undefined {
  // For an "event" clock, which counts simulated time, the parser accepts both times and rounds.
  const duration = parseDuration(field, time, "event");
  return "ms" in duration ? duration.ms : undefined;
}

/** @throws InputError when the shares are more than 100 % together */
export function checkShares(field: string, parts: readonly MixPart[]): void {
  const percent = sum(parts, (part) => ("share" in part ? 100 * part.share : 0));
  if (Math.round(percent) > 100)
    throw new InputError(`${field}: the shares must add up to at most 100 %, got ${percent} %`);
}
