/** Lists what two runs differ in besides their models, from their records, in which every default is resolved. */
import { choiceAt } from "../../../report/documents/results.js";
import { networkSettings, type Run } from "../../../report/documents/run/runs.js";
import { answerNames, definitionOf, valueOf } from "../../../report/documents/run/values.js";
import { labelOf } from "../../../report/measure-words.js";

export interface Difference {
  readonly name: string;
  /** Of the first and of the second run. */
  readonly values: readonly string[];
}

/** The differences in what the runs measure, in their workloads and in their networks. */
export function differencesOf(pair: readonly [Run, Run]): Difference[] {
  const mains = new Set(pair.map(mainMeasureOf));
  const isShared = (name: string) => pair.every((run) => valueOf(run, name) !== undefined);
  // If even the main measures differ, the meanings of the others would only lengthen the list.
  const measures = mains.size > 1 ? [] : pair.flatMap(answerNames).filter(isShared);
  const conditions = pair.map((run) => conditionsOf(run, measures));
  return [...new Set(conditions.flatMap((each) => [...each.keys()]))]
    .map((name) => ({ name, values: conditions.map((each) => String(each.get(name) ?? "none")) }))
    .filter(({ values: [first, second] }) => first !== second);
}

function mainMeasureOf(run: Run): string {
  return labelOf(definitionOf(run.record, answerNames(run)[0] ?? ""));
}

function conditionsOf(run: Run, measures: readonly string[]) {
  const { record } = run;
  const { scenario } = record;
  const { workload, parameters, nodes, clock } = scenario;
  // A workload repeats its size under a name that is no parameter.
  const work = Object.entries(workload).filter(([name]) => name in parameters);
  return new Map<string, string | number | boolean>([
    ["the main measure", mainMeasureOf(run)],
    ...work.map(
      ([name, value]) => [name, choiceAt(`parameters.${name}`, scenario) ?? value] as const,
    ),
    ["nodes", nodes],
    ["clock", clock.kind],
    ["the coverage that ends a trial", scenario.stop?.coverage ?? 1],
    ...networkSettings(scenario),
    ...measures.map(
      (name) => [`the meaning of ${name}`, definitionOf(record, name).meaning] as const,
    ),
  ]);
}
