/**
 * The report of `hearsay bench`: speed-ups, times by size, and the method. A row is one benchmark at one size, and its
 * `arms` are its variants: WASM, TypeScript, C or a package. A row times either a single kernel or a complete gossip
 * round ("whole round"). The "main" kernels are those that such a round uses.
 *
 * Each timing is repeated in "rounds", which are no gossip rounds.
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
import { oldestFirst, quickNotes } from "../../heading.js";
import type { Csv } from "../../formats/csv.js";
import { formatCount } from "../../../shared/units.js";
import type { ChartWithTable } from "../../chart.js";
import { withoutEmpty } from "../../table.js";
import { factorText, formatValue, plural, pluralRange } from "../../format.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import { intervalText, speedupsChart } from "../../speedups.js";
import { roundsOf, type BenchRecord, type BenchRow } from "../../../records/bench/record.js";
import { capitalised } from "../../../shared/capital.js";
import { isSure } from "../../../shared/statistics/interval.js";
import { median } from "../../../shared/statistics/quantile.js";
import { sum } from "../../../shared/statistics/sum.js";
import { isWide, markLegend, ratioFact, type Ratio } from "../../ratio-words.js";
import { ONE_PROCESS_NOTE, speedupSentence } from "../round/account.js";
import { winnerText } from "../wasm/function-answer.js";
import { kernelsAnswer } from "../wasm/kernels-answer.js";
import { distributionChart } from "./distribution.js";
import {
  kernelName,
  kernelRatioChart,
  kernelSizeChart,
  mainRatios,
  mainRows,
  tsRatios,
} from "./kernels-chart.js";
import {
  accountBlocks,
  kernelTimesTable,
  roundTimesTable,
  speedupBlocks,
  timedRoundOf,
} from "./overview.js";
import {
  interruptedText,
  isWholeRound,
  kernelRounds,
  oneProcessNotes,
  restsOnOneProcess,
} from "./processes.js";
import { reconciliationChart } from "./reconciliation-chart.js";
import {
  baselineTable,
  benchTable,
  isCompared,
  isUnsettled,
  overviewRatios,
  overviewTable,
} from "./tables.js";
import { changeBlocks, throughputTable, timingNotes } from "./throughput.js";
import { roundAnswer, roundsCharts, roundsTable, wholeRounds } from "./whole-round.js";

/** With more kernel rows, the page folds their throughput, and only the main kernels get a distribution. */
const DETAILED_ROWS_MAX = 8;

/** The columns of the overview that name a row: its benchmark and its size. */
const NAME_COLUMNS = 2;

/** The rows of a report, grouped as its page and its terminal output need them. */
interface GroupedRows {
  /** The whole rounds, ordered by nodes and workers. The last one represents them in summaries. */
  readonly gossipRounds: readonly BenchRow[];
  /** All other rows, starting with the main kernels. */
  readonly kernels: readonly BenchRow[];
  readonly mainKernels: readonly BenchRow[];
  /** The kernels that get detailed tables. None if only whole rounds and the main kernels were run. */
  readonly detailedKernels: readonly BenchRow[];
  /** WASM's speed-ups in the main kernels and the last whole round. */
  readonly mainSpeedups: ReturnType<typeof mainRatios>;
  /** Whether the report opens with `mainSpeedups`. A single one would hide the other requested benchmarks. */
  readonly leadsWithMain: boolean;
}

/** @param records benches of one or more runs; newer ones replace rows of the same bench and size */
export function benchContent(
  records: readonly BenchRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const { sources, ...latest } = latestOf(records);
  const { rows } = latest;
  const grouped = groupRows(rows);
  const { gossipRounds } = grouped;
  const round = timedRoundOf(gossipRounds.at(-1));
  return {
    ...ofRecords(records, sectionsOf(sources, grouped)),
    kind: "bench",
    question:
      title ??
      `How fast are the kernels in WASM, compared with TypeScript${gossipRounds.length > 0 ? "" : ", C and packages"}?`,
    ...headlineOf(rows, grouped),
    notes: [
      ...(latest.isAnyReplaced
        ? ["Of benchmarks that several records have, the newest is shown."]
        : []),
      ...quickNotes(sources),
      ...timingNotes(rows),
      ...(round ? [`${speedupSentence(round).slice(0, -1)}, in one process.`] : []),
      ...oneProcessNotes(rows, sources.at(-1)?.status === "partial"),
    ],
    ...stateOf(sources, rows),
    chart: mainChart(rows, grouped),
    terminal: () => terminalBlocks(sources, grouped),
    csv: () => csvOf(records),
    cases: () => casesOf(records),
    families: () => metricFamiliesOf(records),
  };
}

