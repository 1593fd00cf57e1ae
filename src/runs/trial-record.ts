/** Converts a worker's result into a trial record, and computes its measures. */
import { isRumorModel } from "../protocols/shared/kinds.js";
import { NS_PER_MS } from "../shared/units.js";
import { fileRoundMs } from "../shared/filter-file.js";
import { caveatsOf } from "./caveats.js";
import { heavyLoss, idleSettings } from "./idle-settings.js";
import type { NodeIncidents, TrialRecord } from "../records/run/record.js";
import { isWithheldBy } from "../shared/withheld.js";
import { crowdNotes } from "../simulator/engine/plan/crowd.js";
import { leadSeries } from "../simulator/engine/results/lead-series.js";
import type { Metrics, TrialCounts } from "../simulator/metrics/counts.js";
import { conditionMetrics, flappingMeasures } from "../simulator/metrics/conditions.js";
import type { Measure } from "../simulator/metrics/common.js";
import { COVERAGE_TIMES, coverageMetrics } from "../simulator/metrics/coverage.js";
import { energyMetrics } from "../simulator/metrics/energy.js";
import { healingMetrics } from "../simulator/metrics/healing.js";
import { diedOut, fatesOf, trialInterval } from "../simulator/metrics/intervals.js";
import { alarmMetrics } from "../simulator/metrics/alarms.js";
import { kindTotals } from "../simulator/metrics/kinds.js";
import { measuresOf, namedMetrics, type MeasuredTrial } from "../simulator/metrics/measures.js";
import { withNulls } from "../simulator/metrics/missing.js";
import { recoveryMetrics } from "../simulator/metrics/recovery.js";
import { sinceFirstFault } from "../simulator/metrics/since-fault.js";
import { summarize, WITHHELD_SUMMARY, type SampleSummary } from "../simulator/metrics/summary.js";
import { trafficMetrics } from "../simulator/metrics/traffic.js";
import { asStreamMeasure, withUnfinished } from "../simulator/metrics/unfinished.js";
import { zoneMetrics } from "../simulator/metrics/zones.js";
import { CURVE_MS } from "../shared/units.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { fullTableNotes, overflowsOf } from "./overflows.js";
import { loadOf } from "./loaded-rounds.js";
import { partTimesOf } from "./part-times.js";
import { stepsPerPoint } from "./record-size.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { mergeNotes } from "../shared/node-notes.js";
import { isStream } from "../protocols/shared/items.js";
import { sum } from "../shared/statistics/sum.js";
import { standstillMetrics } from "./standstill.js";
import { withhold } from "./withholding.js";

/** Values over time, at full resolution: one point for time 0, then one for the end of each step of the trial. */
interface FullSeries {
  readonly time: number[];
  readonly measures: Record<string, number[]>;
}

/**
 * Computes all measures of a finished trial. In a record, `metrics` has one number per measure, and `series.measures`
 * has values over time.
 */
export function trialRecord(scenario: Scenario, result: FinishedTrial): TrialRecord {
  return withhold(scenario, rawTrialRecord(scenario, result), result);
}

