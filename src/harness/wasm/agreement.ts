/** Checks that all variants of a benchmark give the same result. Otherwise comparing their times would mean nothing. */
import { TrialFailure } from "../../shared/errors.js";

/** @throws TrialFailure unless all digests are the same */
export function checkAgreed(what: string, digests: readonly string[]): void {
  const distinct = [...new Set(digests)];
  if (distinct.length > 1) {
    throw new TrialFailure(`${what}: results must be equal, got digests ${distinct.join(" and ")}`);
  }
}
