/**
 * The work of `hearsay history`: stores timing records, measures commits, and shows trends. Each commit is compared
 * with the "pinned reference", a fixed commit, so that results stay comparable when the machine changes.
 */
import { join } from "node:path";
import { InputError } from "../../shared/errors.js";
import { shown } from "../../shared/check.js";
import { renderTimingRecord, rowName, type TimingRecord } from "../../records/timing/record.js";
import { openStore } from "../../records/history/open.js";
import type { HistoryEntry } from "../../records/history/findings.js";
import type { HistoryStore } from "../../records/history/store.js";
import { ownName, readHead } from "../../records/own-name.js";
import { argumentsOf } from "../../report/command-text.js";
import { plural, shortCommit } from "../../report/format.js";
import { readHeading } from "../../report/read-heading.js";
import { tableOf } from "../../report/table.js";
import { trendContent } from "../../report/documents/history/document.js";
import { RECORD_CELLS } from "../../report/documents/history/tables.js";
import type { Search } from "../../report/documents/history/find.js";
import { searchesOf } from "../../report/documents/history/searches.js";
import { referencesOf, trendOf, type Branch } from "../../report/documents/history/trend.js";
import { runComparison } from "../gate/comparison.js";
import { withGaps } from "./gaps.js";
import { readInputChanges } from "./input-changes.js";
import { withScales } from "./scales.js";
import { shownStore } from "./store-flag.js";
import { knownCommits, readSubjects } from "./subjects.js";
import { readShortTimings } from "./short-timings.js";
import { EXIT } from "../terminal/exit.js";
import { checkFileWritable, shownPath } from "../terminal/files.js";
import { loadWholeTiming } from "../gate/files.js";
import { renderTimingSummary } from "../gate/summary.js";
import { commitSides } from "../gate/commits.js";
import { makePlan } from "../gate/plan.js";
import type { TimingFlags } from "../gate/timing-flags.js";
import { commitsIn, measurePast, type PastPlan } from "./past.js";
import type { Context } from "../frame/context.js";
import { type Result, jsonText } from "../frame/result.js";
import { table } from "../../report/content.js";
import { renderTerminal, renderBlocks } from "../../report/formats/terminal.js";

export interface StoreFlags {
  readonly store: string;
  readonly quiet?: true;
}

export interface TrendFlags extends StoreFlags {
  /** The file to write the page to. Default: no page. */
  readonly output?: string | undefined;
  /** The trend has only the ancestors of this commit. Default: HEAD. */
  readonly ref?: string | undefined;
}

export interface HistoryTimingFlags extends TimingFlags {
  readonly store: string;
  readonly reference?: string;
  /** Number of commits to measure. */
  readonly last?: number;
}

/** The default number of timing rounds per commit. All are run, because a trend needs a precise estimate. */
const ROUNDS = 8;

export async function runHistoryAdd(
  files: readonly string[],
  { store, quiet }: StoreFlags,
  { stdout }: Context,
): Promise<Result> {
  // Read all files first, so that nothing is added if one is invalid.
  const records = files.map(loadWholeTiming);
  return withStore(store, "write", async (history) => {
    for (const [index, record] of records.entries()) {
      const { entry, isNew } = await history.add(record);
      if (quiet === true) continue;
      stdout.write(
        `${isNew ? "added" : "already there:"} ${entry.key} ${shownPath(files[index]!)}\n`,
      );
    }
    return {};
  });
}

export function runHistoryList({ store }: StoreFlags): Promise<Result> {
  return withStore(store, "read", async (history) => {
    const entries = (await history.entries()).toReversed();
    const blocks = table(tableOf("", entries, RECORD_CELLS));
    return {
      json: () => jsonText(entries),
      summary: () => renderBlocks(blocks, process.stdout) || "no records yet",
    };
  });
}

export function runHistoryShow(prefix: string, { store }: StoreFlags): Promise<Result> {
  return withStore(store, "read", async (history) => {
    const { key } = await history.find(prefix);
    const record = await history.read(key);
    return {
      json: () => renderTimingRecord(record),
      summary: () => renderTimingSummary(record, undefined),
    };
  });
}

export function runHistoryExport({ store }: StoreFlags, { stdout }: Context): Promise<Result> {
  return withStore(store, "read", async (history) => {
    for (const { key } of await history.entries()) {
      stdout.write(renderTimingRecord(await history.read(key)));
    }
    return {};
  });
}

export function runHistoryRebuild({ store }: StoreFlags): Promise<Result> {
  return withStore(store, "rebuild", async (history) => {
    const { length } = await history.entries();
    return { summary: () => `${length} records indexed` };
  });
}

