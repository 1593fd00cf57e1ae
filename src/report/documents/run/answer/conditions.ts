/**
 * Decides which runs are comparable: they have the same conditions, do the same work, and use the
 * same unit.
 */
import { listInWords } from "../../../../shared/words.js";
import { measureKey } from "../questions/wording.js";
import { answerNames, meanOf, definitionOf, withKnownMedian, type Measured } from "../values.js";

/** Network settings that describe the conditions a protocol faces, as opposed to choices that its operator makes. */
const CONDITION_SETTINGS = [
  "lossRatio",
  "duplicateRatio",
  "partitions",
  "outages",
  "churn",
] as const;

/** The first difference that makes two runs incomparable, such as "number of nodes"; undefined if there is none. */
function whyIncomparable(a: Measured, b: Measured): string | undefined {
  const one = a.record.scenario;
  const other = b.record.scenario;
  if (one.clock.kind !== other.clock.kind) return "clock";
  if (!haveSameMainMeasure(a, b)) return "question";
  if (one.nodes !== other.nodes) return "number of nodes";
  if (!isSameWork(a, b)) return "workload";
  const hasSameFaults = CONDITION_SETTINGS.every(
    (name) => String(one.network[name] ?? 0) === String(other.network[name] ?? 0),
  );
  return hasSameFaults ? undefined : "faults";
}

/**
 * A run's main measure is the first in its headline. Reports call it the "question" that the run answers. A model may
 * order its measures by its settings, so between two of its runs it is enough that the other headline has it too.
 */
function haveSameMainMeasure(a: Measured, b: Measured): boolean {
  const isSameModel = a.record.scenario.protocol === b.record.scenario.protocol;
  const isAnsweredBy = (run: Measured, other: Measured): boolean => {
    const name = answerNames(run)[0];
    const isListed = isSameModel && name !== undefined && answerNames(other).includes(name);
    return (isListed || name === answerNames(other)[0]) && isSameMeasure(a, b, name ?? "");
  };
  return isAnsweredBy(a, b) || isAnsweredBy(b, a);
}

/**
 * A note on the runs that are set apart from the first: ["Runs that differ in workload are not compared"].
 * Empty if all are comparable with it.
 */
export function apartNote(runs: readonly Measured[], pluralNoun: string): string[] {
  const why = [...new Set(runs.flatMap((run) => whyIncomparable(runs[0]!, run) ?? []))];
  return why.length === 0
    ? []
    : [`${pluralNoun} that differ in ${listInWords(why)} are not compared`];
}

/** Whether both runs define a measure with the same unit and description. */
export function isSameMeasure(a: Measured, b: Measured, name: string): boolean {
  return measureKey(a, name) === measureKey(b, name);
}

/** Whether two runs have the same workload. Only fields that both models declare are compared. */
export function isSameWork({ record: a }: Measured, { record: b }: Measured): boolean {
  const other = b.scenario.workload;
  return Object.entries(a.scenario.workload).every(
    ([name, value]) => other[name] === undefined || other[name] === value,
  );
}

/** Groups similar items, in order of first occurrence. */
function groupsOf<T>(items: readonly T[], isAlike: (a: T, b: T) => boolean): T[][] {
  const groups: T[][] = [];
  for (const item of items) {
    // Compare with only the first and last member, to keep large sweeps fast.
    const group = groups.find((each) => isAlike(each[0]!, item) && isAlike(each.at(-1)!, item));
    if (group === undefined) groups.push([item]);
    else group.push(item);
  }
  return groups;
}

/** Splits runs into groups of alternatives: runs that are comparable with each other. The largest group is first. */
export function alternativesOf<T extends Measured>(runs: readonly T[]): T[][] {
  return groupsOf(runs, (a, b) => whyIncomparable(a, b) === undefined).sort(
    (a, b) => b.length - a.length,
  );
}

/**
 * Whether two runs test the same design under different conditions. The design is the protocol, its parameters, and
 * the network settings that an operator chooses. Here, a condition is anything else that makes runs incomparable,
 * such as the number of nodes or the faults.
 */
export function isOtherCondition([base, run]: readonly [Measured, Measured]): boolean {
  const designOf = ({ record: { scenario } }: Measured): string => {
    const { protocol, parameters, network } = scenario;
    const designSettings = Object.entries(network).filter(
      ([name]) => !CONDITION_SETTINGS.some((each) => each === name),
    );
    return JSON.stringify([protocol, parameters, designSettings]);
  };
  return designOf(base) === designOf(run) && whyIncomparable(base, run) !== undefined;
}

/** Whether these are fixed-duration runs of different lengths, in which case totals are not comparable. */
function differInLength(runs: readonly Measured[]): boolean {
  // An `endless` scenario never finishes by itself, so its trials run for a fixed duration.
  if (!runs.some(({ record }) => record.scenario.endless === true)) return false;
  const lengths = runs.map((run) => {
    const { kind, tickMs, periodTicks } = run.record.scenario.clock;
    // The length is in milliseconds on the event clock, and otherwise in rounds.
    const roundLength = kind === "event" ? tickMs * periodTicks : 1;
    return Math.round((meanOf(run, "rounds") ?? 0) * roundLength);
  });
  return new Set(lengths).size > 1;
}

/**
 * The measures by which these runs can be compared: if the runs differ in length, a rate replaces
 * the total bytes, and other totals are left out.
 */
export function comparedNames(runs: readonly Measured[], names: readonly string[]): string[] {
  if (!differInLength(runs)) return withKnownMedian(runs, names);
  const compared = names.flatMap((name) => {
    const hasRate = runs.every((run) => meanOf(run, "bytesPerNodeSecond") !== null);
    if (name === "bytesPerNode" && hasRate) return ["bytesPerNodeSecond"];
    const isTotal = definitionOf(runs[0]!.record, name).total === true;
    return isTotal ? [] : [name];
  });
  return withKnownMedian(runs, [...new Set(compared)]);
}
