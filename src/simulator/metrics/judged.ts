/** Reads a scenario's `recovery`: which value stands for a time under a fault, and whether a time covers the fault. */
import { MACHINE_TIMES, type Measure } from "./common.js";

/** The part of a recorded scenario that describes its faults. src/records/run/record.ts defines the fields. */
export interface FaultedScenario {
  readonly recovery?: Recovery | null | undefined;
}

interface Recovery {
  readonly faultEnd: number;
  readonly lasting: Readonly<Record<string, string>>;
  readonly spreadStart?: number | undefined;
  readonly lastWork?: number | undefined;
}

/** The stored measure that reports and goals read for `name`: under a fault, timeTo99Lasting for timeTo99. */
export function judgedName({ recovery }: FaultedScenario, name: string): string {
  return recovery && Object.hasOwn(recovery.lasting, name) ? recovery.lasting[name]! : name;
}

/** Whether the measure is the moment at which the cluster reaches a state, as opposed to the duration of some work. */
export function isMoment({ name, condition }: Measure): boolean {
  if (condition !== undefined) return condition.part === "first" || condition.part === "lasting";
  return /^(timeTo([\d_]+|Equal)(Lasting)?|firstAgreement)$/.test(name);
}

/** A trial's value of a measure, its length, and whether the round limit ended it. */
interface Outcome {
  readonly value: number | null;
  readonly rounds: number;
  readonly isAtLimit: boolean;
}

/** Whether a time was complete before the last fault ended, or the round limit ended any other measure before then. */
export function isBeforeFaultEnd(
  scenario: FaultedScenario & {
    readonly clock: { kind: string; tickMs: number; periodTicks: number };
  },
  measure: Measure,
  { value, rounds, isAtLimit }: Outcome,
): boolean {
  const { name, unit, population, total } = measure;
  if (value === null || MACHINE_TIMES.includes(name)) return false;
  const { kind, tickMs, periodTicks } = scenario.clock;
  const roundLength = kind === "event" ? tickMs * periodTicks : 1;
  const { faultEnd = 0, spreadStart = 0, lastWork = Infinity } = scenario.recovery ?? {};
  const trialEnd = rounds * roundLength;
  const isTime = (unit === "ms" || unit === "rounds") && !total;
  if (!isTime) return isAtLimit && trialEnd < faultEnd;
  const workStart = population === undefined ? Infinity : lastWork;
  const latestStart = isMoment(measure) ? spreadStart : workStart;
  const end = latestStart + value * (unit === "rounds" ? roundLength : 1);
  return Math.min(end, trialEnd) < faultEnd;
}
