/** Detects sweeps: groups of runs that differ in a single numeric setting, such as size or loss rate. */
import type { ScenarioRecord } from "../../../../records/run/record.js";
import { printable } from "../../../escape.js";
import { groupedBy, inOrder } from "../../results.js";
import type { Run } from "../runs.js";

/** The minimum number of values for a curve. */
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
  const all = runs.filter(({ trials }) => trials.length > 0);
  const fields = new Set(all.flatMap(({ settings }) => [...settings.keys()]));
  const settings = [...fields].filter((field) => field !== "seed").map((field) => ({ field }));
  const sweeps = settings.flatMap((varied) => {
    const withSetting = all.filter((run) => typeof run.settings.get(varied.field) === "number");
    const others = settings.filter((setting) => setting !== varied);
    const groupsWithEqualOthers = groupedBy(others, withSetting);
    const distinctValues = (group: readonly Run[]): number => groupedBy([varied], group).length;
    return groupsWithEqualOthers
      .filter((group) => distinctValues(group) >= valuesMin)
      .map((group) => ({ ...varied, runs: inOrder(varied, group) }));
  });
  return addLabels(sweeps);
}

/** Labels each sweep by its runs' common name, or by protocol if that is ambiguous. Repeated labels are numbered. */
function addLabels(sweeps: readonly Omit<Sweep, "label">[]): Sweep[] {
  const seen = new Map<string, number>();
  const names = sweeps.map(({ field, runs }) => {
    const scenarios = runs.map(({ record }) => record.scenario);
    return { field, common: commonName(scenarios), protocol: printable(scenarios[0]!.protocol) };
  });
  return sweeps.map((sweep, index) => {
    const { common, protocol } = names[index]!;
    const isShared = names.some(
      (other, at) => at !== index && other.field === sweep.field && other.common === common,
    );
    const name = isShared ? protocol : common;
    const key = `${sweep.field} ${name}`;
    const count = (seen.get(key) ?? 0) + 1;
    seen.set(key, count);
    return { ...sweep, label: count === 1 ? name : `${name} (${count})` };
  });
}

/** Words to trim from the end of a common title prefix, as in "Push to". */
const CONNECTIVES = ["at", "for", "in", "of", "to", "until", "with", ","];

/** The common start of the titles ("Rumor mongering by push"), or else of the names ("rm-push" for rm-push-k1, …). */
function commonName(scenarios: readonly ScenarioRecord[]): string {
  // Each word keeps its leading space, so that joining them restores the title.
  const words = sharedStart(scenarios.map(({ title }) => title.split(/(?= )|(?=, )/)));
  const end = words.findLastIndex((word) => !CONNECTIVES.includes(word.trim())) + 1;
  const name = sharedStart(scenarios.map((each) => each.name.split("-"))).join("-");
  return printable(words.slice(0, end).join("") || name || scenarios[0]!.protocol);
}

function sharedStart([first = [], ...others]: readonly (readonly string[])[]): readonly string[] {
  const end = first.findIndex((word, at) => others.some((words) => words[at] !== word));
  return end < 0 ? first : first.slice(0, end);
}
