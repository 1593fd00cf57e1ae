/** What a sweep prints at its end: a row for each combination, its values first, then what came out. */
import type { SweepRecord, SweptRun } from "../../../records/sweep/record.js";
import { measuresOf, type Measure } from "../../../simulator/metrics/measures.js";
import { goalValueText, worstState } from "../../../simulator/metrics/goals.js";
import { findProtocol } from "../../../protocols/registry.js";
import { formatBytes, formatDuration, formatShare, trimmed } from "../../../shared/units.js";
import { sweepMeasures } from "../../../report/documents/sweep/combinations.js";
import { sweepContent } from "../../../report/documents/sweep/document.js";
import { renderTable, wrapped } from "../../terminal/table.js";
import type { Column } from "../../../report/table.js";

/** More rows push each other off the screen; the record and the page have them all. */
const ROWS_MAX = 40;
/** Measures beside the goals: what does not fit into 80 columns is in the record. */
const MEASURES_MAX = 4;

export function renderSweep(record: SweepRecord): string {
  const { settings, runs } = record;
  const goals = runs[0]?.goals ?? [];
  const measures = measuresShown(record);
  const columns: Column[] = [
    ...settings.map(({ name }) => ({ title: name, align: "right" as const })),
    ...goals.map(({ measure, of }) => ({
      title: of === "mean" ? measure : `${of}(${measure})`,
      align: "right" as const,
    })),
    ...measures.map(({ name }) => ({ title: name, align: "right" as const })),
    ...(goals.length === 0 ? [] : [{ title: "goals", align: "left" as const }]),
  ];
  const rows = runs
    .slice(0, ROWS_MAX)
    .map((run) => [
      ...run.values.map(valueText),
      ...(run.goals ?? []).map((goal) => goalValueText({ ...goal, ci95: [null, null] })),
      ...measures.map((measure) => meanText(run, measure)),
      ...(run.goals === undefined ? [] : [worstState(run.goals)]),
    ]);
  const more =
    runs.length > ROWS_MAX ? `\n${runs.length - ROWS_MAX} more rows are in the record` : "";
  const { answer, notes } = sweepContent([record]);
  return `${renderTable(columns, rows)}${more}\n\n${[answer, ...notes].map(wrapped).join("\n")}`;
}

export function valueText(value: number | string | boolean): string {
  if (typeof value !== "number") return String(value);
  return Number.isInteger(value) ? trimmed(value) : String(value);
}

/** The weightiest that a direction is good for and that the goals do not show already. */
function measuresShown(record: SweepRecord): readonly Measure[] {
  const { scenario, runs } = record;
  const protocol = findProtocol(scenario.protocol);
  if (protocol === undefined) return [];
  const goals = new Set((runs[0]?.goals ?? []).map(({ measure }) => measure));
  const isShown = ({ name, better, unit }: Measure): boolean =>
    better !== undefined &&
    !goals.has(name) &&
    !["elapsedMs", "nsPerNodeRound"].includes(name) &&
    unit !== "ns" &&
    runs.some(({ summary }) => summary[name] !== undefined);
  const all = measuresOf({
    protocol,
    clock: scenario.clock,
    network: { zones: scenario.network["dcs"] },
  });
  const asked = new Set(sweepMeasures(record));
  return all
    .filter(isShown)
    .toSorted((a, b) => Number(asked.has(b.name)) - Number(asked.has(a.name)))
    .slice(0, Math.max(1, MEASURES_MAX - goals.size));
}

export function meanText({ summary, trials }: SweptRun, { name, unit }: Measure): string {
  const { mean = null, count = 0 } = summary[name] ?? {};
  // A mean of those trials alone in which it came about would flatter the setting.
  if (mean === null || count < trials) return "-";
  if (unit === "ms") return formatDuration(mean);
  if (unit === "bytes") return formatBytes(mean);
  if (unit === "bytes/s") return `${formatBytes(mean)}/s`;
  return unit === "share" ? formatShare(mean) : trimmed(mean);
}
