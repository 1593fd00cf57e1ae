/**
 * What a sweep over the designs of a kernel shows: the cost of each design in time and memory, beside its outcome. The
 * record's `tradeOff` names the settings that select a design, and the measures.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { isSurelyFaster } from "../../../shared/statistics/times.js";
import { trimmed } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import type { ChartWithTable } from "../../chart.js";
import { changeWords, FACTS_MAX, quotientOf, type Fact } from "../../facts.js";
import { labelOf } from "../../measure-words.js";
import { groupedBy, wordsOf } from "../results.js";
import { areApart, isSlight, someOf, type Answer } from "../run/answer/certainty.js";
import { scoreOf } from "../run/answer/choice.js";
import { loadNames, mayOverload, worseLoads } from "../run/answer/peer-load.js";
import { comparedFacts, verdictOf } from "../run/answer/run-facts.js";
import { planeChart } from "../run/charts/plane.js";
import { definitionOf, isCost, meanOf, rateOrTotalOf, valueOf, valueText } from "../run/values.js";
import { rangedOf, type Combination, type Ranged } from "./combinations.js";
import { NODE_MEMORY, ROUND_TRAFFIC } from "./price.js";

type TradeOff = NonNullable<SweepRecord["tradeOff"]>;

/** Designs that ran under the same conditions. Their labels name only the design. */
interface Designs {
  readonly tradeOff: TradeOff;
  /** "5 % loss"; empty if the sweep varies nothing else. */
  readonly condition: string;
  readonly group: readonly Combination[];
  /** The settings in which they differ. */
  readonly varied: readonly Ranged[];
}

/** Designs that differ in only one setting, from best to worst. Their labels name only that setting. */
interface Line {
  readonly ranked: readonly Combination[];
  /** The other settings of their design: "leaves 16". Empty if there are none. */
  readonly held: string;
}

/** The measures of the results table: the costs, the outcomes, and the `names` of a report that is not about designs. */
export function tableNames(
  { tradeOff }: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): readonly string[] {
  if (tradeOff === undefined) return [...new Set([...names, ...loadNames(all)])];
  const { fields, times, memory, outcomes } = tradeOff;
  const hasTimes = all.some(({ run }) => run.timing !== undefined);
  const costs = [
    ...(hasTimes ? [rateOrTotalOf(all, "elapsedMsPerRound"), ...times] : []),
    ...memory,
    NODE_MEMORY,
    rateOrTotalOf(all, ROUND_TRAFFIC),
  ];
  return [
    ...new Set([...costs, ...outcomes, ...loadNames(all), ...(fields.length === 0 ? names : [])]),
  ].filter((name) => all.some((each) => valueOf(each, name) !== undefined));
}

/** The measures that the terminal omits from a table of designs: parts of the price, and details of one kernel. */
export function detailNames(
  { tradeOff: { times, outcomes, memory }, group }: Designs,
  names: readonly string[],
): string[] {
  const parts = memory.filter((name) => !wholeMemory(memory, group).includes(name));
  const asked = [outcomes[0], ...names, ...group[0]!.record.scenario.answer];
  return [...times.slice(1), ...parts, ...outcomes].filter((name) => !asked.includes(name));
}

/** The sum of a node's memory in place of its parts, where it is known. */
function wholeMemory(parts: readonly string[], group: readonly Combination[]): readonly string[] {
  const isKnown = group.every((each) => valueOf(each, NODE_MEMORY) !== undefined);
  return parts.length > 0 && isKnown ? [NODE_MEMORY] : parts;
}

