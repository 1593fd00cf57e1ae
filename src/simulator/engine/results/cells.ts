/**
 * Collects the "cells" in which a protocol measures its own state. A cell is an f64 that accumulates a sum, a minimum
 * or a maximum over the nodes. A sample is taken at the start of a trial and after each step:
 *
 *   1. Each shard fills its own row of cells.
 *   2. Thread 0 combines the rows in shard order, so the result is bit-identical for any number of workers.
 *   3. The protocol's `derive` turns the combined cells into named values, which are appended to the trial's series.
 *
 * The rows lie in two fields of the trial's memory. Even and odd steps use separate rows, which `parity` selects.
 *
 *   "cells":     | even: shard 0 | even: shard 1 | … | odd: shard 0 | odd: shard 1 | …
 *   "allCells":  | combined, initial sample | combined, latest sample |
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { HISTOGRAM_DOUBLES } from "../../../../assembly/runtime/layout/measures.js";
import type { Measures, MeasureSettings } from "../../../protocols/protocol.js";
import type { Question } from "../ending.js";
import { has } from "../environment/effects.js";
import { NEVER } from "../environment/planned-faults.js";
import { cellRowLength } from "../memory/measure-memory.js";
import { perPlan } from "../plan/per-plan.js";
import { ShardedHistogram } from "./histograms.js";
import type { Column } from "./series.js";
import type { TrialRun } from "../trial-run.js";

const DOUBLE_BYTES = 8;

/** The value with which a cell begins. */
const NEUTRAL = { sum: 0, min: Infinity, max: -Infinity } as const;

/** The starting values and index lists of the cells, computed once per plan. */
const listsOf = perPlan((_, { cells, kept = [], isUsed }: Measures, settings: MeasureSettings) => {
  const allIndexes = Int32Array.from(cells.keys());
  return {
    neutralRow: Float64Array.from(cells, ({ combine }) => NEUTRAL[combine]),
    allIndexes,
    usedIndexes: allIndexes.filter((cell) => isUsed?.(cell, settings) ?? true),
    kept: kept.map((name) => ({ name, index: cells.findIndex((cell) => cell.name === name) })),
  };
});

export class Cells implements Question {
  /** How much the protocol has still to achieve, such as the nodes unaware of a crash. At 0 the run is "answered". */
  unanswered = 0;
  readonly endsWhenAnswered: boolean;
  /** The latest result of `derive`. */
  values: Readonly<Record<string, number>> = {};

  readonly #run: TrialRun;
  readonly #measures: Measures;
  readonly #settings: MeasureSettings;
  /** hasReturns: some node is stopped and later restarts, or a partition ends. */
  readonly #faults: { readonly hasReturns: boolean };
  /** Besides cells, a protocol can fill histograms, which `derive` reads too. */
  readonly #histograms: readonly ShardedHistogram[];
  /** The number of entries in all histograms at the previous sample. */
  #histogramEntries = 0;

  readonly #cellCount: number;
  readonly #neutralRow: Float64Array;
  readonly #allIndexes: Int32Array;
  /** The cells that the protocol may write with these settings. The others are read only in the initial sample. */
  readonly #usedIndexes: Int32Array;
  /** "Kept" cells bypass `derive`: each one goes straight into its own series. */
  readonly #keptCells: readonly { readonly index: number; readonly column: Column }[];

  /** Where the fields "cells" and "allCells" start in `run.doubles`, the f64 view of the trial's memory. */
  readonly #shardRowsStart: number;
  readonly #combinedRowsStart: number;
  /** Views of that memory: the shards' rows as [parity][shard], and the latest combined row. */
  readonly #shardRows: readonly (readonly Float64Array[])[];
  readonly #latestInMemory: Float64Array;
  /** Copies of the two combined rows as plain arrays, for `derive`. Kept cells are not copied. */
  #initialCells: readonly number[] = [];
  readonly #latestCells: number[];

  /** The names in `values`, in order, and the column (a series that is being written) of each. */
  readonly #valueNames: string[] = [];
  readonly #valueColumns: Column[] = [];