/** The chart at the top of the page. */
function mainChart(rows: readonly BenchRow[], grouped: GroupedRows): ChartWithTable | undefined {
  if (grouped.leadsWithMain) {
    const alone =
      grouped.gossipRounds.length === 0 ? grouped.mainSpeedups : mainRatios(grouped.kernels);
    const work = alone.map((each) => ({
      ...each,
      name: `${each.name}, per ${each.operation}`,
    }));
    const summary =
      "Each kernel runs on data that is already in its backend's memory. A range beside a speed-up is its 95\u00a0% interval.";
    const texts = { id: "kernel-speedups", title: "Each kernel alone", summary };
    return speedupsChart(work, texts, "Work");
  }
  return rows.length === 1 ? distributionCharts(grouped)[0] : kernelRatioChart(rows);
}

function distributionCharts({ kernels, mainKernels }: GroupedRows): (ChartWithTable | undefined)[] {
  return (kernels.length <= DETAILED_ROWS_MAX ? kernels : mainKernels).map((row) => {
    const name = mainKernels.includes(row) ? kernelName(row.id) : undefined;
    const title = name === undefined ? row.id : `${capitalised(name)} alone`;
    return distributionChart(row, `${title}, size ${formatCount(row.size)}`);
  });
}

function groupRows(rows: readonly BenchRow[]): GroupedRows {
  const gossipRounds = wholeRounds(rows);
  const kernels = rows.filter((row) => !gossipRounds.includes(row));
  const mainKernels = mainRows(kernels);
  const otherKernels = kernels.filter((row) => !mainKernels.includes(row));
  const mainSpeedups = mainRatios(kernels, gossipRounds.at(-1));
  return {
    gossipRounds,
    kernels: [...mainKernels, ...otherKernels],
    mainKernels,
    detailedKernels: gossipRounds.length > 0 && otherKernels.length === 0 ? [] : kernels,
    mainSpeedups,
    leadsWithMain: mainSpeedups.length > 1,
  };
}

/** The headline (`answer`), and the tiles of key figures below it (`facts`). */
type Headline = Pick<ReportContent, "answer" | "facts" | "areFactsInTable">;

/** Summarises the speed-ups. If both backends ran the last whole round, the headline gives its times instead. */
function headlineOf(rows: readonly BenchRow[], grouped: GroupedRows): Headline {
  const { gossipRounds, mainSpeedups, leadsWithMain } = grouped;
  // The "" leaves the scope of the timing, such as "end to end", out of the headline.
  const speedups = leadsWithMain ? kernelsAnswer(mainSpeedups, "") : allSpeedupsHeadline(rows);
  // `roundAnswer` gives no `answer` unless both backends ran the round.
  const { answer = oneProcessAnswer(rows) ?? speedups.answer } = roundAnswer(gossipRounds.at(-1));
  const hasAccount = timedRoundOf(gossipRounds.at(-1)) !== undefined;
  return { ...speedups, answer, ...(hasAccount && { areFactsInTable: true }) };
}

/** What was measured, without a verdict, if no benchmark had more than one process. */
function oneProcessAnswer(rows: readonly BenchRow[]): string | undefined {
  const ratios = tsRatios(rows);
  if (ratios.length === 0 || !rows.every(restsOnOneProcess)) return undefined;
  const ratio = medianRatio(ratios);
  const subject =
    ratios.length === 1 ? ratios[0]!.name : `the median of ${ratios.length} benchmarks`;
  return `In one process, TypeScript took ${factorText(ratio)} times as long as WASM in ${subject}.`;
}

/** It includes the unclear ratios, as dropping them would inflate it. */
function medianRatio(ratios: readonly Ratio[]): number {
  return Math.exp(median(ratios.map(({ ratio }) => Math.log(ratio))));
}

function hasWrongVariant({ arms }: BenchRow): boolean {
  return arms.some(({ status }) => status === "wrong");
}

function stateOf(
  records: readonly BenchRecord[],
  rows: readonly BenchRow[],
): Pick<ReportContent, "state" | "status"> {
  const wrong = rows.filter(hasWrongVariant);
  if (wrong.length > 0) {
    const ids = [...new Set(wrong.map(({ id }) => id))];
    return {
      state: "wrong",
      status: `WRONG OUTPUT in ${ids.join(", ")}: variants whose result differs were not timed.`,
    };
  }
  const interrupted = records.findLast(({ status }) => status === "partial");
  return {
    state: interrupted ? "partial" : "fine",
    status: [...(interrupted ? [interruptedText(interrupted)] : []), comparedWords(rows)],
  };
}

