/**
 * What a sweep over the designs of a kernel shows: the cost of each design in time and memory, beside its outcome. The
 * record's `tradeOff` names the settings that select a design, and the measures.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { isSurelyFaster } from "../../../shared/statistics/turns.js";
import { trimmed } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import type { ChartWithTable } from "../../chart.js";
import { changeWords, FACTS_MAX, quotientOf, type Fact } from "../../facts.js";
import { labelOf } from "../../measure-words.js";
import { groupedBy, wordsOf } from "../results.js";
import { areApart, someOf, type Answer } from "../run/answer/certainty.js";
import { scoreOf } from "../run/answer/choice.js";
import { loadNames, mayOverload, worseLoads } from "../run/answer/peer-load.js";
import { comparedFacts, verdictOf } from "../run/answer/run-facts.js";
import { planeChart } from "../run/charts/plane.js";
import { definitionOf, isCost, meanOf, valueOf, valueText } from "../run/values.js";
import { rangedOf, type Combination, type Ranged } from "./combinations.js";

type TradeOff = NonNullable<SweepRecord["tradeOff"]>;

/** Designs that ran under the same conditions. Their labels name only the design. */
interface Designs {
  readonly tradeOff: TradeOff;
  /** "5 % loss"; empty if the sweep varies nothing else. */
  readonly condition: string;
  readonly group: readonly Combination[];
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
  const costs = hasTimes ? ["elapsedMsPerRound", ...times, ...memory] : memory;
  return [
    ...new Set([...costs, ...outcomes, ...loadNames(all), ...(fields.length === 0 ? names : [])]),
  ].filter((name) => all.some((each) => valueOf(each, name) !== undefined));
}

/** The last conditions of the sweep, which are usually the largest or hardest. Undefined if no design varies. */
export function designsOf(record: SweepRecord, all: readonly Combination[]): Designs | undefined {
  const { tradeOff } = record;
  if (tradeOff === undefined) return undefined;
  const ranged = rangedOf(record);
  const varied = ranged.filter(({ field }) => tradeOff.fields.includes(field));
  const conditions = ranged.filter((setting) => !varied.includes(setting));
  const group = groupedBy(conditions, all).findLast(({ length }) => length > 1);
  if (group === undefined) return undefined;
  return {
    tradeOff,
    condition: listInWords(wordsOf(conditions, group[0]!)),
    group: group.map((each) => ({ ...each, label: designLabel(varied, each) })),
  };
}

/** "rotating, filterBits 512". A named choice speaks for itself. */
export function designLabel(varied: readonly Ranged[], each: Combination): string {
  const wordsFor = (setting: Ranged) => {
    const value = each.settings.get(setting.field);
    return typeof value === "string" ? [value] : wordsOf([setting], each);
  };
  return varied.flatMap(wordsFor).join(", ");
}

/** A design is clearly worse in a column only if it differs by at least this share, as for the time of a kernel. */
const CLEAR_SHARE = 0.02;

export function isSlight(design: Combination, other: Combination, name: string): boolean {
  // A share close to 100 % hardly changes in proportion when its complement doubles.
  if (definitionOf(design.record, name).better === "higher") return false;
  const own = meanOf(design, name);
  const theirs = meanOf(other, name);
  return own !== null && theirs !== null && Math.abs(own - theirs) < CLEAR_SHARE * Math.abs(theirs);
}

/**
 * States how the first outcome differs between the designs, and what the best design pays for it. The facts compare the
 * best design with the worst. None has the verdict "better" if that design is clearly worse in any column of the table.
 */
export function tradeOffAnswer(designs: Designs): Answer<Combination> {
  const { tradeOff, condition, group } = designs;
  const outcome = tradeOff.outcomes[0]!;
  const ranked = group.toSorted((a, b) => scoreOf(a, outcome) - scoreOf(b, outcome) || 0);
  const best = ranked[0]!;
  const worst = ranked.at(-1)!;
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
  const all = [...new Set([outcome, ...times, ...tradeOff.memory, ...tradeOff.outcomes, ...loads])];
  const shown = [...new Set([outcome, traffic, loads[0], times[0], ...drawbacks, ...all])]
    .filter((name) => name !== undefined)
    .slice(0, FACTS_MAX);
  const names = all.filter((name) => shown.includes(name));
  return {
    sentence: condition === "" ? sentence : `with ${condition}, ${sentence}`,
    facts: comparedFacts(worst, best, names).map(judged),
    notes: otherDrawbackNotes(best, drawbacks, designs),
  };
}

/** What a design pays in one measure, against another: "4 times the memory", "3.5 % more traffic". */
function costText(design: Combination, other: Combination, name: string): string {
  const label = labelOf(definitionOf(design.record, name));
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
  const counted = [...tradeOff.outcomes, ...tradeOff.memory].filter(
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
export function timeNotes({ tradeOff, group }: Designs): string[] {
  return timesOf(tradeOff, group).map((name) => {
    const label = labelOf(definitionOf(group[0]!.record, name));
    const [fastest, ...others] = group.toSorted((a, b) => meanOf(a, name)! - meanOf(b, name)!);
    const slowest = others.findLast((each) => isFaster(fastest!, each, name, group));
    if (slowest === undefined) return `the trials cannot tell the designs apart in ${label}`;
    const ratio = trimmed(
      Number((meanOf(slowest, name)! / meanOf(fastest!, name)!).toPrecision(2)),
    );
    const gap = `${label} is ${ratio} times as long with ${slowest.label} as with ${fastest!.label}`;
    const tied = others.filter((each) => !isFaster(fastest!, each, name, group));
    if (tied.length === 0) return `${gap}, which is the fastest`;
    const rivals = someOf(
      tied.map((each) => `“${each.label}”`),
      `${tied.length} other designs`,
    );
    return `${gap}; ${rivals} may be as fast as “${fastest!.label}”`;
  });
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