/** @param part selects the benchmarks whose name contains this text */
export async function runHistoryTrend(
  part: string,
  flags: TrendFlags,
  context: Context,
): Promise<Result> {
  const { store, output } = flags;
  if (output !== undefined) checkFileWritable("--output", output);
  return withStore(store, "read", (history) => trendResult(history, part, flags, context));
}

/** @param part selects the benchmarks whose name contains this text */
async function trendResult(
  history: HistoryStore,
  part: string,
  { store, output, ref }: TrendFlags,
  context: Context,
): Promise<Result> {
  const entries = await history.entries();
  // A point is one benchmark's time in one record. A figure is an exact result, such as a work count or a file size.
  const points = (await history.points()).filter(({ row: name }) => name.includes(part));
  const figures = (await history.figures()).filter((figure) => rowName(figure).includes(part));
  const isChosenByName = part !== "";
  if (isChosenByName && points.length + figures.length === 0) {
    throw new InputError(`${shown(part)} matches no benchmark in ${shown(history.name)}`);
  }
  const branch = await readBranch(ref, entries, context);
  const ratios = trendOf({ entries, points, figures }, branch.orderOf, branch);
  const timingOf = await readShortTimings(history, entries, figures);
  const inputChanges = await readInputChanges(history, ratios, entries, timingOf);
  const trend = {
    ...(await withGaps({ ...ratios, series: await withScales(history, ratios.series) }, timingOf)),
    ...(inputChanges.length > 0 && { inputChanges }),
  };
  // Only the page shows subjects.
  const subjects = output === undefined ? undefined : await readSubjects(entries);
  const argumentsByKey = await readArguments(history, searchesOf(trend, timingOf));
  const content = trendContent(trend, entries, {
    isChosen: isChosenByName,
    subjectOf: (commit) => subjects?.get(commit),
    timingOf,
    argumentsOf: (key) => argumentsByKey.get(key) ?? [],
    store: shownStore(store),
  });
  const page = async (): Promise<string> =>
    (await import("../../report/formats/render-page.js")).renderPage(
      content,
      context.now().toISOString(),
    );
  return {
    files: output === undefined ? [] : [{ file: output, text: await page() }],
    json: () => jsonText({ ...trend, facts: content.facts }),
    summary: () => renderTerminal(content, context.stdout),
  };
}

