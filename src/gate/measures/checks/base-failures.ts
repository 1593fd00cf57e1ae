/** Finds the side on which a benchmark fails. One that fails only in the base must not fail the change that repairs it. */
import type { TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Pair } from "../../tasks/processes/pair.js";
import { VariantProcess } from "../../tasks/processes/variant-process.js";
import { measureRound } from "../timing/round.js";
import { emptyRow, type Target } from "../timing/row.js";

/** How long a side runs. A task may fail only on a later input, and a leak may need more calls than a usual round has. */
const ATTEMPTS_MS = [500, 4000];
/** The time in which a side must make as many calls as the other. */
const CATCH_UP_MS = 60_000;
/** A billion calls. */
const BATCHES_MAX = 30;
const TRIAL_ROUND = { seed: 0, confirms: false, quads: 8, calls: null, probedBlocks: 0 } as const;

/** Why a side fails. Null if it does not, and undefined if that is unknown, as when it lacks the benchmark. */
type Failure = string | null | undefined;

interface Attempt {
  readonly failure: Failure;
  /** The batches of calls that it began. */
  readonly batches: number;
}

/** Runs each side of a failed row alone. So a failure that both cause together, as with a shared lock, stays an error. */
export async function withBaseFailures(
  rows: readonly TimingRow[],
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<readonly TimingRow[]> {
  const reasons = new Map<string, string>();
  const sides = new Map<string, string>();
  for (const target of targets) {
    const { id, head } = target;
    if (!rows.some((row) => row.id === id && row.status === "failed")) continue;
    const [inBase, inHead] = await (head.isTrial ? trialFailures : callFailures)(target, signal);
    // Ctrl-C makes every process fail.
    if (signal.aborted || inBase === undefined || inHead === undefined) continue;
    if (inHead !== null)
      sides.set(id, inBase === null ? "the head fails, and the base does not" : "both sides fail");
    else if (inBase !== null) reasons.set(id, inBase);
  }
  const withSide = (row: TimingRow): TimingRow =>
    row.status === "failed" && sides.has(row.id)
      ? { ...row, note: `${sides.get(row.id)}: ${row.note}` }
      : row;
  // Its rows of memory would only repeat the reason.
  return rows
    .filter(({ id, kind }) => kind !== "usage" || !reasons.has(id))
    .map((row) => (reasons.has(row.id) ? failedInBase(row, reasons.get(row.id)!) : withSide(row)));
}

async function trialFailures({ base, head }: Pair, signal: AbortSignal): Promise<Failure[]> {
  const inRound = (source: VariantSource): Promise<Failure> =>
    measureRound({ base: source, head: source }, { ...TRIAL_ROUND, signal }).then(
      () => null,
      firstLineOf,
    );
  const failures = [await inRound(base), await inRound(head)];
  // Two processes of one side may fail together, so it proves nothing if both sides do.
  return failures.includes(null) ? failures : [];
}

/** A side passes only with as many calls as the other needed to fail. In the same time, a slower side would stop short of them. */
async function callFailures({ base, head }: Pair, signal: AbortSignal): Promise<Failure[]> {
  for (const ms of ATTEMPTS_MS) {
    const run = (source: VariantSource, other?: Attempt) =>
      callAlone(source, { ms, batches: other?.failure ? other.batches : 0 }, signal);
    let inBase = await run(base);
    const inHead = await run(head, inBase);
    if (inHead.failure && inBase.failure === null && inBase.batches < inHead.batches)
      inBase = await run(base, inHead);
    if (inBase.failure !== null || inHead.failure !== null) return [inBase.failure, inHead.failure];
  }
  return [null, null];
}

/** Calls a side in a new process, in batches of 1, 2, 4 and so on, until it fails or has reached both minimums. */
async function callAlone(
  source: VariantSource,
  minimum: { readonly ms: number; readonly batches: number },
  signal: AbortSignal,
): Promise<Attempt> {
  let batches = 0;
  if (signal.aborted) return { failure: undefined, batches };
  const child = new VariantProcess({ source });
  const stop = (): void => child.stop();
  signal.addEventListener("abort", stop);
  try {
    const { missing } = await child.ask({ ask: "prepare", source });
    if (missing) return { failure: undefined, batches };
    const start = performance.now();
    while (batches < BATCHES_MAX) {
      await child.ask({ ask: "block", calls: 2 ** batches++, collects: false });
      const ms = performance.now() - start;
      if (ms >= minimum.ms && batches >= minimum.batches) break;
      if (ms >= CATCH_UP_MS) return { failure: undefined, batches };
    }
    return { failure: null, batches };
  } catch (error) {
    return { failure: firstLineOf(error), batches };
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
