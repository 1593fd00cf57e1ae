/** The tables of a report, as data: the page and the Markdown summary show the same ones. */
import type { Summary } from "../../../records/run/record.js";
import { possibleInterval } from "../../../simulator/metrics/summary.js";
import { formatCount } from "../../../shared/units.js";
import { formatMean, formatValue, type Format } from "../../format.js";
import { describeMetric, milestoneName, milestonesOf } from "../../metrics.js";
import { isProgram, meanOf, speedupOf, spreadsNothing, summaryOf, type Run } from "./runs.js";
import { isReplaced, metricText } from "./values.js";
import { figureColumns, type Table } from "../../table.js";
import { hasBothBackends } from "./status.js";

/** Rounds or times to shares of the nodes, for the runs of one kind of clock. */
export function spreadTable(runs: readonly Run[], clock: "round" | "event"): Table {
  const own = runs.filter(({ record }) => record.scenario.clock.kind === clock);
  const names = own.flatMap(({ arm }) => Object.keys(arm?.summary ?? {}));
  const percents = milestonesOf(names.filter((name) => name.startsWith(milestonePrefix(clock))));
  const format = clock === "round" ? "number" : "duration";
  const unit = clock === "round" ? "Rounds" : "Simulated time";
  return {
    caption: `${unit} until a share of all nodes is informed: mean over trials, with its 95 % interval`,
    columns: [
      ...figureColumns("Run", ...percents.map((percent) => `${percent} %`)),
      { title: "Informed at the end", align: "right" },
      { title: "Trials", align: "right" },
      { title: "Nodes", align: "right" },
    ],
    rows: own.map((run) => [
      run.label,
      ...percents.map((percent) =>
        spreadText(run, summaryOf(run, milestoneName(clock, percent)), format),
      ),
      formatValue(meanOf(run, "coverage"), "percent"),
      formatCount(run.trials.length),
      formatCount(run.record.scenario.nodes),
    ]),
  };
}

function milestonePrefix(clock: "round" | "event"): string {
  return clock === "round" ? "roundsTo" : "latencyMsTo";
}

/** What a run that was cut short has not reached, it might have. */
function spreadText({ record, trials }: Run, summary: Summary | undefined, format: Format): string {
  const text = meanText(summary, format, trials.length);
  return text === "never" && record.status === "partial" ? "not yet" : text;
}

/** "17.2 ± 0.3", and in how many trials where some never got there. */
function meanText(summary: Summary | undefined, format: Format, trials: number): string {
  if (summary === undefined || summary.mean === null) return trials === 0 ? "–" : "never";
  const [low, high] = summary.ci95;
  const half = low === null || high === null ? 0 : (high - low) / 2;
  return `${formatMean(summary.mean, half, format)}${summary.count < trials ? ` (${summary.count} of ${trials})` : ""}`;
}

type Cost = readonly [title: string, cell: (run: Run) => string];

const metricCost = (title: string, name: string, format?: Format): Cost => [
  title,
  (run) => formatValue(meanOf(run, name), format ?? describeMetric(name).format),
];

const COPY_COSTS: readonly Cost[] = [
  metricCost("Copies per node", "messagesPerNode"),
  metricCost("Redundant per node", "redundancy"),
  metricCost("Bytes per node", "bytesPerNode"),
  metricCost("Copies sent", "messages", "count"),
  metricCost("Requests", "requests", "count"),
  metricCost("Lost", "lost", "count"),
];

/** Beside a program, the copies and requests of a model count together. */
const MESSAGE_COSTS: readonly Cost[] = [
  [
    "Messages per node",
    (run) => formatValue(allMessages(run, run.record.scenario.nodes), "number"),
  ],
  metricCost("Bytes per node", "bytesPerNode"),
  ["Messages sent", (run) => formatValue(allMessages(run, 1), "count")],
  metricCost("Lost", "lost", "count"),
];

function allMessages(run: Run, per: number): number | null {
  const copies = meanOf(run, "messages");
  return copies === null ? null : (copies + (meanOf(run, "requests") ?? 0)) / per;
}

/** Labels of a program's metrics; "" leaves one out. */
const OF_PROGRAMS: Readonly<Record<string, string>> = {
  messagesPerNode: "Messages that a node sends",
  messages: "Messages, all nodes",
  lost: "Messages lost on the way, all nodes",
  requests: "",
  redundancy: "",
};

