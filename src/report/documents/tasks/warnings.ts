/**
 * Warnings about misleading timings of users' tasks (benchmarked functions), for `hearsay bench` and for the gate.
 * Each row of a timing record times two sides, base and head. It does so in rounds, each with several blocks of calls.
 */
import { blocksOfSide } from "../../../records/timing/estimate.js";
import type { TimingRow } from "../../../records/timing/record.js";
import type { RareCalls, TaskFacts } from "../../../records/timing/task-facts.js";
import { isBusy } from "../../../shared/busy.js";
import { median } from "../../../shared/statistics/quantile.js";
import { mean } from "../../../shared/statistics/sum.js";
import { waitedShareOfRow } from "../../busy.js";
import { formatValue } from "../../format.js";
import { flawWarnings } from "./flaws.js";
import { isTooFast, timeText } from "./times.js";

/** The most names in one line. The rest are only counted. */
const NAMES_MAX = 4;
/** The mean of a task's blocks is reported when it is at least this multiple of their median. */
const MEAN_OVER_MEDIAN = 1.3;

const LIKE_EMPTY_CALL =
  "about as fast as an empty call, so the time is meaningless. The optimiser may have removed the work.";
const KEEP_RESULT = "Return the result, or in Vitest assign it to a variable outside the task.";

const isLikeEmptyCall = ({ isEmpty, isTimedAlone }: TaskFacts): boolean =>
  isEmpty && isTimedAlone !== true;
const nameOf = ({ group, name }: TaskFacts): string => [...group, name].join(" > ");

/** A task as it was timed on one side of one row. */
interface Side extends TaskFacts {
  /** For each round, the time per call in each of its blocks, in ns. */
  readonly rounds: readonly (readonly number[])[];
  readonly wasBusy: boolean;
}

/** All the sides on which one task was timed. The last one supplies its times. In the gate, that is the head. */
type SidesOfTask = readonly Side[];

/** @param sidesDiffer whether base and head are different builds */
export function taskWarnings(rows: readonly TimingRow[], sidesDiffer = true): string[] {
  const sides = rows.flatMap(sidesOf);
  const byTask = [...Map.groupBy(sides, (side) => `${side.file} ${nameOf(side)}`).values()];
  const lastSides = byTask.map((sidesOfTask) => sidesOfTask.at(-1)!);
  const warnIfAnySide = (isAffected: (side: Side) => boolean, line: string): string[] => {
    const affected = byTask.filter((sidesOfTask) => sidesOfTask.some(isAffected));
    const names = affected.map(([side]) => nameOf(side!));
    return withNames(names, line);
  };
  return [
    ...groupedFlawWarnings(rows, sidesDiffer),
    // `isEmpty` means that a call is about as fast as a call to an empty function.
    ...warnIfAnySide(
      ({ isEmpty, isTimedAlone }) => isEmpty && isTimedAlone === true,
      "hooks or computed parameters run around each call, so each call is timed alone, and reading the clock takes longer than the call. Prepare the inputs beforehand.",
    ),
    ...warnIfAnySide((side) => isLikeEmptyCall(side) && !side.returnsNothing, LIKE_EMPTY_CALL),
    ...warnIfAnySide(
      (side) => isLikeEmptyCall(side) && side.returnsNothing,
      `${LIKE_EMPTY_CALL} ${KEEP_RESULT}`,
    ),
    ...lastSides.flatMap(tooFastWarning),
    // `counted` is the work of one call without the optimiser, in steps (executed tokens). Null means counting failed.
    ...warnIfAnySide(
      ({ counted }) => counted === null,
      "the steps could not be counted, so work removed by the optimiser would go unnoticed.",
    ),
    ...withNames(
      lastSides.filter(mayHaveLostWork).map(nameOf),
      `no result is returned, and the time suggests that the optimiser removed work. ${KEEP_RESULT}`,
    ),
    ...byTask.flatMap(slowCallsWarning),
    ...fileNotes(sides),
  ];
}

/** A row's base and head, if it measures the wall time of a user's tasks. One that lacked its input has no time. */
function sidesOf(row: TimingRow): Side[] {
  if (row.tasks === undefined || row.kind !== "wall" || row.metric !== "wall") return [];
  const wasBusy = isBusy(waitedShareOfRow(row));
  const { tasks, flaws = [] } = row;
  return (["base", "head"] as const)
    .filter((name) => !flaws.some(({ kind, side }) => kind === "order" && side === name))
    .map((name) => ({
      ...tasks[name],
      wasBusy,
      rounds: blocksOfSide(row, name === "base" ? "A" : "B"),
    }));
}