/** The arguments of the command that measured each record for which the trend offers a search, by the record's key. */
async function readArguments(
  history: HistoryStore,
  searches: readonly Search[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const argumentsByKey = new Map<string, readonly string[]>();
  for (const { key, gap } of searches) {
    if (gap.commits === 1 || argumentsByKey.has(key)) continue;
    const command = (await history.readUnlessNewer(key))?.header.command ?? "";
    argumentsByKey.set(key, argumentsOf(command));
  }
  return argumentsByKey;
}

/**
 * Measures HEAD, or each commit of a range, against the pinned reference. Each adds a point to
 * every benchmark's trend.
 */
export async function runHistoryMeasure(
  range: string | undefined,
  flags: HistoryTimingFlags,
  context: Context,
): Promise<Result> {
  const { resolveCommit } = await context.git();
  const requested = flags.reference && (await resolveCommit(process.cwd(), flags.reference));
  const isRange = range !== undefined || flags.last !== undefined;
  const rangeCommits = isRange ? await commitsIn(range, flags.last, context) : undefined;
  const canStartHistory = requested !== undefined || isRange;
  const mode = canStartHistory ? "write" : "read";
  return withStore(flags.store, mode, async (history) => {
    const pinned = await pinnedReference(history);
    const reference = pinned ?? requested;
    if (requested !== undefined && pinned !== undefined && requested !== pinned) {
      throw new InputError(
        `--reference ${shown(flags.reference)} is not the pinned reference, ${shortCommit(pinned)}: use hearsay history anchor to change it`,
      );
    }
    if (rangeCommits !== undefined) {
      // If there is no reference yet, the range A..B makes A the reference.
      const plan = { commits: rangeCommits.commits, reference: reference ?? rangeCommits.from };
      return measurePastWithTrend(plan, history, flags, context);
    }
    if (reference === undefined) {
      throw new InputError("the history has no reference yet: pin one with --reference REF");
    }
    const head = await resolveCommit(process.cwd(), "HEAD");
    return measureAndStore("history", [reference, head], history, flags, context);
  });
}

/** Pins a new reference. It is measured against the old one, so that the trend continues across the change. */
export async function runHistoryAnchor(
  reference: string,
  flags: HistoryTimingFlags,
  context: Context,
): Promise<Result> {
  return withStore(flags.store, "read", async (history) => {
    const old = await pinnedReference(history);
    if (old === undefined) {
      throw new InputError(
        "the history has no reference yet: pin one with hearsay history measure --reference REF",
      );
    }
    const { resolveCommit } = await context.git();
    const next = await resolveCommit(process.cwd(), reference);
    if (next === old) throw new InputError(`${shown(reference)} is already the reference`);
    return measureAndStore("anchor", [old, next], history, flags, context);
  });
}

/** The commit that is pinned now, or undefined if none has been pinned yet. */
async function pinnedReference(history: HistoryStore): Promise<string | undefined> {
  return referencesOf(await history.entries()).at(-1)?.commit;
}

/** @param commits the base and the head */
async function measureAndStore(
  purpose: "history" | "anchor",
  commits: readonly [string, string],
  history: HistoryStore,
  flags: HistoryTimingFlags,
  context: Context,
): Promise<Result> {
  const withSides = commitSides(commits, flags, context);
  const request = { purpose, flags: withRounds(flags), plan: commits[1], withSides };
  const { record, file } = await runComparison(request, context);
  if (record.header.status === "partial") return { exit: EXIT.interrupted };
  const { entry } = await history.add(record);
  return {
    written: [file],
    json: () => renderTimingRecord(record),
    summary: () => `${renderTimingSummary(record, file)}\nadded to the history as ${entry.key}`,
    exit: hasNoFailures(record) ? EXIT.fine : EXIT.wrong,
  };
}

function withRounds(flags: TimingFlags): TimingFlags {
  return flags.count === true ? flags : { ...flags, rounds: flags.rounds ?? ROUNDS };
}

/** Measures the commits of a range that have no record yet, then shows the trend. */
async function measurePastWithTrend(
  plan: PastPlan,
  history: HistoryStore,
  flags: HistoryTimingFlags,
  context: Context,
): Promise<Result> {
  const { resolveCommit, isAncestor } = await context.git();
  const ofHead = await makePlan(flags, await resolveCommit(process.cwd(), "HEAD"), context);
  const {
    added,
    known: alreadyRecorded,
    skipped,
    isInterrupted,
  } = await measurePast(plan, history, { flags: withRounds(flags), plan: ofHead }, context);
  if (added.length + alreadyRecorded === 0 && !isInterrupted) {
    throw new InputError(`none of ${plural(skipped, "commit")} could be measured`);
  }
  const page = flags.report ? trendPage(flags.out) : undefined;
  // A range on another branch gets the trend of that branch.
  const tip = plan.commits.at(-1)!;
  const ref = (await isAncestor(process.cwd(), tip, "HEAD")) ? undefined : tip.slice(0, 12);
  const trend = await trendResult(history, "", { store: flags.store, output: page, ref }, context);
  const hasWrongOutput = added.some(({ record }) =>
    record.rows.some(({ status }) => status === "incorrect"),
  );
  const done = `${plural(added.length, "commit")} measured, ${alreadyRecorded} already recorded, ${skipped} skipped`;
  const exitIfComplete = hasWrongOutput ? EXIT.wrong : EXIT.fine;
  return {
    ...trend,
    summary: async () => `${await trend.summary!()}\n${done}.`,
    exit: isInterrupted ? EXIT.interrupted : exitIfComplete,
  };
}

/** The path of the trend page. It may replace an earlier trend page, but no other file. */
function trendPage(folder: string): string {
  return ownName(
    join(folder, "trend.html"),
    (file) => readHeading(readHead(file))?.kind === "history",
  );
}

function hasNoFailures({ rows }: TimingRecord): boolean {
  return rows.every(({ status }) => status !== "incorrect" && status !== "failed");
}

/**
 * The position of each commit among the ancestors of a ref, and the records' commits that are known not to be among
 * them. Outside a repository, nothing is known.
 * @param ref default: HEAD
 */
async function readBranch(
  ref: string | undefined,
  entries: readonly HistoryEntry[],
  { git }: Context,
): Promise<Branch & { readonly orderOf: (commit: string) => number | undefined }> {
  const { commitsTo, resolveCommit } = await git();
  const tip = ref === undefined ? "HEAD" : await resolveCommit(process.cwd(), ref);
  const commits = await commitsTo(process.cwd(), tip).catch(() => []);
  const positions = new Map(commits.map((commit, position) => [commit, position]));
  const known = commits.length === 0 ? [] : [...(await knownCommits(entries)).keys()];
  return {
    ref: ref ?? "HEAD",
    foreign: new Set(known.filter((commit) => !positions.has(commit))),
    orderOf: (commit) => positions.get(commit),
  };
}

/**
 * Opens the store for `work`, and closes it afterwards.
 * @param mode what opening does: "read" changes nothing, "write" creates or migrates the store, and "rebuild" renews
 * its index. `work` may add records in any mode, even "read".
 */
async function withStore(
  where: string,
  mode: Parameters<typeof openStore>[1],
  work: (history: HistoryStore) => Promise<Result>,
): Promise<Result> {
  const history = await openStore(where, mode);
  try {
    return await work(history);
  } finally {
    await history.close();
  }
}
