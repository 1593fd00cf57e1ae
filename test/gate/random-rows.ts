/** Timing rows in which all numbers differ, so that a value in the wrong place is noticed. */
import { uniform } from "../../src/harness/verdicts/random.js";
import { emptyRow } from "../../src/harness/measures/timing/row.js";
import type { MeasuredRound, TimingRow, Quad } from "../../src/records/timing/record.js";
import type { RowWork } from "../../src/records/timing/work.js";

export interface Distribution {
  /** Time of the head divided by time of the base, minus 1. */
  readonly change?: number;
  /** Width of the noise of a block, and of a whole round. */
  readonly noise?: number;
  readonly drift?: number;
  readonly quads?: number;
}

export function randomRound(
  seed: number,
  confirms: boolean,
  distribution: Distribution = {},
): MeasuredRound {
  const { change = 0, noise = 0.004, drift = 0.004, quads = 3 } = distribution;
  const random = uniform(seed);
  const head = 1 + change + drift * (random() - 0.5);
  const time = (side: string): number =>
    700 * (side === "A" ? 1 : head) * (1 + noise * (random() - 0.5));
  const warmUp = (side: string, length: number): number[] =>
    Array.from({ length }, (_, block) => time(side) * (1 + 1 / (1 + block)));
  return {
    seed,
    confirms,
    quads: Array.from({ length: quads }, (): Quad => {
      const order = random() < 0.5 ? "ABBA" : "BAAB";
      return { order, ns: [...order].map(time) as Quad["ns"] };
    }),
    warmUp: {
      base: { state: "flat", ns: warmUp("A", 2) },
      head: { state: "warm-up", ns: warmUp("B", 3) },
    },
    costMs: 300 + (seed % 7),
  };
}

/** A row without a verdict. */
export function rowOf(
  id: string,
  rounds: number,
  distribution: Distribution & { readonly confirms?: number } = {},
): TimingRow {
  const source = { root: null, bench: id, variant: "ts", smallest: false };
  const scope = id.startsWith("canary") ? "canary" : "call";
  const first = [...id].reduce((sum, letter) => sum + 31 * letter.charCodeAt(0), 0);
  return {
    ...emptyRow({ id, scope, floor: 0.02, base: source, head: source }),
    size: 5,
    digests: { base: "d", head: "d" },
    blockCalls: 4096,
    rounds: Array.from({ length: rounds + (distribution.confirms ?? 0) }, (_, index) =>
      randomRound(first + index, index >= rounds, distribution),
    ),
  };
}

/** The counts of a row that does the same work on both sides, with some changes. */
export function workOf(changes: Partial<RowWork> = {}): RowWork {
  const counts = { size: 1, calls: 64, base: 1000, head: 1000, isEqual: true, isRepeatable: true };
  const files = { changedFileCount: 0, changedFiles: [], unseen: null, uncounted: null };
  return { ...counts, ...files, functions: [], ...changes };
}
