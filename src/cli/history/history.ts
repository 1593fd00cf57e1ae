/** The commands of `hearsay history` that store and read records. measure.ts has those that measure. */
import { openStore } from "../../records/history/open.js";
import type { HistoryStore } from "../../records/history/store.js";
import { renderTimingRecord } from "../../records/timing/record.js";
import { table } from "../../report/content.js";
import { RECORD_CELLS } from "../../report/documents/history/tables.js";
import { renderBlocks } from "../../report/formats/terminal.js";
import { tableOf } from "../../report/table.js";
import { outputFile } from "../frame/output.js";
import type { Context } from "../frame/context.js";
import { type Result, jsonText } from "../frame/result.js";
import { loadWholeTimings } from "../gate/files.js";
import { renderTimingSummary } from "../gate/summary.js";
import { checkFileWritable, shownPath } from "../terminal/files.js";
import { refuseIfOnBranch } from "./branch.js";
import { safeTrendName, readTrend, TREND_PAGE, trendResult } from "./trend.js";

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

export async function runHistoryAdd(
  files: readonly string[],
  { store, quiet }: StoreFlags,
  { stdout }: Context,
): Promise<Result> {
  // Read all files first, so that nothing is added if one is invalid.
  const records = files.flatMap((file) =>
    loadWholeTimings(file).map((record) => ({ record, file })),
  );
  return withStore(store, "write", async (history) => {
    for (const { record, file } of records) {
      const { entry, isNew } = await history.add(record);
      if (quiet === true) continue;
      stdout.write(`${isNew ? "added" : "already there:"} ${entry.key} ${shownPath(file)}\n`);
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
  const { store, ref } = flags;
  const output = flags.output && outputFile(flags.output, TREND_PAGE, safeTrendName);
  if (output !== undefined) checkFileWritable("--output", output);
  return withStore(store, "read", async (history) =>
    trendResult(history, await readTrend(history, part, ref, context), { store, output }, context),
  );
}

/**
 * Opens the store for `work`, and closes it afterwards.
 * @param mode what opening does: "read" changes nothing, "write" creates or migrates the store, and "rebuild" renews
 * its index. `work` may add records in any mode, even "read".
 */
export async function withStore(
  where: string,
  mode: Parameters<typeof openStore>[1],
  work: (history: HistoryStore) => Promise<Result>,
): Promise<Result> {
  if (mode === "read") await refuseIfOnBranch(where);
  const history = await openStore(where, mode);
  try {
    return await work(history);
  } finally {
    await history.close();
  }
}
