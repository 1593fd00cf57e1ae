/** Builds the trend of a history from its records and from what the repository knows of their commits. */
import { join } from "node:path";
import type { HistoryEntry } from "../../records/history/findings.js";
import type { HistoryStore } from "../../records/history/store.js";
import { safeName, readHead } from "../../records/safe-name.js";
import { rowName } from "../../records/timing/record.js";
import { argumentsOf } from "../../report/command-text.js";
import type { PageContent } from "../../report/content.js";
import { trendContent } from "../../report/documents/history/document.js";
import type { Search } from "../../report/documents/history/find.js";
import { searchesOf } from "../../report/documents/history/searches.js";
import { trendOf, type Trend } from "../../report/documents/history/trend.js";
import type { TimingOf } from "../../report/documents/history/work.js";
import { renderTerminal } from "../../report/formats/terminal.js";
import { readHeading } from "../../report/read-heading.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import { jsonText, type Result } from "../frame/result.js";
import { withGaps } from "./gaps.js";
import { readInputChanges } from "./input-changes.js";
import { withCurrentNames } from "./renames.js";
import { withScales } from "./scales.js";
import { readShortTimings } from "./short-timings.js";
import { shownStore } from "./store-flag.js";
import { isCommitHash, knownCommits, readRemote, type KnownCommit } from "./subjects.js";

export interface ReadTrend {
  readonly trend: Trend;
  readonly entries: readonly HistoryEntry[];
  readonly timingOf: TimingOf;
  readonly commits: ReadonlyMap<string, KnownCommit>;
  /** Whether the user has selected benchmarks by name. */
  readonly isChosen: boolean;
}

/**
 * The series and their steps, without what only a reader needs.
 * @param part selects the benchmarks whose name contains this text
 * @param ref the trend has only the ancestors of this commit. Default: HEAD.
 */
export async function readRatios(
  history: HistoryStore,
  part: string,
  ref: string | undefined,
  context: Context,
) {
  const entries = await history.entries();
  const { records, ...all } = await withCurrentNames(history);
  // A point is one benchmark's time in one record. A figure is an exact result, such as a work count or a file size.
  const points = all.points.filter(({ row }) => row.includes(part));
  const figures = all.figures.filter((figure) => rowName(figure).includes(part));
  if (part !== "" && points.length + figures.length === 0) {
    throw new InputError(`${shown(part)} matches no benchmark in ${shown(history.name)}`);
  }
  const cpus = new Map<string, string>();
  for (const [name, [first]] of Map.groupBy(entries, (entry) => entry.class)) {
    const record = await history.readUnlessNewer(first!.key);
    if (record !== undefined) cpus.set(name, record.header.environment.cpu);
  }
  const commits = await knownCommits(entries);
  const { orderOf, lacksCommits, tip, ...branch } = await readBranch(
    ref,
    entries,
    commits,
    context,
  );
  const ratios = {
    ...trendOf({ entries, points, figures, cpus }, orderOf, branch),
    ...(lacksCommits && { lacksCommits }),
  };
  return { ratios, entries, figures, records, commits, tip };
}

export async function readTrend(...args: Parameters<typeof readRatios>): Promise<ReadTrend> {
  const { ratios, entries, figures, records, commits, tip } = await readRatios(...args);
  const timingOf = await readShortTimings(records, entries, figures);
  const inputChanges = await readInputChanges(records, ratios, entries, timingOf);
  const trend = {
    ...(await withGaps(
      { ...ratios, series: await withScales(records, ratios.series) },
      timingOf,
      tip,
    )),
    ...(inputChanges.length > 0 && { inputChanges }),
  };
  return { trend, entries, timingOf, commits, isChosen: args[1] !== "" };
}

/** @param output the file to write the page to. Default: no page. */
export async function trendResult(
  history: HistoryStore,
  { trend, entries, timingOf, commits, isChosen }: ReadTrend,
  { store, output }: { readonly store: string; readonly output?: string | undefined },
  context: Context,
): Promise<Result & { readonly content: PageContent }> {
  const argumentsByKey = await readArguments(history, searchesOf(trend, timingOf));
  const content = trendContent(trend, entries, {
    isChosen,
    subjectOf: (commit) => commits.get(commit)?.subject,
    remote: output === undefined ? undefined : await readRemote(),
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
    content,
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

export const TREND_PAGE = "trend.html";

/** A trend page may replace an earlier one, but no other file. */
export function safeTrendName(wanted: string): string {
  return safeName(wanted, (file) => readHeading(readHead(file))?.kind === "history");
}

/** @param page the file that -o names, if it does */
export function trendPage(folder: string, page?: string): string {
  return page ?? safeTrendName(join(folder, TREND_PAGE));
}

/**
 * The position of each commit among the ancestors of a ref. All other commits are foreign, whether another branch has
 * them or a force-push has dropped them. If git knows none of them, all stay.
 */
async function readBranch(
  ref: string | undefined,
  entries: readonly HistoryEntry[],
  known: ReadonlyMap<string, KnownCommit>,
  { git }: Context,
) {
  const { commitsTo, resolveCommit, isShallow } = await git();
  const tip = ref === undefined ? "HEAD" : await resolveCommit(process.cwd(), ref);
  const ancestors = await commitsTo(process.cwd(), tip).catch(() => []);
  const positions = new Map(ancestors.map((commit, position) => [commit, position]));
  const named = entries.flatMap(({ base, head }) => [base ?? "", head ?? ""]).filter(isCommitHash);
  const isKnown = (commit: string): boolean => known.has(commit) || positions.has(commit);
  const isAnyKnown = named.some(isKnown);
  let lacksCommits: Trend["lacksCommits"];
  if (!named.every(isKnown) && (await isShallow(process.cwd()))) lacksCommits = "shallow";
  else if (named.length > 0 && !isAnyKnown) lacksCommits = "all";
  const firstKnown = entries.findIndex(({ head }) => isKnown(head ?? ""));
  const early = lacksCommits === "shallow" ? entries.slice(0, Math.max(0, firstKnown)) : [];
  return {
    ref: ref ?? "HEAD",
    tip,
    earlier: new Set(
      early.flatMap(({ base, head }) => [base!, head!]).filter((one) => !isKnown(one)),
    ),
    foreign: new Set(isAnyKnown ? named.filter((commit) => !positions.has(commit)) : []),
    dates: new Map([...known].map(([commit, { date }]) => [commit, date])),
    orderOf: (commit: string) => positions.get(commit),
    lacksCommits,
  };
}
