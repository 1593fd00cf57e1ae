/** Compares what stands around a chart with its points. It reads figures back from their texts. */
import { chartCsv } from "../../src/browser/chart-csv.js";
import type { Axis, ChartModel } from "../../src/report/chart.js";

interface ShownChart {
  readonly model: ChartModel;
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The entries of the chart's key, and the text of its table's caption and legend. */
  readonly key: readonly string[];
  readonly legend: string;
}

/** Runs in the page. */
export function readCharts(): ShownChart[] {
  return [...document.querySelectorAll("figure:has(> [data-model])")].map((figure) => {
    const texts = (selector: string, within = figure) =>
      [...within.querySelectorAll(selector)].map(({ textContent }) => textContent.trim());
    return {
      model: JSON.parse(texts("[data-model]")[0]!) as ChartModel,
      titles: texts("thead th"),
      rows: [...figure.querySelectorAll("tbody tr")].map((row) => texts("th, td", row)),
      key: texts("ul.key li"),
      legend: texts("caption, .legend").join(" "),
    };
  });
}

/** Times are in milliseconds. */
const UNITS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  µs: 1e-3,
  ms: 1,
  s: 1e3,
  min: 6e4,
  h: 3.6e6,
  "%": 0.01,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
};

/** Whether a text has a value from `least` to `most`, to the digits that it shows. */
function shows(text: string, { format }: Axis, least: number, most = least): boolean {
  const scale = format === "nanoseconds" ? 1e6 : 1;
  const figures = text.matchAll(/([-−]?\d[\d,]*(?:\.(\d+))?(?:e-?\d+)?)(?:\s(%|[a-zA-Zµ]+))?/g);
  return figures.some(([, digits, decimals = "", unit = ""]) => {
    const factor = (UNITS[unit] ?? 1) * scale;
    const read = Number(digits!.replace("−", "-").replaceAll(",", "")) * factor;
    const rounding = Math.max(0.51 * 10 ** -decimals.length * factor, 0.006 * Math.abs(read));
    return read + rounding >= least && read - rounding <= most;
  });
}

const isWithin = (cell: string, axis: Axis, values: readonly number[]): boolean =>
  shows(cell, axis, Math.min(...values), Math.max(...values));

type Point = readonly [x: number, y: number];

/** The values of each series. */
function valuesOf(model: ChartModel): number[][] {
  switch (model.kind) {
    case "lines":
      return model.series.map(({ points }) => points.map(([, y]) => y));
    case "scatter":
      return model.series.map(({ points }) => points.map(({ y }) => y));
    case "dots":
      return model.series.map(({ values }) => values.flatMap((dot) => dot?.[0] ?? []));
    case "bars":
      return model.parts.map(({ values }) => values.flatMap((value) => value ?? []));
    case "forest":
      return [model.rows.map(({ value }) => value)];
  }
}

const valueAxisOf = (model: ChartModel): Axis => ("y" in model ? model.y : model.x);

/** A table lists the points of its chart, or summarises those of a chart that has too many. */
function tableFaults({ model, titles, rows, legend }: ShownChart): string[] {
  const axis = valueAxisOf(model);
  const values = valuesOf(model);
  const text = [legend, ...rows.flat()].join(" | ");
  const missing = (some: readonly number[]): string[] =>
    some
      .filter((value) => value !== axis.gutter?.at && !shows(text, axis, value))
      .map((value) => `the table lacks ${value}`);
  const shares = titles.map((title) => Number(/^p?(\d+)(?:\s%)?$/.exec(title)?.[1]) / 100);
  if (model.kind === "lines" && shares.some((share) => share > 0)) {
    return model.series.flatMap(({ label, points }) =>
      (rows.find(([name]) => name === label) ?? []).flatMap((cell, column) =>
        shares[column]! > 0 && !isQuantile(cell, shares[column]!, points, model.x, model.y)
          ? `${label} is not at ${cell} for ${titles[column]}`
          : [],
      ),
    );
  }
  if (model.kind === "lines" && isSampled(model.series)) {
    return model.series.flatMap(({ points }, at) =>
      rows
        .filter((row) => !isOnCurve(row[0]!, row[at + 1]!, points, model.x, axis))
        .map((row) => `series ${at} is not at ${row.join()}`),
    );
  }
  // The gate's single quads and blocks are summarised by round.
  if (model.id === "row-differences") return missing(values.at(-1)!);
  if (model.id !== "row-blocks") return missing(values.flat());
  return rows
    .filter((row) => [0, 1].some((side) => !isWithin(row.at(side - 2)!, axis, values[side]!)))
    .map((row) => `no blocks are near ${row.join()}`);
}

