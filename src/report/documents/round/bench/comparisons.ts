/**
 * The answers of `hearsay bench --run` for several values: how a round scales with the nodes, what more workers gain,
 * or else which design is fastest.
 */
import type { Part } from "../../../../records/round-parts.js";
import { capitalised } from "../../../../shared/capital.js";
import { isSure } from "../../../../shared/statistics/interval.js";
import { formatCount, trimmed } from "../../../../shared/units.js";
import { listInWords } from "../../../../shared/words.js";
import { MACHINE_TIMES } from "../../../../simulator/metrics/common.js";
import type { Fact } from "../../../facts.js";
import { factorText, plural } from "../../../format.js";
import { ratioFact } from "../../../ratio-words.js";
import { BACKEND_LOOKS, speedupRangeText, speedupText } from "../../../speedups.js";
import { groupedBy, inOrder, wordsOf, type Setting } from "../../results.js";
import { verdictOf } from "../../run/answer/run-facts.js";
import { scoreOf } from "../../run/answer/choice.js";
import { answerNames, phraseOf, valueText } from "../../run/values.js";
import { isSlight } from "../../run/answer/certainty.js";
import { nounOf, PART_NAMES, type Piece } from "../parts.js";
import { meanNs, nodesOf, ratioOf, timeText, workersOf, type Timed } from "./timed.js";

interface RoundAnswer {
  readonly question: string;
  readonly answer: string;
  readonly facts: readonly Fact[];
  readonly notes: readonly string[];
}

export const NODES = { field: "nodes" };
export const WORKERS = { field: "workers" };

export const varies = (settings: readonly Setting[], { field }: Pick<Setting, "field">): boolean =>
  settings.some((setting) => setting.field === field);

/** It is about the nodes if they vary, and else about the workers, with any further settings at their first values. */
export function comparisonAnswer(settings: readonly Setting[], all: readonly Timed[]): RoundAnswer {
  const along = [NODES, WORKERS].find((each) => varies(settings, each));
  const others = settings.filter(({ field }) => field !== along?.field);
  const group = groupedBy(others, all)[0]!;
  // An interrupted run may have only one size.
  if (along === undefined || group.length < 2) return designsAnswer(all);
  const found = (along === NODES ? scalingAnswer : workersAnswer)(inOrder(along, group));
  if (others.length === 0) return found;
  return { ...found, answer: `With ${wordsOf(others, group[0]!).join(", ")}: ${found.answer}` };
}

const partsOf = ({ pieces }: Timed): Part[] => pieces.filter((piece) => piece !== "whole");

export const backendOf = ({ variant }: Timed): string => BACKEND_LOOKS[variant!.backend].label;

export function timeFact(timed: Timed, name = `A ${nounOf(timed)} with ${timed.label}`): Fact {
  return { name, unit: "ns", value: meanNs(timed, "whole") };
}

export const nsPerNode = (timed: Timed, piece: Piece): number =>
  meanNs(timed, piece) / nodesOf(timed);

function scalingAnswer(sizes: readonly Timed[]): RoundAnswer {
  const small = sizes[0]!;
  const noun = nounOf(small);
  const question = `How does a ${noun} scale with the number of nodes?`;
  const large = sizes.at(-1)!;
  const cost = meanNs(large, "whole") / meanNs(small, "whole");
  const times = (factor: number): string => (factor < 100 ? trimmed(factor) : formatCount(factor));
  const scaling = `${times(nodesOf(large) / nodesOf(small))} times the nodes cost ${times(Number(cost.toPrecision(2)))} times as much per ${noun}.`;
  const perNodeFact = (name: string, piece: Piece): Fact => {
    const at = (timed: Timed) => ({
      value: nsPerNode(timed, piece),
      of: `${formatCount(nodesOf(timed))} nodes`,
    });
    return { name: `${name} per node and ${noun}`, unit: "ns", ...at(large), before: at(small) };
  };
  const facts = [perNodeFact("Time", "whole")];
  const notes = [
    `A ${noun} of ${formatCount(nodesOf(large))} nodes takes ${timeText(large, "whole")} on ${backendOf(large)}${speedupClause(large)}.`,
  ];
  const growth = (part: Part): number => meanNs(large, part) / meanNs(small, part);
  const [most, next] = partsOf(large)
    .filter((part) => Number.isFinite(growth(part)))
    .sort((a, b) => growth(b) - growth(a));
  if (most === undefined) return { question, answer: scaling, facts, notes };
  if (next !== undefined && growth(next) >= (ratioOf(large, small, most)?.ci95[0] ?? 0))
    notes.push(`The growth of ${PART_NAMES[next]} is not clearly smaller.`);
  const name = capitalised(PART_NAMES[most]);
  const answer = `${scaling} ${name} ${most === "model" ? "grow" : "grows"} most.`;
  return { question, answer, facts: [...facts, perNodeFact(name, most)], notes };
}

