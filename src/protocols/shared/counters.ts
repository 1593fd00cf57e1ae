/**
 * Declares a model's measures as formulas over named counters, whose names the compiler checks:
 *
 *     const counters = new Counters({ names: ["hops", "lookups"] });
 *     const measures = counters.measures({
 *       meanHops: counters.mean("hops", "lookups", { meaning: "hops per lookup", population: "lookups" }),
 *     });
 *
 * The model's step functions fill the counters. After each step of a trial, the engine passes them to `derive` as an
 * array, `cells`. Each value that `derive` returns is appended to the "series" of its name.
 * A formula without samples gives NaN, which a trial records as no value.
 */
import type { MeasureText } from "../measure-text.js";
import type { Measures, MeasureSettings } from "../protocol.js";
import { histogramOf } from "./histograms.js";
import { finiteOrNull, ratio } from "./measure.js";

/** Returns the sum of the named counters. */
export type Read<Counter> = (...names: Counter[]) => number;
type OneOrSum<Counter> = Counter | readonly Counter[];

/** The unit defaults to "number". */
type Text = Omit<MeasureText, "unit"> & Partial<Pick<MeasureText, "unit">>;
/** `population` says what a mean, share or percentile is taken over, such as "lookups". */
type SampleText = Text & { readonly population: string };

/** A model's counters, and the series that are recorded from them. */
interface Layout<Counter extends string, SeriesName extends string> {
  /** The cells that the steps fill. Their order is part of the digest. */
  readonly names: readonly Counter[];
  /** The values of all nodes are added up, except for these counters. */
  readonly maxima?: readonly NoInfer<Counter>[];
  readonly minima?: readonly NoInfer<Counter>[];
  /**
   * Counters whose value at each step is stored as a series. A mean, share or total that uses only these is computed
   * once, from their last values.
   */
  readonly stored?: readonly NoInfer<Counter>[];
  /** Computes one step's values of further series, for charts, properties and `overTrial`. */
  readonly series?: (
    readCounters: Read<NoInfer<Counter>>,
    settings: MeasureSettings,
  ) => Record<SeriesName, number>;
}

type Formula<Counter> = (readCounters: Read<Counter>, settings: MeasureSettings) => number;
type Summary<Name extends string> = (
  series: Readonly<Record<Name, readonly number[]>>,
) => number | null;

/** A measure is either computed at every step, keeping the last value, or once from the stored series. */
export interface MeasureDefinition<Counter> {
  readonly text: Text;
  readonly atStep?: Formula<Counter>;
  readonly atEnd?: Summary<string>;
}

export class Counters<const Counter extends string, SeriesName extends string = never> {
  readonly cells: Measures["cells"];
  readonly #layout: Layout<Counter, SeriesName>;
  readonly #indexes: ReadonlyMap<Counter, number>;

  constructor(layout: Layout<Counter, SeriesName>) {
    const { names, maxima = [], minima = [] } = layout;
    this.cells = names.map((name) => ({
      name,
      combine: maxima.includes(name) ? "max" : minima.includes(name) ? "min" : "sum",
    }));
    this.#layout = layout;
    this.#indexes = new Map(names.map((name, index) => [name, index]));
  }

