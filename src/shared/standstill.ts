/**
 * The measure that tells whether a model's work, such as deciding or finalising, has stopped by the end of a trial. A
 * time that lists it under `unfinished` has no value in such a trial, and the headline says what has stopped.
 */

export const STANDSTILL = "standstill";

/** @param says the headline: "finality stops" */
export function standstill(says: string) {
  return {
    unit: "number",
    better: "lower",
    meaning: `1 if ${says} before a trial ends, else 0`,
    label: "share of trials that end in a standstill",
    says,
    one: says,
  } as const;
}
