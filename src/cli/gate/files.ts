/** Records of measuring as commands read them: whole, or what a partial file holds, judged as far as it goes. */
import { existsSync } from "node:fs";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { readTextFile } from "../../shared/text/file.js";
import {
  parseTimingRecord,
  readTimingRecord,
  type TimingRecord,
  type ReadTiming,
} from "../../records/timing/record.js";
import { judgedAgain } from "../../gate/merged.js";

/** Whole or partial: verdicts of a partial one use the rounds that it has. */
export function loadTiming(file: string): ReadTiming {
  const read = readTimingRecord(shown(file), measuredText(file));
  return read.partial === null ? read : { ...read, record: judgedAgain(read.record) };
}

/** @throws InputError when it is not whole */
export function loadWholeTiming(file: string): TimingRecord {
  return parseTimingRecord(shown(file), measuredText(file));
}

/** Other records of hearsay are one value over many lines: their first line alone would mean nothing to a reader. */
function measuredText(file: string): string {
  const text = readRecordText(file);
  if (!/^[{[]\s*\n/.test(text)) return text;
  throw new InputError(`${shown(file)} is not a record of compare, gate, calibrate or merge`);
}

/** @throws InputError, one line, when it cannot be read or is too large */
export function readRecordText(file: string): string {
  if (!existsSync(file)) throw new InputError(`there is no record ${shown(file)}`);
  return readTextFile(file, { label: shown(file) });
}