  constructor(run: TrialRun, measures: Measures, settings: MeasureSettings) {
    const { plan } = run.task;
    this.#run = run;
    this.#measures = measures;
    this.#histograms = histogramsOf(run, measures.histograms ?? 0);
    this.#settings = { ...settings, histograms: this.#histograms };
    this.endsWhenAnswered = measures.endsWhenAnswered === true;
    const { outages, partitions } = plan.environment;
    const absences = [...outages.filter((outage) => has(outage, "endsProcess")), ...partitions];
    this.#faults = { hasReturns: absences.some(({ until }) => until < NEVER) };

    this.#cellCount = measures.cells.length;
    const { neutralRow, allIndexes, usedIndexes, kept } = listsOf(plan, measures, settings);
    this.#neutralRow = neutralRow;
    this.#allIndexes = allIndexes;
    this.#usedIndexes = usedIndexes;
    this.#keptCells = kept.map(({ name, index }) => ({ index, column: run.writer.measure(name) }));
    this.#latestCells = measures.cells.map(() => NaN);

    this.#shardRowsStart = run.at("cells") / DOUBLE_BYTES;
    this.#combinedRowsStart = run.at("allCells") / DOUBLE_BYTES;
    const rowAt = (start: number): Float64Array =>
      run.doubles.subarray(start, start + this.#cellCount);
    this.#latestInMemory = rowAt(this.#combinedRowsStart + this.#cellCount);
    this.#shardRows = [0, 1].map((parity) =>
      Array.from({ length: plan.shards }, (_, shard) => rowAt(this.#shardRowStart(parity, shard))),
    );
  }

  /** The combined cells of the latest sample. */
  get last(): readonly number[] {
    return this.#latestCells;
  }

  /** Sets both combined rows to NaN, so that nothing counts as known before the initial sample. */
  clear(): void {
    this.#run.doubles.fill(
      NaN,
      this.#combinedRowsStart,
      this.#combinedRowsStart + 2 * this.#cellCount,
    );
  }

  /**
   * Begins a shard's part of a sample: resets the shard's row, and tells the worker to accumulate there.
   * @param context the byte address of the worker's settings, where the protocol's code looks up its row
   */
  beginShard(context: number, shard: number, parity: number): void {
    const rowStart = this.#shardRowStart(parity, shard);
    this.#run.doubles.set(this.#neutralRow, rowStart);
    this.#run.words[(context >>> 2) + CONTEXT.CELLS_AT] = DOUBLE_BYTES * rowStart;
  }

  #shardRowStart(parity: number, shard: number): number {
    const { shards, workers } = this.#run.task.plan;
    const rowLength = cellRowLength(this.#cellCount, workers);
    return this.#shardRowsStart + (parity * shards + shard) * rowLength;
  }

  /**
   * Finishes a sample: combines the rows of all shards, adds the result to the trial's digest, and appends the derived
   * values to their series.
   * @param isInitial true for the sample before the first tick
   * @returns the number of "covered" nodes: those that have what the protocol spreads
   */
  finishSample(parity: number, isInitial: boolean): number {
    const run = this.#run;
    this.#computeGatheredCells(parity);
    const rows = this.#shardRows[parity]!;
    const combinedRow = rows.length === 1 ? rows[0]! : this.#combineShards(rows);
    this.#recordKeptCells(combinedRow);
    const hasChanged = this.#updateLatest(
      combinedRow,
      isInitial ? this.#allIndexes : this.#usedIndexes,
    );
    // Digest the latest row, which is the second row of "allCells". A protocol can leave out the last cells of the row.
    const digestedCells = this.#cellCount - (this.#measures.undigested ?? 0);
    run.addTableToDigest(this.#combinedRowsStart + this.#cellCount, digestedCells);
    if (isInitial) {
      this.#initialCells = [...this.#latestCells];
      // The first row of "allCells" keeps the initial sample.
      run.doubles.set(this.#latestCells, this.#combinedRowsStart);
    }
    const hasNewHistogramEntries = this.#digestNewHistogramEntries();

    if (isInitial) {
      // Some protocols recognise the initial sample because `derive` gets the same array twice.
      this.#deriveValues(this.#initialCells);
    } else if (hasChanged || hasNewHistogramEntries) {
      this.#deriveValues(this.#latestCells);
    } else {
      for (const column of this.#valueColumns) column.repeat();
    }
    const coveredCellIndex = this.#measures.covered ?? 0;
    return this.#latestCells[coveredCellIndex] ?? 0;
  }

  /**
   * A "gathered" cell is not accumulated, but computed from a field that has one f64 for each node. The result goes
   * into the row of shard 0, and is then combined like any other cell.
   */
  #computeGatheredCells(parity: number): void {
    const { gathered, cells } = this.#measures;
    if (gathered === undefined) return;
    const rowOfShard0 = this.#shardRows[parity]![0]!;
    for (const { cell, field, of: compute } of gathered) {
      const start = this.#run.at(field) / DOUBLE_BYTES;
      const valuePerNode = this.#run.doubles.subarray(start, start + this.#settings.nodes);
      rowOfShard0[cells.findIndex(({ name }) => name === cell)] = compute(valuePerNode);
    }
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

  /** Appends the kept cells to their series. They also go into #latestInMemory, so they never count as changed. */
  #recordKeptCells(combinedRow: Float64Array): void {
    for (const { index, column } of this.#keptCells) {
      const value = combinedRow[index]!;
      this.#latestInMemory[index] = value;
      column.add(value);
    }
  }

  /** Copies the cells at `indexes` into #latestInMemory and #latestCells, and returns whether any of them changed. */
  #updateLatest(combinedRow: Float64Array, indexes: Int32Array): boolean {
    const latestInMemory = this.#latestInMemory;
    let hasChanged = false;
    for (let position = 0; position < indexes.length; position++) {
      const index = indexes[position]!;
      const value = combinedRow[index]!;
      if (value === latestInMemory[index]) continue;
      // The row is hashed into the digest, so store the canonical NaN instead of an arbitrary bit pattern.
      if (Number.isNaN(value)) latestInMemory[index] = NaN;
      else latestInMemory[index] = value;
      this.#latestCells[index] = value;
      hasChanged = true;
    }
    return hasChanged;
  }

  /** Adds the histograms to the digest if they have new entries, and returns whether they had. */
  #digestNewHistogramEntries(): boolean {
    let count = 0;
    for (const histogram of this.#histograms) count += histogram.count;
    if (count === this.#histogramEntries) return false;
    this.#histogramEntries = count;
    this.#run.addToDigest([count, ...this.#histograms.map(({ mean }) => mean)]);
    return true;
  }

  /** Has the protocol derive its values from the cells, records them, and updates `unanswered`. */
  #deriveValues(cells: readonly number[]): void {
    const values = this.#measures.derive(cells, this.#initialCells, this.#settings);
    this.#addToSeries(values);
    this.values = values;
    // The protocol's `open` says how much is unanswered. NaN, as when no node is up, counts as answered.
    this.unanswered = this.#measures.open?.(values, this.#faults) || 0;
  }

  /** Appends each value to its series. The order of names rarely changes, so the columns are cached by position. */
  #addToSeries(values: Readonly<Record<string, number>>): void {
    let index = 0;
    for (const name in values) {
      if (this.#valueNames[index] !== name) {
        this.#valueNames[index] = name;
        this.#valueColumns[index] = this.#run.writer.measure(name);
      }
      this.#valueColumns[index++]!.add(values[name]!);
    }
    if (index < this.#valueNames.length)
      this.#valueNames.length = this.#valueColumns.length = index;
  }
}

/** Views of the protocol's histograms. They lie one after another in memory, each with one table per shard. */
function histogramsOf(run: TrialRun, count: number): ShardedHistogram[] {
  const doublesPerHistogram = run.task.plan.shards * HISTOGRAM_DOUBLES;
  return Array.from({ length: count }, (_, index) => {
    const start = run.at("histograms") / DOUBLE_BYTES + index * doublesPerHistogram;
    return new ShardedHistogram(run.doubles.subarray(start, start + doublesPerHistogram));
  });
}
