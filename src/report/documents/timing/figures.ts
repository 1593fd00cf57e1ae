/**
 * Exports timing records as CSV and as OpenMetrics gauges. A record compares two sides, a base and a head commit, and
 * has one row per benchmark and metric. A canary is a row that compares identical code, to detect a noisy machine.
 */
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
import { changeOf, sideTime, withinText } from "./rows.js";

type Value = string | number | null;
type Side = "base" | "head";

/** A figure of a row's verdict that both formats export. It is a fraction: 0.02 means 2 %. */
interface Ratio {
  readonly csvColumn: string;
  /** The gauge's name, without its prefix and unit. */
  readonly gauge: string;
  readonly help: string;
  readonly read: (verdict: Verdict) => number | null;
}

const RATIOS: readonly Ratio[] = [
  {
    csvColumn: "change",
    gauge: "change",
    help: "Time of the head divided by time of the base, minus 1: 0.02 is 2 % slower.",
    read: ({ delta }) => relativeChange(delta),
  },
  {
    csvColumn: "ci95_low",
    gauge: "change_low",
    help: "Lower end of the change's 95 % interval.",
    read: ({ ci95 }) => relativeChange(ci95?.[0]),
  },
  {
    csvColumn: "ci95_high",
    gauge: "change_high",
    help: "Upper end of the change's 95 % interval.",
    read: ({ ci95 }) => relativeChange(ci95?.[1]),
  },
  {
    csvColumn: "floor",
    gauge: "floor",
    help: "Smallest change that counts.",
    read: ({ floor }) => floor,
  },
  {
    csvColumn: "detectable",
    gauge: "detectable",
    help: "Smallest change that this run could detect with 80 % power.",
    read: ({ detectable }) => detectable,
  },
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
  note: (row) =>
    row.hasOtherResults ? "results differ" : (row.verdict.note ?? row.note ?? withinText([row])),
  base: (row) => sideValue(row, "base"),
  head: (row) => sideValue(row, "head"),
  ...Object.fromEntries(
    RATIOS.map(({ csvColumn, read }) => [csvColumn, ({ verdict }: TimingRow) => read(verdict)]),
  ),
  p_regressed: ({ verdict }) => verdict.pRegressed,
  p_improved: ({ verdict }) => verdict.pImproved,
  p_equivalent: ({ verdict }) => verdict.pEquivalent,
  rounds: ({ verdict }) => verdict.rounds,
  // A verdict is tested at planned points during the rounds. `look` is the number of the test, counted from 1.
  look: ({ verdict }) => verdict.look,
};

/** The side's single value (`exact`) if the row has one, such as a size or a step count. Otherwise its median time. */
function sideValue(row: TimingRow, side: Side): number | null {
  if (row.exact !== null) return row.exact[side];
  // A step count that is missing must not be replaced by a time.
  return row.kind === "count" ? null : sideTime(row, side);
}

/** One line per row, with the canaries last. The individual timings are not exported. */
export function csvOf(records: readonly TimingRecord[]): Csv {
  return {
    columns: [...Object.keys(HEADER_COLUMNS), ...Object.keys(ROW_COLUMNS)],
    rows: records.flatMap(({ header, rows }) => {
      const shared = Object.values(HEADER_COLUMNS).map((read) => read(header));
      const isCanary = ({ scope }: TimingRow): number => Number(scope === "canary");
      return rows
        .toSorted((a, b) => isCanary(a) - isCanary(b))
        .map((row) => [...shared, ...Object.values(ROW_COLUMNS).map((read) => read(row))]);
    }),
  };
}

/** A record's exported rows, and the labels that tell its samples from those of other records. */
interface LabelledRecord {
  readonly header: TimingHeader;
  readonly labels: Readonly<Record<string, string>>;
  readonly rows: readonly TimingRow[];
}

/**
 * The OpenMetrics families, each of which is one gauge with its samples. If there are several records, a label with
 * the record's ID distinguishes their samples. A single record gets no such label, so that successive runs form one
 * time series.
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

function runFamilies(records: readonly LabelledRecord[]): Family[] {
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

function rowFamilies(records: readonly LabelledRecord[]): Family[] {
  const rows = records.flatMap((record) =>
    record.rows.map((row) => {
      const { id, metric, scope } = row;
      return { row, labels: { ...record.labels, row: id, metric, scope } };
    }),
  );
  const samplesPerSide = (value: (row: TimingRow, side: Side) => number | null): Sample[] =>
    (["base", "head"] as const).flatMap((side) =>
      rows.map(({ row, labels }) => ({ labels: { ...labels, side }, value: value(row, side) })),
    );
  return [
    ...RATIOS.map(({ gauge, help, read }) => ({
      name: `hearsay_measure_${gauge}_ratio`,
      help,
      samples: rows.map(({ row, labels }) => ({ labels, value: read(row.verdict) })),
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
      samples: samplesPerSide((row, side) => {
        const measuresTime = row.kind === "wall" && row.unit.startsWith("ns");
        const ns = measuresTime ? sideTime(row, side) : null;
        return ns === null ? null : ns / 1e9;
      }),
    },
    {
      name: "hearsay_measure_exact",
      help: "Value of an exact metric, in that metric's unit.",
      samples: samplesPerSide((row, side) => row.exact?.[side] ?? null),
    },
  ];
}
