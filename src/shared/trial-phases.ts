/** The parts into which the profile of a trial is divided. Their names are the roots of its call tree. */
export const PHASES = {
  rounds: "(rounds)",
  setUp: "(set-up)",
  digest: "(digest)",
  waiting: "(waiting)",
} as const;

export type PhaseName = (typeof PHASES)[keyof typeof PHASES];
