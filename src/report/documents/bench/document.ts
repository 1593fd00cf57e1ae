/**
 * The report of the kernel benchmarks: speed-ups, times by size, and the method. A row is one benchmark at one size,
 * and its `arms` are its variants: WASM, TypeScript, C or a package. A "whole round" is a benchmark of a complete
 * gossip round, and the "main" kernels are those that it uses. Other "rounds" are the repetitions of a timing.
 */
import {
  charts,
  folded,
  ofRecords,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { quickNotes } from "../../heading.js";
import type { Csv } from "../../formats/csv.js";
import { formatValue, plural } from "../../format.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import { speedupsChart } from "../../speedups.js";
import type { BenchRecord, BenchRow } from "../../../records/bench/record.js";
import { median } from "../../../shared/statistics/quantile.js";
import { isSure, ratioFact } from "../../ratio-words.js";
import { winnerText } from "../wasm/function-answer.js";
import { kernelsAnswer } from "../wasm/kernels-answer.js";
import {
  kernelRatioChart,
  kernelSizeChart,
  mainRatios,
  mainRows,
  tsRatios,
} from "./kernels-chart.js";
import { reconciliationChart } from "./reconciliation-chart.js";
import {
  baselineTable,
  benchTable,
  isChance,
  isCompared,
  isUnsettled,
  overviewTable,
  overviewVariants,
  CHANCE,
  CHANCE_MEANING,
} from "./tables.js";
import { changeBlocks, throughputBlocks, timingNotes } from "./throughput.js";
import { roundAnswer, roundsCharts, roundsTable, wholeRounds } from "./whole-round.js";

/** With more rows, the terminal shows the throughput only of the kernels that a round uses. */
const DETAILED_ROWS_MAX = 8;

/**
 * Splits the rows into whole `rounds`, ordered by nodes and workers, and single `kernels`. The headline is about the
 * last whole round if both backends ran it, else about the main speed-ups, else about all rows. The main speed-ups lead
 * only if there are several, because a headline about a single one would hide the other requested benchmarks.
 * @param records benches of one or more runs; later ones replace rows of the same bench and size
 */
export function benchContent(
  records: readonly BenchRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const rows = latestRows(records);
  const wrong = rows.filter(({ arms }) => arms.some(({ status }) => status === "wrong"));
  const isPartial = records.some(({ status }) => status === "partial");
  const rounds = wholeRounds(rows);
  const kernels = rows.filter((row) => !rounds.includes(row));
  const mainSpeedups = mainRatios(kernels, rounds.at(-1));
  const orderedKernels = [...new Set([...mainRows(kernels), ...kernels])];
  const throughput = (shown: readonly BenchRow[]): Block[] => [
    ...throughputBlocks(shown),
    ...changeBlocks(records.at(-1)?.previous, shown),
  ];
  const hasFewKernels = kernels.length <= DETAILED_ROWS_MAX;
  // Omit the detailed tables if only whole rounds and the main kernels were run.
  const detailedKernels =
    rounds.length > 0 && kernels.length === mainRows(kernels).length ? [] : kernels;
  const leadsWithMain = mainSpeedups.length > 1;
  const allTimes = throughput([...orderedKernels, ...rounds.toReversed()]);
  const sections = [
    ...section("round", "The whole round", [
      ...charts("narrow", roundsCharts(rounds)),
      ...table(roundsTable(rounds)),
    ]),
    ...section(
      "throughput",
      "Time and throughput",
      hasFewKernels || allTimes.length === 0 ? allTimes : [folded("All benchmarks", allTimes)],
    ),
    ...kernelSections(records, detailedKernels, leadsWithMain),
    ...section("method", "Data and method", methodOf(records)),
  ];
  return {
    ...ofRecords(records, sections),
    kind: "bench",
    question:
      title ??
      `How fast are the kernels in WASM, compared with TypeScript${rounds.length > 0 ? "" : ", C and packages"}?`,
    ...(leadsWithMain ? kernelsAnswer(mainSpeedups, "") : answerOf(rows)),
    // Overwrites the `answer` of the line above, if there is a whole round to report. The tiles (`facts`) stay.
    ...roundAnswer(rounds.at(-1)),
    notes: [...quickNotes(records), ...timingNotes(rows)],
    state: wrong.length > 0 ? "wrong" : isPartial ? "partial" : "fine",
    status:
      wrong.length > 0
        ? `WRONG OUTPUT in ${[...new Set(wrong.map(({ id }) => id))].join(", ")}: those variants were not timed.`
        : [
            `${plural(rows.length, "benchmark")}${isPartial ? ", interrupted" : ""}.`,
            comparedWords(rows),
          ],
    chart: leadsWithMain
      ? speedupsChart(
          mainSpeedups,
          "Each kernel runs alone, on data that is already in its backend's memory.",
        )
      : kernelRatioChart(rows),
    terminal: () => [
      ...terminalBlocks(detailedKernels),
      ...throughput([...(hasFewKernels ? orderedKernels : mainRows(kernels)), ...rounds.slice(-1)]),
      ...(rounds.length === 0 ? [] : [text("Time per round, by node and worker count:", "lead")]),
      ...table(roundsTable(rounds)),
    ],
    csv: () => csvOf(records),
    cases: () => casesOf(records),
    families: () => familiesOf(records),
  };
}

function terminalBlocks(rows: readonly BenchRow[]): Block[] {
  if (rows.length === 0) return [];
  const overview = overviewTable(rows);
  const mayBeChance = rows.flatMap(overviewVariants).some(isChance);
  const missing = rows.flatMap(({ arms: variants }) =>
    variants
      .filter(({ status }) => status === "missing")
      .map(({ name, note }) => `${name}: ${note}`),
  );
  const lines = [
    "Ratios compare times: above 1×, WASM is faster.",
    ...(mayBeChance ? [`${CHANCE} means ${CHANCE_MEANING}.`] : []),
    ...new Set(missing),
  ];
  return [...table(overview), ...table(baselineTable(rows)), ...lines.map((line) => text(line))];
}

function latestRows(records: readonly BenchRecord[]): readonly BenchRow[] {
  const latest = new Map<string, BenchRow>();
  for (const { rows } of records) for (const row of rows) latest.set(`${row.id} ${row.size}`, row);
  return [...latest.values()];
}

/** The headline gives the median speed-up, and the tiles give the highest and the lowest. */
function answerOf(rows: readonly BenchRow[]): Pick<ReportContent, "answer" | "facts"> {
  const ratios = tsRatios(rows).sort((a, b) => a.ratio - b.ratio);
  if (ratios.length === 0) {
    return rows.some(({ arms }) => arms.some(isUnsettled))
      ? { answer: "Cannot tell whether WASM or TypeScript is faster." }
      : { answer: "WASM was not compared with TypeScript." };
  }
  if (ratios.length === 1) return kernelsAnswer(ratios, "");
  const clearCount = ratios.filter(isSure).length;
  // Include undecided ratios: they are close to 1, so dropping them would inflate the median.
  const ratio = Math.exp(median(ratios.map((each) => Math.log(each.ratio))));
  return {
    answer:
      clearCount === 0
        ? `Too few rounds to decide whether WASM is faster in ${ratios.length} benchmarks.`
        : `${winnerText({ ratio })} (median of ${ratios.length} benchmarks).`,
    facts: [
      ratioFact("Highest WASM speed-up", ratios.at(-1)!, ratios.at(-1)!.name),
      ratioFact("Lowest WASM speed-up", ratios[0]!, ratios[0]!.name),
      {
        name: "Benchmarks with a clear result",
        unit: "count",
        value: clearCount,
        total: ratios.length,
      },
    ],
  };
}

/** States which results were compared. A single variant has nothing to be compared with. */
function comparedWords(rows: readonly BenchRow[]): string {
  const compared = rows.filter(isCompared);
  if (compared.length === rows.length) return "All results were compared before timing.";
  if (compared.length === 0) return "Only one variant ran, so no results were compared.";
  return `For ${compared.length} of them, the variants' results were compared before timing.`;
}

/**
 * The overview, the chart of set reconciliation, and a section per kernel family, such as "merkle".
 * @param byFamily adds a ratio chart per family and folds the tables, for reports that lead with the main speed-ups
 */
function kernelSections(
  records: readonly BenchRecord[],
  rows: readonly BenchRow[],
  byFamily: boolean,
): Section[] {
  if (rows.length === 0) return [];
  const families = Map.groupBy(rows, ({ id }) => id.split("/")[0]!);
  const curve = reconciliationChart(records.flatMap(({ reconciliation }) => reconciliation));
  const foldIfByFamily = (title: string, blocks: Block[]): Block[] =>
    byFamily ? [folded(title, blocks)] : blocks;
  return [
    ...section(
      "overview",
      "Overview",
      foldIfByFamily("All benchmarks", [
        ...table(overviewTable(rows)),
        ...table(baselineTable(rows)),
      ]),
    ),
    ...section(
      "sets",
      ["Set reconciliation", "Finding the difference between two sets"],
      charts("wide", [curve]),
    ),
    ...[...families].flatMap(([family, familyRows]) => {
      const ids = [...new Set(familyRows.map(({ id }) => id))];
      const plotted = ids.map((id) => kernelSizeChart(id, familyRows));
      return section(family, family, [
        ...(byFamily ? charts("wide", [kernelRatioChart(familyRows, `ratios-${family}`)]) : []),
        ...charts(plotted.length === 1 ? "wide" : "narrow", plotted),
        ...foldIfByFamily(`Times for ${family}`, table(benchTable(family, familyRows))),
      ]);
    }),
  ];
}

function methodOf([first]: readonly BenchRecord[]): Block[] {
  if (first === undefined) return [];
  const { rounds: repetitions, blockMs, rows } = first;
  const sentences = [
    "The results of each benchmark's variants were compared before timing.",
    rows.some(({ busyShare }) => busyShare !== undefined) &&
      "Each variant was warmed up until its speed settled. tinybench collected the samples; on Linux its clock stops while the thread waits for a core.",
    `In each of ${plural(repetitions, "round")} the variants took turns in random order, for about ${formatValue(blockMs, "duration")} each. The time per operation is the median over rounds.`,
    "Ratios are geometric means over rounds, with Student's t confidence intervals.",
    "The intervals do not include the differences between processes, which hearsay compare wasm ts measures.",
    wholeRounds(rows).length > 0 &&
      "The whole round is replica-sync with 4 updates and 10 % loss, timed in pairs of trials after a warm-up. Different sizes and numbers of workers are not paired.",
  ];
  return [{ kind: "downloads" }, text(sentences.filter(Boolean).join(" "))];
}

const COLUMNS = [
  "record",
  "created_at",
  "bench",
  "scope",
  "size",
  "arm",
  "status",
  "digest",
  "round",
  "ns_per_operation",
];

/** One CSV row per variant and timing round. */
function csvOf(records: readonly BenchRecord[]): Csv {
  const rows = records.flatMap(({ id, createdAt, rows: all }) =>
    all.flatMap((row) =>
      row.arms.flatMap(({ name, status, digest, nsPerOperation }) => {
        const variant = [id, createdAt, row.id, row.scope, row.size, name, status, digest];
        return nsPerOperation.length === 0
          ? [[...variant, null, null]]
          : nsPerOperation.map((time, round) => [...variant, round + 1, time]);
      }),
    ),
  );
  return { columns: COLUMNS, rows };
}

const OUTCOMES = { wrong: "failure", timed: "passed", missing: "skipped" } as const;

function casesOf(records: readonly BenchRecord[]): JunitCase[] {
  return records.flatMap(({ rows }) =>
    rows.flatMap((row) =>
      row.arms.map((variant): JunitCase => ({
        suite: row.id,
        name: `${variant.name}, size ${row.size}`,
        // Time of one operation: no other time of a bench is meaningful.
        seconds: (variant.summary?.p50 ?? 0) / 1e9,
        outcome: OUTCOMES[variant.status],
        message: variant.status === "timed" ? "" : (variant.note ?? variant.status),
      })),
    ),
  );
}

/** The OpenMetrics metric families. They are unrelated to the kernel families above. */
function familiesOf(records: readonly BenchRecord[]): Family[] {
  const variants = records.flatMap(({ id: record, rows }) =>
    rows.flatMap((row) =>
      row.arms.map((variant) => {
        const { id: bench, scope, size } = row;
        const labels = { record, bench, scope, size: String(size), arm: variant.name };
        // Whether a variant is correct is known only if it ran, and its result was compared with another's.
        return { labels, variant, isKnown: isCompared(row) && variant.status !== "missing" };
      }),
    ),
  );
  return [
    {
      name: "hearsay_bench_operation_seconds",
      help: "Time of one operation, median over rounds.",
      samples: variants.map(({ labels, variant: { summary } }) => {
        return { labels, value: summary === null ? null : summary.p50 / 1e9 };
      }),
    },
    {
      name: "hearsay_bench_over_wasm_ratio",
      help: "Time divided by the time of WASM, paired by round.",
      samples: variants.map(({ labels, variant }) => ({
        labels,
        value: variant.overWasm?.ratio ?? null,
      })),
    },
    {
      name: "hearsay_bench_correct",
      help: "1 if the variant's result was correct, otherwise 0.",
      samples: variants.map(({ labels, variant, isKnown }) => {
        return { labels, value: isKnown ? Number(variant.status !== "wrong") : null };
      }),
    },
  ];
}
