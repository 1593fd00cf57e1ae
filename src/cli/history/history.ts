/** The work of history: a store of records, measuring beside the pinned reference, trends. */
import { InputError } from "../../shared/errors.js";
import { shown } from "../../shared/check.js";
import { renderMeasureRecord, rowName, type MeasureRecord } from "../../records/timing/record.js";
import { openStore } from "../../records/history/open.js";
import type { HistoryStore } from "../../records/history/store.js";
import { commitOf, commitsTo } from "../../gate/checkout.js";
import { shortCommit } from "../../report/documents/history/chart.js";
import { argumentsOf, flagsOf } from "../../report/command-text.js";
import { tableOf } from "../../report/table.js";
import { trendContent } from "../../report/documents/history/document.js";
import { RECORD_CELLS } from "../../report/documents/history/tables.js";
import { referencesOf, trendOf, type Trend } from "../../report/documents/history/trend.js";
import { EXIT } from "../terminal/exit.js";
import { checkFileWritable, shownPath, writeWhole } from "../terminal/files.js";
import { loadWholeMeasure } from "../gate/files.js";
import { renderMeasureSummary } from "../gate/summary.js";
import { runCommits, type MeasureFlags } from "../gate/measure.js";
import { renderTrendSummary, tableLines } from "./summary.js";

export interface StoreFlags {
  readonly store: string;
  readonly json?: true;
  readonly quiet?: true;
}

export interface TrendFlags extends StoreFlags {
  readonly output?: string;
}

export interface HistoryMeasureFlags extends MeasureFlags {
  readonly store: string;
  readonly reference?: string;
}

/** Rounds of a commit: nothing is decided by them, so no look ends earlier. */
const ROUNDS = 8;

export async function runHistoryAdd(
  files: readonly string[],
  { store, quiet }: StoreFlags,
): Promise<number> {
  // All are read before one is added.
  const records = files.map(loadWholeMeasure);
  return withStore(store, "write", async (history) => {
    for (const [index, record] of records.entries()) {
      const { entry, isNew } = await history.add(record);
      if (quiet === true) continue;
      process.stdout.write(
        `${isNew ? "added" : "already there:"} ${entry.key} ${shownPath(files[index]!)}\n`,
      );
    }
    return EXIT.fine;
  });
}

export function runHistoryList({ store, json }: StoreFlags): Promise<number> {
  return withStore(store, "read", async (history) => {
    const entries = (await history.entries()).toReversed();
    if (json === true) print(`${JSON.stringify(entries, null, 1)}\n`);
    else {
      const [text = "no records yet"] = tableLines(tableOf("", entries, RECORD_CELLS));
      print(`${text}\n`);
    }
    return EXIT.fine;
  });
}

export function runHistoryShow(prefix: string, { store, json }: StoreFlags): Promise<number> {
  return withStore(store, "read", async (history) => {
    const { key } = await history.find(prefix);
    const record = await history.read(key);
    const text =
      json === true
        ? renderMeasureRecord(record)
        : renderMeasureSummary(record, [`history ${key}`]).replace(/^wrote .*\n/m, "");
    print(text);
    return EXIT.fine;
  });
}

export function runHistoryExport({ store }: StoreFlags): Promise<number> {
  return withStore(store, "read", async (history) => {
    for (const { key } of await history.entries()) {
      print(renderMeasureRecord(await history.read(key)));
    }
    return EXIT.fine;
  });
}

export function runHistoryRebuild({ store }: StoreFlags): Promise<number> {
  return withStore(store, "rebuild", async (history) => {
    print(`${(await history.entries()).length} records indexed\n`);
    return EXIT.fine;
  });
}

