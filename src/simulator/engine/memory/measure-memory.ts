/** Plans the memory for histograms and a failure detector's verdict times; see assembly/runtime/layout/measures.ts. */
import {
  HISTOGRAM_DOUBLES,
  VERDICT_ROWS,
  VERDICT_WORDS,
} from "../../../../assembly/runtime/layout/measures.js";
import { FIELD_ALIGNMENT, type FieldSpec } from "../../../shared/memory/layout.js";
import { field } from "../../../protocols/shared/fields.js";
import type { TrialSettings } from "../../scenario/scenario.js";

export function measureFields({ protocol, clock }: TrialSettings, shards: number): FieldSpec[] {
  const { histograms = 0, hasVerdicts = false } = protocol.measures ?? {};
  const fields: FieldSpec[] = [];
  if (histograms > 0) {
    const count = histograms * shards * HISTOGRAM_DOUBLES;
    fields.push(field("histograms", "f64", count, "values for percentiles"));
  }
  if (hasVerdicts && clock.kind === "event") {
    const count = shards * VERDICT_ROWS * VERDICT_WORDS;
    fields.push(field("verdictTicks", "u32", count, "when verdicts were made"));
  }
  return fields;
}

/** The doubles of a shard's row of cells. Measures write them for each node, so workers must not share a cache line. */
export function cellRowLength(cells: number, workers: number): number {
  const aligned = FIELD_ALIGNMENT / Float64Array.BYTES_PER_ELEMENT;
  return workers === 1 ? cells : aligned * Math.ceil(cells / aligned);
}
