/** `history measure --push`: all that the history job decides. Its script only fetches and pushes the records. */
import { join } from "node:path";
import { safeName } from "../../records/safe-name.js";
import { isExcused } from "../../records/timing/accept.js";
import { seriesName, type TimingRecord, type TimingRow } from "../../records/timing/record.js";
import { withoutInputChanges } from "../../report/documents/history/inputs.js";
import { isApart } from "../../report/documents/history/levels.js";
import { slowdownSentence, slowdownsOf } from "../../report/documents/history/times.js";
import { namedSeries } from "../../report/documents/history/trend.js";
import { increaseSentence, isWork, workIncreases } from "../../report/documents/history/work.js";
import { printable } from "../../report/escape.js";
import { renderMarkdown } from "../../report/formats/markdown.js";
import { InputError } from "../../shared/errors.js";
import type { Result } from "../frame/result.js";
import { appendStepSummary } from "../gate/exports.js";
import { findAccepted, loadAccept, sinceBase } from "../gate/outcome.js";
import { EXIT } from "../terminal/exit.js";
import { ANNOTATION_FILE, REFERENCE_TAG } from "./branch.js";
import { measurePast, newProgress } from "./past.js";
import {
  anchor,
  confirm,
  followReference,
  hasWrongResult,
  measuredAncestor,
  recordsOf,
  selectionOf,
} from "./reference.js";
import { measurePair, partOf, pinnedReference, type Session } from "./session.js";
import { readTrend, trendPage, trendResult, type ReadTrend } from "./trend.js";

/** The work of this many recent commits is counted, so that those in the middle of a push get a record too. */
const COUNTED_COMMITS = 20;
/** The shares of the remaining budget. What they leave is for confirming a change. */
const SHARES = { anchor: 0.3, counting: 0.3, timing: 0.6 };
/** The annotation names this many slowdowns, and the summary lists this many steps. */
const LISTED_MAX = 10;

interface Push {
  readonly head: string;
  /** The commit from which the push has started. Undefined for a repository's first. */
  readonly before: string | undefined;
  readonly commits: ReadonlySet<string>;
}

/** @param requested the commit of --reference */
export async function measurePush(
  requested: string | undefined,
  session: Session,
): Promise<Result> {
  const { history, flags, plan, context, state } = session;
  const { resolveCommit, mainLine } = await context.git();
  const push = await readPush(session);
  const { head } = push;
  const named =
    requested ?? (await resolveCommit(process.cwd(), REFERENCE_TAG).catch(() => undefined));
  const pinned = await pinnedReference(history);
  if (named !== undefined && pinned !== undefined && named !== pinned)
    await anchor(pinned, named, partOf(session, SHARES.anchor));
  const isTimed = flags.count !== true;
  const recent = await mainLine(process.cwd(), { tip: head, count: COUNTED_COMMITS });
  const progress = newProgress();
  const count = async (reference: string): Promise<void> => {
    // Building 20 commits of hearsay itself would take the whole budget.
    if (isTimed && plan.suite === undefined) return;
    const part = partOf(session, isTimed ? SHARES.counting : 1, { count: true });
    // --rounds is meant for the timing.
    const { rounds: _, ...counting } = part.flags;
    const past = { commits: recent, reference, urgent: push.commits, mayMove: named === undefined };
    await measurePast(past, { ...part, flags: counting }, progress);
  };
  const reference = { commit: named ?? pinned ?? head, isNamed: named !== undefined };
  const { base, hasMoved } = await followReference(reference, head, session, async (each) => {
    await count(each);
    if (isTimed) await timePush(each, push, session);
  });
  // A new benchmark gets its past.
  await count(hasMoved ? head : base);
  if (state.isInterrupted) return { exit: EXIT.interrupted };

  const records = await recordsOf(history, [head]);
  const mustAgree = records.filter(({ header }) => header.commits.base === (named ?? head));
  const hasFailed =
    records.some(({ rows }) => rows.some(({ status }) => status === "failed")) ||
    (await hasWrongResult(mustAgree));
  const trend = await readTrend(history, "", undefined, context);
  const found = slowdownsIn(push, trend);
  const unaccepted = await withoutAccepted(found, push, records);
  const slowdowns = unaccepted.map(({ sentence }) => printable(sentence));
  const result = await report(slowdowns, found.length - slowdowns.length, trend, session);
  const exit = slowdowns.length > 0 && flags.failOnSlowdown ? EXIT.failed : EXIT.fine;
  if (hasFailed) context.stderr.write("  a benchmark has failed, or gives another result\n");
  return { ...result, exit: hasFailed ? EXIT.wrong : exit };
}