export async function runHistoryTrend(part: string, flags: TrendFlags): Promise<number> {
  const { store, output, json } = flags;
  if (output !== undefined) checkFileWritable("--output", output);
  return withStore(store, "read", async (history) => {
    const entries = await history.entries();
    const points = (await history.points()).filter(({ row }) => row.includes(part));
    const figures = (await history.figures()).filter((row) => rowName(row).includes(part));
    if (part !== "" && points.length + figures.length === 0) {
      throw new InputError(`${shown(part)} names no row of ${shown(store)}`);
    }
    const trend = trendOf({ entries, points, figures }, await placesOfCommits());
    if (output !== undefined) {
      const { renderPage } = await import("../../report/formats/render-page.js");
      const byKey = await suiteFlagsOf(history, trend);
      const content = trendContent(trend, entries, { suiteFlags: (key) => byKey.get(key) ?? [] });
      writeWhole(output, renderPage(content, new Date().toISOString()));
    }
    if (json === true) print(`${JSON.stringify(trend, null, 1)}\n`);
    else print(renderTrendSummary(trend, { isChosen: part !== "", output }));
    return EXIT.fine;
  });
}

/** Of the records at which a level changes: how their command named a user's benches, by key. */
async function suiteFlagsOf(
  history: HistoryStore,
  { series }: Trend,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const keys = series.flatMap(({ points, breaks }) =>
    breaks.map(({ index }) => points[index]!.key),
  );
  const flags = new Map<string, readonly string[]>();
  for (const key of new Set(keys)) {
    const { command } = (await history.read(key)).header;
    flags.set(key, flagsOf(argumentsOf(command), ["--suite", "--build"]));
  }
  return flags;
}

/** HEAD beside the pinned reference: a point of every row's trend. */
export async function runHistoryMeasure(
  flags: HistoryMeasureFlags,
  args: readonly string[],
): Promise<number> {
  const wanted = flags.reference && (await commitOf(process.cwd(), flags.reference));
  const mode = wanted === undefined ? "read" : "write";
  return withStore(flags.store, mode, async (history) => {
    const pinned = referencesOf(await history.entries()).at(-1)?.commit;
    const reference = pinned ?? wanted;
    if (reference === undefined) {
      throw new InputError("the history has no reference yet: pin one with --reference REF");
    }
    if (wanted !== undefined && wanted !== reference) {
      throw new InputError(
        `--reference ${shown(flags.reference)} is not the pinned reference, ${shortCommit(reference)}: use hearsay history anchor to change it`,
      );
    }
    const head = await commitOf(process.cwd(), "HEAD");
    return measured("history", [reference, head], history, flags, args);
  });
}

export async function runHistoryAnchor(
  reference: string,
  flags: HistoryMeasureFlags,
  args: readonly string[],
): Promise<number> {
  return withStore(flags.store, "read", async (history) => {
    const old = referencesOf(await history.entries()).at(-1)?.commit;
    if (old === undefined) {
      throw new InputError("the history has no reference yet: hearsay history measure pins one");
    }
    const next = await commitOf(process.cwd(), reference);
    if (next === old) throw new InputError(`${shown(reference)} is already the reference`);
    return measured("anchor", [old, next], history, flags, args);
  });
}

async function measured(
  purpose: "history" | "anchor",
  commits: readonly [string, string],
  history: HistoryStore,
  flags: HistoryMeasureFlags,
  args: readonly string[],
): Promise<number> {
  const measureFlags = { ...flags, rounds: flags.rounds ?? ROUNDS };
  const { record, file } = await runCommits(purpose, commits, measureFlags, args);
  if (record.header.status === "partial") return EXIT.interrupted;
  const { entry } = await history.add(record);
  if (flags.json === true) print(renderMeasureRecord(record));
  else if (flags.quiet !== true) {
    print(`${renderMeasureSummary(record, [file])}added to ${entry.key} of the history\n`);
  }
  return isSound(record) ? EXIT.fine : EXIT.wrong;
}

function isSound({ rows }: MeasureRecord): boolean {
  return rows.every(({ status }) => status !== "incorrect" && status !== "failed");
}

/** Where each commit stands on the way to HEAD; outside a repository nothing is known. */
async function placesOfCommits(): Promise<(commit: string) => number | undefined> {
  const commits = await commitsTo(process.cwd(), "HEAD").catch(() => []);
  const places = new Map(commits.map((commit, place) => [commit, place]));
  return (commit) => places.get(commit);
}

async function withStore(
  where: string,
  mode: Parameters<typeof openStore>[1],
  work: (history: HistoryStore) => Promise<number>,
): Promise<number> {
  const history = await openStore(where, mode);
  try {
    return await work(history);
  } finally {
    await history.close();
  }
}

function print(text: string): void {
  process.stdout.write(text);
}
