/** Records of measuring as commands read them: whole, or what a partial file holds, judged as far as it goes. */
import { readFileSync, statSync } from "node:fs";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { textOf } from "../../records/json-text.js";
import {
  parseMeasureRecord,
  readMeasureRecord,
  type MeasureRecord,
  type ReadMeasure,
} from "../../records/timing/record.js";
import { judgedAgain } from "../../gate/merged.js";

/** More is no record of ours, and no text that V8 would hold. */
const FILE_BYTES_MAX = 2 ** 28;

/** Whole or partial: verdicts of a partial one stand on the rounds that are there. */
export function loadMeasure(file: string): ReadMeasure {
  const read = readMeasureRecord(shown(file), measuredText(file));
  return read.partial === null ? read : { ...read, record: judgedAgain(read.record) };
}

/** @throws InputError when it is not whole */
export function loadWholeMeasure(file: string): MeasureRecord {
  return parseMeasureRecord(shown(file), measuredText(file));
}

/** Other records of ours are one value over many lines: their first line alone would tell a reader nothing. */
function measuredText(file: string): string {
  const text = readRecordText(file);
  if (!/^[{[]\s*\n/.test(text)) return text;
  throw new InputError(`${shown(file)} is not a record of compare, gate, calibrate or merge`);
}

/** @throws InputError, one line, when it cannot be read or is too large */
export function readRecordText(file: string): string {
  try {
    const { size } = statSync(file);
    if (size > FILE_BYTES_MAX) {
      throw new InputError(`${shown(file)} has ${size} bytes, ${FILE_BYTES_MAX} is the limit`);
    }
    return textOf(readFileSync(file));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") throw new InputError(`there is no record ${shown(file)}`);
    if (code === undefined) throw error;
    throw new InputError(`${shown(file)} cannot be read (${code})`);
  }
}