function sectionsOf(records: readonly BenchRecord[], grouped: GroupedRows): Section[] {
  const { gossipRounds, kernels, mainKernels } = grouped;
  const times = table(throughputTable(kernels));
  const foldsTimes = kernels.length > DETAILED_ROWS_MAX && times.length > 0;
  // A single benchmark has its distribution at the top of the page.
  const distributions =
    kernels.length === 1 && gossipRounds.length === 0 ? [] : distributionCharts(grouped);
  return [
    ...section(
      "parts",
      ["In the round", "The kernels alone and in the round"],
      speedupBlocks(gossipRounds.at(-1), mainKernels),
    ),
    ...section(
      "throughput",
      ["Kernels", "Each kernel alone"],
      [
        ...charts("", distributions),
        ...(foldsTimes ? [folded("All benchmarks", times)] : times),
        ...changeBlocks(records.at(-1)?.previous, [...kernels, ...gossipRounds]),
      ],
    ),
    ...section(
      "round",
      ["Sizes", "The round by number of nodes and workers"],
      [...charts("narrow", roundsCharts(gossipRounds)), ...table(roundsTable(gossipRounds))],
    ),
    ...kernelSections(records, grouped),
    ...section("method", "Data and method", methodOf(records)),
  ];
}

function terminalBlocks(records: readonly BenchRecord[], grouped: GroupedRows): Block[] {
  const { gossipRounds, kernels, mainKernels, detailedKernels } = grouped;
  const { previous } = records.at(-1) ?? {};
  if (gossipRounds.length === 0) {
    // A long list has only the times of WASM, in its table of ratios. So the changes shown are the main kernels'.
    const timed = kernels.length <= DETAILED_ROWS_MAX ? kernels : mainKernels;
    const times = table(throughputTable(timed));
    const hasAllTimes = times.length > 0 && timed.length === kernels.length;
    return [...times, ...ratioBlocks(kernels, hasAllTimes), ...changeBlocks(previous, timed)];
  }
  const account = accountBlocks(gossipRounds.at(-1), mainKernels);
  const inAccount = account.length === 0 ? undefined : gossipRounds.at(-1);
  return [
    ...ratioBlocks(detailedKernels, false),
    ...account,
    ...table(kernelTimesTable(mainKernels)),
    ...table(roundTimesTable(gossipRounds, inAccount)),
    ...changeBlocks(previous, [...mainKernels, ...gossipRounds], inAccount),
  ];
}

/**
 * The tables of ratios, followed by their legend and a line for each variant that is not installed.
 * @param hasTimes whether another table has the times
 */
function ratioBlocks(rows: readonly BenchRow[], hasTimes: boolean): Block[] {
  // The answer has the speed-up of a single benchmark.
  const isSingle = rows.length === 1 && tsRatios(rows).length === 1;
  const overview = overviewTable(rows, { time: hasTimes, speedup: isSingle });
  const hasFigures = withoutEmpty(overview).columns.length > NAME_COLUMNS;
  const tables = [...table(hasFigures ? overview : undefined), ...table(baselineTable(rows))];
  const missing = rows.flatMap(({ arms: variants }) =>
    variants
      .filter(({ status }) => status === "missing")
      .map(({ name, note }) => `${name}: ${note}`),
  );
  const lines = [
    ...(tables.length > 0
      ? ["These are ratios of times: above 1× WASM is faster, below 1× it is slower."]
      : []),
    ...markLegend(overviewRatios(rows, !isSingle)),
    ...new Set(missing),
  ];
  return [...tables, ...lines.map((line) => text(line))];
}

const rowKey = ({ id, size }: BenchRow): string => `${id} ${size}`;

/** The newest row of each benchmark and size, and the records that have them, each with only those rows. */
function latestOf(records: readonly BenchRecord[]) {
  const sorted = oldestFirst(records);
  const latest = new Map(sorted.flatMap(({ rows }) => rows.map((row) => [rowKey(row), row])));
  const sources = sorted
    .map((record) => ({
      ...record,
      rows: record.rows.filter((row) => latest.get(rowKey(row)) === row),
    }))
    .filter(({ rows }) => rows.length > 0);
  const isAnyReplaced = sum(records, ({ rows }) => rows.length) > latest.size;
  return { rows: [...latest.values()], sources: latest.size > 0 ? sources : sorted, isAnyReplaced };
}