/** After a force-push or on a new branch, --push names no ancestor. The latest measured commit is then taken. */
async function readPush(session: Session): Promise<Push> {
  const { resolveCommit, isAncestor, parentsBetween } = await session.context.git();
  const known = (name: string) => resolveCommit(process.cwd(), name).catch(() => undefined);
  const head = await resolveCommit(process.cwd(), "HEAD");
  const given = await known(session.flags.push!);
  const before =
    given !== undefined && (await isAncestor(process.cwd(), given, head))
      ? given
      : ((await measuredAncestor(head, session)) ?? (await known("HEAD~")));
  const commits = before ? (await parentsBetween(process.cwd(), before, head)).keys() : [];
  return { head, before, commits: new Set(commits) };
}

async function timePush(base: string, push: Push, session: Session): Promise<void> {
  const { head, before } = push;
  const { history, context, state } = session;
  await measurePair([base, head], partOf(session, SHARES.timing));
  await confirm([base, head], partOf(session, 0.75));
  if (before === undefined || before === base) return;
  // The cause may be this machine, or an earlier push whose job has not finished. Then that commit is slow here too.
  // If it seems so, a second timing rules out an outlier.
  let rows: string[] = [];
  for (const share of [1 / 2, 1]) {
    if (state.isInterrupted) return;
    const steps = timedSlowdowns(await readTrend(history, "", undefined, context), before);
    const suspects = new Set(rows);
    rows = steps
      .filter(({ row, to, wasSlow }) => (share < 1 ? to === head : wasSlow && suspects.has(row)))
      .map(({ row }) => row);
    if (rows.length === 0) return;
    const part = partOf(session, share, { only: await selectionOf(rows, head, session) });
    await measurePair([base, before], part).catch((error: unknown) => {
      if (!(error instanceof InputError)) throw error;
      context.stderr.write(`  ${printable(error.message)}\n`);
    });
  }
}

interface Slowdown {
  readonly row: string;
  readonly from: string;
  readonly to: string;
  /** ln(after / before). */
  readonly size: number;
  /** Whether `from` is the start of the series. */
  readonly isFirst: boolean;
  /** Whether the latest timing of the commit before the push has most of the slowdown. */
  readonly wasSlow?: boolean;
  readonly sentence: string;
}

function timedSlowdowns({ trend, timingOf }: ReadTrend, before: string | undefined): Slowdown[] {
  const [{ series }] = withoutInputChanges(trend, timingOf);
  return slowdownsOf(namedSeries(series)).map((step) => {
    const { lastGood: from, firstBad: to, index, size } = step.change;
    const { row, points } = step.series;
    const earlier = points.findLast(({ commit }) => commit === before)?.value ?? -Infinity;
    const wasSlow = earlier > points.at(-1)!.value - size / 2;
    const sentence = slowdownSentence(step);
    return { row, from, to, size, isFirst: index === 0, wasSlow, sentence };
  });
}