/** The last conditions of the sweep, which are usually the largest or hardest. Undefined if no design varies. */
export function designsOf(record: SweepRecord, all: readonly Combination[]): Designs | undefined {
  const { tradeOff } = record;
  if (tradeOff === undefined) return undefined;
  const ranged = rangedOf(record);
  const varied = ranged.filter(({ field }) => tradeOff.fields.includes(field));
  const conditions = ranged.filter((setting) => !varied.includes(setting));
  const group = groupedBy(conditions, all).findLast((some) => linesOf(varied, some).length > 0);
  if (group === undefined) return undefined;
  return {
    tradeOff,
    condition: listInWords(wordsOf(conditions, group[0]!)),
    group: group.map((each) => ({ ...each, label: designLabel(varied, each) })),
    varied,
  };
}

function linesOf(varied: readonly Ranged[], group: readonly Combination[]) {
  return varied.flatMap((setting) => {
    const others = varied.filter((each) => each !== setting);
    return groupedBy(others, group)
      .filter(({ length }) => length > 1)
      .map((line) => ({
        members: line.map((each) => ({ ...each, label: designLabel([setting], each) })),
        held: listInWords(wordsOf(others, line[0]!)),
      }));
  });
}

/** The line to report for a measure: one with a clear difference, with the best design, and then with the widest gap. */
function lineFor(
  { varied, group }: Designs,
  name: string,
  differ: (best: Combination, worst: Combination) => boolean,
): Line {
  // Two missing values give NaN.
  const byScore = (a: Combination, b: Combination) => scoreOf(a, name) - scoreOf(b, name) || 0;
  const isClear = ({ ranked }: Line) => ranked.slice(1).some((each) => differ(ranked[0]!, each));
  return linesOf(varied, group)
    .map(({ members, held }) => ({ ranked: members.toSorted(byScore), held }))
    .sort(
      (a, b) =>
        Number(isClear(b)) - Number(isClear(a)) ||
        byScore(a.ranked[0]!, b.ranked[0]!) ||
        byScore(b.ranked.at(-1)!, a.ranked.at(-1)!),
    )[0]!;
}

/** "with 5 % loss and leaves 16, ...". */
function withConditions(conditions: readonly string[], sentence: string): string {
  const given = conditions.filter(Boolean);
  return given.length === 0 ? sentence : `with ${given.join(" and ")}, ${sentence}`;
}

/** "rotating, filterBits 512". A named choice speaks for itself. */
export function designLabel(varied: readonly Ranged[], each: Combination): string {
  const wordsFor = (setting: Ranged) => {
    const value = each.settings.get(setting.field);
    return typeof value === "string" ? [value] : wordsOf([setting], each);
  };
  return varied.flatMap(wordsFor).join(", ");
}

/**
 * States how one setting changes the first outcome, and what the best design pays for it. The facts compare the ends
 * of that line. None has the verdict "better" if that design is clearly worse in any column of the table.
 */