/** The warnings for benchmarks that do not measure what they claim to. Those with the same warning share a line. */
function groupedFlawWarnings(rows: readonly TimingRow[], sidesDiffer: boolean): string[] {
  // A warning may read "cause: details", and the details vary between rows. Keep one warning per name and cause.
  const distinct = new Map<string, { name: string; line: string }>();
  for (const [name, line] of rows.flatMap((row) => flawWarnings(row, sidesDiffer))) {
    const [cause] = line.split(":");
    distinct.set(`${name} ${cause}`, { name, line });
  }
  const byLine = Map.groupBy(distinct.values(), ({ line }) => line);
  return [...byLine].flatMap(([line, warnings]) => {
    const names = warnings.map(({ name }) => name);
    return withNames(names, line);
  });
}

/** Warns if a task is too fast for its counted steps. One that is as fast as an empty call has its own warning. */
function tooFastWarning(side: Side): string[] {
  const ns = side.rounds.length === 0 ? Infinity : median(side.rounds.flat());
  if (side.isEmpty || !isTooFast(side, ns)) return [];
  return [`${nameOf(side)}: ${tooFastText(side, ns)}`];
}

/** A task that returns nothing is suspect up to this multiple of the minimum plausible time for its steps. */
const VOID_TASK_MARGIN = 2;

/** Whether a task returns nothing, and is so fast that the optimiser may have removed its work. */
function mayHaveLostWork(side: Side): boolean {
  // One that is as fast as an empty call has its own warning.
  if (!side.returnsNothing || side.rounds.length === 0 || side.isEmpty) return false;
  // Dividing the time by the margin is the same as multiplying the minimum by it.
  return isTooFast(side, median(side.rounds.flat()) / VOID_TASK_MARGIN);
}

/**
 * Warns about occasional slow calls, such as a flush or a rehash. `rare` describes those that were found during
 * calibration, before the timing. If there were none, uneven blocks may still reveal them.
 */
function slowCallsWarning(sides: SidesOfTask): string[] {
  const rare = sides.findLast((side) => side.rare !== null)?.rare;
  // On a busy machine, pauses without a known frequency are probably the machine's.
  if (sides.some(({ wasBusy }) => wasBusy) && !rare?.everyCalls) return [];
  const line = rare ? rareText(rare) : unevenText(sides.at(-1)!.rounds);
  return line === null ? [] : [`${nameOf(sides[0]!)}: ${line}`];
}

/** The notes about the tasks' files, such as ignored options, each once. */
function fileNotes(sides: readonly Side[]): string[] {
  const isOneFile = new Set(sides.map(({ file }) => file)).size === 1;
  const lines = sides.flatMap(({ file, notes }) =>
    notes.map((line) => (isOneFile ? line : `${file}: ${line}`)),
  );
  return [...new Set(lines)];
}

/** One warning for all these names, "a, b: line", or none if there are no names. */
function withNames(names: readonly string[], line: string): string[] {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return names.length === 0 ? [] : [`${names.slice(0, NAMES_MAX).join(", ")}${more}: ${line}`];
}

function tooFastText({ counted }: TaskFacts, ns: number): string {
  const { steps, builtIns } = counted!;
  const count = (value: number): string => formatValue(Number(value.toPrecision(2)), "count");
  const calls = builtIns < 1 ? "" : ` and ${count(builtIns)} calls to built-in functions`;
  return `${timeText(ns)} is too short to execute ${count(steps)} steps${calls}. The optimiser has probably removed work, or moved it out of a loop. Use varying inputs, and return what is computed.`;
}

function rareText({ everyCalls, meanNs, medianNs, isIncluded }: RareCalls): string {
  const every = everyCalls && formatValue(Number(everyCalls.toPrecision(2)), "count");
  const found = every ? `about one call in ${every} is slow` : "a few calls are slow";
  const times = `mean ${timeText(meanNs)}, median ${timeText(medianNs)}`;
  const effect = isIncluded ? "includes these slow calls" : "excludes these slow calls";
  return `${found} (${times}). The reported time ${effect}.`;
}

/** The warning for rounds in which a few blocks took much longer than the rest, or null. */
function unevenText(rounds: readonly (readonly number[])[]): string | null {
  const multiplesOfMedian = rounds.flatMap((blocks) => blocks.map((ns) => ns / median(blocks)));
  const uneven = rounds.filter((blocks) => mean(blocks) >= MEAN_OVER_MEDIAN * median(blocks));
  // Require several uneven rounds, since background load can disturb any one of them.
  if (uneven.length < Math.max(2, rounds.length / 2)) return null;
  const usual = median(rounds.flat());
  // Each block counts relative to its own round, so that differences between rounds do not affect the mean.
  const times = `mean ${timeText(usual * mean(multiplesOfMedian))}, median ${timeText(usual)}`;
  return `a few blocks took much longer (${times}). The cause may be occasional slow calls or other programs. The reported time excludes these blocks.`;
}
