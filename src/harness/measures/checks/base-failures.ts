/** Finds the side on which a benchmark fails. One that already fails in the base is not the head's fault. */
import type { TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { Sides } from "../../project/names.js";
import { LACKS_DATA, type Gap } from "../../project/scripts/left-out.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Pair } from "../../tasks/processes/pair.js";
import { Stopped } from "../../tasks/processes/stops.js";
import { VariantProcess } from "../../tasks/processes/variant-process.js";
import { measureRound } from "../timing/round.js";
import { emptyRow, type Target } from "../timing/row.js";

/** How long a side runs. The first is longer than tinybench's own run, and the second than a usual round. */
const ATTEMPTS_MS = [2000, 5000];
/**
 * A side is blamed alone if it fails in RUNS runs, and the other survives MARGIN times their calls and their time. A
 * random failure that both sides share does that in about 1 of (1 + MARGIN) ** RUNS gates.
 */
const RUNS = 3;
const MARGIN = 4;
/** After this time, it is enough to have survived MARGIN times the mean run. */
const CATCH_UP_MS = 60_000;
/** A batch of calls doubles until it reaches one of these. */
const BATCH_MAX = { ms: 20, calls: 2 ** 28 };
const TRIAL_ROUND = { seed: 0, confirms: false, quads: 8, calls: null, probedBlocks: 0 } as const;

/** Why a side fails. Null if it does not, and undefined if that is unknown, as when it lacks the benchmark. */
type Failure = string | null | undefined;

interface Failures extends Sides<Failure> {
  /** The ignored data that the head has looked for, if any. */
  readonly missed?: readonly string[] | undefined;
}

interface Extent {
  readonly calls: number;
  readonly ms: number;
}

/** The extent is what the side has survived. */
interface Attempt extends Extent, Pick<Failures, "missed"> {
  readonly failure: Failure;
  readonly cleanUpError?: string | undefined;
}

const UNKNOWN: Sides<Failure> = { base: undefined, head: undefined };

/**
 * Runs each side of a failed row alone. So a failure that both cause together, as with a shared lock, stays an error.
 * @param onGap gets the file of a task that fails on both sides, and has missed ignored data
 */
export async function withBaseFailures(
  rows: readonly TimingRow[],
  targets: readonly Target[],
  signal: AbortSignal,
  onGap: (gap: Gap) => void,
): Promise<readonly TimingRow[]> {
  const reasons = new Map<string, string>();
  const notes = new Map<string, string>();
  const oldFailures = new Set<string>();
  for (const target of targets) {
    const { id, head } = target;
    const failed = rows.find((row) => row.id === id && row.status === "failed");
    if (failed === undefined) continue;
    const failuresOf = head.isTrial ? trialFailures : callFailures;
    const { base: inBase, head: inHead, missed } = await failuresOf(target, signal);
    // Ctrl-C makes every process fail.
    if (signal.aborted || inBase === undefined) continue;
    if (inHead === undefined) {
      if (inBase !== null) notes.set(id, `the base fails, and the head may too: ${failed.note}`);
    } else if (inHead === null) {
      if (inBase !== null) reasons.set(id, inBase);
    } else if (inBase === null) {
      notes.set(id, `the head fails, and the base does not: ${failed.note}`);
    } else {
      // The row may have the base's error, which the head has repaired.
      notes.set(id, `both sides fail: ${failed.note?.includes(inHead) ? failed.note : inHead}`);
      if (runsOwnFile(target)) oldFailures.add(id);
      if (missed !== undefined) onGap({ file: head.suite!, cause: LACKS_DATA, missed });
    }
  }
  return rows.map((row) => {
    const note = notes.get(row.id);
    if (reasons.has(row.id)) return failedInBase(row, reasons.get(row.id)!);
    if (note === undefined) return row;
    if (oldFailures.has(row.id)) return { ...failedInBase(row, note), note, failsInHead: true };
    return row.status === "failed" ? { ...row, note } : row;
  });
}

/** Whether the base runs its own version of a user's file. The head's version may have brought the failure. */
function runsOwnFile({ base, known }: Target): boolean {
  const { shared, sharedInputs } = known?.bench ?? {};
  return typeof base.suite === "string" && (shared ?? sharedInputs) === undefined;
}

async function trialFailures(pair: Pair, signal: AbortSignal): Promise<Failures> {
  const inRound = (source: VariantSource): Promise<Failure> =>
    measureRound({ base: source, head: source }, { ...TRIAL_ROUND, signal }).then(
      () => null,
      firstLineOf,
    );
  const base = await inRound(pair.base);
  const head = await inRound(pair.head);
  // Two processes of one side may fail together, so it proves nothing if both sides do.
  return base === null || head === null ? { base, head } : UNKNOWN;
}

/** A failure may come with the calls, with time or at random. So a side is not sound just because the other fails first. */
async function callFailures(pair: Pair, signal: AbortSignal): Promise<Failures> {
  for (const ms of ATTEMPTS_MS) {
    const run = (side: keyof Pair, minimum: Extent) => callAlone(pair[side], minimum, signal);
    const attempts = {
      base: await run("base", { calls: 0, ms }),
      head: await run("head", { calls: 0, ms }),
    };
    if (attempts.base.failure === null && attempts.head.failure === null) continue;
    const [failed, other] = attempts.base.failure
      ? (["base", "head"] as const)
      : (["head", "base"] as const);
    if (attempts[failed].failure && attempts[other].failure === null) {
      const runs = [attempts[failed]];
      while (runs.length < RUNS) runs.push(await run(failed, { calls: 0, ms: 2 * ms }));
      if (runs.some(({ failure }) => !failure)) return UNKNOWN;
      const needed = {
        calls: MARGIN * sum(runs.map((one) => one.calls)),
        ms: MARGIN * sum(runs.map((one) => one.ms)),
      };
      if (!reaches(attempts[other], needed)) attempts[other] = await run(other, needed);
      const isEnough = reaches(attempts[other], {
        calls: needed.calls / RUNS,
        ms: needed.ms / RUNS,
      });
      if (attempts[other].failure === null && !isEnough)
        return { ...UNKNOWN, [failed]: attempts[failed].failure };
    }
    const { base, head } = attempts;
    // A head that cannot clean up is no repair.
    const cleanUpError = base.failure && head.failure === null ? head.cleanUpError : undefined;
    return { base: base.failure, head: cleanUpError ?? head.failure, missed: head.missed };
  }
  return { base: null, head: null };
}

function reaches({ calls, ms }: Extent, minimum: Extent): boolean {
  return calls >= minimum.calls && ms >= minimum.ms;
}

/** Calls a side in a new process, until it fails, or reaches the minimum or CATCH_UP_MS. */
async function callAlone(
  source: VariantSource,
  minimum: Extent,
  signal: AbortSignal,
): Promise<Attempt> {
  let survived = { calls: 0, ms: 0 };
  if (signal.aborted) return { ...survived, failure: undefined };
  const child = new VariantProcess({ source });
  const stop = (): void => child.stop();
  signal.addEventListener("abort", stop);
  try {
    const { missing } = await child.ask({
      ask: "prepare",
      source: { ...source, watchesData: true },
    });
    if (missing) return { ...survived, failure: undefined };
    const start = performance.now();
    for (let calls = 1; !reaches(survived, minimum) && survived.ms < CATCH_UP_MS;) {
      await child.ask({ ask: "block", calls, collects: false });
      const ms = performance.now() - start;
      const isShort = ms - survived.ms < BATCH_MAX.ms && calls < BATCH_MAX.calls;
      survived = { calls: survived.calls + calls, ms };
      if (isShort) calls *= 2;
    }
    return { ...survived, failure: null, cleanUpError: await child.cleanUp() };
  } catch (error) {
    const failure = error instanceof Stopped ? undefined : firstLineOf(error);
    return { ...survived, failure, missed: (error as Partial<Gap>).missed };
  } finally {
    await child.close();
    signal.removeEventListener("abort", stop);
  }
}

/** The row without values or a verdict. */
export function failedInBase(row: TimingRow, reason: string): TimingRow {
  const { id, scope, kind, metric, unit, isTrial, verdict } = row;
  const note = `the base fails: ${reason}`;
  const known = { status: "missing-base", note, failsInBase: true } as const;
  const empty = emptyRow({ id, scope, floor: verdict.floor, known });
  return { ...empty, kind, metric, unit, ...(isTrial && { isTrial }) };
}
