/** Interprets a benchmark row's flaws: signs that it does not measure what it claims. See flaw-schema.ts. */
import type { Flaw } from "./flaw-schema.js";

interface Checked {
  readonly flaws?: readonly Flaw[] | undefined;
  readonly verdict: { readonly state: string };
}

const CAUSES: Readonly<Record<Flaw["kind"], string>> = {
  "used-up": "its calls do unequal work",
  slowing: "its calls do unequal work",
  iterator: "its work is unfinished",
  open: "its work is unfinished",
  foreign: "it loads no code from the repository",
  result: "its return value differs from the base",
};

export const causeOfFlaw = ({ kind }: Flaw): string => CAUSES[kind];

/** Finds the flaw that the head returns a different value. That may be intended, so it causes only a warning. */
export function resultFlaw({ flaws }: Checked): Flaw | undefined {
  return flaws?.find(({ kind }) => kind === "result");
}

/**
 * Finds the flaw that invalidates the row's ratio. For a regression, only the base's flaws count, so that a head cannot
 * escape the verdict by adding one.
 */
export function voidingFlaw({ flaws = [], verdict }: Checked): Flaw | undefined {
  const spoiling = flaws.filter(({ kind }) => kind !== "result");
  return verdict.state === "regressed" ? spoiling.find(({ side }) => side === "base") : spoiling[0];
}
