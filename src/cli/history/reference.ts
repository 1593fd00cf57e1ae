/** Decides when the reference moves, and what takes the place of one that cannot be measured. */
import { isSelected } from "../../harness/project/names.js";
import { BuildFailure } from "../../harness/sides/commits/checkout.js";
import type { HistoryStore } from "../../records/history/store.js";
import { allowsOtherResults, type Accepted } from "../../records/timing/accept.js";
import { seriesName, type TimingRecord, type TimingRow } from "../../records/timing/record.js";
import { argumentsOf, flagsOf } from "../../report/command-text.js";
import { isApart } from "../../report/documents/history/levels.js";
import { referencesOf } from "../../report/documents/history/trend.js";
import { printable } from "../../report/escape.js";
import { shortCommit } from "../../report/format.js";
import { InputError } from "../../shared/errors.js";
import { findAccepted, loadAccept, sinceBase } from "../gate/outcome.js";
import { REFERENCE_TAG } from "./branch.js";
import { measurePair, partOf, pin, type Measured, type Session } from "./session.js";
import { readRatios } from "./trend.js";

export interface Reference {
  readonly commit: string;
  /** A reference that the user has named moves only on request. */
  readonly isNamed: boolean;
}

/** Whether the reference in use was pinned by --reference or by `history anchor`. */
export async function wasNamed(history: HistoryStore): Promise<boolean> {
  const entries = await history.entries();
  const pinning =
    entries.findLast(({ purpose }) => purpose === "anchor") ??
    entries.find(({ purpose }) => purpose === "history");
  const record = pinning && (await history.readUnlessNewer(pinning.key));
  const args = argumentsOf(record?.header.command ?? "");
  return args[1] === "anchor" || flagsOf(args, ["--reference"]).length > 0;
}

function givesOtherResult({ status, hasOtherResults }: TimingRow): boolean {
  return status === "incorrect" || hasOtherResults === true;
}

/** The entries of the accept file that the record's base lacks. With them a commit announces that results change. */
export async function acceptedIn(record: TimingRecord): Promise<readonly Accepted[]> {
  if (!record.rows.some(givesOtherResult)) return [];
  return findAccepted(await sinceBase(record.header.commits.base, loadAccept(undefined)), record);
}

/** Whether a record has another result that no accept entry announces. */
export async function hasWrongResult(records: readonly TimingRecord[]): Promise<boolean> {
  for (const record of records) {
    const accepted = await acceptedIn(record);
    if (record.rows.some((row) => givesOtherResult(row) && !allowsOtherResults(accepted, row)))
      return true;
  }
  return false;
}

/** Why the reference cannot serve the row's benchmark, if so. A file's new sections do not count. */
function shortcomingIn(row: TimingRow): string | undefined {
  const { id, kind, status, skipped, failsInBase, failsInHead } = row;
  if (givesOtherResult(row) || skipped === "results") return `gives another result for ${id}`;
  if (status !== "missing-base" || kind === "size" || failsInHead) return undefined;
  return `${failsInBase ? "cannot run" : "lacks"} ${id}`;
}

export function isBeyondReference(row: TimingRow): boolean {
  return shortcomingIn(row) !== undefined;
}

/** The records that compare one of these commits with a reference, oldest first. */
export async function recordsOf(
  history: HistoryStore,
  commits: readonly string[],
): Promise<TimingRecord[]> {
  const entries = await history.entries();
  const references = new Set(referencesOf(entries).map(({ commit }) => commit));
  const records = [];
  for (const { key, purpose, base, head, rows } of entries) {
    const isOfHistory = (purpose === "history" || purpose === "anchor") && references.has(base!);
    if (isOfHistory && rows > 0 && commits.includes(head!))
      records.push(await history.readUnlessNewer(key));
  }
  return records.filter((record) => record !== undefined);
}

/** A stand-in for the reference is looked for among this many commits. */
const ANCESTORS_MAX = 1000;

/** The latest commit before `tip` that has a record. */
export async function measuredAncestor(
  tip: string,
  { history, context }: Session,
): Promise<string | undefined> {
  const heads = new Set((await history.entries()).map(({ head }) => head));
  const line = await (await context.git()).mainLine(process.cwd(), { tip, count: ANCESTORS_MAX });
  return line.findLast((commit) => commit !== tip && heads.has(commit));
}

/**
 * Measures `tip` against the reference. If that is gone or does not build, the latest measured commit stands in, so
 * that the series continue. If that fails too, `tip` is compared with itself.
 * @returns the base that served, and why the reference did not
 */
