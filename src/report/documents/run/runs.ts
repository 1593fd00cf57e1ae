/**
 * Prepares run records for a report, giving each a unique label and selecting its trials. Also has the helpers that
 * read a run's settings and speed-up, tell what kind of model it ran, select the runs whose costs can be ranked, and
 * put labels and networks into words. A record's `arms` are its variants, one per backend.
 */
import type {
  RunVariant,
  RunRecord,
  ScenarioRecord,
  TrialRecord,
} from "../../../records/run/record.js";
import { cutShort, lateEvents } from "../../../records/run/trial-end.js";
import { GRAPH_PER_TRIAL, PLACES_NOTE } from "../../../shared/random-graphs.js";
import { formatCount, trimmed } from "../../../shared/units.js";
import { printable } from "../../escape.js";
import { formatValue } from "../../format.js";
import { choiceAt, type Result, type Value } from "../results.js";
import { environmentText, originText } from "./origins.js";
import { limitOf, meanOf, valueOf } from "./values.js";

export interface Run extends Result {
  readonly record: RunRecord;
  /** The position in the report. It decides colour, dash and marker in every chart. */
  readonly index: number;
  /** Unique within the report, printable, at most LABEL_MAX characters. */
  readonly label: string;
  /** The backend that supplies the measures: the first with any trials, since both give identical results. */
  readonly variant: RunVariant | undefined;
  readonly trials: readonly TrialRecord[];
}

const LABEL_MAX = 72;

export function prepareRuns(given: readonly RunRecord[]): Run[] {
  const records = inOrderOfSize(given);
  const labels = uniqueLabels(records);
  return records.map((record, index) => {
    const variant = record.arms.find(({ trials }) => trials.length > 0);
    const trials = variant?.trials ?? [];
    // The limit that cut trials short, if any did.
    const truncation = cutShort(record);
    const limit = truncation && limitOf(record.scenario, truncation.end);
    return {
      record,
      index,
      label: labels[index]!,
      settings: settingsOf(record.scenario),
      variant,
      trials,
      limit,
      hasLevelledOff: trials.some(({ stopped }) => stopped === "levelled-off"),
      goals: record.goals ?? [],
      // Whether the trials end before a scheduled fault begins.
      isLate: lateEvents(record).length > 0,
      outage: outageOf(trials),
    };
  });
}

/**
 * Whether the nodes tracked by a failure detector stayed down, returned or never failed, taking the worst trial.
 * Undefined if the trials do not record this.
 */
function outageOf(trials: readonly TrialRecord[]): Run["outage"] {
  // For each trial, the number of tracked nodes that are down at each time.
  const down = trials.map(({ series }) => series.measures?.["subjectsDown"]);
  if (down.some((counts) => counts === undefined)) return undefined;
  const isDownAtEnd = down.some((counts) => counts!.at(-1) !== 0);
  if (isDownAtEnd) return "lasting";
  const wasEverDown = down.some((counts) => counts!.some((count) => (count ?? 0) > 0));
  return wasEverDown ? "returned" : "none";
}

/**
 * Sorts runs of one name by their number of nodes, at the position of the first of them. File names
 * end in random ids, so the shell's order means nothing. Exactly two records keep their order,
 * because they are compared as "before" and "after".
 */
function inOrderOfSize(records: readonly RunRecord[]): readonly RunRecord[] {
  if (records.length <= 2) return records;
  const names = [...new Set(records.map(({ scenario }) => scenario.name))];
  return names.flatMap((name) =>
    records
      .filter(({ scenario }) => scenario.name === name)
      .sort((a, b) => a.scenario.nodes - b.scenario.nodes),
  );
}

/** Whether the run was timed (src/runs/timing.ts). */
export const wasTimed = ({ record }: Run): boolean => record.comparison.timed;

/** The variants whose times may be shown. Two would imply a speed-up, so a run that was not timed has one. */
export function variantsWithTimes(run: Run): RunVariant[] {
  return run.record.arms.slice(0, wasTimed(run) ? undefined : 1);
}