const isSampled = (series: readonly { points: readonly Point[] }[]): boolean =>
  new Set(series.flatMap(({ points }) => points.map(([x]) => x))).size > 60;

function isOnCurve(place: string, cell: string, points: readonly Point[], x: Axis, y: Axis) {
  const near = points
    .slice(1)
    .flatMap((to, at) => (shows(place, x, points[at]![0], to[0]) ? [points[at]![1], to[1]] : []));
  return cell === "–" || isWithin(cell, y, near);
}

function isQuantile(cell: string, share: number, points: readonly Point[], x: Axis, y: Axis) {
  // A density is smoothed, and omits its tail. A curve of "at least" falls, and ends at the start of its last bin.
  if (y.label.startsWith("density"))
    return (
      share > 0.9 ||
      isWithin(
        cell,
        x,
        points.map(([at]) => at),
      )
    );
  const isFalling = y.label.includes("at least");
  const reached = points.map(([at, value]): Point => [at, isFalling ? 1 - value : value]);
  // A percentile of a histogram may be interpolated from the bin before.
  const before = reached.findLastIndex(([, value]) => value < share) - Number(isFalling);
  const [from] = reached[Math.max(0, before)]!;
  const [to = Infinity] = reached.find(([, value]) => value > share) ?? [];
  return shows(cell, x, from, to);
}

function csvFaults(model: ChartModel): string[] {
  const axis = valueAxisOf(model);
  const { columns, rows } = chartCsv(model);
  const column = columns.findLastIndex(
    (title) => title.replace(/ \((ns|ms|B|fraction)\)$/, "") === axis.label,
  );
  const listed = Array.from(rows, (row) => Number(row[column])).sort((a, b) => a - b);
  const plotted = valuesOf(model.uncut ?? model)
    .flat()
    .map((value) => (value === axis.gutter?.at ? 0 : value))
    .sort((a, b) => a - b);
  return listed.join() === plotted.join() ? [] : ["the CSV has other values"];
}

function legendFaults({ model, titles, rows, key, legend }: ShownChart): string[] {
  const series: readonly { label: string; isFaint?: boolean }[] =
    "series" in model ? model.series : "parts" in model ? model.parts : [];
  const faults = series
    .filter(
      ({ label, isFaint }) => label !== "" && !isFaint && key.length > 0 && !key.includes(label),
    )
    .map(({ label }) => `the key lacks ${label}`);
  if (
    !rows.some(([, ...cells]) => cells.some((cell) => /\d.* \(.*\d.*\sto\s.*\d.*\)| ± /.test(cell)))
  )
    return faults;
  const said = `${legend} ${titles.join()}`;
  const isOfExtremes = /fastest trial|shortest/.test(model.summary + key.join());
  const isRight = isOfExtremes ? /range of/.test(said) && !/95/.test(said) : /95\s%/.test(said);
  return isRight ? faults : [...faults, `the legend does not name the range: ${said}`];
}

/** A circle lies on a point, and a line that says where two sides are equal lies where the chart shows that. */
function markFaults(model: ChartModel): string[] {
  if (model.kind !== "lines" && model.kind !== "scatter") return [];
  const points = model.series.flatMap((each) =>
    each.points.map((point) => ("x" in point ? [point.x, point.y] : point).join()),
  );
  const faults = (model.answers ?? [])
    .filter((answer) => !points.includes(answer.join()))
    .map((answer) => `no point is circled at ${answer.join()}`);
  const mark = model.goals?.find(({ label }) => /^(about|break-even)/.test(label));
  if (mark === undefined || model.kind !== "scatter") return faults;
  const [first, second] = model.lines.map((line) => onLogAxes(line.points, mark.at));
  const other = mark.label.startsWith("about") ? 1 : second!;
  return Math.abs(first! / other - 1) < 0.02 ? faults : [...faults, `no crossing at ${mark.label}`];
}

function onLogAxes(points: readonly Point[], x: number): number {
  const next = Math.max(
    1,
    points.findIndex(([at]) => at >= x),
  );
  const [x0, y0] = points[next - 1]!;
  const [x1, y1] = points[next]!;
  return y0 * (y1 / y0) ** (Math.log(x / x0) / Math.log(x1 / x0));
}

export function disagreements(chart: ShownChart): string[] {
  const { model } = chart;
  const faults = [tableFaults(chart), csvFaults(model), legendFaults(chart), markFaults(model)];
  return faults.flat().map((fault) => `${model.id}: ${fault}`);
}
