/** In a sweep over a list with users' kernel files, compares each value with the first, under the same other settings. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { firstInWords, listInWords } from "../../../shared/words.js";
import { LOAD_MEASURES, MACHINE_TIMES } from "../../../simulator/metrics/common.js";
import { changeWords, withSign, type Verdict } from "../../facts.js";
import type { MarkedText } from "../../table.js";
import { groupedBy, wordsOf } from "../results.js";
import { isSlight, type Answer } from "../run/answer/certainty.js";
import { mayOverload, worseLoads } from "../run/answer/peer-load.js";
import { verdictOf } from "../run/answer/run-facts.js";
import { isLeast, isMost, meanOf, valueOf } from "../run/values.js";
import { rangedOf, type Combination } from "./combinations.js";
import { designLabel, labelsOf, timeVerdict } from "./trade-off.js";

export interface FileLists {
  readonly tradeOff: NonNullable<SweepRecord["tradeOff"]>;
  /** Each has the first value first. The labels name only that setting. */
  readonly lists: readonly (readonly Combination[])[];
  /** The other settings of the last list. */
  readonly condition: string;
}

const filesOf = ({ record }: Combination) => Object.entries(record.scenario.files ?? {});

/** Undefined unless a file is among the values of a setting. `tune` has its own order and answer. */
export function fileListsOf(
  record: SweepRecord,
  all: readonly Combination[],
): FileLists | undefined {
  const { tradeOff, tune } = record;
  const fields = new Set(all.flatMap(filesOf).map(([name]) => `parameters.${name}`));
  const varied = rangedOf(record).filter(({ field }) => fields.has(field));
  if (tradeOff === undefined || tune !== undefined || varied.length === 0) return undefined;
  const others = rangedOf(record).filter(({ field }) => !fields.has(field));
  const isFirst = ({ settings }: Combination): boolean =>
    varied.every(({ field, values }) => settings.get(field) === values[0]);
  const lists = groupedBy(others, all)
    .filter((list) => list.length > 1 && isFirst(list[0]!))
    .map((list) => list.map((each) => ({ ...each, label: designLabel(varied, each) })));
  const last = lists.at(-1);
  return last && { tradeOff, lists, condition: listInWords(wordsOf(others, last[0]!)) };
}

/** Such files run on one worker, with a call for each item, so their times compare only with each other's. */
const kernelsWithOwnState = (each: Combination): string =>
  filesOf(each)
    .flatMap(([name, { form }]) => (form === "own-state" ? name : []))
    .join();

/** A gain that comes with a clearly worse load is only "changed". */
function verdictIn(
  list: readonly Combination[],
  each: Combination,
  name: string,
): ReturnType<typeof plainVerdict> {
  const verdict = plainVerdict(list, each, name);
  return verdict === "better" && mayOverload(each, list[0]!) ? "changed" : verdict;
}

function plainVerdict(
  list: readonly Combination[],
  each: Combination,
  name: string,
): Verdict | "not comparable" | undefined {
  const first = list[0]!;
  if (valueOf(first, name) === undefined || valueOf(each, name) === undefined) return undefined;
  if (MACHINE_TIMES.includes(name)) {
    const isFair =
      each.run.timing?.inTurns && kernelsWithOwnState(each) === kernelsWithOwnState(first);
    return isFair ? timeVerdict(each, first, name, list) : "not comparable";
  }
  if (LOAD_MEASURES.includes(name)) {
    if (worseLoads(each, first).includes(name)) return "worse";
    return worseLoads(first, each).includes(name) ? "better" : "undecided";
  }
  const verdict = verdictOf(first, each, name);
  return isSlight(each, first, name) ? "same" : verdict;
}

/** What stands below a value in the table: "✓ 36 % less". Nothing for a difference that is slight, or may be chance. */
export function changeOf(files: FileLists, each: Combination, name: string): MarkedText["change"] {
  const list = files.lists.find((some) => some.slice(1).some(({ run }) => run === each.run));
  const verdict = list && verdictIn(list, each, name);
  if (verdict === "not comparable") return { text: verdict };
  if (verdict !== "better" && verdict !== "worse") return undefined;
  const exactMean = (of: Combination) =>
    isMost(of, name) || isLeast(of, name) ? null : meanOf(of, name);
  const before = exactMean(list![0]!);
  const after = exactMean(each);
  const words = before && after ? changeWords(after / before) : verdict;
  return { text: withSign(verdict, words), verdict };
}

const DIFFERENCES = ["better", "changed", "worse"] as const;

function measuresOf({ tradeOff: { outcomes, memory, times } }: FileLists): string[] {
  return [...new Set([...outcomes, ...LOAD_MEASURES, ...memory, ...times])];
}

/** "worse with a.ts and b.ts", for each way in which files clearly differ from the first value. */
function differencesIn(files: FileLists, name: string): string[] {
  const list = files.lists.at(-1)!;
  return DIFFERENCES.flatMap((verdict) => {
    const some = list.slice(1).filter((each) => verdictIn(list, each, name) === verdict);
    return some.length === 0
      ? []
      : `${verdict} with ${firstInWords(some.map(({ label }) => label))}`;
  });
}

/** The first measure that differs, or else the first outcome. */
export function headlineMeasure(files: FileLists): string {
  const names = measuresOf(files);
  return names.find((name) => differencesIn(files, name).length > 0) ?? names[0]!;
}

export function filesAnswer(files: FileLists): Answer<Combination> {
  const { lists, condition } = files;
  const first = lists.at(-1)![0]!;
  const name = headlineMeasure(files);
  const finding = `${labelsOf(first, [name])}, against ${first.label}: ${differencesIn(files, name).join("; ") || "no clear difference"}`;
  return {
    sentence: condition === "" ? finding : `with ${condition}, ${finding}`,
    facts: [],
    notes: [],
  };
}

/** Each file's gains and costs beyond the headline, for the terminal, whose table does not mark them. */
export function otherDifferences(files: FileLists, headline: string | undefined): string[] {
  const list = files.lists.at(-1)!;
  const names = measuresOf(files).filter((name) => name !== headline);
  return list.slice(1).flatMap((each) => {
    const sides = ["better", "worse"].flatMap((verdict) => {
      const some = names.filter((name) => verdictIn(list, each, name) === verdict);
      return some.length === 0 ? [] : `${verdict} in ${labelsOf(each, some)}`;
    });
    return sides.length === 0
      ? []
      : `Against ${list[0]!.label}, ${each.label} is ${sides.join(", but ")}.`;
  });
}
