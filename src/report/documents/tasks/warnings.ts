/** Warnings about misleading timings of users' tasks. The gate's documents use them too. */
import { blocksOfSide } from "../../../records/timing/estimate.js";
import type { TimingRow } from "../../../records/timing/record.js";
import type { RareCalls, TaskFacts } from "../../../records/timing/task-facts.js";
import { median } from "../../../shared/statistics/quantile.js";
import { mean } from "../../../shared/statistics/sum.js";
import { formatValue } from "../../format.js";
import { flawWarnings } from "./flaws.js";
import { isTooFast, timeText } from "./times.js";

/** The most names in one line. The rest are only counted. */
const NAMES_MAX = 4;
/** The mean of a task's blocks is reported when it is at least this multiple of their median. */
const MEAN_OVER_MEDIAN = 1.3;

const nameOf = ({ group, name }: TaskFacts): string => [...group, name].join(" > ");

/**
 * Lists the warnings, one kind after another. A row times two sides, base and head, so a task can appear several times.
 * `byTask` has a list of these entries for each task, and an entry's `blocks` are its block times by round. All entries
 * of a task share its name. The last one, which in the gate is the head's, supplies the times.
 * @param hasSides whether base and head are different builds
 */
export function taskWarnings(rows: readonly TimingRow[], hasSides = true): string[] {
  const sides = rows.flatMap((row) =>
    row.tasks === undefined || row.kind !== "wall" || row.metric !== "wall"
      ? []
      : [
          { ...row.tasks.base, blocks: blocksOfSide(row, "A") },
          { ...row.tasks.head, blocks: blocksOfSide(row, "B") },
        ],
  );
  const byTask = [...Map.groupBy(sides, (task) => `${task.file} ${nameOf(task)}`).values()];
  const warnAbout = (has: (task: TaskFacts) => boolean, line: string): string[] =>
    withNames(
      byTask.filter((entries) => entries.some(has)).map(([task]) => nameOf(task!)),
      line,
    );
  // Pairs of [name, warning] for flawed benchmarks. The key keeps one per name and cause (the text before ":").
  const flaws = new Map(
    rows
      .flatMap((row) => flawWarnings(row, hasSides))
      .map(([name, line]) => [`${name} ${line.split(":")[0]}`, [name, line] as const]),
  );
  const isOneFile = new Set(sides.map(({ file }) => file)).size === 1;
  const notes = sides.flatMap(({ file, notes }) =>
    notes.map((line) => (isOneFile ? line : `${file}: ${line}`)),
  );
  return [
    // Flawed benchmarks. Those with the same warning share a line.
    ...[...Map.groupBy(flaws.values(), ([, line]) => line)].flatMap(([line, entries]) =>
      withNames(
        entries.map(([name]) => name),
        line,
      ),
    ),
    ...warnAbout(
      ({ isEmpty, isTimedAlone }) => isEmpty && isTimedAlone === true,
      "hooks or computed parameters run around each call, so each is timed alone, and reading the clock takes longer than the call. Prepare the inputs beforehand.",
    ),
    ...warnAbout(
      ({ isEmpty, isTimedAlone }) => isEmpty && isTimedAlone !== true,
      "about as fast as an empty call, so the time is meaningless. The optimiser may have removed the work.",
    ),
    // Tasks that are too fast for their counted steps. Those as fast as an empty call were reported above.
    ...byTask.flatMap((entries) => {
      const task = entries.at(-1)!;
      const ns = task.blocks.length === 0 ? Infinity : median(task.blocks.flat());
      return task.isEmpty || !isTooFast(task, ns)
        ? []
        : [`${nameOf(task)}: ${tooFastText(task, ns)}`];
    }),
    ...warnAbout(
      ({ counted }) => counted === null,
      "the steps could not be counted, so work removed by the optimiser would go unnoticed.",
    ),
    ...withNames(
      byTask
        .map((entries) => entries.at(-1)!)
        .filter(mayHaveLostWork)
        .map(nameOf),
      "no result is returned, and the time suggests that the optimiser removed work. Return the result, or in Vitest assign it to a variable outside the task.",
    ),
    // Occasional slow calls: the latest that calibration found (`rare`), or else those that the blocks show.
    ...byTask.flatMap((entries) => {
      const rare = entries.findLast((task) => task.rare !== null)?.rare;
      const line = rare ? rareText(rare) : unevenText(entries.at(-1)!.blocks);
      return line === null ? [] : [`${nameOf(entries[0]!)}: ${line}`];
    }),
    ...new Set(notes),
  ];
}

/** A task that returns nothing is suspect up to this multiple of the minimum plausible time for its steps. */
const VOID_TASK_MARGIN = 2;

function mayHaveLostWork(
  task: TaskFacts & { readonly blocks: readonly (readonly number[])[] },
): boolean {
  if (!task.returnsNothing || task.blocks.length === 0) return false;
  if (task.isEmpty) return task.isTimedAlone !== true;
  return isTooFast(task, median(task.blocks.flat()) / VOID_TASK_MARGIN);
}

function withNames(names: readonly string[], line: string): string[] {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return names.length === 0 ? [] : [`${names.slice(0, NAMES_MAX).join(", ")}${more}: ${line}`];
}

function tooFastText({ counted }: TaskFacts, ns: number): string {
  const { steps, builtIns } = counted!;
  const count = (value: number): string => formatValue(Number(value.toPrecision(2)), "count");
  const calls = builtIns < 1 ? "" : ` and ${count(builtIns)} calls to built-in functions`;
  return `${timeText(ns)} is too short for ${count(steps)} steps${calls}. The optimiser has probably removed work, or moved it out of a loop. Use varying inputs, and return what is computed.`;
}

function rareText({ everyCalls, meanNs, medianNs, isIncluded }: RareCalls): string {
  const every = everyCalls && formatValue(Number(everyCalls.toPrecision(2)), "count");
  const found = every ? `about one call in ${every} is slow` : "a few calls are slow";
  const times = `mean ${timeText(meanNs)}, median ${timeText(medianNs)}`;
  const effect = isIncluded ? "includes these slow calls" : "excludes these slow calls";
  return `${found} (${times}). The reported time ${effect}.`;
}

/** Warns about occasional slow calls that calibration missed but that show up in the timed blocks. */
function unevenText(rounds: readonly (readonly number[])[]): string | null {
  const multiplesOfMedian = rounds.flatMap((blocks) => blocks.map((ns) => ns / median(blocks)));
  const uneven = rounds.filter((blocks) => mean(blocks) >= MEAN_OVER_MEDIAN * median(blocks));
  // Require several uneven rounds, since background load can disturb any one of them.
  if (uneven.length < Math.max(2, rounds.length / 2)) return null;
  const usual = median(rounds.flat());
  const times = `mean ${timeText(usual * mean(multiplesOfMedian))}, median ${timeText(usual)}`;
  return `a few blocks took much longer (${times}). The reported time excludes them. They come from occasional slow calls or from other programs.`;
}
