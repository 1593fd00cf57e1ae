/**
 * Merges and splits timing records. A run can be divided into shards, each of which measures some of the benchmarks and
 * writes its own record, called a part. The header of each part has the `plan`: the ids of all rows of the whole run.
 *
 * Each part also has canaries: rows that compare identical code, to detect a noisy machine. This file changes no
 * verdict, because rows are judged together after the merge.
 */
import { InputError } from "../../shared/errors.js";
import { sha256 } from "../../shared/sha256.js";
import { rowKey, type TimingHeader, type TimingRecord, type TimingRow } from "./record.js";

export interface Part {
  /** The name of the file in messages. */
  readonly name: string;
  readonly record: TimingRecord;
}

/**
 * Merges the rows in the order of the whole run. A canary whose results differ from those in the first part gets the
 * number of its shard added to its id. `header.parts` lists each shard's rows, which are those its canaries apply to.
 * @throws InputError, one line, when a part is missing, repeated, partial or from another run
 */
export function mergeParts(parts: readonly Part[]): TimingRecord {
  const ordered = checkedParts(parts);
  const first = ordered[0]!.record.header;
  const plan = first.plan ?? [];
  const shards = ordered.map((part) => withOwnCanaries(part, ordered[0]!));
  const rows = joinInPlanOrder(plan, shards);
  const { plan: _, ...rest } = first;
  const commonId = commonValue(ordered, ({ id }) => id);
  // A refusal may come with a task that only one shard has run.
  const files = Map.groupBy(
    ordered.flatMap(({ record }) => record.header.leftOut ?? []),
    ({ file }) => file,
  );
  const leftOut = [...files.values()].map((all) => all.find((one) => one.isRefused) ?? all[0]!);
  const header: TimingHeader = {
    ...rest,
    ...(leftOut.length > 0 && { leftOut }),
    id: commonId ?? joinedId(ordered),
    createdAt: ordered.map(({ record }) => record.header.createdAt).toSorted()[0]!,
    command: commonValue(ordered, ({ command }) => command) ?? withoutShard(first.command),
    shard: { index: 1, count: 1 },
    rows: rows.length,
  };
  // Parts that were split from one record share its id, and need no list of where each was measured.
  if (commonId !== null) return { header, rows };
  const shardHeaders = shards.map(({ part, rows: shardRows }) => {
    const { id, createdAt, environment } = part.record.header;
    return { id, createdAt, environment, rows: shardRows.map((row) => row.id) };
  });
  return { header: { ...header, parts: shardHeaders }, rows };
}

/** Splits a record into parts that can be merged again. Each part has all canaries. */
export function splitRecord({ header, rows }: TimingRecord, count: number): TimingRecord[] {
  const ids = [...new Set(rows.filter((row) => row.scope !== "canary").map(({ id }) => id))];
  if (count > ids.length) {
    throw new InputError(`--split must be at most ${ids.length}, the number of rows, got ${count}`);
  }
  // The ids are dealt to the shards in turn. Canaries are not in this map, so every shard keeps them.
  const shardOf = new Map(ids.map((id, index) => [id, index % count]));
  return Array.from({ length: count }, (_, index) => {
    const shardRows = rows.filter(({ id }) => !shardOf.has(id) || shardOf.get(id) === index);
    const shard = { index: index + 1, count };
    const plan = rows.map(({ id }) => id);
    return { header: { ...header, shard, rows: shardRows.length, plan }, rows: shardRows };
  });
}

/** The fields that must be equal in all parts. */
const MATCHING_FIELDS: readonly (readonly [
  what: string,
  read: (header: TimingHeader) => unknown,
])[] = [
  ["purpose", ({ purpose }) => purpose],
  ["commits", ({ commits }) => commits],
  ["config hash", ({ configHash }) => configHash],
  ["seed", ({ seed }) => seed],
  // The numbers of rounds after which verdicts are tested.
  ["looks", ({ looks }) => looks],
  // The length of a round. A quad is a group of four timed blocks of calls.
  ["quads", ({ quads }) => quads],
  ["number of shards", ({ shard }) => shard.count],
  ["plan", ({ plan }) => plan ?? null],
];

/** Sorts the parts by number. Checks that each number occurs once and that all belong to one run. */
function checkedParts(parts: readonly Part[]): Part[] {
  const [first] = parts;
  if (first === undefined) throw new InputError("merge needs at least one part");
  for (const part of parts) {
    if (part.record.header.status === "partial")
      throw new InputError(`${part.name} is partial: run that shard again`);
    checkSameRun(part, first);
  }
  const { count } = first.record.header.shard;
  const ordered = inShardOrder(parts, count);
  if (count > 1 && first.record.header.plan === undefined) {
    throw new InputError(
      `${first.name} cannot be merged: its header does not list the rows of the whole run`,
    );
  }
  return ordered;
}

function checkSameRun({ name, record }: Part, first: Part): void {
  for (const [what, read] of MATCHING_FIELDS) {
    if (JSON.stringify(read(record.header)) !== JSON.stringify(read(first.record.header))) {
      throw new InputError(
        `${name} and ${first.name} differ in their ${what}: they are not parts of one run`,
      );
    }
  }
}

