/** The report for results imported from another benchmarking tool. */
import type { ForeignRun } from "../../../records/foreign/record.js";
import { logAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable } from "../../chart.js";
import { section, table, tablesOf, text, type ReportContent } from "../../content.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type Table } from "../../table.js";

const QUALITY_WARNING =
  "Low quality: sample order is unknown. These tools measure one program after the other, so the times include any drift in machine speed. These results cannot fail a gate.";

const CSV_COLUMNS = ["source", "tool", "created_at", "bench", "sample", "ns"];

export function importContent(
  runs: readonly ForeignRun[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const all = runs.flatMap((run) => run.benches.map((bench) => ({ run, bench })));
  const tools = [...new Set(runs.map(({ tool }) => tool))].join(", ");
  const sections = runs.flatMap((run, index) =>
    section(`source-${index + 1}`, run.source, [text(originOf(run)), ...table(importTable(run))]),
  );
  return {
    kind: "import",
    question: title ?? "Imported results",
    ...answerOf(
      all.map(({ bench }) => bench),
      tools,
    ),
    notes: [QUALITY_WARNING],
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
      columns: CSV_COLUMNS,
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
function timesChart(benches: ForeignRun["benches"]): ChartWithTable | undefined {
  if (benches.length === 0) return undefined;
  const values = benches.map(
    ({ meanNs, minNs, maxNs }) => [meanNs, minNs ?? meanNs, maxNs ?? meanNs] as const,
  );
  const x = logAxis(
    "time per call",
    "nanoseconds",
    values.flat().filter((each) => each > 0),
  );
  const series = [{ label: "mean, shortest and longest sample", style: 0, values }];
  const texts = { id: "times", title: "Time per call", summary: "Further left is faster." };
  return withTable(
    {
      ...texts,
      kind: "dots",
      range: "range of the samples",
      x,
      rows: benches.map(({ id }) => id),
      series,
    },
    "Benchmark",
  );
}

function importTable({ tool, benches }: ForeignRun): Table {
  return tableOf(`Time per call, as measured by ${tool}`, benches, [
    ["Benchmark", ({ id }) => id, "text", "benchmark"],
    ["Samples", ({ count }) => String(count), "figure", "samples"],
    ["Mean", ({ meanNs }) => timeText(meanNs), "figure", "mean"],
    ["Deviation", ({ stddevNs }) => timeText(stddevNs), "figure", "deviation"],
    ["Median", ({ medianNs }) => timeText(medianNs), "figure", "median"],
    ["Min", ({ minNs }) => timeText(minNs)],
    ["Max", ({ maxNs }) => timeText(maxNs)],
  ]);
}

/** The headline gives the shortest and the longest mean. It names no winner, because the samples are not paired. */
function answerOf(
  benches: ForeignRun["benches"],
  tools: string,
): Pick<ReportContent, "answer" | "facts"> {
  const sorted = benches.toSorted((a, b) => a.meanNs - b.meanNs);
  const fastestAndSlowest = [...new Set([...sorted.slice(0, 1), ...sorted.slice(-1)])];
  const times = fastestAndSlowest.map(({ meanNs }) => timeText(meanNs)).join(" to ");
  const verb = benches.length === 1 ? "takes" : "take";
  const timesClause = times === "" ? "" : ` ${verb} ${times} per call`;
  return {
    answer: `${plural(benches.length, "benchmark")} from ${tools}${timesClause}.`,
    facts: fastestAndSlowest.map(({ id, meanNs }) => ({ name: id, unit: "ns", value: meanNs })),
  };
}
