/** Exports timing records as CSV rows and OpenMetrics gauges. */
import {
  verdictStateSchema,
  type TimingHeader,
  type TimingRecord,
  type TimingRow,
  type Verdict,
} from "../../../records/timing/record.js";
import type { Csv } from "../../formats/csv.js";
import type { Family, Sample } from "../../formats/openmetrics.js";
import { isPartOfFile } from "./listings.js";
import { changeOf, sideTime } from "./rows.js";

type Value = string | number | null;
type Side = "base" | "head";

/** The ratios exported per benchmark. Changes are fractions: 0.02 means 2 % slower. */
const RATIOS: readonly (readonly [
  column: string,
  gauge: string,
  help: string,
  of: (verdict: Verdict) => number | null,
])[] = [
  [
    "change",
    "change",
    "Time of the head divided by time of the base, minus 1: 0.02 is 2 % slower.",
    ({ delta }) => relativeChange(delta),
  ],
  [
    "ci95_low",
    "change_low",
    "Lower end of the change's 95 % interval.",
    ({ ci95 }) => relativeChange(ci95?.[0]),
  ],
  [
    "ci95_high",
    "change_high",
    "Upper end of the change's 95 % interval.",
    ({ ci95 }) => relativeChange(ci95?.[1]),
  ],
  ["floor", "floor", "Smallest change that counts.", ({ floor }) => floor],
  [
    "detectable",
    "detectable",
    "Change that would have been found with 80 % power.",
    ({ detectable }) => detectable,
  ],
];

function relativeChange(logRatio: number | null | undefined): number | null {
  return logRatio === null || logRatio === undefined ? null : changeOf(logRatio);
}

const HEADER_COLUMNS: Readonly<Record<string, (header: TimingHeader) => Value>> = {
  record: ({ id }) => id,
  created_at: ({ createdAt }) => createdAt,
  purpose: ({ purpose }) => purpose,
  base_commit: ({ commits }) => commits.base,
  head_commit: ({ commits }) => commits.head,
};

const ROW_COLUMNS: Readonly<Record<string, (row: TimingRow) => Value>> = {
  row: ({ id }) => id,
  metric: ({ metric }) => metric,
  unit: ({ unit }) => unit,
  scope: ({ scope }) => scope,
  size: ({ size }) => size,
  status: ({ status }) => status,
  state: ({ verdict }) => verdict.state,
  note: ({ verdict, note }) => verdict.note ?? note,
  base: (row) => valueOf(row, "base"),
  head: (row) => valueOf(row, "head"),
  ...Object.fromEntries(
    RATIOS.map(([column, , , of]) => [column, ({ verdict }: TimingRow) => of(verdict)]),
  ),
  p_regressed: ({ verdict }) => verdict.pRegressed,
  p_improved: ({ verdict }) => verdict.pImproved,
  p_equivalent: ({ verdict }) => verdict.pEquivalent,
  rounds: ({ verdict }) => verdict.rounds,
  look: ({ verdict }) => verdict.look,
};

function valueOf(row: TimingRow, side: Side): number | null {
  if (row.exact !== null) return row.exact[side];
  return row.kind === "count" ? null : sideTime(row, side);
}

/** One line per row and metric, canaries too; the raw quads are in the record. */
export function csvOf(records: readonly TimingRecord[]): Csv {
  return {
    columns: [...Object.keys(HEADER_COLUMNS), ...Object.keys(ROW_COLUMNS)],
    rows: records.flatMap(({ header, rows }) => {
      const shared = Object.values(HEADER_COLUMNS).map((of) => of(header));
      return rows.map((row) => [...shared, ...Object.values(ROW_COLUMNS).map((of) => of(row))]);
    }),
  };
}

interface Labelled {
  readonly header: TimingHeader;
  readonly labels: Readonly<Record<string, string>>;
  readonly rows: readonly TimingRow[];
}

/**
 * The samples of a single record have no id, so that successive runs form one series. With several
 * records, the id distinguishes them.
 */
export function familiesOf(records: readonly TimingRecord[]): readonly Family[] {
  const labelled = records.map(({ header, rows }) => ({
    header,
    labels: records.length === 1 ? {} : { record: header.id },
    // A WASM module's sections and functions come and go, so they cannot form a series.
    rows: rows.filter((row) => row.scope !== "canary" && !isPartOfFile(row)),
  }));
  return [...runFamilies(labelled), ...rowFamilies(labelled)];
}

function runFamilies(records: readonly Labelled[]): Family[] {
  return [
    {
      name: "hearsay_measure_run",
      help: "1 for a complete run, 0 for an interrupted one; its labels name what was measured.",
      samples: records.map(({ header: { id, purpose, environment, commits, status } }) => ({
        labels: {
          record: id,
          purpose,
          class: environment.class,
          base: commits.base ?? "",
          head: commits.head ?? "",
        },
        value: status === "complete" ? 1 : 0,
      })),
    },
    {
      name: "hearsay_measure_rows",
      help: "Number of benchmarks in each state.",
      samples: records.flatMap(({ labels, rows }) =>
        verdictStateSchema.options.map((state) => ({
          labels: { ...labels, state },
          value: rows.filter(
            ({ status, verdict }) => status === "measured" && verdict.state === state,
          ).length,
        })),
      ),
    },
    {
      name: "hearsay_measure_canary_change_ratio",
      help: "Measured change when a kernel is compared with itself.",
      samples: records.flatMap(({ header, labels }) =>
        header.canaries.map(({ id, delta, stable }) => ({
          labels: { ...labels, canary: id, stable: String(stable) },
          value: changeOf(delta),
        })),
      ),
    },
  ];
}

function rowFamilies(records: readonly Labelled[]): Family[] {
  const rows = records.flatMap((record) =>
    record.rows.map((row) => {
      const { id, metric, scope } = row;
      return { row, labels: { ...record.labels, row: id, metric, scope } };
    }),
  );
  const ofSides = (value: (row: TimingRow, side: Side) => number | null): Sample[] =>
    (["base", "head"] as const).flatMap((side) =>
      rows.map(({ row, labels }) => ({ labels: { ...labels, side }, value: value(row, side) })),
    );
  return [
    ...RATIOS.map(([, gauge, help, of]) => ({
      name: `hearsay_measure_${gauge}_ratio`,
      help,
      samples: rows.map(({ row, labels }) => ({ labels, value: of(row.verdict) })),
    })),
    {
      name: "hearsay_measure_verdict",
      help: "Always 1; the labels hold the benchmark's verdict and status.",
      samples: rows.map(({ row, labels }) => ({
        labels: { ...labels, state: row.verdict.state, status: row.status },
        value: 1,
      })),
    },
    {
      name: "hearsay_measure_operation_seconds",
      help: "Time of one call, median over all blocks of a side.",
      samples: ofSides((row, side) => {
        const ns = row.kind === "wall" && row.unit.startsWith("ns") ? sideTime(row, side) : null;
        return ns === null ? null : ns / 1e9;
      }),
    },
    {
      name: "hearsay_measure_exact",
      help: "Value of an exact metric, in that metric's unit.",
      samples: ofSides((row, side) => row.exact?.[side] ?? null),
    },
  ];
}
