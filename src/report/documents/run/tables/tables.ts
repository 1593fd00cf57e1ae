/**
 * The tables of a run report that follow its results table (ranking.ts), as data: the page and the Markdown summary
 * show the same ones. `definitionOf` looks up a measure's definition, and `valueOf` its statistics over the trials.
 */
import { MACHINE_TIMES } from "../../../../simulator/metrics/common.js";
import type { Summary } from "../../../../records/run/record.js";
import { COVERAGE_PERCENTS, timeToMeasure } from "../../../../simulator/metrics/coverage.js";
import { COMMON_MEASURES, measurePhrase } from "../../../../simulator/metrics/measures.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { formatCount } from "../../../../shared/units.js";
import { capitalised } from "../../../../shared/capital.js";
import { formatMean, formatValue, type Format } from "../../../format.js";
import { formatOf, NOT_MODELLED, unitText } from "../../../measure-words.js";
import type { Ratio } from "../../../ratio-words.js";
import { BACKEND_LOOKS, intervalText, speedupText } from "../../../speedups.js";
import { isRepetition } from "../questions/holding.js";
import { reachWords } from "../questions/reach-words.js";
import { isProgram, speedupOf, variantOf, type Run } from "../runs.js";
import { meanOf, missingText, shownNames, definitionOf, valueOf } from "../values.js";
import {
  withSigns,
  figureColumns,
  tableOf,
  type ColumnDefinition,
  type Table,
} from "../../../table.js";
import { resultsTableNames, meansTable } from "./ranking.js";
import { hasBothBackends } from "../answer/status.js";
import { MEAN_SIGNS } from "../../../legend.js";

/**
 * The rounds or time to reach each coverage level, for the runs that use this clock.
 * @param shownElsewhere measures to omit because another table shows them
 */
export function spreadTable(
  runs: readonly Run[],
  clock: "round" | "event",
  shownElsewhere: readonly string[] = [],
): Table {
  const clockRuns = runs.filter(({ record }) => record.scenario.clock.kind === clock);
  const percents = COVERAGE_PERCENTS.filter(
    (percent) =>
      !shownElsewhere.includes(`timeTo${percent}`) &&
      clockRuns.some((run) => valueOf(run, timeToMeasure(percent)) !== undefined),
  );
  const format = clock === "round" ? "number" : "duration";
  const unit = clock === "round" ? "Rounds" : "Simulated time";
  const { until, atEnd } = reachWords(clockRuns);
  const table = tableOf(
    `${unit} until ${until}: mean over trials, with its 95 % interval`,
    clockRuns,
    [
      ["Run", ({ label }) => label],
      ...percents.map((percent): ColumnDefinition<Run> => [
        `${percent} %`,
        (run) => coverageTimeText(run, valueOf(run, timeToMeasure(percent)), format),
      ]),
      [atEnd, (run) => formatValue(meanOf(run, "coverage"), "percent")],
      ["Trials", ({ trials }) => formatCount(trials.length)],
      ["Nodes", ({ record }) => formatCount(record.scenario.nodes)],
    ],
  );
  return withSigns(MEAN_SIGNS, table);
}

/** Formats the time to a coverage level, as a lower bound if the round limit stopped some trials first. */
function coverageTimeText(run: Run, summary: Summary | undefined, format: Format): string {
  const trials = run.trials.length;
  if (summary?.withheld) return NOT_MODELLED;
  if (summary === undefined || summary.mean === null) {
    // The text is a reason, such as "not within 260 s". It is the same for all levels, so any level's name will do.
    return trials === 0 ? "–" : missingText(run, "timeTo100");
  }
  const hitRoundLimit = run.limit !== undefined;
  const someTrialsFellShort = summary.count < trials;
  if (hitRoundLimit && someTrialsFellShort) {
    const withoutInterval: Summary = { ...summary, ci95: [null, null] };
    return `at least ${meanText(withoutInterval, format, trials)}`;
  }
  return meanText(summary, format, trials);
}

/** "17.2 ± 0.3", with the number of trials if some have no value. */
function meanText(summary: Summary | undefined, format: Format, trials: number): string {
  if (summary?.withheld) return NOT_MODELLED;
  if (summary === undefined || summary.mean === null) return trials === 0 ? "–" : "never";
  const [low, high] = summary.ci95;
  const half = low === null || high === null ? 0 : (high - low) / 2;
  return `${formatMean(summary.mean, half, format)}${summary.count < trials ? ` (${summary.count} of ${trials})` : ""}`;
}

/** A column of the cost table. */
interface Cost {
  readonly title: string;
  readonly text: (run: Run) => string;
  /** The measure whose mean the column shows, if it is a single one. */
  readonly name?: string;
}

const columnOfMeasure = (title: string, name: string, format?: Format): Cost => ({
  title,
  text: (run) => formatValue(meanOf(run, name), format ?? formatOf(definitionOf(run.record, name))),
  name,
});

