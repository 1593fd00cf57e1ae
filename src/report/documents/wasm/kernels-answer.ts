/** The headline and key figures that summarise WASM's speed-up across several kernels. */
import type { ScopeRow } from "../../../records/wasm/record.js";
import { capitalised } from "../../../shared/capital.js";
import { isSure } from "../../../shared/statistics/interval.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { plural } from "../../format.js";
import { gainText, ratioFact, type NamedRatio } from "../../ratio-words.js";
import { speedupCell } from "../../speedups.js";
import { kernelName } from "./parts.js";

/**
 * @param ratios for each kernel, the TypeScript time divided by the WASM time. A ratio is "sure" if its confidence
 * interval excludes 1.
 * @param scope what was timed, such as "end to end", or "" to leave that out of the headline
 */
export function kernelsAnswer(
  ratios: readonly NamedRatio[],
  scope: string,
): { readonly answer: string; readonly facts: readonly Fact[] } {
  const facts = ratios
    .slice(0, FACTS_MAX)
    .map((each) => ratioFact(`WASM speed-up in ${each.name}`, each));
  const finding = findingOf(ratios);
  return { answer: scope === "" ? `${finding}.` : `${finding}, ${scope}.`, facts };
}

export function speedupsOf(rows: readonly Pick<ScopeRow, "kernel" | "tsOverWasm">[]): NamedRatio[] {
  return rows.map(({ kernel, tsOverWasm }) => ({ name: kernelName(kernel), ...tsOverWasm }));
}

/** The lines that `hearsay wasm` prints as soon as it has timed the kernels end to end. */
export function earlyAnswer(endToEnd: readonly ScopeRow[]): string {
  const speedups = speedupsOf(endToEnd);
  const width = Math.max(...speedups.map(({ name }) => name.length));
  return [
    kernelsAnswer(speedups, "end to end").answer,
    ...speedups.map((each) => `  ${capitalised(each.name).padEnd(width)}  ${speedupCell(each)}`),
    "The details follow. Ctrl-C stops, and reports what has been measured.",
  ].join("\n");
}

function findingOf(ratios: readonly NamedRatio[]): string {
  const kernels = ratios.length === 1 ? ratios[0]!.name : plural(ratios.length, "kernel");
  if (!ratios.some(isSure)) return `Too few rounds to decide whether WASM is faster in ${kernels}`;
  const wins = ratios.filter((each) => isSure(each) && each.ratio > 1);
  if (wins.length === ratios.length)
    return `WASM is ${gainText(wins)} times as fast as TypeScript in ${kernels}`;
  if (ratios.length === 1) return `WASM is clearly slower than TypeScript in ${kernels}`;
  return `WASM is clearly faster than TypeScript in ${wins.length} of ${kernels}`;
}