/** The record with the measures that `trialRecord` withholds, for checks of the model itself. */
export function rawTrialRecord(scenario: Scenario, result: FinishedTrial): TrialRecord {
  // `ranRounds` also counts idle rounds at the end of the trial, which `rounds` leaves out.
  const { elapsedMs, rounds, ranRounds = rounds } = result;
  // "Returning" nodes are down, but will come back. They count towards coverage.
  const seriesWithReturning = withReturning(result.series);
  const counts = countsOf(scenario, { ...result, series: seriesWithReturning });
  const fullSeries = fullSeriesOf(scenario, result, counts);
  const sinceFault = sinceFirstFault(scenario, fullSeries);
  const counted = {
    ...baseMetricsOf(scenario, result, counts),
    ...sinceFault.metrics,
    ...standstillMetrics(scenario, fullSeries),
  };
  const cpuFields = cpuFieldsOf(scenario, result);
  const nsPerNodeOf = (roundMs: number): number => (roundMs * NS_PER_MS) / scenario.nodes;
  const meanRoundMs = elapsedMs / Math.max(ranRounds, 1);
  const countedTrial = {
    ...result,
    nsPerNodeRound: nsPerNodeOf(meanRoundMs),
    ...cpuFields,
    metrics: counted,
    // A failure detector tracks a sample of the nodes, and weights each alarm by the nodes that it stands for.
    isWeighted: true,
    series: fullSeries,
  };
  const { metrics: rates, ...load } = loadOf(
    scenario,
    countedTrial,
    counts,
    startUpOf(scenario, counts).steps,
  );
  const baseMetrics = { ...counted, ...rates, ...alarmMetrics(scenario, counted, fullSeries) };

  const { metrics: recordedMetrics, lowerBounds } = withDerivedMeasures(scenario, result, {
    ...countedTrial,
    metrics: baseMetrics,
  });
  lowerBounds.push(...(result.output?.clients?.lowerBounds ?? []));
  lowerBounds.push(...flappingMeasures(scenario, fullSeries));
  const unsure = result.output?.clients?.unsure;
  return {
    seed: result.seed,
    digest: result.digest,
    rounds,
    stopped: result.stopped,
    elapsedMs,
    ...partTimesOf(result),
    ...load,
    ...incidentFields(scenario, result, sinceFault.note),
    ...overflowsOf(scenario.protocol, result),
    ...(unsure && { unsure }),
    ...(lowerBounds.length > 0 && { lowerBounds }),
    ...verdictField(result),
    nsPerNodeRound: nsPerNodeOf(load.loaded?.roundMs ?? meanRoundMs),
    ...cpuFields,
    metrics: recordedMetrics,
    series: downsampledSeries(scenario, seriesWithReturning, fullSeries),
  };
}

/** Adds the measures that follow from the counted ones, such as times in ms. */
function withDerivedMeasures(
  scenario: Scenario,
  result: FinishedTrial,
  measuredTrial: MeasuredTrial,
) {
  const measureDefinitions = measuresOfTrial(scenario, result);
  const derivedMetrics = namedMetrics(measureDefinitions, measuredTrial, scenario);
  // The times to coverage come with the derived measures, so a model that spreads nothing has none.
  const withoutTimes = Object.entries(measuredTrial.metrics).filter(
    ([name]) => !COVERAGE_TIMES.includes(name),
  );
  // `withNulls` turns each value that is not finite, or is negative where that makes no sense, into null.
  const baseAndDerived = withNulls(
    { ...Object.fromEntries(withoutTimes), ...derivedMetrics },
    scenario,
  );

  // A time that leaves out unfinished work is too low. It becomes null, or is listed as a lower bound.
  return withUnfinished(baseAndDerived, measureDefinitions);
}

/**
 * The measures that come directly from the trial's counts and output. Some models need a start-up time before spreading
 * begins, which they declare as `leadMs`. Spreading times and traffic are counted from its end.
 */
function baseMetricsOf(scenario: Scenario, result: FinishedTrial, counts: TrialCounts): Metrics {
  const { nodes, protocol, parameters, network } = scenario;
  const { series } = result;
  const messageBytes = protocol.wireBytes(parameters);
  const { ms: startUpMs, steps: startUpSteps } = startUpOf(scenario, counts);
  const traffic = trafficMetrics(counts, messageBytes, startUpSteps);
  const coverage = coverageMetrics(countedFrom(counts, startUpMs));
  // A change shows only in the sample at the end of its step. These series say how much earlier it really happened.
  const timingCorrections = leadSeries(result.leads, series.time.length + 1);
  const allSteps = { time: [0].concat(counts.time), measures: series.measures };
  return {
    ...coverage,
    ...traffic,
    // `loadOf` fills it in. Tables keep the order of these keys.
    ...(scenario.clock.kind === "event" && { bytesPerNodeSecond: null }),
    ...(network.zones === undefined ? {} : zoneMetrics(series, startUpSteps)),
    ...energyOf(scenario, counts),
    ...(isRumorModel(protocol)
      ? { diedOut: diedOut({ stopped: result.stopped, metrics: coverage }) }
      : { redundancy: null }),
    ...ownMetrics(
      protocol,
      { ...series.measures, ...timingCorrections, ...result.outageDelays },
      coverage,
    ),
    ...result.inspected,
    ...result.peerLoad,
    ...healingMetrics(scenario, allSteps),
    ...conditionMetrics(scenario, allSteps, result.output?.crashLoop?.untilMs),
    ...recoveryMetrics(scenario, counts, startUpMs),
    ...kindTotals(protocol.kinds, series.measures, startUpSteps),
    ...viewTotals(series.measures),
    ...clientMetrics(result, traffic),
    ...outputMetrics(result, nodes),
  };
}