function countedSlowdowns({ trend, timingOf }: ReadTrend): Slowdown[] {
  const [{ figures }] = withoutInputChanges(trend, timingOf);
  return workIncreases(figures.filter(isWork)).map((step) => {
    const { name: row, series, before, after, logSteps: size } = step;
    const isFirst = before === series.points[0];
    return {
      row,
      from: before.commit,
      to: after.commit,
      size,
      isFirst,
      sentence: increaseSentence(step),
    };
  });
}

/**
 * The slowdowns that begin in the push. A new benchmark's distance from an older reference is none. Counts decide only
 * where times do not: with --count, or if the budget has ended too early.
 */
function slowdownsIn({ head, before, commits }: Push, trend: ReadTrend): Slowdown[] {
  const timed = trend.trend.series
    .filter((each) => each.points.at(-1)!.commit === head && !isApart(each))
    .map(({ row }) => row);
  const counted = countedSlowdowns(trend).filter(({ row }) => !timed.includes(row));
  return [...timedSlowdowns(trend, before).filter(({ wasSlow }) => !wasSlow), ...counted].filter(
    ({ from, to, isFirst }) =>
      from !== to && commits.has(to) && (!isFirst || from === before || commits.has(from)),
  );
}

/**
 * Leaves out the slowdowns that the push accepts, by the gate's rules.
 * @param records those of the push's head
 */
async function withoutAccepted(
  slowdowns: readonly Slowdown[],
  { before }: Push,
  records: readonly TimingRecord[],
): Promise<readonly Slowdown[]> {
  if (slowdowns.length === 0 || records.length === 0) return slowdowns;
  const entries = await sinceBase(before ?? null, loadAccept(undefined));
  const measured = records.flatMap(({ rows }) => rows);
  // A record's own verdict is about the reference, and not about the step.
  const rows = slowdowns.map(({ row: name, size }): TimingRow | undefined => {
    const row = measured.find((one) => (one.kind === "count" ? one.id : seriesName(one)) === name);
    return row && { ...row, verdict: { ...row.verdict, state: "regressed", delta: size } };
  });
  const { header } = records[0]!;
  const accepted = await findAccepted(entries, {
    header,
    rows: rows.filter((row) => row !== undefined),
  });
  return slowdowns.filter((_, at) => !rows[at] || !isExcused(accepted, rows[at]));
}

/** The trend's page and text, the job's summary, and one annotation for all slowdowns. */
async function report(
  slowdowns: readonly string[],
  acceptedCount: number,
  trend: ReadTrend,
  { history, flags, context }: Session,
): Promise<Result> {
  const output = flags.report ? trendPage(flags.out, flags.page) : undefined;
  const { content, ...result } = await trendResult(history, trend, { ...flags, output }, context);
  const title = "This push is slower";
  const listed = slowdowns.slice(0, LISTED_MAX);
  const warning = listed.length === 0 ? [] : [`${title}: ${listed.join(" ")}`];
  await appendStepSummary(() => {
    const tables = content.sections
      .filter(({ id }) => id === "changes" || id === "work")
      .flatMap(({ title: heading, blocks }) =>
        blocks.flatMap((block) =>
          block.kind === "table"
            ? [[heading, { ...block.table, rows: block.table.rows.slice(0, LISTED_MAX) }] as const]
            : [],
        ),
      );
    const calm =
      acceptedCount > 0
        ? "The slowdown of this push is accepted"
        : "No slowdown was found in this push";
    const question = listed.length === 0 ? calm : title;
    return Promise.resolve(renderMarkdown({ ...content, question, tables }));
  });
  // GitHub reads %0A as a line break, and %25 as a per cent sign.
  const message = listed.map((line) => line.replaceAll("%", "%25")).join("%0A");
  const annotation = {
    file: safeName(join(flags.out, ANNOTATION_FILE)),
    text: `::warning title=${title}::${message}\n`,
  };
  return {
    ...result,
    files: [...result.files!, ...(listed.length === 0 ? [] : [annotation])],
    summary: async () => [await result.summary!(), ...warning].join("\n\n"),
  };
}
