/**
 * The Pareto front of a sweep: the first measure against the cost, with a point for each
 * combination.
 */
import type { Axis, ChartWithTable } from "../../chart.js";
import { isCost, phraseOf, textOf, valueOf } from "../run/values.js";
import { figureColumns } from "../../table.js";
import { axisOf, headOf } from "../../measure-words.js";
import type { Combination, Contest } from "./combinations.js";

interface Priced {
  readonly each: Combination;
  readonly value: number;
  readonly cost: number;
}

/** More points need small marks without names. */
const NAMED_MAX = 24;

/** Only comparable combinations share a front. */
export function frontChart(
  contest: Contest | undefined,
  names: readonly string[],
  chosen: readonly Combination[] = [],
): ChartWithTable | undefined {
  const { condition = "", group: all = [] } = contest ?? {};
  const { record } = all[0] ?? {};
  const main = names[0];
  if (record === undefined || main === undefined) return undefined;
  const cost = names.slice(1).find((name) => isCost(textOf(record, name)));
  if (cost === undefined) return undefined;
  const points = all.flatMap((each): Priced[] => {
    const [value, price] = [main, cost].map((name) => valueOf(each, name)?.mean ?? null);
    return typeof value !== "number" || typeof price !== "number"
      ? []
      : [{ each, value, cost: price }];
  });
  const isHigher = textOf(record, main).better === "higher";
  const front = frontOf(points, isHigher);
  if (front.length < 2) return undefined;
  const axis = (name: string): Axis => ({ ...axisOf(textOf(record, name)), scale: "linear" });
  const isFine = points.length > NAMED_MAX;
  const answers = points
    .filter(({ each }) => chosen.some(({ run }) => run === each.run))
    .map(({ value, cost: price }) => [price, value] as const);
  return {
    model: {
      id: "front-of-sweep",
      kind: "scatter",
      title: `${headOf(textOf(record, main))}, and what it costs${condition === "" ? "" : `, at ${condition}`}`,
      summary: `Nothing is both better and cheaper than the ${front.length} combinations on the line.${answers.length > 0 ? " The circle marks the answer." : ""}`,
      ...(answers.length > 0 ? { answers } : {}),
      x: axis(cost),
      y: axis(main),
      series: [
        {
          label: "a combination",
          style: 0,
          points: points.map(({ each, value, cost: price }) => ({
            x: price,
            y: value,
            ...(isFine ? {} : { name: each.label }),
            words: [each.label, ...names.map((name) => phraseOf(each, name))],
          })),
        },
      ],
      lines: [
        {
          label: "the front",
          style: 4,
          points: front.map(({ value, cost: price }) => [price, value] as const),
        },
      ],
      ...(isFine ? { isFine } : {}),
    },
    table: {
      caption: "Combinations on the front, cheapest first",
      columns: figureColumns("Combination", ...names.map((name) => headOf(textOf(record, name)))),
      rows: front.map(({ each }) => [each.label, ...names.map((name) => phraseOf(each, name))]),
    },
  };
}

/** Cheapest first, each better than the one before. */
function frontOf(points: readonly Priced[], isHigher: boolean): Priced[] {
  const sign = isHigher ? -1 : 1;
  const order = points.toSorted((a, b) => a.cost - b.cost || sign * (a.value - b.value));
  const front: Priced[] = [];
  for (const point of order) {
    const last = front.at(-1);
    if (last === undefined || sign * (point.value - last.value) < 0) front.push(point);
  }
  return front;
}
