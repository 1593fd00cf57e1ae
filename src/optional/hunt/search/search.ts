/**
 * Runs hunt cases and yields their outcomes in order. Consecutive cases form "chains": with a `chainLength` of 3, these
 * are the cases 0-2, 3-5 and so on. Within a chain, each case is generated from the trial of the previous one, so they
 * run one after another. Separate chains run concurrently.
 */
import type { Case } from "../records/record.js";
import { unlessAborted } from "../../../shared/aborted.js";
import type { Earlier } from "./cases.js";
import type { Outcome } from "./examination.js";

export interface Examined {
  /** From 0. */
  readonly index: number;
  readonly case: Case;
  readonly outcome: Outcome;
}

export interface Search {
  /** How many cases to run in all. */
  readonly cases: number;
  readonly chainLength: number;
  /** How many chains may be in progress at once. */
  readonly ahead: number;
  /**
   * Generates a case.
   * @param earlier the previous case and the state changes in its trial; undefined for the first case of a chain
   */
  readonly caseAt: (index: number, earlier: Earlier | undefined) => Case | Promise<Case>;
  readonly examine: (testCase: Case, index: number) => Promise<Outcome>;
  /** Ends the search without waiting for the cases that run. */
  readonly signal?: AbortSignal | undefined;
}

export async function* search(plan: Search): AsyncGenerator<Examined> {
  const { cases, chainLength, ahead, signal } = plan;
  const notYetYielded: Promise<Examined>[] = [];
  const hasRoomForChain = (): boolean => notYetYielded.length + chainLength <= ahead * chainLength;
  let started = 0;
  while (signal?.aborted !== true) {
    while (started < cases && hasRoomForChain()) {
      const chain = startChain(plan, started);
      notYetYielded.push(...chain);
      started += chain.length;
    }
    const oldest = notYetYielded.shift();
    if (oldest === undefined) return;
    const examined = await unlessAborted(oldest, signal);
    if (examined === undefined) return;
    yield examined;
  }
}

/** Returns a promise for each case of the chain that begins with the case `firstIndex`. */
function startChain(plan: Search, firstIndex: number): Promise<Examined>[] {
  const end = Math.min(plan.cases, firstIndex + plan.chainLength);
  const chain: Promise<Examined>[] = [];
  for (let index = firstIndex; index < end; index++) {
    const examined = examineAfter(chain.at(-1), index, plan);
    // Avoid an unhandled rejection: the error is thrown when its case is awaited, but the search may end first.
    examined.catch(() => undefined);
    chain.push(examined);
  }
  return chain;
}

async function examineAfter(
  previousInChain: Promise<Examined> | undefined,
  index: number,
  { caseAt, examine }: Search,
): Promise<Examined> {
  const previous = await previousInChain;
  const earlier = previous && { case: previous.case, changes: previous.outcome.changes };
  const testCase = await caseAt(index, earlier);
  return { index, case: testCase, outcome: await examine(testCase, index) };
}
