/** What the commands that measure for a history share: one comparison, and how its record is stored. */
import { printable } from "../../report/escape.js";
import type { HistoryStore } from "../../records/history/store.js";
import { causeOfFlaw, voidingFlaw } from "../../records/timing/flaws.js";
import { TIMING_SCHEMA, type TimingRecord } from "../../records/timing/record.js";
import { commandText } from "../../report/command-text.js";
import { referencesOf } from "../../report/documents/history/trend.js";
import type { Context } from "../frame/context.js";
import { commitSides } from "../gate/commits.js";
import { runComparison } from "../gate/comparison.js";
import type { RunPlan } from "../gate/plan.js";
import type { StoredTiming } from "../gate/recording.js";
import type { TimingFlags } from "../gate/timing-flags.js";

export interface MeasureFlags extends TimingFlags {
  readonly store: string;
  readonly reference?: string;
  /** Number of commits to measure. */
  readonly last?: number;
  /** Set in a CI job: the branch's commit before the push. */
  readonly push?: string;
  readonly failOnSlowdown?: true;
}

export interface Session {
  readonly history: HistoryStore;
  readonly flags: MeasureFlags;
  readonly plan: RunPlan;
  readonly context: Context;
  /** The value of `context.clock()` at which --budget ends. */
  readonly deadline: number;
  /** Shared by all copies of a session. After Ctrl-C, nothing more is measured or moved. */
  readonly state: { isInterrupted: boolean };
}

/** The default number of timing rounds per commit. All are run, because a trend needs a precise estimate. */
const ROUNDS = 8;

export function withRounds(flags: TimingFlags): TimingFlags {
  return flags.count === true ? flags : { ...flags, rounds: flags.rounds ?? ROUNDS };
}

/** The same session with other flags, and with a share of the time that is left. */
export function partOf(session: Session, share: number, more: Partial<MeasureFlags> = {}): Session {
  const now = session.context.clock();
  const deadline = now + share * Math.max(0, session.deadline - now);
  return { ...session, deadline, flags: { ...session.flags, ...more } };
}

/** The flag --budget for what is left of a session. */
export function budgetOf({ deadline, context }: Session): { budget?: number } {
  return deadline === Infinity ? {} : { budget: Math.max(0, deadline - context.clock()) };
}

export interface Measured extends StoredTiming {
  /** The record's name in the history. */
  readonly key: string;
}

/** Compares two commits, and stores the record. Undefined after Ctrl-C. */
export async function measurePair(
  commits: readonly [base: string, head: string],
  session: Session,
  purpose: "history" | "anchor" = "history",
): Promise<Measured | undefined> {
  const { plan, context, state } = session;
  if (state.isInterrupted) return undefined;
  const flags = withRounds({ ...session.flags, ...budgetOf(session) });
  const withSides = commitSides(commits, flags, context);
  const stored = await runComparison({ purpose, flags, plan, withSides }, context);
  state.isInterrupted = stored.record.header.status === "partial";
  return state.isInterrupted ? undefined : { ...stored, key: await store(stored.record, session) };
}

/** Adds a record, and makes its base a reference if it is none yet. @returns its key */
export async function store(record: TimingRecord, session: Session): Promise<string> {
  const { history, flags, context } = session;
  const { purpose, commits } = record.header;
  // Such a row fails no job, and has no point in the trend, so nothing else would show it.
  for (const row of record.rows) {
    const flaw = voidingFlaw(row);
    const cause = row.failsInHead ? row.note : flaw && causeOfFlaw(flaw);
    if (cause) context.stderr.write(`  warning: ${printable(`${row.id}: ${cause}`)}\n`);
  }
  const references = referencesOf(await history.entries());
  if (purpose === "history" && references.every(({ commit }) => commit !== commits.base))
    await pin(commits.base!, session);
  return (await history.add(flags.push === undefined ? record : compact(record))).entry.key;
}

/** The commit that is the reference now, or undefined if there is none yet. */
export async function pinnedReference(history: HistoryStore): Promise<string | undefined> {
  return referencesOf(await history.entries()).at(-1)?.commit;
}

/** Moves the reference, with an anchor that has no rows. Whatever has measured this commit links it. */
export async function pin(head: string, { history, context }: Session): Promise<void> {
  const base = await pinnedReference(history);
  if (base === undefined || base === head) return;
  const header: TimingRecord["header"] = {
    schema: TIMING_SCHEMA,
    kind: "measure",
    id: context.newId(),
    createdAt: context.now().toISOString(),
    purpose: "anchor",
    status: "complete",
    command: commandText(context.args),
    configHash: "",
    commits: { base, head },
    seed: 0,
    environment: await context.environment(),
    shard: { index: 1, count: 1 },
    looks: [],
    quads: 1,
    rows: 0,
    canaries: [],
  };
  await history.add({ header, rows: [] });
}

/** A sample is then off by at most 0.05 %, which is far below its noise. */
const SAMPLE_DIGITS = 4;

/** Every clone fetches a job's records. So their samples are rounded, and those of the warm-up are left out. */
function compact({ header, rows }: TimingRecord): TimingRecord {
  const shortened = (_: string, value: unknown): unknown => {
    const isFraction = typeof value === "number" && !Number.isInteger(value);
    return isFraction ? Number(value.toPrecision(SAMPLE_DIGITS)) : value;
  };
  return {
    header,
    rows: rows.map((row) => {
      const rounds = row.rounds.map(({ warmUp: { base, head }, ...round }) => ({
        ...round,
        warmUp: { base: { ...base, ns: [] }, head: { ...head, ns: [] } },
      }));
      return { ...row, rounds: JSON.parse(JSON.stringify(rounds, shortened)) as typeof rounds };
    }),
  };
}
