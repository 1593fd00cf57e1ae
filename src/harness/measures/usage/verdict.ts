/**
 * Judges whether the head uses more or less than the base of one metric: the bytes `allocated` or `retained` per call,
 * the bytes `held` in total, or the `load` time. A round measures both sides in new processes. Each round votes for
 * more, less or no change, and a verdict requires a clear lead.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { USAGE_METRICS, type UsageName } from "../../../records/timing/usage.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { Sides } from "../../project/names.js";
import type { Usage } from "./messages.js";

export type UsageRound = Sides<Usage>;

/** What a vote needs to know about one side. */
interface Reading {
  readonly values: Readonly<Partial<Record<UsageName, number>>>;
  readonly calls: number;
  /** See `Usage`. */
  readonly operations?: number | undefined;
}

export type Readings = Sides<Reading>;

export interface Finding {
  /** open: more rounds are needed. */
  readonly state: "more" | "less" | "same" | "open";
  /** The rounds that count. */
  readonly rounds: readonly Readings[];
}

/** The vote of a round. A very large change of the load time votes 2 or -2 instead. */
const SIGN = { more: 1, same: 0, less: -1 };
/** The lead in votes that proves a change. Byte counts hardly vary between processes, but times do. */
const LEAD = { bytes: 2, time: 5 };
/** The fewest rounds for `areApart`. Identical code puts all 5 head values above all 5 base values 1 time in 252. */
const APART_ROUNDS_MIN = 5;
/** A change of the load time is very large if it exceeds this factor, and ten times the smallest change that counts. */
const LARGE_FACTOR = 3;
/** Without any leak, V8's own data grows by up to this many bytes during the measured calls. */
const DRIFT_BYTES = 2 ** 16;
/** The sides drift alike. So a head that grows this much more, in all or in each call, may have a leak. */
const HINT_BYTES = { total: 1024, perCall: 16 };
/** A hint is tested by a round with at least this many times the calls. */
const RETEST_FACTOR = 4;

/** The bytes that the head has retained beyond the base, if they hint at a leak but are too few for a vote. Otherwise 0. */
function hintedBytes(round: UsageRound): number {
  const { base, head } = round;
  const { floor, least } = USAGE_METRICS.retained;
  // Drift hardly depends on the number of calls, unlike a leak that the base already has.
  const isDrift = Math.abs(base.grownBytes) <= DRIFT_BYTES;
  const allowed = isDrift ? base.grownBytes : (1 + floor) * base.values.retained * head.calls;
  const bytes = head.grownBytes - allowed;
  const matters = bytes > least * head.calls;
  const isHint = bytes > Math.min(HINT_BYTES.total, HINT_BYTES.perCall * head.calls);
  return matters && isHint && voteOf("retained", round) === SIGN.same ? bytes : 0;
}

/** The earlier hints that the latest round tests. */
function retested(rounds: readonly UsageRound[]): readonly UsageRound[] {
  return rounds.filter(
    (round) =>
      hintedBytes(round) > 0 && rounds.at(-1)!.head.calls >= RETEST_FACTOR * round.head.calls,
  );
}

/** Whether the latest round has made too few calls to tell a leak from V8's drift. */
export function needsMoreCalls(rounds: readonly UsageRound[]): boolean {
  const latest = rounds.at(-1);
  if (latest === undefined) return false;
  const bytes = hintedBytes(latest);
  const hasNotGrownSince = (earlier: UsageRound): boolean => {
    const perAddedCall = (bytes - hintedBytes(earlier)) / (latest.head.calls - earlier.head.calls);
    return (
      earlier.base.calls === earlier.head.calls && perAddedCall <= USAGE_METRICS.retained.least
    );
  };
  return bytes > 0 && !retested(rounds).some(hasNotGrownSince);
}

/** Whether a hint has grown with the calls, although they were too few for a proof. */
export function seemsToLeak(rounds: readonly UsageRound[]): boolean {
  if (!needsMoreCalls(rounds)) return false;
  const bytes = hintedBytes(rounds.at(-1)!);
  return bytes > HINT_BYTES.total && retested(rounds).some((one) => bytes >= 2 * hintedBytes(one));
}

/** The limit of a finding that the head retains no more, or null if the calls were enough for any leak that counts. */
export function leakLimitNote(rounds: readonly Readings[]): string | null {
  const bytes = HINT_BYTES.total / Math.max(...rounds.map(({ head }) => head.calls));
  if (bytes <= USAGE_METRICS.retained.least) return null;
  return `a leak below about ${bytes} bytes per call can go unnoticed`;
}

export function findingOf(name: UsageName, rounds: readonly UsageRound[]): Finding {
  if (name !== "retained") return findingByVotes(name, rounds);
  if (needsMoreCalls(rounds)) return { state: "open", rounds: rounds.slice(-1) };
  const lastTooShort = rounds.findLastIndex((_, at) => needsMoreCalls(rounds.slice(0, at + 1)));
  return findingByVotes(name, rounds.slice(lastTooShort + 1));
}