/** ", 2.6× as fast as TypeScript"; nothing unless the backends clearly differ. */
export function speedupClause({ speedup }: Timed): string {
  return speedup && isSure(speedup) ? `, ${speedupRangeText([speedup])} as fast as TypeScript` : "";
}

/** The speed-up as a percentage of the factor by which the workers grew. Undefined without a speed-up. */
export function efficiencyOf(timed: Timed, fewest: Timed): number | undefined {
  const gain = ratioOf(fewest, timed);
  return gain && Math.round((100 * gain.ratio * workersOf(fewest)) / workersOf(timed));
}

function workersAnswer(counts: readonly Timed[]): RoundAnswer {
  const fewest = counts[0]!;
  const noun = nounOf(fewest);
  const question = `How does a ${noun} scale with the number of workers?`;
  const most = counts.at(-1)!;
  const gain = ratioOf(fewest, most);
  const facts = [timeFact(fewest), timeFact(most)];
  if (workersOf(most) === workersOf(fewest)) {
    const answer = `These trials can use only ${plural(workersOf(most), "worker")}. A ${noun} takes ${timeText(fewest, "whole")} on ${backendOf(fewest)}.`;
    return { question, answer, facts, notes: [] };
  }
  // Other processes take most from the largest number of workers.
  const wasBusy = counts.some(({ record }) => record.comparison.waitedShare !== undefined);
  if (gain?.verdict === undefined || wasBusy) {
    const cause = wasBusy ? "On this busy machine, the" : "The";
    const answer = `${cause} trials cannot tell whether ${workersOf(most)} workers are faster than ${workersOf(fewest)}.`;
    return { question, answer, facts, notes: [] };
  }
  const percent = efficiencyOf(most, fewest)!;
  const partGain = (part: Part): number => ratioOf(fewest, most, part)?.ratio ?? Infinity;
  const notes = partsOf(most)
    .sort((a, b) => partGain(a) - partGain(b))
    .slice(0, 1)
    .map(
      (part) => `The part that gains least is ${PART_NAMES[part]}: ${factorText(partGain(part))}×.`,
    );
  return {
    question,
    answer: `${workersOf(most)} workers run a ${noun} ${speedupText(gain)} as fast as ${workersOf(fewest)}, an efficiency of ${percent}\u00a0%.`,
    facts: [
      ...facts,
      ratioFact("Speed-up of the workers", gain),
      { name: "Efficiency", unit: "share", value: percent / 100 },
    ],
    notes,
  };
}

function designsAnswer(all: readonly Timed[]): RoundAnswer {
  const noun = nounOf(all[0]!);
  const question = `Which settings give the fastest ${noun}?`;
  const ranked = all.toSorted((a, b) => meanNs(a, "whole") - meanNs(b, "whole"));
  const [fastest, second] = ranked as [Timed, Timed];
  const slowest = ranked.at(-1)!;
  const facts = [timeFact(fastest), timeFact(slowest)];
  const isSlower = (timed: Timed): boolean => ratioOf(timed, fastest)?.verdict === "slower";
  const best = timeText(fastest, "whole");
  const worst = timeText(slowest, "whole");
  if (!isSlower(slowest)) {
    const answer = `No setting is clearly fastest. A ${noun} takes ${best} to ${worst} on ${backendOf(fastest)}.`;
    return { question, answer, facts, notes: [] };
  }
  const added = (part: Part): number => meanNs(slowest, part) - meanNs(fastest, part);
  const notes = partsOf(slowest)
    .filter((part) => fastest.pieces.includes(part))
    .sort((a, b) => added(b) - added(a))
    .slice(0, 1)
    .map(
      (part) =>
        `They differ most in ${PART_NAMES[part]}: ${timeText(fastest, part)} against ${timeText(slowest, part)}.`,
    );
  if (!isSlower(second))
    notes.push(`A ${noun} with ${second.label} is not clearly slower than the fastest.`);
  const answer = `A ${noun} is fastest with ${fastest.label}: ${best} on ${backendOf(fastest)}${lossClause(fastest, all)}. With ${slowest.label}, it takes ${worst}.`;
  return { question, answer, facts, notes };
}

/** A design may be faster because it does less. This names each of the model's main measures in which it is worse. */
function lossClause(fastest: Timed, all: readonly Timed[]): string {
  const losses = outcomeNames(all).flatMap((name) => {
    const [best] = all
      .filter(
        (other) => verdictOf(other, fastest, name) === "worse" && !isSlight(fastest, other, name),
      )
      .sort((a, b) => scoreOf(a, name) - scoreOf(b, name));
    return best === undefined
      ? []
      : `${phraseOf(fastest, name)} (${valueText(best, name)} with ${best.label})`;
  });
  return losses.length === 0 ? "" : `, but ${listInWords(losses)}`;
}

/** The model's main measures, in any of the combinations. */
export function outcomeNames(all: readonly Timed[]): string[] {
  return [...new Set(all.flatMap(answerNames))].filter((name) => !MACHINE_TIMES.includes(name));
}
