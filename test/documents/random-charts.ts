/** Models of charts with invented points, one of each kind for each seed. */
import type { Axis, ChartModel, ScatterPoint, Shade } from "../../src/report/chart.js";
import type { Theme } from "../../src/browser/theme.js";
import { Random, times } from "../random.js";

export const THEME: Theme = {
  ink: "#000001",
  muted: "#000002",
  rule: "#000003",
  paper: "#000004",
  accent: "#000005",
  tint: "#000006",
  series: times(7, (index) => `#00001${index}`),
  levels: times(7, (index) => `#00002${index}`),
  wrong: "#000007",
  font: "Face",
};

const LINEAR: Axis = { label: "a linear axis", format: "number", scale: "linear", min: 0 };

/** Names of rows: short, long, with a shared start, with a shared end. */
export function namesOf(random: Random, count: number): string[] {
  const [start, end] = random.pick(
    ["", ""],
    ["SWIM, slow, ", ""],
    ["merkle/build/", "/wasm"],
    ["", "/ts"],
  );
  const words = random.pick(1, 3, 14);
  const word = (): string => random.pick("a", "of", "run", "crash", "w".repeat(words * 2));
  return times(count, () => {
    const own = times(random.int(1, words), word).join(" ");
    return random.chance(0.1) ? own : `${start}${own}${end}`;
  });
}

function shadesOf(random: Random): { shades?: Shade[] } {
  const shade = (): Shade => ({
    from: 1,
    to: random.pick(null, 3, 99),
    ...random.maybe(0.7, { name: "outage" }),
  });
  return random.maybe(0.4, { shades: times(random.int(1, 2), shade) });
}

function linesOf(random: Random) {
  const faint = random.pick(0, 0, 2);
  const count = random.pick(1, 2, 2, 3, 7, 8, 12, 13) + faint;
  const series = times(count, (index) => {
    const length = count > 6 ? 2 : random.pick(0, 1, 4, 7, 8, 15, 22);
    const points = times(length, (x) => [x, index * 3 + random.int(0, 2)] as const);
    return {
      label: random.chance(0.1) ? "" : `l${index}`,
      style: random.int(0, 9),
      points,
      ...random.maybe(0.5, { band: points.map(([x, y]) => [x, y - 1, y + 2] as const) }),
      ...(index >= count - faint ? { isFaint: true } : {}),
    };
  });
  const y = { ...LINEAR, label: random.pick("y", "a long title ".repeat(12)) };
  return { kind: "lines", x: LINEAR, y, series, ...shadesOf(random) } as const;
}

function barsOf(random: Random) {
  const rows = namesOf(random, random.pick(1, 2, 3, 12, 13));
  const parts = times(random.int(1, 4), (part) => ({
    label: `part ${part}`,
    values: rows.map(() => random.pick(null, 1, 2.5, 7)),
  }));
  return { kind: "bars", x: LINEAR, rows, parts } as const;
}

function dotsOf(random: Random) {
  const rows = namesOf(random, random.pick(1, 2, 3, 9));
  const series = times(random.int(1, 3), (index) => ({
    label: `s${index}`,
    style: random.int(0, 9),
    values: rows.map(() => random.pick(null, [2, 2, 2], [3, 1, 4], [7.5, 7, 9])),
  }));
  const reference = random.maybe(0.5, { reference: { at: 1, label: "equal" } });
  return { kind: "dots", range: "95 % interval", x: LINEAR, rows, series, ...reference } as const;
}

function scatterOf(random: Random) {
  const named = random.pick(0, 0, 0.8);
  const point = (index: number): ScatterPoint => ({
    x: random.pick(0, 0.5, 2, 5, 9),
    y: random.int(1, 5),
    ...random.pick({}, { low: 0.5, high: 6 }, { low: 1 }),
    ...random.maybe(named, { name: `point ${index}` }),
    ...random.maybe(0.3, { ring: 0.5 }),
    words: ["title", "one", "two"],
  });
  const series = times(random.int(1, 3), (index) => ({
    label: random.pick("", `s${index}`),
    style: random.int(0, 9),
    points: times(random.int(1, 3), point),
    ...random.maybe(0.3, { isLarge: true }),
  }));
  const lines = times(random.int(0, 3), (index) => ({
    label: random.pick("", `l${index}`, `l${index}`),
    style: random.int(0, 9),
    points: times(2, (at) => [1 + 7 * at, random.int(1, 5)] as const),
    ...random.maybe(0.3, { isReference: true }),
  }));
  const x = { ...LINEAR, ...random.maybe(0.4, { max: 10, gutter: { at: 9, label: "never" } }) };
  const fine = random.maybe(0.4, { isFine: true });
  return { kind: "scatter", x, y: LINEAR, series, lines, ...fine, ...shadesOf(random) } as const;
}

function forestOf(random: Random) {
  const max = random.pick(0.1, 0.15, 0.2, 0.45, 0.5);
  const rows = namesOf(random, random.pick(1, 2, 2, 4)).map((name) => {
    const value = random.pick(0, 0.03, max, -max, 0.7, -0.7);
    return {
      name,
      state: random.pick(
        "regressed",
        "improved",
        "equivalent",
        "inconclusive",
        "advisory",
        "other",
      ),
      value,
      low: value - 0.02,
      high: value + 0.04,
      band: random.pick([-0.02, 0.03], [-0.6, 0.6]),
      words: [name, "words"],
    };
  });
  const label = random.pick("change", "change of a time in a log", "a change of time");
  const x = { label, format: "change", scale: "linear", min: -max, max } as const;
  return { kind: "forest", x, rows } as const;
}

export const MAKERS = {
  lines: linesOf,
  bars: barsOf,
  dots: dotsOf,
  scatter: scatterOf,
  forest: forestOf,
};

export function randomChart(kind: ChartModel["kind"], seed: number): ChartModel {
  return { id: kind, title: `A <${kind}>`, summary: "a & b", ...MAKERS[kind](new Random(seed)) };
}
