/** Detects sweeps: groups of runs that differ in a single numeric setting, such as size or loss rate. */
import type { ScenarioRecord } from "../../../../records/run/record.js";
import { printable } from "../../../escape.js";
import { choiceAt, groupedBy, inOrder } from "../../results.js";
import type { Run } from "../runs.js";

/** The fewest distinct values of a setting that make a sweep, enough to draw a curve. */
export const SWEEP_VALUES_MIN = 4;

export interface Sweep {
  /** What varies: "nodes", "network.lossRatio", "parameters.fanout". */
  readonly field: string;
  /** What its runs have in common, in words; unique among the sweeps of one setting. */
  readonly label: string;
  /** In ascending order of that setting. */
  readonly runs: readonly Run[];
}

/** Every group of runs that agree in all settings but one, which takes `valuesMin` values or more. */
export function sweepsOf(runs: readonly Run[], valuesMin = SWEEP_VALUES_MIN): Sweep[] {
  const runsWithTrials = runs.filter(({ trials }) => trials.length > 0);
  // A run's `settings` map each field to its value. Runs that differ in their seed still count as equal.
  const allFields = new Set(runsWithTrials.flatMap(({ settings }) => [...settings.keys()]));
  const fields = [...allFields].filter((field) => field !== "seed");
  const sweeps = fields.flatMap((field) => {
    const numericRuns = runsWithTrials.filter(
      ({ settings, record }) =>
        typeof settings.get(field) === "number" && choiceAt(field, record.scenario) === undefined,
    );
    const otherFields = fields.filter((other) => other !== field);
    const valueCount = (group: readonly Run[]): number => groupsWithEqual([field], group).length;
    return groupsWithEqual(otherFields, numericRuns)
      .filter((group) => valueCount(group) >= valuesMin)
      .map((group) => ({ field, runs: inOrder({ field }, group) }));
  });
  return addLabels(sweeps);
}

/** Groups the runs that have the same values in all of these fields. */
function groupsWithEqual(fields: readonly string[], runs: readonly Run[]): Run[][] {
  return groupedBy(
    fields.map((field) => ({ field })),
    runs,
  );
}

/** Labels each sweep by its runs' common name, or by protocol if that is ambiguous. Repeated labels are numbered. */
function addLabels(sweeps: readonly Omit<Sweep, "label">[]): Sweep[] {
  const usesByLabel = new Map<string, number>();
  const names = sweeps.map(({ field, runs }) => {
    const scenarios = runs.map(({ record }) => record.scenario);
    return { field, common: commonName(scenarios), protocol: printable(scenarios[0]!.protocol) };
  });
  return sweeps.map((sweep, index) => {
    const { common, protocol } = names[index]!;
    const isAmbiguous = names.some(
      (other, at) => at !== index && other.field === sweep.field && other.common === common,
    );
    const name = isAmbiguous ? protocol : common;
    const key = `${sweep.field} ${name}`;
    const count = (usesByLabel.get(key) ?? 0) + 1;
    usesByLabel.set(key, count);
    return { ...sweep, label: count === 1 ? name : `${name} (${count})` };
  });
}

/** Words to trim from the end of a common title prefix, as in "Push to". */
const CONNECTIVES = ["at", "for", "in", "of", "to", "until", "with", ","];

/** The common start of the titles ("Rumor mongering by push"), or else of the names ("rm-push" for rm-push-k1, …). */
function commonName(scenarios: readonly ScenarioRecord[]): string {
  const title = commonTitleStart(scenarios.map((each) => each.title));
  const name = sharedStart(scenarios.map((each) => each.name.split("-"))).join("-");
  return printable(title || name || scenarios[0]!.protocol);
}

/** The words with which all titles start, without any connectives at their end. */
function commonTitleStart(titles: readonly string[]): string {
  // Split before each space and each ", ", so that joining restores the title:
  // "Push, k 2" gives "Push", ",", " k", " 2".
  const words = sharedStart(titles.map((title) => title.split(/(?= )|(?=, )/)));
  const lastKept = words.findLastIndex((word) => !CONNECTIVES.includes(word.trim()));
  return words.slice(0, lastKept + 1).join("");
}

/** The longest common prefix of several lists of words. */
function sharedStart([first = [], ...others]: readonly (readonly string[])[]): readonly string[] {
  const end = first.findIndex((word, at) => others.some((words) => words[at] !== word));
  return end < 0 ? first : first.slice(0, end);
}
