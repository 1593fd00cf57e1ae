/**
 * Collects the cells (accumulators) in which a protocol measures its own state. Each shard fills
 * its own cells, and thread 0 combines them in shard order, so the result is bit-identical for any
 * number of workers. Even and odd steps use separate sets of per-shard cells, which `parity` selects.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { HISTOGRAM_DOUBLES } from "../../../../assembly/runtime/layout/measures.js";
import type { Measures, MeasureSettings } from "../../../protocols/protocol.js";
import type { Question } from "../ending.js";
import { has } from "../environment/effects.js";
import { NEVER } from "../environment/environment.js";
import { perPlan } from "../plan/per-plan.js";
import { ShardedHistogram } from "./histograms.js";
import type { Column } from "./series.js";
import type { TrialRun } from "../trial-run.js";

/** The value with which a cell begins. */
const NEUTRAL = { sum: 0, min: Infinity, max: -Infinity } as const;

/** The starting values and index lists of the cells, computed once per plan. */
const listsOf = perPlan((_, { cells, kept = [], isUsed }: Measures, settings: MeasureSettings) => {
  const all = Int32Array.from(cells.keys());
  return {
    neutral: Float64Array.from(cells, ({ combine }) => NEUTRAL[combine]),
    all,
    used: all.filter((cell) => isUsed?.(cell, settings) ?? true),
    kept: kept.map((name) => ({ name, index: cells.findIndex((cell) => cell.name === name) })),
  };
});

export class Cells implements Question {
  /** How much of the protocol's question is unanswered, such as nodes unaware of a crash; from `Measures.open`. */
  unanswered = 0;
  /** The values most recently derived from the combined cells in `last`. */
  values: Readonly<Record<string, number>> = {};
  readonly #histograms: readonly ShardedHistogram[];
  /** The number of values in all histograms at the last check. */
  #histogramValues = 0;
  readonly endsWhenAnswered: boolean;
  /** hasReturns: some node is stopped and later restarts. */
  readonly #faults: { readonly hasReturns: boolean };
  readonly #run: TrialRun;
  readonly #measures: Measures;
  readonly #settings: MeasureSettings;
  readonly #cellCount: number;
  readonly #neutral: Float64Array;
  /** Indexes of all cells, and of those that steps may write. */
  readonly #all: Int32Array;
  readonly #used: Int32Array;
  /** Cells that are recorded as series without change. */
  readonly #kept: readonly { readonly index: number; readonly column: Column }[];
  /** Where the per-shard cells start in `doubles`, and views of them by step parity and shard. */
  readonly #shardCellsAt: number;
  readonly #shardCells: readonly (readonly Float64Array[])[];
  /** Where the initial combined cells start in `doubles`. The latest ones follow them. */
  readonly #initialCellsAt: number;
  /** The latest combined cells, in the trial's memory. */
  readonly #lastInMemory: Float64Array;
  /** The initial and the latest combined cells as plain arrays, for the protocol's `derive`. */
  #initial: readonly number[] = [];
  readonly #last: number[];
  /** The values that were derived last: their names, and their series. */
  readonly #names: string[] = [];
  readonly #columns: Column[] = [];