/** Whether the finding is open, and at least half of the votes are for a rise. */
export function leansToMore(name: UsageName, rounds: readonly Readings[]): boolean {
  const votes = rounds.map((round) => voteOf(name, round));
  return (
    votes.length > 0 &&
    leadOf(SIGN.more, votes) >= 0 &&
    findingByVotes(name, rounds).state === "open"
  );
}

export function findingByVotes(name: UsageName, allRounds: readonly Readings[]): Finding {
  const isTime = USAGE_METRICS[name].unit === "ns";
  // Bytes depend on the number of calls, so only a round in which both sides made equally many can prove a change.
  // If there is no such round, all rounds vote, but the result can only be "same" or "open".
  const comparable = allRounds.filter(({ base, head }) => isTime || base.calls === head.calls);
  const canProveChange = comparable.length > 0;
  const rounds = canProveChange ? comparable : allRounds;
  const votes = rounds.map((round) => voteOf(name, round));
  const isProven = (sign: number): boolean => {
    if (!canProveChange) return false;
    const lead = leadOf(sign, votes);
    if (isTime) return lead >= LEAD.time;
    // This small lead could be chance, unless the byte counts are repeatable or the two sides never overlap.
    return lead >= LEAD.bytes && (isRepeatable(name, rounds) || areApart(name, rounds, sign));
  };
  if (isProven(SIGN.more)) return { state: "more", rounds };
  if (isProven(SIGN.less)) return { state: "less", rounds };
  return { state: leadOf(SIGN.same, votes) > 0 ? "same" : "open", rounds };
}

/**
 * How far the outcome `sign` is ahead. A vote for it adds 1, or 2 if doubled, and any other vote subtracts 1. With the
 * votes [2, 1, 0], "more" leads by 2 + 1 - 1 = 2.
 */
function leadOf(sign: number, votes: readonly number[]): number {
  return sum(votes, (vote) => (Math.sign(vote) === sign ? Math.max(1, Math.abs(vote)) : -1));
}

/** Whether each side gives the same result in every round. It may not, for example, if its inputs are random. */
function isRepeatable(name: UsageName, rounds: readonly Readings[]): boolean {
  const isSame = (first: Reading, later: Reading): boolean =>
    voteOf(name, { base: first, head: later }) === SIGN.same;
  return (["base", "head"] as const).every((side) =>
    rounds.every((round) => isSame(rounds[0]![side], round[side])),
  );
}

/**
 * Whether every head value lies beyond every base value in the direction of `sign`. Only rounds with as many calls as
 * the latest one count, and there must be enough of them.
 */
function areApart(name: UsageName, rounds: readonly Readings[], sign: number): boolean {
  const likeLatest = rounds.filter(({ base }) => base.calls === rounds.at(-1)!.base.calls);
  // Compares one round's base value with the head values of all rounds.
  const areAllHeadsBeyondBase = ({ base }: Readings): boolean =>
    likeLatest.every(({ head }) => voteOf(name, { base, head }) === sign);
  return likeLatest.length >= APART_ROUNDS_MIN && likeLatest.every(areAllHeadsBeyondBase);
}

/** A change counts if it exceeds the metric's absolute minimum, its relative minimum and V8's drift. */
function voteOf(name: UsageName, { base, head }: Readings): number {
  const { floor: relativeMin, least: absoluteMin } = USAGE_METRICS[name];
  const from = base.values[name]!;
  const to = head.values[name]!;
  const low = Math.min(from, to);
  const high = Math.max(from, to);
  // Drift could have raised the higher value. For a metric per call, it is spread over the calls of that side.
  const higherSide = to > from ? head : base;
  const isPerCall = name === "retained" || name === "allocated";
  const operations = name === "allocated" ? (higherSide.operations ?? 1) : 1;
  const drift = isPerCall ? DRIFT_BYTES / higherSide.calls / operations : 0;
  if (high - low <= Math.max(absoluteMin, drift, relativeMin * low)) return SIGN.same;
  const isVeryLarge = name === "load" && high > LARGE_FACTOR * low && high - low > 10 * absoluteMin;
  return Math.sign(to - from) * (isVeryLarge ? 2 : 1);
}

/** Downgrades an allocation regression to a warning if the task became faster, since allocations only cost time. */
export function excuseAllocations(rows: readonly TimingRow[]): TimingRow[] {
  const faster = new Set(
    rows
      .filter(({ kind, verdict }) => kind !== "usage" && verdict.state === "improved")
      .map(({ id }) => id),
  );
  return rows.map((row) => {
    const { id, metric, verdict } = row;
    if (metric !== "allocated" || verdict.state !== "regressed" || !faster.has(id)) return row;
    const note = "only a warning, because the task became faster";
    return { ...row, verdict: { ...verdict, state: "advisory", note } };
  });
}
