/** Exports WASM comparison records as CSV (one row per sample), JUnit cases and OpenMetrics gauges. */
import type { Csv } from "../../formats/csv.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import type { WasmRecord } from "../../../records/wasm/record.js";

/** One measured quantity with all its samples. */
interface Value {
  /** The part of the comparison: "phases", "scopes", "boundary", "engines", "memory" or "size". */
  readonly part: string;
  readonly kernel: string;
  /** The backend: "wasm" or "ts". */
  readonly arm: string;
  /** The V8 flag variant, the timing scope, the engine, or the piece of the module whose size is given. */
  readonly of: string;
  readonly measure: string;
  /** The size of the input batch, or null if the quantity has none. */
  readonly bytes: number | null;
  readonly unit: "ns" | "bytes";
  readonly samples: readonly number[];
}

/**
 * Flattens three kinds of timing into one entry per batch and backend: by scope (compute, call or end to end), by
 * batch size (`boundary`), and by engine. An entry's `name` is its backend. For an engine, `scope` holds its label.
 */
function batchesOf({ scopes, boundary, engines = [] }: WasmRecord) {
  const bySize = boundary.flatMap(({ kernel, points }) =>
    points.map((point) => ({ part: "boundary", kernel, scope: "", ...point })),
  );
  const inEngines = engines.flatMap(({ name: kernel, rows }) =>
    rows.flatMap(({ label: scope, points }) =>
      points.flatMap((point) =>
        (["wasm", "ts"] as const).map((name) => {
          return { part: "engines", kernel, scope, bytes: point.size, name, ...point[name] };
        }),
      ),
    ),
  );
  // Timings by scope and by size are taken in Node. Their `arms` hold one timing per backend.
  const inNode = [...scopes.map((row) => ({ part: "scopes", ...row })), ...bySize].flatMap(
    ({ arms, ...batch }) => arms.map((arm) => ({ ...batch, ...arm })),
  );
  return [...inNode, ...inEngines];
}

const OUTCOMES = {
  timed: "passed",
  skipped: "skipped",
  failed: "error",
  differs: "failure",
} as const;

export function engineCases({ engines = [] }: WasmRecord): JunitCase[] {
  return engines.flatMap(({ name: suite, rows }) =>
    rows.map(({ label, status, reason = "" }) => {
      return { suite, name: label, seconds: 0, outcome: OUTCOMES[status], message: reason };
    }),
  );
}

/** Everything that was measured, one value per quantity. */
function valuesOf(record: WasmRecord): Value[] {
  const { starts, memory, size } = record;
  return [
    ...starts.flatMap(({ kernel, arm: backend, variant, phases }) =>
      phases.map(({ phase, ns }): Value => ({
        part: "phases",
        kernel,
        arm: backend,
        of: variant,
        bytes: null,
        measure: phase,
        unit: "ns",
        samples: ns,
      })),
    ),
    ...batchesOf(record).map(({ part, kernel, name, scope, bytes, ns }): Value => ({
      part,
      kernel,
      arm: name,
      of: scope,
      bytes,
      measure: "time",
      unit: "ns",
      samples: ns,
    })),
    ...memory.flatMap(({ kernel, backend, grow, ...counts }) => {
      const shared = { part: "memory", kernel, arm: backend, of: "", bytes: counts.workBytes };
      const bytes = ["liveBytes", "liveBytesEnd", "externalBefore", "externalAfter"] as const;
      return [
        { ...shared, measure: "grow", unit: "ns" as const, samples: grow.ns },
        ...bytes.map((name): Value => ({
          ...shared,
          measure: name,
          unit: "bytes",
          samples: [counts[name]],
        })),
      ];
    }),
    ...(size === null ? [] : sizeValues(size.module)),
  ];
}

function sizeValues(module: NonNullable<WasmRecord["size"]>["module"]): Value[] {
  const { rawBytes, gzipBytes, brotliBytes, sections, functions } = module;
  const sizeValue = (what: string, measure: string, bytes: number): Value => ({
    part: "size",
    kernel: "",
    arm: "wasm",
    of: what,
    measure,
    bytes: null,
    unit: "bytes",
    samples: [bytes],
  });
  return [
    sizeValue("module", "raw", rawBytes),
    sizeValue("module", "gzip", gzipBytes),
    sizeValue("module", "brotli", brotliBytes),
    ...sections.map(({ name, bytes }) => sizeValue("section", name, bytes)),
    ...functions.map(({ name, bytes }) => sizeValue("function", name ?? "", bytes)),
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
];

export function csvOf(records: readonly WasmRecord[]): Csv {
  const rows = records.flatMap((record) =>
    valuesOf(record).flatMap(({ part, kernel, arm, of, measure, bytes, unit, samples }) => {
      const keyCells = [record.id, record.createdAt, part, kernel, arm, of, measure, bytes];
      return samples.map((value, index) => [...keyCells, index + 1, value, unit]);
    }),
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
    ...batchesOf(record).map(({ part, kernel, name, scope, bytes, median }) => ({
      labels: { record: record.id, part, kernel, arm: name, scope, bytes: String(bytes) },
      ns: median,
    })),
  ]);
  return [
    {
      name: "hearsay_wasm_time_seconds",
      help: "Median time of a phase, or of one call of a batch.",
      samples: timed.map(({ labels, ns }) => ({ labels, value: ns / 1e9 })),
    },
    {
      name: "hearsay_wasm_ts_over_wasm_ratio",
      help: "Time of TypeScript divided by time of WASM, paired block by block.",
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
        (size === null ? [] : sizeValues(size.module))
          .filter(({ of }) => of !== "function")
          .map(({ of, measure, samples }) => ({
            labels: { record: id, of, measure },
            value: samples[0]!,
          })),
      ),
    },
  ];
}