export function costTable(runs: readonly Run[]): Table {
  const costs = runs.some(isProgram) ? MESSAGE_COSTS : COPY_COSTS;
  const hasTop = runs.some(({ record }) => record.observed?.load.topShare !== undefined);
  const hasZones = runs.some((run) => meanOf(run, "crossDcBytes") !== null);
  return {
    caption: "What a node pays: means over trials and, where a trial was traced, its load",
    columns: figureColumns(
      "Run",
      ...costs.map(([title]) => title),
      "Load p50",
      "Load p99",
      "Load max",
      ...(hasTop ? ["Load of busiest 1 %"] : []),
      ...(hasZones ? ["Bytes between DCs", "Share", "Bytes between racks"] : []),
    ),
    rows: runs.map((run) => [
      run.label,
      ...costs.map(([, cell]) => cell(run)),
      ...(["p50", "p99", "max"] as const).map((name) =>
        formatValue(run.record.observed?.load[name], "count"),
      ),
      ...(hasTop ? [formatValue(run.record.observed?.load.topShare, "percent")] : []),
      ...(hasZones
        ? ["crossDcBytes", "crossDcShare", "crossRackBytes"].map((name) =>
            formatValue(meanOf(run, name), describeMetric(name).format),
          )
        : []),
    ]),
  };
}

export function backendTable(runs: readonly Run[]): Table {
  return {
    caption: "Time of one trial on each backend: mean over trials, with its 95 % interval",
    columns: figureColumns(
      "Run",
      "Speed-up",
      "95 % interval",
      "WASM",
      "TypeScript",
      "WASM / node·round",
      "TypeScript / node·round",
      "Same state",
      "Pairs",
      "Workers",
      "Bytes per node",
    ),
    rows: runs.map((run) => {
      const { arms, agreement } = run.record;
      const [wasm, ts] = (["wasm", "ts"] as const).map((backend) =>
        arms.find((arm) => arm.backend === backend),
      );
      const speedup = speedupOf(run);
      const [low, high] = speedup?.ci95 ?? [null, null];
      return [
        run.label,
        formatValue(speedup?.ratio, "ratio"),
        low === null || high === null
          ? "–"
          : `${formatValue(low, "number")} to ${formatValue(high, "ratio")}`,
        ...[wasm, ts].map((arm) =>
          meanText(arm?.summary["elapsedMs"], "duration", arm?.trials.length ?? 0),
        ),
        ...[wasm, ts].map((arm) =>
          meanText(arm?.summary["nsPerNodeRound"], "nanoseconds", arm?.trials.length ?? 0),
        ),
        agreementText(hasBothBackends(run.record) ? agreement.digestsEqual : null),
        formatValue(speedup?.rounds, "count"),
        formatValue(arms[0]?.workers, "count"),
        formatValue((wasm ?? ts)?.bytesPerNode, "bytes"),
      ];
    }),
  };
}

function agreementText(digestsEqual: boolean | null): string {
  if (digestsEqual === null) return "not compared";
  return digestsEqual ? "yes" : "NO, digests differ";
}

/** Every metric of one run; what both backends share stands once, times per backend. */
export function metricsTable(run: Run): Table {
  const timed = new Set(["elapsedMs", "nsPerNodeRound"]);
  // Of a rumor that does not exist.
  const untold = new Set(spreadsNothing(run) ? ["coverage", "residue"] : []);
  const rows: string[][] = [];
  for (const arm of run.record.arms) {
    for (const [name, summary] of Object.entries(arm.summary)) {
      const isTime = timed.has(name);
      if ((!isTime && arm !== run.arm) || isReplaced(run, name) || untold.has(name)) continue;
      const { label: usual, format } = metricText(run.record, name);
      const label = (isProgram(run) ? OF_PROGRAMS[name] : undefined) ?? usual;
      if (label === "") continue;
      const suffix = isTime ? `, ${arm.backend === "wasm" ? "WASM" : "TypeScript"}` : "";
      const { count, mean, stddev, min, p50, p90, p99, max } = summary;
      const [low, high] = possibleInterval(summary, format === "percent");
      rows.push([
        `${label}${suffix}`,
        ...[mean, low, high, stddev, min, p50, p90, p99, max].map((value) =>
          formatValue(value, format),
        ),
        formatCount(count),
      ]);
    }
  }
  return {
    caption: `${run.label}: every metric over its trials`,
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
    ),
    rows,
  };
}