async function withWorkingBase<T>(
  { commit: reference, isNamed }: Reference,
  tip: string,
  session: Session,
  measure: (base: string) => Promise<T>,
): Promise<{ base: string; result: T; failure?: string }> {
  const { resolveCommit, isShallow } = await session.context.git();
  let failure = "is not in the repository";
  const isThere = await resolveCommit(process.cwd(), reference).then(
    () => true,
    async (error: unknown) => {
      // A shallow clone proves nothing.
      if (await isShallow(process.cwd())) throw error;
      return false;
    },
  );
  const attempt = (base: string) =>
    measure(base).then(
      (result) => ({ base, result }),
      (error: unknown) => {
        if (!(error instanceof BuildFailure) || error.commit !== base || base === tip) throw error;
        session.context.stderr.write(`  ${printable(error.message)}\n`);
        if (base === reference) failure = "does not build";
        return undefined;
      },
    );
  const usual = isThere ? await attempt(reference) : undefined;
  if (usual !== undefined) return usual;
  if (isNamed)
    throw new InputError(`the reference ${shortCommit(reference)} ${failure}: ${advice(session)}`);
  const standIn = (await measuredAncestor(tip, session)) ?? reference;
  const second = standIn === reference ? undefined : await attempt(standIn);
  return { ...(second ?? (await attempt(tip))!), failure };
}

function advice({ flags }: Session): string {
  return flags.push !== undefined && flags.reference === undefined
    ? `move or delete the tag ${REFERENCE_TAG}`
    : "move it with hearsay history anchor HEAD";
}

/**
 * Measures `tip`, and makes it the reference if the present one cannot serve all of its benchmarks.
 * @returns the base of the measurement, and whether the reference has moved
 */
export async function followReference<T>(
  given: Reference,
  tip: string,
  session: Session,
  measure: (base: string) => Promise<T>,
): Promise<{ base: string; result: T; hasMoved: boolean }> {
  const { history, context, state } = session;
  const { isAncestor } = await context.git();
  // A late job, or a look at the past, must not take the reference back.
  const isPast = await isAncestor(process.cwd(), tip, given.commit);
  const reference = { ...given, isNamed: given.isNamed || isPast };
  const { base, result, failure } = await withWorkingBase(reference, tip, session, measure);
  const beyond = (await recordsOf(history, [tip]))
    .flatMap(({ header, rows }) => (header.commits.base === base ? rows : []))
    .find((row) => isBeyondReference(row) || row.bench?.renamedFrom !== undefined);
  const reason = failure ?? (beyond && (shortcomingIn(beyond) ?? `lacks ${beyond.id}`));
  if (reason === undefined || isPast || state.isInterrupted)
    return { base, result, hasMoved: false };
  const problem = `the reference ${shortCommit(given.commit)} ${printable(reason)}`;
  if (given.isNamed) {
    context.note(`  ${problem}: ${advice(session)}`);
    return { base, result, hasMoved: false };
  }
  // A job has confirmed its points already.
  if (session.flags.push === undefined) await confirm([base, tip], session);
  await pin(tip, session);
  context.stderr.write(`  ${problem}, so ${shortCommit(tip)} is the reference now\n`);
  return { base, result, hasMoved: true };
}

/** Makes `next` the reference, and measures it against the old one if that is possible. */
export async function anchor(
  old: string,
  next: string,
  session: Session,
): Promise<Measured | undefined> {
  const { base, result, failure } = await withWorkingBase(
    { commit: old, isNamed: false },
    next,
    session,
    (each) => measurePair([each, next], session, "anchor"),
  );
  if (failure !== undefined)
    session.context.stderr.write(`  the old reference ${shortCommit(old)} ${failure}\n`);
  await confirm([base, next], session);
  return result;
}

/** A level needs three points, and one more in a series with outliers. */
const REPEATS_MAX = 3;

/**
 * Times a commit again while a benchmark stands apart from its level there. One point may be an outlier, which must
 * neither raise an alarm nor become the link to a new reference.
 */
export async function confirm(
  commits: readonly [base: string, head: string],
  session: Session,
): Promise<void> {
  const { history, flags, context, state } = session;
  const [base, head] = commits;
  if (flags.count === true || base === head) return;
  for (let repeat = 1; repeat <= REPEATS_MAX; repeat++) {
    if (state.isInterrupted || context.clock() >= session.deadline) return;
    const { series } = (await readRatios(history, "", head, context)).ratios;
    const apart = series.filter((each) => each.points.at(-1)!.commit === head && isApart(each));
    if (apart.length === 0) return;
    const only = await selectionOf(
      apart.map(({ row }) => row),
      head,
      session,
    );
    const share = 1 / (REPEATS_MAX + 1 - repeat);
    await measurePair(commits, partOf(session, share, { only, seed: flags.seed + repeat }));
  }
}

/** Values of --only that select these rows of a measured commit, and few others. */
export async function selectionOf(
  names: readonly string[],
  commit: string,
  { history, flags }: Session,
): Promise<readonly string[] | undefined> {
  const rows = (await recordsOf(history, [commit])).flatMap((record) => record.rows);
  const ids = rows.filter((row) => names.includes(seriesName(row))).map(({ id }) => id);
  let start = ids[0] ?? "";
  while (!ids.every((id) => id.startsWith(start))) start = start.slice(0, -1);
  return start !== "" && isSelected(start, flags.only) ? [start] : flags.only;
}