/** The worker's `measures` already have a point for time 0. Its other series get one here. */
function fullSeriesOf(
  { nodes, network }: Scenario,
  result: FinishedTrial,
  counts: TrialCounts,
): FullSeries {
  const { series } = result;
  const time = [0].concat(counts.time);
  const measures: FullSeries["measures"] = { ...series.measures, ...clientSeries(result, time) };
  if (series.live.length > 0) measures["live"] = [nodes].concat(series.live);
  if (network.zones !== undefined) measures["crossDcBytes"] = [0].concat(series.crossDcBytes);
  return { time, measures };
}

/** The model's start-up time, and the number of steps that end within it. */
function startUpOf({ protocol, parameters, clock }: Scenario, { time }: TrialCounts) {
  const ms = protocol.leadMs?.(parameters, clock.tickMs * clock.periodTicks) ?? 0;
  return { ms, steps: ms === 0 ? 0 : time.findLastIndex((end) => end <= ms) + 1 };
}

/** If a trial spread many items (a "stream"), its times to coverage are percentiles of the deliveries. */
function measuresOfTrial(scenario: Scenario, { series }: FinishedTrial): Measure[] {
  const measures = measuresOf(scenario);
  return isStream(series.measures) ? measures.map(asStreamMeasure) : measures;
}

/** @returns a function that summarises a measure, given its name and its value in each trial */
export function summariesOf(
  scenario: Scenario,
  trials: readonly TrialRecord[],
): (name: string, values: readonly (number | null)[]) => SampleSummary {
  const measures = measuresOf(scenario);
  // The confidence interval is wider if the rumor may die out, so it needs to know how each trial ended.
  const fates = fatesOf(trials);
  return (name, values) => {
    if (isWithheldBy(trials, name)) return WITHHELD_SUMMARY;
    const { unit = "number" } = measures.find((measure) => measure.name === name) ?? {};
    return { ...summarize(values), ci95: trialInterval({ name, unit }, values, fates) };
  };
}

/** Adds the nodes that are temporarily down, because they count towards coverage. */
function withReturning(series: FinishedTrial["series"]): FinishedTrial["series"] {
  const { informed, live, returning, returningInformed } = series;
  if (returning.length === 0) return series;
  return {
    ...series,
    informed: informed.map((nodes, step) => nodes + returningInformed[step]!),
    live: live.map((nodes, step) => nodes + returning[step]!),
  };
}

/** The counts of each step, with times in ms or rounds. */
function countsOf({ clock, nodes }: Scenario, result: FinishedTrial): TrialCounts {
  const unit = clock.kind === "event" ? clock.tickMs : 1;
  const { series, spread } = result;
  return {
    nodes,
    time: series.time.map((time) => time * unit),
    informed: series.informed,
    sent: series.sent,
    requests: series.requests,
    lost: series.lost,
    bytes: series.bytes,
    informings: result.informings,
    duplicates: result.duplicates,
    ...(spread.ticks.length > 0 && {
      spread: { ...spread, time: spread.ticks.map((tick) => tick * unit) },
    }),
    ...(series.live.length > 0 ? { live: series.live } : {}),
  };
}

/** The measures of a client workload. As in Maelstrom, the cost per operation includes all of the trial's traffic. */
function clientMetrics({ output }: FinishedTrial, { messages, bytes }: Metrics): Metrics {
  if (output?.clients === undefined) return {};
  const { metrics: own, undecided } = output.clients;
  const metrics: Metrics = { ...own, withoutVerdict: Number(undecided !== undefined) };
  const { operations } = metrics;
  if (!operations) return metrics;
  return {
    ...metrics,
    messagesPerOperation: messages! / operations,
    allMessagesPerOperation: (messages! + output.clients.messages) / operations,
    bytesPerOperation: bytes! / operations,
  };
}

