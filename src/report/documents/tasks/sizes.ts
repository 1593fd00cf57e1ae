/** Detects input sizes in task names, such as "sort 100", "sort 1e3" or "4 KiB > wasm", and charts time by size. */
import { logAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable } from "../../chart.js";
import { formatValue } from "../../format.js";
import { timeText, type TimedTask } from "./times.js";

export interface SizedTask {
  readonly task: TimedTask;
  readonly size: number;
  /** The names of the group and the task, with "n" in place of the size. */
  readonly title: string;
  readonly name: string;
}

/** A number with an optional magnitude suffix (1e3, 1,000, 10k, 4 KiB) that is not part of a word like "sha256". */
const NUMBER = /(?<![a-z\d.])(\d+(?:[,_]\d{3})*(?:\.\d+)?(?:e\d+)?)(?: ?([kmg])(i?b)?\b| ?b\b)?/gi;
/** A number counts as the input size only if it takes at least this many values. */
const SIZES_MIN = 3;

/**
 * The value of a match of NUMBER: "10k" is 10,000, and "4 KiB" or "4 kB" is 4,096. The captures of "4 KiB" are "4"
 * (digits), "K" (multiple) and "iB" (bytes).
 */
function valueOf([, digits, multiple, bytes]: RegExpMatchArray | readonly string[]): number {
  const power = multiple === undefined ? 0 : "kmg".indexOf(multiple.toLowerCase()) + 1;
  return Number(digits!.replace(/[,_]/g, "")) * (bytes === undefined ? 1000 : 1024) ** power;
}

/** The names of a task's group and of the task, on separate lines. The size may be in either. */
const labelOf = ({ title, name }: TimedTask): string => `${title}\n${name}`;

/** The tasks whose label gives an input size. A "family" is a set of tasks whose labels differ only in numbers. */
export function sizedTasks(tasks: readonly TimedTask[]): SizedTask[] {
  const labelWithoutNumbers = (task: TimedTask): string => labelOf(task).replace(NUMBER, "\0");
  return [...Map.groupBy(tasks, labelWithoutNumbers).values()].flatMap(sizedFamily);
}

/**
 * Takes the number that varies most within a family as the size. For "sort 10 by 2", "sort 100 by 2" and
 * "sort 1e3 by 2", the columns of numbers are [10, 100, 1000] and [2, 2, 2]. So the first column gives the sizes, and
 * each name becomes "sort n by 2".
 */
function sizedFamily(family: readonly TimedTask[]): SizedTask[] {
  const numbers = family.map((task) => [...labelOf(task).matchAll(NUMBER)].map(valueOf));
  const columns = numbers[0]!.map((_, at) => numbers.map((taskNumbers) => taskNumbers[at]!));
  const [sizes = []] = columns.toSorted((a, b) => new Set(b).size - new Set(a).size);
  if (new Set(sizes).size < SIZES_MIN) return [];
  // Several columns may hold the sizes, as in "matrix 8 by 8".
  const isSizeAt = columns.map((column) => column.join() === sizes.join());
  return family.map((task, index) => {
    const [title, ...nameLines] = withSizeAsN(labelOf(task), isSizeAt).split("\n");
    return { task, size: sizes[index]!, title: title!, name: nameLines.join(" ") };
  });
}

/** @param isSizeAt for each number in the label, from left to right, whether to replace it with "n" */
function withSizeAsN(label: string, isSizeAt: readonly boolean[]): string {
  let position = 0;
  return label.replace(NUMBER, (number) => (isSizeAt[position++] ? "n" : number));
}

/** One chart of time against size for each group title, with a line for each task name. */
export function sizeCharts(sized: readonly SizedTask[]): ChartWithTable[] {
  // A log axis cannot show 0.
  const plottable = sized.filter(({ size }) => size > 0);
  const byTitle = Map.groupBy(plottable, ({ title }) => title);
  return [...byTitle].map(([title, group], index) => sizeChart(`sizes-${index + 1}`, title, group));
}

function sizeChart(id: string, title: string, group: readonly SizedTask[]): ChartWithTable {
  const sizes = [...new Set(group.map(({ size }) => size))].sort((a, b) => a - b);
  const times = group.map(({ task }) => task.time.ns);
  const smallestFirst = group.toSorted((a, b) => a.size - b.size);
  const lines = [...Map.groupBy(smallestFirst, ({ name }) => name)];

  const atLargestSize = group.filter(({ size }) => size === sizes.at(-1));
  const best = atLargestSize.reduce((a, b) => (b.task.time.ns < a.task.time.ns ? b : a));
  const bestTime = timeText(best.task.time.ns);
  // A title such as "n" or "length=n" would add nothing to the heading.
  const isTitleOnlySize = /^(n|\w+=n)$/.test(title);
  return withTable({
    id,
    kind: "lines",
    title: isTitleOnlySize ? "Time by size" : `Time by size: ${title}`,
    summary: `At n = ${formatValue(best.size, "count")}, ${best.name} ${lines.length > 1 ? "is the fastest and " : ""}takes ${bestTime}.`,
    x: spanAxis("size n", "count", sizes),
    y: logAxis("time per call", "nanoseconds", times),
    // Each line's index selects its colour and dash.
    series: lines.map(([label, line], index) => ({
      label,
      style: index,
      points: line.map(({ size, task }) => [size, task.time.ns] as const),
    })),
  });
}
