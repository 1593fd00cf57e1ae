/**
 * The per-step series of a trial. A simulated day has a million steps, and most values rarely
 * change, so series are run-length encoded. They are sent between threads in that form.
 */

/** What a trial counts per round or window; arrays of equal length. */
export interface TrialSeries {
  /** Rounds, or ticks at the end of the window. */
  readonly time: number[];
  /** Nodes informed by then, the origin included. */
  readonly informed: number[];
  /** Since the previous point: rumor copies sent, calls without one, copies lost. */
  readonly sent: number[];
  readonly requests: number[];
  readonly lost: number[];
  /** Copies that reached an informed node. */
  readonly redundant: number[];
  /** Bytes sent beyond the fixed sizes of messages. */
  readonly bytes: number[];
  /** Messages under way at the end of the step; 0 on a round clock. */
  readonly inFlight: number[];
  /** Nodes that were up; empty when none can be down. */
  readonly live: number[];
  /** Nodes that were temporarily down, and how many of them had the rumor. Empty without temporary outages. */
  readonly returning: number[];
  readonly returningInformed: number[];
  /** With zones: all bytes carried, bytes between data centres, and bytes between racks of one data centre. */
  readonly carriedBytes: number[];
  readonly crossDcBytes: number[];
  readonly crossRackBytes: number[];
  /** Values that the protocol derives from its cells: the start at index 0, then one per step. */
  readonly measures: Record<string, number[]>;
}

type Counted = Exclude<keyof TrialSeries, "measures">;

/** A run-length encoding: (value, number of steps) pairs. */
type Runs = Float64Array;

export interface PackedSeries {
  readonly counts: Readonly<Record<Counted, Runs>>;
  readonly measures: Readonly<Record<string, Runs>>;
}

/** The values of one series. */
export class Column {
  readonly #runs: number[] = [];
  /** The run that is still open. */
  #value = NaN;
  #steps = 0;

  add(value: number): void {
    // `Object.is` lets NaN continue a run of NaN.
    if (value !== this.#value && !Object.is(value, this.#value)) {
      this.#close();
      this.#value = value;
    }
    this.#steps++;
  }

  /** Adds the last value again. */
  repeat(): void {
    this.#steps++;
  }

  /** The encoded (value, number of steps) pairs. */
  get runs(): readonly number[] {
    this.#close();
    return this.#runs;
  }

  #close(): void {
    if (this.#steps === 0) return;
    this.#runs.push(this.#value, this.#steps);
    this.#steps = 0;
  }
}

/** The series of a trial while it runs. */
export class SeriesWriter {
  readonly counts: Readonly<Record<Counted, Column>> = {
    time: new Column(),
    informed: new Column(),
    sent: new Column(),
    requests: new Column(),
    lost: new Column(),
    redundant: new Column(),
    bytes: new Column(),
    inFlight: new Column(),
    live: new Column(),
    returning: new Column(),
    returningInformed: new Column(),
    carriedBytes: new Column(),
    crossDcBytes: new Column(),
    crossRackBytes: new Column(),
  };
  readonly #measures: Record<string, Column> = {};

  /** The column for one of the protocol's derived values, created on first use. */
  measure(name: string): Column {
    return (this.#measures[name] ??= new Column());
  }

  /** All series share one buffer, because separate allocations would be a large part of a small trial's run time. */
  get packed(): PackedSeries {
    const columns = [...Object.values(this.counts), ...Object.values(this.#measures)];
    const all = new Float64Array(columns.reduce((sum, { runs }) => sum + runs.length, 0));
    const { buffer } = all;
    let end = 0;
    const runsOf = ({ runs }: Column): Runs => {
      const first = end;
      for (const value of runs) all[end++] = value;
      return new Float64Array(buffer, first * Float64Array.BYTES_PER_ELEMENT, runs.length);
    };
    return { counts: mapValues(this.counts, runsOf), measures: mapValues(this.#measures, runsOf) };
  }
}

/** Decodes the series. All-zero series share one array, so treat them as read-only. */
export function unpackSeries({ counts, measures }: PackedSeries): TrialSeries {
  const zerosByLength = new Map<number, number[]>();
  const valuesOf = (runs: Runs): number[] => {
    const isAllZero = runs.length === 2 && Object.is(runs[0], 0);
    if (!isAllZero) return expandRuns(runs);
    const steps = runs[1]!;
    if (!zerosByLength.has(steps)) zerosByLength.set(steps, expandRuns(runs));
    return zerosByLength.get(steps)!;
  };
  return { ...mapValues(counts, valuesOf), measures: mapValues(measures, valuesOf) };
}

/** Truncates the series to the first `steps` steps. */
export function firstSteps({ measures, ...counts }: TrialSeries, steps: number): TrialSeries {
  return {
    ...mapValues(counts, (values) => values.slice(0, steps)),
    measures: mapValues(measures, (values) => values.slice(0, steps + 1)),
  };
}

function expandRuns(runs: Runs): number[] {
  let length = 0;
  for (let run = 1; run < runs.length; run += 2) length += runs[run]!;
  const values = new Array<number>(length);
  for (let run = 0, step = 0; run < runs.length; run += 2) {
    const value = runs[run]!;
    for (const end = step + runs[run + 1]!; step < end; step++) values[step] = value;
  }
  return values;
}

function mapValues<Name extends string, From, To>(
  values: Readonly<Record<Name, From>>,
  map: (value: From) => To,
): Record<Name, To> {
  const result = {} as Record<Name, To>;
  for (const name in values) result[name] = map(values[name]);
  return result;
}
