/** One sentence about ratios of TypeScript to WebAssembly. */
import type { Interval } from "../shared/statistics/interval.js";
import { median } from "../shared/statistics/quantile.js";
import { formatValue } from "./format.js";

/** The rule behind every count of faster and slower runs. */
export const DECIDED_BY = "A difference counts when its 95 % interval does not include 1.";

export interface NamedRatio {
  readonly name: string;
  readonly ratio: number;
  readonly ci95: Readonly<Interval>;
}

export function isSure({ ci95: [low, high] }: Pick<NamedRatio, "ci95">): boolean {
  return low !== null && high !== null && (low > 1 || high < 1);
}

/** @param nouns the plural name of the items, such as "benches" */
export function ratioFinding(all: readonly NamedRatio[], nouns: string): string {
  const sorted = all.toSorted((a, b) => a.ratio - b.ratio);
  const [least, most] = [sorted[0], sorted.at(-1)];
  const named = all.length === 1 ? all[0]!.name : `${all.length} ${nouns}`;
  const open = all.filter((each) => !isSure(each)).length;
  if (least === undefined || most === undefined || open === all.length) {
    return `Too few rounds to decide whether WebAssembly or TypeScript is faster in ${named}.`;
  }
  const text = ({ name, ratio }: NamedRatio): string => `${formatValue(ratio, "ratio")} (${name})`;
  if (least === most) return `TypeScript takes ${text(least)} the time of WASM.`;
  const rest = open === 0 ? "" : `; ${open} of them ${open === 1 ? "is" : "are"} undecided`;
  // Without the undecided ones, which are near 1, the median would be too large.
  const middle = Math.exp(median(all.map(({ ratio }) => Math.log(ratio))));
  return `TypeScript takes ${formatValue(middle, "ratio")} the time of WASM in the median of ${named}. The range is ${text(least)} to ${text(most)}${rest}.`;
}