export function variantOf(run: Run, backend: RunVariant["backend"]): RunVariant | undefined {
  return variantsWithTimes(run).find((variant) => variant.backend === backend);
}

/** WASM's speed-up; null where none was timed, or the backends disagree: a faster wrong answer is no gain. */
export function speedupOf(run: Run): RunRecord["comparison"]["speedup"] {
  const { agreement, comparison } = run.record;
  return wasTimed(run) && agreement.digestsEqual !== false ? comparison.speedup : null;
}

/** A rumor that reached few nodes must not count as cheap. */
const COVERAGE_MIN = 0.99;

/**
 * Selects the runs whose costs can be ranked: those that informed 99 % of the nodes, or all if none did. `lead`
 * introduces the selection in a sentence.
 */
export function comparableCosts<T extends { readonly run: Run }>(
  rows: readonly T[],
): { readonly ranked: readonly T[]; readonly lead: string } {
  const fullyCovered = rows.filter(
    ({ run }) => spreadsNothing(run) || (meanOf(run, "coverage") ?? 1) >= COVERAGE_MIN,
  );
  const isAllOrNone = fullyCovered.length === 0 || fullyCovered.length === rows.length;
  return isAllOrNone
    ? { ranked: rows, lead: "" }
    : { ranked: fullyCovered, lead: "Of the runs that informed 99 % of the nodes: " };
}

/** Whether the model is a failure detector. Only these count false alarms. */
export function isFailureDetectorRun(run: Run): boolean {
  return valueOf(run, "falseAlarms") !== undefined;
}

/** Whether the nodes run a user's program. Only such nodes can die from their own errors. */
export function isProgram(run: Run): boolean {
  return valueOf(run, "diedNodes") !== undefined;
}

/** Whether the run uses TypeScript nodes. These run the same code on both backends, so reports omit the backend. */
export function hasTypeScriptNodes({ record: { measures = {} } }: Run): boolean {
  return ["cpuMsPerNode", "workPerNode"].some((name) => name in measures);
}

/** Whether the model spreads no rumor, so that its coverage (the share of informed nodes) means nothing. */
export function spreadsNothing({ trials, record }: Run): boolean {
  // `omitted` lists the measures that do not apply to the model. "timeTo50" is the time to inform half of the nodes.
  if (record.scenario.omitted.includes("timeTo50")) return true;
  // A rumor starts at one node, whereas these models report full coverage from the start or from the first step.
  const isCoveredAtOnce = ({ series: { coverage } }: TrialRecord): boolean =>
    coverage[0] === 1 || (coverage[0] === 0 && coverage[1] === 1);
  return trials.length > 0 && trials.every(isCoveredAtOnce);
}

/** The display title of a run. Its name is for files and flags. */
function titleOf({ title, name }: ScenarioRecord): string {
  return title === "" ? name : title;
}

/** Each run's title. Equal titles get the settings that differ, then how the runs were made, and then a number. */
function uniqueLabels(records: readonly RunRecord[]): string[] {
  const scenarios = records.map(({ scenario }) => scenario);
  const differing = new Map(
    [...Map.groupBy(scenarios, titleOf)].map(([title, all]) => [title, differingFields(all)]),
  );
  const labels = scenarios.map((each) => detailedLabel(each, differing.get(titleOf(each))!));
  const withOrigins = labels.map((label, index) => {
    const namesakes = records.filter((_, other) => labels[other] === label);
    const record = records[index]!;
    const origin = environmentText(record, namesakes) || originText(record, namesakes);
    return origin === "" ? label : truncateLabel(`${label}, ${origin}`);
  });
  return numberRepeats(withOrigins);
}

/** The settings that are not the same in all scenarios. The clock is left out. */
function differingFields(scenarios: readonly ScenarioRecord[]): Set<string> {
  const all = scenarios.map(settingsOf);
  const fields = [...new Set(all.flatMap((settings) => [...settings.keys()]))];
  const differs = (field: string): boolean =>
    all.some((settings) => settings.get(field) !== all[0]!.get(field));
  return new Set(fields.filter((field) => !field.startsWith("clock.") && differs(field)));
}

