/**
 * The false alarms of a failure detector. Loss, churn and a fault that lasts or repeats cause them at a rate. A fault
 * that happens once causes a number of them, so an hourly rate would depend only on the length of the trial.
 */
import { DETECTOR_MEASURES } from "../../protocols/shared/detector.js";
import { growthAfter } from "../../protocols/shared/measure.js";
import { sum } from "../../shared/statistics/sum.js";
import { MS_PER_HOUR } from "../../shared/units.js";
import { inClockUnit } from "../network/duration.js";
import type { MeasuredRun } from "./common.js";
import type { Series } from "./conditions.js";
import type { Metrics } from "./counts.js";
import { liveShareDuring, liveSharesOf } from "./live-share.js";
import { trackedCount, trackedUptimeHours, type TrialSetting } from "./measures.js";
import { ALARM_TOTALS, hasOneTimeFault, isLastingCrash, withFaultsBefore } from "./totals.js";

/** Returns no values for other models. */
export function alarmMetrics(
  run: MeasuredRun & TrialSetting,
  raw: Metrics,
  series: Series,
): Metrics {
  if (run.protocol.measures?.named?.["falseAlarmsPerNode"] === undefined) return {};
  const tracked = trackedCount(run);
  const isOneTime = hasOneTimeFault(withFaultsBefore(run, series.time.at(-1)!));
  // The calm time before a lasting fault would dilute its rate.
  const step = series.time.findLastIndex((time) => time <= causeStart(run));
  const isLate = step > 0 && step < series.time.length - 1 && run.clock.kind === "event";
  const metrics: Metrics = {};
  for (const [rate, total] of Object.entries(ALARM_TOTALS)) {
    const from = DETECTOR_MEASURES[rate]?.from;
    if (from !== undefined)
      metrics[total] = (raw[from] ?? NaN) / tracked / liveShareOf(from, run, series);
    if (isOneTime && (rate in raw || (from !== undefined && run.clock.kind === "event")))
      metrics[rate] = null;
    else if (isLate && from !== undefined) {
      const hours = trackedUptimeHours({ series, isWeighted: true }, tracked, step);
      metrics[rate] = growthAfter(step, series.measures[from]) / hours;
      metrics["alarmHours"] = (series.time.at(-1)! - series.time[step]!) / MS_PER_HOUR;
    } else if (isLate && raw[rate]) metrics[rate] = raw[rate] * lateFactor(rate, step, series);
  }
  return metrics;
}

/** The share of the nodes that are up while this running total grows. */
function liveShareOf(name: string, run: MeasuredRun, series: Series): number {
  const totals = series.measures[name] ?? [];
  return liveShareDuring(liveSharesOf(run, series), (point) => totals[point]! - totals[point - 1]!);
}

/** The false alarms per pair of nodes, or per arrival, after this step, as a multiple of that rate over the whole trial. */
function lateFactor(rate: string, step: number, { measures }: Series): number {
  const { falseAlarms, pairsUp = [], arrivals } = measures;
  const chancesAfter = (from: number): number =>
    rate === "falseDownsPerArrival" ? growthAfter(from, arrivals) : sum(pairsUp.slice(from + 1));
  const rateAfter = (from: number): number => growthAfter(from, falseAlarms) / chancesAfter(from);
  return rateAfter(step) / rateAfter(0);
}

/** When the first fault begins that can cause alarms for as long as it lasts; 0 without one. A crash causes none. */
function causeStart({ network, clock }: MeasuredRun): number {
  const starts = (network.environment?.outages ?? [])
    .filter((outage) => !isLastingCrash(outage))
    .map(({ from = { ms: 0 } }) => inClockUnit(from, clock));
  return starts.length === 0 ? 0 : Math.min(...starts);
}
