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

/** The value of a match of NUMBER: "10k" is 10,000, and "4 KiB" or "4 kB" is 4,096. */
function valueOf([, digits, multiple, bytes]: RegExpMatchArray | readonly string[]): number {
  const power = multiple === undefined ? 0 : "kmg".indexOf(multiple.toLowerCase()) + 1;
  return Number(digits!.replace(/[,_]/g, "")) * (bytes === undefined ? 1000 : 1024) ** power;
}

/** Groups tasks whose names differ only in numbers, and treats the number that varies most as the size. */
export function sizedTasks(tasks: readonly TimedTask[]): SizedTask[] {
  const labelOf = ({ title, name }: TimedTask): string => `${title}\n${name}`;
  const families = Map.groupBy(tasks, (task) => labelOf(task).replace(NUMBER, "\0"));
  return [...families.values()].flatMap((family) => {
    const numbers = family.map((task) => [...labelOf(task).matchAll(NUMBER)].map(valueOf));
    // Transpose: a column holds the first (second, ...) number of every task's label.
    const columns = numbers[0]!.map((_, at) => numbers.map((taskNumbers) => taskNumbers[at]!));
    const [sizes = []] = columns.toSorted((a, b) => new Set(b).size - new Set(a).size);
    if (new Set(sizes).size < SIZES_MIN) return [];
    return family.map((task, index) => {
      // Replace the size with "n", and keep the other numbers. `at` is the column of the next number in the label.
      // Columns are compared by content, because a label may give the size more than once.
      let at = 0;
      const [title, ...name] = labelOf(task)
        .replace(NUMBER, (text) => (columns[at++]!.join() === sizes.join() ? "n" : text))
        .split("\n");
      return { task, size: sizes[index]!, title: title!, name: name.join(" ") };
    });
  });
}

export function sizeCharts(sized: readonly SizedTask[]): ChartWithTable[] {
  // A log axis cannot show 0.
  const groups = Map.groupBy(
    sized.filter(({ size }) => size > 0),
    ({ title }) => title,
  );
  return [...groups].map(([title, group], index) => {
    const sizes = [...new Set(group.map(({ size }) => size))].sort((a, b) => a - b);
    const lines = [
      ...Map.groupBy(
        group.toSorted((a, b) => a.size - b.size),
        ({ name }) => name,
      ),
    ];

    const largest = group.filter(({ size }) => size === sizes.at(-1));
    const best = largest.reduce((a, b) => (b.task.time.ns < a.task.time.ns ? b : a));
    const bestTime = timeText(best.task.time.ns);
    const heading = /^(n|\w+=n)$/.test(title) ? "Time by size" : `Time by size: ${title}`;
    const times = group.map(({ task }) => task.time.ns);
    return withTable({
      id: `sizes-${index + 1}`,
      kind: "lines",
      title: heading,
      summary: `At n = ${formatValue(best.size, "count")}, ${best.name} ${lines.length > 1 ? "is the fastest and " : ""}takes ${bestTime}.`,
      x: spanAxis("size n", "count", sizes),
      y: logAxis("time per call", "nanoseconds", times),
      series: lines.map(([label, line], style) => ({
        label,
        style,
        points: line.map(({ size, task }) => [size, task.time.ns] as const),
      })),
    });
  });
}
