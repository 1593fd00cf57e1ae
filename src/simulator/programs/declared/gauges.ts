/** Turns the gauges and liveness properties of TypeScript nodes into curves, each with one value for the whole cluster. */
import type { MeasureText } from "../../../protocols/measure-text.js";
import type { DeclaredNode } from "../../../protocols/program.js";
import type { Measures } from "../../../protocols/protocol.js";
import { sums } from "../../../protocols/shared/measure.js";

/** Adds a counter cell and a curve for each gauge. The gauge's summary value is its last sample. */
export function withGauges(base: Measures, gauges: DeclaredNode["gauges"]): Measures {
  if (gauges.length === 0) return base;
  const baseCellCount = base.cells.length;
  const byName = <T>(valueOf: (gauge: (typeof gauges)[number], index: number) => T) =>
    Object.fromEntries(gauges.map((gauge, index) => [gauge.name, valueOf(gauge, index)]));
  const gaugeTraits = { unit: "number", signed: true, hasCurve: true, isDeclared: true } as const;
  return {
    ...base,
    named: {
      ...base.named,
      ...byName(({ meaning }) => ({
        ...gaugeTraits,
        meaning,
        label: meaning,
        says: `# ${meaning}`,
      })),
    },
    cells: [...base.cells, ...sums(gauges.map(({ name }) => name))],
    derive: (cells, first, settings) => ({
      ...base.derive(cells.slice(0, baseCellCount), first.slice(0, baseCellCount), settings),
      ...byName((_, index) => cells[baseCellCount + index]!),
    }),
    summary: (series) => ({
      ...base.summary(series),
      ...byName(({ name }) => {
        const last = series[name]?.at(-1);
        return Number.isFinite(last) ? last! : null;
      }),
    }),
  };
}

/** Removes `share` from each condition: in a model it holds for a fraction of the nodes, but here it is true or false. */
export function ofWholeCluster(measures: Measures): Measures {
  const texts = Object.entries(measures.named ?? {}).map(([name, text]): [string, MeasureText] => {
    if (text.condition === undefined) return [name, text];
    const { share: _, ...condition } = text.condition;
    return [name, { ...text, condition }];
  });
  return texts.length === 0 ? measures : { ...measures, named: Object.fromEntries(texts) };
}
