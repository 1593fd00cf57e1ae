/** Reads timing records for commands. A "partial" record comes from a run that did not finish. */
import { existsSync } from "node:fs";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { readTextFile } from "../../shared/text/file.js";
import {
  parseTimingRecord,
  parseTimingRecords,
  readTimingRecord,
  type TimingRecord,
  type ReadTiming,
} from "../../records/timing/record.js";
import { judgedAgain } from "../../harness/verdicts/merged.js";

/** Reads a complete or partial record. A partial one gets its verdicts from the rounds that it has. */
export function loadTiming(file: string): ReadTiming {
  const read = readTimingRecord(shown(file), readTimingText(file));
  return read.partial === null ? read : { ...read, record: judgedAgain(read.record) };
}

/** @throws InputError when the record is partial */
export function loadWholeTiming(file: string): TimingRecord {
  return parseTimingRecord(shown(file), readTimingText(file));
}

/** The same for a file that may have several records, as `history export` writes it. */
export function loadWholeTimings(file: string): TimingRecord[] {
  return parseTimingRecords(file, readTimingText(file));
}

/**
 * Reads a timing record's JSON Lines. Other kinds of record are one JSON value over many lines, and are rejected here
 * because the parser's error about line 1 would be confusing.
 */
function readTimingText(file: string): string {
  const text = readRecordText(file);
  if (!/^[{[]\s*\n/.test(text)) return text;
  throw new InputError(`${shown(file)} was not written by compare, gate, calibrate or merge`);
}

/** @throws InputError, one line, when it cannot be read or is too large */
export function readRecordText(file: string): string {
  if (!existsSync(file)) throw new InputError(`there is no record ${shown(file)}`);
  // The record of a killed run may end anywhere.
  return readTextFile(file, { label: shown(file), isWhole: false });
}