/** Cost columns for models that spread a rumor, which count rumor messages and requests separately. */
const RUMOR_COSTS: readonly Cost[] = [
  columnOfMeasure("Rumor messages per node", "messagesPerNode"),
  columnOfMeasure("Redundant per node", "redundancy"),
  columnOfMeasure("Bytes per node", "bytesPerNode"),
  columnOfMeasure("Rumor messages", "messages", "count"),
  columnOfMeasure("Requests", "requests", "count"),
  columnOfMeasure("Lost", "lost", "count"),
];

/** Cost columns for user programs and models without a rumor, which count all messages together. */
const MESSAGE_COSTS: readonly Cost[] = [
  {
    title: "Messages per node",
    text: (run) => formatValue(allMessages(run, run.record.scenario.nodes), "number"),
  },
  columnOfMeasure("Bytes per node", "bytesPerNode"),
  { title: "Messages sent", text: (run) => formatValue(allMessages(run, 1), "count") },
];

/** Extra cost columns for nodes written in TypeScript, which count their payload and socket writes exactly. */
const SOCKET_COSTS: readonly Cost[] = [
  columnOfMeasure("Payload per node", "payloadBytesPerNode"),
  columnOfMeasure("Writes per node", "writesPerNode"),
];

/** Extra cost columns for networks with data centres (DCs). */
const DATA_CENTRE_COSTS: readonly Cost[] = [
  columnOfMeasure("Bytes between DCs", "crossDcBytes"),
  columnOfMeasure("Share", "crossDcShare"),
  columnOfMeasure("Bytes between racks", "crossRackBytes"),
];

/** A node's load is the messages that it sent and received. It is `observed` in one extra trial, the traced trial. */
const LOAD_COSTS = (["p50", "p99", "max"] as const).map((statistic): Cost => ({
  title: `Load ${statistic}`,
  text: ({ record }) => formatValue(record.observed?.load[statistic], "count"),
}));

const BUSIEST_SHARE: Cost = {
  title: "Load of busiest 1 %",
  text: ({ record }) => formatValue(record.observed?.load.topShare, "percent"),
};

/** Rumor messages plus requests per trial. `divisor` is the node count for a figure per node, or 1 for the total. */
function allMessages(run: Run, divisor: number): number | null {
  const rumorMessages = meanOf(run, "messages");
  return rumorMessages === null ? null : (rumorMessages + (meanOf(run, "requests") ?? 0)) / divisor;
}

/** @param shownElsewhere measures to omit because another table shows them */
export function costTable(runs: readonly Run[], shownElsewhere: readonly string[] = []): Table {
  const lacksRumorCounts = runs.some(
    (run) => isProgram(run) || run.record.scenario.omitted.includes("messages"),
  );
  const hasSockets = runs.some((run) => meanOf(run, "writesPerNode") !== null);
  const hasBusiestShare = runs.some(({ record }) => record.observed?.load.topShare !== undefined);
  const hasDataCentres = runs.some((run) => meanOf(run, "crossDcBytes") !== null);

  const traffic = [...(lacksRumorCounts ? MESSAGE_COSTS : RUMOR_COSTS)];
  if (hasSockets) traffic.push(...SOCKET_COSTS);
  const costs = [
    ...traffic.filter(({ name = "" }) => !shownElsewhere.includes(name)),
    ...LOAD_COSTS,
  ];
  if (hasBusiestShare) costs.push(BUSIEST_SHARE);
  if (hasDataCentres) costs.push(...DATA_CENTRE_COSTS);
  return tableOf(
    "Cost per node: means over trials. Load figures come from the traced trial, if there is one",
    runs,
    [
      ["Run", ({ label }) => label],
      ...costs.map(({ title, text }): ColumnDefinition<Run> => [title, text]),
    ],
  );
}

/** Compares the speed of the two backends. "Pairs" counts the timed pairs of trials, one on each backend. */
export function backendTable(runs: readonly Run[]): Table {
  const time = (backend: "wasm" | "ts", metric: string, format: Format) => (run: Run) => {
    const variant = variantOf(run, backend);
    return meanText(variant?.summary[metric], format, variant?.trials.length ?? 0);
  };
  const speedupCell = (text: (ratio: Ratio) => string) => (run: Run) =>
    speedupOf(run) ? text(speedupOf(run)!) : "–";
  // A column's fourth entry is its title in the terminal, which omits the columns without one.
  return tableOf("Time per trial on each backend: mean over trials, with its 95 % interval", runs, [
    ["Run", ({ label }) => label, "text", "Run"],
    ["Speed-up", speedupCell(speedupText), "deciding", "Speed-up"],
    ["95 % interval", speedupCell(intervalText), "figure", "95 % interval"],
    ["WASM", time("wasm", "elapsedMs", "duration"), "figure", "WASM"],
    ["TypeScript", time("ts", "elapsedMs", "duration"), "figure", "TypeScript"],
    ["WASM / node·round", time("wasm", "nsPerNodeRound", "nanoseconds")],
    ["TypeScript / node·round", time("ts", "nsPerNodeRound", "nanoseconds")],
    [
      "Same state",
      ({ record }) => agreementText(hasBothBackends(record) ? record.agreement.digestsEqual : null),
    ],
    ["Pairs", (run) => formatValue(speedupOf(run)?.rounds, "count")],
    ["Workers", ({ record }) => formatValue(record.arms[0]?.workers, "count")],
    [
      "Memory per node",
      (run) => formatValue((variantOf(run, "wasm") ?? variantOf(run, "ts"))?.bytesPerNode, "bytes"),
    ],
  ]);
}

