/**
 * Adapts a protocol's measures to the gauges and liveness properties that a TypeScript node declares. A gauge is a
 * number that the user's code computes from the state of all nodes, and that reports plot over time.
 */
import type { MeasureText } from "../../../../protocols/measure-text.js";
import type { DeclaredNode } from "../../../../protocols/program.js";
import type { Measures } from "../../../../protocols/protocol.js";
import { sums } from "../../../../protocols/shared/measure.js";

type Gauge = DeclaredNode["gauges"][number];

/** Adds the gauges to each part of `base`, after the entries that it already has. */
export function withGauges(base: Measures, gauges: DeclaredNode["gauges"]): Measures {
  if (gauges.length === 0) return base;
  const baseCellCount = base.cells.length;
  return {
    ...base,
    // The descriptions for reports.
    named: { ...base.named, ...byName(gauges, describeGauge) },
    // The counters ("cells") that the engine samples. Each gauge's value is written into a cell of its own.
    cells: [...base.cells, ...sums(gauges.map(({ name }) => name))],
    // The values to store from one sample of the cells.
    derive: (cells, initialCells, settings) => ({
      ...base.derive(cells.slice(0, baseCellCount), initialCells.slice(0, baseCellCount), settings),
      ...byName(gauges, (_, index) => cells[baseCellCount + index]!),
    }),
    // The results of the whole trial, from the series of stored values.
    summary: (series) => ({
      ...base.summary(series),
      ...byName(gauges, ({ name }) => finiteOrNull(series[name]?.at(-1))),
    }),
  };
}

/** An object with one entry for each gauge, under the gauge's name. */
function byName<T>(
  gauges: readonly Gauge[],
  valueOf: (gauge: Gauge, index: number) => T,
): Record<string, T> {
  return Object.fromEntries(gauges.map((gauge, index) => [gauge.name, valueOf(gauge, index)]));
}

/** A gauge's `meaning` is the user's own text for it, such as "open connections". */
function describeGauge({ meaning }: Gauge): MeasureText {
  return {
    unit: "number",
    signed: true,
    hasCurve: true,
    // The user chose the name, so it may mean something else in another protocol.
    isDeclared: true,
    meaning,
    label: meaning,
    // The phrase for a report's headline, with "#" for the value.
    says: `# ${meaning}`,
  };
}

function finiteOrNull(value: number | null | undefined): number | null {
  return Number.isFinite(value) ? value! : null;
}

/**
 * Describes the measures of liveness properties ("conditions") as applying to the whole cluster. By default, their
 * descriptions name the `share` of the nodes that must meet the condition. But the property of a TypeScript node tests
 * all nodes at once, so this function removes `share`.
 */
export function ofWholeCluster(measures: Measures): Measures {
  const entries = Object.entries(measures.named ?? {});
  if (entries.length === 0) return measures;
  const named = Object.fromEntries(entries.map(([name, text]) => [name, withoutShare(text)]));
  return { ...measures, named };
}

function withoutShare(text: MeasureText): MeasureText {
  if (text.condition === undefined) return text;
  const { share: _, ...condition } = text.condition;
  return { ...text, condition };
}