/** @throws InputError unless the parts are the shards 1 to `count`, each exactly once */
function inShardOrder(parts: readonly Part[], count: number): Part[] {
  const byIndex = new Map<number, Part>();
  for (const part of parts) {
    const { index } = part.record.header.shard;
    const other = byIndex.get(index);
    if (other !== undefined) {
      throw new InputError(`${part.name} and ${other.name} are both shard ${index} of ${count}`);
    }
    byIndex.set(index, part);
  }
  const missing = Array.from({ length: count }, (_, index) => index + 1).filter(
    (index) => !byIndex.has(index),
  );
  if (missing.length > 0) throw new InputError(`shard ${missing[0]} of ${count} is missing`);
  if (byIndex.size > count)
    throw new InputError(`a shard number exceeds the shard count of ${count}`);
  return [...byIndex.entries()].toSorted(([a], [b]) => a - b).map(([, part]) => part);
}

/** The rows of one shard after `withOwnCanaries` has renamed its canaries, and the part that they come from. */
interface ShardRows {
  readonly part: Part;
  readonly rows: readonly TimingRow[];
}

/**
 * Renames each canary that differs from the first part's to "ID@SHARD". That happens when shards ran separately. The
 * parts of a split record have equal canaries, which keep their ids.
 */
function withOwnCanaries(part: Part, first: Part): ShardRows {
  const firstPartJson = new Map(first.record.rows.map((row) => [rowKey(row), JSON.stringify(row)]));
  const { index } = part.record.header.shard;
  const rows = part.record.rows.map((row) => {
    const differsFromFirst =
      part !== first && firstPartJson.get(rowKey(row)) !== JSON.stringify(row);
    return row.scope === "canary" && differsFromFirst ? { ...row, id: `${row.id}@${index}` } : row;
  });
  return { part, rows };
}

/**
 * Joins the rows of all shards in the order of the plan. Canaries that the plan does not list come last.
 * @throws InputError unless each planned row is there, and each row except a canary is planned and in only one shard
 */
function joinInPlanOrder(plan: readonly string[], shards: readonly ShardRows[]): TimingRow[] {
  // Only a run with a single shard may lack a plan.
  if (plan.length === 0) return [...shards[0]!.rows];
  const { rowsById, unplannedCanaries } = groupRows(plan, shards);
  // An id has one row per metric, and the plan may list it once or several times. Each mention takes the id's next row,
  // and the last mention takes all that remain. So the plan [a, b, a] may give the order a1, b1, a2, a3.
  const lastPlace = new Map(plan.map((id, place) => [id, place]));
  const rows: TimingRow[] = [];
  for (const [place, id] of plan.entries()) {
    const remaining = rowsById.get(id) ?? [];
    if (remaining.length === 0) throw new InputError(`the row ${id} is missing from all parts`);
    const isLastMention = lastPlace.get(id) === place;
    for (const row of remaining.splice(0, isLastMention ? remaining.length : 1)) rows.push(row);
  }
  return [...rows, ...unplannedCanaries];
}

/** Groups the planned rows of all shards by id, and sets aside the canaries that the plan does not list. */
function groupRows(
  plan: readonly string[],
  shards: readonly ShardRows[],
): { rowsById: Map<string, TimingRow[]>; unplannedCanaries: TimingRow[] } {
  const rowsById = new Map<string, TimingRow[]>();
  const shardById = new Map<string, ShardRows>();
  const unplannedCanaries: TimingRow[] = [];
  const planned = new Set(plan);
  for (const shard of shards) {
    for (const row of shard.rows) {
      const earlier = shardById.get(row.id);
      const isInEarlierShard = earlier !== undefined && earlier !== shard;
      // A canary that equals an earlier one is kept only once. One that differs was renamed, so the plan lacks its id.
      const isCanary = row.scope === "canary";
      if (isCanary && isInEarlierShard) continue;
      if (isCanary && !planned.has(row.id)) {
        unplannedCanaries.push(row);
        continue;
      }
      if (isInEarlierShard) {
        throw new InputError(`${earlier.part.name} and ${shard.part.name} both have ${row.id}`);
      }
      if (!planned.has(row.id))
        throw new InputError(`${shard.part.name}: the plan lacks ${row.id}`);
      shardById.set(row.id, shard);
      rowsById.set(row.id, [...(rowsById.get(row.id) ?? []), row]);
    }
  }
  return { rowsById, unplannedCanaries };
}

/** The value if it is the same in all parts, else null. */
function commonValue(
  parts: readonly Part[],
  read: (header: TimingHeader) => string,
): string | null {
  const values = new Set(parts.map(({ record }) => read(record.header)));
  return values.size === 1 ? [...values][0]! : null;
}

function withoutShard(command: string): string {
  return command.replace(/ --shard[ =]\S+/, "");
}

function joinedId(parts: readonly Part[]): string {
  const text = parts.map(({ record }) => record.header.id).join(" ");
  return sha256(text, 8);
}
