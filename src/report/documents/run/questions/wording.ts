/**
 * Decides whether measures with the same name are comparable. Two protocols may use one name for different things,
 * so their descriptions (their "wording") must match too.
 */
import type { Measure } from "../../../../simulator/metrics/common.js";
import { meanOf, textOf, valueOf, type Measured } from "../values.js";

/** Whether a condition has adopted the name of a built-in measure through `sameAs`. */
export function isBorrowed({ name, condition }: Measure): boolean {
  return condition?.part === "first" && condition.name !== name;
}

/** The normalised description of a user-defined measure, or "" for a built-in one. */
function wordingOf({ record }: Measured, name: string): string {
  const measure = textOf(record, name);
  const { meaning, condition, isDeclared } = measure;
  const isUserDefined = condition === undefined ? isDeclared === true : !isBorrowed(measure);
  return isUserDefined ? `${meaning.trim().toLowerCase()} ${condition?.share ?? ""}` : "";
}

/** Equal for runs whose values of a measure can be compared, or share an axis. */
export function measureKey(run: Measured, name: string): string {
  return `${textOf(run.record, name).unit} ${wordingOf(run, name)}`;
}

/** Whether a recorded value does not apply to its run, such as rumor messages in a leader election. */
export function isMeaningless(run: Measured, name: string): boolean {
  return run.record.scenario.omitted?.includes(name) === true && meanOf(run, name) !== null;
}

export interface MeasureColumn<T> {
  readonly name: string;
  readonly measure: Measure;
  /** False if the measure does not apply to the run, or has a different meaning there. */
  readonly has: (run: T) => boolean;
}

/** One column per distinct name and description. Units may differ within a column, because each cell shows its own. */
export function measureColumns<T extends Measured>(
  runs: readonly T[],
  names: readonly string[],
): MeasureColumn<T>[] {
  return names.flatMap((name) => {
    const runsWithMeasure = runs.filter((run) => valueOf(run, name) !== undefined);
    const groups = Map.groupBy(runsWithMeasure, (run) => wordingOf(run, name));
    return [...groups].map(([words, [first]]) => ({
      name,
      measure: textOf(first!.record, name),
      has: (run: T) =>
        !isMeaningless(run, name) && (groups.size === 1 || wordingOf(run, name) === words),
    }));
  });
}

/** A note if runs use the same measure name with different meanings. */
export function wordingNotes(runs: readonly Measured[], name: string): string[] {
  const [one, other] = measureColumns(runs, [name]).map(({ measure }) => measure);
  if (one === undefined || other === undefined) return [];
  const [a, b] = [one, other].map(({ meaning, condition }) => condition?.meaning ?? meaning);
  const difference = a === b ? "asks for different shares of the nodes" : `means “${a}” and “${b}”`;
  return [`${name} ${difference}, so its values are not compared`];
}
