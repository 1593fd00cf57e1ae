/** The headline and key figures that summarise WASM's speed-up across several kernels. */
import { FACTS_MAX, type Fact } from "../../facts.js";
import { plural } from "../../format.js";
import { gainText, isSure, ratioFact, type NamedRatio } from "../../ratio-words.js";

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

function findingOf(ratios: readonly NamedRatio[]): string {
  const kernels = ratios.length === 1 ? ratios[0]!.name : plural(ratios.length, "kernel");
  if (!ratios.some(isSure)) return `Too few rounds to decide whether WASM is faster in ${kernels}`;
  const wins = ratios.filter((each) => isSure(each) && each.ratio > 1);
  if (wins.length === ratios.length)
    return `WASM is ${gainText(wins)} times as fast as TypeScript in ${kernels}`;
  if (ratios.length === 1) return `WASM is clearly slower than TypeScript in ${kernels}`;
  return `WASM is clearly faster than TypeScript in ${wins.length} of ${kernels}`;
}