  /** Reads counters by name from `cells`. A model that writes its own `derive` calls this directly. */
  read(cells: readonly number[]): Read<Counter> {
    return reader((name) => cells[this.#indexes.get(name)!]!);
  }

  /** The values of consecutive counters, such as "bin0", "bin1", "bin2". */
  slice(cells: readonly number[], names: readonly Counter[]): number[] {
    const first = this.#indexes.get(names[0]!)!;
    return cells.slice(first, first + names.length);
  }

  /** A sum divided by its number of samples. */
  mean(
    sum: OneOrSum<Counter>,
    samples: OneOrSum<Counter>,
    text: SampleText,
  ): MeasureDefinition<Counter> {
    const numerator = typeof sum === "string" ? [sum] : sum;
    const denominator = typeof samples === "string" ? [samples] : samples;
    return this.#ofCounters(
      [...numerator, ...denominator],
      (readCounters) => ratio(readCounters(...numerator), readCounters(...denominator)),
      text,
    );
  }

  share(
    part: OneOrSum<Counter>,
    whole: OneOrSum<Counter>,
    text: SampleText,
  ): MeasureDefinition<Counter> {
    return this.mean(part, whole, { unit: "share", ...text });
  }

  /** The value of a counter at the end of the trial. */
  total(counter: Counter, text: Text): MeasureDefinition<Counter> {
    return this.#ofCounters([counter], (readCounters) => readCounters(counter), text);
  }

  /** A counter divided by the number of nodes, including nodes that are down. */
  perNode(counter: Counter, text: Text): MeasureDefinition<Counter> {
    return this.formula((readCounters, { nodes }) => readCounters(counter) / nodes, text);
  }

  /**
   * A percentile of a histogram. Histograms hold only finished work, so `text.unfinished` must name the measures for
   * the rest.
   */
  percentile(
    percent: number,
    text: SampleText & Required<Pick<MeasureText, "unfinished">>,
    histogram = 0,
  ): MeasureDefinition<Counter> {
    const quantile = percent / 100;
    return this.formula((_, settings) => histogramOf(settings, histogram).quantile(quantile), {
      ...text,
      quantile,
    });
  }

  /** Any other function of the counters at the end of the trial. */
  formula(atStep: Formula<Counter>, text: Text): MeasureDefinition<Counter> {
    return { text, atStep };
  }

  /** A function of the layout's `series`, such as a peak. */
  overTrial(atEnd: Summary<SeriesName>, text: Text): MeasureDefinition<Counter> {
    return { text, atEnd };
  }

  /** A measure whose value comes from `Measures.inspect` or `Measures.streamRates`. */
  fromHost(text: Text): MeasureDefinition<Counter> {
    return { text };
  }

  /** Builds the model's `Measures`. `derive` computes the values of one step, and `summary` those of the trial. */
  measures(declared: Readonly<Record<string, MeasureDefinition<Counter>>>): Measures {
    const { stored = [], series: extraSeries } = this.#layout;
    const all = Object.entries(declared).map(([name, each]) => ({
      ...each,
      name,
      // The name under which a trial records the value.
      key: each.text.from ?? name,
    }));
    return {
      named: Object.fromEntries(all.map(({ name, text }) => [name, { unit: "number", ...text }])),
      cells: this.cells,
      derive: (cells, _, settings) => {
        const readCounters = this.read(cells);
        const values: Record<string, number> = extraSeries?.(readCounters, settings) ?? {};
        for (const name of stored) values[name] = readCounters(name);
        for (const { key, atStep } of all) if (atStep) values[key] = atStep(readCounters, settings);
        return values;
      },
      summary(series) {
        // A measure is the result of its `atEnd`, or else the last value of its own series. A caller that wants only
        // the names passes no series. Then `atEnd` is not called, and all values are null.
        const wantsOnlyNames = Object.keys(series).length === 0;
        const entries = all.map(({ key, atEnd }) => {
          const value = atEnd === undefined || wantsOnlyNames ? series[key]?.at(-1) : atEnd(series);
          return [key, finiteOrNull(value ?? NaN)] as const;
        });
        return Object.fromEntries(entries);
      },
    };
  }

  /** If all `used` counters are stored, computes the measure once from their last values. Otherwise, at every step. */
  #ofCounters(
    used: readonly Counter[],
    value: (readCounters: Read<Counter>) => number,
    text: Text,
  ): MeasureDefinition<Counter> {
    const { stored = [] } = this.#layout;
    if (!used.every((name) => stored.includes(name))) return this.formula(value, text);
    return { text, atEnd: (series) => value(reader((name) => series[name]?.at(-1) ?? NaN)) };
  }
}

function reader<Counter>(valueOf: (name: Counter) => number): Read<Counter> {
  return (...names) => names.reduce((sum, name) => sum + valueOf(name), 0);
}