/** A run's title, followed by those of its settings that are among `fields`. */
function detailedLabel(scenario: ScenarioRecord, fields: ReadonlySet<string>): string {
  const details = [...settingsOf(scenario)]
    .filter(([field]) => fields.has(field))
    .map(([field, value]) => settingText(field, choiceAt(field, scenario) ?? value));
  return truncateLabel(printable([titleOf(scenario), ...details].join(", ")));
}

/** ["a", "b", "a"] gives ["a (1)", "b", "a (2)"]. */
function numberRepeats(labels: readonly string[]): string[] {
  const seen = new Map<string, number>();
  return labels.map((label) => {
    const count = (seen.get(label) ?? 0) + 1;
    seen.set(label, count);
    const isRepeated = labels.indexOf(label) !== labels.lastIndexOf(label);
    return isRepeated ? `${label} (${count})` : label;
  });
}

/** In plain words: "9,600 nodes", "5 % loss", "fanout 3". */
function settingText(field: string, value: Value): string {
  if (field === "nodes") return `${formatCount(Number(value))} nodes`;
  if (field === "network.lossRatio") return `${formatValue(Number(value), "percent")} loss`;
  return `${nameOfField(field)} ${value}`;
}

/** "fanout" for "parameters.fanout". */
export const nameOfField = (field: string): string => field.slice(field.indexOf(".") + 1);

/** The fields of a record's `network` that are not settings, but describe the graph that was built from them. */
const OUTCOMES = [
  "edges",
  "largestComponent",
  "parts",
  "meanNeighbours",
  "read",
  GRAPH_PER_TRIAL,
  PLACES_NOTE,
];

/** The settings of a network, by name. They are equal for runs that differ only in size. */
export function networkSettings({
  network,
}: ScenarioRecord): [string, string | number | boolean][] {
  return Object.entries(network).filter(([name]) => !OUTCOMES.includes(name));
}

/** The settings that determine a trial's outcome, keyed by scenario file field. */
export function settingsOf(scenario: ScenarioRecord): Map<string, Value> {
  const { protocol, nodes, parameters, clock, seed } = scenario;
  return new Map<string, Value>([
    ["protocol", protocol],
    ["nodes", nodes],
    ...Object.entries(parameters).map(([key, value]) => [`parameters.${key}`, value] as const),
    ...networkSettings(scenario).map(([key, value]) => [`network.${key}`, value] as const),
    ["clock.kind", clock.kind],
    ...(clock.kind === "event"
      ? [["clock.periodMs", clock.tickMs * clock.periodTicks] as const]
      : []),
    ["seed", seed],
  ]);
}

function truncateLabel(text: string): string {
  const characters = [...text];
  if (characters.length <= LABEL_MAX) return text;
  const start = characters.slice(0, LABEL_MAX - 1).join("");
  return `${start.trimEnd()}…`;
}

/**
 * Describes a network that is not connected: "in 12 parts, the largest with 99.96 % of the nodes". Undefined if every
 * node can reach every other.
 */
export function partsText(scenario: {
  readonly nodes: number;
  readonly network: Readonly<Record<string, number | string | boolean | undefined>>;
}): string | undefined {
  const { parts, largestComponent } = scenario.network;
  if (typeof parts !== "number" || parts < 2) return undefined;
  const share = (100 * Number(largestComponent)) / scenario.nodes;
  // Round down, because 100 % would claim all nodes.
  const shown = share > 99 ? Math.floor(share * 100) / 100 : trimmed(share);
  return `in ${formatCount(parts)} parts, the largest with ${shown} % of the nodes`;
}

/** A label within a sentence: a title of several words needs quotes. */
export function quoted(label: string): string {
  return label.includes(" ") ? `“${label}”` : label;
}

/**
 * Whether the run spreads a stream of many items, such as transactions. Such a run times each item from its own
 * creation, and also reports that time as its latency. In other runs, latency counts from the first item's creation.
 */
export function hasStream(run: Run): boolean {
  const timeFromOwnCreation = meanOf(run, "deliveredMsTo99");
  return timeFromOwnCreation !== null && timeFromOwnCreation === meanOf(run, "timeTo99");
}