/** The headline gives the median speed-up, and the tiles give the highest and the lowest. */
function allSpeedupsHeadline(rows: readonly BenchRow[]): Headline {
  const ratios = tsRatios(rows).sort((a, b) => a.ratio - b.ratio);
  if (ratios.length === 0) {
    if (rows.some(hasWrongVariant))
      return { answer: "The results differ, so there is no speed-up." };
    // An unsettled variant was still getting faster when its timing ended, so it has no ratio.
    return rows.some(({ arms }) => arms.some(isUnsettled))
      ? { answer: "Cannot tell whether WASM or TypeScript is faster." }
      : { answer: "WASM was not compared with TypeScript." };
  }
  if (ratios.length === 1) {
    const found = kernelsAnswer(ratios, "");
    // Only the headline of a win has the ratio. If the interval is wide, it has that already.
    if (!isSure(ratios[0]!) || ratios[0]!.ratio < 1 || isWide(ratios[0]!)) return found;
    const answer = `${found.answer.slice(0, -1)} (${intervalText(ratios[0]!)}).`;
    return { ...found, answer, areFactsInTable: true };
  }
  const clearCount = ratios.filter(isSure).length;
  const ratio = medianRatio(ratios);
  return {
    answer:
      clearCount === 0
        ? `Too few rounds to decide whether WASM is faster in ${ratios.length} benchmarks.`
        : `${winnerText({ ratio, ci95: [null, null] })} (median of ${ratios.length} benchmarks).`,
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
  if (rows.length === 0) return "Nothing was timed.";
  const compared = rows.filter(isCompared);
  if (compared.length === rows.length) return "All results matched before timing.";
  if (compared.length === 0) return "Only one variant ran, so no results were compared.";
  return `For ${compared.length} of ${plural(rows.length, "benchmark")}, the variants' results were compared before timing, and matched.`;
}

/**
 * The overview, the chart of set reconciliation, and a section per kernel family, such as "merkle". If the report opens
 * with the main speed-ups, these sections fold their tables, and each family gets its own chart of ratios.
 */
function kernelSections(
  records: readonly BenchRecord[],
  { detailedKernels: rows, leadsWithMain }: GroupedRows,
): Section[] {
  if (rows.length === 0) return [];
  const families = Map.groupBy(rows, ({ id }) => id.split("/")[0]!);
  const curve = reconciliationChart(records.flatMap(({ reconciliation }) => reconciliation));
  const maybeFolded = (title: string, blocks: Block[]): Block[] =>
    leadsWithMain ? [folded(title, blocks)] : blocks;
  return [
    ...section(
      "overview",
      "Overview",
      maybeFolded("All benchmarks", [...table(overviewTable(rows)), ...table(baselineTable(rows))]),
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
        ...(leadsWithMain
          ? charts("wide", [kernelRatioChart(familyRows, `ratios-${family}`)])
          : []),
        ...charts(plotted.length === 1 ? "wide" : "narrow", plotted),
        ...maybeFolded(`Times for ${family}`, table(benchTable(family, familyRows))),
      ]);
    }),
  ];
}

function methodOf(records: readonly BenchRecord[]): Block[] {
  const rows = records.flatMap((record) => record.rows);
  const rounds = records.flatMap(kernelRounds);
  const blockTimes = new Set(records.map(({ blockMs }) => formatValue(blockMs, "duration")));
  const kernels = rows.filter((row) => !isWholeRound(row));
  // Older records lack `busyShare`, the load from other programs. The sentence on tinybench does not apply to them.
  const usedTinybench = rows.some(({ busyShare }) => busyShare !== undefined);
  const sentences = [
    "The results of each benchmark's variants were compared before timing.",
    usedTinybench &&
      "Each variant was warmed up until its speed settled. tinybench collected the samples; on Linux its clock stops while the thread waits for a core.",
    rounds.length > 0 &&
      `In each of ${pluralRange(rounds, "round")} the variants took turns in random order, for about ${[...blockTimes].join(" or ")} each.`,
    "The time per operation is the median over rounds.",
    usedTinybench &&
      "A kernel's sample is the mean of a batch of consecutive operations. A p99 needs 300 samples; a higher --rounds collects more.",
    "Ratios are geometric means over rounds, with Student's t confidence intervals.",
    kernels.length > 0 &&
      kernels.every((row) => row.processes >= roundsOf(row)) &&
      "Each round of a kernel ran in a fresh process, so its interval includes the differences between processes. It cannot cover a change of the machine's speed that outlasts the run.",
    wholeRounds(rows).length > 0 &&
      `The whole-round benchmark runs replica-sync with 4 updates and 10 % loss, timed in pairs of trials after a warm-up. Different sizes and numbers of workers are not paired. ${ONE_PROCESS_NOTE}`,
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

/** The data for the OpenMetrics format. */
function metricFamiliesOf(records: readonly BenchRecord[]): Family[] {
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
