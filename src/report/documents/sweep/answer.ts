/**
 * Builds a sweep's answer: a headline sentence, key figures (`facts`) and notes. A sweep runs every combination of
 * the values of its settings. With goals, the headline names the cheapest combination that meets them. Without goals,
 * it ranks combinations ("X is the fastest") or states an effect ("going from fanout 1 to 8 saves ...").
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { firstInWords, listInWords } from "../../../shared/words.js";
import { groupedBy, inOrder, numberAt, valueWords, wordsOf } from "../results.js";
import { areApart, type Answer } from "../run/answer/certainty.js";
import { changeAnswer, effectText } from "../run/answer/change.js";
import { bestOf, listAnswer } from "../run/answer/choice.js";
import { apartNote, isSameMeasure } from "../run/answer/conditions.js";
import { tieNotes } from "../run/answer/few-trials.js";
import { forgettingNotes } from "../run/answer/forgetting.js";
import { goalAnswer } from "../run/answer/goal-answer.js";
import { warningNotes } from "../run/answer/incidents.js";
import { oneGraphNotes } from "../run/answer/one-graph.js";
import { withOverloads } from "../run/answer/peer-load.js";
import { periodNotes } from "../run/answer/period.js";
import { limitNotes } from "../run/answer/round-limit.js";
import { isTooShort, lackText, LATE } from "../run/answer/statement.js";
import { questionNotes } from "../run/questions/holding.js";
import { isCost, meanOf, definitionOf, valueOf } from "../run/values.js";
import {
  contestsOf,
  mainSetting,
  nameOfSome,
  rangedOf,
  spansOf,
  type Combination,
  type Contest,
  type Ranged,
} from "./combinations.js";
import { fileListsOf, filesAnswer } from "./files.js";
import { hasSameOutcome, languageAnswers } from "./own-filters.js";
import { speedupNotes, timedCombinations, workersAnswer } from "./speed.js";
import { designsOf, timeNotes, tradeOffAnswer } from "./trade-off.js";
import { tuneAnswer } from "./tune-answer.js";

type SweepAnswer = Answer<Combination>;

/** What an answer is built from. */
interface Sweep {
  /** The settings that have several values. */
  readonly ranged: readonly Ranged[];
  readonly all: readonly Combination[];
  /** The measures to report, the main one first. */
  readonly names: readonly string[];
}

/** At most this many further rankings or effects become notes. */
const NOTES_MAX = 2;

/** @param names the measures to report, the main one first */
export function answerOf(
  record: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): SweepAnswer {
  if (all.length === 0) return { sentence: "no combination finished", facts: [], notes: [] };
  const ranged = rangedOf(record);
  const nameOf = (some: readonly Combination[]): string => nameOfSome(ranged, some, all);
  const found = record.tune
    ? tuneAnswer(record.tune, all, names)
    : sweptAnswer(record, { ranged, all, names }, nameOf);
  const answer = withOverloads(found, all, nameOf);
  // A combination is "late" if its trials end before a scheduled fault begins. LATE is the note that says so.
  const late = all.filter(({ isLate }) => isLate);
  const where = late.length === all.length ? "" : `with ${nameOf(late)}, `;
  const isSingleTrial = all.every(({ run }) => run.trials === 1);
  return {
    ...answer,
    notes: [
      ...answer.notes,
      ...forgettingNotes(all, nameOf),
      ...warningNotes(all, ({ run }) => run.warnings ?? [], nameOf, found.chosen),
      ...(late.length === 0 ? [] : [where + LATE]),
      // `lacking` lists the combinations that the headline reports as having no value, so no note repeats that.
      ...limitNotes(all, (each) => availableNames(each, names), nameOf, answer.lacking),
      ...questionNotes(all),
      ...(isSingleTrial
        ? ["One trial gives no confidence interval, so any difference may be due to chance"]
        : []),
      ...oneGraphNotes(all, nameOf),
      ...(record.tune ? [] : tieNotes(all, () => names, nameOf)),
      ...periodNotes(all, nameOf),
    ],
  };
}

