/** The report of another tool's results: the tool's figures, and their limits. */
import type { ForeignRun } from "../../../records/foreign/record.js";
import { CHART_ROWS_MAX, type ChartWithTable } from "../../chart.js";
import { logBounds } from "../../log-bounds.js";
import { section, table, tablesOf, text, type ReportContent } from "../../content.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type Table, withShort } from "../../table.js";

const QUALITY =
  "Low quality: order lost. These tools measure one program after the other, so the times include any drift of the machine. No row can fail a gate.";

const COLUMNS = ["source", "tool", "created_at", "bench", "sample", "ns"];

export function importContent(
  runs: readonly ForeignRun[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const all = runs.flatMap((run) => run.benches.map((bench) => ({ run, bench })));
  const tools = [...new Set(runs.map(({ tool }) => tool))].join(", ");
  const sections = runs.flatMap((run, index) =>
    section(
      `source-${index + 1}`,
      [run.source, run.source],
      [text(originOf(run)), ...table(importTable(run))],
    ),
  );
  return {
    kind: "import",
    question: title ?? "Imported results",
    answer: `${plural(all.length, "benchmark")} of ${tools}.`,
    notes: [QUALITY],
    goals: [],
    state: "fine",
    status: `Read from ${runs.map((run) => `${run.source} (${originOf(run)})`).join(", ")}.`,
    origins: [],
    chart: timesChart(all.map(({ bench }) => bench)),
    sections,
    tables: tablesOf(sections),
    data: { records: runs, labels: runs.map((_, index) => `import-${index + 1}`) },
    client: "client",
    records: runs,
    // One row per sample. A bench with only summary figures has one row with its mean, and no
    // sample number.
    csv: () => ({
      columns: COLUMNS,
      rows: all.flatMap(({ run: { source, tool, createdAt }, bench }) => {
        const { id, samplesNs, meanNs } = bench;
        const shared = [source, tool, createdAt, id];
        return samplesNs.length === 0
          ? [[...shared, null, meanNs]]
          : samplesNs.map((ns, index) => [...shared, index + 1, ns]);
      }),
    }),
    cases: () =>
      all.map(({ run, bench }) => ({
        suite: run.source,
        name: bench.id,
        seconds: bench.meanNs / 1e9,
        // Nothing was compared.
        outcome: "skipped",
        message: run.quality,
      })),
    families: () => [
      {
        name: "hearsay_import_operation_seconds",
        unit: "seconds",
        help: "Mean time of one call, as the tool measured it.",
        samples: all.map(({ run: { source, tool }, bench }) => ({
          labels: { source, tool, bench: bench.id },
          value: bench.meanNs / 1e9,
        })),
      },
    ],
  };
}

function originOf({ tool, createdAt, machine }: ForeignRun): string {
  return [tool, createdAt, machine].filter((each) => each !== null).join(" · ");
}

const timeText = (ns: number | null): string => formatValue(ns, "nanoseconds");

/** Mean of each benchmark with its shortest and longest sample. */
function timesChart(given: ForeignRun["benches"]): ChartWithTable | undefined {
  const benches = given.slice(0, CHART_ROWS_MAX);
  if (benches.length === 0) return undefined;
  const fastest = benches.reduce((least, each) => (each.meanNs < least.meanNs ? each : least));
  const values = benches.map(
    ({ meanNs, minNs, maxNs }) => [meanNs, minNs ?? meanNs, maxNs ?? meanNs] as const,
  );
  return {
    model: {
      id: "times",
      kind: "dots",
      title: "Time of one call",
      summary:
        benches.length < 2 ? "" : `The shortest is ${fastest.id}: ${timeText(fastest.meanNs)}`,
      x: {
        label: "time of one call, log scale",
        format: "nanoseconds",
        scale: "log",
        ...logBounds(values.flat().filter((each) => each > 0)),
      },
      rows: benches.map(({ id }) => id),
      series: [{ label: "mean, shortest and longest sample", style: 0, values }],
    },
    table: tableOf("Time of one call", benches, [
      ["Bench", ({ id }) => id],
      ["Mean", ({ meanNs }) => timeText(meanNs)],
    ]),
  };
}

function importTable({ tool, benches }: ForeignRun): Table {
  const table: Table = tableOf(`Time of one call, as ${tool} measured it`, benches, [
    ["Bench", ({ id }) => id],
    ["Samples", ({ count }) => String(count)],
    ["Mean", ({ meanNs }) => timeText(meanNs)],
    ["Deviation", ({ stddevNs }) => timeText(stddevNs)],
    ["Median", ({ medianNs }) => timeText(medianNs)],
    ["Least", ({ minNs }) => timeText(minNs)],
    ["Most", ({ maxNs }) => timeText(maxNs)],
  ]);
  return withShort(table, {
    Bench: "bench",
    Samples: "samples",
    Mean: "mean",
    Deviation: "deviation",
    Median: "median",
  });
}
