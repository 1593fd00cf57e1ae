/** Exports WASM comparison records as CSV (one row per sample), JUnit cases and OpenMetrics gauges. */
import type { Csv } from "../../formats/csv.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import {
  subjectsInEngines,
  type MemoryRow,
  type ModuleSize,
  type Sampled,
  type WasmRecord,
  type WasmStart,
} from "../../../records/wasm/record.js";
import { BACKENDS } from "../../speedups.js";

/** One measured quantity with all its samples. The fields are named after the CSV columns that they fill. */
interface Quantity {
  /** The part of the comparison: "phases", "scopes", "boundary", "engines", "memory" or "size". */
  readonly part: string;
  readonly kernel: string;
  /** The backend: "wasm" or "ts". */
  readonly arm: string;
  /** The V8 flag variant, the timing scope, the engine, or the piece of the module whose size is given. */
  readonly of: string;
  readonly measure: string;
  /** The size of the input batch, or null if the quantity has none. */
  readonly batchBytes: number | null;
  /** What that size counts, unless it is bytes: nodes for a gossip round, or the unit of a user's function. */
  readonly batchUnit?: string | undefined;
  readonly unit: "ns" | "bytes";
  readonly samples: readonly number[];
}

/** A batch of input that was timed on both backends. */
interface TimedBatch {
  readonly part: "scopes" | "boundary" | "engines";
  readonly kernel: string;
  /** How it was timed: the scope in the part "scopes", and the engine in "engines". It is empty in "boundary". */
  readonly condition: string;
  readonly batchBytes: number;
  readonly batchUnit?: string | undefined;
  /** The samples (`ns`) and the median of each backend. */
  readonly wasm: Sampled;
  readonly ts: Sampled;
}

/**
 * The batches of three parts of a record. `scopes` varies what a time includes (compute, call or end to end),
 * `boundary` varies the size of the batch, and `engines` varies the JavaScript engine.
 */
function batchesOf(record: WasmRecord): TimedBatch[] {
  const { scopes, boundary } = record;
  const batches: TimedBatch[] = [];
  for (const { kernel, scope, bytes, arms } of scopes) {
    const [wasm, ts] = arms;
    batches.push({ part: "scopes", kernel, condition: scope, batchBytes: bytes, wasm, ts });
  }
  for (const { kernel, points } of boundary) {
    for (const { bytes, arms } of points) {
      const [wasm, ts] = arms;
      batches.push({
        part: "boundary",
        kernel,
        condition: "",
        batchBytes: bytes,
        batchUnit: record.function?.unit,
        wasm,
        ts,
      });
    }
  }
  for (const { name: kernel, unit: batchUnit, rows } of subjectsInEngines(record)) {
    for (const { label: engine, points } of rows) {
      for (const { size, wasm, ts } of points) {
        batches.push({
          part: "engines",
          kernel,
          condition: engine,
          batchBytes: size,
          batchUnit,
          wasm,
          ts,
        });
      }
    }
  }
  return batches;
}

/** The JUnit outcome for each status of a function in an engine. "differs" means that the backends' results differ. */
const OUTCOMES = {
  timed: "passed",
  skipped: "skipped",
  failed: "error",
  differs: "failure",
} as const;

/** One JUnit case per function and engine. */
export function engineCases(record: WasmRecord): JunitCase[] {
  return subjectsInEngines(record).flatMap(({ name: suite, rows }) =>
    rows.map(({ label, status, reason = "" }) => {
      return { suite, name: label, seconds: 0, outcome: OUTCOMES[status], message: reason };
    }),
  );
}

/** Everything that a record measured. */
function quantitiesOf(record: WasmRecord): Quantity[] {
  const { starts, memory, size } = record;
  return [
    ...starts.flatMap(startUpQuantities),
    ...batchesOf(record).flatMap(batchQuantities),
    ...memory.flatMap(memoryQuantities),
    ...(size === null ? [] : sizeQuantities(size.module)),
  ];
}

/** The time of each phase of a start-up, such as compiling or the first call. */
function startUpQuantities({ kernel, arm, variant, phases }: WasmStart): Quantity[] {
  return phases.map(({ phase, ns }) => ({
    part: "phases",
    kernel,
    arm,
    of: variant,
    batchBytes: null,
    measure: phase,
    unit: "ns",
    samples: ns,
  }));
}

