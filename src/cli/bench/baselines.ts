/**
 * The baselines of `hearsay bench --run`. A named baseline is a folder, OUT/baselines/NAME, with one record for each
 * load and kind of machine, as one name serves many benchmarks in Criterion.
 */
import { globSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { NewerRecord } from "../../records/json-text.js";
import { isRecordFile, safeName, readHead } from "../../records/safe-name.js";
import type { Baseline, RoundRecord } from "../../records/round/record.js";
import { printable } from "../../report/escape.js";
import { machineLine } from "../../report/heading.js";
import { meantName } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isFile } from "../../shared/paths.js";
import { sha256 } from "../../shared/sha256.js";
import { readRecords } from "../records/read.js";
import { checkFolderWritable, shownPath } from "../terminal/files.js";
import type { BenchFlags } from "./benches.js";

interface Identity extends Pick<RoundRecord, "loadKey" | "environment"> {
  /** The key of each combination. */
  readonly keys: readonly string[];
}

const folderOf = (out: string, name = ""): string => join(out, "baselines", name);

const machineOf = ({ environment }: Pick<RoundRecord, "environment">): string =>
  `${environment.class} ${environment.cores}`;

const stemOf = (wanted: Identity): string =>
  `round-${sha256(`${wanted.loadKey} ${machineOf(wanted)}`, 8)}`;

/**
 * The run to compare with: that of --baseline, else the one that --save-baseline will replace, else the last equal run.
 * @param warn gets the error of a damaged record that the run can do without
 * @throws InputError if --baseline has no sound run of this load and machine
 */
export async function findBaseline(
  wanted: Identity,
  { out, baseline: required, saveBaseline }: BenchFlags,
  warn: (line: string) => void,
): Promise<Baseline | undefined> {
  const lastEqual = async (folder: string, name: string | null): Promise<Baseline | undefined> => {
    for (const file of newestFirst(folder, wanted)) {
      try {
        const record = await readRound(file);
        const { status, loadKey, createdAt, environment, combinations } = record;
        if (status !== "complete" || loadKey !== wanted.loadKey) continue;
        if (machineOf(record) !== machineOf(wanted)) continue;
        if (!wanted.keys.every((key) => combinations.some((each) => each.key === key)))
          throw damaged(`${shownPath(file)} lacks a combination of its load`);
        return { name, createdAt, environment, combinations };
      } catch (error) {
        if (required !== undefined || !(error instanceof InputError)) throw error;
        warn(error.message);
      }
    }
    return undefined;
  };
  const name = required ?? saveBaseline;
  const named = name === undefined ? undefined : await lastEqual(folderOf(out, name), name);
  if (named === undefined && required !== undefined) throw await refusal(required, wanted, out);
  return named ?? lastEqual(out, null);
}

async function refusal(name: string, { loadKey }: Identity, out: string): Promise<InputError> {
  const saved = newestFirst(folderOf(out, name));
  const flag = `--baseline ${name}`;
  if (saved.length === 0) {
    const names = globSync("*/*.json", { cwd: folderOf(out) }).map((file) => dirname(file));
    const others = names.filter((each) => each !== name);
    const advice = meantName(name, others) || `; save one with --save-baseline ${name}`;
    return new InputError(`${flag}: ${shownPath(folderOf(out))} has no such baseline${advice}`);
  }
  const nearest = await readRound(
    saved.find((file) => headOf(file).includes(loadKey)) ?? saved[0]!,
  );
  return new InputError(
    nearest.loadKey === loadKey
      ? `${flag} is of another machine or Node: ${machineLine(nearest.environment)}`
      : `${flag} is of another load: ${printable(nearest.load)}`,
  );
}

/** The file that --save-baseline writes. */
export function baselineFile(wanted: Identity, flags: BenchFlags): string | undefined {
  if (flags.saveBaseline === undefined) return undefined;
  const folder = folderOf(flags.out, flags.saveBaseline);
  checkFolderWritable("--save-baseline", folder);
  return safeName(join(folder, `${stemOf(wanted)}.json`), isRecordFile);
}

const headOf = (file: string): string => readHead(isFile(file) ? realpathSync(file) : file);

/**
 * The files that may hold the wanted run, or any run. Only their beginnings are read, because a folder may hold
 * thousands. One without a date comes last.
 */
function newestFirst(folder: string, wanted?: Identity): string[] {
  const files = globSync("round-*.json", { cwd: folder }).flatMap((name) => {
    const file = join(folder, name);
    const head = headOf(file);
    const mayBeWanted =
      wanted === undefined ||
      name.startsWith(stemOf(wanted)) ||
      (head.includes(wanted.loadKey) && head.includes(wanted.environment.class));
    // A number, because a part of a string would keep the whole head in memory.
    const time = Date.parse(/"createdAt":\s*"([^"]*)"/.exec(head)?.[1] ?? "") || 0;
    return mayBeWanted ? [{ file, time }] : [];
  });
  return files.sort((a, b) => b.time - a.time).map(({ file }) => file);
}

const damaged = (cause: string): InputError => new InputError(`a baseline is damaged: ${cause}`);

async function readRound(file: string): Promise<RoundRecord> {
  const [first] = await readRecords(shownPath(file)).catch((error: unknown) => {
    const isDamage = error instanceof InputError && !(error instanceof NewerRecord);
    throw isDamage ? damaged(error.message) : error;
  });
  if (first?.kind !== "round") throw damaged(`${shownPath(file)} is no record of bench --run`);
  return first.record;
}