/** A digest is a hash of a trial's state, which must be equal on both backends. */
function agreementText(digestsEqual: boolean | null): string {
  if (digestsEqual === null) return "not compared";
  return digestsEqual ? "yes" : "NO, digests differ";
}

/** The standard measures that are listed alongside a model's own. */
const STANDARD_DETAILS = [
  "timeTo99",
  "timeTo100",
  "bytesPerNode",
  "crossDcBytes",
  "crossDcShare",
  "crossRackShare",
  "joulesPerNode",
];

/** Whether the simulator defines this measure for all models. */
const isCommon = (name: string): boolean =>
  COMMON_MEASURES.some((measure) => measure.name === name);

/** The measures for the table "Other measures": the model's own and STANDARD_DETAILS, if not yet shown. */
export function detailNames(run: Run): string[] {
  const { measures = {} } = run.record;
  const inResultsTable = resultsTableNames([run]);
  const isModelsOwn = (name: string): boolean =>
    Object.hasOwn(measures, name) && (!isCommon(name) || isUserDeclared(run, name));
  const candidates = shownNames(run)
    .filter((name) => STANDARD_DETAILS.includes(name) || isModelsOwn(name))
    .filter((name) => !inResultsTable.includes(name));
  const hasNonZeroValue = (name: string): boolean =>
    valueOf(run, name)!.mean !== null && valueOf(run, name)!.max !== 0;
  // A user's measure is listed even if it is 0, unless it only repeats what another measure says.
  const isWorthListing = (name: string): boolean =>
    isUserDeclared(run, name) ? !isRepetition(run, name) : hasNonZeroValue(name);
  return candidates.filter(isWorthListing);
}

/** Whether the user declared this measure, either directly or through a condition that the model waits for. */
function isUserDeclared({ record }: Run, name: string): boolean {
  const { isDeclared, condition } = definitionOf(record, name);
  return isDeclared === true || condition !== undefined;
}

export function detailTable(run: Run): Table {
  const names = detailNames(run);
  const zeros = names.some((name) => isUserDeclared(run, name)) ? "" : ", excluding zeros";
  return meansTable(`Other measures of this run${zeros}`, "Other measures", run, names);
}

/**
 * Every measure that applies to a run. Simulated values appear once, and wall times once per backend.
 * @param hasTimes whether to include wall times
 */
export function metricsTable(run: Run, hasTimes = true): Table {
  const rowOf = (onBackend: Run, name: string, suffix = ""): string[] => {
    const measure = definitionOf(run.record, name);
    const summary = valueOf(onBackend, name)!;
    const { count, mean, stddev, min, p50, p90, p99, max } = summary;
    const [low, high] = possibleInterval(summary, measure.unit === "share");
    return [
      `${capitalised(measurePhrase(measure))}${suffix}`,
      ...[mean, low, high, stddev, min, p50, p90, p99, max].map((value) =>
        value === null ? "–" : unitText(measure, value),
      ),
      formatCount(count),
      name,
    ];
  };
  const simulatedRows = shownNames(run)
    .filter((name) => !MACHINE_TIMES.includes(name))
    .map((name) => rowOf(run, name));
  // A record has one "arm" of results per backend. A run's `variant` is the arm from which its values are read.
  const wallTimeRows = run.record.arms.flatMap((arm) =>
    MACHINE_TIMES.filter((name) => hasTimes && name in arm.summary).map((name) =>
      rowOf({ ...run, variant: arm }, name, `, ${BACKEND_LOOKS[arm.backend].label}`),
    ),
  );
  return {
    caption: `${run.label}: all metrics across trials`,
    columns: figureColumns(
      "Metric",
      "Mean",
      "95 % from",
      "95 % to",
      "Std. dev.",
      "Min",
      "p50",
      "p90",
      "p99",
      "Max",
      "Trials",
      "Name in goals",
    ),
    rows: [...simulatedRows, ...wallTimeRows],
  };
}
