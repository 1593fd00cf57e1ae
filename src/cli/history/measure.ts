/**
 * `history measure` and `history anchor`. Each commit is compared with another one, the reference, so that results
 * stay comparable when the machine changes.
 */
import type { HistoryStore } from "../../records/history/store.js";
import { renderTimingRecord } from "../../records/timing/record.js";
import { plural, shortCommit } from "../../report/format.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { makePlan } from "../gate/plan.js";
import { renderTimingSummary } from "../gate/summary.js";
import { EXIT } from "../terminal/exit.js";
import { withStore } from "./history.js";
import { commitsIn, measurePast, newProgress } from "./past.js";
import { measurePush } from "./push.js";
import {
  acceptedIn,
  anchor,
  followReference,
  hasWrongResult,
  wasNamed,
  type Reference,
} from "./reference.js";
import {
  measurePair,
  pinnedReference,
  type Measured,
  type MeasureFlags,
  type Session,
} from "./session.js";
import { readTrend, trendPage, trendResult } from "./trend.js";

/** Measures HEAD, each commit of a range, or a push. Each commit adds a point to every benchmark's trend. */
export async function runHistoryMeasure(
  range: string | undefined,
  flags: MeasureFlags,
  context: Context,
): Promise<Result> {
  const { resolveCommit } = await context.git();
  const isRange = range !== undefined || flags.last !== undefined;
  const isPush = flags.push !== undefined;
  if (isPush && isRange) throw new InputError("--push cannot be used with --last or a range");
  if (flags.failOnSlowdown && !isPush) throw new InputError("--fail-on-slowdown needs --push");
  const requested = flags.reference && (await resolveCommit(process.cwd(), flags.reference));
  const past = isRange ? await commitsIn(range, flags.last, context) : undefined;
  const canStartHistory = requested !== undefined || isRange || isPush;
  return withStore(flags.store, canStartHistory ? "write" : "read", async (history) => {
    const start = (): Promise<Session> => sessionFor("HEAD", history, flags, context);
    if (isPush) return measurePush(requested, await start());
    const pinned = await pinnedReference(history);
    if (requested !== undefined && pinned !== undefined && requested !== pinned) {
      throw new InputError(
        `--reference ${shown(flags.reference)} is not the pinned reference, ${shortCommit(pinned)}: use hearsay history anchor to change it`,
      );
    }
    // If there is no reference yet, the range A..B makes A the reference.
    const commit = pinned ?? requested ?? past?.from;
    const isNamed = requested !== undefined || (await wasNamed(history));
    const reference = commit === undefined ? undefined : { commit, isNamed };
    if (past !== undefined) return measureRange(past.commits, reference, await start());
    if (reference === undefined) {
      throw new InputError("the history has no reference yet: pin one with --reference REF");
    }
    const session = await start();
    const head = await resolveCommit(process.cwd(), "HEAD");
    const { result } = await followReference(reference, head, session, (base) =>
      measurePair([base, head], session),
    );
    return resultOf(result, session);
  });
}

/** Pins a new reference. It is measured against the old one, so that the trend continues across the change. */
export async function runHistoryAnchor(
  reference: string,
  flags: MeasureFlags,
  context: Context,
): Promise<Result> {
  return withStore(flags.store, "read", async (history) => {
    const old = await pinnedReference(history);
    if (old === undefined) {
      throw new InputError(
        "the history has no reference yet: pin one with hearsay history measure --reference REF",
      );
    }
    const next = await (await context.git()).resolveCommit(process.cwd(), reference);
    if (next === old) throw new InputError(`${shown(reference)} is already the reference`);
    const session = await sessionFor(reference, history, flags, context);
    return resultOf(await anchor(old, next, session), session);
  });
}

/** @param head the commit whose benchmarks are measured */
async function sessionFor(
  head: string,
  history: HistoryStore,
  flags: MeasureFlags,
  context: Context,
): Promise<Session> {
  const { resolveCommit } = await context.git();
  const plan = await makePlan(flags, await resolveCommit(process.cwd(), head), context);
  const deadline = context.clock() + (flags.budget ?? Infinity);
  return { history, flags, plan, context, deadline, state: { isInterrupted: false } };
}

async function resultOf(measured: Measured | undefined, { state }: Session): Promise<Result> {
  if (measured === undefined || state.isInterrupted) return { exit: EXIT.interrupted };
  const { record, told, file, key } = measured;
  const accepted = await acceptedIn(record);
  const hasFailed =
    (await hasWrongResult([record])) || record.rows.some(({ status }) => status === "failed");
  return {
    written: [file],
    json: () => renderTimingRecord(record),
    summary: () => `${renderTimingSummary(told, file, accepted)}\nadded to the history as ${key}`,
    exit: hasFailed ? EXIT.wrong : EXIT.fine,
  };
}

/**
 * Measures the commits of a range that have no record yet, then shows the trend.
 * @param given default: the first commit that can be measured
 */
async function measureRange(
  commits: readonly string[],
  given: Reference | undefined,
  session: Session,
): Promise<Result> {
  const { history, flags, context, state } = session;
  const tip = commits.at(-1)!;
  const progress = newProgress();
  const mayMove = given?.isNamed !== true;
  const measure = (reference: string | undefined): Promise<void> =>
    measurePast({ commits, reference, mayMove }, session, progress);
  if (given === undefined) await measure(undefined);
  const commit = given?.commit ?? (await pinnedReference(history));
  if (commit !== undefined) {
    await followReference({ commit, isNamed: !mayMove }, tip, session, measure);
    // Only the tip's record shows which benchmarks the others lack.
    await measure(await pinnedReference(history));
  }
  const added = new Set(progress.added.map(({ header }) => header.commits.head)).size;
  const skipped = progress.skipped.size;
  const known = progress.known.size;
  const left = progress.left.size;
  if (added + known === 0 && !state.isInterrupted) {
    const cause = context.clock() < session.deadline && left === 0 ? "" : " within --budget";
    throw new InputError(`none of ${plural(skipped + left, "commit")} could be measured${cause}`);
  }
  const output = flags.report ? trendPage(flags.out, flags.page) : undefined;
  // A range on another branch gets the trend of that branch.
  const { isAncestor } = await context.git();
  const ref = (await isAncestor(process.cwd(), tip, "HEAD")) ? undefined : tip.slice(0, 12);
  const trend = await readTrend(history, "", ref, context);
  const result = await trendResult(history, trend, { store: flags.store, output }, context);
  const hasWrongOutput = await hasWrongResult(progress.added);
  const done = `${plural(added, "commit")} measured, ${known} already recorded, ${skipped} skipped`;
  const rest =
    left === 0 ? "" : `\n--budget was too short for ${left} more. Run the command again to resume.`;
  const exitIfComplete = hasWrongOutput ? EXIT.wrong : EXIT.fine;
  return {
    ...result,
    summary: async () => `${await result.summary!()}\n${done}.${rest}`,
    exit: state.isInterrupted ? EXIT.interrupted : exitIfComplete,
  };
}