function sweptAnswer(
  record: SweepRecord,
  { ranged, all, names }: Sweep,
  nameOf: (some: readonly Combination[]) => string,
): SweepAnswer {
  // The name of the measure by which "cheapest" is judged: the last one of traffic or energy, or else the last of all.
  const cost =
    names.findLast((name) => isCost(definitionOf(all[0]!.record, name))) ?? names.at(-1)!;
  const hasGoals = all.some(({ goals }) => goals.length > 0);
  const timed = timedCombinations(all);
  const designs = designsOf(record, all);
  const files = fileListsOf(record, all);
  // Without goals, a sweep over the number of worker threads has its own answer, which is about speed. So has a sweep
  // over the designs of a kernel.
  const languages = languageAnswers(designs?.group ?? []);
  // If the only two designs are one kernel in both languages, their speed is the answer.
  const onlySpeed = !hasGoals && designs?.group.length === 2 ? languages.shift() : undefined;
  if (onlySpeed && files && !hasSameOutcome(designs!.group[0]!, designs!.group[1]!))
    languages.push(filesAnswer(files));
  const found = hasGoals
    ? goalAnswer(contestsOf(ranged, all), { all, names, cost, noun: "setting", nameOf })
    : (workersAnswer(timed) ??
      onlySpeed ??
      (files && filesAnswer(files)) ??
      (designs ? tradeOffAnswer(designs) : answerWithoutGoals({ ranged, all, names })));
  return {
    ...found,
    notes: [
      ...languages.map(({ sentence }) => sentence),
      ...found.notes,
      ...(designs && !files ? timeNotes(designs) : []),
      ...(record.tradeOff?.notes ?? []),
      ...speedupNotes(timed),
    ],
  };
}

const availableNames = (each: Combination, names: readonly string[]): string[] =>
  names.filter((name) => valueOf(each, name) !== undefined);

/** The first ranking or effect becomes the headline, and the next ones become notes. */
function answerWithoutGoals(sweep: Sweep): SweepAnswer {
  const { ranged, all, names } = sweep;
  const { candidates, isRankingFirst } = candidatesOf(sweep);
  const headline = candidates[0] ?? listAnswer(all, (each) => availableNames(each, names));
  // If the round limit stopped every combination before the main measure had a value, say only that.
  const mainMeasure = names[0]!;
  if (all.every((each) => meanOf(each, mainMeasure) === null && isTooShort(each, mainMeasure))) {
    return { sentence: lackText(all[0]!, mainMeasure), facts: headline.facts, notes: [] };
  }
  const runnerUpNotes = candidates
    .slice(1)
    .filter((candidate) => !repeatsHeadline(candidate, headline))
    .slice(0, NOTES_MAX)
    .map(({ sentence }) => sentence);
  // This note explains the effect of a setting, so it does not suit a ranking.
  const costNotes = isRankingFirst ? [] : fallingCostNote(all, names);
  const notes = [
    ...headline.notes,
    ...runnerUpNotes,
    ...costNotes,
    ...notComparedNote(ranged, all),
  ];
  // Without goals, the answer recommends no combination.
  return { ...headline, notes, chosen: [] };
}

/**
 * The rankings and effects that could be the headline, the best first. A setting is either a design choice, such as
 * the fanout, or a condition, such as the cluster size. The headline should be about a choice, which gives two orders:
 * - If there are rankings, and the main numeric setting is not a choice: the rankings, then that setting's effects.
 * - Otherwise: that setting's effects, then one ranking if several choices vary, then the other settings' effects.
 */
function candidatesOf(sweep: Sweep): { candidates: SweepAnswer[]; isRankingFirst: boolean } {
  const { ranged, all, names } = sweep;
  // A contest is a group of combinations that ran under the same conditions, and so can be ranked.
  const contests = contestsOf(ranged, all).filter(({ group }) => group.length > 1);
  const rankings = firstAndLast(contests).map((contest) => rankingOf(contest, names));
  const mainNumeric = mainSetting(ranged);
  const mainEffects = mainNumeric === undefined ? [] : effectsOf(mainNumeric, sweep);
  const otherEffects = ranged
    .filter((setting) => setting !== mainNumeric && setting.isNumeric)
    .flatMap((setting) => effectsOf(setting, sweep).slice(0, 1));

  const isRankingFirst = mainNumeric?.isChoice !== true && contests.length > 0;
  if (isRankingFirst) return { candidates: [...rankings, ...mainEffects], isRankingFirst };

  // If only one choice varies, a ranking would compare the same combinations as its effect.
  const hasSeveralChoices = ranged.filter(({ isChoice }) => isChoice).length > 1;
  const rankingAcrossChoices = hasSeveralChoices ? rankings.slice(0, 1) : [];
  return { candidates: [...mainEffects, ...rankingAcrossChoices, ...otherEffects], isRankingFirst };
}

/** Whether a candidate reports combinations that have no value (`lacking`), and the headline reports them all too. */
function repeatsHeadline({ lacking }: SweepAnswer, headline: SweepAnswer): boolean {
  const isInHeadline = ({ run }: Combination): boolean =>
    headline.lacking?.some((each) => each.run === run) ?? false;
  return lacking !== undefined && lacking.every(isInHeadline);
}

/**
 * Explains why some combinations cannot be compared although their conditions match, for example because their
 * clocks differ. Only the first set of conditions is checked.
 */
function notComparedNote(ranged: readonly Ranged[], all: readonly Combination[]): string[] {
  const conditions = ranged.filter(({ isChoice }) => !isChoice);
  const [sameConditions = []] = groupedBy(conditions, all);
  return apartNote(sameConditions, "Combinations");
}

