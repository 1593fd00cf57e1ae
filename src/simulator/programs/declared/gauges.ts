/** Turns the gauges and liveness properties of TypeScript nodes into curves, each with one value for the whole cluster. */
import type { MeasureText } from "../../../protocols/measure-text.js";
import type { DeclaredNode } from "../../../protocols/program.js";
import type { Measures } from "../../../protocols/protocol.js";
import { sums } from "../../../protocols/shared/measure.js";

/** Each gauge has a cell and a curve. As a measure it is its value at the end of the trial. */
export function withGauges(base: Measures, gauges: DeclaredNode["gauges"]): Measures {
  if (gauges.length === 0) return base;
  const own = base.cells.length;
  const byName = <T>(valueOf: (gauge: (typeof gauges)[number], index: number) => T) =>
    Object.fromEntries(gauges.map((gauge, index) => [gauge.name, valueOf(gauge, index)]));
  const kind = { unit: "number", signed: true, hasCurve: true, isDeclared: true } as const;
  return {
    ...base,
    named: {
      ...base.named,
      ...byName(({ meaning }) => ({ ...kind, meaning, label: meaning, says: `# ${meaning}` })),
    },
    cells: [...base.cells, ...sums(gauges.map(({ name }) => name))],
    derive: (cells, first, settings) => ({
      ...base.derive(cells.slice(0, own), first.slice(0, own), settings),
      ...byName((_, index) => cells[own + index]!),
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

/** A model's condition holds for a share of the nodes. That of TypeScript nodes is true or false, so drop the share. */
export function ofWholeCluster(measures: Measures): Measures {
  const texts = Object.entries(measures.named ?? {}).map(([name, text]): [string, MeasureText] => {
    if (text.condition === undefined) return [name, text];
    const { share: _, ...condition } = text.condition;
    return [name, { ...text, condition }];
  });
  return texts.length === 0 ? measures : { ...measures, named: Object.fromEntries(texts) };
}
