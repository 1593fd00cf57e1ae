/**
 * Builds a sweep's headline: the cheapest setting that meets the goals or, without goals, the effect of the main
 * numeric setting. Non-numeric choices are ranked instead. A "line" is a series of combinations that differ in
 * only one setting. A "contest" is a group of combinations that ran under the same conditions and so can be ranked.
 * `ranged` holds the settings that have several values, and `names` the measures to report, the main one first.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { listInWords } from "../../../shared/words.js";
import { groupedBy, inOrder, numberAt, valueWords, wordsOf } from "../results.js";
import { areApart, firstInWords, type Answer } from "../run/answer/certainty.js";
import { changeAnswer, effectText } from "../run/answer/change.js";
import { bestOf, listAnswer } from "../run/answer/choice.js";
import { apartNote, isSameMeasure } from "../run/answer/conditions.js";
import { goalAnswer } from "../run/answer/goal-answer.js";
import { oneGraphNotes } from "../run/answer/one-graph.js";
import { limitNotes } from "../run/answer/round-limit.js";
import { isTooShort, lackText, LATE } from "../run/answer/statement.js";
import { questionNotes } from "../run/questions/holding.js";
import { isCost, meanOf, textOf, valueOf } from "../run/values.js";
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
import { speedupNotes, timedCombinations, workersAnswer } from "./speed.js";
import { tuneAnswer } from "./tune-answer.js";

type SweepAnswer = Answer<Combination>;

/** At most this many notes cover further lines or groups; the table has all. */
const NOTES_MAX = 2;

export function answerOf(
  record: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): SweepAnswer {
  if (all.length === 0) return { sentence: "no combination finished", facts: [], notes: [] };
  const ranged = rangedOf(record);
  const nameOf = (some: readonly Combination[]): string => nameOfSome(ranged, some, all);
  const oneGraph = oneGraphNotes(all, nameOf);
  if (record.tune !== undefined) {
    const tuned = tuneAnswer(record.tune, all, names);
    return { ...tuned, notes: [...tuned.notes, ...oneGraph] };
  }
  const cost = names.findLast((name) => isCost(textOf(all[0]!.record, name))) ?? names.at(-1)!;
  const hasGoals = all.some(({ goals }) => goals.length > 0);
  const timed = timedCombinations(all);
  const found = hasGoals
    ? goalAnswer(contestsOf(ranged, all), { all, names, cost, noun: "setting", nameOf })
    : (workersAnswer(timed) ?? effectAnswer(ranged, all, names));
  const limits = limitNotes(all, (each) => availableNames(each, names), nameOf, found.lacking);
  const late = all.filter(({ isLate }) => isLate);
  const where = late.length === all.length ? "" : `with ${nameOf(late)}, `;
  const lateFaultNotes = late.length === 0 ? [] : [where + LATE];
  const isSingleTrial = all.every(({ run }) => run.trials === 1);
  const singleTrialNotes = isSingleTrial
    ? ["One trial gives no confidence interval, so any difference may be chance"]
    : [];
  return {
    ...found,
    notes: [
      ...found.notes,
      ...speedupNotes(timed),
      ...lateFaultNotes,
      ...limits,
      ...questionNotes(all),
      ...singleTrialNotes,
      ...oneGraph,
    ],
  };
}

const availableNames = (each: Combination, names: readonly string[]): string[] =>
  names.filter((name) => valueOf(each, name) !== undefined);

/**
 * The answer for a sweep without goals. The candidates are rankings ("X is the fastest") and effects ("going from
 * fanout 1 to 8 saves ..."). One becomes the headline, and the next ones become notes.
 */
function effectAnswer(
  ranged: readonly Ranged[],
  all: readonly Combination[],
  names: readonly string[],
): SweepAnswer {
  // Step 1: collect the candidates. `along` is the main numeric setting, or undefined if no setting is numeric.
  const along = mainSetting(ranged);
  const contests = contestsOf(ranged, all).filter(({ group }) => group.length > 1);
  const rankings = firstAndLast(contests).map((contest) => rankingOf(contest, names));
  // One list of effects for `along` (empty without it), then one for each other numeric setting.
  const [mainEffects = [], ...otherEffects] = [
    along,
    ...ranged.filter((each) => each !== along && each.isNumeric),
  ].map((setting) => (setting === undefined ? [] : lineAnswers(setting, ranged, all, names)));
  // Step 2: order them. A setting is a design choice (`isChoice`) or a condition, such as size. The headline should be
  // about a choice, so a ranking leads unless `along` is a choice itself.
  const isRankingFirst = along?.isChoice !== true && contests.length > 0;
  const hasSeveralChoices = ranged.filter(({ isChoice }) => isChoice).length > 1;
  const candidates = isRankingFirst
    ? [...rankings, ...mainEffects]
    : [
        ...mainEffects,
        ...(hasSeveralChoices ? rankings.slice(0, 1) : []),
        ...otherEffects.flatMap((each) => each.slice(0, 1)),
      ];
  const [headline = listAnswer(all, (each) => availableNames(each, names)), ...runnersUp] =
    candidates;
  // If every combination was too short to give a value, say only that, and keep the headline's tiles.
  if (all.every((each) => meanOf(each, names[0]!) === null && isTooShort(each, names[0]!))) {
    return { sentence: lackText(all[0]!, names[0]!), facts: headline.facts, notes: [] };
  }
  // Step 3: add the notes. A candidate's `lacking` lists the combinations that it reports as having no value. Skip
  // the candidate if the headline reports them all.
  const isInHeadline = ({ run }: Combination): boolean =>
    headline.lacking?.some((each) => each.run === run) ?? false;
  const isNew = ({ lacking }: SweepAnswer): boolean =>
    lacking === undefined || !lacking.every(isInHeadline);
  const runnerUpNotes = runnersUp
    .filter(isNew)
    .slice(0, NOTES_MAX)
    .map(({ sentence }) => sentence);
  const costNotes = isRankingFirst ? [] : totalNote(all, names);
  // Differing conditions, such as cluster size, are never ranked against each other, so they need no note.
  const conditions = ranged.filter(({ isChoice }) => !isChoice);
  const [sameConditions = []] = groupedBy(conditions, all);
  const notes = [
    ...headline.notes,
    ...runnerUpNotes,
    ...costNotes,
    ...apartNote(sameConditions, "Combinations"),
  ];
  return { ...headline, notes, chosen: [] };
}

