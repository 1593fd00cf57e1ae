/**
 * Runs hunt cases and yields their outcomes in order. Cases within a chain run sequentially, because each builds on the
 * previous one; separate chains run concurrently.
 */
import type { Case } from "../../records/hunt/record.js";
import { unlessAborted } from "../../shared/aborted.js";
import type { Earlier } from "./cases.js";
import type { Outcome } from "./examine.js";

export interface Examined {
  /** From 0. */
  readonly index: number;
  readonly case: Case;
  readonly outcome: Outcome;
}

export interface Search {
  readonly cases: number;
  readonly chainLength: number;
  /** How many chains may be in progress at once. */
  readonly ahead: number;
  /** @param earlier undefined for the first case of a chain */
  readonly caseAt: (index: number, earlier: Earlier | undefined) => Case | Promise<Case>;
  readonly examine: (testCase: Case, index: number) => Promise<Outcome>;
  /** Ends the search without waiting for the cases that run. */
  readonly signal?: AbortSignal | undefined;
}

export async function* search(plan: Search): AsyncGenerator<Examined> {
  const { cases, chainLength, ahead, caseAt, examine, signal } = plan;
  const notYetYielded: Promise<Examined>[] = [];
  const start = async (index: number, previousInChain?: Promise<Examined>): Promise<Examined> => {
    const last = await previousInChain;
    const testCase = await caseAt(
      index,
      last && { case: last.case, changes: last.outcome.changes },
    );
    return { index, case: testCase, outcome: await examine(testCase, index) };
  };
  for (let next = 0; signal?.aborted !== true;) {
    // Start whole chains while there is room. Each case waits for the previous one of its chain.
    while (next < cases && notYetYielded.length <= (ahead - 1) * chainLength) {
      let previousInChain: Promise<Examined> | undefined;
      for (const end = Math.min(cases, next + chainLength); next < end; next++) {
        previousInChain = start(next, previousInChain);
        // Avoid an unhandled rejection: the error is thrown when its case is awaited, but the search may end first.
        previousInChain.catch(() => undefined);
        notYetYielded.push(previousInChain);
      }
    }
    const oldest = notYetYielded.shift();
    const examined = oldest && (await unlessAborted(oldest, signal));
    if (examined === undefined) return;
    yield examined;
  }
}
