/** Quantiles of latencies from the histograms that steps/latencies.ts fills. */
import { sums } from "./measure.js";

const BINS = 160;
/** Up to here each bin is one tick wide. Above it there are eight bins for each doubling. */
const FINE_BINS = 16;

/** Cells of one histogram, in the order of the portable table. */
export function latencyCells(prefix: string): { readonly name: string; readonly combine: "sum" }[] {
  const bins = Array.from({ length: BINS }, (_, bin) => `${prefix}Bin${bin}`);
  return sums([`${prefix}Count`, `${prefix}Ticks`, ...bins]);
}
export const LATENCY_CELLS = BINS + 2;
/** The type of a histogram in a model. */
export const LATENCIES = `f64[${LATENCY_CELLS}]`;

/** First latency of a bin, in ticks. */
function binStart(bin: number): number {
  if (bin < FINE_BINS) return bin;
  const octave = Math.floor((bin - FINE_BINS) / 8) + 4;
  return 2 ** octave * (1 + ((bin - FINE_BINS) % 8) / 8);
}

/** Mean and quantiles in ticks, within 6 % beyond 16 ticks; NaN when there are none. */
export function latencyFigures(cells: readonly number[]): {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
} {
  const [count = 0, ticks = 0, ...bins] = cells;
  const quantile = (share: number): number => {
    let below = 0;
    for (const [bin, entries] of bins.entries()) {
      if (entries > 0 && below + entries >= share * count) {
        const start = binStart(bin);
        if (bin < FINE_BINS) return start;
        return start + ((binStart(bin + 1) - start) * (share * count - below)) / entries;
      }
      below += entries;
    }
    return NaN;
  };
  return { mean: ticks / count, p50: quantile(0.5), p99: quantile(0.99) };
}
