/** The headline and key figures that summarise WASM's speed-up across several kernels. */
import { FACTS_MAX, type Fact } from "../../facts.js";
import { factorText, plural } from "../../format.js";
import { isSure, ratioFact, type NamedRatio } from "../../ratio-words.js";

/** @param scope what was timed, such as "end to end"; "" if the page says it */
export function kernelsAnswer(
  ratios: readonly NamedRatio[],
  scope: string,
): { readonly answer: string; readonly facts: readonly Fact[] } {
  const facts = ratios
    .slice(0, FACTS_MAX)
    .map((each) => ratioFact(`WASM speed-up in ${each.name}`, each));
  const kernels = ratios.length === 1 ? ratios[0]!.name : plural(ratios.length, "kernel");
  const end = `${kernels}${scope === "" ? "" : `, ${scope}`}.`;
  if (!ratios.some(isSure)) {
    return { answer: `Too few rounds to decide whether WASM is faster in ${end}`, facts };
  }
  const won = ratios.filter((each) => isSure(each) && each.ratio > 1).map(({ ratio }) => ratio);
  if (won.length < ratios.length) {
    const count =
      ratios.length === 1
        ? "slower than TypeScript in"
        : `faster than TypeScript in ${won.length} of`;
    return { answer: `WASM is clearly ${count} ${end}`, facts };
  }
  const range = [...new Set([Math.min(...won), Math.max(...won)].map(factorText))].join(" to ");
  return { answer: `WASM is ${range} times as fast as TypeScript in ${end}`, facts };
}
