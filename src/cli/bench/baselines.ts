/**
 * The baselines of `hearsay bench --run`. A named baseline is a folder, OUT/baselines/NAME, with one record for each
 * load and kind of machine, as one name serves many benchmarks in Criterion.
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isRecordFile, safeName, readHead } from "../../records/safe-name.js";
import { roundRecordSchema, type Baseline, type RoundRecord } from "../../records/round/record.js";
import { upgradeRound } from "../../records/upgrade/round.js";
import { printable } from "../../report/escape.js";
import { machineLine, oldestFirst } from "../../report/heading.js";
import { meantName } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { mappingIn } from "../../shared/json.js";
import { sha256 } from "../../shared/sha256.js";
import { checkFolderWritable, shownPath } from "../terminal/files.js";
import type { BenchFlags } from "./benches.js";

type Identity = Pick<RoundRecord, "loadKey" | "environment">;

const folderOf = (out: string, name = ""): string => join(out, "baselines", name);

const machineOf = ({ environment }: Identity): string =>
  `${environment.class} ${environment.cores}`;

/**
 * The run to compare with: that of --baseline, else the one that --save-baseline will replace, else the last equal run.
 * @throws InputError if --baseline has no run of this load and machine
 */
export function findBaseline(wanted: Identity, flags: BenchFlags): Baseline | undefined {
  const { out, baseline: required, saveBaseline } = flags;
  const lastEqual = (folder: string, name: string | null): Baseline | undefined => {
    const found = recordsIn(folder, wanted.loadKey).findLast(
      (record) => record.loadKey === wanted.loadKey && machineOf(record) === machineOf(wanted),
    );
    if (found === undefined) return undefined;
    const { createdAt, environment, combinations } = found;
    return { name, createdAt, environment, combinations };
  };
  const name = required ?? saveBaseline;
  const named = name === undefined ? undefined : lastEqual(folderOf(out, name), name);
  if (named === undefined && required !== undefined) throw refusal(required, wanted, out);
  return named ?? lastEqual(out, null);
}

function refusal(name: string, { loadKey }: Identity, out: string): InputError {
  const saved = recordsIn(folderOf(out, name));
  const flag = `--baseline ${name}`;
  if (saved.length === 0) {
    const names = globSync("*/*.json", { cwd: folderOf(out) }).map((file) => dirname(file));
    const others = names.filter((each) => each !== name);
    const advice = meantName(name, others) || `; save one with --save-baseline ${name}`;
    return new InputError(`${flag}: ${shownPath(folderOf(out))} has no such baseline${advice}`);
  }
  const ofLoad = saved.findLast((record) => record.loadKey === loadKey);
  return new InputError(
    ofLoad === undefined
      ? `${flag} is of another load: ${printable(saved.at(-1)!.load)}`
      : `${flag} is of another machine or Node: ${machineLine(ofLoad.environment)}`,
  );
}

/** The file that --save-baseline writes. */
export function baselineFile(wanted: Identity, flags: BenchFlags): string | undefined {
  if (flags.saveBaseline === undefined) return undefined;
  const folder = folderOf(flags.out, flags.saveBaseline);
  checkFolderWritable("--save-baseline", folder);
  const key = sha256(`${wanted.loadKey} ${machineOf(wanted)}`, 8);
  return safeName(join(folder, `round-${key}.json`), isRecordFile);
}

/**
 * The complete records of a folder, oldest first. It may hold other files with such a name.
 * @param loadKey spares reading the records of other loads, which may be many
 */
function recordsIn(folder: string, loadKey = ""): RoundRecord[] {
  const records = globSync("round-*.json", { cwd: folder })
    .map((name) => join(folder, name))
    .filter((file) => isRecordFile(file) && readHead(file).includes(loadKey))
    .flatMap(
      (file) => roundRecordSchema.safeParse(mappingIn(readFileSync(file, "utf8"))).data ?? [],
    );
  return oldestFirst(records.filter(({ status }) => status === "complete").map(upgradeRound));
}