  constructor(run: TrialRun, measures: Measures, settings: MeasureSettings) {
    this.#run = run;
    this.#measures = measures;
    const doubles = run.task.plan.shards * HISTOGRAM_DOUBLES;
    this.#histograms = Array.from({ length: measures.histograms ?? 0 }, (_, index) => {
      const first = run.at("histograms") / 8 + index * doubles;
      return new ShardedHistogram(run.doubles.subarray(first, first + doubles));
    });
    this.#settings = { ...settings, histograms: this.#histograms };
    this.endsWhenAnswered = measures.endsWhenAnswered === true;
    const { outages } = run.task.plan.environment;
    this.#faults = {
      hasReturns: outages.some((outage) => has(outage, "endsProcess") && outage.until < NEVER),
    };
    this.#cellCount = measures.cells.length;
    const { neutral, all, used, kept } = listsOf(run.task.plan, measures, settings);
    this.#neutral = neutral;
    this.#all = all;
    this.#used = used;
    this.#kept = kept.map(({ name, index }) => ({ index, column: run.writer.measure(name) }));
    this.#last = measures.cells.map(() => NaN);
    this.#shardCellsAt = run.at("cells") / 8;
    this.#initialCellsAt = run.at("allCells") / 8;
    const { shards } = run.task.plan;
    const row = (first: number): Float64Array =>
      run.doubles.subarray(first, first + this.#cellCount);
    this.#lastInMemory = row(this.#initialCellsAt + this.#cellCount);
    this.#shardCells = [0, 1].map((parity) =>
      Array.from({ length: shards }, (_, shard) =>
        row(this.#shardCellsAt + (parity * shards + shard) * this.#cellCount),
      ),
    );
  }

  get last(): readonly number[] {
    return this.#last;
  }

  /**
   * Points the context at the cells of a shard, and resets them to their starting values.
   * @param parity of the step that is measured
   */
  open(context: number, shard: number, parity: number): void {
    const first =
      this.#shardCellsAt + (parity * this.#run.task.plan.shards + shard) * this.#cellCount;
    this.#run.doubles.set(this.#neutral, first);
    this.#run.words[(context >>> 2) + CONTEXT.CELLS_AT] = 8 * first;
  }

  /**
   * Finishes a measurement: combines the cells of all shards, adds them to the trial's digest, and
   * appends the values that the protocol derives from them to their series.
   * @param isStart true for the state before the first tick
   * @returns nodes that count as covered
   */
  close(parity: number, isStart: boolean): number {
    const run = this.#run;
    const cells = this.#last;
    this.#gather(parity);
    const hasChanged = this.#combine(parity, isStart ? this.#all : this.#used);
    run.addTableToDigest(
      this.#initialCellsAt + this.#cellCount,
      this.#cellCount - (this.#measures.undigested ?? 0),
    );
    if (isStart) {
      this.#initial = [...cells];
      run.doubles.set(cells, this.#initialCellsAt);
    }
    const hasNewHistogramValues = this.#digestNewHistogramValues();
    // At the start, pass the initial array itself: some protocols recognise the first sample by `cells === first`.
    if (isStart) this.#deriveValues(this.#initial);
    else if (hasChanged || hasNewHistogramValues) this.#deriveValues(cells);
    else for (const column of this.#columns) column.repeat();
    const coveredCellIndex = this.#measures.covered ?? 0;
    return cells[coveredCellIndex] ?? 0;
  }

  /** Has the protocol derive its values from the cells, records them, and updates `unanswered`. */
  #deriveValues(cells: readonly number[]): void {
    const values = this.#measures.derive(cells, this.#initial, this.#settings);
    this.#addToSeries(values);
    this.values = values;
    // NaN, as when no node is up, counts as answered.
    this.unanswered = this.#measures.open?.(values, this.#faults) || 0;
  }

  /**
   * Sets the combined cells to NaN. The true value is unknown before the first measurement, so
   * nothing may count as exact.
   */
  clear(): void {
    this.#run.doubles.fill(NaN, this.#initialCellsAt, this.#initialCellsAt + 2 * this.#cellCount);
  }

  /** Computes the cells that need the values of all nodes, and stores them in the first shard. */
  #gather(parity: number): void {
    const { gathered, cells } = this.#measures;
    if (gathered === undefined) return;
    for (const { cell, field, of } of gathered) {
      const first = this.#run.at(field) / 8;
      const values = this.#run.doubles.subarray(first, first + this.#settings.nodes);
      this.#shardCells[parity]![0]![cells.findIndex(({ name }) => name === cell)] = of(values);
    }
  }

  /** Adds the histograms to the digest if they have new values, and returns whether they had. */
  #digestNewHistogramValues(): boolean {
    let count = 0;
    for (const histogram of this.#histograms) count += histogram.count;
    if (count === this.#histogramValues) return false;
    this.#histogramValues = count;
    this.#run.addToDigest([count, ...this.#histograms.map(({ mean }) => mean)]);
    return true;
  }

  /** Appends each value to its series. The order of names rarely changes, so the series are cached by position. */
  #addToSeries(values: Readonly<Record<string, number>>): void {
    let index = 0;
    for (const name in values) {
      if (this.#names[index] !== name) {
        this.#names[index] = name;
        this.#columns[index] = this.#run.writer.measure(name);
      }
      this.#columns[index++]!.add(values[name]!);
    }
    if (index < this.#names.length) this.#names.length = this.#columns.length = index;
  }

  /**
   * Combines the cells of all shards into #last and #lastInMemory, and appends the #kept cells to their series.
   * @returns whether any cell in `indexes` changed, apart from the #kept ones
   */
  #combine(parity: number, indexes: Int32Array): boolean {
    const rows = this.#shardCells[parity]!;
    const cells = rows.length === 1 ? rows[0]! : this.#combineShards(rows);
    const table = this.#lastInMemory;
    for (const { index, column } of this.#kept) {
      const value = cells[index]!;
      table[index] = value;
      column.add(value);
    }
    let hasChanged = false;
    for (let position = 0; position < indexes.length; position++) {
      const index = indexes[position]!;
      const value = cells[index]!;
      if (value === table[index]) continue;
      // The table is hashed into the digest, so store the canonical NaN instead of an arbitrary bit pattern.
      if (Number.isNaN(value)) table[index] = NaN;
      else table[index] = value;
      this.#last[index] = value;
      hasChanged = true;
    }
    return hasChanged;
  }

  #combineShards([first, ...others]: readonly Float64Array[]): Float64Array {
    return first!.map((firstValue, index) => {
      const { combine } = this.#measures.cells[index]!;
      let value = firstValue;
      for (const row of others) {
        if (combine === "sum") value += row[index]!;
        else value = Math[combine](value, row[index]!);
      }
      return value;
    });
  }
}
