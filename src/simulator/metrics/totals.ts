/**
 * A rate exists only over a time in which its cause lasts. After a burst, or a fault that happens once, it has no value,
 * and a total takes its place in answers, tables and the advice on a goal.
 */
import { isRumorModel } from "../../protocols/shared/kinds.js";
import { inClockUnit } from "../network/duration.js";
import { EFFECTS, type Effect } from "../settings/faults.js";
import type { Fault, MeasuredRun } from "./common.js";

export const ALARM_TOTALS: Readonly<Record<string, string>> = {
  falseAlarmsPerNodeHour: "falseAlarmsPerNode",
  slowAlarmsPerNodeHour: "slowAlarmsPerNode",
  flapsPerNodeHour: "flapsPerNode",
  falseDownsPerPairHour: "falseAlarmsPerNode",
  falseDownsPerArrival: "falseAlarmsPerNode",
};

const LOAD_TOTALS: Readonly<Record<string, string>> = {
  bytesPerNodeSecond: "bytesPerNode",
  bytesPerNodeRound: "bytesPerNode",
  comparingBytesPerNodeRound: "bytesPerNode",
  updateBytesPerNodeRound: "bytesPerNode",
  rumorBytesPerNodeRound: "bytesPerNode",
  broadcastBytesPerPeerSecond: "bytesPerNode",
  nsPerNodeRound: "elapsedMs",
  elapsedMsPerRound: "elapsedMs",
};

const TOTALS = new Map(Object.entries({ ...ALARM_TOTALS, ...LOAD_TOTALS }));

/** Undefined unless the measure is a rate that a run may lack. */
export const totalOf = (rate: string): string | undefined => TOTALS.get(rate);

/** "a burst has no rate; use bytesPerNode". */
export function whyNoRate(rate: string): string | undefined {
  const cause = Object.hasOwn(ALARM_TOTALS, rate) ? "a fault that happens once" : "a burst";
  return TOTALS.has(rate) ? `${cause} has no rate; use ${totalOf(rate)}` : undefined;
}

/** @param end of the trial, in the clock's unit. A fault that begins later has not happened, and is dropped */
export function withFaultsBefore<Run extends MeasuredRun>(run: Run, end: number): Run {
  const { network, clock } = run;
  if (network.environment === undefined) return run;
  const { outages, partitions } = network.environment;
  const hasBegun = ({ from }: Fault): boolean => !from || inClockUnit(from, clock) < end;
  const faults = { outages: outages.filter(hasBegun), partitions: partitions?.filter(hasBegun) };
  return { ...run, network: { ...network, environment: { ...network.environment, ...faults } } };
}

/** A partition, or an outage that ends and does not repeat. */
export function hasOneTimeFault({ network }: MeasuredRun): boolean {
  const { outages = [], partitions = [] } = network.environment ?? {};
  return partitions.length > 0 || outages.some(({ until, every }) => until !== null && !every);
}

/** An outage that stops its nodes for good. */
export const isLastingCrash = ({ until, effect }: Fault & { readonly effect: Effect }): boolean =>
  until === null && EFFECTS[effect].stopsNodes === true;

/** The total in place of a rate that the settings alone rule out. Whether a stream has one shows only in its trials. */
export function rateOrTotal(run: MeasuredRun, name: string): string {
  const isRuledOut = Object.hasOwn(ALARM_TOTALS, name)
    ? hasOneTimeFault(run)
    : isRumorModel(run.protocol);
  return (isRuledOut && totalOf(name)) || name;
}
