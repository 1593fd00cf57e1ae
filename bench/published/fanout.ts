/** Infect-and-die push: reached share, and the probability that all are reached (Kermarrec 2003). */
import { inlineExecutor } from "../inline-trial.js";
import { chosen, numberOr, oneOf } from "./settings.js";
import { meanOf, shareOf, type Effort, type Parameters, type PublishedSource } from "./source.js";

/**
 * Number of runs by effort: for a mean share, which spreads little, and for a probability, which spreads more. With
 * fewer runs than the source asks for, the tolerance includes the standard error. A hundred runs are enough for a
 * share.
 */
const RUNS: Readonly<
  Record<Effort, { readonly share: number; probability(nodes: number): number }>
> = {
  quick: { share: 10, probability: (nodes) => (nodes > 1000 ? 20 : 300) },
  normal: { share: 100, probability: (nodes) => (nodes > 1000 ? 100 : 5000) },
  full: { share: 300, probability: () => 5000 },
};
/** Half of the tolerance, 0.02: a probability with this error has enough runs. Only the spread decides. */
const ERROR_MAX = 0.01;
const RUNS_MIN = 300;

/** ln n + c, to three decimals. A case that also states the mean must state this one. */
function meanFanout(given: Parameters, nodes: number): number {
  const mean = Number((Math.log(nodes) + Number(given.c)).toFixed(3));
  oneOf(given, "mean_fanout", [mean]);
  return mean;
}

export const fanout: PublishedSource = {
  id: "kermarrec-2003-fanout",
  async measure(given, effort) {
    const isShare = chosen(given, "protocol", {
      "infect-and-die push, fixed fanout f, uniform targets": true,
      "infect-and-die push, Poisson fanout with mean ln n + c": false,
    });
    const nodes = numberOr(given, "n", { "1e4 or more": 10_000 });
    const parameters = isShare
      ? { activeRounds: 1, fanout: Number(given.f) }
      : { activeRounds: 1, fanoutMean: meanFanout(given, nodes) };
    const executor = await inlineExecutor("wasm", { protocol: "push", nodes, parameters });
    const runs = isShare ? RUNS[effort].share : RUNS[effort].probability(nodes);
    const reached: number[] = [];
    let complete = 0;
    const isKnown = (): boolean =>
      reached.length >= RUNS_MIN && shareOf(complete, reached.length).standardError < ERROR_MAX;
    for (let seed = 1; seed <= runs && (isShare || effort === "full" || !isKnown()); seed++) {
      const share = (executor.runTrial(seed).series.informed.at(-1) ?? 1) / nodes;
      reached.push(share);
      if (share === 1) complete++;
    }
    return {
      measures: isShare
        ? { mean_reached_fraction: meanOf(reached) }
        : { probability_all_reached: shareOf(complete, reached.length) },
    };
  },
};