export function tradeOffAnswer(designs: Designs): Answer<Combination> {
  const { tradeOff, condition, group } = designs;
  const outcome = tradeOff.outcomes[0]!;
  const { ranked, held } = lineFor(designs, outcome, (a, b) => areApart(a, b, outcome));
  const best = ranked[0]!;
  const worst = ranked.findLast((each) => areApart(best, each, outcome)) ?? ranked.at(-1)!;
  const label = labelOf(definitionOf(best.record, outcome));
  const drawbacks = drawbacksOf(best, worst, designs);
  const costs = drawbacks.map((name) => costText(best, worst, name));
  const price = costs.length === 0 ? "" : `. It costs ${listInWords(costs)}`;
  const verb = definitionOf(best.record, outcome).better === "higher" ? "raises" : "cuts";
  const sentence = areApart(best, worst, outcome)
    ? `${best.label} ${verb} ${label} to ${valueText(best, outcome)}, from ${valueText(worst, outcome)} with ${worst.label}${price}`
    : `the trials cannot tell the designs apart in ${label}`;
  const times = timesOf(tradeOff, group);
  const hasPrice = drawbacks.length > 0 || mayOverload(best, worst);
  const loads = [...worseLoads(best, worst), ...worseLoads(worst, best)];
  const judged = (fact: Fact): Fact => {
    const { measure = "" } = fact;
    // Times are judged in pairs, as the notes do.
    const verdict = times.includes(measure)
      ? timeVerdict(best, worst, measure, group)
      : fact.verdict;
    if (verdict !== "better" || !hasPrice) return { ...fact, verdict };
    const isGain = areApart(best, worst, outcome) && !mayOverload(best, worst);
    return { ...fact, verdict: "changed", ...(isGain && { isGain }) };
  };
  const traffic = tradeOff.outcomes.find((name) => isCost(definitionOf(best.record, name)));
  const memory = wholeMemory(tradeOff.memory, group);
  const all = [...new Set([outcome, ...times, ...memory, ...tradeOff.outcomes, ...loads])];
  const shown = [...new Set([outcome, traffic, loads[0], times[0], ...drawbacks, ...all])]
    .filter((name) => name !== undefined)
    .slice(0, FACTS_MAX);
  const names = all.filter((name) => shown.includes(name));
  return {
    sentence: withConditions([condition, held], sentence),
    facts: comparedFacts(worst, best, names).map(judged),
    notes: [
      ...middleNotes(ranked.slice(0, ranked.indexOf(worst) + 1), outcome, drawbacks),
      ...otherDrawbackNotes(
        group.find(({ run }) => run === best.run)!,
        drawbacks,
        designs,
      ),
    ],
  };
}

/** A design is nearly as good as the best if it has this share of its gain over the worst. */
const NEARLY_SHARE = 0.9;

/** Names the last of the designs, ranked best first, that is nearly as good as the best and has less of its drawbacks. */
function middleNotes(
  ranked: readonly Combination[],
  outcome: string,
  drawbacks: readonly string[],
): string[] {
  const best = ranked[0]!;
  const worst = ranked.at(-1)!;
  const gain = (each: Combination): number => scoreOf(worst, outcome) - scoreOf(each, outcome);
  const savings = (each: Combination) =>
    drawbacks.filter(
      (name) => verdictOf(best, each, name) === "better" && !isSlight(each, best, name),
    );
  const middle = ranked
    .slice(1, -1)
    .findLast((each) => gain(each) >= NEARLY_SHARE * gain(best) && savings(each).length > 0);
  if (middle === undefined) return [];
  const costs = savings(middle).map(
    (name) =>
      `${valueText(middle, name)} instead of ${valueText(best, name)} in ${labelOf(definitionOf(best.record, name))}`,
  );
  return [
    `${middle.label} is nearly as good (${valueText(middle, outcome)}), with ${listInWords(costs)}`,
  ];
}

/** What a design pays in one measure, against another: "4 times the memory", "3.5 % more traffic". */
function costText(design: Combination, other: Combination, name: string): string {
  // Designs need different numbers of rounds, so traffic per trial and per round can differ much.
  const label =
    labelOf(definitionOf(design.record, name)) + (name === "bytesPerNode" ? " per trial" : "");
  const ratio = quotientOf(comparedFacts(other, design, [name])[0]!);
  if (ratio === undefined || ratio < 1)
    return `${valueText(design, name)} instead of ${valueText(other, name)} in ${label}`;
  return `${changeWords(ratio, "the")} ${label}`;
}

export function timeVerdict(
  a: Combination,
  b: Combination,
  name: string,
  group: readonly unknown[],
) {
  if (isFaster(a, b, name, group)) return "better";
  return isFaster(b, a, name, group) ? "worse" : "undecided";
}

/** The outcomes, memory and kernel times in which a design is clearly worse than another. */
function drawbacksOf(
  design: Combination,
  other: Combination,
  { tradeOff, group }: Designs,
): string[] {
  const isWorse = (name: string): boolean => {
    if (valueOf(design, name) === undefined || valueOf(other, name) === undefined) return false;
    return !isSlight(design, other, name) && verdictOf(other, design, name) === "worse";
  };
  const counted = [...tradeOff.outcomes, ...wholeMemory(tradeOff.memory, group)].filter(
    (name) => !tradeOff.times.includes(name),
  );
  const slower = timesOf(tradeOff, group).filter((name) => isFaster(other, design, name, group));
  return [...new Set([...counted.filter(isWorse), ...slower])];
}