const firstAndLast = <T>(items: readonly T[]): T[] =>
  items.length <= 2 ? [...items] : [items[0]!, items.at(-1)!];

function rankingOf({ condition, group }: Contest, names: readonly string[]): SweepAnswer {
  const answer = bestOf(group, availableNames(group[0]!, names), "setting");
  const prefix = condition === "" ? "" : `with ${condition}, `;
  return { ...answer, sentence: `${prefix}${answer.sentence}` };
}

/** Combinations that differ in only one setting, such as fanout 1 to 8, all at 5 % loss. */
type Line = readonly Combination[];

/** The effect of a numeric setting: one answer if all its lines agree, or else one each for the first and last line. */
function effectsOf(varied: Ranged, { ranged, all, names }: Sweep): SweepAnswer[] {
  const fixed = ranged.filter((setting) => setting !== varied);
  const lines = groupedBy(fixed, all).filter(
    (line) => line.length > 1 && sharedNames(line, names).length > 0,
  );
  const answerOfLine = (line: Line): SweepAnswer => lineEffect(line, varied, fixed, names);
  const linesCoverAll = lines.flat().length === all.length;
  if (lines.length > 1 && linesCoverAll) {
    const firstLineWords = listInWords(wordsOf(fixed, lines[0]![0]!));
    const merged = mergedAnswer(lines.map(answerOfLine), firstLineWords);
    if (merged !== undefined) return [merged];
  }
  // A line without any value of its first measure shows no effect.
  const linesWithValues = lines.filter((line) =>
    line.some((each) => meanOf(each, sharedNames(line, names)[0]!) !== null),
  );
  return firstAndLast(linesWithValues.length > 0 ? linesWithValues : lines).map(answerOfLine);
}

/** The measures that every combination of a line has, with the same meaning. */
function sharedNames(line: Line, names: readonly string[]): string[] {
  return names.filter((name) =>
    line.every((each) => valueOf(each, name) !== undefined && isSameMeasure(each, line[0]!, name)),
  );
}

/** How the measures change along one line, from the lowest value of `varied` to the highest. */
function lineEffect(
  line: Line,
  varied: Ranged,
  fixed: readonly Ranged[],
  names: readonly string[],
): SweepAnswer {
  // Each combination is labelled with the varied setting alone: "fanout 3".
  const runs = inOrder(varied, line).map((each) => ({
    ...each,
    label: wordsOf([varied], each)[0]!,
  }));
  const endValues = firstAndLast(runs).map((each) => numberAt(varied, each));
  // Names a part of the line: "fanout 1 to 3 and fanout 7".
  const nameOf = (some: readonly Combination[]): string =>
    firstInWords(spansOf(varied, some, runs));
  const conditions = wordsOf(fixed, line[0]!);
  const cause = `going from ${valueWords(varied, ...endValues)}`;
  const setting = varied.field === "nodes" ? "the size" : varied.name;
  return changeAnswer({ runs, cause, setting, nameOf, conditions }, sharedNames(line, names));
}

/**
 * Merges the lines' answers into one headline if they all show a significant effect in the same direction.
 * @param firstLineWords the fixed settings of the first line, such as "5 % loss". That line supplies the key figures.
 */
function mergedAnswer(
  answers: readonly SweepAnswer[],
  firstLineWords: string,
): SweepAnswer | undefined {
  // An answer has an `effect` only if it is significant: its `cause` multiplies the mean of `measure` by `ratio`.
  const effects = answers.flatMap(({ effect }) => effect ?? []);
  const kinds = new Set(
    effects.map(({ cause, measure, ratio }) => JSON.stringify([cause, measure, ratio > 1])),
  );
  if (effects.length < answers.length || kinds.size > 1) return undefined;
  const facts = answers[0]!.facts.map((fact) => ({
    ...fact,
    of: `${fact.of}, with ${firstLineWords}`,
  }));
  return { sentence: effectText(effects), facts, notes: [] };
}

/** Explains a falling total cost: a setting that sends more per round can send less overall by finishing sooner. */
function fallingCostNote(all: readonly Combination[], names: readonly string[]): string[] {
  const first = all[0]!;
  const last = all.at(-1)!;
  const cost = names.find(
    (name) =>
      isCost(definitionOf(first.record, name)) && definitionOf(first.record, name).total === true,
  );
  const falls = (name: string): boolean =>
    (meanOf(last, name) ?? 0) < (meanOf(first, name) ?? 0) && areApart(first, last, name);
  return cost !== undefined && falls(cost) && falls("rounds")
    ? [
        "Costs accumulate until a trial ends, so a setting that finishes sooner has less time to send messages",
      ]
    : [];
}