/** Samples the workload's curves, which have one value per `CURVE_MS`, at the given times. */
function clientSeries({ output }: FinishedTrial, time: readonly number[]) {
  const series = Object.entries(output?.clients?.curves ?? {}).map(
    ([name, curve]) => [name, time.map((ms) => curve[Math.floor(ms / CURVE_MS)] ?? NaN)] as const,
  );
  return Object.fromEntries(series);
}

function verdictField({ output }: FinishedTrial): Pick<TrialRecord, "verdict"> {
  if (output?.clients === undefined) return {};
  const { workload, undecided } = output.clients;
  return { verdict: { workload, ...(undecided && { undecided: undecided.reason }) } };
}

/**
 * The CPU cost of TypeScript nodes on this machine. It is not reproducible, so it is stored outside
 * the metrics.
 */
function cpuFieldsOf(
  { nodes, protocol }: Scenario,
  { output }: FinishedTrial,
): Pick<TrialRecord, "cpuMsPerNode"> {
  // `watch` means that the nodes are instrumented, which distorts their CPU time.
  if (output?.work === undefined || protocol.program?.watch !== undefined) return {};
  return { cpuMsPerNode: output.work.cpuMs / nodes };
}

/** Incidents that the measures do not show. A field is absent when there is nothing to report. */
function incidentFields(
  scenario: Scenario,
  result: FinishedTrial,
  spanNote: string | undefined,
): Pick<
  TrialRecord,
  | "idleSettings"
  | "unfiredTimer"
  | "queueDrops"
  | "backlogMsMax"
  | "busyClosed"
  | "fullTableMessages"
  | "untrackedRoles"
  | "vacantRoles"
  | keyof NodeIncidents
> {
  const { busyClosed, fullTableMessages = 0, unfiredDelayMs: delayMs } = result;
  const trialMs = result.rounds * fileRoundMs(scenario.clock);
  // Despite its name, the field `idleSettings` holds all warnings about the settings, not only about unused ones.
  const warnings = [
    ...idleSettings(scenario, result),
    ...(result.output?.usesStreams === false ? [] : heavyLoss(scenario)),
    ...fullTableNotes(result),
    ...caveatsOf(scenario),
    ...crowdNotes(scenario),
    ...(spanNote === undefined ? [] : [spanNote]),
  ];
  return {
    ...nodeIncidents(result),
    ...(delayMs !== undefined && { unfiredTimer: { delayMs, trialMs } }),
    ...(warnings.length === 0 ? {} : { idleSettings: warnings }),
    ...(result.queueDrops === undefined ? {} : { queueDrops: result.queueDrops }),
    ...(result.backlogMsMax === undefined ? {} : { backlogMsMax: result.backlogMsMax }),
    ...(busyClosed === undefined ? {} : { busyClosed, fullTableMessages }),
    ...(result.untrackedRoles === undefined ? {} : { untrackedRoles: [...result.untrackedRoles] }),
    ...(result.vacantRoles === undefined ? {} : { vacantRoles: [...result.vacantRoles] }),
  };
}

function nodeIncidents({ output }: FinishedTrial): NodeIncidents {
  if (output === undefined) return {};
  // Only the first crash is recorded.
  const [death] = output.crashes.map(({ node, ms, cause }) => ({ node, ms, cause }));
  return { ...(death && { death }), ...mergeNotes([output]) };
}