const firstAndLast = <T>(items: readonly T[]): T[] =>
  items.length <= 2 ? [...items] : [items[0]!, items.at(-1)!];

function rankingOf({ condition, group }: Contest, names: readonly string[]): SweepAnswer {
  const found = bestOf(group, availableNames(group[0]!, names), "setting");
  return { ...found, sentence: `${condition && `with ${condition}, `}${found.sentence}` };
}

/** The effect of one setting: a single answer if all lines agree, or else one each for the first and last line. */
function lineAnswers(
  along: Ranged,
  ranged: readonly Ranged[],
  all: readonly Combination[],
  names: readonly string[],
): SweepAnswer[] {
  const others = ranged.filter((setting) => setting !== along);
  const sharedNames = (line: readonly Combination[]): string[] =>
    names.filter((name) =>
      line.every(
        (each) => valueOf(each, name) !== undefined && isSameMeasure(each, line[0]!, name),
      ),
    );
  const lines = groupedBy(others, all).filter(
    (line) => line.length > 1 && sharedNames(line).length > 0,
  );
  // A line without any value of the first measure shows no effect.
  const linesWithValues = lines.filter((line) =>
    line.some((each) => meanOf(each, sharedNames(line)[0]!) !== null),
  );
  const answerOfLine = (line: readonly Combination[]): SweepAnswer => {
    const runs = inOrder(along, line).map((each) => ({
      ...each,
      label: wordsOf([along], each)[0]!,
    }));
    const values = firstAndLast(runs).map((each) => numberAt(along, each));
    const nameOf = (some: readonly Combination[]): string =>
      firstInWords(spansOf(along, some, runs));
    const conditions = wordsOf(others, line[0]!);
    const cause = `going from ${valueWords(along, ...values)}`;
    const setting = along.field === "nodes" ? "the size" : along.name;
    return changeAnswer({ runs, cause, setting, nameOf, conditions }, sharedNames(line));
  };
  const linesCoverAll = lines.flat().length === all.length;
  const merged =
    lines.length > 1 && linesCoverAll
      ? sharedAnswer(lines.map(answerOfLine), listInWords(wordsOf(others, lines[0]![0]!)))
      : undefined;
  return merged
    ? [merged]
    : firstAndLast(linesWithValues.length > 0 ? linesWithValues : lines).map(answerOfLine);
}

/**
 * Merges the lines' answers into one headline if they all show a significant effect in the same direction.
 * @param condition describes the first line, which supplies the tiles
 */
function sharedAnswer(answers: readonly SweepAnswer[], condition: string): SweepAnswer | undefined {
  const effects = answers.flatMap(({ effect }) => effect ?? []);
  const kinds = new Set(
    effects.map(({ cause, measure, ratio }) => JSON.stringify([cause, measure, ratio > 1])),
  );
  if (effects.length < answers.length || kinds.size > 1) return undefined;
  const facts = answers[0]!.facts.map((fact) => ({ ...fact, of: `${fact.of}, with ${condition}` }));
  return { sentence: effectText(effects), facts, notes: [] };
}

/** Explains a falling total cost: a setting that sends more per round can send less overall by finishing sooner. */
function totalNote(all: readonly Combination[], names: readonly string[]): string[] {
  const first = all[0]!;
  const last = all.at(-1)!;
  const cost = names.find(
    (name) => isCost(textOf(first.record, name)) && textOf(first.record, name).total === true,
  );
  const falls = (name: string): boolean =>
    (meanOf(last, name) ?? 0) < (meanOf(first, name) ?? 0) && areApart(first, last, name);
  return cost !== undefined && falls(cost) && falls("rounds")
    ? ["Costs accumulate until a trial ends, so a faster setting has less time to send messages"]
    : [];
}