function batchQuantities(batch: TimedBatch): Quantity[] {
  return BACKENDS.map((backend) => ({
    part: batch.part,
    kernel: batch.kernel,
    arm: backend,
    of: batch.condition,
    batchBytes: batch.batchBytes,
    batchUnit: batch.batchUnit,
    measure: "time",
    unit: "ns",
    samples: batch[backend].ns,
  }));
}

const MEMORY_MEASURES = ["liveBytes", "liveBytesEnd", "externalBefore", "externalAfter"] as const;

/** The time spent growing the memory, and the bytes in use. */
function memoryQuantities(row: MemoryRow): Quantity[] {
  const { kernel, backend, workBytes, grow } = row;
  const shared = { part: "memory", kernel, arm: backend, of: "", batchBytes: workBytes };
  return [
    { ...shared, measure: "grow", unit: "ns", samples: grow.ns },
    ...MEMORY_MEASURES.map((measure): Quantity => ({
      ...shared,
      measure,
      unit: "bytes",
      samples: [row[measure]],
    })),
  ];
}

function sizeQuantities(module: ModuleSize): Quantity[] {
  const { rawBytes, gzipBytes, brotliBytes, sections, functions } = module;
  const sizeQuantity = (what: string, measure: string, bytes: number): Quantity => ({
    part: "size",
    kernel: "",
    arm: "wasm",
    of: what,
    measure,
    batchBytes: null,
    unit: "bytes",
    samples: [bytes],
  });
  return [
    sizeQuantity("module", "raw", rawBytes),
    sizeQuantity("module", "gzip", gzipBytes),
    sizeQuantity("module", "brotli", brotliBytes),
    ...sections.map(({ name, bytes }) => sizeQuantity("section", name, bytes)),
    ...functions.map(({ name, bytes }) => sizeQuantity("function", name ?? "", bytes)),
  ];
}

const COLUMNS = [
  "record",
  "created_at",
  "part",
  "kernel",
  "arm",
  "of",
  "measure",
  "batch_bytes",
  "sample",
  "value",
  "unit",
  "batch_unit",
];

export function csvOf(records: readonly WasmRecord[]): Csv {
  const rows = records.flatMap((record) =>
    quantitiesOf(record).flatMap(
      ({ part, kernel, arm, of, measure, batchBytes, batchUnit = "bytes", unit, samples }) => {
        const keyCells = [record.id, record.createdAt, part, kernel, arm, of, measure, batchBytes];
        const units = [unit, batchBytes === null ? null : batchUnit];
        return samples.map((value, index) => [...keyCells, index + 1, value, ...units]);
      },
    ),
  );
  return { columns: COLUMNS, rows };
}

/** The OpenMetrics gauges: median times, speed-ups and module sizes. */
export function familiesOf(records: readonly WasmRecord[]): Family[] {
  const timed = records.flatMap((record) => [
    ...record.starts.flatMap(({ kernel, arm: backend, variant, phases }) =>
      phases.map(({ phase, median }) => ({
        labels: { record: record.id, part: "phases", kernel, arm: backend, variant, phase },
        ns: median,
      })),
    ),
    ...batchesOf(record).flatMap((batch) => {
      const { part, kernel, condition } = batch;
      const bytes = String(batch.batchBytes);
      return BACKENDS.map((backend) => ({
        labels: { record: record.id, part, kernel, arm: backend, scope: condition, bytes },
        ns: batch[backend].median,
      }));
    }),
  ]);
  return [
    {
      name: "hearsay_wasm_time_seconds",
      help: "Median time of a phase, or of one call of a batch. The label bytes is its size: in nodes for a gossip round, and in its own unit for your function.",
      samples: timed.map(({ labels, ns }) => ({ labels, value: ns / 1e9 })),
    },
    {
      name: "hearsay_wasm_ts_over_wasm_ratio",
      help: "TypeScript time divided by WASM time, paired block by block.",
      samples: records.flatMap(({ id, scopes }) =>
        scopes.map(({ kernel, scope, tsOverWasm }) => ({
          labels: { record: id, kernel, scope },
          value: tsOverWasm.ratio,
        })),
      ),
    },
    {
      name: "hearsay_wasm_module_bytes",
      help: "Size of the module and of each of its sections.",
      samples: records.flatMap(({ id, size }) =>
        (size === null ? [] : sizeQuantities(size.module))
          .filter(({ of }) => of !== "function")
          .map(({ of, measure, samples }) => ({
            labels: { record: id, of, measure },
            value: samples[0]!,
          })),
      ),
    },
  ];
}