/** Downsamples the series for the record. The measures have already been computed at full resolution. */
function downsampledSeries(
  scenario: Scenario,
  { informed, live, sent }: FinishedTrial["series"],
  { time, measures }: FullSeries,
): TrialRecord["series"] {
  const { nodes, protocol } = scenario;
  const stride = stepsPerPoint(scenario);
  const lastStep = time.length - 1;
  // Keep every `stride`th step and the last one, such as 0, 4, 8, 10. Step 0 is time 0.
  const keptSteps = Array.from({ length: Math.ceil(lastStep / stride) + 1 }, (_, point) =>
    Math.min(lastStep, point * stride),
  );
  // A rumor model, which has no `measures` of its own, starts with its origin informed.
  const informedAtStart = protocol.measures === undefined ? 1 : 0;
  const coverageAt = (step: number): number => {
    if (step === 0) return informedAtStart / nodes;
    const index = step - 1; // `informed` and `live` have no point for time 0.
    return informed[index]! / Math.max(1, live[index] ?? nodes);
  };
  const { unrecorded = [] } = protocol.measures ?? {};
  const recorded = Object.entries(measures).filter(([name]) => !unrecorded.includes(name));
  const downsampled = recorded.map(([name, values]) => {
    return [name, stride === 1 ? values : keptSteps.map((step) => values[step]!)] as const;
  });
  return {
    time: keptSteps.map((step) => time[step]!),
    coverage: keptSteps.map(coverageAt),
    // Each point has the messages that were sent since the previous point.
    messages: keptSteps.map((step, point) => sum(sent.slice(keptSteps[point - 1] ?? 0, step))),
    ...measuredSeries(Object.fromEntries(downsampled)),
  };
}

/** The total cost of maintaining an overlay, for networks whose views change. */
function viewTotals(series: Readonly<Record<string, readonly number[]>>): Metrics {
  const names = ["viewMessagesPerNode", "viewBytesPerNode"].filter((name) => name in series);
  return Object.fromEntries(names.map((name) => [name, series[name]!.at(-1)!]));
}

/**
 * The measures that the model computes itself. They replace the `coverage` measures of the same name, except for those
 * that are null, such as the time to a coverage level that was never reached. A user's gauge or count hides them whole.
 */
function ownMetrics(
  { measures }: Scenario["protocol"],
  series: Readonly<Record<string, readonly number[]>>,
  coverage: Metrics,
): Metrics {
  const own = Object.entries(measures?.summary(series) ?? {});
  const staysNull = (name: string): boolean =>
    coverage[name] === null && measures?.named?.[name]?.isDeclared !== true;
  return Object.fromEntries(own.map(([name, value]) => [name, staysNull(name) ? null : value]));
}

/** Shifts the times so that 0 is when spreading begins, `startUpMs` into the trial. */
function countedFrom(counts: TrialCounts, startUpMs: number): TrialCounts {
  if (startUpMs === 0) return counts;
  const since = (times: readonly number[]): number[] =>
    times.map((time) => Math.max(0, time - startUpMs));
  const { time, spread } = counts;
  return {
    ...counts,
    time: since(time),
    ...(spread === undefined ? {} : { spread: { ...spread, time: since(spread.time) } }),
  };
}

/** The energy measures. Unlike the traffic measures, they include the start-up traffic. */
function energyOf({ network, protocol, parameters }: Scenario, counts: TrialCounts): Metrics {
  const energy = network.environment?.energy;
  if (energy === undefined) return {};
  const traffic = trafficMetrics(counts, protocol.wireBytes(parameters));
  const end = { ms: counts.time.at(-1) ?? 0, reached: counts.informed.at(-1) ?? 1 };
  return energyMetrics(energy, traffic, { ...end, nodes: counts.nodes });
}

/** JSON has no infinity, so a value that is not finite becomes null. */
function measuredSeries(
  measures: Readonly<Record<string, readonly number[]>>,
): Pick<TrialRecord["series"], "measures"> {
  const entries = Object.entries(measures);
  if (entries.length === 0) return {};
  const finite = (value: number): number | null => (Number.isFinite(value) ? value : null);
  return { measures: Object.fromEntries(entries.map(([name, list]) => [name, list.map(finite)])) };
}

/** The measures that only programs and TypeScript nodes have. */
function outputMetrics({ output }: FinishedTrial, nodes: number): Metrics {
  if (output === undefined) return {};
  const { crashes, blocks: executedCodeBlocks, sent } = output;
  return {
    diedNodes: crashes.length,
    ...(executedCodeBlocks === undefined ? {} : { workPerNode: executedCodeBlocks / nodes }),
    ...(sent && {
      payloadBytesPerNode: sent.payloadBytes / nodes,
      writesPerNode: sent.writes / nodes,
    }),
  };
}