/** Names the design that beats the best one in the most columns that the headline does not name. Times have own notes. */
function otherDrawbackNotes(
  best: Combination,
  named: readonly string[],
  designs: Designs,
): string[] {
  const isNew = (name: string): boolean =>
    !named.includes(name) && !designs.tradeOff.times.includes(name);
  const [rival] = designs.group
    .map((other) => ({ other, names: drawbacksOf(best, other, designs).filter(isNew) }))
    .sort((a, b) => b.names.length - a.names.length);
  if (rival!.names.length === 0) return [];
  return [`${best.label} is worse than ${rival!.other.label} in ${labelsOf(best, rival!.names)}`];
}

export const labelsOf = ({ record }: Combination, names: readonly string[]): string =>
  listInWords(names.map((name) => labelOf(definitionOf(record, name))));

/** For each kernel whose design varies: which designs are faster, as far as the trials show. */
export function timeNotes(designs: Designs): string[] {
  const { tradeOff, group } = designs;
  const undecided: string[] = [];
  const notes = timesOf(tradeOff, group).flatMap((name) => {
    const { ranked, held } = lineFor(designs, name, (a, b) => isFaster(a, b, name, group));
    const [fastest, ...others] = ranked;
    const slowest = others.findLast((each) => isFaster(fastest!, each, name, group));
    if (slowest === undefined) {
      undecided.push(name);
      return [];
    }
    const ratio = trimmed(
      Number((meanOf(slowest, name)! / meanOf(fastest!, name)!).toPrecision(2)),
    );
    const gap = withConditions(
      [held],
      `${labelsOf(slowest, [name])} is ${ratio} times as long with ${slowest.label} as with ${fastest!.label}`,
    );
    const tied = others.filter((each) => !isFaster(fastest!, each, name, group));
    if (tied.length === 0) return others.length > 1 ? `${gap}, which is the fastest` : gap;
    const rivals = someOf(
      tied.map((each) => `“${each.label}”`),
      `${tied.length} other designs`,
    );
    return `${gap}; ${rivals} may be as fast as “${fastest!.label}”`;
  });
  if (undecided.length === 0) return notes;
  return [
    ...notes,
    `the trials cannot tell the designs apart in ${labelsOf(group[0]!, undecided)}`,
  ];
}

/** Kernel times can be compared only if the combinations took turns, which those of a queue do not. */
function timesOf({ times }: TradeOff, group: readonly Combination[]): readonly string[] {
  return group.every(({ run }) => run.timing?.inTurns === true) ? times : [];
}

function isFaster(a: Combination, b: Combination, name: string, group: readonly unknown[]) {
  const timesBy = ({ run }: Combination) => run.trialValues?.[name] ?? [];
  return isSurelyFaster(timesBy(a), timesBy(b), group.length);
}

/** A chart of each cost against the first outcome. */
export function tradeOffCharts(
  { tradeOff, condition, group }: Designs,
  chosen: readonly Combination[],
  headline = tradeOff.outcomes[0]!,
): ChartWithTable[] {
  const costs = [...timesOf(tradeOff, group), ...tradeOff.memory];
  // The first chart has the headline's measure on one of its axes.
  const isCost = costs.includes(headline);
  return (isCost ? [...new Set([headline, ...costs])] : costs).flatMap(
    (cost) =>
      planeChart(group, {
        id: `trade-off-${cost}`,
        names: [cost, isCost ? tradeOff.outcomes[0]! : headline],
        condition: condition && `with ${condition}`,
        chosen,
        hasIntervals: true,
      }) ?? [],
  );
}
