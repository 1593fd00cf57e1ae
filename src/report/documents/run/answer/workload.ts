/** The top of the report for runs with a client workload: the checkers' verdict and a latency chart. */
import { listInWords } from "../../../../shared/words.js";
import { isWorthDrawing } from "../../../chart-worth.js";
import type { ChartWithTable } from "../../../chart.js";
import { planeChart } from "../charts/plane.js";
import { withNotes, type CourseChart } from "../questions/over-time.js";
import { quoted, type Run } from "../runs.js";
import { answerNames } from "../values.js";

/** An implementation that violated a property, and therefore produced no record. */
export interface Invalid {
  readonly name: string;
  readonly message: string;
}

/** Only a trial with a client workload has a verdict of the checkers. */
const hasWorkload = ({ trials }: Run): boolean => trials[0]?.verdict !== undefined;

/**
 * Sums up what the checkers found in the runs that have a workload.
 * @returns the sentence that precedes the headline ("" without a workload), the notes that explain it, and the page's
 * state (undefined unless a run is invalid or undecided)
 */
export function verdictOf(all: readonly Run[], invalid: readonly Invalid[]) {
  const runs = all.filter(hasWorkload);
  if (runs.length === 0) return { sentence: "", notes: [], state: undefined };
  const undecidedNotes = runs.flatMap((run) => undecidedNote(run) ?? []);
  const under = `under ${workloadList(runs)}`;
  const total = runs.length + invalid.length;
  // "Valid under W." for one implementation, "2 of 3 are invalid under W." for several.
  const countSentence = (count: number, word: string): string => {
    if (total === 1) return `${word[0]!.toUpperCase()}${word.slice(1)} ${under}.`;
    const allOfThem = total === 2 ? "Both" : `All ${total}`;
    const subject = count < total ? `${count} of ${total}` : allOfThem;
    return `${subject} ${count === 1 ? "is" : "are"} ${word} ${under}.`;
  };
  const notes = [
    ...invalid.map(({ name, message }) => `${quoted(name)}: ${message}.`),
    ...undecidedNotes,
  ];
  if (invalid.length > 0)
    return { sentence: countSentence(invalid.length, "invalid"), notes, state: "wrong" as const };
  if (undecidedNotes.length > 0)
    return {
      sentence: countSentence(undecidedNotes.length, "undecided"),
      notes,
      state: "partial" as const,
    };
  return { sentence: countSentence(total, "valid"), notes, state: undefined };
}

/** Says why the checkers could not decide some of a run's trials; undefined if they decided all. */
function undecidedNote({ label, trials }: Run): string | undefined {
  const reasons = trials.flatMap(({ verdict }) =>
    verdict!.undecided === undefined ? [] : [verdict!.undecided],
  );
  if (reasons.length === 0) return undefined;
  const howOften = trials.length === 1 ? "" : ` in ${reasons.length} of ${trials.length} trials`;
  return `${quoted(label)} has no verdict${howOften}: ${reasons[0]}.`;
}

/** The distinct workloads of the runs, in words. */
function workloadList(runs: readonly Run[]): string {
  const workloads = new Set(runs.map(({ trials }) => trials[0]!.verdict!.workload));
  return listInWords([...workloads].map((name) => (name === "own" ? "your workload" : name)));
}

/**
 * For several runs, plots traffic against latency. For one run, plots maximum latency (or else availability) over
 * time, with faults marked.
 * @param curves the charts over time, by the name of their measure
 */
export function workloadChart(
  runs: readonly Run[],
  curves: ReadonlyMap<string, readonly CourseChart[]>,
): ChartWithTable | undefined {
  if (runs.length === 0 || !runs.every(hasWorkload)) return undefined;
  if (runs.some(({ goals }) => goals.length > 0)) return undefined;
  // The chart needs the usual headline measures of a workload: traffic, then median and longest latency.
  const [traffic, medianLatency, longestLatency, ...others] = answerNames(runs[0]!);
  if (traffic !== "messagesPerOperation" || longestLatency === undefined) return undefined;
  if (runs.length > 1)
    return planeChart(runs, {
      id: "answer",
      names: [medianLatency!, traffic, longestLatency, ...others],
    });
  const chart = [longestLatency, "availability"]
    .map((name) => curves.get(name)?.[0])
    .find(isWorthDrawing);
  return chart && withNotes(chart);
}
